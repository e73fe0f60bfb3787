// @ts-check
// Actions on an account's debit limits: their terms, and their present period.

import { path } from '../api.js';
import { beforeAndAfter } from '../dialog.js';
import { choice, field, h } from '../dom.js';
import { checkbox } from '../fields.js';
import { amount, readMoney, time, typed, unit } from '../format.js';
import { debitNormalNotice, extraOf, limitName, limitText, PERIODS, roomOf, WEEKDAYS } from '../limits.js';

/** @typedef {{per: string, old?: Api.DebitLimit, wanted?: Api.LimitTerms}} Change */

/**
 * @param {string} ledger
 * @param {Api.Account} account
 * @returns {Action}
 */
export function editLimits(ledger, account) {
  const { id, asset, revision } = account;
  const limits = account.debitLimits ?? [];
  const unknown = limits.filter(limit => !PERIODS.includes(limit.per));
  const oldOf = (/** @type {string} */ per) => limits.find(limit => limit.per === per);
  const shown = (/** @type {Api.LimitTerms | undefined} */ limit) => limit ? limitText(limit, asset) : 'none';
  return {
    title: `Edit the debit limits of ${id}`,
    fields: [
      debitNormalNotice(account),
      PERIODS.map(per => fieldsOf(per, asset, oldOf(per))),
      h('p.quiet', 'Leave an amount empty for no limit. 0 refuses every debit. A warning is an event for your webhooks.'),
      unknown.map(limit => h('p.quiet', `The ${limitName(limit.per).toLowerCase()} stays as it is.`)),
    ],
    review(values) {
      const changes = PERIODS.map(per => ({ per, old: oldOf(per), wanted: readLimit(values, per, asset, oldOf(per)) }));
      if (!changes.some(isChanged)) {
        throw new Error('No limit has changed. Edit one, or cancel.');
      }

      // The request replaces all limits, so the revision protects the changes of others. The review shows each removal, and that
      // the limits of a debit-normal account cap what comes in.
      const capsIncoming = account.normalSide === 'debit' || undefined;
      const debitLimits = [...changes.flatMap(({ wanted }) => wanted ? { ...wanted, capsIncoming } : []), ...unknown.map(withoutUse)];
      const removeLimits = changes.filter(({ old, wanted }) => old && !wanted).map(({ per }) => per);
      const body = { debitLimits, removeLimits, revision };
      return {
        label: 'Save the limits', writes: [{ method: 'PATCH', address: path(ledger, 'accounts', id), body }],
        shown: [
          debitLimits.length > 0 && debitNormalNotice(account),
          changes.map(change => effectsOf(change, asset)),
          beforeAndAfter(changes.map(({ per, old, wanted }) => [limitName(per), shown(old), shown(wanted)])),
        ],
      };
    },
  };
}

/** @type {(per: string, asset: string, old?: Api.DebitLimit) => Child} */
function fieldsOf(per, asset, old) {
  /** @type {(label: string, name: string, value: number | null | undefined, max: number) => Child} */
  const numberField = (label, name, value, max) => field(label, { name: `${per}.${name}`, value, type: 'number', min: 1, max });
  const weekdays = WEEKDAYS.map((name, i) => [String(i + 1), name]);
  return h('div.row.limit', { role: 'group', 'aria-label': `Each ${per}` },
    field(`${limitName(per)} in ${unit(asset)}`, { name: per, value: old && typed(old.amount, asset), inputmode: 'decimal' }),
    numberField('Warn at % used', 'warnAtPercent', old?.warnAtPercent, 100),
    per === 'week' && choice('Week begins on', 'week.startDay', weekdays, String(old?.startDay ?? 1)),
    per === 'month' && numberField('Month begins on day', 'startDay', old?.startDay, 31));
}

/**
 * A limit as the form has it, with the old limit's terms that the form does not show.
 * @type {(values: URLSearchParams, per: string, asset: string, old?: Api.DebitLimit) => Api.LimitTerms | undefined}
 */
function readLimit(values, per, asset, old) {
  const day = Number(values.get(`${per}.startDay`));
  const startDay = day > 1 ? day : undefined;
  const warnAtPercent = Number(values.get(`${per}.warnAtPercent`)) || undefined;
  const text = values.get(per);
  if (text !== null) {
    return { ...old && withoutUse(old), per, amount: String(readMoney(text, asset)), startDay, warnAtPercent };
  }

  if (!old && (startDay || warnAtPercent)) {
    throw new Error(`Enter the amount of the ${limitName(per).toLowerCase()}.`);
  }

  return undefined;
}

/**
 * A limit's terms, without what the service computes.
 * @type {(limit: Api.DebitLimit) => Api.LimitTerms}
 */
const withoutUse = limit => Object.assign({}, limit, { used: undefined, extra: undefined, left: undefined, resetsAt: undefined });

/** @param {Change} change */
const isChanged = ({ old, wanted }) =>
  old?.amount !== wanted?.amount || old?.startDay !== wanted?.startDay || old?.warnAtPercent !== wanted?.warnAtPercent;

/** @type {(change: Change, asset: string) => Child} */
function effectsOf({ per, old, wanted }, asset) {
  if (!wanted) {
    return null;
  }

  if (!old) {
    return h('p', `Earlier debits of this ${per} do not count toward the new limit.`);
  }

  const hasMoved = old.startDay !== wanted.startDay;
  const isUsedUp = BigInt(old.used) > 0n && roomOf({ ...old, amount: wanted.amount }) === 0n;
  const until = hasMoved ? 'the new start day' : time(old.resetsAt);
  if (isUsedUp) {
    return h('p', amount(old.used, asset), ` of this ${per} is already used, so debits are refused until `, until, '.');
  }

  return hasMoved && h('p', 'The ', amount(old.used, asset), ` used in this ${per} stay counted until the new start day.`);
}

/**
 * Gives a limit an extra amount until its reset, or sets its used amount to 0.
 * @param {string} ledger
 * @param {Api.Account} account
 * @param {Api.DebitLimit} limit
 * @returns {Action}
 */
export const adjustPeriod = (ledger, { id, asset, revision }, limit) => ({
  title: `Adjust this ${limit.per} for ${id}`,
  fields: [
    h('p', `The ${limitName(limit.per).toLowerCase()} of `, amount(limit.amount, asset), ' resets at ', time(limit.resetsAt),
      '. These changes end then.'),
    field(`Extra amount in ${unit(asset)}`,
      { name: 'extra', value: extraOf(limit) > 0n ? typed(extraOf(limit), asset) : null, inputmode: 'decimal' }),
    checkbox('Reset the used amount to 0', 'reset'),
  ],
  review(values) {
    const extra = readMoney(values.get('extra') ?? '0', asset);
    const reset = values.has('reset');
    if (extra === extraOf(limit) && !reset) {
      throw new Error('Nothing has changed. Enter another extra amount, or reset the used amount.');
    }

    // With the revision and the period as read, a repeat or a colleague's second reset cannot forgive later spending.
    const thisPeriod = { per: limit.per, resetsAt: limit.resetsAt, extra: String(extra), reset };
    const after = { ...limit, extra: String(extra), used: reset ? '0' : limit.used };
    return {
      label: `Adjust this ${limit.per}`,
      writes: [{ method: 'PATCH', address: path(ledger, 'accounts', id), body: { thisPeriod, revision } }],
      shown: [
        reset && h('p', 'Transactions that are pending now give nothing back to this limit if they are voided.'),
        beforeAndAfter([
          ['Extra', amount(extraOf(limit), asset), amount(extra, asset)],
          ['Used', amount(limit.used, asset), amount(after.used, asset)],
          ['Left', amount(roomOf(limit), asset), amount(roomOf(after), asset)],
        ]),
      ],
    };
  },
});
