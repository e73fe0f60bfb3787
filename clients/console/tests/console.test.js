// One test for each promise of docs/guides/console.md, in one process, so that they share the browser and the servers.
// Two lanes run side by side, since a test mostly waits for one process at a time. Only the second changes the server with keys, and its
// first file expects a single ledger there.

import { after, describe, test } from 'node:test';
import { promises } from './harness.js';
import { close, TIMEOUT } from './world.js';

const lanes = [];
for (const files of [
  ['verifying', 'using', 'money', 'month', 'bank-files', 'importing', 'books', 'reports', 'payments', 'credits', 'tabs', 'walk'],
  [
    'access', 'rules', 'acting', 'tenants', 'cluster', 'support', 'orders', 'limits', 'figures', 'corrections', 'reviews', 'keys',
    'dialogs',
  ],
]) {
  for (const file of files) {
    await import(`./${file}.js`);
  }

  lanes.push([files.join(', '), promises.splice(0)]);
}

describe('the console', { concurrency: true }, () => lanes.forEach(([title, tests]) =>
  describe(title, { concurrency: 1 }, () => tests.forEach(([name, run]) => test(name, { timeout: 5 * TIMEOUT }, run)))));

after(close);
