// Runs every scenario with every client, and prints the table.

import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { scratch, serve, stopAll, synod } from '../console/tests/synod.js';
import { startDrivers } from './drivers.js';
import { longTest, shortTest } from './effort.js';
import { payThroughKill } from './machines.js';
import { afterCommit, page, redirect, startProxy } from './proxy.js';
import billing from './scenarios/billing.js';
import calls from './scenarios/calls.js';
import changes from './scenarios/changes.js';
import faults from './scenarios/faults.js';
import grants from './scenarios/grants.js';
import leaders from './scenarios/leaders.js';
import limits from './scenarios/limits.js';
import options from './scenarios/options.js';
import proofs from './scenarios/proofs.js';
import reservations from './scenarios/reservations.js';
import webhooks from './scenarios/webhooks.js';
import { createLedger, inSession, payment } from './session.js';
import { startWitness } from './witnesses.js';

const drivers = startDrivers();
const table = {};
let server, apiKey, earlier;

// The service has access control, and has changed its signing key since the `earlier` ledger's first payment. That ledger has a witness.
before(async () => {
  server = await serve('service');
  const { ledger, send } = await createLedger(server, undefined, { shards: 4 });
  await send('POST', '/transactions', payment('before'));
  earlier = { ledger, keys: await send('GET', '/key/history'), receipt: await send('GET', '/transactions/before/receipt') };
  earlier.policy = await startWitness(await send('GET', '/key/logs'), scratch('policy'));
  await send('PUT', '/closed', { before: '2026-02' });
  await server.stop();
  await synod('signing-key', 'change', '--data', scratch('service'));
  ({ secret: apiKey } = await synod('key', 'create', 'shop', '--may', 'administer', '--data', scratch('service')));
  server = await serve('service', '--private-webhooks', '--witnesses', scratch('policy'));
});

after(async () => {
  drivers.forEach(driver => driver.stop());
  await stopAll();
  console.table(table);
});

const scenarios = [calls, options, faults, leaders, webhooks, proofs, reservations, grants, limits, changes, billing].flat();
for (const { name, ledger, notDotNet, run } of scenarios) {
  shortTest(name, { concurrency: true, timeout: 180_000 }, t => withEach(t, notDotNet, async driver => {
    const books = { ...await createLedger(server, apiKey, ledger), apiKey };
    await inSession(driver, Array(3).fill(server.url), books, session => run({ ...session, earlier }));
  }));
}

shortTest('the terminal reports a payment that a proxy has answered', async t => {
  const [{ ledger }, proxy] = [await createLedger(server, apiKey), await startProxy([server.url])];
  t.after(proxy.close);
  const line = `transfer --debit bank --credit ada --amount 1 --minor-units --id a --ledger ${ledger} `
    + `--server ${proxy.servers[0]} --api-key ${apiKey}`;
  for (const [answers, code] of [[[page(503), page(520)], 0], [[redirect(307)], 6], [[page(200)], 6]]) {
    proxy.faults = answers.map(afterCommit);
    assert.equal(await synod(...line.split(' ')).then(() => 0, error => error.code), code);
  }
});

longTest('answers are lost, and one of three machines is killed', { concurrency: true, timeout: 300_000 }, async t => {
  await withEach(t, undefined, await payThroughKill(drivers));
});

async function withEach(t, notDotNet, run) {
  const row = table[t.name] = Object.fromEntries(drivers.map(({ name }) => [name, '-']));
  await Promise.all(drivers.map(driver => t.test(driver.name, { skip: driver.name === '.NET' && notDotNet }, async () => {
    row[driver.name] = 'FAILED';
    await run(driver);
    row[driver.name] = 'ok';
  })));
}
