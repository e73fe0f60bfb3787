// @ts-check
// Checks that the parts of a statement belong together, after each was verified by itself (docs/reference/formats.md, "Statement").

import { Kind } from './kinds.js';
import { ProofError } from './text.js';

/** @import { Posting, Proven, StatementSummary } from './types.js' */
/** @import { Expectation } from './expected.js' */

const BOUNDS = [Kind.accountOpened, Kind.balanceStated, Kind.closedBalanceStated];
const POSTINGS = [Kind.posted, Kind.postedAcrossShards, Kind.pendingPosted, Kind.holdCommitted];

/**
 * Takes a statement's parts one by one, and keeps no postings. The order of the postings is strict, so none counts twice. Each lies
 * between the two bounds, and adds at least 1 to a total. So if they add up to the difference of the bounds' totals, none is missing.
 */
export class StatementTie {
  #expected;
  /** @type {Proven | undefined} */
  #first;
  /** @type {Proven | undefined} */
  #previous;
  #parts = 0;
  #sums = { postings: 0, debits: 0n, credits: 0n };

  /** @param {Expectation | null} expected */
  constructor(expected) {
    this.#expected = expected;
  }

  /**
   * Takes any part but the last.
   * @param {Proven} part
   * @returns {Posting | null} Null for the first part.
   */
  add(part) {
    this.#count(part);
    if (this.#first === undefined) {
      this.#start(part);
      return null;
    }

    const posting = this.#postingOf(part, this.#first.entry.id);
    this.#requireOrder(part, this.#first);
    this.#previous = part;
    this.#sums.postings++;
    this.#sums.debits += posting.debits;
    this.#sums.credits += posting.credits;
    return posting;
  }

  /**
   * Takes the last part.
   * @param {Proven} last
   * @returns {StatementSummary}
   */
  finish(last) {
    this.#count(last);
    this.#require(last.entry.kind === Kind.balanceStated || isClosed(last), 'it states no balance, and a statement ends with one.');
    const first = this.#first ?? this.#start(last);
    this.#requireEnd(first, last);
    this.#expected?.checkLast(last);

    // A statement of a closed period has its newest part first.
    const [begin, end] = isClosed(first) ? [last, first] : [first, last];
    const missing = (/** @type {'debits' | 'credits'} */ side) => end.entry[side] - (begin.entry[side] ?? 0n) - this.#sums[side];
    const [debits, credits] = [missing('debits'), missing('credits')];
    if (debits !== 0n || credits !== 0n) {
      throw new ProofError(`The statement is not complete: debits of ${debits} and credits of ${credits} are missing, in minor units.`);
    }

    return { begin, end, opening: balanceOf(begin.entry), closing: balanceOf(end.entry), ...this.#sums };
  }

  /** @param {Proven} part */
  #count({ origin }) {
    this.#parts++;
    const first = this.#first?.origin ?? origin;
    this.#require(origin === first, `it is of ${origin}, and the first part of ${first}.`);
  }

  /** @param {Proven} part */
  #start(part) {
    this.#require(BOUNDS.includes(part.entry.kind), 'it is neither the opening of an account nor a balance.');
    this.#expected?.checkFirst(part);
    this.#first = part;
    return part;
  }

  /**
   * @param {Proven} part
   * @param {Proven} first
   */
  #requireOrder(part, first) {
    const previous = this.#previous;
    if (!isClosed(first)) {
      this.#require(part.index > (previous ?? first).index, 'it does not come after the part before it in the same chain.');
      return;
    }

    const date = dateOf(part);
    this.#require(date < first.entry.before, 'it is effective at or after the end of the period.');
    this.#require(
      previous === undefined || date < dateOf(previous) || (date === dateOf(previous) && part.index < previous.index),
      'it is not older than the posting before it.');
  }

  /**
   * @param {Proven} first
   * @param {Proven} last
   */
  #requireEnd(first, last) {
    this.#require(last.entry.id === first.entry.id, `it is a balance of '${last.entry.id}', and the first part is of '${first.entry.id}'.`);
    if (isClosed(first)) {
      this.#require(isClosed(last) && last.entry.before < first.entry.before, 'it is not the opening balance of the period.');
      this.#require(
        this.#previous === undefined || dateOf(this.#previous) >= last.entry.before,
        'the period begins at a later date than that of the posting before it.');
      return;
    }

    this.#require(!isClosed(last), 'it is the balance of a closed period, and the statement is in recorded order.');

    // A balance alone is both bounds.
    if (this.#parts > 1) {
      this.#requireOrder(last, first);
    }
  }

  /**
   * @param {Proven} part
   * @param {string} account
   * @returns {Posting}
   */
  #postingOf(part, account) {
    const transfers = POSTINGS.includes(part.entry.kind) ? part.entry.transfers : [];
    /** @param {'debit' | 'credit'} side */
    const sum = side => transfers.reduce((total, transfer) => total + (transfer[side] === account ? transfer.amount : 0n), 0n);
    const [debits, credits] = [sum('debit'), sum('credit')];
    this.#require(debits > 0n || credits > 0n, `it posts nothing to the account '${account}'.`);
    return { ...part, debits, credits };
  }

  /**
   * @param {boolean} holds
   * @param {string} message
   */
  #require(holds, message) {
    if (!holds) {
      throw new ProofError(message, this.#parts);
    }
  }
}

/**
 * The balance of an entry's totals, on the account's normal side; zero for the opening of an account.
 * @param {{debits?: bigint, credits?: bigint, normalSide?: string}} totals
 */
export const balanceOf = ({ debits = 0n, credits = 0n, normalSide }) => normalSide === 'debit' ? debits - credits : credits - debits;

/** @param {Proven} part */
const isClosed = ({ entry }) => entry.kind === Kind.closedBalanceStated;

/** @param {Proven} part */
const dateOf = ({ entry }) => entry.effectiveAt ?? entry.timestamp;
