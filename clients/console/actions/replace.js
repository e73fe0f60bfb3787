// @ts-check
// Changes a reservation's amounts and its end, by a successor with the same reference, metadata and bounds.

import { path, Problem } from '../api.js';
import { field, h, InputError } from '../dom.js';
import { dateAndTime, dayOf, moneyText, readMoney, typed } from '../format.js';
import { movesOf, payersOf, reversed, sum, totalText } from '../payment.js';
import { currentFields } from './current.js';
import { balances, batch, preview, summary } from './preview.js';
import { capturedMeanwhile, stillReserved } from './settle.js';
import { totalField } from './shares.js';

const DAY = 86_400_000;

/**
 * @param {string} ledger
 * @param {Api.Transaction} reservation
 * @param {string} id
 * @returns {Promise<Action>}
 */
export async function replace(ledger, reservation, id) {
  const [{ id: replaces, reference, bounds, postAt }, metadata] = [reservation, reservation.metadata ?? {}];
  const verb = postAt ? 'posts' : 'expires';
  const amounts = await currentFields(() => stillReserved(ledger, reservation), left => amountsOf(reservation, left), capturedMeanwhile);

  /** @type {Recheck} */
  const recheck = refusal => refusal.type === 'urn:synod:problem:remaining-changed';

  /** @type {(values: URLSearchParams, isLastTry?: boolean) => Promise<Review>} */
  async function review(values, isLastTry = false) {
    const { facts: left, typed: { transfers, total, moves: typedMoves }, isCurrent } = await amounts.read(values);
    if (transfers.length === 0 || total === '0') {
      throw new InputError('Enter an amount above zero, or void the transaction.');
    }

    const { end, pending } = termsOf(reservation, Number(values.get('days')));
    const ifRemaining = left.map(one => one.amount);
    const write = batch(ledger, [{ submit: { id, replaces, ifRemaining, transfers, total, pending, reference, metadata, bounds } }]);
    const results = await preview(write).catch(error => !isLastTry && recheck(error) ? null : explainApart(error));
    if (results === null) {
      return review(values, true);
    }

    const moves = typedMoves ?? movesOf({ ...reservation, transfers: results[0].transfers ?? [] });
    const successor = { id, moves, reference, metadata, pending };
    return {
      label: `Reserve ${totalText(moves)}`, writes: [write], to: path(ledger, 'transactions', id), recheck, isCurrent,
      expected: [successor, { id: replaces, moves: left, isVoided: true, replacedBy: id }],
      shown: [
        h('p', `A pending transaction with a new id replaces ${replaces}. `,
          end ? [`It ${verb} `, dateAndTime(end)] : 'It has no end', '.'),
        summary(successor), await balances(ledger, left.map(one => ({ ...one, amount: '0' })), results),
      ],
    };
  }

  const days = field(`Days until it ${verb} (default: unchanged)`, { name: 'days', type: 'number', min: 1, max: 3650 });
  return { title: `Change ${reference || replaces}`, fields: [amounts.fields, days], review };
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

/** @type {(reservation: Api.Transaction, left: Move[]) => Amounts} */
function amountsOf(reservation, left) {
  const amounts = reservation.total ? byTotal(left) : byTransfer(withExpiries(reservation, left));
  const captured = [...movesOf(reservation), ...reversed(left)];
  const note = payersOf(captured).length > 0
    && h('p', h('strong', totalText(captured)), ' is captured and stays posted. Enter only the amount to reserve beyond that.');
  return { ...amounts, fields: [note, amounts.fields] };
}

/**
 * The fields for the new amounts. With a total there are no moves, since the ledger computes them.
 * @typedef {{fields: Child, read: (values: URLSearchParams) => {transfers: object[], total?: string, moves?: Move[]}}} Amounts
 */

/** @type {(left: Move[]) => Amounts} */
function byTransfer(left) {
  const each = h('div.stack',
    left.map((one, i) => amountField(`From ${one.debit} to ${one.credit}`, `amount${i}`, BigInt(one.amount), one.asset)));
  return {
    fields: [totalField(left, [...each.querySelectorAll('input')], each), each],
    read(values) {
      const moves = left.map((one, i) => ({ ...one, amount: String(readMoney(values.get(`amount${i}`) ?? '0', one.asset)) }))
        .filter(one => one.amount !== '0');
      return {
        moves: moves.map(one => ({ ...one, expiresAt: one.expiresAt && dayOf(one.expiresAt) })),
        transfers: moves.map(({ debit, credit, amount, expiresAt }) => ({ debit, credit, amount, expiresAt })),
      };
    },
  };
}

/** @type {(left: Move[]) => Amounts} An application can post by total only if the successor has one too. */
const byTotal = left => ({
  fields: amountField('Total', 'total', sum(left.map(one => one.amount)), left[0].asset),
  read: values => ({
    transfers: left.map(({ debit, credit }) => ({ debit, credit })), total: String(readMoney(values.get('total') ?? '0', left[0].asset)),
  }),
});

/** @type {(label: string, name: string, minor: bigint, asset: string) => Child} */
const amountField = (label, name, minor, asset) =>
  field(`${label}, instead of ${moneyText(minor, asset)}`, { name, value: typed(minor, asset), inputmode: 'decimal', required: true });

/** @param {unknown} error */
const explainApart = error => Promise.reject(error instanceof Problem && error.is('formulas-apart')
  ? new InputError('A total with accounts on several shards cannot be changed. Capture or void the transaction.') : error);
