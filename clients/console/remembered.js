// @ts-check
// The mapping of an account's last bank file, with the answers and categories that it was made from. They are in the account's metadata,
// so colleagues share them, and backups and erasures cover them. They are compressed, since metadata has only 4 KiB.

import { ask, path, withQuery } from './api.js';
import { today } from './format.js';

export const DEFAULT_ACCOUNT = 'bank';

/** Among a file's answers: the mapping that is used in their place. */
export const REMEMBERED = 'remembered';

/** Among a file's answers: the account whose memory they include. */
export const RECALLED = 'recalled';

export const TOO_LARGE = 'The mapping is too large to be remembered. Download it for the next file.';

const KEY = 'import:mapping';
const FORMAT = 'deflate;base64,';

// The rest of the 4,096 bytes is for the lengths of the pairs, and for the digest of a reconciliation's save.
const MOST_BYTES = 3_900;

/** @typedef {{mapping: string, answers: string[][], savedOn: string}} Memory */

/**
 * Adds the memory of their account to a file's answers, once. It replaces the memory of the account that they named before.
 * @param {string} ledger
 * @param {URLSearchParams} answers
 */
export async function recall(ledger, answers) {
  const [account, former] = [answers.get('account') ?? DEFAULT_ACCOUNT, answers.get(RECALLED)];
  if (answers.has('mapping') || account === former) {
    return;
  }

  const [memory, replaced] = await Promise.all([memoryOf(ledger, account), former === null ? null : memoryOf(ledger, former)]);
  answers.set(RECALLED, account);
  replaced?.answers.forEach(([name, value]) => answers.delete(name, value));
  if (memory === null) {
    return;
  }

  // Further categories need a new mapping. The other answers hold only for a file that the remembered one fits.
  const needsNew = answers.has('category');
  const taken = memory.answers.filter(([name, value]) => name === 'category' ? !answers.has(name, value) : !needsNew && !answers.has(name));
  [...taken, ...needsNew ? [] : [[REMEMBERED, memory.mapping]]].forEach(([name, value]) => answers.append(name, value));
}

/**
 * An account's metadata with a mapping in it. It is the same object if it has that mapping, and null if the mapping does not fit.
 * @param {Record<string, string>} metadata
 * @param {string} mapping
 * @param {URLSearchParams} answers
 */
export async function withMapping(metadata, mapping, answers) {
  if (accountOf(mapping) === undefined || (await memoryIn(metadata))?.mapping.trim() === mapping.trim()) {
    return metadata;
  }

  const own = [...answers].filter(([name]) => !['account', 'mapping', REMEMBERED, RECALLED].includes(name));
  const json = new Blob([JSON.stringify({ mapping, answers: own, savedOn: today() })]);
  const packed = new Uint8Array(await new Response(json.stream().pipeThrough(new CompressionStream('deflate'))).arrayBuffer());
  const changed = { ...metadata, [KEY]: FORMAT + btoa(Array.from(packed, byte => String.fromCharCode(byte)).join('')) };
  return new Blob([JSON.stringify(changed)]).size <= MOST_BYTES ? changed : null;
}

/**
 * A file of several currencies has an account for each, such as `bank:EUR`, and any of them may have the memory.
 * @param {string} ledger
 * @param {string} account
 */
async function memoryOf(ledger, account) {
  /** @type {Api.AccountList} */
  const { accounts } = await ask(withQuery(path(ledger, 'accounts'), { prefix: account, text: FORMAT }));
  const memories = await Promise.all(accounts.map(one => memoryIn(one.metadata)));
  return memories.flatMap(one => one && accountOf(one.mapping) === account ? [one] : [])
    .sort((one, other) => other.savedOn.localeCompare(one.savedOn)).at(0) ?? null;
}

/**
 * @param {Record<string, string> | null | undefined} metadata
 * @returns {Promise<Memory | null>} Null also for a value that another program has changed.
 */
async function memoryIn(metadata) {
  try {
    const packed = new Blob([Uint8Array.from(atob(metadata?.[KEY]?.slice(FORMAT.length) ?? ''), letter => letter.charCodeAt(0))]);
    const { mapping, answers, savedOn } = await new Response(packed.stream().pipeThrough(new DecompressionStream('deflate'))).json();
    return { mapping: mapping.toString(), answers: [...new URLSearchParams(answers)], savedOn: String(savedOn) };
  } catch {
    return null;
  }
}

/** @param {string} mapping Its account, without the parts that columns add; undefined if columns give all of it, as in a journal. */
const accountOf = mapping => /"account"\s*:\s*"([^"{]+?)(?::\{[^"]*)?"/.exec(mapping)?.[1];
