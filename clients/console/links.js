// @ts-check
// Links within a ledger. Their addresses are built from ids, encoded: users' text never becomes an address.

import { path, withQuery } from './api.js';
import { h } from './dom.js';

/**
 * @param {string} ledger
 * @param {string} id
 */
export const toAccount = (ledger, id) => h('a', { href: path(ledger, 'accounts', id) }, id);

/**
 * @param {string} ledger
 * @param {string} id
 */
export const toTransaction = (ledger, id) => h('a', { href: path(ledger, 'transactions', id) }, id);

/**
 * @param {string} ledger
 * @param {string} prefix
 */
export const toAccounts = (ledger, prefix, text = prefix) => h('a', { href: withQuery(path(ledger, 'accounts'), { prefix }) }, text);
