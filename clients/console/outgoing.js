// @ts-check
// The payments for which an account has reserved money: scheduled ones, and reservations that wait for a capture.

import { ask, path, withQuery } from './api.js';
import { reservedOf } from './decline.js';
import { h } from './dom.js';
import { amount, count, counted, dateAndTime, moneyText } from './format.js';
import { toOrder } from './orders.js';
import { remainingOf, sum } from './payment.js';
import { table } from './table.js';

const MOST_PAGES = 10;
const MOST_UNFOLDED = 5;

/** @typedef {Api.Transaction & {end: string | null, pays: bigint, payees: string[]}} Payment */
/** @typedef {{noun: 'scheduled payment' | 'reservation', asset: string, payments: Payment[]}} Group */
/** @typedef {{groups: Group[], gap: string | null}} Outgoing No group is empty. `gap` says why payments may be missing. */

/**
 * The pending payments that would lower an account's balance. It does not reject, since a freeze cannot wait.
 * @param {string} ledger
 * @param {Api.Account} account
 * @returns {Promise<Outgoing>}
 */
export async function readOutgoing(ledger, { id, asset, normalSide }) {
  const other = normalSide === 'credit' ? 'credit' : 'debit';
  const own = normalSide === 'credit' ? 'debit' : 'credit';
  /** @type {Payment[]} */
  const payments = [];

  /** @param {Api.Transaction} pending Returns the amount that it reserves on the account. */
  function take(pending) {
    const moves = remainingOf(pending);
    const [out, back] = [moves.filter(one => one[own] === id), moves.filter(one => one[other] === id)];
    const reserved = sum(out.map(one => one.amount));
    const pays = reserved - sum(back.map(one => one.amount));
    if (pays > 0n) {
      payments.push({ ...pending, end: pending.postAt ?? pending.expiresAt, pays, payees: [...new Set(out.map(one => one[other]))] });
    }

    return reserved;
  }

  // The list walks the account's whole history, so the search ends once it has found all that is reserved.
  async function search() {
    let [unexplained, cursor] = [reservedOf(await ask(path(ledger, 'accounts', id))), /** @type {string | null} */ (null)];
    for (let pages = 0; unexplained > 0n && (pages === 0 || cursor !== null); pages++) {
      if (pages === MOST_PAGES) {
        return 'The list is cut: the account has too many transactions to search. Older payments may be pending too.';
      }

      /** @type {Api.TransactionList} */
      const page = await ask(withQuery(path(ledger, 'transactions'), { account: id, status: 'pending', limit: 1000, cursor }));
      [unexplained, cursor] = [unexplained - sum(page.transactions.map(take)), page.next];
    }

    return null;
  }

  const gap = await search().catch(error => `Pending payments could not be listed. ${error.message}`);
  const scheduled = payments.filter(one => one.postAt).sort((one, next) => Date.parse(one.postAt ?? '') - Date.parse(next.postAt ?? ''));
  /** @type {Group[]} */
  const groups = [
    { noun: 'scheduled payment', asset, payments: scheduled },
    { noun: 'reservation', asset, payments: payments.filter(one => !one.postAt) },
  ];
  return { groups: groups.filter(one => one.payments.length > 0), gap };
}

/** @param {Group} group */
export const outgoingText = ({ noun, payments, asset }) => `${counted(payments.length, noun)} `
  + `${payments.length > 1 ? 'for a total of' : 'of'} ${moneyText(sum(payments.map(one => one.pays)), asset)}`;

/**
 * @param {string} ledger
 * @param {Group} group
 */
export function outgoingList(ledger, { noun, payments, asset }) {
  /** @param {Payment[]} some */
  const tableOf = some => table('table.stacked', [
    ['Payment', 'name', one => toOrder(ledger, one)],
    ['To', '', one => one.payees.join(', ')],
    [noun === 'reservation' ? 'Expires' : 'Due', 'date', ({ end }) => end ? dateAndTime(end) : 'never'],
    ['Amount', 'number', one => amount(one.pays, asset)],
  ], some);
  const rest = payments.slice(MOST_UNFOLDED);
  return [
    tableOf(payments.slice(0, MOST_UNFOLDED)),
    rest.length > 0 && h('details.steps', h('summary', `And ${count(rest.length)} more`), tableOf(rest)),
  ];
}
