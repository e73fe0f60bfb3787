// @ts-check
// This browser's memory of a service's ledgers: the keys that it saw first, and the newest checkpoint of each shard. With it the service
// cannot show another history today than it showed yesterday. Proofs are verified here, and nothing is drawn here.

import { Policy } from '../verify/policy.js';
import { hex, readKeys } from '../verify/proof.js';
import { splitKeys } from '../verify/text.js';
import { continues, ProofError, verifyCheckpoint } from '../verify/verify.js';
import { askText, path, Problem, server, withQuery } from './api.js';
import { InputError } from './dom.js';
import { count, counted, moment } from './format.js';

/** @import { Options, Tree } from '../verify/types.js' */
/** @typedef {{text: string, since: string, isPasted: boolean}} Keys */
/** @typedef {{treeSize: string, root: string, height: string, seen: string}} Seen */

const MEMORY = `synod-trust ${server} `;

// Forgetting a ledger does not forget its policy: only the user takes that back.
const POLICIES = `synod-policy ${server} `;

/** Browsers have WebCrypto only over HTTPS and on localhost. */
export const canVerify = isSecureContext;

/** The service has said something that its own signatures, or this browser's memory, contradict. */
export class Alarm extends Error {
  /**
   * @param {string} title
   * @param {string} message
   * @param {string} [ledger] The ledger whose memory is contradicted. Its user may have deleted it, and can begin anew.
   */
  constructor(title, message, ledger) {
    super(message);
    this.title = title;
    this.ledger = ledger;
  }
}

/** The ledgers of this service that this browser has keys of. */
export const knownLedgers = () =>
  Object.keys(localStorage).filter(name => name.startsWith(MEMORY)).map(name => name.slice(MEMORY.length)).filter(name => !/ /.test(name));

/** @param {string} ledger */
export function forget(ledger) {
  Object.keys(localStorage).filter(name => `${name} `.startsWith(`${MEMORY}${ledger} `)).forEach(name => localStorage.removeItem(name));
}

/**
 * The keys that this browser trusts for a ledger: the first ones that it saw, and those that signed changes lead to.
 * @param {string} ledger
 * @returns {Promise<Keys>}
 */
export async function keysOf(ledger) {
  if (recall(ledger) === null) {
    const text = await askText(path(ledger, 'key', 'history'));
    await checkKeys(ledger, text);
    return recall(ledger) ?? remember(ledger, { text, since: new Date().toISOString(), isPasted: false });
  }

  // Only changes are taken from this answer: a bare key in it would be trusted without any signature. If there is no answer, the known
  // keys still verify all that they have signed.
  const answer = await askText(path(ledger, 'key', 'changes')).catch(() => '');
  /** @type {Keys} */
  const known = recall(ledger);
  try {
    const changes = splitKeys(answer).flatMap(part => part.change ?? []).filter(change => !known.text.includes(change));
    const text = [known.text, ...changes].join('\n');
    return (await readKeys([text])).length > (await readKeys([known.text])).length ? remember(ledger, { ...known, text }) : known;
  } catch (error) {
    throw error instanceof ProofError ? new Alarm('The service shows a forged key rotation', sentence(error), ledger) : error;
  }
}

/**
 * Trusts keys that came from elsewhere, in place of the known ones. The checkpoints stay.
 * @param {string} ledger
 * @param {string} pasted
 */
export async function trustKeys(ledger, pasted) {
  const text = `${pasted}\n`;
  await checkKeys(ledger, text);
  remember(ledger, { text, since: new Date().toISOString(), isPasted: true });
}

/**
 * The pasted policy of witnesses, which every receipt and statement of the ledger has to satisfy.
 * @param {string} ledger
 */
export const policyOf = ledger => localStorage.getItem(POLICIES + ledger) ?? undefined;

/**
 * @param {string} ledger
 * @param {string} text
 */
export async function requirePolicy(ledger, text) {
  const { origins } = await Policy.read(text).catch(error => {
    throw new InputError(sentence(error));
  });
  if (![...origins].some(origin => origin.split('/').at(-2) === ledger)) {
    throw new InputError(`This policy has no ‘log’ line for the ledger ‘${ledger}’.`);
  }

  localStorage.setItem(POLICIES + ledger, text);
}

/** @param {string} ledger */
export const removePolicy = ledger => localStorage.removeItem(POLICIES + ledger);

/**
 * The address of a file for {@link prove}.
 * @param {string} ledger
 * @param {string[]} names
 * @param {Parameters<typeof withQuery>[1]} [query]
 */
export const proofPath = (ledger, names, query) => withQuery(path(ledger, ...names), { ...query, witnessed: policyOf(ledger) && 'true' });

/**
 * Verifies that the newest checkpoint of a shard continues the one that this browser saw last, and remembers it.
 * @param {string} ledger
 * @param {number} shard
 * @param {Keys} keys
 * @returns {Promise<{head: Tree, before: Seen | null}>}
 * @throws {Alarm}
 */
export async function follow(ledger, shard, keys) {
  const name = `${ledger} ${shard}`;

  // Two tabs that began with the same checkpoint could otherwise accept two different continuations.
  return navigator.locks.request(MEMORY + name, async () => {
    /** @type {Seen | null} */
    const before = recall(name);
    const head = await checkpointOf(ledger, shard, keys, { old: before?.treeSize ?? 0 }).catch(async error => {
      // The service refuses a size that it does not have. Its signed checkpoint then shows how much is missing.
      const shorter = before && error instanceof Problem && error.status === 400 && await checkpointOf(ledger, shard, keys, { old: 0 });
      if (shorter && shorter.treeSize < BigInt(before.treeSize)) {
        return shorter;
      }

      throw error;
    });
    if (before !== null) {
      await checkContinuation(ledger, shard, head, before);
    }

    remember(name, { treeSize: String(head.treeSize), root: hex(head.root), height: String(head.height), seen: new Date().toISOString() });
    return { head, before };
  });
}

/**
 * Verifies a file that the service has sent, and that its entries are in the chain that this browser follows. A signature alone does not
 * show the latter: the service has the key, and could sign a second history.
 * @template F, T
 * @param {string} ledger
 * @param {F} file A file, or several.
 * @param {(file: F, keys: string[], options: Options) => Promise<T>} verify
 * @param {(proven: T) => Tree[]} treesOf The signed trees that the result depends on.
 * @throws {Alarm}
 */
export async function prove(ledger, file, verify, treesOf) {
  const keys = await keysOf(ledger);
  const proven = await verify(file, [keys.text], { policy: policyOf(ledger) }).catch(async error => {
    if (!(error instanceof ProofError)) {
      throw error;
    }

    // If the ledger has another key altogether, this says so.
    await follow(ledger, 0, keys);
    throw new Alarm('The service sent an invalid proof', sentence(error));
  });
  for (const [origin, trees] of Map.groupBy(treesOf(proven), tree => tree.origin)) {
    const shard = Number(origin.split('/').at(-1));
    const { head } = await follow(ledger, shard, keys);
    for (const tree of new Map(trees.map(one => [`${one.treeSize} ${hex(one.root)}`, one])).values()) {
      await checkPrefix(ledger, shard, keys, tree, head);
    }
  }

  return { proven, keys };
}

/**
 * The message of a verifier as a sentence.
 * @param {Error} error
 */
export const sentence = ({ message }) => message[0].toUpperCase() + message.slice(1);

/**
 * @param {string} ledger
 * @param {number} shard
 * @param {import('../verify/types.js').Checkpoint} head
 * @param {Seen} before
 */
async function checkContinuation(ledger, shard, head, before) {
  const treeSize = BigInt(before.treeSize);
  const saw = `On ${moment(before.seen)} this browser saw ${counted(treeSize, 'entry', 'entries')} in shard ${shard}, up to block ${
    count(BigInt(before.height))}.`;
  if (head.treeSize < treeSize) {
    throw new Alarm('The service has lost entries',
      `${saw} The shard now has only ${count(head.treeSize)}. It was restored from an older backup, or truncated.`, ledger);
  }

  const root = Uint8Array.from(before.root.match(/../g) ?? [], digits => Number.parseInt(digits, 16));
  if (!await continues(head, { treeSize, root })) {
    throw new Alarm('The service has rewritten its chain',
      `${saw} The current chain does not contain all of them. Entries were changed, or the service was restored from an older backup `
      + 'and then took new transactions.', ledger);
  }
}

/**
 * @param {string} ledger
 * @param {number} shard
 * @param {Keys} keys
 * @param {Tree} tree
 * @param {Tree} head
 */
async function checkPrefix(ledger, shard, keys, tree, head) {
  const proof = tree.treeSize < head.treeSize
    ? await checkpointOf(ledger, shard, keys, { old: tree.treeSize, height: head.height })
    : { oldSize: tree.treeSize, path: [] };
  if (!await continues({ ...proof, treeSize: head.treeSize, root: head.root }, tree)) {
    throw new Alarm('The service keeps two histories',
      `This proof is signed, but its entry is not in the chain that this browser has saved for shard ${shard}.`);
  }
}

/**
 * @param {string} ledger
 * @param {number} shard
 * @param {Keys} keys
 * @param {{old: string | number | bigint, height?: bigint}} query
 */
async function checkpointOf(ledger, shard, keys, query) {
  const file = await askText(withQuery(path(ledger, 'shards', shard, 'checkpoint'), query));
  const checkpoint = await verifyCheckpoint(file, [keys.text]).catch(error => {
    const known = `${keys.isPasted ? 'you pasted' : 'this browser saved'} on ${moment(keys.since)}`;
    throw error instanceof ProofError
      ? new Alarm('The service signs with an unknown key',
        `Its checkpoint does not verify with the key that ${known}. ${sentence(error)}`, ledger)
      : error;
  });
  if (!checkpoint.origin.endsWith(`/${ledger}/${shard}`)) {
    throw new Alarm('The service sent the wrong chain', `For shard ${shard}, it sent a checkpoint of ${checkpoint.origin}.`);
  }

  return checkpoint;
}

/**
 * @param {string} ledger
 * @param {string} text
 */
async function checkKeys(ledger, text) {
  const keys = await readKeys([text]).catch(error => {
    throw new InputError(`These are not valid verifier keys: ${error.message}`);
  });
  if (keys.length === 0 || keys.some(key => key.name.split('/').at(-2) !== ledger)) {
    throw new InputError(`These are not the keys of the ledger ‘${ledger}’.`);
  }
}

/** @param {string} name */
const recall = name => JSON.parse(localStorage.getItem(MEMORY + name) ?? 'null');

/**
 * @template {Keys | Seen} T
 * @param {string} name
 * @param {T} value
 */
function remember(name, value) {
  localStorage.setItem(MEMORY + name, JSON.stringify(value));
  return value;
}
