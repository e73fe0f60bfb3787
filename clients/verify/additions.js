// @ts-check
// Reads the optional fields of an entry (docs/reference/formats.md, "Additions").

import { require, within } from './input.js';
import { CREATIONS, Kind, RESERVATIONS } from './kinds.js';

/** @import { Input } from './input.js' */
/** @import { Fields, GrantChange } from './types.js' */

const SECOND_BYTE_FOLLOWS = 128;

/** @type {GrantChange['kind'][]} */
const GRANT_CHANGES = ['given', 'drawn', 'returned', 'lapsed'];

const DATED = [Kind.posted, Kind.pendingPosted, Kind.postedAcrossShards, Kind.holdCommitted];
const PARTS = [Kind.posted, Kind.pendingPosted, Kind.pendingVoided, Kind.pendingExpired, Kind.holdCommitted, Kind.pendingReplaced];

/** @type {{bit: number, name: string, kinds: number[], read: (input: Input, entry: Fields) => unknown}[]} */
const ADDITIONS = [
  { bit: 1, name: 'effectiveAt', kinds: DATED, read: input => input.time() },
  { bit: 2, name: 'formulas', kinds: CREATIONS, read: formulas },
  { bit: 4, name: 'refund', kinds: CREATIONS, read: refund },
  { bit: 8, name: 'capture', kinds: PARTS, read: capture },
  { bit: 16, name: 'isPastOverdraft', kinds: [...CREATIONS, Kind.prepared], read: () => true },
  { bit: 32, name: 'timeZone', kinds: [Kind.ledgerCreated], read: timeZone },
  { bit: 64, name: 'together', kinds: [Kind.shardOpened, Kind.ledgerCreated], read: input => within(input.u8(), 1, 1, 'together') },
  { bit: 256, name: 'reverses', kinds: RESERVATIONS, read: input => input.id() },
  { bit: 512, name: 'pendingRefunds', kinds: CREATIONS, read: pendingRefunds },
  { bit: 1024, name: 'members', kinds: [Kind.ledgerCreated], read: input => input.bytes(32) },
  { bit: 2048, name: 'bounds', kinds: CREATIONS, read: bounds },
  { bit: 4096, name: 'total', kinds: CREATIONS, read: input => input.amount() },
  { bit: 8192, name: 'postAt', kinds: RESERVATIONS, read: input => input.time() },
  { bit: 16384, name: 'grantChanges', kinds: [...CREATIONS, Kind.pendingPosted], read: grantChanges },
  { bit: 32768, name: 'marksEventIds', kinds: [Kind.ledgerCreated], read: () => true },
];

/**
 * Reads the additions of an entry of version 2 into it.
 * @type {(input: Input, entry: Fields) => void}
 */
export function readAdditions(input, entry) {
  const bits = readBits(input);
  const present = ADDITIONS.filter(({ bit }) => bits & bit);
  require(present.length > 0, 'it has version 2, but no additions');
  for (const { bit, name, kinds, read } of present) {
    require(kinds.includes(entry.kind), `its kind cannot have the addition ${bit}`);
    Object.assign(entry, { [name]: read(input, entry) });
  }
}

/** @param {Input} input */
function readBits(input) {
  const first = input.u8();
  if (first < SECOND_BYTE_FOLLOWS) {
    return first;
  }

  const second = input.u8();
  require(second > 0, 'its second byte of additions is 0');
  return second * 256 + first - SECOND_BYTE_FOLLOWS;
}

/** @param {Input} input */
function formulas(input) {
  return Array.from({ length: input.u16() }, () => ({
    transfer: input.u16(), share: input.u64(), parts: input.u64(), of: input.id(), atMost: input.flag() ? input.amount() : null,
  }));
}

/** @param {Input} input */
function refund(input) {
  const original = input.transfers();
  const amounts = original.map(() => [input.amount(), input.amount()]);
  require(amounts.every(([before, now], i) => before + now <= original[i].amount), 'it refunds more than its original posted');
  require(amounts.some(([, now]) => now > 0n), 'it refunds nothing');
  return { original, amounts, previous: input.optionalPosition() };
}

/** @param {Input} input */
function capture(input) {
  return { reservation: input.id(), isLast: input.flag(), previous: input.optionalPosition() };
}

/** @param {Input} input */
function timeZone(input) {
  const name = input.str8();
  require(/^[A-Za-z][\w/+-]{0,63}$/.test(name), 'a text is not the name of a time zone');
  return name;
}

/** @param {Input} input */
function pendingRefunds(input) {
  return Array.from({ length: within(input.u8(), 1, 100, 'the number of reserved refunds') }, () => input.id());
}

/** @type {(input: Input, entry: Fields) => Fields['bounds']} */
function bounds(input, { transfers }) {
  const all = Array.from({ length: within(input.u8(), 1, 16, 'the number of bounds') }, () => bound(input));
  const accounts = new Set(transfers.flatMap(({ debit, credit }) => [debit, credit]));
  require(all.every(({ account }) => accounts.has(account)), 'a bound is for no account of the transaction');
  require(new Set(all.map(({ account }) => account)).size === all.length, 'an account has two bounds');
  return all;
}

/** @param {Input} input */
function bound(input) {
  const account = input.id();
  const ends = within(input.u8(), 1, 3, 'the kind of a bound');
  const atLeast = ends & 1 ? input.amount() : null;
  const atMost = ends & 2 ? input.amount() : null;
  require(atLeast === null || atMost === null || atLeast <= atMost, 'a bound is empty');
  return { account, atLeast, atMost };
}

/** @type {(input: Input, entry: Fields) => GrantChange[]} */
function grantChanges(input, entry) {
  const changes = Array.from({ length: input.u16() }, () => ({
    transfer: input.u16(), kind: GRANT_CHANGES[input.u8()], transaction: input.id(), expiresAt: input.time(), giver: input.id(),
    amount: input.amount(),
  }));
  const fit = changes.every(({ transfer, kind, amount }, i) =>
    kind !== undefined && amount > 0n && transfer < entry.transfers.length && (i === 0 || changes[i - 1].transfer <= transfer));
  require(changes.length > 0 && fit, 'its changes of grants are malformed');
  return changes;
}
