// @ts-check
// Finds a payment. The address has the filters of the API, so that a link shows the same list.

import { ask, path, withQuery } from '../api.js';
import { assetsOf } from '../assets.js';
import { downloading } from '../csv.js';
import { choice, field, folded, form, h, InputError, put, titled } from '../dom.js';
import { fold } from '../fold.js';
import { dateAndTime, money, readMoney } from '../format.js';
import { endOf, named, reversalOf, toAccount, toTransaction } from '../links.js';
import { accountsOf, namesOf } from '../lookup.js';
import { drawOrder, foldOrders, titleOf } from '../orders.js';
import { sidesOf, textOf } from '../payment.js';
import { list } from '../table.js';

/** @typedef {{name: HTMLElement, total: HTMLElement}} Cells */

const MOST_TRANSFERS = 3;
const MOST_SPELLINGS = 1000;
const STATES = [['', 'any'], ...['posted', 'pending', 'voided', 'expired'].map(word => [word, word])];
const IN_FORM = [
  'search', 'account', 'reference', 'author', 'effectiveFrom', 'effectiveBefore', 'status', 'asset', 'sum', 'postedAmounts',
];

/** @param {Page} page */
export function transactions(page) {
  const { ledger: { name: ledger }, query, signal } = page;
  const [here, filters] = [path(ledger, 'transactions'), Object.fromEntries([...query.keys()].map(name => [name, query.getAll(name)]))];
  /** @type {[Map<string, import('../orders.js').Order>, Map<string, Cells>]} */
  const [byStep, cells] = [new Map(), new Map()];
  /** @param {string | null} cursor */
  const read = async cursor => {
    /** @type {Api.TransactionList} */
    const answer = await ask(withQuery(here, { ...filters, limit: 50, cursor }), signal);
    const nameOf = await namesOf(page.ledger, answer.transactions.flatMap(one => sidesOf(one.transfers.slice(0, MOST_TRANSFERS))));
    /** @type {(one: Api.Transaction, side: 'debit' | 'credit') => Child} */
    const each = ({ transfers }, side) =>
      transfers.slice(0, MOST_TRANSFERS).map(({ [side]: id }) => h('div', named(toAccount(ledger, id), nameOf(id))));
    const items = (await foldOrders(ledger, answer.transactions, byStep))
      .map(one => ({ ...one, cells: { name: h('div'), total: h('div') }, debits: each(one, 'debit'), credits: each(one, 'credit') }));
    items.forEach(one => cells.set(one.id, one.cells));
    const orders = new Set(answer.transactions.flatMap(one => byStep.get(one.id) ?? []));
    await Promise.all([...orders].map(order => drawOrder(/** @type {Cells} */ (cells.get(order.id)), ledger, order, signal)));
    return { items, next: answer.next };
  };
  return [
    titled('Transactions', downloading(`${ledger}-transactions`, here, { ...filters, limit: 1000 })),
    filter(page),
    list('table.payments', [
      ['Date', 'date', one => dateAndTime(one.effectiveAt ?? one.timestamp)],
      ['Transaction', 'name', one => one.cells.name],
      ['Description', 'text', one => [
        textOf(titleOf(one, one.earlier.length > 0) ? { metadata: one.metadata } : one),
        [one.reverses && [reversalOf(one), ' ', toTransaction(ledger, one.reverses)], endOf(one)]
          .map(remark => remark && h('div.quiet.small', remark)),
      ]],
      ['Debit', 'debit', one => one.debits],
      ['Credit', 'credit', ({ credits, transfers: { length } }) =>
        [credits, length > MOST_TRANSFERS && h('div.quiet', `and ${length - MOST_TRANSFERS} more`)]],
      ['Total', 'number', one => one.cells.total],
    ], read, { signal, empty: query.size > 0 ? 'No transaction matches.' : 'There are no transactions yet.' }),
  ];
}

/** @param {Page} page */
function filter({ ledger: { name: ledger }, query, open }) {
  const [asset, least, sum] = [query.get('asset'), query.get('minAmount') ?? '', query.get('sum') ?? ''];
  const isExact = asset !== null && /^\d+$/.test(least) && least === query.get('maxAmount');
  const others = [...query].filter(([name]) => !IN_FORM.includes(name) && !(isExact && /^(min|max)Amount$/.test(name)));

  // The assets of a million accounts take a moment, and the form works without them.
  const assets = h('div', h('input', { type: 'hidden', name: 'asset', value: asset }));
  assetsOf(ledger).then(all => all.length > 1
    && put(assets, choice('Asset', 'asset', [['', 'any'], ...all.map(one => [one, one])], asset)), () => {});

  /** @param {URLSearchParams} values */
  async function show(values) {
    const { amount, sum: typedSum, ...rest } = Object.fromEntries(values);
    const exact = amount || typedSum ? exactly(amount, typedSum, rest.asset ? [rest.asset] : await assetsOf(ledger)) : {};
    const [account, reference] =
      await Promise.all([rest.account && spelledAccount(ledger, rest.account), rest.reference && spelledReference(ledger, rest.reference)]);
    return open(withQuery(path(ledger, 'transactions'), { ...rest, ...exact, account, reference }));
  }

  /** @type {(label: string, name: string, more?: object) => Child} */
  const input = (label, name, more) => field(label, { name, value: query.get(name), size: 13, ...more });
  return [
    folded(form('form.filter.full', show,
      input('Contains', 'search'), input('Account', 'account'), input('Reference', 'reference'),
      input('Submitted by', 'author', { placeholder: 'user or key' }),
      input('Total', 'sum', { value: asset && /^\d+$/.test(sum) && money(sum, asset), inputmode: 'decimal' }),
      input('Transfer amount', 'amount', { value: isExact ? money(least, asset) : null, inputmode: 'decimal' }), assets,
      input('From', 'effectiveFrom', { type: 'date' }), input('Before', 'effectiveBefore', { type: 'date' }),
      choice('Status', 'status', STATES, query.get('status')), h('button', 'Show')),
    ...[...query.keys()].map(name => name !== 'postedAmounts' && (name !== 'maxAmount' || !isExact))),
    others.length > 0 && h('p.quiet', 'More filters from the URL: ', h('code', others.map(pair => pair.join('=')).join(', '))),
  ];
}

/** @type {(typed: string, found: string[]) => string} The filters of the API compare exactly, and people type in any letter case. */
const spelled = (typed, found) => found.includes(typed) ? typed : found.find(one => fold(one) === fold(typed)) ?? typed;

/** @type {(ledger: string, typed: string) => Promise<string>} */
async function spelledAccount(ledger, typed) {
  if ((await accountsOf(ledger, [typed]).catch(() => null))?.size !== 0) {
    return typed;
  }

  /** @type {Api.AccountList} */
  const { accounts } = await ask(withQuery(path(ledger, 'accounts'), { prefix: '', search: typed, limit: MOST_SPELLINGS }));
  return spelled(typed, accounts.map(one => one.id));
}

/** @type {(ledger: string, typed: string) => Promise<string>} The text search reads only the newest transactions, so it comes last. */
async function spelledReference(ledger, typed) {
  const exact = [...new Set([typed, typed.toUpperCase(), typed.toLowerCase()])].map(reference => ({ reference, limit: 1 }));
  for (const query of [...exact, { search: typed, limit: MOST_SPELLINGS }]) {
    /** @type {Api.TransactionList} */
    const { transactions: found } = await ask(withQuery(path(ledger, 'transactions'), query));
    if (found.length > 0) {
      return spelled(typed, found.map(one => one.reference));
    }
  }

  return typed;
}

/**
 * The filter for typed amounts.
 * @param {string | undefined} transfer
 * @param {string | undefined} sum
 * @param {string[]} assets The assets that they may be of.
 */
function exactly(transfer, sum, assets) {
  if (assets.length !== 1) {
    throw new InputError('Select an asset to filter by amount.');
  }

  const minor = transfer && readMoney(transfer, assets[0]);
  return { asset: assets[0], minAmount: minor, maxAmount: minor, sum: sum && readMoney(sum, assets[0]) };
}
