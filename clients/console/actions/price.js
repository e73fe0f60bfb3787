// @ts-check
// Settles a reservation at its real price, which may be higher, and also after its timeout.

import { path } from '../api.js';
import { field, h, InputError } from '../dom.js';
import { checkbox, dateField } from '../fields.js';
import { postedBy } from '../figures.js';
import { readMoney, typed } from '../format.js';
import { readHistory, readTransaction } from '../history.js';
import { settlementOf } from '../links.js';
import { byPair, reservedBy, sum, totalText } from '../payment.js';
import { reviewOf } from './preview.js';
import { totalField } from './shares.js';

/**
 * @typedef {object} Estimate
 * @property {Move[]} left Each transfer of the reservation, with the amount that no capture has taken.
 * @property {Move[]} captured The captures of all steps of the order, by pair of accounts.
 * @property {string} status
 */

/**
 * @param {Page} page
 * @param {Api.Transaction} reservation
 * @param {string} previewId
 * @returns {Promise<Action>}
 */
export async function settle({ ledger: { name: ledger }, rights }, reservation, previewId) {
  const { id, reference } = reservation;
  const estimate = await readEstimate(ledger, id);
  const [{ left, captured, status }, amounts] = [estimate, amountsOf(estimate)];
  return {
    title: `Settle ${reference || id}`,
    fields: [
      amounts.fields, rights.passesOverdrafts && checkbox('The work is done: charge it despite funds, limits and freezes', 'workIsDone'),
      dateField(),
    ],
    async review(values) {
      const due = amounts.read(values);
      const moves = due.filter(one => one.amount !== '0');
      if (moves.length === 0) {
        throw new InputError('Enter an amount above zero. To charge nothing, void the transaction, or leave it expired.');
      }

      const [day, workIsDone] = [values.get('date'), values.has('workIsDone')];
      const effectiveAt = day ?? undefined;
      const label = `Charge ${totalText(moves)}`;

      // A settlement has no preview. These items have the same effect.
      const post = { transaction: id, amounts: due.map(one => one.amount), effectiveAt };
      const submit = {
        id: previewId, transfers: moves.map(({ debit, credit, amount }) => ({ debit, credit, amount })), effectiveAt,
        pastOverdraft: workIsDone, pastFreeze: workIsDone,
        ...status === 'pending' && { replaces: id, ifRemaining: left.map(one => one.amount) },
      };
      const isCovered = status === 'pending' && due.every((one, i) => BigInt(one.amount) <= BigInt(left[i].amount));
      const review = await (isCovered ? reviewOf(ledger, label, { post }, { id, moves: due, day })
        : reviewOf(ledger, label, { submit }, { id: await settlementOf(id), moves, day, reference, pastOverdraft: workIsDone }));
      const body = { amounts: withCaptures(due, captured), workIsDone, effectiveAt };
      return { ...review, writes: [{ method: 'POST', address: path(ledger, 'transactions', id, 'settle'), body }] };
    },
  };
}

/** @type {(steps: Api.Transaction[], reservation: Api.Transaction) => boolean} After its timeout, it is charged once. */
export const isSettleable = (steps, { id, status }) => status === 'pending' || (status === 'expired' && steps.at(-1)?.id === id);

/** @type {(ledger: string, id: string) => Promise<Estimate>} */
async function readEstimate(ledger, id) {
  const reservation = await readTransaction(ledger, id);
  const { steps, captures } = await readHistory(ledger, reservation);
  if (!isSettleable(steps, reservation)) {
    throw Object.assign(new Error('It was settled, captured, voided or replaced meanwhile.'), { title: 'The reservation has ended' });
  }

  const own = captures.filter(one => one.partOf === id);
  const left = reservedBy(reservation)
    .map((one, i) => ({ ...one, amount: String(BigInt(one.amount) - sum(own.map(part => part.transfers[i].amount))) }));
  return { left, captured: byPair(captures.flatMap(postedBy)), status: reservation.status };
}

/** @param {Estimate} estimate */
function amountsOf({ left, captured }) {
  const each = h('div.stack', left.map(({ debit, credit, amount, asset }, i) => field(`From ${debit} to ${credit}`,
    { name: `amount${i}`, value: typed(amount, asset), inputmode: 'decimal', required: true })));
  const note = captured.length > 0
    && h('p', h('strong', totalText(captured)), ' is captured and stays posted. Enter only the amount to charge beyond that.');
  return {
    fields: [note, totalField(left, [...each.querySelectorAll('input')], each), each],

    /** @param {URLSearchParams} values */
    read: values => left.map((one, i) => ({ ...one, amount: String(readMoney(values.get(`amount${i}`) ?? '0', one.asset)) })),
  };
}

/**
 * The whole amount of each transfer. The ledger counts the captures of a pair of accounts against its first transfer.
 * @param {Move[]} due
 * @param {Move[]} captured
 */
function withCaptures(due, captured) {
  const amounts = due.map(one => BigInt(one.amount));
  for (const { debit, credit, amount } of captured) {
    const first = due.findIndex(one => one.debit === debit && one.credit === credit);
    if (first >= 0) {
      amounts[first] += BigInt(amount);
    }
  }

  return amounts.map(String);
}
