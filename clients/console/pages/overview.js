// @ts-check
// A ledger at a glance: whether its chain holds, where the money is, and what happens now.

import { ask, path, Problem, withQuery } from '../api.js';
import { fact, field, form, h, later } from '../dom.js';
import { count, date, figure, time, unit } from '../format.js';
import { toAccounts } from '../links.js';
import { live } from '../live.js';
import { shardTable, troubles } from '../shards.js';
import { list, slices } from '../table.js';
import { chain } from '../verdict.js';

/** @param {Page} page */
export function overview(page) {
  const { ledger, query, signal, open } = page;
  const here = path(ledger.name);

  /** @type {Promise<Api.Status | null>} */
  const service = page.seesService ? ask('/status', signal) : Promise.resolve(null);
  return [
    h('h1', ledger.name),
    later(ask(here, signal).then(facts)),
    chain(page),
    later(service.then(status => status && troubles(status), () => null), ''),
    h('div.columns',
      h('div',
        h('section',
          h('div.heading', h('h2', 'Trial balance'), form('form.inline', values => open(withQuery(here, Object.fromEntries(values))),
            field('Period', { name: 'period', value: query.get('period'), placeholder: 'all, or like 2026-Q4', size: 17 }),
            h('button', 'Show'))),
          later(sums(page).then(balances => trial(page, balances)), 'Adding up the accounts …')),
        page.seesService && h('section',
          h('h2', 'Shards'), later(service.then(status => status && shardTable(status, [ledger], ledger.name))))),
      live(page, '')),
  ];
}

/** @param {Api.LedgerWithHeads} ledger */
function facts({ heads, closedBefore, timeZone, timelines }) {
  const sum = (/** @type {'height' | 'entries' | 'accounts'} */ name) => count(heads.reduce((total, head) => total + head[name], 0));
  return h('dl.facts.large',
    fact('Accounts', sum('accounts')), fact('Entries', sum('entries')), fact('Blocks', sum('height')),
    fact('Last change', time(heads.map(head => head.timestamp).sort()[heads.length - 1])), fact('Time zone', timeZone),
    closedBefore && fact('Closed before', date(closedBefore)),
    timelines?.map(({ id, began }) => fact('Set back', [time(began), `, timeline ${id}`])));
}

/**
 * The sums by the first part of the ids, or by asset alone if these parts are more than an answer has.
 * @param {Page} page
 * @returns {Promise<Api.Balances>}
 */
function sums({ ledger, query, signal }) {
  const read = (/** @type {number | null} */ group) =>
    ask(withQuery(path(ledger.name, 'balances'), { group, period: query.get('period') }), signal);
  return read(1).catch(error => error instanceof Problem && error.paths.includes('query.group') ? read(null) : Promise.reject(error));
}

/**
 * Each group stands on the side of its balance, so that both columns come to the same.
 * @param {Page} page
 * @param {Api.Balances} answer
 */
function trial({ ledger, rights, signal }, { balances }) {
  if (balances.length === 0) {
    return h('p', 'There are no accounts yet. ',
      rights.writes ? [h('a', { href: path(ledger.name, 'import') }, 'Import a bank’s file'), ', or run '] : 'They are opened by ',
      h('code', 'synod account open'), '.');
  }

  return [...Map.groupBy(balances, sum => sum.asset)].map(([asset, groups]) => {
    /** @type {(sign: bigint, sum: typeof groups[number]) => bigint} */
    const side = (sign, { balance }) => sign * BigInt(balance) > 0n ? sign * BigInt(balance) : 0n;
    const [debits, credits] = [-1n, 1n].map(sign => groups.reduce((total, sum) => total + side(sign, sum), 0n));
    const foot = h('tfoot', h('tr',
      h('th', { scope: 'row' }, debits === credits ? 'Debits equal credits' : h('span.bad', 'Debits do not equal credits')),
      h('td.wide'), h('td.number', figure(debits, asset)), h('td.number', figure(credits, asset))));
    return list('table', [
      ['Accounts', 'name', ({ group }) => toAccounts(ledger.name, group, group || 'All')],
      ['Number', 'number quiet wide', sum => count(sum.accounts)],
      [`Debit, ${unit(asset)}`, 'number', sum => side(-1n, sum) > 0n && figure(side(-1n, sum), asset)],
      [`Credit, ${unit(asset)}`, 'number', sum => side(1n, sum) > 0n && figure(side(1n, sum), asset)],
    ], slices(groups), { signal, foot });
  });
}
