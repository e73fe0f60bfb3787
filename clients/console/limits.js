// @ts-check
// Debit limits as the pages show them. A newer service may send periods that are not known here.

import { h } from './dom.js';
import { amount, dayAfter, dayOf, monthAfter } from './format.js';

/** @type {Record<string, string | undefined>} */
const NAMES = { day: 'Daily limit', week: 'Weekly limit', month: 'Monthly limit' };

export const PERIODS = Object.keys(NAMES);
export const WEEKDAYS = ['Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday', 'Sunday'];

/** @typedef {Pick<Api.DebitLimit, 'amount' | 'used' | 'extra' | 'warnAtPercent' | 'warnAtPercents'>} Use */

/** @param {string} per */
export const limitName = per => NAMES[per] ?? `Limit per ${per}`;

/** @param {Use} limit */
export const extraOf = ({ extra = '0' }) => BigInt(extra);

/** @param {Use} limit All that the present period allows. */
export const allowanceOf = limit => BigInt(limit.amount) + extraOf(limit);

/** @param {Use} limit A lowered limit or a forced debit can leave more used than is allowed. */
export function roomOf(limit) {
  const room = allowanceOf(limit) - BigInt(limit.used);
  return room > 0n ? room : 0n;
}

/** @param {Api.DebitLimit} limit The day on which its present period began. A month that lacks the start day begins on its last. */
export function firstDayOf({ per, resetsAt, startDay }) {
  const reset = dayOf(resetsAt);
  if (per !== 'month') {
    return dayAfter(reset, per === 'week' ? -7 : -1);
  }

  const [start, last] = [dayAfter(`${monthAfter(reset, -1)}-01`, (startDay ?? 1) - 1), dayAfter(`${monthAfter(reset, 0)}-01`, -1)];
  return start < last ? start : last;
}

/** @param {Pick<Use, 'warnAtPercent' | 'warnAtPercents'>} [limit] The shares at which it warns, in rising order. */
export const thresholdsOf = limit => limit?.warnAtPercents ?? (limit?.warnAtPercent ? [limit.warnAtPercent] : []);

/** @param {Use} limit Whether it is used up, or has reached a share at which it warns. */
export function limitLevel(limit) {
  if (roomOf(limit) === 0n) {
    return 'reached';
  }

  return thresholdsOf(limit).some(percent => BigInt(limit.used) * 100n >= BigInt(percent) * allowanceOf(limit)) ? 'warning' : null;
}

/** @param {Use} limit */
export const limitTag = limit => limitLevel(limit) && h('span.tag.doubt', limitLevel(limit));

/** @param {Api.LimitTerms} limit Its start day and its warning, as far as it has them. */
export function termsText(limit) {
  const { per, startDay } = limit;
  const percents = thresholdsOf(limit).join('% and ');
  const start = per === 'week' ? `from ${WEEKDAYS[(startDay ?? 1) - 1]}` : startDay && `from day ${startDay}`;
  return [start, percents && `warns at ${percents}%`].filter(Boolean).join(', ');
}

/**
 * @param {Api.LimitTerms} limit
 * @param {string} asset
 */
export const limitText = (limit, asset) => [amount(limit.amount, asset), termsText(limit) && `, ${termsText(limit)}`];

/** @param {{normalSide: string}} account People expect a limit to cap spending, and on such an account it does the opposite. */
export const debitNormalNotice = ({ normalSide }) => normalSide === 'debit'
  && h('div.note.warning', h('strong', 'These limits cap what comes in'),
    h('p', 'This account is debit-normal, so a debit raises its balance. Payments out of it are credits, and no limit stops them.'));
