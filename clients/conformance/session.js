// One client in one scenario: its own ledger and proxy, and the assertions about its calls.

import assert from 'node:assert/strict';
import { startProxy } from './proxy.js';

let ledgers = 0;

export const payment = (id, amount = '1', debit = 'bank', credit = 'ada') => ({ id, transfers: [{ debit, credit, amount }] });

/** Creates a ledger with the accounts bank, ada and sales. `send` asks it directly. */
export async function createLedger(server, apiKey, options = {}) {
  const ledger = `books-${++ledgers}`;
  const send = (method, path, body) => server.send(method, `/ledgers/${ledger}${path}`, body, apiKey);
  await send('PUT', '', options);
  await send('POST', '/accounts', [
    { id: 'bank', asset: 'EUR/2', normalSide: 'debit', overdraft: 'unlimited' },
    { id: 'ada', asset: 'EUR/2' },
    { id: 'sales', asset: 'EUR/2' },
  ]);
  return { ledger, send };
}

/** Runs a scenario. By default the client has one of the proxy's addresses, and retries quickly. */
export async function inSession(driver, upstreams, { ledger, send, apiKey }, scenario) {
  const proxy = await startProxy(upstreams);
  const connect = settings => driver.connect({ ledger, apiKey, servers: proxy.servers.slice(0, 1), firstDelayMs: 2, ...settings });

  async function expect([call, ...args], expected, faults = []) {
    Object.assign(proxy, { faults: [...faults], requests: [] });
    const outcome = await driver.call(call, ...args);
    const [actual, wanted] = [JSON.stringify(outcome), JSON.stringify(expected)];
    assert.deepEqual(partOf(outcome, expected), expected, `${call} gave ${actual.slice(0, 2000)}\ninstead of ${wanted}`);
    assert.equal(proxy.faults.length, 0, `${call} sent too few requests.`);
    return outcome.error ? outcome.message : outcome.result;
  }

  try {
    await connect();
    await scenario({
      ledger, send, proxy, connect,
      gives: (call, result, faults) => expect(call, result === undefined ? { error: null } : { error: null, result }, faults),
      fails: (call, error, faults) => expect(call, typeof error === 'string' ? { error } : error, faults),

      /** The ledger itself has credited ada once for each of these ids, and for no other. */
      async moved(...ids) {
        const { entries } = await send('GET', '/accounts/ada/entries?limit=1000');
        assert.deepEqual(entries.filter(line => line.creditPosted !== '0').map(line => line.transaction).sort(), ids.toSorted());
      },
    });
    assert.deepEqual(proxy.violations, []);
  } finally {
    proxy.close();
  }
}

// The fields that are expected. An absent one is null, and arrays keep their length.
function partOf(actual, expected) {
  if (!(actual instanceof Object && expected instanceof Object)) {
    return actual ?? null;
  }

  return Array.isArray(actual)
    ? actual.map((item, i) => partOf(item, expected[i]))
    : Object.fromEntries(Object.keys(expected).map(key => [key, partOf(actual[key], expected[key])]));
}
