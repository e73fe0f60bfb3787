// @ts-check
// Changes the expiry of the grants that one transaction gave to one account.

import { ask, path } from '../api.js';
import { action } from '../dialog.js';
import { field, h } from '../dom.js';
import { volatile } from '../draft.js';
import { amount, dateAndTime, dayAfter, dayOf, moneyText, period, today } from '../format.js';
import { isExpired, unspentOf } from '../grants.js';
import { sum } from '../payment.js';
import { table } from '../table.js';

/** @type {(page: Page, grant: Api.ListedGrant) => Child} */
export const grantActions = (page, grant) => !isExpired(grant) && h('div.actions',
  action(page, 'Extend', () => extendGrant(page.ledger.name, grant), 'button.small'),
  action(page, 'End', () => endGrant(page.ledger.name, grant), 'button.small'));

/**
 * @param {string} ledger
 * @param {Api.ListedGrant} grant
 * @returns {Action}
 */
const extendGrant = (ledger, grant) => ({
  title: `Extend ${grant.transaction}`,
  fields: [
    field('New expiry', { name: 'expires', type: 'date', min: dayAfter(today(), 1), required: true }),
    h('p.quiet.small', 'The credit expires when that day begins. An earlier day than its present expiry shortens it.'),
  ],
  async review(values) {
    const day = values.get('expires') ?? '';
    const all = await affected(ledger, grant);
    return {
      label: `Expire on ${period(day)}`, writes: [change(ledger, grant, day)],
      shown: [
        all.some(one => dayOf(one.expiresAt) > day) && h('div.note.warning', h('strong', 'This shortens the credit')),
        comparison(grant, all, period(day)),
      ],
    };
  },
});

/**
 * @param {string} ledger
 * @param {Api.ListedGrant} grant
 * @returns {Action}
 */
const endGrant = (ledger, grant) => ({
  title: `End ${grant.transaction}`,
  async review() {
    const all = await affected(ledger, grant);
    return {
      label: `End ${moneyText(sum(all.map(unspentOf)), grant.asset)}`, isGrave: true, writes: [change(ledger, grant, 'now')],
      shown: [
        comparison(grant, all, 'now'),
        h('p', 'The unspent amount returns to the giver, except what open pending transactions still need. You cannot undo this.'),
      ],
    };
  },
});

/** @type {(ledger: string, grant: Api.ListedGrant, expiresAt: string) => Write} */
const change = (ledger, { transaction, account }, expiresAt) =>
  ({ method: 'PATCH', address: path(ledger, 'grants', transaction), body: { expiresAt, account } });

/**
 * A transaction may have given the account several grants, and a change moves them all.
 * @param {string} ledger
 * @param {Api.ListedGrant} grant
 */
async function affected(ledger, { account, transaction }) {
  /** @type {Api.Account} */
  const { grants } = await ask(path(ledger, 'accounts', account));
  const all = (grants ?? []).filter(one => one.transaction === transaction && !isExpired(one));
  if (all.length === 0) {
    throw new Error('The grant is spent or has expired. Reload the page.');
  }

  return all;
}

/** @type {(grant: Api.ListedGrant, all: Api.Grant[], after: string) => Child} */
const comparison = ({ account, transaction, asset }, all, after) => [
  h('p', `This changes all credit that ${transaction} gave to ${account}.`),
  table('table', [
    ['Expires', 'name', one => dateAndTime(one.expiresAt)],
    ['New expiry', '', () => after],
    ['Unspent', 'number', one => volatile(h('span', amount(unspentOf(one), asset)))],
  ], all),
];
