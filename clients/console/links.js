// @ts-check
// Links within a ledger. Their addresses are built from ids, encoded: users' text never becomes an address.

import { path, withQuery } from './api.js';
import { h } from './dom.js';
import { dateAndTime } from './format.js';

/**
 * @param {string} ledger
 * @param {string} id
 * @param {Query} dates
 */
export const toAccount = (ledger, id, dates = {}) => h('a', { href: withQuery(path(ledger, 'accounts', id), dates) }, id);

/**
 * @param {string} ledger
 * @param {string} id
 */
export const toTransaction = (ledger, id) => h('a', { href: path(ledger, 'transactions', id) }, id);

/** @param {{id: string, reverses?: string | null}} transaction Corrections and undone imports give their reversals these endings. */
export const refundTag = ({ id, reverses }) => reverses && h('span.tag.refund', /\/(reversal|undo)$/.test(id) ? 'reversal' : 'refund');

/** @param {Api.Transaction} transaction The tags of one that is not simply a posted payment. */
export const tagsOf = ({ id, status, reverses, reversals, reversedBy }) => [
  refundTag({ id, reverses }), status !== 'posted' && h('span.tag', status),
  reversals.length > 0 && h('span.tag', reversedBy ? 'reversed' : 'refunded in part'),
];

/** @param {Api.Transaction} transaction When a pending one ends by itself. */
export const endOf = ({ status, postAt, expiresAt }) =>
  status === 'pending' && (postAt ? ['Posts ', dateAndTime(postAt)] : expiresAt && ['Expires ', dateAndTime(expiresAt)]);

/**
 * @param {string} ledger
 * @param {string} prefix
 * @param {Query} dates
 */
export const toAccounts = (ledger, prefix, text = prefix, dates = {}) =>
  h('a', { href: withQuery(path(ledger, 'accounts'), { prefix, ...dates }) }, text);

/**
 * An account with its name, if it has one.
 * @param {Child} account
 * @param {string | undefined} name
 */
export const named = (account, name) => [account, name && [' ', h('bdi.quiet', name)]];

/**
 * The period of an address, which links keep.
 * @param {URLSearchParams} query
 */
export const datesOf = query => Object.fromEntries(['period', 'effectiveFrom', 'effectiveBefore'].map(name => [name, query.get(name)]));

/** @param {ReturnType<typeof datesOf>} dates */
export const datesText = ({ period, effectiveFrom, effectiveBefore }) =>
  [period, effectiveFrom && `from ${effectiveFrom}`, effectiveBefore && `before ${effectiveBefore}`].filter(Boolean).join(' ');
