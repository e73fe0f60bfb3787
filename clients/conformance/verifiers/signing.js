// Writes keys, changes and receipts, right or wrong (docs/reference/formats.md). The same arguments give the same bytes in every run.

import { createECDH, createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';

export const golden = name => JSON.parse(readFileSync(new URL(`../../../tests/Synod.Core.Tests/Ledger/golden/${name}`, import.meta.url)));
export const [FIRST, SECOND, THIRD] = ['', '/timeline-7c41e0a9', '/timeline-00000002'].map(timeline => `example.com${timeline}/bank/0`);
export const OTHER_SHARD = 'example.com/bank/1';

const ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
const SPKI_PREFIX = Buffer.from('3059301306072a8648ce3d020106082a8648ce3d030107034200', 'hex');
const ENTRY = Buffer.from(golden('receipts.json').parts['payment on one shard'].text[1].slice('extra '.length), 'base64');

export const join = (...pieces) => Buffer.concat(pieces.map(piece => Buffer.from(piece)));
const base64 = (...pieces) => join(...pieces).toString('base64');
export const sha256 = (...pieces) => createHash('sha256').update(join(...pieces)).digest();
const numberOf = bytes => BigInt(`0x${bytes.toString('hex')}`);
const bytesOf = number => Buffer.from(number.toString(16).padStart(64, '0'), 'hex');
const inverse = (a, modulus) => a === 1n ? 1n : modulus - (modulus * inverse(modulus % a, a) - 1n) / a;

const curve = createECDH('prime256v1');

function pointOf(secret) {
  curve.setPrivateKey(secret);
  return curve.getPublicKey();
}

export const [A, B, C, D] = ['a', 'b', 'c', 'd']
  .map(name => ({ name, secret: sha256(name), spki: join(SPKI_PREFIX, pointOf(sha256(name))) }));

// Node's ECDSA has random nonces, with which a seed would not repeat its case.
function sign({ secret, hasHighS = false }, text) {
  const nonce = sha256(secret, text);
  const r = numberOf(pointOf(nonce).subarray(1, 33)) % ORDER;
  const s = inverse(numberOf(nonce), ORDER) * (numberOf(sha256(text)) + r * numberOf(secret)) % ORDER;
  return [r, (s > ORDER / 2n) === hasHighS ? s : ORDER - s].map(bytesOf);
}

function der(numbers) {
  const integers = numbers.map(bytes => bytes.subarray(bytes.findIndex(Boolean))).map(bytes => join(bytes[0] < 0x80 ? [] : [0], bytes));
  const body = join(...integers.flatMap(bytes => [[2, bytes.length], bytes]));
  return join([0x30, body.length], body);
}

/** The key of a consortium of four, all of whom sign. With three `voters` it signs finals. */
export function consortium(members = [A, B, C, D], edit = text => text) {
  const lines = members.map(({ name, spki }) => `member ${name} ${base64(spki)}\n`).join('');
  return { voters: members, list: edit(`synod members 2\nledger ${FIRST} 2026-02-28T00:00:00Z\n${lines}issuer EUR/2 a\n`) };
}

function ballots({ voters, list }, text) {
  const [kind, word] = voters.length === 4 ? [1, 'vote'] : [2, 'final'];
  const signed = `${text}${word} 0 ${sha256(list).toString('hex')}\n`;
  return join([kind, 0, 0, 0, 0], ...voters.flatMap((voter, i) => [[i], ...sign(voter, signed)]));
}

const idOf = (origin, { list, spki }) => (list ? sha256(`${origin}\n`, [0xff], list) : sha256(spki)).subarray(0, 4);

export const keyLine = (origin, key) =>
  `${origin}+${idOf(origin, key).toString('hex')}+${key.list ? base64([0xff], key.list) : base64([2], key.spki)}\n`;

// A signer signs under the origin, or under the name `as`.
function note(origin, body, signers) {
  const text = `${origin}\n${body}`;
  return `${text}\n${[signers].flat().map(({ as = origin, ...key }) =>
    `— ${as} ${base64(idOf(as, key), key.list ? ballots(key, text) : der(sign(key, text)))}\n`).join('')}`;
}

export const change = (origin, size, signers, next) => note(origin, `next key after ${size}\n${keyLine(origin, next)}`, signers);

const inclusion = (entry, index, path) =>
  `c2sp.org/tlog-proof@v1\nextra ${base64(entry)}\nindex ${index}\n${path.map(hash => `${base64(hash)}\n`).join('')}\n`;

const checkpoint = (size, root) => `${size}\n${base64(root)}\nblock 1 ${base64(root)}\n`;

/** The receipt of the first entry of a tree. `edit` changes the checkpoint before it is signed. */
export function receipt(origin, size, signers, edit = text => text) {
  const path = Array.from({ length: Math.ceil(Math.log2(size)) }, (_, i) => sha256([i]));
  const root = path.reduce((hash, sibling) => sha256([1], hash, sibling), sha256([0], ENTRY));
  return inclusion(ENTRY, 0, path) + note(origin, edit(checkpoint(size, root)), signers);
}

/** The receipt of each entry of a tree. */
export function receipts(origin, entries, signers) {
  const { root, paths } = treeOf(entries);
  const signed = note(origin, checkpoint(entries.length, root), signers);
  return entries.map((entry, i) => inclusion(entry, i, paths[i]) + signed);
}

function treeOf(entries) {
  if (entries.length === 1) {
    return { root: sha256([0], entries[0]), paths: [[]] };
  }

  const split = 2 ** Math.floor(Math.log2(entries.length - 1));
  const [left, right] = [entries.slice(0, split), entries.slice(split)].map(treeOf);
  const paths = [...left.paths.map(path => [...path, right.root]), ...right.paths.map(path => [...path, left.root])];
  return { root: sha256([1], left.root, right.root), paths };
}
