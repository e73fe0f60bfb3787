// @ts-check
// Sends the requests that a user has confirmed. They stay in the tab's storage until the answer is definite, so that after a lost answer
// or a reload the same requests are repeated, with the same ids. Nothing is drawn here.

import { Problem, send, server } from './api.js';

const ANSWER_MILLISECONDS = 60_000;
const MARKS_AT_ONCE = 24;

/** @typedef {{sent: number, refusals: (Partial<Api.Problem> & {paths?: string[]})[]}} Progress */

let [deedKey, progressKey] = ['', ''];

/** @param {Api.Caller} caller A deed is offered again only to the caller who confirmed it. */
export function useCaller({ kind, name }) {
  [deedKey, progressKey] = ['deed', 'progress'].map(part => `synod-${part} ${server} ${kind} ${name}`);
}

/** @returns {Deed | null} The deed that has no definite answer yet. */
export const unanswered = () => JSON.parse(sessionStorage.getItem(deedKey) ?? 'null');

/** @param {Deed} deed */
export function keep(deed) {
  try {
    sessionStorage.setItem(progressKey, JSON.stringify({ sent: 0, refusals: [] }));
    sessionStorage.setItem(deedKey, JSON.stringify(deed));
  } catch (cause) {
    throw new Error('These changes are too large for the browser’s storage, so none was sent. Use the CLI.', { cause });
  }
}

/**
 * Sends the remaining requests of the kept deed. It rejects, and the deed stays, if the outcome is not known.
 * @param {Deed} deed
 * @param {boolean} isRepeat
 * @param {(sent: number) => void} report
 * @returns {Promise<Progress & {secret?: string}>}
 */
export async function carryOut({ writes, goesOn }, isRepeat, report) {
  /** @type {Progress} */
  const progress = JSON.parse(sessionStorage.getItem(progressKey) ?? '');
  let secret;
  while (progress.sent < writes.length && (goesOn || progress.refusals.length === 0)) {
    report(progress.sent);
    const answers = await Promise.all(together(writes, progress.sent).map(write => answerTo(write, !isRepeat && progress.sent === 0)));
    progress.sent += answers.length;
    progress.refusals.push(...answers.flatMap(answer => answer.refusals));
    secret = answers[0].secret;
    sessionStorage.setItem(progressKey, JSON.stringify(progress));
  }

  [deedKey, progressKey].forEach(key => sessionStorage.removeItem(key));
  return { ...progress, secret };
}

/**
 * The next requests. Marks of different transactions are sent side by side, and all others alone.
 * @param {Write[]} writes
 * @param {number} from
 */
function together(writes, from) {
  const next = writes.slice(from, from + MARKS_AT_ONCE);
  const end = next.findIndex((write, i) => write.method !== 'PATCH' || next.findIndex(other => other.address === write.address) < i);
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
