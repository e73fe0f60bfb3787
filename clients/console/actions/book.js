// @ts-check
// A new transaction, and the fields for the transfers that a user types.

import { ask, path } from '../api.js';
import { field, h, InputError } from '../dom.js';
import { accountField, dateField, rows } from '../fields.js';
import { dayAfter, readMoney, today } from '../format.js';
import { accountsOf } from '../lookup.js';
import { sidesOf, totalText } from '../payment.js';
import { ruleOf } from './account.js';
import { passedNote, pastLimitsBox } from './past-limits.js';
import { reviewOf } from './preview.js';

/**
 * @param {string} ledger
 * @param {Api.Account} account
 * @param {string} id
 * @returns {Action}
 */
export const newTransaction = (ledger, account, id) => ({
  title: 'New transaction',
  fields: [
    transferFields(ledger, [[account.id]], row => expiryField(`expires${row}`)),
    h('p.quiet.small', 'With an expiry, the unspent part of the credit returns to the debited account when that day begins.'),
    field('Reference (permanent, so no personal data)', { name: 'reference' }),
    field('Memo', { name: 'memo' }), dateField(), Boolean(account.debitLimits?.length) && pastLimitsBox(),
  ],
  async review(values) {
    const [moves, memo] = [await typedMoves(ledger, values), values.get('memo')];
    requireAmounts(moves);
    const expected = { id, moves, day: values.get('date'), reference: values.get('reference') ?? '', ...memo && { metadata: { memo } } };
    const flag = values.has('pastLimits') ? { pastLimits: true } : {};
    const review = await reviewOf(ledger, `Post ${totalText(moves)}`, submission(expected, flag), expected);
    return { ...review, shown: [flag.pastLimits && passedNote(), review.shown] };
  },
});

/** @param {Move[]} moves */
export function requireAmounts(moves) {
  if (moves.some(one => one.amount === '0')) {
    throw new InputError('Enter an amount above zero.');
  }
}

/** @param {string} name */
export const expiryField = name => field('Expires (optional)', { name, type: 'date', min: dayAfter(today(), 1) });

/**
 * @param {Expected} transaction
 * @param {{pastLimits?: boolean}} flag
 */
export const submission = ({ id, moves, day, pending, reference, metadata }, flag = {}) => ({
  submit: {
    id, transfers: moves.map(one => ({ ...one, asset: undefined })), effectiveAt: day ?? undefined, pending, reference, metadata, ...flag,
  },
});

/**
 * @param {string} ledger
 * @param {string[][]} transfers
 * @param {(row: string) => Child} [more] Further fields of each transfer.
 */
export const transferFields = (ledger, transfers, more) => rows('transfer', transfers, (row, [debit, credit, amount]) => [
  accountField(ledger, 'Debit', { name: `debit${row}`, value: debit }),
  accountField(ledger, 'Credit', { name: `credit${row}`, value: credit }),
  field('Amount', { name: `amount${row}`, value: amount, autofocus: Boolean(amount), inputmode: 'decimal', required: true }),
  more?.(row),
]);

/**
 * @param {string} ledger
 * @param {URLSearchParams} values
 * @returns {Promise<Move[]>}
 */
export async function typedMoves(ledger, values) {
  const transfers = values.getAll('row').map(row => ['debit', 'credit', 'amount', 'expires'].map(name => values.get(name + row) ?? ''))
    .map(([debit, credit, amount, expiresAt]) => ({ debit, credit, amount, ...expiresAt && { expiresAt } }));
  if (transfers.length === 0 || sidesOf(transfers).includes('')) {
    throw new InputError('Enter at least one transfer, each with a debit and a credit account.');
  }

  const accounts = await accountsOf(ledger, sidesOf(transfers));
  return Promise.all(transfers.map(async one => {
    const asset = accounts.get(one.debit)?.asset ?? ruleOf(await ask(path(ledger, 'chart')), one.debit)?.asset;
    if (!asset) {
      throw new InputError(`There is no account ‘${one.debit}’.`);
    }

    return { ...one, asset, amount: String(readMoney(one.amount, asset)) };
  }));
}
