// @ts-check
// Corrects a payment: it is reversed and replaced, or, if an account cannot do that, lowered by the difference.

import { path, Problem } from '../api.js';
import { h, InputError } from '../dom.js';
import { dateField } from '../fields.js';
import { date, typed } from '../format.js';
import { readTransaction } from '../history.js';
import { ownPairs, reversed, totalText } from '../payment.js';
import { submission, transferFields, typedMoves } from './book.js';
import { unchanged } from './current.js';
import { passing } from './past-limits.js';
import { balances, batch, frozenPayers, preview, reviewOf, summary, unlessApart } from './preview.js';
import { unrefunded } from './refundable.js';
import { totalField } from './shares.js';

/**
 * @typedef {object} Correction
 * @property {Api.Transaction} original
 * @property {Move[]} old Its transfers, as earlier corrections have lowered them.
 * @property {Expected & {reference: string}} made The replacement.
 */

/**
 * @param {string} ledger
 * @param {Api.Transaction} original
 * @param {string} id
 * @returns {Promise<Action>}
 */
export async function correct(ledger, original, id) {
  const old = await unrefunded(ledger, original);
  const listed = old.filter(one => one.amount !== '0');
  const rows = transferFields(ledger, listed.map(one => [one.debit, one.credit, typed(one.amount, one.asset)]));
  const inputs = /** @type {HTMLInputElement[]} */ ([...rows.querySelectorAll('[inputmode=decimal]')]);

  // After a refused second step, this dialog's own reversal exists already.
  const isCurrent = unchanged(original.reversals,
    async () => (await readTransaction(ledger, original.id)).reversals.filter(one => one !== `${id}/reversal`));
  return {
    title: `Correct ${original.id}`,
    fields: [
      h('p', `The original of ${totalText(old)} on `, date(original.effectiveAt ?? original.timestamp),
        ' stays in the books. On the date below, the ledger reverses it and posts these transfers instead.'),
      totalField(listed, inputs, rows), rows, dateField(),
    ],
    async review(values) {
      if (!await isCurrent()) {
        const detail = 'It was refunded or corrected meanwhile. Nothing was changed. Reload the page.';
        throw new Problem(422, { title: 'The payment has changed', detail });
      }

      const moves = (await typedMoves(ledger, values)).filter(one => one.amount !== '0');
      if (moves.length === 0) {
        throw new InputError('Enter an amount above zero, or refund the payment.');
      }

      // A capture has no reference of its own. Applications find the order of its replacement by that of the reservation.
      const reference = original.reference || (original.originalReference ?? '');
      const metadata = { ...Object.fromEntries(ownPairs(original.metadata)), corrects: original.id };
      const made = { id, moves, day: values.get('date'), reference, metadata };
      return { ...await reviewCorrection(ledger, { original, old, made }), isCurrent };
    },
  };
}

/** @type {(ledger: string, correction: Correction) => Promise<Review>} */
async function reviewCorrection(ledger, correction) {
  // After a refused second step, only the replacement is missing. It may have the original's transfers.
  const { reversals } = await readTransaction(ledger, correction.original.id);
  if (reversals.includes(`${correction.made.id}/reversal`)) {
    return replacing(ledger, correction);
  }

  const excess = excessOf(correction.old, correction.made.moves);
  if (excess?.every(one => one.amount === '0')) {
    throw new InputError('Nothing has changed. Edit an amount or an account, or cancel.');
  }

  try {
    return await replacing(ledger, correction);
  } catch (error) {
    if (!(error instanceof Problem && (error.is('insufficient-funds') || error.is('account-frozen')))) {
      throw error;
    }

    const review = await (excess ? lowering(ledger, correction, excess) : postingFirst(ledger, correction));
    if (review === null && error.is('insufficient-funds')) {
      error.message += ' A correction moves the whole amount back and forth. Post only the difference as a new transaction.';
    }

    return review ?? Promise.reject(error);
  }
}

/**
 * The amount by which each old transfer exceeds its new one. Null if a new transfer is higher, or has other accounts.
 * @param {Move[]} old
 * @param {Move[]} moves
 */
function excessOf(old, moves) {
  const unmatched = [...moves];
  const excess = old.map(one => {
    const place = unmatched.findIndex(({ debit, credit, amount }) =>
      debit === one.debit && credit === one.credit && BigInt(amount) <= BigInt(one.amount));
    return place < 0 ? one : { ...one, amount: String(BigInt(one.amount) - BigInt(unmatched.splice(place, 1)[0].amount)) };
  });
  return unmatched.length === 0 ? excess : null;
}

/**
 * With its amounts, the ledger refuses a whole reversal if a refund came first.
 * @param {Correction} correction
 * @param {Move[]} taken
 */
function reversalOf({ original, made: { id, day, reference } }, taken) {
  const undone = { id: `${id}/reversal`, moves: reversed(taken), day, reference, reverses: original.id };
  const amounts = taken.map(one => one.amount);
  return { undone, reverse: { transaction: original.id, id: undone.id, amounts, reference, effectiveAt: day ?? undefined } };
}

/**
 * @param {string} ledger
 * @param {Correction} correction
 */
async function itemsOf(ledger, correction) {
  const { undone, reverse } = reversalOf(correction, correction.old);
  const { flag, note } = await passing(ledger, [...undone.moves, ...correction.made.moves].map(one => one.debit));
  return { undone, flag, note, items: [{ reverse: { ...reverse, ...flag } }, submission(correction.made, flag)] };
}

/** @type {(ledger: string, correction: Correction) => Promise<Review>} */
async function replacing(ledger, correction) {
  const { original, made } = correction;
  const { undone, flag, note, items } = await itemsOf(ledger, correction);
  const [{ status }] = await preview(batch(ledger, [items[0]]));
  const isReversed = status === 200;
  const toMove = isReversed ? made.moves : [...undone.moves, ...made.moves];
  const atomic = isReversed ? null : await preview(batch(ledger, items)).catch(unlessApart);

  // Across shards only one item has a preview. A transaction with the transfers of both has the same effect, but may pass a freeze.
  const [frozen] = atomic ? [] : await frozenPayers(ledger, made.moves);
  if (frozen) {
    throw new Problem(422, { type: 'urn:synod:problem:account-frozen', title: 'An account is frozen', detail: `${frozen} cannot pay.` });
  }

  const results = atomic ?? await preview(batch(ledger, [submission({ ...made, moves: toMove }, flag)]));
  return {
    ...described(ledger, correction, undone, atomic !== null, [note, summary(made), await balances(ledger, toMove, results)]),
    writes: atomic ? [batch(ledger, items)] : items.map(item => batch(ledger, [item])),
    inPart: `${original.id} was reversed, but its replacement was refused. Go back and post it again, or book it as a new transaction.`,
  };
}

/**
 * A payee who has spent the money can pay the reversal out of the replacement. A payer's grants would not pay twice, though.
 * @type {(ledger: string, correction: Correction) => Promise<Review | null>}
 */
async function postingFirst(ledger, correction) {
  const { original, made } = correction;
  if (original.grantChanges?.length) {
    return null;
  }

  const { undone, note, items } = await itemsOf(ledger, correction);
  const write = batch(ledger, items.toReversed());
  const results = await preview(write).catch(error => error instanceof Problem && error.status === 422 ? null : Promise.reject(error));
  const moves = [...undone.moves, ...made.moves];
  return results && {
    ...described(ledger, correction, undone, true, [note, summary(made), await balances(ledger, moves, results)]), writes: [write],
  };
}

/** @type {(ledger: string, correction: Correction, undone: Expected, isAtomic: boolean, more: Child) => Omit<Review, 'writes'>} */
const described = (ledger, { old, made }, undone, isAtomic, more) => ({
  label: `Correct to ${totalText(made.moves)}`, to: path(ledger, 'transactions', made.id), expected: [made, undone],
  shown: [
    h('p', `The ledger reverses the original of ${totalText(old)}, and posts this replacement`,
      isAtomic ? ' in the same step.' : ' in a second step, since the accounts are on several shards.'),
    more,
  ],
});

/** @type {(ledger: string, correction: Correction, excess: Move[]) => Promise<Review>} */
async function lowering(ledger, correction, excess) {
  const { original, made } = correction;
  const { undone, reverse } = reversalOf(correction, excess);
  const { flag, note } = await passing(ledger, undone.moves.map(one => one.debit));
  const review = await reviewOf(ledger, `Correct to ${totalText(made.moves)}`, { reverse: { ...reverse, ...flag } }, undone);
  return {
    ...review, to: path(ledger, 'transactions', original.id),
    shown: [
      h('p', 'An account is frozen, or lacks the funds for a whole reversal. So the ledger reverses only the difference of ',
        h('strong', totalText(excess)), '.'),
      note, review.shown,
    ],
  };
}
