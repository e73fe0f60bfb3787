// @ts-check
// The life of a payment: its reservation, captures and refunds, which all show the same timeline. That of a grant has its expiry.

import { ask, path, withQuery } from './api.js';
import { h } from './dom.js';
import { dateAndTime, moneyText } from './format.js';
import { isExpired } from './grants.js';
import { isRefund, toTransaction } from './links.js';
import { allTransactions, existingAccounts, transactionsOf } from './lookup.js';
import { wasReserved } from './orders.js';
import { isGrant, isLapse, movesOf, payersOf, refundedText, reversed, sum, totalText } from './payment.js';

// The API finds captures only by their reservation's reference. Without one, they are sought in the lists of the paying accounts.
const MOST_PAYERS = 4;
const PAGES = [50, 1000, 1000];

// An order's steps come from one list if they share a reference, and otherwise one by one.
const MOST_LISTED_STEPS = 1000;
const MOST_FOLLOWED_STEPS = 50;

// It sorts after every timestamp.
const AHEAD = 'ahead';

/** @typedef {{recorded: string, at?: string | null, title: string, amount?: string, id?: string, note?: Child}} Step */

/**
 * @param {Page} page
 * @param {Api.Transaction} shown
 * @param {Api.Transaction[]} order The result of {@link orderOf}.
 */
export async function timeline(page, shown, order) {
  const { name: ledger } = page.ledger;
  const { captures, isComplete } = await capturesOf(page, order.filter(wasReserved));
  const paid = [...order, ...captures];
  const reversals = await reversalsOf(ledger, paid);
  const corrections = await Promise.all(
    reversals.filter(one => !isRefund(one.id)).map(one => allTransactions(ledger, { 'metadata.corrects': one.reverses })));
  const byId = new Map([...paid, ...reversals].map(one => [one.id, one]));
  /** @type {Step[]} */
  const steps = [
    ...orderSteps(order, captures, isComplete),
    ...(await Promise.all(order.filter(isGrant).map(one => grantSteps(page, one)))).flat(),
    ...reversals.map(one => reversalStep(one, byId)),
    ...corrections.flat().map(one => stepOf(one, 'Corrected')),
  ];
  steps.sort((one, other) => Number(one.recorded > other.recorded) - Number(one.recorded < other.recorded));

  const posted = paid.filter(one => one.status === 'posted').flatMap(movesOf);
  const refunds = reversals.filter(one => isRefund(one.id) && paid.some(({ id }) => id === one.reverses));
  return [
    h('ol.timeline', { 'aria-label': 'Timeline' }, steps.map(({ recorded, at, title, amount, id, note }) => h('li',
      { class: recorded === AHEAD && 'ahead', 'aria-current': steps.length > 1 && id === shown.id && 'step' },
      h('strong', title), h('span.number', amount), h('span.quiet', at && dateAndTime(at)),
      h('span.about', id && id !== shown.id && toTransaction(ledger, id), note && [' ', h('bdi.quiet', note)])))),
    isComplete && refunds.length > 0 && refunds.length === reversals.length
      && h('p', `Refunded ${refundedText(posted, refunds.flatMap(movesOf))} of ${totalText(posted)}.`),
    order.length > MOST_LISTED_STEPS && h('p.quiet', 'This order has more steps than a timeline shows.'),
    !isComplete && h('p.quiet', 'Captures may be missing here: there are too many newer transactions to search.'),
  ];
}

/**
 * The steps of an order, without its refunds. A replacement is one step, and not an end and a beginning.
 * @param {Api.Transaction[]} order
 * @param {Api.Transaction[]} captures
 * @param {boolean} isComplete False if captures may be missing, so that no rest is known.
 * @returns {Step[]}
 */
function orderSteps(order, captures, isComplete) {
  const own = order.map(one => captures.filter(part => part.partOf === one.id));
  const rests = order.map((one, i) => isComplete && wasReserved(one) ? restOf(one, own[i]) : null);
  return order.flatMap((one, i) => [
    i === 0 ? beginningOf(one) : changeOf(order[i - 1], rests[i - 1], one, own.slice(0, i).some(some => some.length > 0)),
    ...own[i].map(part => stepOf(part, 'Captured')),
    ...wasReserved(one) && i === order.length - 1 ? endOf(one, rests[i]) : [],
  ]);
}

/** @type {(first: Api.Transaction) => Step} */
const beginningOf = first => wasReserved(first)
  ? { recorded: first.timestamp, at: first.timestamp, title: 'Reserved', id: first.id, amount: totalText(reservedBy(first)) }
  : stepOf(first, isLapse(first) ? 'Credit expired' : isGrant(first) ? 'Credit granted' : 'Posted');

/**
 * @param {Api.Transaction} before
 * @param {Move[] | null} rest The part of `before` that was still reserved.
 * @param {Api.Transaction} after
 * @param {boolean} followsCaptures Then the amount is not that of the whole order.
 * @returns {Step}
 */
function changeOf(before, rest, after, followsCaptures) {
  const step = beginningOf(after);
  if (!wasReserved(after)) {
    return { ...step, note: rest && `instead of the ${totalText(rest)} reserved` };
  }

  const verb = rest ? verbOf(before, rest, after) : 'Changed to';
  return { ...step, title: followsCaptures ? `Rest ${verb.toLowerCase()}` : verb };
}

/** @type {(before: Api.Transaction, rest: Move[], after: Api.Transaction) => string} */
function verbOf(before, rest, after) {
  const [old, now] = [rest, reservedBy(after)].map(payersOf);
  if (new Set([...old, ...now].map(one => one.asset)).size > 1) {
    return 'Changed to';
  }

  const rise = sum(now.map(one => one.net)) - sum(old.map(one => one.net));
  if (rise !== 0n) {
    return rise > 0n ? 'Raised to' : 'Lowered to';
  }

  const [from, to] = [before, after].map(({ postAt, expiresAt }) => postAt ?? expiresAt ?? AHEAD);
  const hasSameAccounts = payersOf([...rest, ...reversed(reservedBy(after))]).length === 0;
  return hasSameAccounts && to > from ? 'Prolonged' : 'Changed to';
}

/**
 * The order that a transaction belongs to, or that it captures or refunds: a transaction with its predecessors and successors, oldest
 * first. Only a shared reference leads to a predecessor.
 * @param {Page} page
 * @param {Api.Transaction} shown
 */
export async function orderOf(page, shown) {
  const { ledger: { name: ledger }, signal } = page;
  const first = (await lineageOf(page, shown)).at(-1) ?? shown;
  const voided = withQuery(path(ledger, 'transactions'), { reference: first.reference, status: 'voided', limit: MOST_LISTED_STEPS });
  /** @type {Api.Transaction[]} */
  const newestFirst = first.reference ? (await ask(voided, signal)).transactions : [];
  const order = [first];
  for (const earlier of newestFirst) {
    if (earlier.resolution?.replacedBy === order[0].id) {
      order.unshift(earlier);
    }
  }

  // A service that lies could name a cycle, so each listed step is taken once.
  const listed = new Map(newestFirst.map(one => [one.id, one]));
  for (let id, followed = 0; (id = order.at(-1)?.resolution?.replacedBy) && followed < MOST_FOLLOWED_STEPS; listed.delete(id)) {
    followed += listed.has(id) ? 0 : 1;
    order.push(listed.get(id) ?? await ask(path(ledger, 'transactions', id), signal));
  }

  return order;
}

/** @param {Api.Transaction} transaction */
const reservedBy = transaction => movesOf({ ...transaction, resolution: null });

/** @type {(transaction: Api.Transaction, title: string) => Step} */
const stepOf = (one, title) =>
  ({ recorded: one.timestamp, at: one.effectiveAt ?? one.timestamp, title, id: one.id, amount: totalText(movesOf(one)) });

/**
 * The reversal of a refund undoes it, and the reversal of that refunds again.
 * @param {Api.Transaction} reversal
 * @param {Map<string, Api.Transaction>} byId
 * @returns {Step}
 */
function reversalStep(reversal, byId) {
  const original = byId.get(reversal.reverses ?? '') ?? reversal;
  let depth = 0;
  for (let one = original; one.reverses && depth < byId.size; one = byId.get(one.reverses) ?? one) {
    depth++;
  }

  const isUndoing = depth % 2 === 1;
  const title = isUndoing && isRefund(original.id) ? 'Refund undone' : !isUndoing && isRefund(reversal.id) ? 'Refunded' : 'Reversed';
  return {
    ...stepOf(reversal, reversal.status === 'posted' ? title : `Refund ${reversal.status}`),
    amount: refundedText(movesOf(original), movesOf(reversal)), note: reversal.metadata?.reason,
  };
}

/** @param {Api.Transaction} reservation The transfers that it has posted under its own id. */
const postedBy = reservation => reservation.status === 'posted' ? movesOf(reservation).filter(one => one.amount !== '0') : [];

/** @type {(reservation: Api.Transaction, captures: Api.Transaction[]) => Move[]} The part that was not posted. */
const restOf = (reservation, captures) =>
  [...reservedBy(reservation), ...reversed([...captures.flatMap(movesOf), ...postedBy(reservation)])];

/**
 * How a reservation has ended, or will.
 * @param {Api.Transaction} reservation
 * @param {Move[] | null} rest Null if it is not known.
 * @returns {Step[]}
 */
function endOf(reservation, rest) {
  const { resolution, status, expiresAt, postAt, effectiveAt } = reservation;
  const last = postedBy(reservation);
  const amount = rest ? totalText(rest) : undefined;
  if (resolution === null) {
    const title = postAt ? 'Will be posted' : expiresAt ? 'Will expire' : 'Still reserved';
    return [{ recorded: AHEAD, at: postAt ?? expiresAt, title, amount }];
  }

  const ended = { recorded: resolution.timestamp, at: resolution.timestamp };
  if (resolution.replacedBy) {
    return [{ ...ended, title: 'Replaced', amount, note: `by ${resolution.replacedBy}` }];
  }

  return status !== 'posted' ? [{ ...ended, title: status === 'voided' ? 'Voided' : 'Expired', amount }] : [
    ...last.length > 0 ? [{ ...ended, at: effectiveAt, title: 'Captured', amount: totalText(last) }] : [],
    ...rest && payersOf(rest).length > 0 ? [{ ...ended, title: 'Released', amount }] : [],
  ];
}

/**
 * The lapses of the grants that a transaction gave, and the present expiry of their rest. The transaction has only the original one.
 * @param {Page} page
 * @param {Api.Transaction} gift
 * @returns {Promise<Step[]>}
 */
async function grantSteps({ ledger }, { id, transfers, grantChanges }) {
  const holders = (grantChanges ?? []).filter(one => one.kind === 'given').map(one => transfers[one.transfer].credit);
  const [accounts, listed] =
    await Promise.all([existingAccounts(ledger, holders), allTransactions(ledger.name, { reference: `lapse of ${id}` })]);
  const lapses = listed.filter(isLapse).map(one => {
    const isEarly = one.grantChanges?.some(change => one.timestamp < change.expiresAt);
    return { ...stepOf(one, isEarly ? 'Credit ended early' : 'Credit expired'), note: one.transfers[0].debit };
  });
  const rests = [...accounts.values()].flatMap(({ id: holder, asset, grants }) => (grants ?? []).filter(one => one.transaction === id)
    .map(one => ({
      recorded: AHEAD, at: one.expiresAt, title: isExpired(one) ? 'Has expired' : 'Will expire', amount: moneyText(one.left, asset),
      note: one.reserved === '0' ? holder : `${holder}, with another ${moneyText(one.reserved, asset)} reserved`,
    })));
  return lapses.length + rests.length > 0 ? [...lapses, ...rests] : [{ recorded: AHEAD, title: 'Nothing is left' }];
}

/**
 * A transaction, then the one that it reverses or captures, and so on.
 * @param {Page} page
 * @param {Api.Transaction} shown
 */
export async function lineageOf({ ledger, signal }, shown) {
  const all = [shown];

  // A service that lies could name a cycle.
  const seen = new Set([shown.id]);
  for (let id; (id = all[0].reverses ?? all[0].partOf) && !seen.has(id); seen.add(id)) {
    all.unshift(await ask(path(ledger.name, 'transactions', id), signal));
  }

  return all.reverse();
}

/**
 * The captures of an order's reservations, oldest first.
 * @param {Page} page
 * @param {Api.Transaction[]} reservations Oldest first.
 */
async function capturesOf({ ledger, signal }, reservations) {
  const ids = new Set(reservations.map(one => one.id));
  /** @type {Map<string, Api.Transaction>} */
  const found = new Map();

  /** @type {(filter: Query) => Promise<boolean>} True if the list was read back to the first reservation. */
  async function search(filter) {
    let cursor = null;
    for (const limit of PAGES) {
      /** @type {Api.TransactionList} */
      const { transactions, next } = await ask(withQuery(path(ledger.name, 'transactions'), { ...filter, limit, cursor }), signal);
      transactions.filter(one => ids.has(one.partOf ?? '')).forEach(one => found.set(one.id, one));
      if (next === null || transactions.some(one => one.timestamp < reservations[0].timestamp)) {
        return true;
      }

      cursor = next;
    }

    return false;
  }

  const references = new Set(reservations.flatMap(one => one.reference || []));
  const payers = new Set(reservations.flatMap(one => one.reference ? [] : one.transfers.map(transfer => transfer.debit)));
  const filters = [...[...references].map(originalReference => ({ originalReference })), ...[...payers].map(account => ({ account }))];
  const ends = await Promise.all(filters.slice(0, MOST_PAYERS).map(search));
  return { captures: [...found.values()].reverse(), isComplete: filters.length <= MOST_PAYERS && ends.every(Boolean) };
}

/**
 * The reversals of some transactions, and their reversals in turn.
 * @param {string} ledger
 * @param {Api.Transaction[]} originals
 */
async function reversalsOf(ledger, originals) {
  /** @type {Map<string, Api.Transaction>} */
  const all = new Map();
  for (let newest = originals; newest.length > 0;) {
    const ids = newest.flatMap(one => one.reversals).filter(id => !all.has(id));
    const found = await transactionsOf(ledger, ids);
    newest = ids.flatMap(id => found.get(id) ?? []);
    newest.forEach(one => all.set(one.id, one));
  }

  return [...all.values()];
}
