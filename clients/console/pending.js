// @ts-check
// A ledger's newest pending transactions, and the money that is still reserved.

import { ask, path, withQuery } from './api.js';
import { fact, h } from './dom.js';
import { amount, count } from './format.js';
import { endOf, kindTag } from './links.js';
import { titleOf, toOrder } from './orders.js';
import { remainingOf, sum, textOf, total, totalsOf } from './payment.js';
import { table } from './table.js';

const MOST_READ = 50;
const MOST_SHOWN = 5;

/** @type {(page: Page) => Promise<Api.TransactionList>} */
export const readPending = ({ ledger, signal }) =>
  ask(withQuery(path(ledger.name, 'transactions'), { status: 'pending', limit: MOST_READ }), signal);

/** @type {(ledger: string, text: string) => Child} */
export const toPending = (ledger, text) => h('a', { href: withQuery(path(ledger, 'transactions'), { status: 'pending' }) }, text);

/**
 * @param {Page} page
 * @param {Api.TransactionList} list
 */
export function pending({ ledger }, { transactions, next }) {
  if (transactions.length === 0) {
    return h('p.quiet', next === null ? 'No money is reserved.' : 'None of the newest transactions is pending. Older ones may be.');
  }

  const reserved = Map.groupBy(transactions.flatMap(one => totalsOf(remainingOf(one))), one => one.asset);
  const atLeast = () => h('span.unit', 'at least ');
  return [
    h('dl.facts.money',
      [...reserved].map(([asset, all]) =>
        fact('Still reserved', next !== null && atLeast(), amount(sum(all.map(one => one.minor)), asset))),
      fact('Transactions', next !== null && atLeast(), count(transactions.length))),
    table('table.payments', [
      ['Transaction', 'name', one => [toOrder(ledger.name, one), kindTag(one)]],
      ['Description', 'text', one => textOf(titleOf(one) ? { metadata: one.metadata } : one)],
      ['Deadline', 'date', one => endOf(one) || 'No expiry'],
      ['Reserved', 'number', total],
    ], transactions.slice(0, MOST_SHOWN)),
  ];
}
