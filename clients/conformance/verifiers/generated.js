// Seeded cases: histories of keys with forged changes, and mutations of receipts, entries, files of keys and policies.

import { witnessCases } from '../witnesses.js';
import { OF_RECEIPTS } from './entries.js';
import { encodeChanges, HISTORY, ODD_FIELDS, statementOf } from './grants.js';
import {
  A, B, C, change, consortium, D, FIRST, golden, keyLine, OTHER_SHARD, receipt, receipts, SECOND, sha256, THIRD,
} from './signing.js';

const [KEYS, ORIGINS] = [[A, B, C, D], [FIRST, SECOND, THIRD, OTHER_SHARD]];
const CHARACTERS = [...' \t\n\r\v\f\0\x1b\x1c\x7f\x85\xa0\u180e\u2003\u200b\u2028\u3000\ufeff\ufffd+-=/#—019Aaé٣😀'];
const NUMBERS = ['0', '1', '2', '01', '-1', '+1', '1.0', '1_0', '24', '60', '65537', '4294967297', '18446744073709551615', `${2n ** 64n}`];
const BUNDLES = ['receipts.json', 'metadata.json'].map(golden);
const WITNESSED = witnessCases.filter(one => one.policy && !one.refused);
const KINDS = [history, history, history, witnessed, witnessed, bundle, members, grants, grants, entry, entry];

class Random {
  #state;

  constructor(seed) {
    this.#state = seed;
  }

  below(limit) {
    this.#state = sha256(this.#state);
    return this.#state.readUInt32BE() % Math.max(limit, 1);
  }

  oneIn = count => this.below(count) === 0;
  pick = items => items[this.below(items.length)];
  shuffle = items => items.map(item => [this.below(2 ** 32), item]).sort(([one], [other]) => one - other).map(([, item]) => item);
}

/** A case, with its files of keys in a second order. */
export function generate(seed) {
  const random = new Random(seed);
  const { call, file, keys, policy } = random.pick(KINDS)(random);
  const sometimes = (count, text) => random.oneIn(count) ? mutate(random, text) : text;
  const files = keys.map(text => sometimes(4 * keys.length, text));
  const name = `seed ${seed}`;
  return { name, call, file: sometimes(4, file), keys: files, reordered: random.shuffle(files), policy: policy && sometimes(2, policy) };
}

// A chain with changes of key and setbacks, and further changes that any of its keys may have signed.
function history(random) {
  const [keys, namesTimelines] = [[keyLine(FIRST, A), keyLine(OTHER_SHARD, A)], random.oneIn(3)];
  const eras = [{ origin: FIRST, key: A, from: 0 }];
  for (let steps = random.below(4); steps > 0; steps--) {
    const { origin, key, from } = eras.at(-1);
    const next = origin !== THIRD && random.oneIn(2)
      ? { origin: ORIGINS[ORIGINS.indexOf(origin) + 1], key }
      : { origin, key: KEYS[KEYS.indexOf(key) + 1] };
    eras.push({ ...next, from: from + 3 });
    keys.push(change(origin, from + 3, key, next.key), ...namesTimelines && next.origin !== origin ? [keyLine(next.origin, key)] : []);
  }

  while (random.oneIn(2)) {
    const era = { origin: random.pick(ORIGINS), key: random.pick(KEYS), from: random.below(10) };
    const signers = signersWith(random, random.pick(eras).key);
    keys.push(random.oneIn(5) ? keyLine(era.origin, era.key) : change(era.origin, era.from, signers, era.key));
    eras.push(era);
  }

  const { origin, key, from } = random.pick(eras);
  const edit = text => random.oneIn(8) ? mutate(random, text) : text;
  const file = receipt(random.oneIn(5) ? random.pick(ORIGINS) : origin, from + 1 + random.below(4), signersWith(random, key), edit);
  return { file, keys: random.oneIn(4) ? [keys[0], keys.join('')] : keys };
}

function signersWith(random, key) {
  const oddity = () => random.pick([{}, { as: random.pick(ORIGINS) }, { hasHighS: true }, { secret: D.secret }]);
  return random.oneIn(4) ? random.shuffle([key, { ...random.pick(KEYS), ...oddity(), ...oddity() }]) : key;
}

function witnessed(random) {
  const { receipt: file, keys, policy } = random.pick(random.oneIn(4) ? witnessCases : WITNESSED);
  return { file, keys: [keys], policy };
}

function bundle(random) {
  const { keys, parts, receipts: files } = random.pick(BUNDLES);
  const names = random.pick(files).parts;
  const chosen = random.oneIn(2) ? names : splice(random, names, Object.keys(parts));
  return { file: chosen.flatMap(name => parts[name].text ?? parts[name]).map(line => `${line}\n`).join(''), keys };
}

// The list is mutated before its id is computed, and before its members sign.
function members(random) {
  const [old, list] = [consortium([D, C, B, A]), consortium(KEYS, text => random.oneIn(2) ? mutate(random, text) : text)];
  const signers = [list, { ...list, voters: [A, B, C] }, { ...list, voters: splice(random, KEYS, [A, { ...D, hasHighS: true }]) }, old];
  const keys = random.oneIn(2) ? [keyLine(FIRST, list)] : [keyLine(FIRST, old), change(FIRST, 3, old, list)];
  return { file: receipt(FIRST, 3 + random.below(2), random.shuffle(signers).slice(0, 1 + random.below(2))), keys };
}

// The grant changes of one entry are mutated before the tree is signed, so that they reach the decoders.
function grants(random) {
  const at = random.below(HISTORY.length);
  const { changes } = HISTORY[at];
  const [which, field] = [random.below(changes.length), random.pick(Object.keys(ODD_FIELDS))];
  const bytes = [...encodeChanges(changes)];
  const parts = statementOf(at, random.pick([
    () => bytes,
    () => encodeChanges(changes.with(which, { ...changes[which], [field]: random.pick(ODD_FIELDS[field]) })),
    () => encodeChanges(splice(random, random.shuffle(changes), HISTORY.flatMap(entry => entry.changes))),
    () => splice(random, bytes, [0, 1, 2, 4, 17, 0x20, 0x61, 0xff]),
    () => bytes.map(byte => random.oneIn(bytes.length) ? byte ^ (1 << random.below(8)) : byte),
  ])());
  const keys = [keyLine(FIRST, A)];
  return random.oneIn(3)
    ? { call: 'verifyStatement', file: (random.oneIn(2) ? parts : splice(random, parts, parts)).join(''), keys }
    : { file: parts[at + 1], keys };
}

// An entry is mutated before the tree is signed. It keeps its kind, since not all verifiers read every kind.
function entry(random) {
  const [version, kind, ...rest] = random.pick(Object.values(OF_RECEIPTS.wellFormed));
  const at = random.below(rest.length);
  const mutated = random.pick([
    () => rest.with(at, rest[at] ^ (1 << random.below(8))),
    () => rest.with(at, random.pick([0, 1, 2, 0xff])),
    () => splice(random, rest, [0, 1, 2, 0x20, 0x61, 0x80]),
  ])();
  return { file: receipts(FIRST, [Buffer.from([version, kind, ...mutated])], A)[0], keys: [keyLine(FIRST, A)] };
}

// Inserts, replaces or removes an item.
function splice(random, items, others) {
  const at = random.below(items.length + 1);
  return random.oneIn(3) ? items.toSpliced(at, 1) : items.toSpliced(at, random.below(2), random.pick(others));
}

function mutate(random, text) {
  const [lines, character] = [text.split('\n'), random.pick(CHARACTERS)];
  const at = random.below(lines.length);
  const withLine = line => lines.with(at, line).join('\n');
  const stranger = () => `— ${splice(random, ['w'], CHARACTERS).join('')} ${random.pick(['AAAAAAAA', 'AAAAAAA=', 'AAAAAA==', 'AAAAAAB='])}`;
  const mutated = random.pick([
    () => withLine(splice(random, [...lines[at]], CHARACTERS).join('')),
    () => withLine(lines[at] + character),
    () => withLine(character + lines[at]),
    () => withLine(lines[at].replace(' ', character)),
    () => withLine(splice(random, lines[at].split(' '), text.split(/\s/)).join(' ')),
    () => text.replaceAll(/(?<=^|[ :-])\d+\b/gm, number => random.oneIn(3) ? random.pick(NUMBERS) : number),
    () => splice(random, lines, lines).join('\n'),
    () => text.replaceAll('\n', random.pick(['\r\n', character, `${character}\n`])),
    () => text + `${stranger()}\n`.repeat(random.pick([1, 1, 63, 64])),
    () => character + text,
    () => [...text].slice(0, random.pick([-1, random.below(text.length)])).join(''),
  ])();
  return random.oneIn(5) ? mutate(random, mutated || character) : mutated || character;
}
