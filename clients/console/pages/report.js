// @ts-check
// A period's result and balance sheet, its journal, and the closing of a month.

import { replaceAddress } from '../address.js';
import { ask, path, server, withQuery } from '../api.js';
import { closingProof, isClosed, monthOf } from '../closed.js';
import { downloading } from '../csv.js';
import { action, beforeAndAfter } from '../dialog.js';
import { button, field, form, h, later, put, titled } from '../dom.js';
import { accountField } from '../fields.js';
import { date, figure, monthAfter, period, today, unit } from '../format.js';
import { datesOf, datesText, toAccounts, toTransaction } from '../links.js';
import { KINDS, readReports, totalOf } from '../result.js';
import { sumsOf, trial } from '../trial.js';

const EXAMPLES = ['sales:', 'costs:', 'bank cash', 'customers:', 'capital'];

/**
 * @param {Page} page
 * @returns {Child}
 */
export function report(page) {
  const { ledger: { name: ledger }, query, signal, open } = page;
  const [here, memory] = [path(ledger, 'report'), `synod-report ${server} ${ledger}`];
  if (query.size === 0) {
    replaceAddress(withQuery(here, { period: monthAfter(today(), -1), ...JSON.parse(localStorage.getItem(memory) ?? '{}') }));
    return report({ ...page, query: new URLSearchParams(location.search) });
  }

  const [dates, month] = [datesOf(query), monthOf(query)];
  /** @param {URLSearchParams} values */
  const show = values => {
    const chart = Object.fromEntries(KINDS.map(kind => [kind, values.get(kind)?.match(/[^\s,]+/g)]));
    localStorage.setItem(memory, JSON.stringify(chart));
    return open(withQuery(here, { ...!values.has('period') && dates, period: values.get('period'), ...chart }));
  };
  return [
    titled(`Report of ${ledger}, ${month ? period(month) : datesText(dates) || 'all dates'}`,
      downloading(`${ledger}-journal-${datesText(dates) || 'all'}`, path(ledger, 'journal'), { ...dates, limit: 1000 },
        'Download the journal'),
      button('Print', () => print())),
    form('form.filter.full', show, field('Period', { name: 'period', value: dates.period, placeholder: 'like 2026-Q4', size: 10 }),
      KINDS.map((kind, i) => field(kind[0].toUpperCase() + kind.slice(1),
        { name: kind, value: query.getAll(kind).join(' '), placeholder: `like ${EXAMPLES[i]}`, size: 13, autocapitalize: 'none' })),
      h('button', 'Show')),
    !KINDS.some(kind => query.has(kind))
      && h('p.quiet', 'Name the accounts of each kind by the beginnings of their ids. This browser remembers them.'),
    later(readReports(page, dates).then(({ unused, reports }) => [
      unused.map(prefix => h('p.bad', `The prefix ‘${prefix}’ names no account.`)),
      reports.map(one => sheets(ledger, dates, one)),
    ]), 'Adding up the accounts …'),
    month && later(ask(path(ledger), signal).then(books => closing(page, books, month)), ''),
  ];
}

/**
 * @param {string} ledger
 * @param {Query} dates
 * @param {Awaited<ReturnType<typeof readReports>>['reports'][number]} figures
 */
function sheets(ledger, dates, { asset, income, expenses, assets, liabilities, equity, earlier, unnamedDebits, unnamedCredits, yearEnd }) {
  /** @type {(title: string, all: import('../result.js').Line[]) => Child} */
  const lines = (title, all) => all.map(({ group, amount }) => h('tr', h('th', { scope: 'row' }, title),
    h('td', group ? toAccounts(ledger, group, group, dates) : 'all others'), h('td.number', figure(amount, asset))));
  /** @type {(title: string, minor: bigint, name?: string) => Child} */
  const row = (title, minor, name = 'tr.sum') =>
    h(name, h('th', { scope: 'row', colspan: 2 }, title), h('td.number', figure(minor, asset)));
  /** @type {(title: string, ...rows: Child[]) => Child} */
  const sheet = (title, ...rows) => h('section', h('h2', `${title}, ${unit(asset)}`), h('table', h('tbody', rows)));
  const result = totalOf(income) - totalOf(expenses);
  return [
    h('div.columns.halves',
      sheet('Profit and loss', lines('Income', income), row('Total income', totalOf(income)),
        lines('Expenses', expenses), row('Total expenses', totalOf(expenses)), row('Result', result)),
      sheet('Balance sheet', lines('Assets', assets), lines('Not named', unnamedDebits),
        row('Total assets', totalOf([...assets, ...unnamedDebits])),
        lines('Liabilities', liabilities), lines('Equity', equity), row('Earlier results', earlier, 'tr'), row('Result', result, 'tr'),
        lines('Not named', unnamedCredits),
        row('Total liabilities and equity', totalOf([...liabilities, ...equity, ...unnamedCredits]) + earlier + result))),
    yearEnd.length > 0 && h('p.quiet', 'Before the year-end entries ', yearEnd.map((id, i) => [i > 0 && ', ', toTransaction(ledger, id)])),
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
      h('p', 'Postings can still be dated in it, so these figures may change.', !isOver && ' It can be closed when it is over.'),
      isOver && page.rights.administers
        && h('p.actions', action(page, 'Close the month', () => closeMonth(page, books, month), 'button.primary')));
  }

  const proof = h('div');
  return h('section.card', h('h2', `${period(month)} is closed`),
    h('p', 'Its figures are final. The ledger signs the closing balance of any account, as a file for your auditor.'),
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
    field(`Closed books never open again. Type ${month} to continue`, { name: 'month', required: true }),
  ],
  review(values) {
    if (values.get('month') !== month) {
      throw new Error(`That is not ${month}.`);
    }

    const before = `${monthAfter(month)}-01`;
    return {
      label: `Close ${period(month)} permanently`, isGrave: true,
      writes: [{ method: 'PUT', address: path(name, 'closed'), body: { before } }],
      shown: [
        h('p', 'No posting can then be dated in this month, or in any before it.'),
        beforeAndAfter([['Closed before', closedBefore && date(closedBefore), period(before)]]),
      ],
    };
  },
});
