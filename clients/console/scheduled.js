// @ts-check
// The scheduled payments of an account. A freeze holds them back until it ends.

import { ask, path, withQuery } from './api.js';
import { reservedOf } from './decline.js';
import { h } from './dom.js';
import { amount, count, counted, dateAndTime, moneyText } from './format.js';
import { toOrder } from './orders.js';
import { movesOf, sum } from './payment.js';
import { table } from './table.js';

const MOST_PAGES = 10;
const MOST_UNFOLDED = 5;

/** @typedef {Api.Transaction & {postAt: string, pays: bigint, payees: string[]}} Payment */
/** @typedef {{asset: string, payments: Payment[], gap: string | null}} Scheduled `gap` says why some may be missing. */

/**
 * The payments that will lower an account's balance by themselves, the next one first. It does not reject, since a freeze cannot wait.
 * @param {string} ledger
 * @param {Api.Account} account
 * @returns {Promise<Scheduled>}
 */
export async function readScheduled(ledger, { id, asset, normalSide }) {
  const other = normalSide === 'credit' ? 'credit' : 'debit';
  const own = normalSide === 'credit' ? 'debit' : 'credit';
  /** @type {Payment[]} */
  const payments = [];

  /** @param {Api.Transaction} pending Returns the amount that it reserves on the account. */
  function take(pending) {
    const moves = movesOf(pending).map((one, i) => ({ ...one, amount: pending.remaining?.[i] ?? one.amount }));
    const [out, back] = [moves.filter(one => one[own] === id), moves.filter(one => one[other] === id)];
    const reserved = sum(out.map(one => one.amount));
    const pays = reserved - sum(back.map(one => one.amount));
    if (pending.postAt && pays > 0n) {
      payments.push({ ...pending, postAt: pending.postAt, pays, payees: [...new Set(out.map(one => one[other]))] });
    }

    return reserved;
  }

  // The list walks the account's whole history, so the search ends once it has found all that is reserved.
  async function search() {
    let [unexplained, cursor] = [reservedOf(await ask(path(ledger, 'accounts', id))), /** @type {string | null} */ (null)];
    for (let pages = 0; unexplained > 0n && (pages === 0 || cursor !== null); pages++) {
      if (pages === MOST_PAGES) {
        return 'The list is cut: the account has too many transactions to search. Older payments may be scheduled too.';
      }

      /** @type {Api.TransactionList} */
      const page = await ask(withQuery(path(ledger, 'transactions'), { account: id, status: 'pending', limit: 1000, cursor }));
      [unexplained, cursor] = [unexplained - sum(page.transactions.map(take)), page.next];
    }

    return null;
  }

  const gap = await search().catch(error => `Scheduled payments could not be listed. ${error.message}`);
  return { asset, gap, payments: payments.sort((one, next) => Date.parse(one.postAt) - Date.parse(next.postAt)) };
}

/** @param {Scheduled} scheduled */
export const scheduledText = ({ payments, asset }) => `${counted(payments.length, 'scheduled payment')} `
  + `${payments.length > 1 ? 'for a total of' : 'of'} ${moneyText(sum(payments.map(one => one.pays)), asset)}`;

/**
 * @param {string} ledger
 * @param {Scheduled} scheduled
 */
export function scheduledList(ledger, { payments, asset, gap }) {
  /** @param {Payment[]} some */
  const tableOf = some => table('table.stacked', [
    ['Payment', 'name', one => toOrder(ledger, one)],
    ['To', '', one => one.payees.join(', ')],
    ['Posts', 'date', one => dateAndTime(one.postAt)],
    ['Amount', 'number', one => amount(one.pays, asset)],
  ], some);
  const rest = payments.slice(MOST_UNFOLDED);
  return [
    payments.length > 0 && tableOf(payments.slice(0, MOST_UNFOLDED)),
    rest.length > 0 && h('details.steps', h('summary', `And ${count(rest.length)} more`), tableOf(rest)),
    gap && h('p', gap),
  ];
}
