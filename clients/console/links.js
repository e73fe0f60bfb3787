// @ts-check
// Links within a ledger. Their addresses are built from ids, encoded: users' text never becomes an address.

import { path, withQuery } from './api.js';
import { h } from './dom.js';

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

/** @param {Api.Transaction} transaction The tags of one that is not simply posted. */
export const tagsOf = ({ status, reversals, reversedBy }) =>
  [status !== 'posted' && h('span.tag', status), reversals.length > 0 && h('span.tag', reversedBy ? 'reversed' : 'refunded in part')];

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
