// @ts-check
// Checks that the amounts and additions of a new transaction fit each other (docs/reference/formats.md, "Additions").

import { areRising, require } from './input.js';
import { RESERVATIONS } from './kinds.js';

/** @import { Fields, Formula } from './types.js' */

/** @param {Fields} entry An entry of kind 3, 4, 9 or 10. */
export function checkTransaction(entry) {
  checkAmounts(entry);
  if (entry.total !== undefined) {
    checkTotal(entry);
  } else if (entry.formulas) {
    checkFormulas(entry, entry.formulas);
  }

  require(entry.refund !== undefined || entry.pendingRefunds === undefined, 'it names reserved refunds, but is no refund in part');
  if (entry.reverses || entry.capture) {
    const hasTerms = entry.bounds !== undefined || entry.total !== undefined || entry.postAt !== undefined;
    require(!hasTerms, 'a refund or a part of a reservation has bounds, a total or a date to post at');
  }

  if (RESERVATIONS.includes(entry.kind)) {
    checkReservation(entry);
  }
}

// A part of a reservation lists every transfer of the reservation, and a computed amount may come to 0.
/** @param {Fields} entry */
function checkAmounts({ transfers, capture, formulas }) {
  const moving = transfers.filter(({ amount }) => amount > 0n).length;
  require(moving > 0, 'it moves nothing');
  require(moving === transfers.length || capture !== undefined || formulas !== undefined, 'a transfer moves nothing');
}

/** @param {Fields} entry */
function checkTotal({ transfers, formulas = [], total }) {
  require(transfers.reduce((sum, { amount }) => sum + amount, 0n) === total, 'its transfers do not come to its total');
  require(transfers.length > 1 && formulas.length === transfers.length - 1, 'a total needs a formula for each transfer but the last');
  const emptyTheirAccounts = formulas.every(({ transfer, share, parts, of, atMost }, i) =>
    transfer === i && share === 1n && parts === 1n && of === transfers[i].debit && atMost === null);
  require(emptyTheirAccounts, 'its formulas are not those of a total');
}

/** @type {(entry: Fields, formulas: Formula[]) => void} */
function checkFormulas({ transfers }, formulas) {
  const computed = formulas.map(({ transfer }) => transfer);
  require(computed.length > 0 && areRising(computed), 'its formulas are none, or out of order');
  require(computed.every(number => number < transfers.length), 'a formula is of no transfer');
  require(transfers.every(({ amount }, i) => amount > 0n || computed.includes(i)), 'a transfer has neither an amount nor a formula');
  require(formulas.every(({ share, parts }) => share > 0n && parts > 0n && gcd(share, parts) === 1n), 'a share is not in lowest terms');
}

/** @param {Fields} entry */
function checkReservation({ refund, reverses, formulas, total, postAt, expiry }) {
  require((refund === undefined) === (reverses === undefined), 'a reserved refund needs both its original and its running totals');
  require(formulas === undefined || total !== undefined, 'a reservation has formulas only with a total');
  require(postAt === undefined || (postAt > 0n && expiry === 0n), 'its date to post at is 0, or comes with an expiry');
}

/** @type {(a: bigint, b: bigint) => bigint} */
const gcd = (a, b) => b === 0n ? a : gcd(b, a % b);
