// @ts-check
// A ledger at a glance: whether its chain holds, where the money is, and what happens now.

import { ask, path, withQuery } from '../api.js';
import { fact, field, form, h, later } from '../dom.js';
import { count, date, time } from '../format.js';
import { live } from '../live.js';
import { shardTable, troubles } from '../shards.js';
import { sumsOf, trialWithDownload } from '../trial.js';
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
          later(sumsOf(page, { period: query.get('period') }, [1])
            .then(sums => sums.balances.length > 0 ? trialWithDownload(page, sums) : noAccounts(page)), 'Adding up the accounts …')),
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
    timelines?.map(({ id, began }) => fact('Recovery with data loss', [time(began), `, timeline ${id}`])));
}

/** @param {Page} page */
const noAccounts = ({ ledger, rights }) => h('p', 'There are no accounts yet. ', rights.writes && [
  h('a', { href: path(ledger.name, 'import') }, 'Import a bank’s file'), ', or ',
  h('a', { href: path(ledger.name, 'accounts') }, 'open an account'), '.']);
