// @ts-check
// An order is a reservation and the transactions that have replaced it, each under a new id. Lists show it once.

import { path } from './api.js';
import { h, put } from './dom.js';
import { tagsOf, toTransaction } from './links.js';
import { total } from './payment.js';

/** @typedef {Api.Transaction & {earlier: Api.Transaction[]}} Order Its newest listed step, with the steps before it, newest first. */

/** @param {Api.Transaction} transaction */
export const wasReserved = ({ status, resolution }) => status === 'pending' || resolution !== null;

/**
 * The reference of an order, which outlasts the ids of its steps. Null for any other transaction, and for an order without one.
 * @param {Api.Transaction} step
 * @param {boolean} hasOtherSteps A final bill looks like any payment otherwise.
 */
export const titleOf = (step, hasOtherSteps = false) => (!step.reverses && (hasOtherSteps || wasReserved(step)) && step.reference) || null;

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
      orders.push({ ...one, earlier: [] });
    }

    byStep.set(one.id, order ?? orders[orders.length - 1]);
  }

  return orders;
}

/**
 * Fills the first cell of a row. A later page may bring more steps, so an open list of them stays open.
 * @param {HTMLElement} cell
 * @param {string} ledger
 * @param {Order} order
 */
export function drawOrder(cell, ledger, order) {
  const hasSteps = order.earlier.length > 0;
  put(cell, toOrder(ledger, order, hasSteps), tagsOf(order), titleOf(order, hasSteps) && h('div.quiet.small', order.id),
    hasSteps && h('details.steps.small', { open: cell.querySelector('details')?.open }, h('summary', 'Earlier steps'),
      order.earlier.map(step => h('div', toTransaction(ledger, step.id), ' ', total(step)))));
}
