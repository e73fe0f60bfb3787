// @ts-check
// The amounts that an order has charged, refunded and still reserves. Every heading, tag and action takes them from here.

import { h } from './dom.js';
import { isRefund, orderCorrectedBy } from './links.js';
import {
  byPair, isGrant, isLapse, movesOf, netDebits, paidBy, payersOf, remainingOf, reservedBy, reversed, total, totals,
} from './payment.js';

/**
 * The payers have paid `charged` less `refunded`.
 * @typedef {object} Figures
 * @property {Move[]} charged The postings of all steps and captures, as corrected.
 * @property {Move[]} refunded The posted refunds, less the parts that were undone.
 * @property {Move[]} refunding The refunds that are still pending.
 * @property {Move[]} open The amounts that are still reserved.
 * @property {'refunded' | 'reversed'} word Credit that is taken back, or an undone import, is no refund.
 */

/** @type {(history: OrderHistory) => Figures} */
export function figuresOf(history) {
  const { steps, captures, corrections, reversals } = history;
  const nothing = movesOf(steps[0]).map(one => ({ ...one, amount: '0' }));
  const charges = [...steps, ...captures, ...corrections];
  const undos = reversals.map(one => {
    const [, parent = one] = lineageOf(history, one);
    const isUndo = isUndoing(history, one);
    return { one, isUndo, cause: isUndo ? one.id : parent.id };
  });
  const ofRefunds = undos.filter(({ cause }) => !orderCorrectedBy(cause));
  const ofCorrections = undos.filter(({ cause }) => orderCorrectedBy(cause));
  return {
    charged: [...nothing, ...[...charges, ...ofCorrections.map(({ one }) => one)].flatMap(postedBy)],
    refunded: [...nothing, ...ofRefunds.flatMap(({ one }) => postedBy(one))],
    refunding: ofRefunds.filter(({ isUndo }) => isUndo).flatMap(({ one }) => remainingOf(one)),
    open: [...nothing, ...charges.flatMap(remainingOf)],
    word: ofRefunds.every(({ cause }) => isRefund(cause)) ? 'refunded' : 'reversed',
  };
}

/** @param {Api.Transaction} transaction The transfers that it has posted under its own id. */
export const postedBy = transaction => transaction.status === 'posted' ? movesOf(transaction).filter(one => one.amount !== '0') : [];

/** @type {(history: OrderHistory, reservation: Api.Transaction) => Move[]} The part that was not posted: still reserved, or released. */
export const restOf = ({ captures }, reservation) =>
  [...reservedBy(reservation), ...reversed([...captures.filter(one => one.partOf === reservation.id), reservation].flatMap(postedBy))];

/** @param {Move[]} moves False if they cancel out. */
export const movesMoney = moves => netDebits(moves).some(one => one.net !== 0n);

/** @type {WeakMap<OrderHistory, Map<string, Api.Transaction>>} */
const indexes = new WeakMap();

/**
 * A transaction, then the one that it reverses, captures or corrects, and so on up to a step.
 * @param {OrderHistory} history
 * @param {Api.Transaction} member
 */
export function lineageOf(history, member) {
  const { steps, captures, corrections, reversals } = history;
  const byId = indexes.get(history) ?? new Map([...steps, ...captures, ...corrections, ...reversals].map(one => [one.id, one]));
  indexes.set(history, byId);

  /** @param {Api.Transaction} one */
  const parentOf = ({ id, reverses, partOf }) => byId.get(reverses ?? partOf ?? orderCorrectedBy(id) ?? '');
  const lineage = [member];

  // A service that lies could name a cycle.
  for (let parent = parentOf(member); parent && !lineage.includes(parent); parent = parentOf(parent)) {
    lineage.push(parent);
  }

  return lineage;
}

/** @type {(history: OrderHistory, member: Api.Transaction) => boolean} True for a refund, and false for the reversal of one. */
export const isUndoing = (history, member) => lineageOf(history, member).slice(0, -1).filter(one => one.reverses).length % 2 === 1;

/**
 * The part of an order that a page stands for. A step, or its correction, stands for the whole order. A capture or a reversal stands for
 * itself and its own amendments.
 * @type {(history: OrderHistory, shown: Api.Transaction) => OrderHistory}
 */
export function scopeOf(history, shown) {
  if (lineageOf(history, shown).every(one => !one.reverses && !one.partOf)) {
    return history;
  }

  /** @param {Api.Transaction} one */
  const descends = one => lineageOf(history, one).slice(1).some(({ id }) => id === shown.id);
  const [reversals, corrections] = [history.reversals, history.corrections].map(some => some.filter(descends));
  return { steps: [shown], captures: [], reversals, corrections, isComplete: true };
}

/** @param {Api.Transaction} one True if some of it can be reversed. */
export const hasRest = one => postedBy(one).length > 0 && one.reversedBy === null && !isLapse(one);

/**
 * The transactions that a refund reverses. The undoing of a refund has charged the payer again, and only its own reversal refunds that.
 * @param {OrderHistory} scope
 */
export const refundablesOf = scope =>
  [...scope.captures, ...scope.steps, ...scope.corrections, ...scope.reversals.filter(one => !isUndoing(scope, one))].filter(hasRest);

/**
 * What an order has charged, which *Correct* proposes. Null while it may still be settled, for a grant, and if all of it is refunded.
 * @type {(history: OrderHistory) => Price | null}
 */
export function priceOf(history) {
  const { steps, captures, corrections, reversals, isComplete } = history;
  const [order, newest, charges] = [steps[0], steps[steps.length - 1], [...steps, ...captures, ...corrections]];
  if (!isComplete || ['pending', 'expired'].includes(newest.status) || steps.some(isGrant) || !charges.some(hasRest)) {
    return null;
  }

  const lowering = reversals.filter(one => orderCorrectedBy(one.id));
  const undone = reversals.filter(one => orderCorrectedBy(one.reverses ?? '') && !isUndoing(history, one));
  const less = reversed(lowering.flatMap(postedBy)).map(one => ({ ...one, amount: `-${one.amount}` }));
  const moves = byPair([...[...charges, ...undone].flatMap(postedBy), ...less]);
  return { order, reference: newest.reference, revision: corrections.length + lowering.length, moves };
}

/**
 * The amount and the status with which a page or a row shows a transaction.
 * @param {OrderHistory | null} history Without it, they are those of the transaction alone.
 * @param {Api.Transaction} shown
 * @returns {{amount: Child, status: string}}
 */
export function headlineOf(history, shown) {
  const own = { amount: total(shown), status: shown.resolution?.replacedBy ? 'replaced' : shown.status };
  if (!history?.isComplete || own.status === 'replaced' || own.status === 'pending') {
    return own;
  }

  const scope = scopeOf(history, shown);
  const figures = figuresOf(scope);
  if (!movesMoney(figures.charged)) {
    return shown.reversedBy ? { ...own, status: 'reversed' } : own;
  }

  const amount = [totals(figures.charged), scope.captures.length > 0 && [' ', h('span.unit', 'in all')]];
  return { amount, status: statusOf(figures, scope, shown) };
}

/** @type {(figures: Figures, scope: OrderHistory, shown: Api.Transaction) => string} */
function statusOf({ charged, refunded, refunding, word }, { corrections, reversals }, shown) {
  if (movesMoney(refunded)) {
    const isWhole = payersOf(charged).every(payer => paidBy([payer], [...charged, ...refunded]) <= 0n);
    return `${shown.reverses ? 'undone' : word}${isWhole ? '' : ' in part'}`;
  }

  if (movesMoney(refunding)) {
    return 'refund pending';
  }

  return [...corrections, ...reversals].some(one => orderCorrectedBy(one.id)) ? 'corrected' : 'posted';
}
