// @ts-check
// Reads many accounts or transactions.

import { ask, path, Problem, withQuery } from './api.js';

// Proxies commonly limit an address to 8 KiB.
const IDS_AT_ONCE = 50;

/**
 * @template T
 * @param {T[]} items
 * @param {number} size
 */
export const chunks = (items, size) =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, i) => items.slice(i * size, (i + 1) * size));

/**
 * The accounts with these ids that exist.
 * @param {string} ledger
 * @param {string[]} ids
 * @returns {Promise<Map<string, Api.Account>>}
 */
export const accountsOf = (ledger, ids) => byId(ids, async some => (await Promise.all(some.map(id => ask(path(ledger, 'accounts', id))
  .catch(error => error instanceof Problem && error.status === 404 ? [] : Promise.reject(error))))).flat());

/**
 * The same with fewer requests, where the ledger allows that.
 * @param {Api.Ledger} ledger
 * @param {string[]} ids
 */
export async function existingAccounts({ name, shards }, ids) {
  // A request for many waits for one instant of all their shards, which busy accounts may never have. A follower refuses it.
  const atOnce = shards > 1 ? null : await byId(ids, some => ask(withQuery(path(name, 'accounts'), { id: some }))
    .then((/** @type {Api.Schemas['Accounts']} */ answer) => answer.accounts)).catch(() => null);
  return atOnce ?? accountsOf(name, ids);
}

/**
 * A function that gives an account's `name`. A list is shown also if its names cannot be read.
 * @param {Api.Ledger} ledger
 * @param {string[]} ids
 */
export async function namesOf(ledger, ids) {
  const accounts = await existingAccounts(ledger, ids).catch(() => null);
  return (/** @type {string} */ id) => accounts?.get(id)?.metadata?.name;
}

/**
 * @param {string} ledger
 * @param {string[]} ids
 */
export const transactionsOf = (ledger, ids) => byId(ids, id => allTransactions(ledger, { id }));

/**
 * All pages of a list.
 * @param {string} ledger
 * @param {Query} filter
 * @param {number} most The reading stops when it has more than these.
 * @param {AbortSignal} [signal]
 */
export async function allTransactions(ledger, filter, most = Infinity, signal) {
  const all = [];
  let cursor = null;
  do {
    /** @type {Api.TransactionList} */
    const page = await ask(withQuery(path(ledger, 'transactions'), { ...filter, limit: 1000, cursor }), signal);
    all.push(...page.transactions);
    cursor = page.next;
  } while (cursor !== null && all.length <= most);
  return all;
}

/**
 * @template {{id: string}} T
 * @param {string[]} ids
 * @param {(some: string[]) => Promise<T[]>} read
 */
const byId = async (ids, read) =>
  new Map((await Promise.all(chunks([...new Set(ids)], IDS_AT_ONCE).map(read))).flat().map(one => [one.id, one]));
