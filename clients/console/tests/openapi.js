// Writes the types of the API for the type checker. A test of the service keeps the committed document equal to the served one.

import { writeFile } from 'node:fs/promises';
import openapiTS, { astToString } from 'openapi-typescript';

const types = await openapiTS(new URL('../../../docs/openapi.json', import.meta.url));
await writeFile(new URL('../openapi.d.ts', import.meta.url), astToString(types));
