// @ts-check
// The amount of each transfer that a reversal can still take.

import { ask, path, Problem } from '../api.js';
import { refundablesOf } from '../figures.js';
import { isExpired, unspentOf } from '../grants.js';
import { existingAccounts, transactionsOf } from '../lookup.js';
import { isGrant, movesOf } from '../payment.js';
import { batch, preview } from './preview.js';

/**
 * A transaction with its transfers as posted, as far as they are `left`, and as far as a reversal past overdrafts can take them.
 * @typedef {{id: string, paid: Move[], left: Move[], pastOverdraft: Move[]}} Refundable
 */

/**
 * @param {Pick<Page, 'ledger' | 'rights'>} page
 * @param {OrderHistory} scope
 * @returns {Promise<Refundable[]>} Only those of which this caller can reverse a part.
 */
export async function readRefundables(page, scope) {
  const all = await Promise.all(refundablesOf(scope).map(async original => {
    const left = await leftOf(page.ledger.name, original, new Map(scope.reversals.map(one => [one.id, one])));
    const whole = { id: original.id, paid: movesOf(original), left, pastOverdraft: left };
    return isGrant(scope.steps[0]) ? { ...whole, ...await withinGrants(page, original, left) } : whole;
  }));
  return all.filter(one => one.pastOverdraft.some(move => move.amount !== '0'));
}

/** @type {(ledger: string, original: Api.Transaction) => Promise<Move[]>} Each transfer with the amount that no refund has taken. */
export const unrefunded = async (ledger, original) => leftOf(ledger, original, await transactionsOf(ledger, original.reversals));

/**
 * @param {string} ledger
 * @param {Api.Transaction} original
 * @param {Map<string, Api.Transaction>} reversals
 */
async function leftOf(ledger, original, reversals) {
  const left = movesOf(original);
  for (const earlier of original.reversals.flatMap(id => reversals.get(id) ?? [])) {
    const places = await placesOf(ledger, earlier, left);
    movesOf(earlier).forEach((one, i) => left[places[i]].amount = String(BigInt(left[places[i]].amount) - BigInt(one.amount)));
  }

  return left;
}

/**
 * The original's transfer for each of a refund's. If several have the same accounts, only the refund's entry tells them apart.
 * @param {string} ledger
 * @param {Api.Transaction} refunded
 * @param {Move[]} original
 */
async function placesOf(ledger, { transfers, shard, height, index }, original) {
  const all = [...original.keys()];
  const fitting = transfers.flatMap(one => all.filter(i => original[i].debit === one.credit && original[i].credit === one.debit));
  if (fitting.length === transfers.length) {
    return fitting;
  }

  /** @type {Api.Schemas['Block']} */
  const { entries } = await ask(path(ledger, 'shards', shard, 'blocks', height));
  const amounts = entries.find(entry => entry.index === index)?.refund?.now;
  return all.filter(i => amounts?.[i] !== '0');
}

/**
 * A grant gives back only its unspent part. Past overdrafts it gives back the spent part too, and after its expiry nothing.
 * @param {Pick<Page, 'ledger' | 'rights'>} page
 * @param {Api.Transaction} gift
 * @param {Move[]} unreversed
 */
async function withinGrants({ ledger, rights }, gift, unreversed) {
  const given = unreversed.map((_, i) => gift.grantChanges?.find(one => one.transfer === i && ['given', 'returned'].includes(one.kind)));
  const [holders, unexpired] = await Promise.all([
    existingAccounts(ledger, unreversed.filter((_, i) => given[i]).map(one => one.credit)),
    rights.passesOverdrafts ? chargeableHolders(ledger.name, gift) : [],
  ]);
  const left = unreversed.map((move, i) => {
    const change = given[i];
    if (!change) {
      return move;
    }

    const grant = holders.get(move.credit)?.grants?.find(one =>
      one.transaction === change.transaction && (one.originalExpiresAt ?? one.expiresAt) === change.expiresAt && !isExpired(one));
    const unspent = grant ? unspentOf(grant) : 0n;
    return unspent < BigInt(move.amount) ? { ...move, amount: String(unspent) } : move;
  });
  return { left, pastOverdraft: unreversed.map((move, i) => unexpired.some(id => id === move.credit) ? move : left[i]) };
}

/**
 * No read shows whether a spent grant was ended. A preview does, since a reversal without amounts skips expired grants.
 * @param {string} ledger
 * @param {Api.Transaction} gift
 */
async function chargeableHolders(ledger, gift) {
  const reverse = { transaction: gift.id, id: 'console:preview', pastOverdraft: true, pastFreeze: true };
  const results = await preview(batch(ledger, [{ reverse }]))
    .catch(error => error instanceof Problem && error.status === 422 ? [] : Promise.reject(error));
  return results.flatMap(result => result.transfers ?? []).filter(one => one.amount !== '0').map(one => one.debit);
}
