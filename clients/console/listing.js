// @ts-check
// The list of ledgers. It may have a million, so the console reads pages and single names.

import { ask, Problem, withQuery } from './api.js';

/** @type {(error: unknown) => boolean} */
const isRefused = error => error instanceof Problem && error.status === 400;

/**
 * A page. A service before 1.5 refuses the parameters and sends its whole list, and one before 1.4 deletes no ledgers.
 * @param {{prefix?: string, search?: string, state?: string[], deleted?: 'true', cursor?: string | null, limit?: number}} query
 * @param {AbortSignal} [signal]
 * @param {typeof ask} read
 */
export async function readLedgers(query, signal, read = ask) {
  const { prefix = '', search = '', state, deleted } = query;
  /** @param {Api.Ledger} one */
  const fits = one => one.name.startsWith(prefix) && one.name.includes(search.toLowerCase())
    && (state?.includes(one.state ?? 'open') ?? true);
  /** @type {(address: string, older: () => Promise<any>) => Promise<{ledgers: Api.Ledger[], next?: string | null}>} */
  const askOr = (address, older) => read(address, signal).catch(error => isRefused(error) ? older() : Promise.reject(error));
  const whole = () => read('/ledgers', signal);
  const { ledgers, next = null } =
    await askOr(withQuery('/ledgers', query), state || deleted ? () => askOr('/ledgers?deleted=true', whole) : whole);
  return { items: ledgers.filter(fits), next };
}

/**
 * One ledger, even if it is deleted. A name comes before all others that begin with it.
 * @param {string} name
 * @param {AbortSignal} [signal]
 * @param {typeof ask} read
 */
export const findLedger = async (name, signal, read = ask) =>
  (await readLedgers({ prefix: name, deleted: 'true', limit: 1 }, signal, read)).items.find(one => one.name === name);

/** @param {Api.Ledger | undefined} ledger */
export const isDeleted = ledger => ledger?.state === 'deleted' || ledger?.state === 'purged';
