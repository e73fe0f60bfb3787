// @ts-check
// Corrections and imports are not a customer's spending, so they are sent with `pastLimits` where they would meet a debit limit.

import { ask, path, withQuery } from '../api.js';
import { h } from '../dom.js';
import { checkbox } from '../fields.js';
import { accountsOf } from '../lookup.js';
import { ruleOf } from './account.js';

const MOST_READ_BY_ID = 100;

/**
 * @typedef {object} Passing
 * @property {{pastLimits?: true}} flag The field to add to each transaction or reversal. It is empty if they need none, or count.
 * @property {Child} note What the user should know about that.
 */

/** @type {Passing} */
export const COUNTING = { flag: {}, note: null };

export const pastLimitsBox = () => checkbox('Do not count against debit limits, as for a mistake', 'pastLimits');

export const passedNote = () => h('p', 'Debit limits neither refuse nor count this.');

/**
 * Whether one of the accounts has a debit limit, or will get one from the chart. Of very many, whether any in the ledger may have one.
 * @param {string} ledger
 * @param {string[]} debited
 */
export async function areLimited(ledger, debited) {
  const ids = [...new Set(debited)];
  if (ids.length > MOST_READ_BY_ID) {
    return await chartLimits(ledger, ids) || mayHaveLimits(ledger);
  }

  const accounts = await accountsOf(ledger, ids);
  const unopened = ids.filter(id => !accounts.has(id));
  return [...accounts.values()].some(one => one.debitLimits?.length) || (unopened.length > 0 && chartLimits(ledger, unopened));
}

/** @type {(ledger: string, ids: string[]) => Promise<boolean>} */
async function chartLimits(ledger, ids) {
  const chart = await ask(path(ledger, 'chart'));
  return ids.some(id => ruleOf(chart, id)?.debitLimits?.length);
}

/** @param {string} ledger A needless `pastLimits` does no harm, so a search that is incomplete or refused counts as a find. */
async function mayHaveLimits(ledger) {
  /** @type {Api.AccountList | null} */
  const page = await ask(withQuery(path(ledger, 'accounts'), { limitUsedPercent: 0, limit: 1 })).catch(() => null);
  return page === null || page.accounts.length > 0 || page.next !== null;
}

/**
 * How to send transactions that debit these accounts.
 * @param {string} ledger
 * @param {string[]} debited
 * @returns {Promise<Passing>}
 */
export const passing = async (ledger, debited) =>
  await areLimited(ledger, debited) ? { flag: { pastLimits: true }, note: passedNote() } : COUNTING;
