// @ts-check
// A ledger's recent imports: the accounts that they went to, and their undo.

import { undoImport } from './actions/undo.js';
import { ask, path, Problem, send, withQuery } from './api.js';
import { action } from './dialog.js';
import { form, h, InputError } from './dom.js';
import { accountField } from './fields.js';
import { count, date, time } from './format.js';
import { unbroken } from './links.js';
import { statementAccount } from './payment.js';
import { table } from './table.js';

const MOST_READ = 200;
const MOST_SHOWN = 10;

// The console's own imports are found by an index. Those of the CLI are among the newest postings: an application's payments may fill
// that page of a ledger, but not that of the accounts which suggested mappings use.
const SOURCES = [{ 'metadata.import:by': 'console' }, {}, { account: 'income' }, { account: 'expenses' }];

/** @type {(ledger: string, id: string, name: string, lines: number) => Promise<unknown>} Notes an import on its last transaction. */
export const noteImport = (ledger, id, name, lines) => send('PATCH', path(ledger, 'transactions', id),
  { metadata: { 'import:by': 'console', 'import:file': name, 'import:lines': String(lines) } });

/**
 * The last transaction of each recent import that is not undone, the newest first.
 * @param {Page} page
 * @returns {Promise<Api.Transaction[]>}
 */
export async function recentImports({ ledger, signal }) {
  const pages = await Promise.all(SOURCES.map(filter =>
    ask(withQuery(path(ledger.name, 'transactions'), { ...filter, limit: MOST_READ }), signal)
      .catch(error => error instanceof Problem && error.status === 404 ? { transactions: [] } : Promise.reject(error))));
  const lines = pages.flatMap((/** @type {Api.TransactionList} */ one) => one.transactions)
    .filter(one => one.metadata?.import && one.reversedBy === null)
    .sort((one, other) => other.timestamp.localeCompare(one.timestamp));
  return [...Map.groupBy(lines, one => one.metadata?.import).values()]
    .map(all => all.find(one => one.metadata?.['import:by']) ?? all[0]);
}

/** @param {Api.Transaction[]} imports */
export const accountsOfImports = imports => [...new Set(imports.flatMap(one => statementAccount(one) ?? []))];

/**
 * @param {Page} page
 * @param {Api.Transaction[]} imports
 */
export const importList = (page, imports) => imports.length > 0 && [
  h('h2', 'Recent imports'),
  table('table.stacked', [
    ['Imported', 'name', one => time(one.timestamp)],
    ['File', '', one => h('bdi', one.metadata?.['import:file'] ?? '—')],
    ['Account', '', one => unbroken(statementAccount(one) ?? '—')],
    ['New lines', 'number', ({ metadata }) => Number(metadata?.['import:lines']) ? count(Number(metadata?.['import:lines'])) : '—'],
    ['Last line', 'date', one => one.effectiveAt && date(one.effectiveAt)],
    ['Undo', '', one => action(page, 'Undo this import', () => undoImport(page.ledger.name, one))],
  ], imports.slice(0, MOST_SHOWN)),
];

/**
 * Asks for a file's account. Nothing is preselected: a table does not say whose it is, and a wrong account mixes two banks' lines.
 * @param {string} ledger
 * @param {string[]} accounts Those of earlier imports.
 * @param {(account: string) => void} choose
 */
export function accountQuestion(ledger, accounts, choose) {
  /** @param {URLSearchParams} values */
  function answer(values) {
    const account = values.get('other') ?? values.get('earlier');
    if (account === null) {
      throw new InputError('Choose the account of this file, or type another one.');
    }

    choose(account);
  }

  return form('form.stack', answer,
    h('fieldset', h('legend', 'Which account is this file for? Each bank account needs its own.'),
      accounts.map(value => h('label.option', h('input', { type: 'radio', name: 'earlier', value }), value)),
      accountField(ledger, 'Another account', { name: 'other', required: false, placeholder: 'e.g. savings' })),
    h('button.primary', 'Continue'));
}
