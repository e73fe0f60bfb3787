// @ts-check
// The trial balance, of all time or of a period.

import { ask, path, Problem, withQuery } from './api.js';
import { isMoney } from './assets.js';
import { downloading } from './csv.js';
import { h } from './dom.js';
import { count, figure, unit } from './format.js';
import { toAccount, toGroup } from './links.js';
import { sum } from './payment.js';
import { list, slices } from './table.js';

/**
 * Sums by the first grouping whose groups fit into an answer, or else by asset alone.
 * @param {Pick<Page, 'ledger'> & {signal?: AbortSignal}} page
 * @param {Query} query
 * @param {('account' | 1)[]} groupings
 * @returns {Promise<Api.Balances & {query: Query}>}
 */
export const sumsOf = (page, query, [group, ...coarser]) =>
  ask(withQuery(path(page.ledger.name, 'balances'), { ...query, group }), page.signal).then(
    answer => ({ balances: answer.balances.filter(isMoney), query: { ...query, group } }),
    error => group && error instanceof Problem && error.paths.includes('query.group')
      ? sumsOf(page, query, coarser)
      : Promise.reject(error));

/**
 * A table for each asset. Without a period, each group stands on the side of its balance, so that both columns come to the same.
 * @param {Page} page
 * @param {Awaited<ReturnType<typeof sumsOf>>} sums
 */
export const trial = ({ ledger: { name: ledger }, signal }, { balances, query: { group: grouping, prefix, ...dates } }) =>
  [...Map.groupBy(balances, one => one.asset)].map(([asset, groups]) => {
    const isPeriod = typeof groups[0].opening === 'string';
    /** @type {(sign: bigint, one: Api.Balance) => bigint} */
    const side = (sign, one) => isPeriod ? BigInt(sign < 0n ? one.debits : one.credits)
      : sign * BigInt(one.balance) > 0n ? sign * BigInt(one.balance) : 0n;
    const [debits, credits] = [-1n, 1n].map(sign => sum(groups.map(one => side(sign, one))));
    const [debit, credit] = ['Debit', 'Credit'].map(word => `${word}${isPeriod ? 's' : ''}, ${unit(asset)}`);
    const foot = h('tfoot', h('tr',
      h('th', { scope: 'row' },
        prefix ? 'Total' : debits === credits ? 'Debits equal credits' : h('span.bad', 'Debits do not equal credits')),
      h('td.wide'), h('td.number', { 'data-title': debit }, figure(debits, asset)),
      h('td.number', { 'data-title': credit }, figure(credits, asset)), isPeriod && h('td')));

    /** @type {import('./table.js').Column<Api.Balance>[]} */
    const columns = [
      [grouping === 'account' ? 'Account' : 'Account group', 'name', ({ group }) => grouping === 'account' ? toAccount(ledger, group, dates)
        : toGroup(ledger, group, balances.map(one => one.group), dates)],
      isPeriod ? ['Opening', 'number', one => sided(one.opening, asset)] : ['Accounts', 'number quiet wide', one => count(one.accounts)],
      [debit, 'number', one => side(-1n, one) > 0n && figure(side(-1n, one), asset)],
      [credit, 'number', one => side(1n, one) > 0n && figure(side(1n, one), asset)],
      ['Closing', 'number', one => sided(one.closing, asset)],
    ];
    return list(isPeriod ? 'table.stacked.period' : 'table', columns.slice(0, isPeriod ? 5 : 4), slices(groups), { signal, foot });
  });

/** @type {(...given: Parameters<typeof trial>) => Child} */
export const trialWithDownload = (page, sums) =>
  [trial(page, sums), downloading(`${page.ledger.name}-trial-balance`, path(page.ledger.name, 'balances'), sums.query)];

/**
 * @param {string | null | undefined} balance Credits less debits.
 * @param {string} asset
 */
function sided(balance, asset) {
  const minor = BigInt(balance ?? 0);
  return [figure(minor < 0n ? -minor : minor, asset), ' ', h('span.unit.side', minor !== 0n && (minor < 0n ? 'Dr' : 'Cr'))];
}
