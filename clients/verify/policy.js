// @ts-check
// Which logs count, and which witnesses must have cosigned (C2SP tlog-policy and tlog-cosignature; docs/reference/formats.md, "Policy").

import { hex, sha256 } from './proof.js';
import { ProofError, readBase64, require } from './text.js';

/** @import { Bytes, Cosignature, Signed } from './types.js' */
/** @typedef {{name: string, id: number, bytes: Bytes}} Ed25519Key */

const [LOG, WITNESS] = [1, 4];
const [MAX_LENGTH, MAX_WITNESSES] = [1 << 22, 32];
const YEAR_10000 = 253_402_300_800n;

export class Policy {
  /** @type {Set<string>} */
  origins = new Set();

  /** @type {Map<string, Ed25519Key>} */
  witnesses = new Map();

  /** @type {{name: string, threshold: number, members: string[]}[]} */
  #groups = [];
  #quorum = '';
  #names = new Set(['none']);
  #ungrouped = new Set();
  #keys = new Set();

  /**
   * @param {string} text
   * @throws {ProofError} It is no policy.
   */
  static async read(text) {
    require(text.length <= MAX_LENGTH, `a policy has at most ${MAX_LENGTH} characters.`);
    const policy = new Policy();
    for (const [i, line] of text.replace(/^\uFEFF+/, '').split(/\r?\n/).entries()) {
      await policy.#readLine(line).catch(error => {
        throw error instanceof ProofError ? new ProofError(`in the policy, line ${i + 1}: ${error.message}`) : error;
      });
    }

    require(policy.#quorum !== '', 'the policy has no quorum line.');
    return policy;
  }

  /**
   * The first cosignature of each witness.
   * @param {Signed} note
   * @throws {ProofError} The origin is not listed, a listed witness's line is wrong, or there is no quorum.
   */
  async open(note) {
    require(this.origins.has(note.origin), `no log line of the policy names ${note.origin}.`);
    const [satisfied, found, missing] = [new Set(['none']), /** @type {Cosignature[]} */ ([]), /** @type {string[]} */ ([])];
    for (const [name, key] of this.witnesses) {
      const lines = note.signatures.filter(one => one.name === key.name && one.id === key.id);
      const [first] = await Promise.all(lines.map(line => checkCosignature(key, line.der, note.text)));
      if (first) {
        satisfied.add(name);
        found.push(first);
      } else {
        missing.push(key.name);
      }
    }

    // A group's members are defined before it.
    for (const { name, threshold, members } of this.#groups) {
      if (members.filter(member => satisfied.has(member)).length >= threshold) {
        satisfied.add(name);
      }
    }

    require(satisfied.has(this.#quorum), `too few witnesses have cosigned. Missing: ${missing.join(', ')}.`);
    return found;
  }

  /** @param {string} line */
  async #readLine(line) {
    require(!/[^\t -~\x80-\uffff]/.test(line), 'it has a control character. Save the policy as UTF-8.');
    const [keyword = '#', first, second, ...rest] = line.split(/[ \t]/).filter(word => word !== '');
    if (keyword === 'log' && first && rest.length === 0) {
      this.origins.add((await this.#readKey(first, LOG)).name);
    } else if (keyword === 'witness' && second && rest.length <= 1) {
      require(this.witnesses.size < MAX_WITNESSES, `a policy has at most ${MAX_WITNESSES} witnesses.`);
      this.witnesses.set(first, await this.#readKey(second, WITNESS));
      this.#define(first);
    } else if (keyword === 'group' && second) {
      this.#readGroup(first, second, rest);
    } else if (keyword === 'quorum' && first && !second) {
      require(this.#quorum === '', 'a policy has only one quorum.');
      require(this.#names.has(first), `'${first}' is not defined above.`);
      this.#quorum = first;
    } else {
      require(keyword.startsWith('#'),
        'expected \'log KEY [URL]\', \'witness NAME KEY [URL]\', \'group NAME all|any|NUMBER MEMBER...\' or \'quorum NAME\'.');
    }
  }

  /** @param {string} text @param {number} type */
  async #readKey(text, type) {
    const [, name = '', id, material = ''] = /^([^+\p{White_Space}]+)\+([0-9a-f]{8})\+([A-Za-z0-9+/]{44})$/u.exec(text) ?? [];
    const typed = readBase64(material);
    const digest = await sha256(new TextEncoder().encode(`${name}\n`), typed);
    require(typed[0] === type && hex(digest.slice(0, 4)) === id,
      `the key is no Ed25519 key of type 0x0${type}, or its name or id was changed.`);

    // A cosignature does not cover its key's name, so one witness could count under two names.
    require(!this.#keys.has(material), 'an earlier line has the same public key.');
    this.#keys.add(material);
    return { name, id: Number.parseInt(id, 16), bytes: typed.slice(1) };
  }

  /** @param {string} name @param {string} word @param {string[]} members */
  #readGroup(name, word, members) {
    const threshold = word === 'all' ? members.length : word === 'any' ? 1 : Number(/^\d+$/.exec(word)?.[0]);
    require(threshold >= 1 && threshold <= members.length, 'a group\'s threshold is from 1 to the number of its members.');
    for (const member of members) {
      require(this.#ungrouped.delete(member), `'${member}' is not defined above, or is a member already.`);
    }

    this.#define(name);
    this.#groups.push({ name, threshold, members });
  }

  /** @param {string} name */
  #define(name) {
    require(!this.#names.has(name), `the name '${name}' is taken.`);
    this.#names.add(name);
    this.#ungrouped.add(name);
  }
}

/** @type {(key: Ed25519Key, signature: Bytes, text: string) => Promise<Cosignature>} */
async function checkCosignature({ name, bytes }, signature, text) {
  const seconds = BigInt(`0x${hex(signature.slice(0, 8))}`);
  const key = await crypto.subtle.importKey('raw', bytes, 'Ed25519', false, ['verify']);
  const message = new TextEncoder().encode(`cosignature/v1\ntime ${seconds}\n${text}`);
  require(seconds < YEAR_10000 && await crypto.subtle.verify('Ed25519', key, signature.slice(8), message),
    `the cosignature of ${name} does not match.`);
  return { name, time: seconds * 1_000_000n };
}
