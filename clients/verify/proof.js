// @ts-check
// One part of a receipt: an entry is in a tree (RFC 9162), and a trusted key has signed that tree's checkpoint (C2SP).

import { ProofError, readChange, readCheckpointProof, readMembers, readPart, require, splitKeys } from './text.js';

/** @import { Bytes, Checkpoint, Key, Member, Note, Part, Signed } from './types.js' */
/** @import { Policy } from './policy.js' */

const HALF_OF_ORDER = 0x7fffffff800000007fffffffffffffffde737d56d38bcf4279dce5617e3192a8n;
const ECDSA = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

// SPKI of an uncompressed point on P-256 (RFC 5480), in hex.
const SPKI = /^3059301306072a8648ce3d020106082a8648ce3d03010703420004.{128}$/;

/**
 * Verifies a part by itself. `notes` remembers the verdicts on checkpoints, which the entries of one block share. Use it with only one set
 * of keys and one policy.
 * @type {(text: string, keys: Key[], policy?: Policy, notes?: Map<string, ReturnType<typeof openNote>>) =>
 *   Promise<Omit<Part, 'entry'> & {bytes: Bytes}>}
 */
export async function verifyPart(text, keys, policy, notes = new Map()) {
  const { bytes, index, path, note } = readPart(text);
  const noteText = text.slice(text.indexOf('\n\n'));
  const opened = notes.get(noteText) ?? openNote(note, keys, policy);
  notes.set(noteText, opened);
  const { keyId, signers, witnesses } = await opened;
  const steps = /** @type {Part['steps']} */ ([]);
  const leafHash = await sha256(Uint8Array.of(0), bytes);
  if (index >= note.size || !equal(await climb(leafHash, index, note.size, path, steps), note.root)) {
    throw new ProofError('the entry, its index and its path do not lead to the root that was signed: one of them was changed.');
  }

  const { origin, size: treeSize, root, height } = note;
  return { bytes, index, leafHash, steps, keyId, signers, witnesses, origin, treeSize, root, height };
}

/** @type {(note: Note, keys: Key[], policy?: Policy) => Promise<Pick<Part, 'keyId' | 'signers' | 'witnesses'>>} */
async function openNote(note, keys, policy) {
  const witnesses = await policy?.open(note) ?? [];

  // With a policy no timeline inherits keys: a setback needs the verifier's consent.
  const trusted = withInherited(note.origin, keys).filter(key => !(policy && key.isInherited));
  return { ...await checkSignature(note, trusted, witnesses.length > 0), witnesses };
}

/**
 * Verifies the signature of a checkpoint that comes with a proof, as `GET …/checkpoint?old=` answers. {@link continues} checks the proof.
 * @param {string | Uint8Array} file The answer.
 * @param {string[]} keys The verifier keys that you trust, as for a receipt.
 * @returns {Promise<Checkpoint>} The checkpoint.
 * @throws {ProofError} No trusted key has signed it.
 */
export async function verifyCheckpoint(file, keys) {
  const { oldSize, path, note } = readCheckpointProof(file);
  const { keyId } = await checkSignature(note, withInherited(note.origin, await readKeys(keys)));
  return { oldSize, path, keyId, origin: note.origin, treeSize: note.size, root: note.root, height: note.height };
}

/**
 * Says whether a checkpoint's tree is an earlier one with entries appended and none changed (RFC 9162, section 2.1.4.2).
 * @param {Pick<Checkpoint, 'oldSize' | 'path' | 'treeSize' | 'root'>} later A verified checkpoint.
 * @param {{treeSize: bigint, root: Uint8Array}} earlier The earlier tree, which is not empty.
 * @returns {Promise<boolean>} False also if the proof begins with another size.
 */
export async function continues({ oldSize, path, treeSize, root }, earlier) {
  if (oldSize !== earlier.treeSize || oldSize === 0n || oldSize >= treeSize) {
    return oldSize === earlier.treeSize && oldSize === treeSize && path.length === 0 && equal(root, earlier.root);
  }

  // A tree whose size is a power of two is a node of the later one, and the proof leaves its root out.
  const [start, ...siblings] = (oldSize & (oldSize - 1n)) === 0n ? [earlier.root, ...path] : path;
  let [fn, sn, first, second] = [oldSize - 1n, treeSize - 1n, start ?? null, start];
  while ((fn & 1n) === 1n) {
    [fn, sn] = [fn >> 1n, sn >> 1n];
  }

  for (const sibling of siblings) {
    if (sn === 0n) {
      return false;
    }

    if ((fn & 1n) === 1n || fn === sn) {
      [first, second] = [await sha256(Uint8Array.of(1), sibling, first), await sha256(Uint8Array.of(1), sibling, second)];
      [fn, sn] = skipLoneLevels(fn, sn);
    } else {
      second = await sha256(Uint8Array.of(1), second, sibling);
    }

    [fn, sn] = [fn >> 1n, sn >> 1n];
  }

  return sn === 0n && equal(first, earlier.root) && equal(second, root);
}

/**
 * The keys of texts that have them, a line each, and those that signed changes lead to. A key that was replaced has `last`, the size of the
 * largest tree that it may sign. Changes that no trusted key has signed are ignored.
 * @param {string[]} texts
 * @returns {Promise<Key[]>}
 */
export async function readKeys(texts) {
  const parts = texts.flatMap(splitKeys);
  const listed = parts.flatMap(part => part.key ?? []);
  const changes = parts.flatMap(part => part.change ?? []).sort().map(readChange);
  await checkKeys([...listed, ...changes.map(change => change.next)]);
  const keys = /** @type {Key[]} */ ([]);
  listed.forEach(key => addNew(keys, key));

  // A shard's tree grows through all its timelines, so the sizes give the order of its changes, whatever their order in the texts.
  for (const change of changes.sort((one, other) => Number(one.size - other.size))) {
    await follow(keys, change);
  }

  return keys;
}

/** @type {(keys: Key[], change: Signed & {next: Key}) => Promise<void>} */
async function follow(keys, change) {
  const { origin, size, next, signatures } = change;

  // Timelines that share a key share its successor too, so it may have only one in all of them.
  const replacedElsewhere = sharedByTimelines(origin, keys)
    .filter(key => key.name !== origin && hasOtherSuccessor(key) && !equal(key.spki, next.spki));
  const signers = [...withInherited(origin, keys).filter(key => key.name === origin), ...replacedElsewhere]
    .filter(key => signatures.some(one => one.name === origin && one.id === key.id));
  if (signers.length === 0) {
    return;
  }

  await checkSignature(change, signers.map(key => ({ ...key, name: origin, last: undefined })));
  for (const signer of signers) {
    require(!signer.next || (signer.name === origin && signer.last === size && equal(signer.next.spki, next.spki)),
      `a key of ${origin} has two successors: one of the changes is forged, or of a copy of the log.`);
    addNew(keys, Object.assign(signer, { last: size, next }));
  }

  addNew(keys, signers.every(key => key.isInherited) ? { ...next, isInherited: true } : next);
}

/** @type {(keys: Key[], added: Key) => void} */
function addNew(keys, added) {
  if (!keys.some(key => key.name === added.name && equal(key.spki, added.spki))) {
    keys.push(added);
  }
}

/** @param {Key[]} keys */
async function checkKeys(keys) {
  await Promise.all(keys.map(async ({ name, id, spki, members }) => {
    const digest = await (members ? sha256(new TextEncoder().encode(`${name}\n`), Uint8Array.of(0xff), spki) : sha256(spki));
    require(new DataView(digest.buffer).getUint32(0) === id, 'the id of a verifier key is not that of the key.');
  }));

  await checkPoints(keys.flatMap(key => key.members?.map(member => member.spki) ?? [key.spki]));
}

/**
 * Checks the key that an entry of kind 20 names: that of one signer, or a member list.
 * @type {(origin: string, key: Bytes) => Promise<void>}
 */
export async function checkSigner(origin, key) {
  await checkPoints(SPKI.test(hex(key)) ? [key] : readMembers(origin, key).map(member => member.spki));
}

// Importing checks a point, and is slow. Shards share a key, so each is imported once.
/** @param {Bytes[]} points */
async function checkPoints(points) {
  for (const [text, spki] of new Map(points.map(bytes => [hex(bytes), bytes]))) {
    require(SPKI.test(text) && await importKey(spki).then(() => true, () => false), 'a key is not of the curve P-256.');
  }
}

// Keys that name no timeline of a shard verify all its timelines, except one that a different key has replaced, which may be stolen.
/** @type {(origin: string, keys: Key[]) => Key[]} */
function withInherited(origin, keys) {
  const shared = partsOf(origin).timeline ? sharedByTimelines(origin, keys) : [];
  const barred = shared.filter(key => key.name === origin || hasOtherSuccessor(key));
  const inherited = shared.filter(key => !barred.some(other => equal(other.spki, key.spki)));
  return [...keys, ...inherited.map(({ id, spki }) => ({ name: origin, id, spki, isInherited: true }))];
}

// The keys of an origin's shard; none if the user has chosen a timeline of it.
/** @type {(origin: string, keys: Key[]) => Key[]} */
function sharedByTimelines(origin, keys) {
  const { shard } = partsOf(origin);
  const ofShard = keys.filter(key => !key.members && partsOf(key.name).shard === shard);
  return ofShard.some(key => !key.isInherited && partsOf(key.name).timeline) ? [] : ofShard;
}

/** @param {Key} key */
function hasOtherSuccessor({ next, spki }) {
  return next !== undefined && !equal(next.spki, spki);
}

// In a timeline, the store's prefix is cut to 169 characters.
/** @param {string} origin */
function partsOf(origin) {
  const [, prefix, timeline, shard] = /^(.+?)(?:\/timeline-(?!0{8})([0-9a-f]{8}))?(\/[^/]+\/[0-9]+)$/.exec(origin) ?? [];
  return { shard: shard ? prefix.slice(0, 169) + shard : origin, timeline };
}

/** @type {(left: Uint8Array | null, right: Uint8Array) => boolean} */
export function equal(left, right) {
  return left !== null && left.length === right.length && left.every((byte, i) => byte === right[i]);
}

// The names of the RFC: fn is the node's number in its level, sn that of the level's last node. Each step is added to `steps`.
/** @type {(leafHash: Bytes, index: bigint, size: bigint, path: Bytes[], steps: Part['steps']) => Promise<Bytes | null>} */
async function climb(leafHash, index, size, path, steps) {
  let [fn, sn, hash] = [index, size - 1n, leafHash];
  for (const sibling of path) {
    if (sn === 0n) {
      return null;
    }

    const isRight = (fn & 1n) === 1n || fn === sn;
    steps.push({ hash, sibling, isRight });
    if (isRight) {
      hash = await sha256(Uint8Array.of(1), sibling, hash);
      [fn, sn] = skipLoneLevels(fn, sn);
    } else {
      hash = await sha256(Uint8Array.of(1), hash, sibling);
    }

    [fn, sn] = [fn >> 1n, sn >> 1n];
  }

  return sn === 0n ? hash : null;
}

// The last node of a level that has no sibling moves up unchanged.
/** @type {(fn: bigint, sn: bigint) => [bigint, bigint]} */
function skipLoneLevels(fn, sn) {
  return fn !== 0n && (fn & 1n) === 0n ? skipLoneLevels(fn >> 1n, sn >> 1n) : [fn, sn];
}

// Every signature by a trusted key must hold; others are ignored. A key's name is not part of what it signs, so only a key with the name of
// the origin counts as the signer. Returns the id of the first one, and in a consortium the members.
/** @type {(note: Signed, trusted: Key[], isWitnessed?: boolean) => Promise<{keyId: number, signers: string[]}>} */
async function checkSignature(note, trusted, isWitnessed) {
  const message = new TextEncoder().encode(note.text);
  const found = [];
  for (const { name, id, der } of note.signatures) {
    const isOrigins = name === note.origin;
    for (const { members, spki, last } of trusted.filter(key => key.name === name && key.id === id)) {
      const signers = members ? await membersOf(members, spki, der, message) : [];
      require(signers !== null && (members !== undefined || await verify(spki, readDer(der, isOrigins), message)),
        'the signature does not match: the signed text or the signature was changed.');
      if (isOrigins) {
        const loss = isWitnessed ? ' Witnessed entries were given up.' : '';
        require(note.size <= (last ?? note.size), `the key that signed was replaced: it signs trees of at most ${last} entries.${loss}`);
        found.push({ keyId: id, signers });
      }
    }
  }

  require(found.length > 0, `no key that you trust for ${note.origin} has signed.`);
  return found[0];
}

// The votes of all members, or the finals of more than two thirds: each a member's number, r and s. Since version 2 they name their list.
/** @type {(members: Member[], list: Bytes, signature: Bytes, message: Bytes) => Promise<string[] | null>} */
async function membersOf(members, list, signature, message) {
  const kind = { 1: 'vote', 2: 'final' }[signature[0]];
  const count = kind === 'vote' ? members.length : (2 * members.length + 1) / 3;
  if (kind === undefined || signature.length !== 5 + 65 * count || signature[1] > 0x7f) {
    return null;
  }

  const named = new TextDecoder().decode(list).startsWith('synod members 1') ? '' : ` ${hex(await sha256(list))}`;
  const text = concat(message, new TextEncoder().encode(`${kind} ${new DataView(signature.buffer).getUint32(1)}${named}\n`));
  const ballots = Array.from({ length: count }, (_, i) => signature.slice(5 + 65 * i, 70 + 65 * i));
  const checks = await Promise.all(ballots.map((ballot, i) =>
    ballot[0] < members.length && (i === 0 || ballot[0] > ballots[i - 1][0]) && BigInt(`0x${hex(ballot.slice(33))}`) <= HALF_OF_ORDER
    && verify(members[ballot[0]].spki, ballot.slice(1), text)));
  return checks.includes(false) ? null : ballots.map(ballot => members[ballot[0]].name);
}

/** @type {(spki: Bytes, numbers: Bytes, message: Bytes) => Promise<boolean>} */
async function verify(spki, numbers, message) {
  return crypto.subtle.verify(ECDSA, await importKey(spki), numbers, message);
}

/** @param {Bytes} spki */
function importKey(spki) {
  return crypto.subtle.importKey('spki', spki, ECDSA, false, ['verify']);
}

// DER of two numbers below 2^256, in its one form. Of the two signatures that verify, a ledger writes the one with the smaller s.
/** @type {(der: Bytes, needsLowS: boolean) => Bytes} */
function readDer(der, needsLowS) {
  const [r, next] = readInteger(der, 2);
  const [s, end] = readInteger(der, next);
  const isWhole = der[0] === 0x30 && der[1] === der.length - 2 && end === der.length;
  if (!isWhole || (needsLowS && BigInt(`0x${hex(s)}`) > HALF_OF_ORDER)) {
    throw new ProofError('the signature is not written as a ledger writes it.');
  }

  return concat(r, s);
}

/** @type {(der: Bytes, start: number) => [Bytes, number]} */
function readInteger(der, start) {
  const bytes = der.slice(start + 2, start + 2 + der[start + 1]);
  const isPositive = bytes[0] < 0x80 && (bytes[0] !== 0 || bytes[1] >= 0x80);
  const digits = bytes[0] === 0 ? bytes.slice(1) : bytes;
  if (der[start] !== 2 || bytes.length !== der[start + 1] || !isPositive || digits.length > 32) {
    throw new ProofError('the signature is no DER.');
  }

  return [concat(new Uint8Array(32 - digits.length), digits), start + 2 + bytes.length];
}

/** @type {(...pieces: Uint8Array[]) => Promise<Bytes>} */
export async function sha256(...pieces) {
  return new Uint8Array(await crypto.subtle.digest('SHA-256', concat(...pieces)));
}

/** @type {(...pieces: Uint8Array[]) => Bytes} */
function concat(...pieces) {
  const whole = new Uint8Array(pieces.reduce((length, piece) => length + piece.length, 0));
  let at = 0;
  for (const piece of pieces) {
    whole.set(piece, at);
    at += piece.length;
  }

  return whole;
}

/** @param {Uint8Array} bytes */
export function hex(bytes) {
  return Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join('');
}
