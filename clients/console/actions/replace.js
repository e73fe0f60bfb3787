// @ts-check
// Changes a reservation's amounts and its end, by a successor with the same reference, metadata and bounds.

import { path, Problem } from '../api.js';
import { field, h, InputError } from '../dom.js';
import { counted, dateAndTime, dayOf, moneyText, readMoney, typed } from '../format.js';
import { movesOf, remainingOf, sum, totalText } from '../payment.js';
import { balances, batch, preview, summary } from './preview.js';
import { capturedNote, readPending } from './settle.js';
import { totalField } from './shares.js';

const DAY = 86_400_000;

/**
 * @param {string} ledger
 * @param {Api.Transaction} shown
 * @param {string} id
 * @returns {Promise<Action>}
 */
export async function replace(ledger, shown, id) {
  const reservation = await readPending(ledger, shown);
  const [{ id: replaces, reference, bounds, postAt }, metadata] = [reservation, reservation.metadata ?? {}];
  const [verb, left] = [postAt ? 'posts' : 'expires', remainingOf(reservation)];
  const amounts = reservation.total ? byTotal(left) : byTransfer(withExpiries(reservation, left));

  /** @type {Action['review']} */
  async function review(values) {
    const [{ transfers, total, moves: typedMoves, isSame }, days] = [amounts.read(values), Number(values.get('days'))];
    if (transfers.length === 0 || total === '0') {
      throw new InputError('Enter an amount above zero, or void the transaction.');
    }

    if (isSame && days === 0) {
      throw new InputError('Nothing has changed. Edit an amount or the days, or cancel.');
    }

    const { end, pending } = termsOf(reservation, days);
    const submit = { id, replaces, ifRemaining: left.map(one => one.amount), transfers, total, reference, metadata, bounds };
    const write = batch(ledger, [{ submit: { ...submit, pending } }]);
    const results = await preview(write).catch(explainApart);
    const moves = typedMoves ?? movesOf({ ...reservation, transfers: results[0].transfers ?? [] });
    const successor = { id, moves, reference, metadata, pending };
    const ending = days > 0 ? `It ${verb} in ${counted(days, 'day')}` : end ? [`It ${verb} `, dateAndTime(end)] : 'It has no end';
    return {
      label: `Reserve ${totalText(moves)}`, writes: [write], effect: submit, to: path(ledger, 'transactions', id),
      expected: [successor, { id: replaces, moves: left, isVoided: true, replacedBy: id }],
      shown: [
        h('p', `A pending transaction with a new id replaces ${replaces}. `, ending, '.'),
        summary(successor), await balances(ledger, left.map(one => ({ ...one, amount: '0' })), results),
      ],
    };
  }

  const fields = [
    capturedNote(reservation, 'Enter only the amount to reserve beyond that.'), amounts.fields,
    field(`Days until it ${verb} (default: unchanged)`, { name: 'days', type: 'number', min: 1, max: 3650 }),
  ];
  return { title: `Change ${reference || replaces}`, fields, review };
}

/**
 * @param {Api.Transaction} reservation
 * @param {number} days Zero keeps the end.
 */
function termsOf({ postAt, expiresAt }, days) {
  const now = Date.now();
  const end = days > 0 ? new Date(now + days * DAY).toISOString() : postAt ?? expiresAt;
  const timeout = end ? Math.max(1, Math.ceil((Date.parse(end) - now) / 1000)) : undefined;
  return { end, pending: postAt ? { postAt: end } : { timeout } };
}

/** @type {(reservation: Api.Transaction, left: Move[]) => Move[]} The successor of a scheduled grant must expire too. */
const withExpiries = ({ grantChanges }, left) => left.map((move, i) =>
  ({ ...move, expiresAt: grantChanges?.find(one => one.transfer === i && one.kind === 'given')?.expiresAt }));

/**
 * The fields for the new amounts. With a total there are no moves, since the ledger computes them.
 * @typedef {object} Amounts
 * @property {Child} fields
 * @property {(values: URLSearchParams) => {transfers: object[], total?: string, moves?: Move[], isSame: boolean}} read
 */

/** @type {(left: Move[]) => Amounts} */
function byTransfer(left) {
  const each = h('div.stack',
    left.map((one, i) => amountField(`From ${one.debit} to ${one.credit}`, `amount${i}`, BigInt(one.amount), one.asset)));
  return {
    fields: [totalField(left, [...each.querySelectorAll('input')], each), each],
    read(values) {
      const all = left.map((one, i) => ({ ...one, amount: String(readMoney(values.get(`amount${i}`) ?? '0', one.asset)) }));
      const moves = all.filter(one => one.amount !== '0');
      return {
        isSame: all.every((one, i) => one.amount === left[i].amount),
        moves: moves.map(one => ({ ...one, expiresAt: one.expiresAt && dayOf(one.expiresAt) })),
        transfers: moves.map(({ debit, credit, amount, expiresAt }) => ({ debit, credit, amount, expiresAt })),
      };
    },
  };
}

/** @type {(left: Move[]) => Amounts} An application can post by total only if the successor has one too. */
function byTotal(left) {
  const [before, { asset }] = [sum(left.map(one => one.amount)), left[0]];
  return {
    fields: amountField('Total', 'total', before, asset),
    read(values) {
      const total = readMoney(values.get('total') ?? '0', asset);
      return { transfers: left.map(({ debit, credit }) => ({ debit, credit })), total: String(total), isSame: total === before };
    },
  };
}

/** @type {(label: string, name: string, minor: bigint, asset: string) => Child} */
const amountField = (label, name, minor, asset) =>
  field(`${label}, instead of ${moneyText(minor, asset)}`, { name, value: typed(minor, asset), inputmode: 'decimal', required: true });

/** @param {unknown} error */
const explainApart = error => Promise.reject(error instanceof Problem && error.is('formulas-apart')
  ? new InputError('A total with accounts on several shards cannot be changed. Capture or void the transaction.') : error);
