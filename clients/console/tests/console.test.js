// One test for each promise of docs/console.md, in one process, so that they share the browser and the servers.

import { after } from 'node:test';
import { close } from './world.js';
import './verifying.js';
import './using.js';
import './access.js';
import './rules.js';

after(close);
