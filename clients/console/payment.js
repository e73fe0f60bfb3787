// @ts-check
// The sums and texts of a payment.

import { h } from './dom.js';
import { amount, moneyText } from './format.js';

/** @param {(string | bigint)[]} amounts */
export const sum = amounts => amounts.map(BigInt).reduce((total, one) => total + one, 0n);

/**
 * The transfers that a transaction has posted, or else those that it reserved.
 * @param {Api.Transaction} transaction
 * @returns {Move[]}
 */
export const movesOf = ({ transfers, resolution, assets }) =>
  (resolution?.transfers.length ? resolution.transfers : transfers).map((one, i) => ({ ...one, asset: assets?.[i] ?? 'minor units' }));

/** @param {Api.Transaction} transaction */
export const wasReserved = ({ status, resolution }) => status === 'pending' || resolution !== null;

/** @param {Api.Transaction} transaction True for a scheduled one that is still pending after its date. */
export const isOverdue = ({ status, postAt }) => status === 'pending' && Date.parse(postAt ?? '') <= Date.now();

/** @param {Api.Transaction} transaction */
export const reservedBy = transaction => movesOf({ ...transaction, resolution: null });

/** @param {Api.Transaction} transaction The amounts that its captures have left. It has none once it has ended. */
export const remainingOf = transaction => transaction.status !== 'pending' ? []
  : movesOf(transaction).map((one, i) => ({ ...one, amount: transaction.remaining?.[i] ?? one.amount }));

/** @typedef {Pick<Api.Transaction, 'grantChanges'>} Changing */

/** @param {Changing} transaction */
export const isGrant = ({ grantChanges }) => grantChanges?.some(one => one.kind === 'given') ?? false;

export const USUAL_GIVERS = ['goodwill', 'expenses:goodwill', 'promotions', 'expenses:promotions', 'marketing', 'expenses:marketing'];

/** The ending of the ids of *Give credit*. Without it, permanent credit looks like any payment. */
export const CREDIT_ENDING = '/credit';

/** @param {Changing} transaction Its id does not tell, since a caller may choose any id. */
export const isLapse = ({ grantChanges }) => grantChanges?.some(one => one.kind === 'lapsed') ?? false;

/** @param {Move[]} moves */
export const reversed = moves => moves.filter(one => one.amount !== '0').map(one => ({ ...one, debit: one.credit, credit: one.debit }));

/** @param {Move[]} moves Their sum for each pair of accounts, if it is above zero. An amount may be negative. */
export const byPair = moves => [...Map.groupBy(moves, one => `${one.debit} ${one.credit}`).values()]
  .map(all => ({ ...all[0], amount: String(sum(all.map(one => one.amount))) })).filter(one => BigInt(one.amount) > 0n);

/** @param {Api.Transfer[]} transfers */
export const sidesOf = transfers => transfers.flatMap(({ debit, credit }) => [debit, credit]);

/**
 * Each account's debits less its credits.
 * @param {Move[]} moves
 */
export function netDebits(moves) {
  const sides = moves.flatMap(({ debit, credit, amount: minor, asset }) =>
    [{ account: debit, asset, net: BigInt(minor) }, { account: credit, asset, net: -BigInt(minor) }]);
  return [...Map.groupBy(sides, side => side.account).values()].map(all => ({ ...all[0], net: sum(all.map(side => side.net)) }));
}

/**
 * The total of each asset: the sum of the net debits above zero. Money that passes through an account counts once.
 * @param {Move[]} moves
 */
export const totalsOf = moves => [...Map.groupBy(netDebits(moves), one => one.asset)]
  .map(([asset, all]) => ({ asset, minor: sum(all.map(one => one.net).filter(net => net > 0n)) }));

/** @param {Move[]} moves */
export const totalText = moves => totalsOf(moves).map(({ minor, asset }) => moneyText(minor, asset)).join(' and ');

/** @param {Move[]} moves The accounts that pay: those with a net debit. */
export const payersOf = moves => netDebits(moves).filter(one => one.net > 0n);

/** @type {(payers: {account: string}[], moves: Move[]) => bigint} The net debit of some accounts of one asset. */
export const paidBy = (payers, moves) =>
  sum(netDebits(moves).filter(one => payers.some(payer => payer.account === one.account)).map(one => one.net));

/**
 * The amount that refunds give back to a payment's payers. A fee that returns to the seller is no part of it.
 * @param {Move[]} original
 * @param {Move[]} refunds
 */
export const refundedText = (original, refunds) => [...Map.groupBy(payersOf(original), one => one.asset)]
  .map(([asset, payers]) => moneyText(-paidBy(payers, refunds), asset)).join(' and ') || totalText(refunds);

/** @param {Move[]} moves */
export const totals = moves => totalsOf(moves).map(({ minor, asset }) => h('span.total', amount(minor, asset)));

/** @param {Api.Transaction} transaction A reservation that posted nothing itself shows its reserved total, and says so. */
export function total(transaction) {
  const moves = transaction.status === 'pending' ? remainingOf(transaction) : movesOf(transaction);
  if (transaction.resolution === null || moves.some(one => one.amount !== '0')) {
    return totals(moves);
  }

  return [totals(reservedBy(transaction)), ' ', h('span.unit', 'reserved')];
}

/**
 * The pairs of metadata without those that importing and reconciling add.
 * @param {Record<string, string> | null | undefined} metadata
 */
export const ownPairs = metadata => Object.entries(metadata ?? {}).filter(([key]) => !/^(import|reconciled)(:|$)/.test(key));

/** @param {{reference?: string | null, originalReference?: string | null, metadata?: Record<string, string> | null}} transaction */
export const textOf = ({ reference, originalReference, metadata }) =>
  [reference || originalReference, ...ownPairs(metadata).map(([, value]) => value)].filter(Boolean).join(' · ');

/**
 * The transfers that follow previewed items at once, since they return amounts to expired grants.
 * @param {Api.Results['results']} results
 */
export const lapsesOf = results => results.flatMap(result => result.lapses ?? [])
  .map(lapse => ({ ...lapse, debit: lapse.account, credit: lapse.giver }));

/**
 * The account whose statement brought an imported transaction; undefined if its id does not tell. Suggested ids begin with that account,
 * without the currency that a file of several currencies adds to it.
 * @param {Pick<Api.Transaction, 'id' | 'transfers'>} line
 */
export const statementAccount = ({ id, transfers }) => sidesOf(transfers)
  .flatMap(account => account.split(':').map((_, i, parts) => parts.slice(0, i + 1).join(':')))
  .filter(name => id.startsWith(`${name}:`)).sort((one, other) => other.length - one.length).at(0);
