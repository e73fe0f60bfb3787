// @ts-check
// The life of a payment: its reservation, captures, refunds and corrections, which all show the same timeline.
// That of a grant has its expiry.

import { h } from './dom.js';
import { isUndoing, lineageOf, postedBy, restOf } from './figures.js';
import { dateAndTime, moneyText } from './format.js';
import { isExpired } from './grants.js';
import { isRefund, orderCorrectedBy, replacementId, toTransaction } from './links.js';
import { allTransactions, existingAccounts } from './lookup.js';
import {
  isGrant, isLapse, isOverdue, movesOf, payersOf, refundedText, reservedBy, reversed, sum, totalText, wasReserved,
} from './payment.js';

// It sorts after every timestamp.
const AHEAD = 'ahead';

/** @typedef {{recorded: string, at?: string | null, title: string, amount?: string, id?: string, note?: Child}} Step */

/**
 * @param {Page} page
 * @param {Api.Transaction} shown
 * @param {OrderHistory} history
 */
export async function timeline(page, shown, history) {
  const { name: ledger } = page.ledger;
  /** @type {Step[]} */
  const steps = [
    ...orderSteps(history),
    ...(await Promise.all(history.steps.filter(isGrant).map(one => grantSteps(page, one)))).flat(),
    ...history.reversals.map(one => reversalStep(history, one)),
    ...history.corrections.map(one => stepOf(one, 'Corrected up by')),
  ];
  steps.sort((one, other) => Number(one.recorded > other.recorded) - Number(one.recorded < other.recorded));
  return [
    h('ol.timeline', { 'aria-label': 'Timeline' }, steps.map(({ recorded, at, title, amount, id, note }) => h('li',
      { class: recorded === AHEAD && 'ahead', 'aria-current': steps.length > 1 && id === shown.id && 'step' },
      h('strong', title), h('span.number', amount), h('span.quiet', at && dateAndTime(at)),
      h('span.about', id && id !== shown.id && toTransaction(ledger, id), note && [' ', h('bdi.quiet', note)])))),
    !history.isComplete && h('p.quiet', 'This order has more steps than the console reads, so it shows no sums.'),
  ];
}

/**
 * The steps of an order, without its refunds. A replacement is one step, and not an end and a beginning.
 * @param {OrderHistory} history
 * @returns {Step[]}
 */
function orderSteps(history) {
  const { steps: order, captures } = history;
  const own = order.map(one => captures.filter(part => part.partOf === one.id));
  const rests = order.map(one => restOf(history, one));
  return order.flatMap((one, i) => [
    i === 0 ? beginningOf(one) : changeOf(order[i - 1], rests[i - 1], one, own.slice(0, i).some(some => some.length > 0)),
    ...own[i].map(part => stepOf(part, 'Captured')),
    ...wasReserved(one) && i === order.length - 1 ? endOf(one, rests[i]) : [],
  ]);
}

/** @type {(first: Api.Transaction) => Step} */
const beginningOf = first => wasReserved(first)
  ? { recorded: first.timestamp, at: first.timestamp, title: 'Reserved', id: first.id, amount: totalText(reservedBy(first)) }
  : stepOf(first, isLapse(first) ? 'Credit expired' : isGrant(first) ? 'Credit granted' : 'Posted');

/**
 * @param {Api.Transaction} before
 * @param {Move[]} rest The part of `before` that was still reserved.
 * @param {Api.Transaction} after
 * @param {boolean} followsCaptures Then the amount is not that of the whole order.
 * @returns {Step}
 */
function changeOf(before, rest, after, followsCaptures) {
  const step = beginningOf(after);
  if (!wasReserved(after)) {
    return { ...step, note: `instead of the ${totalText(rest)} reserved` };
  }

  const verb = verbOf(before, rest, after);
  return { ...step, title: followsCaptures ? `Rest ${verb.toLowerCase()}` : verb };
}

/** @type {(before: Api.Transaction, rest: Move[], after: Api.Transaction) => string} */
function verbOf(before, rest, after) {
  const [old, now] = [rest, reservedBy(after)].map(payersOf);
  if (new Set([...old, ...now].map(one => one.asset)).size > 1) {
    return 'Changed to';
  }

  const rise = sum(now.map(one => one.net)) - sum(old.map(one => one.net));
  if (rise !== 0n) {
    return rise > 0n ? 'Raised to' : 'Lowered to';
  }

  const [from, to] = [before, after].map(({ postAt, expiresAt }) => postAt ?? expiresAt ?? AHEAD);
  const hasSameAccounts = payersOf([...rest, ...reversed(reservedBy(after))]).length === 0;
  return hasSameAccounts && to > from ? 'Prolonged' : 'Changed to';
}

/** @type {(transaction: Api.Transaction, title: string) => Step} */
const stepOf = (one, title) =>
  ({ recorded: one.timestamp, at: one.effectiveAt ?? one.timestamp, title, id: one.id, amount: totalText(movesOf(one)) });

/**
 * The reversal of a refund undoes it, and the reversal of that refunds again.
 * @param {OrderHistory} history
 * @param {Api.Transaction} reversal
 * @returns {Step}
 */
function reversalStep(history, reversal) {
  const [, original = reversal] = lineageOf(history, reversal);
  const title = isUndoing(history, reversal) ? titleOfReturn(reversal) : titleOfUndoing(original);
  return {
    ...stepOf(reversal, reversal.status === 'posted' ? title : `Refund ${reversal.status}`),
    amount: refundedText(movesOf(original), movesOf(reversal)), note: reversal.metadata?.reason,
  };
}

/** @param {Api.Transaction} reversal It returns money to the payer. */
const titleOfReturn = ({ id }) => orderCorrectedBy(id) ? 'Corrected down by' : isRefund(id) ? 'Refunded' : 'Reversed';

/** @param {Api.Transaction} reversal The title is that of its own reversal. */
const titleOfUndoing = ({ id }) =>
  orderCorrectedBy(id) || replacementId(id) ? 'Charged again' : isRefund(id) ? 'Refund undone' : 'Reversal undone';

/**
 * How a reservation has ended, or will.
 * @param {Api.Transaction} reservation
 * @param {Move[]} rest
 * @returns {Step[]}
 */
function endOf(reservation, rest) {
  const { resolution, status, expiresAt, postAt, effectiveAt } = reservation;
  const last = postedBy(reservation);
  const amount = totalText(rest);
  if (resolution === null) {
    const title = isOverdue(reservation) ? 'Was due' : postAt ? 'Will be posted' : expiresAt ? 'Will expire' : 'Still reserved';
    return [{ recorded: AHEAD, at: postAt ?? expiresAt, title, amount }];
  }

  const ended = { recorded: resolution.timestamp, at: resolution.timestamp };
  if (resolution.replacedBy) {
    return [{ ...ended, title: 'Replaced', amount, note: `by ${resolution.replacedBy}` }];
  }

  return status !== 'posted' ? [{ ...ended, title: status === 'voided' ? 'Voided' : 'Expired', amount }] : [
    ...last.length > 0 ? [{ ...ended, at: effectiveAt, title: 'Captured', amount: totalText(last) }] : [],
    ...payersOf(rest).length > 0 ? [{ ...ended, title: 'Released', amount }] : [],
  ];
}

/**
 * The lapses of the grants that a transaction gave, and the present expiry of their rest. The transaction has only the original one.
 * @param {Page} page
 * @param {Api.Transaction} gift
 * @returns {Promise<Step[]>}
 */
async function grantSteps({ ledger }, { id, transfers, grantChanges }) {
  const holders = (grantChanges ?? []).filter(one => one.kind === 'given').map(one => transfers[one.transfer].credit);
  const [accounts, listed] =
    await Promise.all([existingAccounts(ledger, holders), allTransactions(ledger.name, { reference: `lapse of ${id}` })]);
  const lapses = listed.filter(isLapse).map(one => {
    const isEarly = one.grantChanges?.some(change => one.timestamp < change.expiresAt);
    return { ...stepOf(one, isEarly ? 'Credit ended early' : 'Credit expired'), note: one.transfers[0].debit };
  });
  const rests = [...accounts.values()].flatMap(({ id: holder, asset, grants }) => (grants ?? []).filter(one => one.transaction === id)
    .map(one => ({
      recorded: AHEAD, at: one.expiresAt, title: isExpired(one) ? 'Has expired' : 'Will expire', amount: moneyText(one.left, asset),
      note: one.reserved === '0' ? holder : `${holder}, with another ${moneyText(one.reserved, asset)} reserved`,
    })));
  return lapses.length + rests.length > 0 ? [...lapses, ...rests] : [{ recorded: AHEAD, title: 'Nothing is left' }];
}
