// @ts-check
// Finds a payment. The address has the filters of the API, so that a link shows the same list.

import { ask, path, withQuery } from '../api.js';
import { assetsOf } from '../assets.js';
import { choice, field, form, h, put } from '../dom.js';
import { amount, date, money, parseMoney } from '../format.js';
import { toAccount, toTransaction } from '../links.js';
import { list } from '../table.js';

const MOST_TRANSFERS = 3;
const STATES = [['', 'any'], ...['posted', 'pending', 'voided', 'expired'].map(word => [word, word])];
const IN_FORM = ['search', 'account', 'reference', 'effectiveFrom', 'effectiveBefore', 'status', 'asset'];

/** @param {Page} page */
export function transactions(page) {
  const { ledger: { name: ledger }, query, signal } = page;
  /** @param {string | null} cursor */
  const read = async cursor => {
    const paged = new URLSearchParams(query);
    paged.set('limit', '50');
    if (cursor !== null) {
      paged.set('cursor', cursor);
    }

    /** @type {Api.TransactionList} */
    const answer = await ask(`${path(ledger, 'transactions')}?${paged}`, signal);
    return { items: answer.transactions, next: answer.next };
  };

  /** @type {(one: Api.Transaction, cell: (transfer: Api.Transfer, i: number) => Child) => Child} */
  const each = ({ transfers }, cell) => transfers.slice(0, MOST_TRANSFERS).map((transfer, i) => h('div', cell(transfer, i)));
  return [
    h('h1', 'Transactions'),
    filter(page),
    list('table', [
      ['Date', 'date', one => date(one.effectiveAt ?? one.timestamp)],
      ['Transaction', 'name', one => [toTransaction(ledger, one.id), one.status !== 'posted' && h('span.tag', one.status)]],
      ['Reference', 'wide', one => one.reference],
      ['Debit', 'wide', one => each(one, transfer => toAccount(ledger, transfer.debit))],
      ['Credit', 'wide', one => each(one, transfer => toAccount(ledger, transfer.credit))],
      ['Amount', 'number', one => [each(one, (transfer, i) => amount(transfer.amount, one.assets?.[i])),
        one.transfers.length > MOST_TRANSFERS && h('div.quiet', `and ${one.transfers.length - MOST_TRANSFERS} more`)]],
    ], read, { signal, empty: query.size > 0 ? 'No transaction fits.' : 'There are no transactions yet.' }),
  ];
}

/** @param {Page} page */
function filter({ ledger: { name: ledger }, query, open }) {
  const [asset, least] = [query.get('asset'), query.get('minAmount') ?? ''];
  const isExact = asset !== null && /^\d+$/.test(least) && least === query.get('maxAmount');
  const others = [...query].filter(([name]) => !IN_FORM.includes(name) && !(isExact && /^(min|max)Amount$/.test(name)));

  // The assets of a million accounts take a moment, and the form works without them.
  const assets = h('div', h('input', { type: 'hidden', name: 'asset', value: asset }));
  assetsOf(ledger).then(all => all.length > 1
    && put(assets, choice('Asset', 'asset', [['', 'any'], ...all.map(one => [one, one])], asset)), () => {});

  /** @param {URLSearchParams} values */
  async function show(values) {
    const { amount: typed, ...rest } = Object.fromEntries(values);
    const exact = typed === undefined ? {} : exactly(typed, rest.asset ? [rest.asset] : await assetsOf(ledger));
    return open(withQuery(path(ledger, 'transactions'), { ...rest, ...exact }));
  }

  /** @type {(label: string, name: string, more?: object) => Child} */
  const input = (label, name, more) => field(label, { name, value: query.get(name), size: 13, ...more });
  return [
    form('form.filter', show,
      input('Any text', 'search'), input('Account', 'account'), input('Reference', 'reference'),
      input('Amount', 'amount', { value: isExact ? money(least, asset) : null, inputmode: 'decimal', size: 9 }), assets,
      input('From', 'effectiveFrom', { type: 'date' }), input('Before', 'effectiveBefore', { type: 'date' }),
      choice('Status', 'status', STATES, query.get('status')), h('button', 'Show')),
    others.length > 0 && h('p.quiet', 'The address also has ', h('code', others.map(pair => pair.join('=')).join(', ')), '.'),
  ];
}

/**
 * The filter for a typed amount.
 * @param {string} typed
 * @param {string[]} assets The assets that it may be of.
 */
function exactly(typed, assets) {
  if (assets.length !== 1) {
    throw new Error('Choose the asset of the amount.');
  }

  const minor = parseMoney(typed, assets[0]);
  if (minor === null) {
    throw new Error(`‘${typed}’ is no amount of ${assets[0]}. Write it like ${money(123456n, assets[0])}.`);
  }

  return { asset: assets[0], minAmount: minor, maxAmount: minor };
}
