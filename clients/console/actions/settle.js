// @ts-check
// Actions that end a reservation, or a part of it: capture and void.

import { Problem } from '../api.js';
import { h } from '../dom.js';
import { checkbox, dateField } from '../fields.js';
import { readTransaction } from '../history.js';
import { movesOf, remainingOf, totalText } from '../payment.js';
import { currentFields, unchanged } from './current.js';
import { frozenPayers, reviewOf } from './preview.js';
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
  const amounts = await currentFields(() => stillReserved(ledger, reservation),
    left => shares(movesOf(reservation), left, `${verb} from`, one => `From ${one.debit} to ${one.credit}`), capturedMeanwhile);
  return {
    title: `${verb} ${reservation.id}`,
    fields: [amounts.fields, reservation.reverses === null && checkbox('Keep the rest pending', 'keep'), dateField()],
    async review(values) {
      const { facts: left, typed: moves, isCurrent: isSameRest } = await amounts.read(values);
      const [day, keeps] = [values.get('date'), values.has('keep')];
      const post = {
        transaction: reservation.id, id: keeps ? id : undefined, amounts: moves.map(one => one.amount), effectiveAt: day ?? undefined,
      };
      const review = await reviewOf(ledger, `${verb} ${totalText(moves)}`, { post },
        { moves, day, ...keeps ? { id, partOf: reservation.id } : { id: reservation.id } });
      const frozen = await frozenPayers(ledger, moves);
      const areSameFrozen = unchanged(frozen, () => frozenPayers(ledger, moves));
      const hasRest = moves.some((one, i) => one.amount !== left[i].amount);
      return {
        ...review,
        isCurrent: async () => await isSameRest() && areSameFrozen(),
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
    const [{ id }, moves] = [reservation, await stillReserved(ledger, reservation)];
    const review = await reviewOf(ledger, `Release ${totalText(moves)}`, { void: { transaction: id } }, { id, moves, isVoided: true });
    return { ...review, isCurrent: unchanged(moves, () => stillReserved(ledger, reservation)) };
  },
});

/**
 * The amounts that a reservation's captures have left by now.
 * @param {string} ledger
 * @param {Api.Transaction} reservation
 */
export async function stillReserved(ledger, { id }) {
  const now = await readTransaction(ledger, id);
  if (now.status !== 'pending') {
    const detail = `It is ${now.resolution?.replacedBy ? 'replaced' : now.status} now. Nothing was changed. Reload the page.`;
    throw new Problem(422, { title: 'The transaction is no longer pending', detail });
  }

  return remainingOf(now);
}

/** @type {(now: Move[], before: Move[]) => {title: string, detail: string}} */
export const capturedMeanwhile = (now, before) =>
  ({ title: 'A part was captured meanwhile', detail: `Only ${totalText(now)} of ${totalText(before)} is still reserved.` });
