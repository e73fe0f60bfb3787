// @ts-check
// Freezes and unfreezes an account, and voids the scheduled payments that it would make after the freeze.

import { path } from '../api.js';
import { reservedOf } from '../decline.js';
import { action, beforeAndAfter } from '../dialog.js';
import { h, later } from '../dom.js';
import { checkbox } from '../fields.js';
import { counted } from '../format.js';
import { chunks } from '../lookup.js';
import { readScheduled, scheduledList, scheduledText } from '../scheduled.js';
import { batch } from './preview.js';

/** @import { Scheduled } from '../scheduled.js' */

const AT_ONCE = 500;
const EFFECT = 'A frozen account cannot make new payments. It can still receive money. '
  + 'Its pending transactions can still be captured, and scheduled ones wait until the freeze ends.';
const IN_PART = 'The account’s page lists the payments that are still scheduled.';

/**
 * @param {string} ledger
 * @param {Api.Account} account
 * @param {boolean} mayVoid
 * @returns {Promise<Action>}
 */
export async function freeze(ledger, account, mayVoid) {
  const [title, scheduled] = [`Freeze ${account.id}`, await readScheduled(ledger, account)];
  const { length } = scheduled.payments;
  return {
    title,
    fields: length === 0 ? undefined
      : [h('p', EFFECT), warning(ledger, scheduled), mayVoid && checkbox(`Also void ${counted(length, 'scheduled payment')}`, 'void')],
    review(values) {
      const voids = values.has('void');
      return {
        label: voids ? `${title} and void ${counted(length, 'payment')}` : title, isGrave: voids,
        writes: [changeStatus(ledger, account, 'frozen'), ...voids ? voidsOf(ledger, scheduled) : []],
        inPart: `The account is frozen, but some payments were not voided. ${IN_PART}`,
        shown: [
          h('p', EFFECT), beforeAndAfter([['Status', account.status, 'frozen']]),
          voids ? voided(ledger, scheduled) : warning(ledger, scheduled),
        ],
      };
    },
  };
}

/** @type {(ledger: string, account: Api.Account) => Action} */
export const unfreeze = (ledger, account) => ({
  title: `Unfreeze ${account.id}`,
  review: () => ({
    label: `Unfreeze ${account.id}`, writes: [changeStatus(ledger, account, 'open')],
    shown: [
      h('p', 'The account can pay again. Scheduled payments that fell due meanwhile post at once.'),
      beforeAndAfter([['Status', account.status, 'open']]),
    ],
  }),
});

/**
 * The warning on a frozen account's page. It also has the payments that were scheduled while the freeze's dialog was open.
 * @param {Page} page
 * @param {Api.Account} account
 */
export function stillPaying(page, account) {
  const { ledger: { name: ledger }, rights } = page;
  if (account.status !== 'frozen' || reservedOf(account) <= 0n) {
    return null;
  }

  if (!rights.readsAll) {
    return h('p.quiet', 'Scheduled payments wait until the freeze ends. Your permissions do not let you list them.');
  }

  return later(readScheduled(ledger, account).then(scheduled => warning(ledger, scheduled,
    rights.writes && scheduled.payments.length > 0
    && h('p.actions', action(page, 'Void scheduled payments', () => voidAll(ledger, account, scheduled))))), '');
}

/** @type {(ledger: string, account: Api.Account, scheduled: Scheduled) => Action} */
const voidAll = (ledger, { id }, scheduled) => ({
  title: `Void the scheduled payments of ${id}`,
  review: () => ({
    label: `Void ${counted(scheduled.payments.length, 'payment')}`, isGrave: true, writes: voidsOf(ledger, scheduled), goesOn: true,
    inPart: `The ledger refused these voids. ${IN_PART}`, shown: voided(ledger, scheduled),
  }),
});

/** @type {(ledger: string, account: Api.Account, status: string) => Write} */
const changeStatus = (ledger, { id, revision }, status) =>
  ({ method: 'PATCH', address: path(ledger, 'accounts', id), body: { status, revision } });

/** @type {(ledger: string, scheduled: Scheduled) => Write[]} */
const voidsOf = (ledger, { payments }) =>
  chunks(payments.map(one => ({ void: { transaction: one.id } })), AT_ONCE).map(some => batch(ledger, some, false));

/** @type {(ledger: string, scheduled: Scheduled, more?: Child) => Child} */
const warning = (ledger, scheduled, more) => (scheduled.payments.length > 0 || scheduled.gap !== null) && h('div.note.warning',
  h('strong', scheduled.payments.length > 0 ? `${scheduledText(scheduled)} will wait until the freeze ends`
    : 'Scheduled payments may be waiting until the freeze ends'),
  scheduledList(ledger, scheduled), more);

/** @type {(ledger: string, scheduled: Scheduled) => Child} */
const voided = (ledger, scheduled) => [
  h('p', 'This voids ', h('strong', scheduledText(scheduled)), ', each with all its transfers. You cannot undo that.'),
  scheduledList(ledger, scheduled),
];
