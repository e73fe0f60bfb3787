// @ts-check
// Actions on what is left of a transaction: refund a payment, and capture or void a reservation.

import { ask, path } from '../api.js';
import { field, h } from '../dom.js';
import { checkbox, dateField } from '../fields.js';
import { moneyText } from '../format.js';
import { transactionsOf } from '../lookup.js';
import { movesOf, paidBy, payersOf, refundedText, reversed, totalText } from '../payment.js';
import { batch, preview, reviewOf } from './preview.js';
import { shares } from './shares.js';

/**
 * @param {string} ledger
 * @param {Api.Transaction} original
 * @param {string} id
 * @param {Rights} rights
 * @returns {Promise<Action>}
 */
export async function refund(ledger, original, id, rights) {
  const paid = movesOf(original);
  const amounts = shares(paid, await unrefunded(ledger, original), 'Refund to', one => `From ${one.credit} back to ${one.debit}`);
  return {
    title: `Refund ${original.id}`,
    fields: [
      amounts.fields, field('Reason', { name: 'reason', required: true, pattern: '.*\\S.*' }), dateField(),
      rights.passesOverdrafts && checkbox('Go past overdrafts, as for a chargeback', 'pastOverdraft'),
    ],
    async review(values) {
      const [parts, day, metadata] = [amounts.read(values), values.get('date'), { reason: values.get('reason') ?? '' }];
      const pastOverdraft = values.has('pastOverdraft');
      const reverse = { transaction: original.id, id, amounts: parts.map(one => one.amount), metadata, effectiveAt: day, pastOverdraft };
      const moves = reversed(parts);
      const returned = payersOf(paid).map(payer => ({ ...payer, net: paidBy([payer], parts) }));
      const label = returned.some(one => one.net > 0n) ? `Refund ${refundedText(paid, moves)}` : `Refund ${totalText(moves)}`;
      return reviewOf(ledger, label, { reverse }, { id, moves, day, metadata, reverses: original.id, pastOverdraft }, lapses => [
        returned.map(one =>
          h('p.lead', one.account, ' gets ', h('strong', moneyText(one.net - paidBy([one], lapses), one.asset)), ' back.')),
        pastOverdraft && h('p', 'No overdraft is checked, so an account may go into debt.'),
      ]);
    },
  };
}

/**
 * @param {string} ledger
 * @param {Api.Transaction} reservation
 * @param {string} id
 * @returns {Promise<Action>}
 */
export async function capture(ledger, reservation, id) {
  const left = await stillReserved(ledger, reservation);
  const amounts = shares(movesOf(reservation), left, 'Capture from', one => `From ${one.debit} to ${one.credit}`);
  return {
    title: `Capture ${reservation.id}`,
    fields: [amounts.fields, reservation.reverses === null && checkbox('Keep the rest pending', 'keep'), dateField()],
    async review(values) {
      const [moves, day, keeps] = [amounts.read(values), values.get('date'), values.has('keep')];
      const post = { transaction: reservation.id, id: keeps ? id : null, amounts: moves.map(one => one.amount), effectiveAt: day };
      const review = await reviewOf(ledger, `Capture ${totalText(moves)}`, { post },
        { moves, day, ...keeps ? { id, partOf: reservation.id } : { id: reservation.id } });
      const hasRest = moves.some((one, i) => one.amount !== left[i].amount);
      return { ...review, shown: [hasRest && h('p', keeps ? 'The rest stays pending.' : 'The rest is released.'), review.shown] };
    },
  };
}

/**
 * @param {string} ledger
 * @param {Api.Transaction} reservation
 * @returns {Action}
 */
export const release = (ledger, reservation) => ({
  title: `Void ${reservation.id}`,
  async review() {
    const [{ id }, moves] = [reservation, await stillReserved(ledger, reservation)];
    return reviewOf(ledger, `Release ${totalText(moves)}`, { void: { transaction: id } }, { id, moves, isVoided: true });
  },
});

/**
 * Each transfer with the amount that no refund has taken.
 * @param {string} ledger
 * @param {Api.Transaction} original
 */
export async function unrefunded(ledger, original) {
  const left = movesOf(original);
  for (const earlier of (await transactionsOf(ledger, original.reversals)).values()) {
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
 * A reservation is read with its first amounts. A preview of posting it has those that earlier captures have left.
 * @param {string} ledger
 * @param {Api.Transaction} reservation
 */
async function stillReserved(ledger, reservation) {
  const [{ transfers }] = await preview(batch(ledger, [{ post: { transaction: reservation.id } }]));
  return transfers ? movesOf({ ...reservation, transfers }) : Promise.reject(new Error('The pending transaction has already been posted.'));
}
