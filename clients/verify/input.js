// @ts-check
// Reads the primitives of entries (docs/reference/formats.md, "Primitives"). Each value has one encoding, and any other is refused.

import { ProofError } from './text.js';

/** @import { Bytes, Transfer } from './types.js' */

export const MAX_SHARDS = 256;
export const MAX_TRANSFERS = 1000;

/** @param {string} text The id of an account or a transaction. */
export const isId = text => /^[\w:./-]{1,128}$/.test(text);

/** @param {string} text */
export const isAsset = text => /^[A-Z][A-Z0-9]{0,11}\/([12]?[0-9]|3[0-8])$/.test(text);

/** @param {string} text */
export const isOrigin = text => /^[^\p{White_Space}\p{Cc}+]+$/u.test(text) && new TextEncoder().encode(text).length <= 255;

/** @type {(text: string, limit: bigint) => boolean} */
export const isNumberBelow = (text, limit) => /^(0|[1-9][0-9]*)$/.test(text) && BigInt(text) < limit;

/** @type {(condition: boolean, otherwise: string) => void} */
export function require(condition, otherwise) {
  if (!condition) {
    throw new ProofError(`its proof is valid, but its content is not an entry: ${otherwise}.`);
  }
}

/** @param {number[]} numbers */
export const areRising = numbers => numbers.every((number, i) => i === 0 || numbers[i - 1] < number);

/** Reads bytes in their order. */
export class Input {
  #bytes;
  #at = 0;

  /** @param {Bytes} bytes */
  constructor(bytes) {
    this.#bytes = bytes;
  }

  /** @param {number} count */
  bytes(count) {
    const read = this.#bytes.slice(this.#at, this.#at + count);
    this.#at += count;
    require(read.length === count, 'it ends too early');
    return read;
  }

  end() {
    require(this.#at === this.#bytes.length, 'bytes follow its end');
  }

  u8() {
    return Number(this.#number(1));
  }

  u16() {
    return Number(this.#number(2));
  }

  u32() {
    return Number(this.#number(4));
  }

  u64() {
    return this.#number(8);
  }

  flag() {
    return within(this.u8(), 0, 1, 'a flag') === 1;
  }

  /** An attempt, a revision or a step. */
  ordinal() {
    return within(this.u32(), 1, 2 ** 31 - 1, 'an attempt, a revision or a step');
  }

  shard() {
    return within(this.u32(), 0, MAX_SHARDS - 1, 'a shard');
  }

  shardCount() {
    return within(this.u32(), 1, MAX_SHARDS, 'a number of shards');
  }

  amount() {
    const size = this.u8();
    require(size === 0 || (size <= 16 && this.#bytes[this.#at] !== 0), 'an amount has a leading zero, or more than 16 bytes');
    return this.#number(size);
  }

  time() {
    const time = this.u64();
    require(time < 2n ** 53n, 'a time is out of range');
    return time;
  }

  id() {
    const id = this.str8();
    require(isId(id), 'a name is not an id');
    return id;
  }

  /** An id, or the empty text for none. */
  optionalId() {
    const id = this.str8();
    require(id === '' || isId(id), 'a name is not an id');
    return id;
  }

  asset() {
    const asset = this.str8();
    require(isAsset(asset), 'a text is not an asset');
    return asset;
  }

  ledger() {
    const name = this.str8();
    require(/^[a-z0-9][a-z0-9-]{0,62}$/.test(name), 'a name is not that of a ledger');
    return name;
  }

  origin() {
    const origin = this.str8();
    require(isOrigin(origin), 'a text is not an origin');
    return origin;
  }

  reference() {
    const bytes = this.bytes(this.u16());
    require(bytes.length <= 256 && bytes.every(byte => byte >= 0x20 && byte !== 0x7f), 'a text cannot be a reference');
    return textOf(bytes);
  }

  str8() {
    return textOf(this.bytes(this.u8()));
  }

  str16() {
    return textOf(this.bytes(this.u16()));
  }

  side() {
    return this.flag() ? 'debit' : 'credit';
  }

  overdraft() {
    return this.flag() ? null : this.amount();
  }

  commitment() {
    return this.flag() ? this.bytes(32) : null;
  }

  /** The position of an earlier entry, or null. */
  optionalPosition() {
    return this.flag() ? this.u64() : null;
  }

  link() {
    return { position: this.u64(), leaf: this.bytes(32) };
  }

  /** @returns {Transfer[]} */
  transfers() {
    const length = within(this.u16(), 1, MAX_TRANSFERS, 'the number of transfers');
    const transfers = Array.from({ length }, () => ({ debit: this.id(), credit: this.id(), amount: this.amount() }));
    require(transfers.every(({ debit, credit }) => debit !== credit), 'a transfer debits and credits the same account');
    return transfers;
  }

  /** @param {number} count */
  #number(count) {
    return this.bytes(count).reduce((value, byte) => (value << 8n) | BigInt(byte), 0n);
  }
}

/** @type {(number: number, least: number, most: number, what: string) => number} */
export function within(number, least, most, what) {
  require(number >= least && number <= most, `${what} is out of range`);
  return number;
}

/** @param {Bytes} bytes */
function textOf(bytes) {
  try {
    // By default a leading U+FEFF is dropped, although it was signed.
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw new ProofError('its proof is valid, but its content is not an entry: a text is not UTF-8.');
  }
}
