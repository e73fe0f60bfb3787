// @ts-check
// A period's result and balance sheet, its journal, and the closing of a month.

import { replaceAddress } from '../address.js';
import { ask, path, server, withQuery } from '../api.js';
import { closingProof, isClosed, monthOf } from '../closed.js';
import { downloading } from '../csv.js';
import { action, beforeAndAfter } from '../dialog.js';
import { button, field, folded, form, h, InputError, later, put, titled } from '../dom.js';
import { accountField } from '../fields.js';
import { count, date, figure, monthAfter, period, today, unit } from '../format.js';
import { KINDS } from '../kinds.js';
import { datesOf, datesText, toGroup, toTransaction } from '../links.js';
import { periodPicker, pickedPeriod } from '../periods.js';
import { readReports, readUsualKinds, totalOf } from '../result.js';
import { sumsOf, trial } from '../trial.js';

const EXAMPLES = ['sales:', 'costs:', 'bank cash', 'customers:', 'capital'];
const MOST_NAMED = 8;

/** @param {Page} page */
export function report(page) {
  const { ledger: { name: ledger }, signal } = page;
  const remembered = !hasKinds(page.query) && JSON.parse(localStorage.getItem(memoryOf(ledger)) ?? '{}');
  if (remembered) {
    const asked = page.query.size === 0 ? { period: monthAfter(today(), -1) } : datesOf(page.query);
    replaceAddress(addressOf(ledger, asked, remembered));
  }

  const query = new URLSearchParams(location.search);
  const [dates, month] = [datesOf(query), monthOf(query)];
  return [
    titled(`Report of ${ledger}, ${month ? period(month) : datesText(dates) || 'all dates'}`,
      downloading(`${ledger}-journal-${datesText(dates) || 'all'}`, path(ledger, 'journal'), { ...dates, limit: 1000 },
        'Download the journal'),
      button('Print', () => print())),
    later(figures(page, query), 'Adding up the accounts …'),
    month && later(ask(path(ledger), signal).then(books => closing(page, books, month)), ''),
  ];
}

/**
 * An address without a query shows the last month, so that of all dates has a parameter of its own.
 * @param {string} ledger
 * @param {ReturnType<typeof datesOf>} dates
 * @param {Query} kinds
 */
const addressOf = (ledger, dates, kinds) =>
  withQuery(path(ledger, 'report'), { ...datesText(dates) ? dates : { dates: 'all' }, ...kinds });

/** @param {string} ledger */
const memoryOf = ledger => `synod-report ${server} ${ledger}`;

/** @param {URLSearchParams} query */
const hasKinds = query => KINDS.some(kind => query.has(kind));

/**
 * The form and the sheets.
 * @param {Page} page
 * @param {URLSearchParams} query
 */
async function figures(page, query) {
  const [ledger, dates, isUsual] = [page.ledger.name, datesOf(query), !hasKinds(query)];
  const kinds = isUsual ? readUsualKinds(page, dates) : Promise.resolve(query);

  // The form stays if the service refuses the dates, and the error takes the place of the sheets.
  const chart = await kinds.catch(() => new URLSearchParams());

  /** @param {URLSearchParams} values Unchanged usual names are not kept, so that later accounts are recognized too. */
  const show = values => {
    const isOwn = !isUsual || KINDS.some(kind => (values.get(kind) ?? '') !== chart.getAll(kind).join(' '));
    const own = isOwn ? Object.fromEntries(KINDS.map(kind => [kind, values.get(kind)?.match(/[^\s,]+/g)])) : {};
    localStorage.setItem(memoryOf(ledger), JSON.stringify(own));
    return page.open(addressOf(ledger, pickedPeriod(values), own));
  };
  return [
    folded(form('form.filter.full', show, periodPicker(dates),
      KINDS.map((kind, i) => field(kind[0].toUpperCase() + kind.slice(1),
        { name: kind, value: chart.getAll(kind).join(' '), placeholder: `e.g. ${EXAMPLES[i]}`, size: 13, autocapitalize: 'none' })),
      h('button', 'Show'))),
    isUsual && chart.size > 0 && h('p.quiet', 'Accounts are classified by common names, such as sales. This browser saves your changes.'),
    later(kinds.then(() => readReports(page, dates, chart)).then(({ groups, unused, reports }) => [
      !isUsual && unused.map(prefix => h('p.bad', `No account id begins with ‘${prefix}’.`)),
      reports.map(one => [one.unassigned.length > 0 && incomplete(one), sheets(ledger, dates, groups, one)]),
    ]), 'Adding up the accounts …'),
  ];
}

/** @param {{asset: string, unassigned: string[]}} report */
const incomplete = ({ asset, unassigned }) => h('div.note.warning', h('strong', `The report in ${unit(asset)} is incomplete`), h('p',
  'Unassigned accounts may have income or expenses: ', unassigned.slice(0, MOST_NAMED).join(', ') || 'all others',
  unassigned.length > MOST_NAMED && ` and ${count(unassigned.length - MOST_NAMED)} more`,
  '. Add their id prefixes to the filters above, separated by spaces.'));

/**
 * @param {string} ledger
 * @param {Query} dates
 * @param {string[]} groups Those of all assets.
 * @param {Awaited<ReturnType<typeof readReports>>['reports'][number]} report
 */
function sheets(ledger, dates, groups, report) {
  const { asset, income, expenses, assets, liabilities, equity, earlier, unnamedDebits, unnamedCredits, yearEnd } = report;
  const tag = () => report.unassigned.length > 0 && [' ', h('span.tag.doubt', 'incomplete')];
  /** @type {(title: string, all: import('../result.js').Line[]) => Child} */
  const lines = (title, all) => all.map(({ group, amount }) => h('tr', h('th', { scope: 'row' }, title),
    h('td', group ? toGroup(ledger, group, groups, dates) : 'all others'), h('td.number', figure(amount, asset))));
  /** @type {(title: string, minor: bigint, name?: string) => Child} */
  const row = (title, minor, name = 'tr.sum') =>
    h(name, h('th', { scope: 'row', colspan: 2 }, title, tag()), h('td.number', figure(minor, asset)));
  /** @type {(title: string, ...rows: Child[]) => Child} */
  const sheet = (title, ...rows) => h('section', h('h2', `${title}, ${unit(asset)}`), h('table', h('tbody', rows)));
  const result = totalOf(income) - totalOf(expenses);
  return [
    h('div.columns.halves',
      sheet('Profit and loss', lines('Income', income), row('Total income', totalOf(income)),
        lines('Expenses', expenses), row('Total expenses', totalOf(expenses)), row('Result', result)),
      sheet('Balance sheet', lines('Assets', assets), lines('Unassigned', unnamedDebits),
        row('Total assets', totalOf([...assets, ...unnamedDebits])),
        lines('Liabilities', liabilities), lines('Equity', equity), row('Earlier results', earlier, 'tr'), row('Result', result, 'tr'),
        lines('Unassigned', unnamedCredits),
        row('Total liabilities and equity', totalOf([...liabilities, ...equity, ...unnamedCredits]) + earlier + result))),
    yearEnd.length > 0 && h('p.quiet', 'These figures exclude the year-end entries ',
      yearEnd.map((id, i) => [i > 0 && ', ', toTransaction(ledger, id)])),
  ];
}

/**
 * @param {Page} page
 * @param {Api.LedgerWithHeads} books
 * @param {string} month
 */
function closing(page, books, month) {
  if (!isClosed(books, month)) {
    const isOver = today() >= monthAfter(month);
    return h('section.card', h('h2', `${period(month)} is open`),
      h('p', 'This month still accepts postings, so these figures may change.', !isOver && ' You can close it after it ends.'),
      isOver && page.rights.administers
        && h('p.actions', action(page, 'Close the month', () => closeMonth(page, books, month), 'button.primary')));
  }

  const proof = h('div');
  return h('section.card', h('h2', `${period(month)} is closed`),
    h('p', 'These figures are final. You can download any account’s signed closing balance for your auditor.'),
    form('form.filter', values => put(proof, closingProof(page, values.get('account') ?? '', month)),
      accountField(books.name, 'Account', { name: 'account' }), h('button', 'Prove the closing balance')),
    proof);
}

/**
 * @param {Page} page
 * @param {Api.LedgerWithHeads} books
 * @param {string} month
 * @returns {Promise<Action>}
 */
const closeMonth = async (page, { name, closedBefore }, month) => ({
  title: `Close ${period(month)}`,
  fields: [
    trial(page, await sumsOf(page, { period: month }, [1])),
    field(`You cannot reopen a closed month. Type ${month} to continue`, { name: 'month', required: true }),
  ],
  review(values) {
    if (values.get('month') !== month) {
      throw new InputError(`Type ${month} exactly to confirm.`);
    }

    const before = `${monthAfter(month)}-01`;
    return {
      label: `Close ${period(month)} permanently`, isGrave: true,
      writes: [{ method: 'PUT', address: path(name, 'closed'), body: { before } }],
      shown: [
        h('p', 'The ledger will refuse postings dated in this month or earlier. Give any year-end entries their metadata first.'),
        beforeAndAfter([['Closed before', closedBefore && date(closedBefore), period(before)]]),
      ],
    };
  },
});
