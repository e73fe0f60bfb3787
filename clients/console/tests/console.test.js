// One test for each promise of docs/guides/console.md, in one process, so that they share the browser and the servers.

import { after } from 'node:test';
import { close } from './world.js';
import './verifying.js';
import './using.js';
import './access.js';

// These add ledgers to the server with keys, on which the tests above expect only one.
import './month.js';
import './acting.js';
import './rules.js';

after(close);
