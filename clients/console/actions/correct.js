// @ts-check
// Corrects what an order has charged. The ledger moves only the difference, in one request.

import { path } from '../api.js';
import { h, InputError } from '../dom.js';
import { dateField } from '../fields.js';
import { figuresOf, movesMoney, priceOf } from '../figures.js';
import { typed } from '../format.js';
import { readHistory, readTransaction } from '../history.js';
import { byPair, ownPairs, refundedText, totalText } from '../payment.js';
import { transferFields, typedMoves } from './book.js';
import { passing } from './past-limits.js';
import { balances, preview, summary, transfers } from './preview.js';
import { totalField } from './shares.js';

/**
 * @param {string} ledger
 * @param {Api.Transaction} shown A transaction of the order.
 * @returns {Promise<Action>}
 */
export async function correct(ledger, shown) {
  const history = await readHistory(ledger, await readTransaction(ledger, shown.id));
  const price = priceOf(history);
  if (price === null) {
    throw Object.assign(new Error('All of it was refunded meanwhile.'), { title: 'Nothing is left to correct' });
  }

  const [{ order, moves: old }, { charged, refunded, word }] = [price, figuresOf(history)];
  const rows = transferFields(ledger, old.map(one => [one.debit, one.credit, typed(one.amount, one.asset)]));
  const inputs = /** @type {HTMLInputElement[]} */ ([...rows.querySelectorAll('[inputmode=decimal]')]);
  return {
    title: `Correct ${order.id}`,
    fields: [
      h('p', `The order has charged ${totalText(old)} in all, which stays in the books. Enter what it should have charged. `,
        'On the date below, the ledger posts the difference.'),
      movesMoney(refunded) && h('p', h('strong', refundedText(charged, refunded)), ` is ${word}, and stays so. Do not deduct it.`),
      totalField(old, inputs, rows), rows, dateField(),
    ],
    async review(values) {
      const moves = (await typedMoves(ledger, values)).filter(one => one.amount !== '0');
      if (moves.length === 0) {
        throw new InputError('Enter an amount above zero, or refund the payment.');
      }

      return reviewCorrection(ledger, price, moves, values.get('date'));
    },
  };
}

/** @type {(ledger: string, price: Price, moves: Move[], day: string | null) => Promise<Review>} */
async function reviewCorrection(ledger, { order, reference, revision, moves: old }, moves, day) {
  const all = [...old, ...moves];
  const { flag, note } = await passing(ledger, all.flatMap(one => [one.debit, one.credit]));
  const metadata = Object.fromEntries(ownPairs(order.metadata));
  const asked = byPair(moves).map(({ debit, credit, amount }) => ({ debit, credit, amount }));
  const body = { transfers: asked, revision, metadata, effectiveAt: day ?? undefined, ...flag };
  const write = { method: 'POST', address: path(ledger, 'transactions', order.id, 'correct'), body };
  const results = await preview(write);
  if (results.length === 0) {
    throw new InputError('Nothing has changed. Edit an amount or an account, or cancel.');
  }

  /** @param {string} account */
  const assetOf = account => all.find(one => one.debit === account || one.credit === account)?.asset ?? 'minor units';
  const expected = results.map(({ id, transfers: made }) =>
    ({ id: id ?? '', moves: (made ?? []).map(one => ({ ...one, asset: assetOf(one.debit) })), day, reference, metadata }));
  const difference = expected.flatMap(one => one.moves);
  return {
    label: `Correct to ${totalText(moves)}`, writes: [write], to: path(ledger, 'transactions', order.id), expected,
    shown: [
      summary({ id: order.id, moves, day, reference, metadata }),
      h('p', 'The ledger posts only the difference of ', h('strong', totalText(difference)), '.'),
      transfers(difference, 'Difference'), note, await balances(ledger, difference, results),
    ],
  };
}
