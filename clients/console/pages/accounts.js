// @ts-check
// Accounts, by the beginning of their ids, by a part of their ids or metadata, or by the use of their debit limits.
// A key for some accounts starts here.

import { newAccount } from '../actions/account.js';
import { ask, hasPreviews, path, withQuery } from '../api.js';
import { downloading } from '../csv.js';
import { action } from '../dialog.js';
import { fact, field, folded, form, h, later, titled } from '../dom.js';
import { amount, counted, figure } from '../format.js';
import { allowanceOf, limitName, limitTag } from '../limits.js';
import { datesOf, datesText, named, toAccount, toAccounts } from '../links.js';
import { live } from '../live.js';
import { namesOf } from '../lookup.js';
import { list } from '../table.js';
import { sumsOf, trial, trialWithDownload } from '../trial.js';
import { chain } from '../verdict.js';

/** @typedef {import('../table.js').Column<Api.AccountList['accounts'][number]>[]} Columns */

/** @type {Columns} */
const TOTALS = [
  ['Debits', 'number quiet wide', one => figure(one.debitsPosted, one.asset)],
  ['Credits', 'number quiet wide', one => figure(one.creditsPosted, one.asset)],
];

/** @type {Columns} */
const LIMITS = [
  ['Limits used', '', ({ debitLimits, asset }) => debitLimits?.map(limit => h('div',
    `${limitName(limit.per)}: `, figure(limit.used, asset), ' of ', figure(allowanceOf(limit), asset), limitTag(limit)))],
];

/** @param {Page} page */
export function accounts(page) {
  const { ledger: { name: ledger }, rights, query } = page;
  const prefix = query.get('prefix') ?? rights.prefixes[0];
  if (rights.readsAll) {
    return [
      titled('Accounts', rights.writes && action(page, 'New account', () => newAccount(ledger), 'button.primary')), listed(page, prefix),
    ];
  }

  const own = [...rights.prefixes.map(one => toAccounts(ledger, one, `${one}*`)), ...rights.accounts.map(id => toAccount(ledger, id))];
  return [
    h('h1', 'Accounts'),
    h('p', 'You can read ', own.map((link, i) => [i > 0 && ', ', link]), '.'),
    chain(page),
    prefix !== undefined && h('div.columns', h('section', listed(page, prefix)), live(page, prefix)),
  ];
}

/**
 * @param {Page} page
 * @param {string} prefix
 */
function listed(page, prefix) {
  const { ledger: { name: ledger }, rights, query, signal, open } = page;
  const [here, text, dates] = [path(ledger, 'accounts'), query.get('text') ?? query.get('search'), datesOf(query)];
  const limitUsedPercent = query.get('limitUsedPercent');
  const filters = { prefix, text, limitUsedPercent };
  const isByPrefixOnly = text === null && limitUsedPercent === null;
  const filter = folded(form('form.filter', values => open(withQuery(here, { ...Object.fromEntries(values), ...dates })),
    field('Id begins with', { name: 'prefix', value: prefix }), field('Id or name contains', { name: 'text', value: text }),
    field('Limit used, at least %', { name: 'limitUsedPercent', value: limitUsedPercent, type: 'number', min: 0, max: 100 }),
    h('button', 'Show')), ...Object.values(filters));
  if (query.has('except')) {
    return [filter, narrowed(page, prefix, query.getAll('except'))];
  }

  if (datesText(dates) !== '' && isByPrefixOnly) {
    return [
      filter, h('div.heading', h('h2', `Trial balance, ${datesText(dates)}`), toAccounts(ledger, prefix, 'Today’s balances')),
      later(sumsOf(page, { prefix, ...dates }, ['account']).then(all => trialWithDownload(page, all)), 'Adding up …'),
    ];
  }

  /** @param {string | null} cursor */
  const read = async cursor => {
    /** @type {Api.AccountList} */
    const answer = await ask(withQuery(here, { ...filters, cursor, limit: 50 }), signal);
    const nameOf = await namesOf(page.ledger, answer.accounts.map(one => one.id));
    return { items: answer.accounts.map(one => ({ ...one, name: nameOf(one.id) })), next: answer.next };
  };
  const empty = prefix !== '' || !isByPrefixOnly ? 'No account matches.'
    : ['There are no accounts yet. ', rights.writes && hasPreviews
      && h('a', { href: path(ledger, 'import') }, 'Import a bank file to open some.')];
  return [
    h('div.tools', filter, downloading(`${ledger}-accounts`, here, { ...filters, limit: 1000 })),
    prefix !== '' && isByPrefixOnly && later(ask(withQuery(path(ledger, 'balances'), { prefix }), signal).then(sums), 'Adding up …'),
    list('table', [
      ['Account', 'name', one => [named(toAccount(ledger, one.id, dates), one.name), one.status !== 'open' && h('span.tag', one.status)]],
      ...limitUsedPercent === null ? TOTALS : LIMITS,
      ['Available', 'number quiet wide', one => figure(one.available, one.asset)],
      ['Balance', 'number', one => amount(one.balance, one.asset)],
    ], read, { signal, empty }),
  ];
}

/**
 * The trial balance of a prefix, without the accounts of some longer ones.
 * @param {Page} page
 * @param {string} prefix
 * @param {string[]} except
 */
function narrowed(page, prefix, except) {
  const dates = datesOf(page.query);
  const table = sumsOf(page, { prefix, ...dates, under: except }, ['account']).then(({ balances, query }) =>
    trial(page, { balances: balances.filter(one => !except.includes(one.group)), query: { ...query, under: null } }));
  return [
    h('div.heading', h('h2', `Trial balance, ${datesText(dates) || 'all dates'}`),
      toAccounts(page.ledger.name, prefix, `All that begin with ${prefix}`, dates)),
    h('p.quiet', `This omits the accounts that begin with ${except.join(', ')}.`),
    later(table, 'Adding up …'),
  ];
}

/** @param {Api.Balances} answer */
const sums = ({ balances }) => balances.length > 0 && h('dl.facts.large', balances.map(({ accounts: number, balance, asset }) => {
  const isDebit = BigInt(balance) < 0n;
  return fact(`${isDebit ? 'Debit' : 'Credit'} balance of ${counted(number, 'account')}`,
    amount(isDebit ? -BigInt(balance) : balance, asset));
}));
