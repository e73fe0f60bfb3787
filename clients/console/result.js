// @ts-check
// The figures of `synod report` (docs/guides/month-end.md): a period's result, and the balance sheet at its end. A test compares the two.

import { InputError } from './dom.js';
import { groupOf, KINDS, usualKinds } from './kinds.js';
import { allTransactions } from './lookup.js';
import { movesOf, netDebits, sum } from './payment.js';
import { sumsOf } from './trial.js';

// More groups of unnamed accounts than this are one line.
const MOST_UNNAMED = 100;

// The most ids of one request.
const MOST_IDS = 100;

/** @typedef {{group: string, amount: bigint}} Line */

/**
 * The entries of each kind by the accounts' names, and by their sums in a period without its year-end entries.
 * @param {Page} page
 * @param {Query} dates
 */
export async function readUsualKinds(page, dates) {
  const [{ balances }, entries] = await Promise.all([sumsOf(page, dates, [1]), yearEndEntries(page.ledger.name, dates)]);
  const yearEnd = Map.groupBy(netDebits(entries.flatMap(movesOf)), ({ account, asset }) => `${asset} ${account.split(':')[0]}`);
  return usualKinds(balances.map(one => ({
    group: one.group, opening: BigInt(one.opening ?? 0),
    change: sum([one.balance, ...yearEnd.get(`${one.asset} ${one.group}`)?.map(({ net }) => net) ?? []]),
  })));
}

/** @param {Api.Balance} sums */
const isUsed = ({ opening, debits, credits }) => [opening ?? '0', debits, credits].some(BigInt);

/**
 * A report for each asset.
 * @param {Page} page
 * @param {Query} dates
 * @param {URLSearchParams} chart The entries of each kind.
 */
export async function readReports(page, dates, chart) {
  const assigned = KINDS.flatMap(kind => chart.getAll(kind).map(groupOf));
  const twice = assigned.find((group, i) => assigned.indexOf(group) < i);
  if (twice !== undefined) {
    throw new InputError(`The prefix ‘${twice}’ appears twice. Assign it to one section.`);
  }

  // The service sums all accounts outside these prefixes by the first part of their ids.
  const under = KINDS.flatMap(kind => chart.getAll(kind).filter(entry => entry === groupOf(entry)));

  // A year-end entry that is posted between the two lists may or may not be in the sums.
  const readYearEnd = () => yearEndEntries(page.ledger.name, dates);
  let before, sums, entries = await readYearEnd();
  do {
    [before, sums, entries] = [entries, await sumsOf(page, { ...dates, under }, [1]), await readYearEnd()];
  } while (before.map(one => one.id).join() !== entries.map(one => one.id).join());

  const [{ balances, query }, longestFirst] = [sums, under.toSorted((a, b) => b.length - a.length)];
  const yearEnd = Map.groupBy(netDebits(entries.flatMap(movesOf)), ({ account, asset }) =>
    `${asset} ${longestFirst.find(prefix => account.startsWith(prefix)) ?? (query.group ? account.split(':')[0] : '')}`);
  return {
    groups: balances.map(one => one.group),
    unused: assigned.filter(group => !balances.some(one => one.group === group)),
    reports: [...Map.groupBy(balances, one => one.asset)].map(([asset, groups]) => ({
      asset,
      unassigned: groups.filter(one => !assigned.includes(one.group) && isUsed(one)).map(one => one.group),
      yearEnd: entries.filter(one => one.assets?.includes(asset)).map(one => one.id).reverse(),
      ...sectionsOf(chart, assigned, groups.map(({ group, opening, balance }) => ({
        group, opening: BigInt(opening ?? 0), change: sum([balance, ...yearEnd.get(`${asset} ${group}`)?.map(one => one.net) ?? []]),
      }))),
    })),
  };
}

/**
 * A period's year-end entries, newest first. Such an entry has the metadata, or reverses another one, which may be of an earlier period.
 * @param {string} ledger
 * @param {Query} dates
 */
async function yearEndEntries(ledger, dates) {
  const all = new Map((await allTransactions(ledger, { 'metadata.year-end': 'true' })).map(one => [one.id, one]));

  // The loop also visits the entries that it adds.
  for (const { reversals } of all.values()) {
    for (const id of reversals.filter(one => !all.has(one))) {
      (await allTransactions(ledger, { id })).forEach(one => all.set(one.id, one));
    }
  }

  // The service knows when the period begins in the ledger's time zone.
  const [ids, ofPeriod] = [[...all.keys()], /** @type {Api.Transaction[]} */ ([])];
  for (let first = 0; first < ids.length; first += MOST_IDS) {
    ofPeriod.push(...await allTransactions(ledger, { ...dates, id: ids.slice(first, first + MOST_IDS), order: 'effective' }));
  }

  return ofPeriod.sort((a, b) => Date.parse(b.effectiveAt ?? '') - Date.parse(a.effectiveAt ?? ''));
}

/** @param {Line[]} lines */
export const totalOf = lines => sum(lines.map(line => line.amount));

/**
 * Amounts are positive on their section's usual side.
 * @param {URLSearchParams} chart
 * @param {string[]} assigned
 * @param {{group: string, opening: bigint, change: bigint}[]} sums Credits less debits.
 */
function sectionsOf(chart, assigned, sums) {
  /** @type {(kind: string, amountOf: (one: typeof sums[number]) => bigint) => Line[]} */
  const section = (kind, amountOf) => chart.getAll(kind).map(groupOf)
    .flatMap(group => sums.filter(one => one.group === group).map(one => ({ group, amount: amountOf(one) })));
  const closing = (/** @type {typeof sums[number]} */ one) => one.opening + one.change;
  const others = sums.filter(one => !assigned.includes(one.group) && closing(one) !== 0n).map(one => ({ ...one, amount: closing(one) }));
  const unnamed = others.length <= MOST_UNNAMED ? others : [{ group: '', amount: totalOf(others) }];
  return {
    income: section('income', one => one.change),
    expenses: section('expenses', one => -one.change),
    assets: section('assets', one => -closing(one)),
    liabilities: section('liabilities', closing),
    equity: section('equity', closing),
    earlier: totalOf(['income', 'expenses'].flatMap(kind => section(kind, one => one.opening))),
    unnamedDebits: unnamed.filter(line => line.amount < 0n).map(line => ({ ...line, amount: -line.amount })),
    unnamedCredits: unnamed.filter(line => line.amount > 0n),
  };
}
