// @ts-check
// Links within a ledger. Their addresses are built from ids, encoded: users' text never becomes an address.

import { hex } from '../verify/proof.js';
import { path, withQuery } from './api.js';
import { h } from './dom.js';
import { dateAndTime } from './format.js';
import { isGrant, isLapse, isOverdue } from './payment.js';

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

/** @param {string} id In a table, it keeps its width beside a long text. */
export const unbroken = id => h('span.unbroken', id);

/** @param {string} id The ledger puts an id into those of its settlement and its corrections, if it leaves room. */
export const canBeLinked = id => id.length <= 107;

/** @param {string} reservation Its id. A long one must be hashed, which browsers do only on HTTPS. */
export const canNameSettlement = reservation => canBeLinked(reservation) || isSecureContext;

/** @param {string} reservation Its id. */
export async function settlementOf(reservation) {
  if (canBeLinked(reservation)) {
    return `synod:settlement:${reservation}`;
  }

  const digest = hex(new Uint8Array(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(reservation))));
  return `synod:settlement:${reservation.slice(0, 46)}-${digest}`;
}

/** @type {(order: string, number: number) => string} */
export const correctionId = (order, number) => `synod:correction:${number}:${order}`;

/** @param {string} id The id of the reservation that this transaction settles, if this id contains it whole. */
export const settledBy = id => /^synod:settlement:(.{1,107})$/.exec(id)?.[1];

/** @param {string} id The id of the first transaction of the order that this one corrects, if any. */
export const orderCorrectedBy = id => /^synod:correction:\d+:(.+)$/.exec(id)?.[1];

/**
 * The console of version 2.0 corrected a payment by a reversal `ID/reversal`, and mostly by a replacement `ID`. To the ledger, that
 * replacement is an order of its own.
 * @param {string} reversal Its id.
 */
export const replacementId = reversal => /^(.+)\/reversal$/.exec(reversal)?.[1];

/** @param {string} reversal Its id. Corrections and undone imports are no refunds. */
export const isRefund = reversal => !orderCorrectedBy(reversal) && !replacementId(reversal) && !reversal.endsWith('/undo');

/** @param {{id: string, reverses?: string | null} & import('./payment.js').Changing} transaction The tag of one that is no payment. */
export const kindTag = transaction => orderCorrectedBy(transaction.id) ? h('span.tag', 'correction')
  : transaction.reverses ? h('span.tag.refund', isRefund(transaction.id) ? 'refund' : 'reversal')
    : isLapse(transaction) ? h('span.tag.doubt', 'expired credit') : isGrant(transaction) && h('span.tag', 'grant');

/** @param {{id: string}} reversal The words before the id of its original. */
export const reversalOf = ({ id }) => isRefund(id) ? 'Refund of' : 'Reversal of';

/** @param {Api.Transaction} transaction When a pending one ends by itself. */
export function endOf(transaction) {
  const { status, postAt, expiresAt } = transaction;
  const verb = isOverdue(transaction) ? 'Was due ' : 'Posts ';
  return status === 'pending' && (postAt ? [verb, dateAndTime(postAt)] : expiresAt && ['Expires ', dateAndTime(expiresAt)]);
}

/**
 * @param {string} ledger
 * @param {string} prefix
 * @param {Query} dates
 */
export const toAccounts = (ledger, prefix, text = prefix, dates = {}) =>
  h('a', { href: withQuery(path(ledger, 'accounts'), { prefix, ...dates }) }, text);

/**
 * The accounts of one line of sums. An account that has the prefix of a longer line belongs to that one, as `sales-tax` beside `sales`.
 * @param {string} ledger
 * @param {string} group
 * @param {string[]} groups Those of all lines.
 * @param {Query} dates
 */
export function toGroup(ledger, group, groups, dates) {
  /** @type {string[]} */
  const except = [];
  for (const longer of groups.filter(other => other !== group && other.startsWith(group)).sort()) {
    if (!except.some(prefix => longer.startsWith(prefix))) {
      except.push(longer);
    }
  }

  return toAccounts(ledger, group, group || 'All', { ...dates, except });
}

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
