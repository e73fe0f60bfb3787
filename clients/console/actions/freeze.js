// @ts-check
// Freezes and unfreezes an account, and voids the payments for which it has reserved money.

import { ask, path } from '../api.js';
import { reservedOf } from '../decline.js';
import { action, beforeAndAfter } from '../dialog.js';
import { h, later } from '../dom.js';
import { volatile } from '../draft.js';
import { checkbox } from '../fields.js';
import { counted } from '../format.js';
import { chunks } from '../lookup.js';
import { outgoingList, outgoingText, readOutgoing } from '../outgoing.js';
import { isOverdue } from '../payment.js';
import { batch } from './preview.js';

/** @import { Group, Outgoing } from '../outgoing.js' */

const AT_ONCE = 500;
const EFFECT = 'A frozen account cannot make new payments, and its scheduled payments wait until the freeze ends. '
  + 'It can still receive money, and its reservations can still be captured.';
const IN_PART = 'The account’s page lists the payments that are still pending.';

/** @type {Record<Group['noun'], string>} */
const FATES = { 'scheduled payment': 'will wait until the freeze ends', reservation: 'can be captured despite the freeze' };

/**
 * @param {string} ledger
 * @param {Api.Account} account
 * @param {boolean} mayVoid
 * @returns {Promise<Action>}
 */
export async function freeze(ledger, account, mayVoid) {
  const [title, outgoing] = [`Freeze ${account.id}`, await readOutgoing(ledger, account)];

  // New payments of the account must not delay its freeze. Only those that the user voids are part of the decision.
  return {
    title,
    fields: outgoing.groups.length > 0 && volatile(h('p', EFFECT), warnings(ledger, outgoing),
      mayVoid && outgoing.groups.map(({ noun, payments }) => checkbox(`Also void ${counted(payments.length, noun)}`, 'void', noun))),
    async review(values) {
      const [nouns, change] = [values.getAll('void'), await changeStatus(ledger, account, 'frozen')];
      const chosen = outgoing.groups.filter(one => nouns.includes(one.noun));
      const { length } = chosen.flatMap(one => one.payments);
      return {
        label: length > 0 ? `${title} and void ${counted(length, 'payment')}` : title, isGrave: length > 0,
        writes: [change.write, ...chosen.flatMap(one => voidsOf(ledger, one))],
        inPart: `The account is frozen, but some payments were not voided. ${IN_PART}`,
        shown: [
          h('p', EFFECT), change.shown, chosen.map(one => voided(ledger, one)),
          volatile(warnings(ledger, { ...outgoing, groups: outgoing.groups.filter(one => !chosen.includes(one)) })),
        ],
      };
    },
  };
}

/** @type {(ledger: string, account: Api.Account) => Action} */
export const unfreeze = (ledger, account) => ({
  title: `Unfreeze ${account.id}`,
  async review() {
    const [{ write, shown }, { groups }] = await Promise.all([changeStatus(ledger, account, 'open'), readOutgoing(ledger, account)]);
    const due = groups.map(one => ({ ...one, payments: one.payments.filter(isOverdue) })).filter(one => one.payments.length > 0);
    return {
      label: `Unfreeze ${account.id}`, writes: [write],
      shown: [
        h('p', 'The account can pay again.'), shown,
        due.map(one => h('div.note.warning', h('strong', `${outgoingText(one)} will post at once`), outgoingList(ledger, one))),
      ],
    };
  },
});

/**
 * The warnings on a frozen account's page.
 * @param {Page} page
 * @param {Api.Account} account
 */
export function stillPaying(page, account) {
  const { ledger: { name: ledger }, rights } = page;
  if (account.status !== 'frozen' || reservedOf(account) <= 0n) {
    return null;
  }

  if (!rights.readsAll) {
    return h('p.quiet', 'Reservations of a frozen account can still be captured. Your permissions do not let you list them.');
  }

  return later(readOutgoing(ledger, account).then(outgoing => warnings(ledger, outgoing, ({ noun }) =>
    rights.writes && h('p.actions', action(page, `Void ${noun}s`, () => voidAll(ledger, account, noun))))), '');
}

/** @type {(ledger: string, account: Api.Account, noun: Group['noun']) => Action} */
const voidAll = (ledger, account, noun) => ({
  title: `Void the ${noun}s of ${account.id}`,
  async review() {
    const { groups, gap } = await readOutgoing(ledger, account);
    const group = groups.find(one => one.noun === noun);
    if (!group) {
      throw Object.assign(new Error(gap ?? `The account has no ${noun}s any more.`), { title: 'Nothing to void' });
    }

    return {
      label: `Void ${counted(group.payments.length, 'payment')}`, isGrave: true, writes: voidsOf(ledger, group), goesOn: true,
      inPart: `The ledger refused these voids. ${IN_PART}`, shown: voided(ledger, group),
    };
  },
});

/**
 * The revision is read for the review, so that only a change after the review refuses it. It keeps a late retry from undoing that change.
 * @param {string} ledger
 * @param {Api.Account} account
 * @param {string} status
 */
async function changeStatus(ledger, { id }, status) {
  const address = path(ledger, 'accounts', id);
  /** @type {Api.Account} */
  const { status: before, revision } = await ask(address);
  return { write: { method: 'PATCH', address, body: { status, revision } }, shown: beforeAndAfter([['Status', before, status]]) };
}

/** @type {(ledger: string, group: Group) => Write[]} */
const voidsOf = (ledger, { payments }) =>
  chunks(payments.map(one => ({ void: { transaction: one.id } })), AT_ONCE).map(some => batch(ledger, some, false));

/** @type {(ledger: string, outgoing: Outgoing, actionsOf?: (group: Group) => Child) => Child} */
const warnings = (ledger, { groups, gap }, actionsOf) => [
  groups.map(one =>
    h('div.note.warning', h('strong', `${outgoingText(one)} ${FATES[one.noun]}`), outgoingList(ledger, one), actionsOf?.(one))),
  gap !== null && h('div.note.warning', h('strong', 'Reservations may be captured despite the freeze'), h('p', gap)),
];

/** @type {(ledger: string, group: Group) => Child} */
const voided = (ledger, group) => [
  h('p', 'This voids ', h('strong', outgoingText(group)), ', each with all its transfers. You cannot undo that.'),
  outgoingList(ledger, group),
];
