// @ts-check
// The money that a ledger has moved on each of the last days: the sum of its posted transfers, as in a day's trial balance.

import { ask, path, withQuery } from './api.js';
import { bars } from './chart.js';
import { choice, fact, failure, form, h, put } from './dom.js';
import { amount, counted, dayAfter, dayOf, today } from './format.js';
import { movesOf, sum } from './payment.js';
import { sumsOf } from './trial.js';

const DAYS = 30;
const MOST_LISTED = 500;

// A day's sum looks up every account, and may pause the writes of several shards. Larger ledgers are added up only on request.
const MOST_ACCOUNTS = 5_000;

/** @typedef {{name: string, moved?: {asset: string, amount: string}[]}} Day It has no amounts until all of them are known. */

/**
 * @param {Page} page
 * @param {Api.LedgerWithHeads} books
 */
export async function volume(page, { heads }) {
  const days = await listedDays(page, [today(), ...heads.map(head => dayOf(head.timestamp))].sort()[heads.length]);
  const [chooser, figures, rest] = [h('div.inline'), h('div'), h('div')];
  const unknown = () => days.filter(day => !day.moved);
  const chosen = () => chooser.querySelector('select')?.value ?? null;

  function draw() {
    const assets = [...new Set(days.flatMap(day => day.moved ?? []).map(one => one.asset))].sort();
    if (assets.length > Math.max(1, chooser.querySelectorAll('option').length)) {
      put(chooser, choice('Asset', 'asset', assets.map(one => [one, one]), chosen()));
    }

    put(figures, assets.length > 0 ? figuresOf(page, days, chosen() ?? assets[0])
      : unknown().length === 0 && h('p.quiet', `Nothing was posted in the last ${DAYS} days.`));
  }

  async function complete() {
    put(rest, h('p.quiet', { 'aria-busy': 'true' }, 'Adding up the days …'));
    try {
      for (const day of unknown().reverse()) {
        const { balances } = await sumsOf(page, { period: day.name }, []);
        day.moved = balances.filter(one => one.debits !== '0').map(({ asset, debits }) => ({ asset, amount: debits }));
        draw();
      }

      put(rest);
    } catch (error) {
      put(rest, failure(/** @type {Error} */ (error)), offer());
    }
  }

  /** @returns {Child} */
  const offer = () => form('form.offer', complete, h('button', `Add up ${counted(unknown().length, 'day')}`),
    h('span.quiet.small', 'Adding up a day reads every account, which can take a while in this ledger.'));
  chooser.addEventListener('change', draw);
  draw();
  if (heads.length === 1 && heads[0].accounts <= MOST_ACCOUNTS) {
    complete();
  } else if (unknown().length > 0) {
    put(rest, offer());
  }

  return [
    h('div.heading', h('h2', 'Volume'), chooser), figures, rest,
    h('p.quiet.small', 'The sum of all posted transfers: payments, and also top-ups, fees, refunds, grants and expired credit.'),
  ];
}

/**
 * The days, oldest first. Those that one page of the newest transactions covers in full have their amounts.
 * @param {Page} page
 * @param {string} last
 * @returns {Promise<Day[]>}
 */
async function listedDays({ ledger, signal }, last) {
  const names = Array.from({ length: DAYS }, (_, i) => dayAfter(last, i + 1 - DAYS));
  /** @type {Api.TransactionList} */
  const { transactions, next } =
    await ask(withQuery(path(ledger.name, 'transactions'), { effectiveFrom: names[0], limit: MOST_LISTED }), signal);
  const byDay = Map.groupBy(transactions, one => dayOf(one.effectiveAt ?? one.timestamp));
  const cut = next === null ? '' : [...byDay.keys()].at(-1) ?? last;
  return names.map(name => name > cut ? { name, moved: byDay.get(name)?.flatMap(movesOf) ?? [] } : { name });
}

/**
 * @param {Page} page
 * @param {Day[]} days
 * @param {string} asset
 */
function figuresOf({ ledger, open }, days, asset) {
  const points = days.map(({ name, moved }) =>
    ({ name, value: moved && sum(moved.filter(one => one.asset === asset).map(one => one.amount)) }));
  return [
    h('dl.facts.money', [1, 7, DAYS].map(length => {
      const known = points.slice(-length).flatMap(point => point.value ?? []);
      return fact(length === 1 ? 'Today' : `Last ${length} days`, known.length === length ? amount(sum(known), asset) : '—');
    })),
    bars(points, asset, period => open(withQuery(path(ledger.name, 'transactions'), { period, asset }))),
  ];
}
