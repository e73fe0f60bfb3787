// @ts-check
// The review of an action that moves money: the ledger executes it as a preview, and the dialog shows the balances that would result.

import { path, Problem, send } from '../api.js';
import { fact, h } from '../dom.js';
import { volatile } from '../draft.js';
import { amount, dayOf, figure, moneyText, period } from '../format.js';
import { named } from '../links.js';
import { accountsOf } from '../lookup.js';
import { lapsesOf, netDebits, paidBy, sidesOf } from '../payment.js';
import { detailOf } from '../refusals.js';
import { table } from '../table.js';

/**
 * A request for items that take effect together. A single item is not atomic, so that it may cross shards.
 * @param {string} ledger
 * @param {object[]} items
 */
export const batch = (ledger, items, atomic = items.length > 1) =>
  ({ method: 'POST', address: path(ledger, 'batches'), body: { items, atomic } });

/**
 * @param {Write} write
 * @returns {Promise<Api.Results['results']>}
 */
export const resultsOf = async ({ method, address, body }) => (await send(method, address, { ...body, preview: true })).results;

/**
 * The same, but an item's refusal is an error.
 * @param {Write} write
 */
export async function preview(write) {
  const results = await resultsOf(write).catch(error => Promise.reject(error instanceof Problem ? reworded(error) : error));
  const { status = 0, problem } = results.find(one => one.problem) ?? {};
  return problem ? Promise.reject(reworded(new Problem(status, problem))) : results;
}

/** @param {Problem} problem */
const reworded = problem => Object.assign(problem, { message: detailOf({ type: problem.type, detail: problem.message }) });

/** @param {unknown} error Null if it says that the items are on several shards; any other is thrown. */
export const unlessApart = error => error instanceof Problem && error.is('batch-apart') ? null : Promise.reject(error);

/**
 * The review of one item.
 * @param {string} ledger
 * @param {string} label
 * @param {object} item
 * @param {Expected} expected
 * @returns {Promise<Review>}
 */
export async function reviewOf(ledger, label, item, expected) {
  const write = batch(ledger, [item]);
  const results = await preview(write);
  const posted = expected.isVoided ? expected.moves.map(one => ({ ...one, amount: '0' })) : expected.moves;
  return {
    label, writes: [write], to: path(ledger, 'transactions', expected.id), expected: [expected],
    shown: [summary(expected), await balances(ledger, posted, results)],
  };
}

/** @param {string} id On a phone, it wraps after a colon and not within a number. */
const wrapping = id => id.split(/(?<=:)/).map(part => [part, h('wbr')]);

/** @param {Move[]} moves */
export const transfers = (moves, title = 'Amount') => table('table', [
  ['Debit', 'name', one => wrapping(one.debit)],
  ['Credit', '', one => [wrapping(one.credit), one.expiresAt && h('span.tag.doubt', `expires ${period(one.expiresAt)}`)]],
  [title, 'number', one => amount(one.amount, one.asset)],
], moves);

/** @param {Expected} expected */
export const summary = ({ moves, isVoided, pending, day = pending?.postAt && dayOf(pending.postAt), reference, metadata = {} }) => [
  transfers(moves, isVoided ? 'Released' : 'Amount'),
  h('dl.facts', fact('Date', day ? period(day) : 'now'), reference && fact('Reference', reference),
    Object.entries(metadata).map(([key, value]) => fact(key, value))),
];

/**
 * The balances after the transfers and their lapses. A preview has only those of one shard. The others are computed from the transfers.
 * @param {string} ledger
 * @param {Move[]} moves
 * @param {Api.Results['results']} results
 */
export async function balances(ledger, moves, results, due = lapsesOf(results)) {
  const now = await accountsOf(ledger, sidesOf(moves));
  // A later item's lapse can credit a giver without listing its balance.
  const previewed = new Map(results.flatMap((result, i) => (result.balances ?? [])
    .map(one => [one.account, { ...one, lapsed: paidBy([one], lapsesOf(results.slice(i + 1))) }])));
  const lines = netDebits(moves).map(({ account, asset, net }) => {
    const [before, after] = [now.get(account), previewed.get(account)];
    /** @type {(minor: string, debit: bigint) => string} */
    const debited = (minor, debit) => String(BigInt(minor) + (before?.normalSide === 'debit' ? debit : -debit));
    const balance = after ? debited(after.balance, after.lapsed) : before && debited(before.balance, net + paidBy([{ account }], due));
    return { account, asset, before, balance, available: after && debited(after.available, after.lapsed) };
  });
  const lapses = due.map(one => h('p', h('strong', moneyText(one.amount, one.asset)),
    ` returns to the grant ${one.transaction}, which has expired. It lapses at once, from ${one.account} to ${one.giver}.`));
  return [lapses, volatile(table('table.stacked', [
    ['Account', 'name', one => named(one.account, one.before?.metadata?.name)],
    ['Balance now', 'number quiet', one => one.before ? figure(one.before.balance, one.asset) : 'new account'],
    ['Balance after', 'number', one => one.balance ? h('strong', amount(one.balance, one.asset)) : '—'],
    ['Available after', 'number quiet', one => one.available ? figure(one.available, one.asset) : '—'],
  ], lines))];
}
