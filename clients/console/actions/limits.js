// @ts-check
// Actions on an account's debit limits: their terms, and their present period.

import { ask, path } from '../api.js';
import { beforeAndAfter } from '../dialog.js';
import { choice, field, h, InputError } from '../dom.js';
import { volatile } from '../draft.js';
import { checkbox } from '../fields.js';
import { amount, readMoney, time, typed, unit } from '../format.js';
import { debitNormalNotice, extraOf, limitName, limitText, PERIODS, roomOf, thresholdsOf, WEEKDAYS } from '../limits.js';

const MAX_THRESHOLDS = 10;

/** @typedef {{per: string, old?: Api.DebitLimit, wanted?: Api.LimitTerms}} Change */

/**
 * @param {string} ledger
 * @param {Api.Account} account
 * @returns {Promise<Action>}
 */
export async function editLimits(ledger, { id }) {
  /** @type {Api.Account} */
  const account = await ask(path(ledger, 'accounts', id));
  const { asset, revision } = account;
  const limits = account.debitLimits ?? [];
  const unknown = limits.filter(limit => !PERIODS.includes(limit.per));
  const oldOf = (/** @type {string} */ per) => limits.find(limit => limit.per === per);
  const shown = (/** @type {Api.LimitTerms | undefined} */ limit) => limit ? limitText(limit, asset) : 'none';
  return {
    title: `Edit the debit limits of ${id}`,
    fields: [
      debitNormalNotice(account),
      limitFields(asset, limits),
      unknown.map(limit => h('p.quiet', `The ${limitName(limit.per).toLowerCase()} stays as it is.`)),
    ],
    review(values) {
      const changes = PERIODS.map(per => ({ per, old: oldOf(per), wanted: readLimit(values, per, asset, oldOf(per)) }));
      if (!changes.some(isChanged)) {
        throw new InputError('No limit has changed. Edit one, or cancel.');
      }

      // The request replaces all limits, so the revision protects the changes of others. The review shows each removal.
      const debitLimits = [...typedLimits(values, account, limits), ...unknown.map(withoutUse)];
      const removeLimits = changes.filter(({ old, wanted }) => old && !wanted).map(({ per }) => per);
      const body = { debitLimits, removeLimits, revision };
      return {
        label: 'Save the limits', writes: [{ method: 'PATCH', address: path(ledger, 'accounts', id), body }],
        effect: { debitLimits, removeLimits },
        shown: [
          debitLimits.length > 0 && debitNormalNotice(account),
          volatile(changes.map(change => effectsOf(change, asset))),
          beforeAndAfter(changes.map(({ per, old, wanted }) => [limitName(per), shown(old), shown(wanted)])),
        ],
      };
    },
  };
}

/**
 * @param {string} [asset] A new account's is not known yet.
 * @param {Api.DebitLimit[]} old
 */
export const limitFields = (asset, old = []) => [
  PERIODS.map(per => fieldsOf(per, asset, old.find(one => one.per === per))),
  h('p.quiet', 'Leave an amount empty for no limit. 0 refuses every debit. A warning is an event for your webhooks.'),
];

/**
 * The limits of these fields, for a request. A review must show `debitNormalNotice`, since they confirm what it says.
 * @type {(values: URLSearchParams, account: {asset: string, normalSide: string}, old?: Api.DebitLimit[]) => Api.LimitTerms[]}
 */
export const typedLimits = (values, { asset, normalSide }, old = []) => PERIODS
  .flatMap(per => readLimit(values, per, asset, old.find(one => one.per === per)) ?? [])
  .map(limit => ({ ...limit, capsIncoming: normalSide === 'debit' || undefined }));

/** @type {(per: string, asset?: string, old?: Api.DebitLimit) => Child} */
function fieldsOf(per, asset, old) {
  /** @type {(label: string, name: string, value: number | null | undefined, max: number) => Child} */
  const numberField = (label, name, value, max) => field(label, { name: `${per}.${name}`, value, type: 'number', min: 1, max });
  const weekdays = WEEKDAYS.map((name, i) => [String(i + 1), name]);
  return h('div.row.limit', { role: 'group', 'aria-label': `Each ${per}` },
    field(asset ? `${limitName(per)} in ${unit(asset)}` : limitName(per),
      { name: per, value: old && asset && typed(old.amount, asset), inputmode: 'decimal' }),
    field('Warn at % used', { name: `${per}.warnAtPercent`, value: thresholdsOf(old).join(', '), placeholder: '50, 80, 100' }),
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
  const percents = readPercents(values.get(`${per}.warnAtPercent`) ?? '');
  const warnAtPercents = percents.length > 0 ? percents : undefined;
  const text = values.get(per);
  if (text !== null) {
    const minorUnits = String(readMoney(text, asset));
    return { ...old && withoutUse(old), per, amount: minorUnits, startDay, warnAtPercent: undefined, warnAtPercents };
  }

  if (!old && (startDay || warnAtPercents)) {
    throw new InputError(`Enter the amount of the ${limitName(per).toLowerCase()}.`);
  }

  return undefined;
}

/** @param {string} text Percentages, separated by commas or spaces. */
function readPercents(text) {
  const words = text.split(/[\s,%]+/).filter(Boolean);
  if (words.length > MAX_THRESHOLDS || !words.every(word => /^([1-9][0-9]?|100)$/.test(word))) {
    throw new InputError(`Enter up to ${MAX_THRESHOLDS} whole percentages from 1 to 100 to warn at, such as 50, 80, 100.`);
  }

  return [...new Set(words.map(Number))].sort((one, other) => one - other);
}

/**
 * A limit's terms, without what the service computes.
 * @type {(limit: Api.DebitLimit) => Api.LimitTerms}
 */
const withoutUse = limit => Object.assign({}, limit, { used: undefined, extra: undefined, left: undefined, resetsAt: undefined });

/** @param {Change} change */
const isChanged = ({ old, wanted }) =>
  old?.amount !== wanted?.amount || old?.startDay !== wanted?.startDay || thresholdsOf(old).join() !== thresholdsOf(wanted).join();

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
 * @param {string} per
 * @returns {Promise<Action>}
 */
export async function adjustPeriod(ledger, { id, asset }, per) {
  const { limit, others, revision } = await readPeriod(ledger, id, per);
  return {
    title: `Adjust this ${per} for ${id}`,
    fields: [
      h('p', `The ${limitName(per).toLowerCase()} of `, amount(limit.amount, asset), ' resets at ', time(limit.resetsAt),
        '. These changes end then.'),
      field(`Extra amount in ${unit(asset)}`,
        { name: 'extra', value: extraOf(limit) > 0n ? typed(extraOf(limit), asset) : null, inputmode: 'decimal' }),
      checkbox('Reset the used amount to 0', 'reset'),
    ],
    review(values) {
      const [extra, reset] = [readMoney(values.get('extra') ?? '0', asset), values.has('reset')];
      if (extra === extraOf(limit) && (!reset || limit.used === '0')) {
        throw new InputError(reset ? 'Nothing has changed: the used amount is 0 already.'
          : 'Nothing has changed. Enter another extra amount, or reset the used amount.');
      }

      // With the revision and the period as read, a repeat or a colleague's second reset cannot forgive later spending.
      const thisPeriod = { per, resetsAt: limit.resetsAt, extra: String(extra), reset };
      const after = { ...limit, extra: String(extra), used: reset ? '0' : limit.used };
      const comparison = beforeAndAfter([
        ['Extra', amount(extraOf(limit), asset), amount(extra, asset)],
        ['Used', amount(limit.used, asset), amount(after.used, asset)],
        ['Left', amount(roomOf(limit), asset), amount(roomOf(after), asset)],
      ]);
      return {
        label: `Adjust this ${per}`,
        writes: [{ method: 'PATCH', address: path(ledger, 'accounts', id), body: { thisPeriod, revision } }],
        shown: [
          reset && h('p', 'Transactions that are pending now give nothing back to this limit if they are voided.'),

          // Spending changes what a reset forgives, but not what an extra amount gives.
          reset ? comparison : volatile(comparison),
          volatile(others.filter(other => roomOf(other) < roomOf(after)).map(other => h('div.note.warning',
            h('strong', `The ${limitName(other.per).toLowerCase()} leaves only `, amount(roomOf(other), asset)),
            h('p', 'Adjust that limit too, if the account is to pay more.')))),
        ],
      };
    },
  };
}

/**
 * One limit of an account as it is now, and the account's other limits.
 * @param {string} ledger
 * @param {string} id
 * @param {string} per
 */
async function readPeriod(ledger, id, per) {
  /** @type {Api.Account} */
  const { debitLimits, revision } = await ask(path(ledger, 'accounts', id));
  const limit = debitLimits?.find(one => one.per === per);
  if (!limit) {
    throw Object.assign(new Error('Nothing was changed. Reload the page.'), { title: `The ${limitName(per).toLowerCase()} was removed` });
  }

  return { limit, others: debitLimits?.filter(one => one !== limit) ?? [], revision };
}
