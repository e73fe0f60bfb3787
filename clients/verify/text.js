// @ts-check
// The texts of receipts: each has exactly one form, so that every changed character is refused.

/** @import { Bytes, Key, Member, Note, Pieces, Signature, Signed } from './types.js' */

const MAGIC = 'c2sp.org/tlog-proof@v1';
const BORDER = `\n${MAGIC}\n`;
const [MAX_NOTE, MAX_PART, MAX_FILE, MAX_SIGNATURES, MAX_MEMBER_LIST] = [1 << 20, 1 << 22, 1 << 24, 64, 2800];
const SLICE = 1 << 18;
const MEMBER_LIST =
  /^synod members [123]\nledger ([^ \n]+) (\d{4}-\S{14})Z\n((?:member [a-z0-9-]{1,32} \S+\n)+)((?:issuer \P{White_Space}+ \S+\n)*)$/u;

/** A file proves nothing. `part` is the number of the part at fault, from 1; undefined if there is only one. */
export class ProofError extends Error {
  /** @param {string} message @param {number} [part] */
  constructor(message, part) {
    super(part === undefined ? message : `Part ${part}: ${message}`);
    this.name = 'ProofError';
    this.part = part;
  }
}

/**
 * The parts of a file, each of them a receipt by itself.
 * @type {(file: string | Uint8Array) => string[]}
 */
export function splitParts(file) {
  const text = typeof file === 'string' ? file : decodeUtf8(file);
  require(text.length <= MAX_FILE, `a receipt has at most ${MAX_FILE} characters.`);
  const parts = [];
  let start = 0;
  for (let end = text.indexOf(BORDER); end >= 0; end = text.indexOf(BORDER, start)) {
    parts.push(text.slice(start, end + 1));
    start = end + 1;
  }

  return [...parts, text.slice(start)];
}

/**
 * The parts of a text of any length, a few at a time. It keeps only the part that is unfinished. An empty text has one, empty part.
 * @param {Pieces} pieces The text, cut anywhere.
 * @returns {AsyncGenerator<string[], void>}
 */
export async function* partsIn(pieces) {
  const decoder = utf8Decoder();
  let unfinished = '';
  for await (const piece of typeof pieces === 'string' || pieces instanceof Uint8Array ? [pieces] : pieces) {
    for (let start = 0; start < piece.length; start += SLICE) {
      const slice = piece.slice(start, start + SLICE);
      const parts = splitParts(unfinished + (typeof slice === 'string' ? slice : decodeUtf8(slice, decoder, true)));
      unfinished = parts.pop() ?? '';
      require(unfinished.length <= MAX_PART + BORDER.length, `a part has at most ${MAX_PART} characters.`);
      yield parts;
    }
  }

  yield [unfinished + decodeUtf8(new Uint8Array(), decoder)];
}

/**
 * Reads a receipt of one part.
 * @type {(text: string) => {bytes: Bytes, index: bigint, path: Bytes[], note: Note}}
 */
export function readPart(text) {
  require(text.length <= MAX_PART, `a part has at most ${MAX_PART} characters.`);
  const border = text.indexOf('\n\n');
  const lines = text.slice(0, border < 0 ? text.length : border).split('\n');
  require(lines[0] === MAGIC, `a receipt begins with '${MAGIC}'.`);
  const bytes = readBase64(after(lines[1], 'extra '));
  const index = readNumber(after(lines[2], 'index '));
  const path = lines.slice(3).map(readHash);
  require(bytes.length > 0 && path.length <= 64 && border >= 0, 'it is no receipt.');
  return { bytes, index, path, note: readNote(text.slice(border + 2)) };
}

/**
 * Reads a checkpoint with the proof that it continues an earlier tree.
 * @type {(file: string | Uint8Array) => {oldSize: bigint, path: Bytes[], note: Note}}
 */
export function readCheckpointProof(file) {
  const text = typeof file === 'string' ? file : decodeUtf8(file);
  const border = text.indexOf('\n\n');
  const [first, ...hashes] = text.slice(0, Math.max(border, 0)).split('\n');
  const oldSize = readNumber(after(first, 'old '));
  require(hashes.length <= 64, 'it is no proof of a checkpoint.');
  return { oldSize, path: hashes.map(readHash), note: readNote(text.slice(border + 2)) };
}

/**
 * Reads a verifier key, `name+id+key`.
 * @type {(text: string) => Key}
 */
export function readKey(text) {
  const [name, id, ...rest] = text.split('+');
  const material = readBase64(rest.join('+'));
  require(
    isKeyName(name) && /^[0-9a-f]{8}$/.test(id ?? '') && [2, 0xff].includes(material[0]),
    'it is no verifier key of the type that a ledger has.');
  const key = { name, id: Number.parseInt(id, 16), spki: material.slice(1) };
  return material[0] === 2 ? key : { ...key, members: readMembers(name, key.spki) };
}

// The key of a consortium ledger is its member list.
/** @type {(origin: string, bytes: Bytes) => Member[]} */
export function readMembers(origin, bytes) {
  const [, ledger, time, ...lines] = MEMBER_LIST.exec(decodeUtf8(bytes)) ?? [];
  const [members = [], issuers = []] = lines.map(text => text.split('\n').slice(0, -1).map(line => line.split(' ').slice(1)));
  const [names, founded] = [members.map(([name]) => name), new Date(`${time}Z`)];
  const unique = [names, members.map(([, spki]) => spki), issuers.map(([asset]) => asset)];
  require(
    ledger === origin && founded.getTime() > 0 && founded.toISOString() === `${time}.000Z` && bytes.length <= MAX_MEMBER_LIST
    && [4, 7, 10].includes(members.length) && unique.every(words => new Set(words).size === words.length)
    && issuers.every(([, name]) => names.includes(name)),
    'the key is no member list of its ledger.');
  return members.map(([name, spki]) => ({ name, spki: readBase64(spki) }));
}

// Without white space, '+', lone surrogates and control characters (C2SP signed-note).
/** @param {string} text */
function isKeyName(text) {
  return text !== '' && !/[\p{White_Space}+\p{Surrogate}]|[^ -\u{10ffff}]/u.test(text);
}

/**
 * The parts of a text of trusted keys: keys, a line each, and the notes of changes. White space around a line does not count.
 * @type {(text: string) => {key?: Key, change?: string}[]}
 */
export function splitKeys(text) {
  const parts = [];
  let note = /** @type {{change: string, isSigned: boolean} | null} */ (null);
  for (const line of text.split(/\r\n|[\n\f\r\x85\u2028\u2029]/).map(padded => padded.trim())) {
    const isSignature = line.startsWith('\u2014 ');
    if (note?.isSigned && !isSignature) {
      note = null;
    }

    if (note === null && line.includes('+') && !isSignature) {
      parts.push({ key: readKey(line) });
    } else if (note !== null || line !== '') {
      if (note === null) {
        note = { change: '', isSigned: false };
        parts.push(note);
      }

      note.change += `${line}\n`;
      note.isSigned = isSignature;
    }
  }

  return parts;
}

/**
 * Reads the note by which a key names the one after it.
 * @type {(source: string) => Signed & {next: Key}}
 */
export function readChange(source) {
  const { text, signatures } = readSigned(source);
  const lines = text.split('\n');
  require(lines.length === 4, 'a file of keys has something else in it.');
  const next = readKey(lines[2]);
  require(next.name === lines[0], 'a change of key is for another log than the key.');
  return { text, signatures, origin: lines[0], size: readNumber(after(lines[1], 'next key after ')), next };
}

/** @type {(source: string) => Note} */
function readNote(source) {
  const { text, signatures } = readSigned(source);
  const lines = text.split('\n');
  const tree = { text, signatures, origin: lines[0], size: readNumber(lines[1]), root: readHash(lines[2]) };

  // A witnessed checkpoint names no block.
  if (lines.length === 4) {
    return { ...tree, height: 0n };
  }

  const block = lines[3].split(' ');
  require(lines.length === 5 && block.length === 3 && block[0] === 'block' && block[1] !== '0', 'it is no checkpoint.');
  readHash(block[2]);
  return { ...tree, height: readNumber(block[1]) };
}

/** @type {(source: string) => Pick<Signed, 'text' | 'signatures'>} */
function readSigned(source) {
  const border = source.lastIndexOf('\n\n');
  require(border >= 0 && source.endsWith('\n') && border + 2 < source.length,
    'there is no signature, or the text does not end with exactly one newline.');
  require(source.length <= MAX_NOTE, `a note has at most ${MAX_NOTE} characters.`);
  const lines = source.slice(border + 2, -1).split('\n');
  require(lines.length <= MAX_SIGNATURES, `a note has at most ${MAX_SIGNATURES} signatures.`);
  return { text: source.slice(0, border + 1), signatures: lines.map(readSignature) };
}

/** @type {(line: string) => Signature} */
function readSignature(line) {
  const [dash, name, base64, ...rest] = line.split(' ');
  const bytes = readBase64(base64);
  require(dash === '\u2014' && isKeyName(name) && rest.length === 0 && bytes.length > 4, 'a line is no signature.');
  return { name, id: new DataView(bytes.buffer).getUint32(0), der: bytes.slice(4) };
}

/** @type {(line: string | undefined, prefix: string) => string} */
function after(line, prefix) {
  require(line !== undefined && line.startsWith(prefix), `there is no line '${prefix.trim()}'.`);
  return line.slice(prefix.length);
}

/** @type {(text: string) => Bytes} */
function readHash(text) {
  const bytes = readBase64(text);
  require(bytes.length === 32, 'a hash does not have 32 bytes.');
  return bytes;
}

/** @type {(text: string) => bigint} */
function readNumber(text) {
  require(/^(0|[1-9][0-9]{0,19})$/.test(text) && BigInt(text) < 1n << 64n, 'a number is not written as it should be.');
  return BigInt(text);
}

// Decoders accept several texts for the same bytes; only one of them counts.
/** @type {(text: string | undefined) => Bytes} */
export function readBase64(text) {
  let binary = null;
  try {
    binary = atob(text ?? ' ');
  } catch {
    // It is not base64 at all.
  }

  require(binary !== null && btoa(binary) === text, 'a value is no base64.');
  return Uint8Array.from(binary, character => character.charCodeAt(0));
}

function utf8Decoder() {
  return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
}

/** @param {Uint8Array} bytes */
function decodeUtf8(bytes, decoder = utf8Decoder(), hasMore = false) {
  try {
    return decoder.decode(bytes, { stream: hasMore });
  } catch {
    throw new ProofError('the bytes are not UTF-8.');
  }
}

/** @type {(condition: boolean, otherwise: string) => asserts condition} */
export function require(condition, otherwise) {
  if (!condition) {
    throw new ProofError(otherwise);
  }
}
