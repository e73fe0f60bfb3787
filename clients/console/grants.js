// @ts-check
// Credit that expires: the grants of an account, and a transaction's changes to grants.

import { fact, h } from './dom.js';
import { amount, dateAndTime } from './format.js';
import { toTransaction } from './links.js';
import { sum } from './payment.js';
import { table } from './table.js';

const SOON_DAYS = 30;

/** @param {{expiresAt: string}} grant */
const isSoon = ({ expiresAt }) => Date.parse(expiresAt) < Date.now() + SOON_DAYS * 86_400_000;

/** @param {{expiresAt: string}} grant */
export const isExpired = ({ expiresAt }) => Date.parse(expiresAt) <= Date.now();

/** @param {{left: string, reserved: string}} grant */
export const unspentOf = ({ left, reserved }) => sum([left, reserved]);

/** @param {{expiresAt: string}} grant */
export const expiry = grant => [dateAndTime(grant.expiresAt), isSoon(grant) && h('span.tag.doubt', isExpired(grant) ? 'expired' : 'soon')];

/**
 * @param {Page} page
 * @param {Api.Account} account
 * @param {(grant: Api.ListedGrant) => Child} actionsOf
 */
export function grants({ ledger, rights }, { id, grants: all, asset, available }, actionsOf) {
  /** @type {import('./table.js').Column<Api.Grant>[]} */
  const actions = rights.writes ? [['Actions', '', one => actionsOf({ ...one, account: id, asset })]] : [];
  /** @param {Api.Grant[]} some */
  const leftOf = some => sum(some.map(one => one.left));
  return all && all.length > 0 && h('section', h('h2', 'Credit that expires'),
    h('dl.facts.large',
      fact(`Expires within ${SOON_DAYS} days`, amount(leftOf(all.filter(isSoon)), asset)),
      fact('Expires later', amount(leftOf(all.filter(one => !isSoon(one))), asset)),
      fact('Never expires', amount(BigInt(available) - leftOf(all), asset))),
    table('table.stacked', [
      ['Grant', 'name', one => rights.readsAll ? toTransaction(ledger.name, one.transaction) : one.transaction],
      ['Expires', 'date', expiry],
      ['Reserved', 'number quiet', one => one.reserved !== '0' && amount(one.reserved, asset)],
      ['Left', 'number', one => amount(one.left, asset)],
      ...actions,
    ], all),
    h('p.quiet.small', 'Payments spend these grants first, from the top. At its expiry, the rest of a grant returns to the giver.'));
}

/**
 * The resolution of a pending transaction has its draws. One that follows the rule of version 2.0 also has those that it reserved.
 * @param {string} ledger
 * @param {Api.Transaction} transaction
 */
export function grantChanges(ledger, { id, status, grantChanges: own, resolution, transfers, assets, reverses }) {
  const words = { given: 'Granted', drawn: reverses ? 'Taken back' : 'Spent', returned: 'Returned', lapsed: 'Expired' };
  const ownWords = resolution || status === 'pending' ? { ...words, given: 'Scheduled', drawn: 'Reserved' } : words;
  const changes = [
    ...(own ?? []).map(one => ({ ...one, word: ownWords[one.kind] })),
    ...(resolution?.grantChanges ?? []).map(one => ({ ...one, word: words[one.kind] })),
  ];
  return changes.length > 0 && [h('h2', 'Credit that expires'), table('table.stacked', [
    ['Change', 'name', one => one.word],
    ['Account', '', one => transfers[one.transfer]?.[['given', 'returned'].includes(one.kind) ? 'credit' : 'debit']],
    ['Grant', '', one => one.transaction === id ? id : toTransaction(ledger, one.transaction)],
    ['Original expiry', 'date', one => dateAndTime(one.expiresAt)],
    ['Amount', 'number', one => amount(one.amount, assets?.[one.transfer])],
  ], changes)];
}
