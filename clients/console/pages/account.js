// @ts-check
// One account: its balance, how it got there, and the proof.

import { verifyStatement } from '../../verify/verify.js';
import { ask, askText, path, withQuery } from '../api.js';
import { chart } from '../chart.js';
import { balanceOf, compareBalance } from '../claims.js';
import { fact, field, form, h, later, put, saving } from '../dom.js';
import { amount, count, date, figure, time, timeOf, unit } from '../format.js';
import { toAccount, toAccounts, toTransaction } from '../links.js';
import { list } from '../table.js';
import { prove } from '../trust.js';
import { contradiction, provenance, verified, verifying } from '../verdict.js';

/** @param {Page} page */
export function account(page) {
  const { ledger, rights, id, query, signal, open } = page;
  const here = path(ledger.name, 'accounts', id);
  const dates = Object.fromEntries(['period', 'effectiveFrom', 'effectiveBefore'].map(name => [name, query.get(name)]));
  const title = id.split(/(?<=:)/).map((part, i, parts) => {
    const prefix = parts.slice(0, i + 1).join('');
    return i < parts.length - 1 && rights.prefixes.some(own => prefix.startsWith(own)) ? toAccounts(ledger.name, prefix, part) : part;
  });
  return [h('h1', title), later(ask(here, signal).then(shown => [
    head(page, shown),
    later(history(here, dates, signal), 'Drawing the balance …'),
    h('div.heading', h('h2', 'Postings'), form('form.inline', values => open(withQuery(here, Object.fromEntries(values))),
      field('From', { name: 'effectiveFrom', type: 'date', value: dates.effectiveFrom }),
      field('Before', { name: 'effectiveBefore', type: 'date', value: dates.effectiveBefore }), h('button', 'Show'))),
    postings(page, shown, dates),
  ]))];
}

/**
 * @param {Page} page
 * @param {Api.Account} shown
 */
function head(page, shown) {
  const { asset, normalSide, overdraft, metadata } = shown;
  const reserved = BigInt(normalSide === 'credit' ? shown.debitsPending : shown.creditsPending);
  const result = h('div', { 'aria-live': 'polite' });
  const onclick = () => put(result, verifying(() => proveBalance(page, shown)));
  return [
    h('p.big', amount(shown.balance, asset), shown.status !== 'open' && h('span.tag', shown.status)),
    h('dl.facts',
      fact('Available', amount(shown.available, asset)),
      reserved > 0n && fact('Reserved', amount(reserved, asset)), fact('Normal side', normalSide),
      fact('Overdraft', overdraft === 'unlimited' ? overdraft : amount(overdraft, asset)), fact('Opened', time(shown.openedAt)),
      metadata === null ? fact('Metadata', 'erased') : Object.entries(metadata).map(([key, value]) => fact(key, value))),
    h('p.actions', h('button.primary', { type: 'button', onclick }, 'Prove the balance'),
      page.rights.readsAll && h('a.button', { href: path(page.ledger.name, 'accounts', page.id, 'statement') }, 'Proven statement')),
    result,
  ];
}

/**
 * @param {Page} page
 * @param {Api.Account} shown
 */
async function proveBalance({ ledger: { name: ledger }, id, signal }, shown) {
  const file = await askText(path(ledger, 'accounts', id, 'proof'), signal);
  const { proven: { end }, keys } = await prove(ledger, file, verifyStatement, statement => [statement.end]);
  const differences = compareBalance(id, shown, end.entry, await ask(path(ledger, 'accounts', id), signal));
  const balance = balanceOf(end.entry);
  return differences.length > 0 ? contradiction('account', differences) : [
    verified('Balance verified in this browser',
      'The ledger has signed ', h('b', amount(balance, end.entry.asset)), ' as of ', time(timeOf(end.entry.timestamp)),
      `, in entry ${count(end.index)}. `,
      balance !== BigInt(shown.balance) && 'The balance has changed since this page was loaded: the figure above is not verified. ',
      provenance(ledger, keys)),
    h('p.actions', saving('Keep the proof', `${id}.balance.tlog-proof`, file)),
  ];
}

/**
 * By day, or by month where the days are more than a page.
 * @param {string} here
 * @param {Record<string, string | null>} dates
 * @param {AbortSignal} signal
 */
async function history(here, dates, signal) {
  /** @type {(by: string, limit: number) => Promise<Api.History>} */
  const read = (by, limit) => ask(withQuery(`${here}/history`, { ...dates, by, limit }), signal);
  const days = await read('day', 400);
  const { balances, asset } = days.next === null ? days : await read('month', 1000);
  return balances.length > 1 && chart(balances.toReversed(), asset, days.next === null ? 'day' : 'month');
}

/**
 * @param {Page} page
 * @param {Api.Account} shown
 * @param {Record<string, string | null>} dates
 */
function postings({ ledger: { name: ledger }, rights, id, signal }, { asset }, dates) {
  const totals = h('div');
  /** @param {string | null} cursor */
  const read = async cursor => {
    /** @type {Api.Statement} */
    const { entries, next, opening, debits, credits, closing } =
      await ask(withQuery(path(ledger, 'accounts', id, 'entries'), { ...dates, order: 'effective', limit: 25, cursor }), signal);
    put(totals, opening && h('dl.facts', Object.entries({ Opening: opening, Debits: debits, Credits: credits, Closing: closing })
      .map(([name, minor]) => fact(name, amount(minor ?? 0n, asset)))));
    return { items: entries, next };
  };
  const side = (/** @type {string} */ minor) => minor !== '0' && figure(minor, asset);

  /** @type {import('../table.js').Column<Api.Statement['entries'][number]>[]} */
  const columns = [
    ['Date', 'date', line => date(line.effectiveAt ?? line.timestamp)],
    ['Transaction', 'name', line => rights.readsAll ? toTransaction(ledger, line.transaction) : line.transaction],
    ['Reference', 'wide', line => line.reference],
    ['Other side', 'wide', line => line.otherSide.map((other, i) => [i > 0 && ', ', toAccount(ledger, other)])],
    [`Debit, ${unit(asset)}`, 'number', line => side(line.debitPosted)],
    [`Credit, ${unit(asset)}`, 'number', line => side(line.creditPosted)],
    [`Balance, ${unit(asset)}`, 'number', line => figure(line.balance, asset)],
  ];
  const visible = columns.filter(([title]) => rights.readsAll || title !== 'Other side');
  return [totals, list('table.postings', visible, read, { signal, empty: 'Nothing was posted in this time.' })];
}
