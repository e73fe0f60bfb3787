// @ts-check
// Accounts, by the beginning of their ids, or by a part of their ids or metadata. A key for some accounts starts here.

import { ask, path, withQuery } from '../api.js';
import { fact, field, form, h, later } from '../dom.js';
import { amount, counted, figure } from '../format.js';
import { toAccount, toAccounts } from '../links.js';
import { live } from '../live.js';
import { list } from '../table.js';
import { chain } from '../verdict.js';

/** @param {Page} page */
export function accounts(page) {
  const { ledger: { name: ledger }, rights, query } = page;
  const prefix = query.get('prefix') ?? rights.prefixes[0];
  if (rights.readsAll) {
    return [h('h1', 'Accounts'), listed(page, prefix)];
  }

  const own = [...rights.prefixes.map(one => toAccounts(ledger, one, `${one}*`)), ...rights.accounts.map(id => toAccount(ledger, id))];
  return [
    h('h1', 'Accounts'),
    h('p', 'This key reads ', own.map((link, i) => [i > 0 && ', ', link]), '.'),
    chain(page),
    prefix !== undefined && h('div.columns', h('section', listed(page, prefix)), live(page, prefix)),
  ];
}

/**
 * @param {Page} page
 * @param {string} prefix
 */
function listed({ ledger: { name: ledger }, rights, query, signal, open }, prefix) {
  const [here, text] = [path(ledger, 'accounts'), query.get('text') ?? query.get('search')];
  /** @param {string | null} cursor */
  const read = async cursor => {
    /** @type {Api.AccountList} */
    const answer = await ask(withQuery(here, { prefix, text, cursor, limit: 50 }), signal);
    return { items: answer.accounts, next: answer.next };
  };
  const empty = prefix !== '' || text !== null ? 'No account fits.'
    : ['There are no accounts yet. ', rights.writes && h('a', { href: path(ledger, 'import') }, 'An import opens them.')];
  return [
    form('form.filter', values => open(withQuery(here, Object.fromEntries(values))),
      field('Begins with', { name: 'prefix', value: prefix }), field('Contains', { name: 'text', value: text }), h('button', 'Show')),
    prefix !== '' && text === null && later(ask(withQuery(path(ledger, 'balances'), { prefix }), signal).then(sums), 'Adding up …'),
    list('table', [
      ['Account', 'name', one => [toAccount(ledger, one.id), one.status !== 'open' && h('span.tag', one.status)]],
      ['Debits', 'number quiet wide', one => figure(one.debitsPosted, one.asset)],
      ['Credits', 'number quiet wide', one => figure(one.creditsPosted, one.asset)],
      ['Available', 'number quiet wide', one => figure(one.available, one.asset)],
      ['Balance', 'number', one => amount(one.balance, one.asset)],
    ], read, { signal, empty }),
  ];
}

/** @param {Api.Balances} answer */
const sums = ({ balances }) => balances.length > 0 && h('dl.facts.large', balances.map(({ accounts: number, balance, asset }) => {
  const isDebit = BigInt(balance) < 0n;
  return fact(`${isDebit ? 'Debit' : 'Credit'} balance of ${counted(number, 'account')}`,
    amount(isDebit ? -BigInt(balance) : balance, asset));
}));
