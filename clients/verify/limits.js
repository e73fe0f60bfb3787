// @ts-check
// Reads debit limits, in entries and in the text of a chart (docs/reference/formats.md, "Rules for debit limits").

import { areRising, isNumberBelow, require, within } from './input.js';

/** @import { Input } from './input.js' */
/** @typedef {{per: string, amount: bigint, startDay: number, warnAtPercent: number}} Limit A `warnAtPercent` of 0 is no warning. */

const PERIODS_BY_CODE = ['day', 'month', 'week'];
const PERIODS_IN_ORDER = ['day', 'week', 'month'];

/** @type {Record<string, number>} */
const LAST_START_DAY = { day: 1, week: 7, month: 31 };

const MAX_THRESHOLDS = 10;

const LIMIT_IN_CHART = /^(day|week|month)=([0-9]+)(?:,start=([2-9]|[1-9][0-9]))?(?:,warn=([1-9][0-9]*(?:\+[1-9][0-9]*)*))?$/;

/** @param {Input} input */
export const period = input => PERIODS_BY_CODE[within(input.u8(), 0, PERIODS_BY_CODE.length - 1, 'a period')];

/**
 * The limits of kind 36, which have only a period and an amount.
 * @param {Input} input
 */
export function plainLimits(input) {
  const limits = Array.from({ length: input.u8() }, () => ({ per: period(input), amount: input.amount(), startDay: 1, warnAtPercent: 0 }));
  require(limits.length > 0 && areInOrder(limits) && limits.every(isPlain), 'its limits are none, out of order, or of a week');
  return limits;
}

/**
 * The limits of kind 38.
 * @param {Input} input
 */
export function limitsWithTerms(input) {
  const limits = Array.from({ length: input.u8() }, () => limitWithTerms(input));
  require(areInOrder(limits) && !limits.every(isPlain), 'its limits are out of order, or fit kind 36');
  return limits;
}

/** @param {Input} input */
export function limitWithTerms(input) {
  const limit = { per: period(input), amount: input.amount(), startDay: input.u8(), warnAtPercent: input.u8() };
  require(hasValidStart(limit) && limit.warnAtPercent <= 100, 'a start day or a percentage is out of range');
  return limit;
}

/**
 * The limits of kind 42.
 * @param {Input} input
 */
export function limitsWithThresholds(input) {
  const limits = Array.from({ length: input.u8() }, () => limitWithThresholds(input));
  require(areInOrder(limits) && limits.some(limit => limit.warnAtPercents.length > 1), 'its limits are out of order, or fit kind 38');
  return limits;
}

/** @param {Input} input */
export function limitWithThresholds(input) {
  const terms = { per: period(input), amount: input.amount(), startDay: input.u8() };
  const warnAtPercents = Array.from({ length: input.u8() }, () => input.u8());
  require(hasValidStart(terms) && areThresholds(warnAtPercents), 'a start day or a percentage is out of range');
  return { ...terms, warnAtPercents };
}

/** @param {string[]} words Those of a chart's rule, such as `month=50000,start=15,warn=50+80`. */
export function areLimitsOfChart(words) {
  const limits = [];
  for (const word of words) {
    const [, per, amount = '', startDay = 1, percents] = LIMIT_IN_CHART.exec(word) ?? [];
    if (!isNumberBelow(amount, 2n ** 128n) || !areThresholds(percents?.split('+').map(Number) ?? [])) {
      return false;
    }

    limits.push({ per, startDay: Number(startDay) });
  }

  return areInOrder(limits) && limits.every(hasValidStart);
}

/** @param {{per: string}[]} limits */
const areInOrder = limits => areRising(limits.map(({ per }) => PERIODS_IN_ORDER.indexOf(per)));

/** @param {{per: string, startDay: number}} limit */
const hasValidStart = ({ per, startDay }) => startDay >= 1 && startDay <= LAST_START_DAY[per];

/** @param {number[]} percents */
const areThresholds = percents => percents.length <= MAX_THRESHOLDS && areRising([0, ...percents, 101]);

/** @param {Limit} limit */
const isPlain = ({ per, startDay, warnAtPercent }) => per !== 'week' && startDay === 1 && warnAtPercent === 0;
