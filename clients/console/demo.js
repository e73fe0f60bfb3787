// @ts-check
// The ledger `demo`: three months of an invented marketplace, made by the same requests that any program sends.

import { path, send } from './api.js';
import { dayAfter, monthAfter } from './format.js';

export const DEMO = 'demo';

const DAYS = 90;
const NAMES = [
  'Mira Novak', 'Jonas Weber', 'Amara Okafor', 'Luca Ferri', 'Ines Duarte', 'Kenji Mori',
  'Sofia Lind', 'Omar Haddad', 'Clara Roux', 'Pavel Marek', 'Nora Quinn', 'Ravi Menon',
];
const CUSTOMERS = NAMES.map((_, i) => `customers:${1001 + i}`);
const SELLERS = { 'sellers:bakery': 'Bread', 'sellers:books': 'Books', 'sellers:cycles': 'Repair', 'sellers:flowers': 'Bouquet' };

/** Creates and fills the ledger. Ids are fixed, so a second run completes an interrupted one and repeats nothing. */
export async function fillDemo() {
  const [asset, now] = ['EUR/2', new Date().toISOString()];
  await send('PUT', path(DEMO), { timeZone: 'UTC' });
  await send('POST', path(DEMO, 'accounts'), [
    ...['bank', 'expenses:hosting', 'expenses:goodwill'].map(id => ({ id, asset, normalSide: 'debit' })),
    ...['capital', 'income:fees', ...Object.keys(SELLERS)].map(id => ({ id, asset })),
    ...CUSTOMERS.map((id, i) => ({ id, asset, metadata: { name: NAMES[i] } })),
  ]);
  const invented = invent(now);
  await send('POST', path(DEMO, 'transactions'), invented);
  const order = invented.findLast(one => one.id.startsWith('order-'))?.id ?? '';
  await send('POST', path(DEMO, 'transactions', order, 'reverse'), { id: 'refund-1', metadata: { reason: 'Returned unopened' } });
  await giveCredit(now);
  await shipInParts(CUSTOMERS[1]);
  const postAt = `${monthAfter(now)}-05`;
  await send('POST', path(DEMO, 'transactions'), [
    { id: 'top-up-today', transfers: [move('bank', CUSTOMERS[0], 150_00n)], reference: 'Card payment' },
    { id: 'rental-deposit', transfers: [move(CUSTOMERS[0], 'sellers:cycles', 80_00n)], pending: {}, reference: 'Cargo bike' },
    { id: 'cake-preorder', transfers: [move(CUSTOMERS[0], 'sellers:bakery', 24_00n)], pending: { timeout: 43_200 }, reference: 'Pickup' },
    { id: 'next-bill', transfers: [move('expenses:hosting', 'bank', 49_00n)], pending: { postAt }, reference: 'Servers' },
    { id: 'order-today', transfers: sale(CUSTOMERS[0], 'sellers:flowers', 42_50n), reference: 'ORD-TODAY', metadata: { item: 'Tulips' } },
  ]);
}

/**
 * Grants that expire sooner and later, of which one is partly spent.
 * @param {string} now
 */
function giveCredit(now) {
  /** @type {(customer: number, amount: bigint, days: number) => object[]} */
  const grant = (customer, amount, days) => [{ ...move('expenses:goodwill', CUSTOMERS[customer], amount), expiresAt: dayAfter(now, days) }];
  return send('POST', path(DEMO, 'transactions'), [
    { id: 'welcome-1', transfers: grant(2, 10_00n, 14), reference: 'Welcome credit' },
    { id: 'welcome-2', transfers: grant(3, 10_00n, 45), reference: 'Welcome credit' },
    { id: 'apology', transfers: grant(2, 25_00n, 90), metadata: { reason: 'Late delivery' } },
    { id: 'order-rolls', transfers: sale(CUSTOMERS[2], 'sellers:bakery', 6_50n), reference: 'ORD-ROLLS', metadata: { item: 'Rolls' } },
  ]);
}

/**
 * An order whose timeline has a reservation, two captures and a refund.
 * @param {string} customer
 */
async function shipInParts(customer) {
  await send('POST', path(DEMO, 'transactions'), [
    { id: 'top-up-library', transfers: [move('bank', customer, 100_00n)], reference: 'Card payment' },
    { id: 'order-library', transfers: [move(customer, 'sellers:books', 96_00n)], pending: {}, reference: 'ORD-LIBRARY' },
  ]);
  for (const [id, amount] of [['parcel-1', '6000'], ['parcel-2', '3600']]) {
    await send('POST', path(DEMO, 'transactions', 'order-library', 'post'), { id, amounts: [amount] });
  }

  await send('POST', path(DEMO, 'transactions', 'parcel-1', 'reverse'),
    { id: 'refund-2', amounts: ['1200'], metadata: { reason: 'Damaged in transit' } });
}

/** @param {string} now */
function invent(now) {
  let seed = 7n;
  /** @param {number} below */
  const random = below => {
    seed = BigInt.asUintN(64, seed * 6364136223846793005n + 1442695040888963407n);
    return (seed >> 33n) % BigInt(below);
  };

  /** @type {Record<string, bigint>} */
  const balances = {};
  /** @type {{id: string, transfers: Api.Transfer[], effectiveAt: string, reference: string, metadata?: object}[]} */
  const all = [];
  for (let day = 0; day < DAYS; day++) {
    let clock = Date.parse(`${dayAfter(now, day - DAYS)}T08:00Z`);
    /** @type {(kind: string, transfers: Api.Transfer[], reference: string, metadata?: object) => void} */
    const add = (kind, transfers, reference, metadata) => {
      clock += (5 + Number(random(60))) * 60_000;
      all.push({ id: `${kind}-${all.length + 1}`, transfers, effectiveAt: new Date(clock).toISOString(), reference, metadata });
      for (const { debit, credit, amount } of transfers) {
        balances[debit] = (balances[debit] ?? 0n) - BigInt(amount);
        balances[credit] = (balances[credit] ?? 0n) + BigInt(amount);
      }
    };
    if (day % 30 === 0) {
      add(day === 0 ? 'capital' : 'bill', [day === 0 ? move('bank', 'capital', 1_000_00n) : move('expenses:hosting', 'bank', 49_00n)],
        day === 0 ? 'Paid-in capital' : 'Servers');
    }

    for (let orders = 1n + random(4); orders > 0n; orders--) {
      const [customer, [seller, item]] = [CUSTOMERS[Number(random(CUSTOMERS.length))], Object.entries(SELLERS)[Number(random(4))]];
      const price = 3_00n + 10n * random(900);
      if ((balances[customer] ?? 0n) < price) {
        add('top-up', [move('bank', customer, 100_00n + 50_00n * random(4))], 'Card payment');
      }

      add('order', sale(customer, seller, price), `ORD-${4000 + all.length}`, { item });
    }

    Object.keys(SELLERS).filter(seller => day % 14 === 13 && balances[seller] > 0n)
      .forEach(seller => add('payout', [move(seller, 'bank', balances[seller])], 'Payout'));
  }

  return all;
}

/** @type {(debit: string, credit: string, amount: bigint) => Api.Transfer} */
const move = (debit, credit, amount) => ({ debit, credit, amount: String(amount) });

/** @type {(customer: string, seller: string, price: bigint) => Api.Transfer[]} */
const sale = (customer, seller, price) => [move(customer, seller, price), move(seller, 'income:fees', price * 4n / 100n)];
