// The folders that the build reads and writes.

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('..', import.meta.url));

/** DocFX's working folder. Each build empties it. */
export const work = join(root, 'artifacts', 'site');

/** The finished site. */
export const html = join(work, 'html');
