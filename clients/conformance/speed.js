// Payments a second of each client, one request at a time, in turn against one server (docs/reference/benchmarks.md).

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { serve } from '../console/tests/synod.js';
import { startDrivers } from './drivers.js';
import { createLedger } from './session.js';

const [WARM_UP, ROUNDS] = [4, 11];
const [drivers, server] = [startDrivers(), await serve('speed')];

// Linux counts a process's user and system time in hundredths of a second.
function microsecondsOf({ pid }) {
  const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ').slice(11).map(Number);
  return (user + system) * 10_000;
}

function spread(values, digits) {
  const sorted = values.toSorted((a, b) => a - b).map(value => value.toFixed(digits));
  return `${sorted[sorted.length >> 1]} (${sorted[0]} to ${sorted.at(-1)})`;
}

for (const [requests, size] of [[10, 1_000], [100, 1]]) {
  const { ledger, send } = await createLedger(server);
  await Promise.all(drivers.map(driver => driver.connect({ ledger, servers: [server.url] })));
  const rates = drivers.map(() => []);
  let used;
  for (let round = 0; round < WARM_UP + ROUNDS; round++) {
    used = round === WARM_UP ? drivers.map(microsecondsOf) : used;
    for (const [i, driver] of drivers.entries()) {
      const start = performance.now();
      await driver.call('pay', `${round}-${i}-`, requests, size);
      rates[i].push(requests * size * 1000 / (performance.now() - start));
    }
  }

  assert.equal(Number((await send('GET', '/accounts/ada')).balance), (WARM_UP + ROUNDS) * drivers.length * requests * size);
  console.table(drivers.map(({ name }, i) => ({
    name,
    size,
    'payments a second': spread(rates[i].slice(WARM_UP), 0),
    [`of ${drivers[0].name}`]: spread(rates[i].map((rate, round) => rate / rates[0][round]).slice(WARM_UP), 2),
    'processor us': ((microsecondsOf(drivers[i]) - used[i]) / (ROUNDS * requests * size)).toFixed(1),
  })));
}

drivers.forEach(driver => driver.stop());
await server.stop();
