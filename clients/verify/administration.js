// @ts-check
// Reads the bodies of the entries that run a ledger: its creation and deletion, settings, chart, keys, authors and acceptors.

import { areRising, Input, isAsset, isId, isNumberBelow, isOrigin, require, within } from './input.js';
import { Kind } from './kinds.js';
import { areLimitsOfChart } from './limits.js';

/** @import { Bytes } from './types.js' */

// The ledger that lists all ledgers.
const DIRECTORY = 'synod';

const MAX_SETTING_BYTES = 8192;
const MAX_BLOCK_ENTRIES = 8192;
const MAX_ORIGIN_PREFIXES = 32;
const LedgerState = { sealed: 1, ending: 2, deleted: 3, purged: 4 };

/** @type {Record<number, (input: Input, timestamp: bigint) => object>} */
export const administrationBodies = {
  [Kind.shardOpened]: shardOpened,
  [Kind.ledgerCreated]: ledgerCreated,
  [Kind.booksClosed]: input => ({ before: input.time(), isSettled: input.flag() }),
  [Kind.settingChanged]: settingChanged,
  [Kind.signerChanged]: input => ({ origin: input.origin(), key: input.bytes(input.u16()), signature: input.bytes(input.u16()) }),
  [Kind.authorsNamed]: authorsNamed,
  [Kind.orderTaken]: input => ({ member: input.u8(), number: input.u64(), order: input.bytes(32), signature: input.bytes(64) }),
  [Kind.acceptorsChanged]: acceptorsChanged,
  [Kind.chartSet]: chartSet,
  [Kind.ledgerStateChanged]: ledgerStateChanged,
  [Kind.shardStateChanged]: input => ({ state: within(input.u8(), 0, LedgerState.ending, 'a state'), step: input.ordinal() }),
};

/** @param {Bytes} bytes */
const isZero = bytes => bytes.every(byte => byte === 0);

/** @param {Input} input */
function shardOpened(input) {
  const body = {
    ledger: input.ledger(), shard: input.shard(), shards: input.shardCount(), origin: input.origin(), key: input.bytes(input.u16()),
  };
  require(body.shard < body.shards && (body.ledger !== DIRECTORY || body.shards === 1), 'its ledger has no such shard');
  require(body.key.length > 0, 'it names no key');
  return body;
}

/** @param {Input} input */
function ledgerCreated(input) {
  const body = { name: input.ledger(), shards: input.shardCount() };
  require(body.name !== DIRECTORY, `the name '${DIRECTORY}' is reserved`);
  return body;
}

/** @param {Input} input */
function settingChanged(input) {
  const body = { name: input.id(), value: input.str16() };
  require(!['chart', 'stage'].includes(body.name), `the setting '${body.name}' is reserved`);
  require(new TextEncoder().encode(body.value).length <= MAX_SETTING_BYTES, 'its text is too long');
  return body;
}

/** @param {Input} input */
function authorsNamed(input) {
  const runs = Array.from({ length: input.u16() }, () => ({ entries: input.u16(), author: input.bytes(16) }));
  const covered = runs.reduce((sum, { entries }) => sum + entries, 0);
  require(covered < MAX_BLOCK_ENTRIES && runs.every(({ entries }) => entries > 0), 'its runs are empty, or longer than a block');
  require(runs.every(({ author }, i) => i === 0 || author.join() !== runs[i - 1].author.join()), 'adjacent runs have one author');
  require(runs.some(({ author }) => !isZero(author)), 'it names no known author');
  return { runs };
}

/** @param {Input} input */
function acceptorsChanged(input) {
  const body = { store: input.bytes(16), set: input.ordinal(), acceptors: Array.from({ length: input.u8() }, () => input.u16()) };
  require([1, 3, 5, 7].includes(body.acceptors.length) && areRising([0, ...body.acceptors]), 'its acceptors are no set');
  return body;
}

/** @param {Input} input */
function chartSet(input) {
  const chart = input.str16();
  const [revision, ...rules] = chart.slice(0, -1).split('\n');
  const isChart = chart.length <= MAX_SETTING_BYTES && chart.endsWith('\n') && isNumberBelow(revision, 2n ** 31n) && rules.every(isRule);
  require(isChart, 'its text is no chart');
  return { chart };
}

/** @param {string} line */
function isRule(line) {
  const [accounts, asset = '', side, overdraft = '', ...rest] = line.split(' ');
  const limits = rest.filter(word => word.includes('='));
  const partners = rest.slice(limits.length);
  if (![accounts, ...partners].every(isPattern) || !areLimitsOfChart(limits)) {
    return false;
  }

  if (asset === '-') {
    return side === 'credit' && overdraft === '0' && limits.length === 0;
  }

  return isAsset(asset) && ['credit', 'debit'].includes(side) && (overdraft === 'unlimited' || isNumberBelow(overdraft, 2n ** 128n));
}

/** @param {string} text An id in which whole parts may be `*`. */
const isPattern = text => isId(text.split(':').map(part => part === '*' ? 'x' : part).join(':'));

/** @type {(input: Input, timestamp: bigint) => object} */
function ledgerStateChanged(input, timestamp) {
  const name = input.ledger();
  const state = within(input.u8(), 0, LedgerState.purged, 'a state');
  const body = { name, state, step: input.ordinal(), by: input.bytes(16), purgeAfter: input.time(), ends: shardEnds(input, name) };
  require((state === LedgerState.deleted) === (body.ends.length > 0), 'only a deleted ledger has the ends of its shards, and it must');
  if (state === LedgerState.sealed) {
    require(body.purgeAfter >= timestamp, 'its earliest purge is in the past');
  } else {
    require(isZero(body.by) && body.purgeAfter === 0n, 'only a seal has an author and a time');
  }

  return body;
}

/** @type {(input: Input, ledger: string) => {prefix: string, header: Bytes}[]} */
function shardEnds(input, ledger) {
  /** @type {string[]} */
  const prefixes = [];
  const ends = Array.from({ length: input.u16() }, (_, shard) => {
    // 0 announces a new prefix of origins, and any other number repeats one.
    const number = input.u8() || prefixes.push(input.str8());
    const prefix = prefixes[number - 1];
    require(Boolean(prefix) && isOrigin(`${prefix}/${ledger}/${shard}`), 'a shard has no origin');
    const header = input.bytes(input.u16());
    checkBlockHeader(new Input(header), ledger, shard);
    return { prefix, header };
  });
  require(prefixes.length <= MAX_ORIGIN_PREFIXES && new Set(prefixes).size === prefixes.length, 'its prefixes are repeated, or too many');
  return ends;
}

/** @type {(input: Input, ledger: string, shard: number) => void} */
function checkBlockHeader(input, ledger, shard) {
  require(input.u8() === 1 && input.ledger() === ledger && input.shard() === shard, 'a block header is not that of its shard');
  require(input.u64() > 0n, 'a block has the height 0');

  // The previous block's hash, the tree's size and root, and the state digest.
  input.bytes(32 + 8 + 32 + 32);
  input.time();
  require(!isZero(input.bytes(16)), 'a block names no proposer');
  input.end();
}
