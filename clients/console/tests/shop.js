// November 2025 of an invented shop, and its bank's file.

import { keys, locked, newLedger, open } from './world.js';

export const CHART = 'income=sales:&expenses=costs:&assets=bank&liabilities=customers:&equity=capital';

export const NOVEMBER = `Date,Text,Amount,Currency,Balance
2025-11-03,Ada Lovelace TOP-1001,100.00,EUR,5100.00 CR
2025-11-06,Rent RENT-2511,-890.00,EUR,4210.00 CR
2025-11-12,Card payout INV-2041,245.10,EUR,4455.10 CR
2025-11-18,Transfer from G. Hopper,64.00,EUR,4519.10 CR
2025-11-25,Cash deposit,75.00,EUR,4594.10 CR
2025-11-30,Account charge,-9.90,EUR,4584.20 CR
`;

export const move = (debit, credit, amount) => ({ debit, credit, amount: String(amount) });

/** Makes the ledger. Returns its address, and functions for its API. */
export async function newShop(name, options = {}, server = open) {
  const at = `/ledgers/${name}`;
  const send = (method, address, body) => server.send(method, at + address, body, server === locked ? keys.admin : undefined);
  await send('PUT', '', { timeZone: 'Europe/Berlin', ...options });
  await send('POST', '/accounts', [
    ...['bank', 'costs:rent', 'costs:fees'].map(id => ({ id, normalSide: 'debit' })),
    ...['capital', 'sales:books', 'sales:postage'].map(id => ({ id })), { id: 'customers:17', metadata: { name: 'Ada Lovelace' } },
  ].map(account => ({ ...account, asset: 'EUR/2' })));
  for (const [id, day, reference, memo, ...transfers] of [
    ['opening', '10-01', '', 'Paid-in capital', move('bank', 'capital', 5000_00)],
    ['top-up', '11-03', 'TOP-1001', 'Prepayment', move('bank', 'customers:17', 100_00)],
    ['order', '11-04', 'ORD-4711', 'Two novels', move('customers:17', 'sales:books', 12_29), move('customers:17', 'sales:postage', 2_90)],
    ['rent', '11-05', 'RENT-2511', 'November', move('costs:rent', 'bank', 980_00)],
    ['card', '11-11', 'INV-2041', 'Atlas', move('bank', 'sales:books', 250_00)],
    ['invoice', '11-17', 'INV-2042', 'Dictionary', move('bank', 'sales:books', 64_00)],
    ['till-a', '11-21', '', 'Till, Friday', move('bank', 'sales:books', 30_00)],
    ['till-b', '11-22', '', 'Till, Saturday', move('bank', 'sales:books', 45_00)],
    ['cheque', '11-29', 'INV-2043', 'School library', move('bank', 'sales:books', 200_00)],
  ]) {
    await send('POST', '/transactions', { id, effectiveAt: `2025-${day}`, reference, metadata: { memo }, transfers });
  }

  await send('POST', '/transactions', { id: 'preorder', pending: {}, transfers: [move('customers:17', 'sales:books', 60_00)] });
  return { at, send, balance: async id => (await send('GET', `/accounts/${id}`)).balance };
}

/** A ledger in which `ada` has 200.00 EUR, and `seller` and `fees` have nothing. */
export async function newMarket(name, options) {
  const [pay, at] = [await newLedger(name, options), `/ledgers/${name}`];
  const send = (method, address, body) => open.send(method, at + address, body);
  await send('POST', '/accounts', ['seller', 'fees'].map(id => ({ id, asset: 'EUR/2' })));
  await pay('top-up', '20000');
  return {
    at,
    send,
    pay,
    submit: (id, more, ...transfers) => send('POST', '/transactions', { id, transfers, ...more }),
    balances: (...ids) => Promise.all(ids.map(async id => Number((await send('GET', `/accounts/${id}`)).balance))),
  };
}

/** Opens two accounts: a giver on the shard of an account, and a seller on another one if the ledger has several. */
export async function openAround(ledger, id) {
  const at = `/ledgers/${ledger}`;
  const { shards } = await open.send('GET', at);
  const shardOf = async account => (await open.send('GET', `${at}/accounts/${account}`)).seen.shard;
  const own = await shardOf(id);
  async function first(name, isRight) {
    for (let number = 1; ; number++) {
      await open.send('POST', `${at}/accounts`, { id: `${name}:${number}`, asset: 'EUR/2', overdraft: 'unlimited' });
      if (isRight(await shardOf(`${name}:${number}`))) {
        return `${name}:${number}`;
      }
    }
  }

  return { giver: await first('giver', shard => shard === own), seller: await first('shop', shard => shards === 1 || shard !== own) };
}

/** Makes the webhook `orders` look dead, with a failed event. A real one needs three days for that. */
export function failingWebhook(path, body) {
  const failure = { status: 'dead', failingSince: '2025-11-04T09:30:00.000000Z', problem: 'It answered with status 500.' };
  return path.endsWith('/webhooks')
    ? JSON.stringify({ webhooks: JSON.parse(body).webhooks.map(one => ({ ...one, ...failure, failed: 1 })) })
    : path.endsWith('/failed') ? JSON.stringify({ events: [{ id: '0.12', type: 'synod.posted', subject: 'order', ...failure }] })
    : body;
}
