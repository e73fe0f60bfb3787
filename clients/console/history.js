// @ts-check
// Reads all transactions of an order, beginning at any one of them.

import { ask, path, withQuery } from './api.js';
import { canBeLinked, canNameSettlement, correctionId, orderCorrectedBy, replacementId, settledBy, settlementOf } from './links.js';
import { allTransactions, transactionsOf } from './lookup.js';
import { wasReserved } from './payment.js';

// An order's steps come from one list if they share a reference, and otherwise one by one.
const MOST_LISTED_STEPS = 1000;
const MOST_FOLLOWED_STEPS = 50;

// Corrections are numbered from 1, and most orders have none.
const CORRECTIONS_AT_ONCE = 4;
const MOST_CORRECTIONS = 100;

/** @type {(ledger: string, id: string, signal?: AbortSignal) => Promise<Api.Transaction>} */
export const readTransaction = (ledger, id, signal) => ask(path(ledger, 'transactions', id), signal);

/**
 * @param {string} ledger
 * @param {Api.Transaction} member A step of the order, or one of its captures, reversals or corrections.
 * @param {AbortSignal} [signal]
 * @returns {Promise<OrderHistory>}
 */
export async function readHistory(ledger, member, signal) {
  const { steps, isComplete } = await stepsAround(ledger, await stepOf(ledger, member, signal), signal);
  steps.push(...await lateSettlementOf(ledger, steps[steps.length - 1]));
  const captures = (await Promise.all(steps.filter(wasReserved).map(one => capturesOf(ledger, one, signal)))).flat();
  const corrections = (await correctionsOf(ledger, steps[0])).filter(one => !one.reverses);
  return { steps, captures, corrections, reversals: await reversalsOf(ledger, [...steps, ...captures, ...corrections]), isComplete };
}

/** @type {(ledger: string, reversals: string[]) => Promise<Api.Transaction[]>} Those that version 2.0 posted with these reversals. */
export const replacementsOf = async (ledger, reversals) =>
  [...(await transactionsOf(ledger, reversals.flatMap(id => replacementId(id) ?? []))).values()];

/** @type {(ledger: string, reservation: Api.Transaction, signal?: AbortSignal) => Promise<Api.Transaction[]>} Oldest first. */
export const capturesOf = async (ledger, { id }, signal) => (await allTransactions(ledger, { partOf: id }, Infinity, signal)).reverse();

/** @type {(ledger: string, newest: Api.Transaction) => Promise<Api.Transaction[]>} The settlement after a timeout, if there is one. */
const lateSettlementOf = async (ledger, { id, status }) =>
  status === 'expired' && canNameSettlement(id) ? [...(await transactionsOf(ledger, [await settlementOf(id)])).values()] : [];

/** @type {(ledger: string, order: Api.Transaction) => Promise<Api.Transaction[]>} The corrections that name it in their ids. */
async function correctionsOf(ledger, { id, status, reverses }) {
  /** @type {Api.Transaction[]} */
  const found = [];
  if (status === 'pending' || reverses || !canBeLinked(id)) {
    return found;
  }

  for (let asked = 0; found.length === asked && asked < MOST_CORRECTIONS; asked += CORRECTIONS_AT_ONCE) {
    const ids = Array.from({ length: CORRECTIONS_AT_ONCE }, (_, i) => correctionId(id, asked + i + 1));
    const existing = await transactionsOf(ledger, ids);
    found.push(...ids.flatMap(one => existing.get(one) ?? []));
  }

  return found;
}

/**
 * The step from which a transaction descends.
 * @param {string} ledger
 * @param {Api.Transaction} member
 * @param {AbortSignal} [signal]
 */
async function stepOf(ledger, member, signal) {
  // A service that lies could name a cycle.
  const seen = new Set();
  let step = member;
  while (!seen.has(step.id)) {
    seen.add(step.id);
    const parent = step.reverses ?? step.partOf ?? settledBy(step.id) ?? orderCorrectedBy(step.id);
    step = parent ? await readTransaction(ledger, parent, signal) : step;
  }

  return step;
}

/**
 * A step with its predecessors and successors, oldest first.
 * @param {string} ledger
 * @param {Api.Transaction} step
 * @param {AbortSignal} [signal]
 */
async function stepsAround(ledger, step, signal) {
  const voided = withQuery(path(ledger, 'transactions'), { reference: step.reference, status: 'voided', limit: MOST_LISTED_STEPS });
  /** @type {Api.Transaction[]} */
  const listed = step.reference ? (await ask(voided, signal)).transactions : [];
  const steps = [step];
  let followed = 0;

  /** @type {(id: string) => Promise<Api.Transaction | null>} Null at the limit, and for a cycle. */
  const take = async id => steps.some(one => one.id === id) ? null
    : listed.find(one => one.id === id) ?? (++followed > MOST_FOLLOWED_STEPS ? null : readTransaction(ledger, id, signal));
  /** @type {(first: Api.Transaction) => Promise<string | undefined>} */
  const before = async first => first.reference
    ? listed.find(one => one.resolution?.replacedBy === first.id)?.id
    : replacedInBlock(ledger, first, signal);

  for (let id; (id = steps[steps.length - 1].resolution?.replacedBy);) {
    const later = await take(id);
    if (later === null) {
      return { steps, isComplete: false };
    }

    steps.push(later);
  }

  for (let id; (id = await before(steps[0]));) {
    const earlier = await take(id);
    if (earlier === null) {
      return { steps, isComplete: false };
    }

    steps.unshift(earlier);
  }

  return { steps, isComplete: steps.length <= MOST_LISTED_STEPS };
}

/**
 * A successor does not name the reservation that it replaced. The release of that reservation is in the same block, and names it.
 * @param {string} ledger
 * @param {Api.Transaction} successor
 * @param {AbortSignal} [signal]
 */
async function replacedInBlock(ledger, { id, shard, height }, signal) {
  /** @type {{entries: {id?: string, replacedBy?: string | null}[]}} */
  const { entries } = await ask(path(ledger, 'shards', shard, 'blocks', height), signal);
  return entries.find(entry => entry.replacedBy === id)?.id;
}

/**
 * The reversals of some transactions, and theirs in turn.
 * @param {string} ledger
 * @param {Api.Transaction[]} originals
 */
async function reversalsOf(ledger, originals) {
  const known = new Set(originals.map(one => one.id));
  const all = [];
  for (let newest = originals; newest.length > 0;) {
    const ids = newest.flatMap(one => one.reversals).filter(id => !known.has(id));
    const found = await transactionsOf(ledger, ids);
    newest = ids.flatMap(id => found.get(id) ?? []);
    newest.forEach(one => known.add(one.id));
    all.push(...newest);
  }

  return all;
}
