// @ts-check
// Sends the requests that a user has confirmed. They stay in the browser's storage until the answer is definite, so that after a lost
// answer the same requests are repeated, with the same ids. Nothing is drawn here.

import { Problem, send, server } from './api.js';

const ANSWER_MILLISECONDS = 60_000;
const MARKS_AT_ONCE = 24;

/** @typedef {{sent: number, refusals: (Partial<Api.Problem> & {paths?: string[]})[]}} Progress */

let prefix = '';

/** @param {Api.Caller} caller A deed is offered again only to the caller who confirmed it. */
export function useCaller({ kind, name }) {
  prefix = `synod-deed ${JSON.stringify([server, kind, name])}`;
}

/**
 * A payment outlasts its tab, since a new dialog would give it a new id, and move the money again. Other deeds are safe to confirm anew,
 * and may have a secret, such as a webhook's URL.
 * @param {Deed} deed
 */
const storageOf = deed => deed.expected ? localStorage : sessionStorage;

/** @param {KeptDeed} deed */
const progressKeyOf = ({ key }) => `progress of ${key}`;

/** @returns {KeptDeed | null} A deed of this or another tab that has no definite answer yet. */
export function unanswered() {
  const [text] = [sessionStorage, localStorage]
    .flatMap(storage => Object.keys(storage).filter(key => key.startsWith(prefix)).sort().map(key => storage.getItem(key)));
  return JSON.parse(text ?? 'null');
}

/** @param {KeptDeed} deed False once any tab has got its answer, or has given it up. */
export const isKept = deed => storageOf(deed).getItem(deed.key) !== null;

/**
 * @param {Deed} deed
 * @returns {KeptDeed}
 */
export function keep(deed) {
  const confirmedAt = new Date().toISOString();
  const kept = { ...deed, confirmedAt, key: `${prefix} ${confirmedAt}` };
  try {
    storageOf(kept).setItem(kept.key, JSON.stringify(kept));
  } catch (cause) {
    throw new Error('These changes are too large for the browser’s storage, so none was sent. Use the CLI.', { cause });
  }

  return kept;
}

/** @param {KeptDeed} deed */
export const forget = deed => [deed.key, progressKeyOf(deed)].forEach(key => storageOf(deed).removeItem(key));

/**
 * Sends the remaining requests of a deed. It rejects, and the deed stays, if the outcome is not known.
 * @param {KeptDeed} deed
 * @param {boolean} isRepeat
 * @param {(sent: number) => void} report
 * @returns {Promise<Progress & {secret?: string}>}
 */
export async function carryOut(deed, isRepeat, report) {
  const { writes, goesOn } = deed;
  /** @type {Progress} */
  const progress = JSON.parse(storageOf(deed).getItem(progressKeyOf(deed)) ?? 'null') ?? { sent: 0, refusals: [] };
  let secret;
  while (progress.sent < writes.length && (goesOn || progress.refusals.length === 0)) {
    report(progress.sent);
    const answers = await Promise.all(together(writes, progress.sent).map(write => answerTo(write, !isRepeat && progress.sent === 0)));
    progress.sent += answers.length;
    progress.refusals.push(...answers.flatMap(answer => answer.refusals));
    secret = answers[0].secret;
    if (isKept(deed)) {
      storageOf(deed).setItem(progressKeyOf(deed), JSON.stringify(progress));
    }
  }

  forget(deed);
  return { ...progress, secret };
}

/**
 * The next requests. Marks of different transactions are sent side by side, and all others alone.
 * @param {Write[]} writes
 * @param {number} from
 */
function together(writes, from) {
  const next = writes.slice(from, from + MARKS_AT_ONCE);
  const isMark = (/** @type {Write} */ { method, address }) => method === 'PATCH' && address.includes('/transactions/');
  const end = next.findIndex((write, i) => !isMark(write) || next.findIndex(other => other.address === write.address) < i);
  return end < 0 ? next : next.slice(0, Math.max(end, 1));
}

/**
 * @param {Write} write
 * @param {boolean} isFirst True if nothing of the deed was sent before.
 * @returns {Promise<{refusals: Progress['refusals'], secret?: string}>}
 */
async function answerTo(write, isFirst, refusedBefore = Infinity) {
  /** @type {Partial<Api.Results> & {secret?: string, paths?: string[]}} */
  const { results = [], secret, paths } = await send(write.method, write.address, write.body, AbortSignal.timeout(ANSWER_MILLISECONDS))
    .catch(error => error instanceof Problem
      ? { results: [{ status: error.status, problem: { ...error, detail: error.message } }], paths: error.paths }
      : Promise.reject(new Error('No response arrived.')));
  const refusals = results.flatMap(({ status, problem }) => problem && !(problem.type && status === write.doneIf)
    ? [{ status, type: problem.type, title: problem.title, detail: problem.detail, paths }] : []);
  const unknown = refusals.find(refusal => !isDefinite(refusal, isFirst && results.length === 1));
  if (unknown) {
    throw new Problem(unknown.status, unknown);
  }

  // Items on different shards run side by side, so one may have overtaken the item that provides its funds.
  return results.length > 1 && refusals.length < refusedBefore && refusals.some(({ type }) => type.endsWith(':insufficient-funds'))
    ? answerTo(write, false, refusals.length)
    : { refusals, secret };
}

/**
 * A refused key or a busy service says nothing about an earlier attempt. An error without a type is a proxy's.
 * @param {{status: number, type?: string}} refusal
 * @param {boolean} isFirst
 */
const isDefinite = ({ status, type }, isFirst) => type === undefined || [401, 408, 429].includes(status) || type.endsWith(':forbidden')
  ? isFirst && status >= 400 && status < 500
  : status < 500 || (isFirst && status === 503 && !type.endsWith(':transaction-undecided'));
