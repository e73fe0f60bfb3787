// @ts-check
// One search for everything: accounts by a part of their id or metadata; transactions by id, reference, amount or a part of their texts.

import { root } from './address.js';
import { ask, path, withQuery } from './api.js';
import { assetsOf } from './assets.js';
import { h, isAbort, put } from './dom.js';
import { fold } from './fold.js';
import { amount, dateAndTime, namesAsset, parseMoney, splitMoney } from './format.js';
import { readHistory } from './history.js';
import { orderCorrectedBy } from './links.js';
import { namesOf } from './lookup.js';
import { foldOrders, readHeadline, titleOf } from './orders.js';
import { sidesOf } from './payment.js';

const TYPING_MILLISECONDS = 150;
const EACH = 5;
const MOST_ASSETS = 4;
const ID = /^[\w:./-]{1,128}$/;

/** @typedef {{href: string, name: Child, about?: Child, tags?: Child, details?: Child}} Found */
/** @typedef {(asset: string, minor: bigint) => Promise<Found[]>} AmountSearch */

/**
 * The search field, a combobox (WAI-ARIA) whose options are links.
 * @param {Page} page
 */
export function search(page) {
  const [options, status] = [h('div', { role: 'listbox', id: 'found', 'aria-label': 'Results' }), h('p.quiet', { role: 'status' })];
  const popup = h('div.found', { hidden: true, onmousedown: (/** @type {Event} */ event) => event.preventDefault() }, options, status);
  const input = /** @type {HTMLInputElement} */ (h('input', {
    type: 'search', role: 'combobox', autocomplete: 'off', spellcheck: 'false', maxlength: 256, 'aria-label': 'Search',
    placeholder: page.rights.readsAll ? 'Account, payment or amount' : 'Account', 'aria-controls': 'found', 'aria-expanded': 'false',
    'aria-autocomplete': 'list', 'aria-keyshortcuts': '/', oninput, onkeydown, onblur: close,
  }));
  let asking = new AbortController();
  let chosen = 0;

  // True if Enter was pressed before any result had arrived.
  let opensFirst = false;
  const openChosen = () => /** @type {HTMLElement | undefined} */ (options.children[chosen])?.click();

  /** @param {number} number */
  function choose(number) {
    chosen = number;
    [...options.children].forEach((option, i) => option.setAttribute('aria-selected', String(i === chosen)));
    input.setAttribute('aria-activedescendant', options.children[chosen]?.id ?? '');
  }

  /** @param {Found[]} found */
  function show(found, said = '', isBusy = false) {
    // A slower answer must not move the choice to another option.
    const kept = chosen > 0 ? options.children[chosen]?.getAttribute('href') : null;
    put(options, found.map(({ href, name, about, tags, details }, i) => h('a', { role: 'option', tabindex: -1, id: `found-${i}`, href },
      h('span', name), h('span', tags), h('span.number', about), details && h('span.quiet.small', details))));
    put(status, isBusy ? 'Searching …' : said);
    options.ariaBusy = isBusy ? 'true' : null;
    [options.hidden, popup.hidden] = [found.length === 0, found.length === 0 && said === ''];
    input.ariaExpanded = String(found.length > 0);
    choose(Math.max(0, found.findIndex(one => root + one.href === kept)));
    if (opensFirst && !isBusy) {
      openChosen();
    }
  }

  function close() {
    asking.abort();
    opensFirst = false;
    show([]);
  }

  function oninput() {
    close();
    asking = new AbortController();
    const [text, signal] = [input.value.trim(), AbortSignal.any([asking.signal, page.signal])];
    setTimeout(() => text !== '' && !signal.aborted && find(page, text, signal, show), TYPING_MILLISECONDS);
  }

  /** @param {KeyboardEvent} event */
  function onkeydown(event) {
    const [step, length] = [{ ArrowDown: 1, ArrowUp: -1 }[event.key], options.childElementCount];
    if (step !== undefined && length > 0) {
      event.preventDefault();
      choose((chosen + step + length) % length);
      options.children[chosen].scrollIntoView({ block: 'nearest' });
    } else if (event.key === 'Enter' && length > 0) {
      openChosen();
    } else if (event.key === 'Enter' && !event.isComposing) {
      oninput();
      opensFirst = true;
    } else if (event.key === 'Escape') {
      close();
    }
  }

  return h('div.search', { role: 'search' }, input, h('kbd', { 'aria-hidden': 'true' }, '/'), popup);
}

/**
 * Asks all questions at once, and shows the answers as they arrive, in the order of the questions.
 * @param {Page} page
 * @param {string} text
 * @param {AbortSignal} signal
 * @param {(found: Found[], said: string, isBusy: boolean) => void} show
 */
function find(page, text, signal, show) {
  const questions = questionsOf(page, text, signal);
  /** @type {Found[][]} */
  const answers = questions.map(() => []);
  let [open, problem] = [questions.length, ''];
  const update = () => {
    const found = [...new Map(answers.flat().map(one => [one.href, one])).values()];
    if (!signal.aborted) {
      show(found, problem || (found.length === 0 ? 'No results.' : ''), open > 0);
    }
  };
  update();
  questions.forEach(async (question, i) => {
    answers[i] = await question.catch(error => {
      problem = isAbort(error) ? problem : error.message;
      return [];
    });
    open--;
    update();
  });
}

/**
 * @param {Page} page
 * @param {string} text
 * @param {AbortSignal} signal
 * @returns {Promise<Found[]>[]}
 */
function questionsOf({ ledger: books, rights }, text, signal) {
  const [ledger, pasted] = [books.name, splitMoney(text)];
  /** @param {Record<string, string>} filter */
  const accounts = async filter => {
    /** @type {Api.AccountList} */
    const page = await ask(withQuery(path(ledger, 'accounts'), { ...filter, limit: EACH }), signal);
    const found = page.accounts.map(({ id, balance, asset, metadata }) => {
      const value = Object.values(metadata ?? {}).find(one => fold(one).includes(fold(text)));
      return { href: path(ledger, 'accounts', id), name: value === undefined ? id : `${id} (${value})`, about: amount(balance, asset) };
    });
    const all = { href: withQuery(path(ledger, 'accounts'), filter), name: `All accounts with ‘${text}’ …` };
    return page.next !== null && filter.text ? [...found, all] : found;
  };

  // One request reads only the newest part of a long chain: the last option leads to the list, which reads on.
  /** @type {(filter: Record<string, string | bigint>, rest?: Child) => Promise<Found[]>} */
  const transactions = async (filter, rest) => {
    /** @type {Api.TransactionList} */
    const page = await ask(withQuery(path(ledger, 'transactions'), { ...filter, limit: EACH }), signal);
    const matches = filter.id || filter.asset ? page.transactions : await ordersFirst(ledger, page.transactions, signal);
    const found = await paymentsOf(books, await foldOrders(ledger, matches), signal);
    const all = { href: withQuery(path(ledger, 'transactions'), filter), name: ['All transactions with ', rest, ' …'] };
    return page.next !== null && rest ? [...found, all] : found;
  };
  /** @type {AmountSearch[]} The last finds an order by its reserved total, whatever was captured of it. */
  const amountSearches = [
    (asset, sum) => transactions({ asset, sum }, ['a total of ', amount(sum, asset)]),
    (asset, minor) => transactions({ asset, minAmount: minor, maxAmount: minor }, ['a transfer of ', amount(minor, asset)]),
    (asset, sum) => transactions({ asset, sum, postedAmounts: 'false' }),
  ];
  /** @type {(typed: {number: string, currency: string}, searchFor: AmountSearch) => Promise<Found[]>} */
  const byAmount = async ({ number, currency }, searchFor) => {
    const amounts = (await assetsOf(ledger)).filter(asset => currency === '' || namesAsset(currency, asset))
      .map(asset => ({ asset, minor: parseMoney(number, asset) ?? 0n })).filter(one => one.minor > 0n);
    return (await Promise.all(amounts.slice(0, MOST_ASSETS).map(({ asset, minor }) => searchFor(asset, minor)))).flat();
  };
  const isId = ID.test(text);
  const own = rights.accounts.filter(id => fold(id).includes(fold(text)));
  return [
    ...rights.readsAll && isId ? [transactions({ id: text })] : [],
    Promise.resolve(own.map(id => ({ href: path(ledger, 'accounts', id), name: id }))),

    // One request searches a million ids, but at first the metadata of only 10,000 accounts.
    ...isId ? rights.prefixes.map(prefix => accounts({ prefix, search: text })) : [],
    ...rights.prefixes.map(prefix => accounts({ prefix, text })),
    ...rights.readsAll && pasted ? amountSearches.map(one => byAmount(pasted, one)) : [],
    ...rights.readsAll
      ? [transactions({ reference: text }), transactions({ originalReference: text }), transactions({ search: text }, `‘${text}’`)]
      : [],
  ];
}

/**
 * A correction has the texts of its order, so it stands for the order's newest step. Refunds follow the payments, since Enter opens
 * the first result.
 * @type {(ledger: string, matches: Api.Transaction[], signal: AbortSignal) => Promise<Api.Transaction[]>}
 */
async function ordersFirst(ledger, matches, signal) {
  const all = await Promise.all(matches.map(async one =>
    orderCorrectedBy(one.id) ? (await readHistory(ledger, one, signal)).steps.at(-1) ?? one : one));
  return [...new Map(all.map(one => [one.id, one])).values()]
    .sort((one, other) => Number(Boolean(one.reverses)) - Number(Boolean(other.reverses)));
}

/**
 * Each transaction with its date, and the two sides of its first transfer.
 * @param {Api.Ledger} ledger
 * @param {import('./orders.js').Order[]} transactions
 * @param {AbortSignal} signal
 * @returns {Promise<Found[]>}
 */
async function paymentsOf(ledger, transactions, signal) {
  const parties = transactions.map(one => sidesOf(one.transfers.slice(0, 1)));
  const [nameOf, ...headlines] =
    await Promise.all([namesOf(ledger, parties.flat()), ...transactions.map(one => readHeadline(ledger.name, one, signal, true))]);
  return transactions.map((one, i) => {
    const title = titleOf(one, one.earlier.length > 0);
    const sides = parties[i].map((id, to) => [to ? ' → ' : ' · ', h('bdi', nameOf(id) ?? id)]);
    return {
      href: path(ledger.name, 'transactions', one.id), name: h('bdi', title ?? one.id), tags: headlines[i].tags, about: headlines[i].amount,
      details: [dateAndTime(one.effectiveAt ?? one.timestamp), sides, title && ` · ${one.id}`],
    };
  });
}
