// Payments a second of each client, one request at a time, in turn against one server (docs/benchmarks.md).

import assert from 'node:assert/strict';
import { serve } from '../console/tests/synod.js';
import { startDrivers } from './drivers.js';
import { createLedger } from './session.js';

const [WARM_UP, ROUNDS] = [4, 11];
const [drivers, server] = [startDrivers(), await serve('speed')];

function spread(values, digits) {
  const sorted = values.toSorted((a, b) => a - b).map(value => value.toFixed(digits));
  return `${sorted[sorted.length >> 1]} (${sorted[0]} to ${sorted.at(-1)})`;
}

for (const [requests, size] of [[20, 1_000], [300, 1]]) {
  const { ledger, send } = await createLedger(server);
  await Promise.all(drivers.map(driver => driver.connect({ ledger, servers: [server.url] })));
  const rates = drivers.map(() => []);
  for (let round = 0; round < WARM_UP + ROUNDS; round++) {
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
  })));
}

drivers.forEach(driver => driver.stop());
await server.stop();
