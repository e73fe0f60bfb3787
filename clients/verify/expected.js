// @ts-check
// The ledger, the account and the period that the verifier of a statement expects.

import { Kind } from './kinds.js';
import { ProofError } from './text.js';

/** @import { ExpectedStatement, Proven } from './types.js' */

const FIELDS = ['ledger', 'account', 'period', 'timeZone', 'from', 'to'];
const PERIOD = /^(\d{4})(?:-Q([1-4])|-(0[1-9]|1[0-2])(?:-(\d\d))?)?$/;

/** Refuses a valid statement of another ledger, account or period. */
export class Expectation {
  #expected;
  #period;

  /**
   * @param {ExpectedStatement} expected
   * @throws {TypeError | RangeError} It is incomplete or malformed.
   */
  constructor(expected) {
    const { ledger, account, period, timeZone, from, to } = expected ?? {};
    const isOneKind = period === undefined ? timeZone === undefined : timeZone !== undefined && (from ?? to) === undefined;
    if (!ledger || !account || !isOneKind || Object.keys(expected).some(name => !FIELDS.includes(name))) {
      throw new TypeError('Expect a statement as { ledger, account, period, timeZone }, or as { ledger, account, from, to }.');
    }

    this.#expected = expected;
    this.#period = period === undefined ? null : { ...daysOf(period), dayAt: calendarOf(timeZone) };
  }

  /** @param {Proven} first */
  checkFirst({ entry, origin, index }) {
    const { ledger, account, from = 0 } = this.#expected;

    // One key may sign for many ledgers.
    require(origin.split('/').at(-2) === ledger, `is of ${origin}, not of the ledger '${ledger}'`);
    require(entry.id === account, `is of the account '${entry.id}', not of '${account}'`);
    const isClosed = entry.kind === Kind.closedBalanceStated;
    if (this.#period !== null) {
      require(isClosed, 'is in recorded order, not of a closed period');
      this.#requireMidnight('ends', entry.before, this.#period.next, this.#period.dayAt);
      return;
    }

    const isFromOpening = BigInt(from) === 0n;
    require(!isClosed, 'is of a closed period, not in recorded order');
    require(
      isFromOpening ? entry.kind === Kind.accountOpened : index === BigInt(from),
      `begins at entry ${index}, not at ${isFromOpening ? 'the account\'s opening' : `entry ${from}`}`);
  }

  /** @param {Proven} last */
  checkLast({ entry, index }) {
    const { to } = this.#expected;
    if (this.#period !== null) {
      this.#requireMidnight('begins', entry.before, this.#period.first, this.#period.dayAt);
    } else if (to !== undefined) {
      require(index === BigInt(to), `ends at entry ${index}, not at entry ${to}`);
    }
  }

  /**
   * @param {string} verb
   * @param {bigint} time
   * @param {number} day
   * @param {(time: bigint) => number} dayAt
   */
  #requireMidnight(verb, time, day, dayAt) {
    const { period, timeZone } = this.#expected;
    require(
      dayAt(time - 1n) < day && dayAt(time) >= day,
      `${verb} at ${dateAt(time).toISOString()}, and ${period} does not in the time zone ${timeZone}`);
  }
}

// A period's first day, and the day after its last. A day is the number that Date.UTC gives for it.
/** @param {string} period */
function daysOf(period) {
  const [, year, quarter, month, day] = PERIOD.exec(period) ?? [];
  const firstMonth = quarter ? 3 * (Number(quarter) - 1) : Number(month ?? 1) - 1;
  const first = Date.UTC(Number(year), firstMonth, Number(day ?? 1));
  if (new Date(first).getUTCMonth() !== firstMonth) {
    throw new RangeError(`'${period}' is not a period, such as 2026-11-30, 2026-11, 2026-Q4 or 2026.`);
  }

  const months = month ? 1 : quarter ? 3 : 12;
  return { first, next: day ? Date.UTC(Number(year), firstMonth, Number(day) + 1) : Date.UTC(Number(year), firstMonth + months) };
}

/** @type {(timeZone?: string) => (time: bigint) => number} */
function calendarOf(timeZone) {
  const format = new Intl.DateTimeFormat('en-US', { timeZone, year: 'numeric', month: 'numeric', day: 'numeric' });
  return time => {
    const { year, month, day } = Object.fromEntries(format.formatToParts(dateAt(time)).map(({ type, value }) => [type, Number(value)]));
    return Date.UTC(year, month - 1, day);
  };
}

/** @param {bigint} time */
const dateAt = time => new Date(Math.floor(Number(time) / 1000));

/** @type {(holds: boolean, predicate: string) => void} */
function require(holds, predicate) {
  if (!holds) {
    throw new ProofError(`The statement ${predicate}.`);
  }
}
