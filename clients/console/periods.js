// @ts-check
// The picker of a period: a month, a quarter, a year, or two dates. Not every browser has a picker for months.

import { choice, field, h, InputError, put } from './dom.js';
import { dayAfter, today } from './format.js';

const CUSTOM = 'custom';

// A part is the ending of the API's name of the period.
const PARTS = [
  ['', 'All dates'], [CUSTOM, 'Custom dates'], ['year', 'Whole year'],
  ...[1, 2, 3, 4].map(quarter => [`-Q${quarter}`, `Quarter ${quarter}`]),
  ...Array.from({ length: 12 }, (_, month) =>
    [`-${String(month + 1).padStart(2, '0')}`, new Date(2000, month).toLocaleDateString(undefined, { month: 'long' })]),
];

/** @param {Record<string, string | null>} dates Those of the address. */
export function periodPicker({ period, effectiveFrom, effectiveBefore }) {
  const [, year, part] = /^(\d{4})(-Q\d|-\d\d)?$/.exec(period ?? '') ?? [];
  const day = period && /^\d{4}-\d\d-\d\d$/.test(period) && Date.parse(period) ? period : null;
  const [from, before] = day ? [day, dayAfter(day, 1)] : [effectiveFrom, effectiveBefore];
  const yearField = field('Year',
    { name: 'year', type: 'number', min: 1970, max: 9999, required: true, value: year ?? today().slice(0, 4) });
  const dateFields = [
    field('From', { name: 'effectiveFrom', type: 'date', value: from }),
    field('Before', { name: 'effectiveBefore', type: 'date', value: before }),
  ];
  const [chosen, more] = [year ? part ?? 'year' : from || before ? CUSTOM : '', h('span.picker')];
  const show = (/** @type {string} */ value) => put(more, value === CUSTOM ? dateFields : value !== '' && yearField);
  show(chosen);
  return [h('span.picker', { onchange: ({ target }) => show(target.value) }, choice('Period', 'part', PARTS, chosen)), more];
}

/**
 * The parameters of the picked period; none for all dates.
 * @param {URLSearchParams} values
 */
export function pickedPeriod(values) {
  const [effectiveFrom, effectiveBefore] = [values.get('effectiveFrom'), values.get('effectiveBefore')];
  if (effectiveFrom && effectiveBefore && effectiveBefore <= effectiveFrom) {
    throw new InputError('‘Before’ must be later than ‘From’, and its day is not included. For a single day, choose the next one.');
  }

  const period = values.has('year') ? `${values.get('year')}${values.get('part')?.replace('year', '')}` : null;
  return { period, effectiveFrom, effectiveBefore };
}
