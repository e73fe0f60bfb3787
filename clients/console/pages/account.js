// @ts-check
// One account: its balance, how it got there, and the proof.

import { verifyStatement } from '../../verify/verify.js';
import { editName } from '../actions/account.js';
import { newTransaction } from '../actions/book.js';
import { giveCredit } from '../actions/credit.js';
import { freeze, stillPaying, unfreeze } from '../actions/freeze.js';
import { grantActions } from '../actions/grant.js';
import { adjustPeriod, editLimits } from '../actions/limits.js';
import { ask, askText, path, withQuery } from '../api.js';
import { chart } from '../chart.js';
import { balanceOf, compareBalance } from '../claims.js';
import { closingProof, isClosed, monthOf } from '../closed.js';
import { downloading } from '../csv.js';
import { decline, overdraftOf, reservedOf } from '../decline.js';
import { action } from '../dialog.js';
import { button, fact, folded, form, h, later, put, saving } from '../dom.js';
import { amount, count, dateAndTime, figure, time, timeOf, unit } from '../format.js';
import { grants } from '../grants.js';
import { debitNormalNotice, extraOf, limitName, limitTag, roomOf, termsText } from '../limits.js';
import { datesOf, datesText, kindTag, named, toAccount, toAccounts, toTransaction } from '../links.js';
import { namesOf, transactionsOf } from '../lookup.js';
import { ownPairs, textOf } from '../payment.js';
import { periodPicker, pickedPeriod } from '../periods.js';
import { list, table } from '../table.js';
import { proofPath, prove } from '../trust.js';
import { contradiction, provenance, verified, verifying } from '../verdict.js';

/** @param {Page} page */
export function account(page) {
  const { ledger, rights, id, query, signal, open } = page;
  const here = path(ledger.name, 'accounts', id);
  const [dates, month] = [datesOf(query), monthOf(query)];
  const title = id.split(/(?<=:)/).map((part, i, parts) => {
    const prefix = parts.slice(0, i + 1).join('');
    return i < parts.length - 1 && rights.prefixes.some(own => prefix.startsWith(own)) ? toAccounts(ledger.name, prefix, part) : part;
  });
  const heading = h('h1', title);
  const read = ask(here, signal).then((/** @type {Api.Account} */ shown) => {
    put(heading, named(title, shown.metadata?.name));
    return shown;
  });
  return [heading, later(read.then(shown => [
    head(page, shown),
    stillPaying(page, shown),
    limits(page, shown),
    grants(page, shown, grant => grantActions(page, grant)),
    decline(page, shown),
    later(history(here, dates, signal), 'Loading the chart …'),
    h('div.heading', h('h2', 'Postings', datesText(dates) && `, ${datesText(dates)}`), h('div.actions',
      folded(form('form.inline', values => open(withQuery(here, pickedPeriod(values))), periodPicker(dates), h('button', 'Show')),
        datesText(dates)),
      downloading(`${id}-postings`, `${here}/entries`, { ...dates, order: 'effective', limit: 1000 }))),
    month && rights.readsAll && later(ask(path(ledger.name), signal).then(books => isClosed(books, month) && closed(page, month)), ''),
    postings(page, shown, dates),
  ]))];
}

/**
 * @param {Page} page
 * @param {Api.Account} shown
 */
function head(page, shown) {
  const [{ ledger: { name: ledger }, id, rights }, { asset, normalSide, status, metadata }] = [page, shown];
  const [reserved, pending] = [reservedOf(shown), withQuery(path(ledger, 'transactions'), { account: id, status: 'pending' })];
  const result = h('div', { 'aria-live': 'polite' });
  const onclick = () => put(result, verifying(() => proveBalance(page, shown)));
  return [
    h('p.big', amount(shown.balance, asset), status !== 'open' && h('span.tag', status)),
    h('dl.facts',
      fact('Available', amount(shown.available, asset)),
      reserved > 0n && fact('Reserved', h(rights.readsAll ? 'a' : 'span', { href: rights.readsAll && pending }, amount(reserved, asset))),
      fact('Normal side', normalSide), fact('Overdraft', overdraftOf(shown)), fact('Opened', time(shown.openedAt)),
      metadata === null ? fact('Metadata', 'erased') : ownPairs(metadata).map(([key, value]) => key !== 'name' && fact(key, value))),
    h('p.actions',
      rights.writes && status !== 'closed' && [
        normalSide === 'credit' && action(page, 'Give credit', made => giveCredit(page.ledger, shown, made), 'button.primary'),
        action(page, 'New transaction', made => newTransaction(ledger, shown, made), normalSide === 'credit' ? 'button' : 'button.primary'),
      ],
      rights.manages && status !== 'closed' && [
        action(page, 'Edit name', () => editName(ledger, shown)),
        action(page, 'Edit limits', () => editLimits(ledger, shown)),
        status === 'frozen' ? action(page, 'Unfreeze', () => unfreeze(ledger, shown))
        : action(page, 'Freeze', () => freeze(ledger, shown, rights.writes)),
      ],
      button('Prove the balance', onclick),
      rights.readsAll && h('a.button', { href: path(ledger, 'accounts', id, 'statement') }, 'Balance proof with history')),
    result,
  ];
}

/**
 * @param {Page} page
 * @param {Api.Account} shown
 */
function limits(page, shown) {
  const { debitLimits, asset, status } = shown;
  if (!debitLimits?.length) {
    return null;
  }

  /** @type {import('../table.js').Column<Api.DebitLimit>[]} */
  const columns = [
    ['Limit', 'name', one => [limitName(one.per), limitTag(one), termsText(one) && h('div.quiet.small', termsText(one))]],
    ['Resets', 'date', one => time(one.resetsAt)],
    ['Amount', 'number', one => [
      amount(one.amount, asset), extraOf(one) > 0n && h('div.quiet.small', '+ ', amount(extraOf(one), asset), ' extra'),
    ]],
    ['Used', 'number', one => amount(one.used, asset)],
    ['Left', 'number', one => h('strong', amount(roomOf(one), asset))],
  ];
  if (page.rights.manages && status !== 'closed') {
    columns.push(['This period', 'number controls',
      one => action(page, 'Adjust', () => adjustPeriod(page.ledger.name, shown, one.per), 'button.small')]);
  }

  return h('section', h('h2', 'Debit limits'), debitNormalNotice(shown), table('table.stacked', columns, debitLimits),
    h('p.quiet.small', 'A debit counts when it is accepted, also while it is pending. Refunds give nothing back.'));
}

/**
 * @param {Page} page
 * @param {string} month
 */
function closed(page, month) {
  const proof = h('div');
  return [h('p.actions', button('Prove the closing balance', () => put(proof, closingProof(page, page.id, month)))), proof];
}

/**
 * @param {Page} page
 * @param {Api.Account} shown
 */
async function proveBalance({ ledger: { name: ledger }, id, signal }, shown) {
  const file = await askText(proofPath(ledger, ['accounts', id, 'proof']), signal);
  const { proven: { end }, keys } = await prove(ledger, file, verifyStatement, statement => [statement.end]);
  const differences = compareBalance(id, shown, end.entry, await ask(path(ledger, 'accounts', id), signal));
  const balance = balanceOf(end.entry);
  return differences.length > 0 ? contradiction('account', differences) : [
    verified('Balance verified in this browser',
      'The ledger signed a balance of ', h('b', amount(balance, end.entry.asset)), ' as of ', time(timeOf(end.entry.timestamp)),
      `, in entry ${count(end.index)}. `,
      balance !== BigInt(shown.balance) && 'The balance changed after this page loaded, so the figure above is not verified. ',
      provenance(ledger, keys)),
    h('p.actions', saving('Download the proof', `${id}.balance.tlog-proof`, file)),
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
function postings(page, { asset }, dates) {
  const { ledger: { name: ledger }, rights, id, signal } = page;
  const totals = h('div');
  /** @param {string | null} cursor */
  const read = async cursor => {
    /** @type {Api.Statement} */
    const { entries, next, opening, debits, credits, closing } =
      await ask(withQuery(path(ledger, 'accounts', id, 'entries'), { ...dates, order: 'effective', limit: 25, cursor }), signal);
    put(totals, opening && h('dl.facts', Object.entries({ Opening: opening, Debits: debits, Credits: credits, Closing: closing })
      .map(([name, minor]) => fact(name, amount(minor ?? 0n, asset)))));
    const readable = rights.readsAll ? entries : [];
    const [made, nameOf] = await Promise.all(
      [transactionsOf(ledger, readable.map(line => line.transaction)), namesOf(page.ledger, readable.flatMap(line => line.otherSide))]);
    const items = entries.map(line => ({
      ...line, text: textOf(made.get(line.transaction) ?? line), tag: kindTag(made.get(line.transaction) ?? { id: line.transaction }),
      others: line.otherSide.map((other, i) => [i > 0 && ', ', named(toAccount(ledger, other), nameOf(other))]),
    }));
    return { items, next };
  };
  const side = (/** @type {string} */ minor) => minor !== '0' && figure(minor, asset);

  /** @type {import('../table.js').Column<Awaited<ReturnType<typeof read>>['items'][number]>[]} */
  const columns = [
    ['Date', 'date', line => dateAndTime(line.effectiveAt ?? line.timestamp)],
    ['Transaction', 'name', line => rights.readsAll ? [toTransaction(ledger, line.transaction), line.tag] : line.transaction],
    ['Description', 'text', line => line.text || null],
    ['Counterparty', '', line => line.others],
    [`Debit, ${unit(asset)}`, 'number', line => side(line.debitPosted)],
    [`Credit, ${unit(asset)}`, 'number', line => side(line.creditPosted)],
    [`Balance, ${unit(asset)}`, 'number', line => figure(line.balance, asset)],
  ];
  const visible = columns.filter(([title]) => rights.readsAll || title !== 'Counterparty');
  return [totals, list('table.postings', visible, read, { signal, empty: 'No postings in this period.' })];
}
