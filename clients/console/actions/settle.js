// @ts-check
// Actions that end a reservation, or a part of it: capture and void.

import { path, Problem } from '../api.js';
import { h } from '../dom.js';
import { checkbox, dateField } from '../fields.js';
import { frozenPayers } from '../held.js';
import { readTransaction } from '../history.js';
import { movesOf, payersOf, remainingOf, reversed, totalText } from '../payment.js';
import { reviewOf } from './preview.js';
import { shares } from './shares.js';

/** @param {Api.Transaction} reservation A pending refund collects no money. */
export const captureVerb = ({ reverses }) => reverses === null ? 'Capture' : 'Post';

/**
 * @param {string} ledger
 * @param {Api.Transaction} reservation
 * @param {string} id
 * @returns {Promise<Action>}
 */
export async function capture(ledger, reservation, id) {
  const verb = captureVerb(reservation);
  const now = await readPending(ledger, reservation);
  const left = remainingOf(now);
  const amounts = shares(movesOf(now), left, `${verb} from`,
    i => ({ name: `amount${i}`, text: `From ${left[i].debit} to ${left[i].credit}` }));
  return {
    title: `${verb} ${reservation.id}`,
    fields: [capturedNote(now), amounts.fields, now.reverses === null && checkbox('Keep the rest pending', 'keep'), dateField()],
    async review(values) {
      const moves = amounts.read(values);
      const [day, keeps] = [values.get('date'), values.has('keep')];
      const post = {
        transaction: reservation.id, id: keeps ? id : undefined, amounts: moves.map(one => one.amount), effectiveAt: day ?? undefined,
      };
      const review = await reviewOf(ledger, `${verb} ${totalText(moves)}`, { post },
        { moves, day, ...keeps ? { id, partOf: reservation.id } : { id: reservation.id } });
      const frozen = await frozenPayers(ledger, moves);
      const hasRest = moves.some((one, i) => one.amount !== left[i].amount);
      return {
        ...review, to: path(ledger, 'transactions', reservation.id),
        shown: [frozen.map(frozenNote), hasRest && h('p', keeps ? 'The rest stays pending.' : 'The rest is released.'), review.shown],
      };
    },
  };
}

/** @param {string} account */
const frozenNote = account => h('div.note.warning', h('strong', `${account} is frozen`),
  h('p', 'This takes money from it despite the freeze, because the amount is already reserved.'));

/**
 * @param {string} ledger
 * @param {Api.Transaction} reservation
 * @returns {Action}
 */
export const release = (ledger, reservation) => ({
  title: `Void ${reservation.id}`,
  async review() {
    const [{ id }, moves] = [reservation, remainingOf(await readPending(ledger, reservation))];
    return reviewOf(ledger, `Release ${totalText(moves)}`, { void: { transaction: id } }, { id, moves, isVoided: true });
  },
});

/**
 * A reservation as it is now. It rejects if the reservation has ended.
 * @param {string} ledger
 * @param {Api.Transaction} reservation
 */
export async function readPending(ledger, { id }) {
  const now = await readTransaction(ledger, id);
  if (now.status !== 'pending') {
    const detail = `It is ${now.resolution?.replacedBy ? 'replaced' : now.status} now.`;
    throw new Problem(422, { title: 'The transaction is no longer pending', detail });
  }

  return now;
}

/** @param {Api.Transaction} reservation */
export function capturedNote(reservation, advice = '') {
  const captured = [...movesOf(reservation), ...reversed(remainingOf(reservation))];
  return payersOf(captured).length > 0 && h('p', h('strong', totalText(captured)), ' is captured and stays posted. ', advice);
}
