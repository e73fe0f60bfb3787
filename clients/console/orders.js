// @ts-check
// An order is a reservation and the transactions that have replaced it, each under a new id. Lists show it once.

import { path } from './api.js';
import { h, isAbort, put } from './dom.js';
import { headlineOf, movesMoney, postedBy } from './figures.js';
import { capturesOf, readHistory } from './history.js';
import { canBeLinked, correctionId, kindTag, orderCorrectedBy, settledBy, toTransaction } from './links.js';
import { transactionsOf } from './lookup.js';
import { reservedBy, reversed, total, wasReserved } from './payment.js';

/**
 * The newest listed step of an order, with the steps before it and its listed corrections, newest first.
 * @typedef {Api.Transaction & {earlier: Api.Transaction[], corrections: Api.Transaction[], isCorrected?: boolean}} Order
 */

/**
 * The reference of an order, which outlasts the ids of its steps. Null for any other transaction, and for an order without one.
 * @param {Api.Transaction} step
 * @param {boolean} hasOtherSteps A final bill looks like any payment otherwise.
 */
export const titleOf = (step, hasOtherSteps = false) =>
  (!step.reverses && (hasOtherSteps || wasReserved(step) || isLaterStep(step)) && step.reference) || null;

/** @param {Api.Transaction} step */
const isLaterStep = ({ id }) => Boolean(settledBy(id) ?? orderCorrectedBy(id));

/** @type {(ledger: string, step: Api.Transaction, hasOtherSteps?: boolean) => Child} */
export const toOrder = (ledger, step, hasOtherSteps) =>
  h('a', { href: path(ledger, 'transactions', step.id) }, h('bdi', titleOf(step, hasOtherSteps) ?? step.id));

/**
 * Adds each replaced step to the order of its successor, and returns the other transactions. A step whose successor is not listed
 * stays, so that a filter's match is never hidden.
 * @param {Api.Transaction[]} newestFirst
 * @param {Map<string, Order>} byStep The orders of earlier pages, by the ids of their steps. It gets those of this page.
 */
export function foldSteps(newestFirst, byStep = new Map()) {
  /** @type {Order[]} */
  const orders = [];
  for (const one of newestFirst) {
    const order = byStep.get(one.resolution?.replacedBy ?? '');
    if (order) {
      order.earlier.push(one);
    } else {
      orders.push({ ...one, earlier: [], corrections: [] });
    }

    byStep.set(one.id, order ?? orders[orders.length - 1]);
  }

  return orders;
}

/**
 * The same, but corrections join their order too, if it is listed. An order does not name its corrections, so they are looked up.
 * @param {string} ledger
 * @param {Api.Transaction[]} newestFirst
 * @param {Map<string, Order>} byStep
 */
export async function foldOrders(ledger, newestFirst, byStep = new Map()) {
  const listed = foldSteps(newestFirst, byStep);
  const charges = listed.filter(one => one.status !== 'pending' && !one.reverses && !orderCorrectedBy(one.id) && canBeLinked(one.id));
  const firstCorrections = await transactionsOf(ledger, charges.map(one => correctionId(one.id, 1)));
  const orders = [];
  for (const one of listed) {
    const corrected = byStep.get(orderCorrectedBy(one.id) ?? '');
    if (corrected) {
      corrected.corrections.push(one);
      byStep.set(one.id, corrected);
    } else {
      orders.push(Object.assign(one, { isCorrected: firstCorrections.has(correctionId(one.id, 1)) }));
    }
  }

  return orders;
}

/**
 * The amount and the tags of a row, as the order's page has them. The history is read only if it can change them.
 * @param {string} ledger
 * @param {Order} order
 * @param {AbortSignal} signal
 * @param {boolean} isAlone True if the order's earlier steps are not listed with it, as when it was found by its id.
 */
export async function readHeadline(ledger, order, signal, isAlone = false) {
  const { amount, status } = await hasHistory(ledger, order, signal, isAlone)
    .then(async isNeeded => headlineOf(isNeeded ? await readHistory(ledger, order, signal) : null, order))
    .catch(error => isAbort(error) ? Promise.reject(error) : { amount: total(order), status: 'history unavailable' });
  return { amount, tags: [kindTag(order), status !== 'posted' && h('span.tag', status)] };
}

/** @type {(ledger: string, order: Order, signal: AbortSignal, isAlone: boolean) => Promise<boolean>} */
async function hasHistory(ledger, order, signal, isAlone) {
  if (order.status === 'pending' || order.resolution?.replacedBy) {
    return false;
  }

  if (order.reversals.length > 0 || order.earlier.length > 0 || order.isCorrected || (isAlone && wasReserved(order))) {
    return true;
  }

  const mayHaveCaptures = wasReserved(order) && movesMoney([...reservedBy(order), ...reversed(postedBy(order))]);
  return mayHaveCaptures && (await capturesOf(ledger, order, signal)).length > 0;
}

/**
 * Fills the name and the total of a row. A later page may bring more steps, so an open list of them stays open.
 * @param {{name: HTMLElement, total: HTMLElement}} cells
 * @param {string} ledger
 * @param {Order} order
 * @param {AbortSignal} signal
 */
export async function drawOrder(cells, ledger, order, signal) {
  const [hasSteps, { amount, tags }] = [order.earlier.length > 0, await readHeadline(ledger, order, signal)];
  put(cells.total, amount);
  const opened = [...cells.name.querySelectorAll('details[open] > summary')].map(one => one.textContent);
  /** @type {(title: string, some: Api.Transaction[]) => Child} */
  const folded = (title, some) => some.length > 0 && h('details.steps.small', { open: opened.includes(title) }, h('summary', title),
    some.map(step => h('div', toTransaction(ledger, step.id), ' ', total(step))));
  put(cells.name, toOrder(ledger, order, hasSteps), tags, titleOf(order, hasSteps) && h('div.quiet.small', order.id),
    folded('Earlier steps', order.earlier), folded('Corrections', order.corrections));
}
