// @ts-check
// A ledger at a glance: the money that moves and is reserved, what needs attention, and whether its chain holds.

import { ask, hasPreviews, path, withQuery } from '../api.js';
import { attention } from '../attention.js';
import { fact, form, h, later } from '../dom.js';
import { count, date, time } from '../format.js';
import { datesOf } from '../links.js';
import { live } from '../live.js';
import { pending, readPending, toPending } from '../pending.js';
import { periodPicker, pickedPeriod } from '../periods.js';
import { sumsOf, trialWithDownload } from '../trial.js';
import { chain } from '../verdict.js';
import { volume } from '../volume.js';

/** @param {Page} page */
export function overview(page) {
  const { ledger, query, signal, open } = page;
  const here = path(ledger.name);
  const [books, reserved] = [ask(here, signal), readPending(page)];
  return [
    h('h1', ledger.name),
    h('div.columns.glance',
      h('section.volume', later(books.then(all => volume(page, all)))),
      h('section', h('div.heading', h('h2', 'Needs attention')), attention(page, books, reserved), chain(page))),
    h('div.columns',
      h('div',
        h('section',
          h('div.heading', h('h2', 'Pending transactions'), toPending(ledger.name, 'Show all')),
          later(reserved.then(list => pending(page, list)))),
        h('section',
          h('div.heading', h('h2', 'Trial balance'), form('form.inline', values => open(withQuery(here, pickedPeriod(values))),
            periodPicker(datesOf(query)), h('button', 'Show'))),
          later(sumsOf(page, datesOf(query), [1])
            .then(sums => sums.balances.length > 0 ? trialWithDownload(page, sums) : noAccounts(page)), 'Adding up the accounts …'))),
      live(page, '')),
    later(books.then(facts, () => null), ''),
  ];
}

/** @param {Api.LedgerWithHeads} ledger */
function facts({ heads, closedBefore, timeZone, timelines }) {
  return h('dl.facts.foot',
    fact('Accounts', count(heads.reduce((total, head) => total + head.accounts, 0))),
    fact('Last change', time(heads.map(head => head.timestamp).sort()[heads.length - 1])), fact('Time zone', timeZone),
    closedBefore && fact('Closed before', date(closedBefore)),
    timelines?.map(({ id, began }) => fact('Recovery with data loss', [time(began), `, timeline ${id}`])));
}

/** @param {Page} page */
const noAccounts = ({ ledger, rights }) => h('p', 'There are no accounts yet. ', rights.writes && [
  hasPreviews && [h('a', { href: path(ledger.name, 'import') }, 'Import a bank file'), ', or '],
  h('a', { href: path(ledger.name, 'accounts') }, hasPreviews ? 'open an account' : 'Open an account'), '.']);
