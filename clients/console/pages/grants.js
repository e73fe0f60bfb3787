// @ts-check
// The unspent grants of all accounts. The one that expires next is first.

import { grantActions } from '../actions/grant.js';
import { ask, path, withQuery } from '../api.js';
import { downloading } from '../csv.js';
import { field, folded, form, h } from '../dom.js';
import { amount } from '../format.js';
import { expiry } from '../grants.js';
import { named, toAccount, toTransaction } from '../links.js';
import { namesOf } from '../lookup.js';
import { list } from '../table.js';

/** @param {Page} page */
export function grants(page) {
  const { ledger: { name: ledger }, rights, query, signal, open } = page;
  const here = path(ledger, 'grants');
  const filter = Object.fromEntries(['prefix', 'asset', 'expiresFrom', 'expiresBefore'].map(name => [name, query.get(name)]));

  /** @type {import('../table.js').Column<Api.ListedGrant & {name?: string}>[]} */
  const columns = [
    ['Account', 'name', one => named(toAccount(ledger, one.account), one.name)],
    ['Grant', '', one => toTransaction(ledger, one.transaction)],
    ['Expires', 'date', expiry],
    ['Reserved', 'number quiet', one => one.reserved !== '0' && amount(one.reserved, one.asset)],
    ['Left', 'number', one => amount(one.left, one.asset)],
  ];
  if (rights.writes) {
    columns.push(['Actions', '', one => grantActions(page, one)]);
  }

  /** @param {string | null} cursor */
  const read = async cursor => {
    /** @type {Api.GrantList} */
    const answer = await ask(withQuery(here, { ...filter, cursor, limit: 50 }), signal);
    const nameOf = await namesOf(page.ledger, answer.grants.map(one => one.account));
    return { items: answer.grants.map(one => ({ ...one, name: nameOf(one.account) })), next: answer.next };
  };
  const empty = Object.values(filter).some(Boolean) ? 'No grant matches.' : 'No account has credit that expires.';
  return [
    h('h1', 'Grants'),
    h('div.tools',
      folded(form('form.filter', values => open(withQuery(here, Object.fromEntries(values))),
        field('Account begins with', { name: 'prefix', value: filter.prefix }),
        field('Expires before', { name: 'expiresBefore', type: 'date', value: filter.expiresBefore }),
        h('button', 'Show')), filter.prefix, filter.expiresBefore),
      downloading(`${ledger}-grants`, here, { ...filter, limit: 1000 })),
    list('table.stacked', columns, read, { signal, empty }),
  ];
}
