// Sends a request until it is answered (docs/reference/api/README.md, "Retries").

import { codeOf, OutcomeUnknown, Refused, type RequestError, Unavailable } from './errors.js';
import { type Aliases, Leaders, ledgerOf } from './leaders.js';
import type { Problem } from './models.js';
import { type RetryPolicy, Schedule, withDefaults, within } from './retry.js';
import { Servers } from './servers.js';
import { decode } from './wire.js';

export interface Options {
  /** The addresses of the service. The client prefers a ledger's leader, and leaves one that fails or hangs. */
  servers: readonly string[];

  /** An access key or a token; none for a service without access control. */
  apiKey?: string | undefined;
  retry?: RetryPolicy;

  /** Replaces the global `fetch`, for a proxy, a private certificate authority or tracing. */
  fetch?: (url: string, init: RequestInit) => Promise<Response>;
}

/** A call that `isAtMostOnce` is not sent again after an attempt that may have happened. */
export interface Call { method: string; path: string; body?: string; isWrite?: boolean; isAtMostOnce?: boolean; signal?: AbortSignal }

/** `followsUnknown` is true if an earlier attempt of the write may have happened. `link` is the header of that name. */
export interface Answer { status: number; text: string; link?: string | null; followsUnknown: boolean }

/** Status 0 stands for no answer, and then `text` says why. */
interface Attempt extends Aliases {
  status: number; text: string; retryAfter?: number; location?: string | null; link?: string | null; isUnsent?: boolean; cause?: unknown;
}

const IDENTIFY_MS = 4_000;
const BEFORE_SENDING = /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT|UNABLE_TO_VERIFY_LEAF_SIGNATURE)$|CERT/;

// A failure without one of Synod's problems may be a proxy's, sent after it has passed the request on.
const isForeign = (text: string) => !codeOf(problemOf(text));
const isFaultOfMachine = ({ status, text }: Attempt) => [0, 502, 503, 504].includes(status) || (status >= 500 && isForeign(text));
const mayHaveHappened = ({ status, text, isUnsent }: Attempt) =>
  status === 0 ? !isUnsent : isForeign(text) || (status >= 500 && status !== 503);
const isWorthRepeating = ({ status, text, retryAfter }: Attempt) =>
  [0, 408, 429, 502, 504].includes(status) || (status === 503 && retryAfter !== undefined) || (status >= 500 && isForeign(text));

export class Transport {
  readonly policy: Required<RetryPolicy>;
  readonly #servers: Servers;
  readonly #leaders: Leaders;
  readonly #headers: Record<string, string>;
  readonly #fetch: Options['fetch'];

  constructor(options: Options) {
    const key = options.apiKey?.trim();
    if (key && !/^[!-~]+$/.test(key)) {
      throw new RangeError('The API key has a character that no key has.');
    }

    this.policy = withDefaults(options.retry);
    this.#servers = new Servers(options.servers);
    this.#leaders = new Leaders(this.#servers.all);
    this.#headers = key ? { Authorization: `Bearer ${key}` } : {};
    this.#fetch = options.fetch;
  }

  async send(call: Call): Promise<Answer> {
    const schedule = new Schedule(this.policy, call.signal);
    const ledger = this.#servers.all.length > 1 ? ledgerOf(call.path) : '';
    for (let isUnknown = false; ;) {
      call.signal?.throwIfAborted();
      const server = this.#serverFor(ledger);
      const attempt = await this.#attempt(server, call, Math.min(schedule.remaining, this.policy.attemptMs));
      this.#learn(server, ledger, attempt);
      if (attempt.status >= 200 && attempt.status < 300) {
        return { status: attempt.status, text: attempt.text, link: attempt.link, followsUnknown: isUnknown };
      }

      isUnknown ||= call.isWrite === true && mayHaveHappened(attempt);
      const mayRepeat = isWorthRepeating(attempt) && !(isUnknown && call.isAtMostOnce === true);

      // Retry-After is about the machine that answered.
      if (!mayRepeat || !await schedule.wait(this.#serverFor(ledger) === server ? attempt.retryAfter : 0)) {
        throw errorOf(attempt, isUnknown, `attempt ${schedule.attempts} at ${server}`);
      }
    }
  }

  #serverFor(ledger: string): string {
    return this.#leaders.find(ledger) ?? this.#servers.current;
  }

  #learn(server: string, ledger: string, attempt: Attempt): void {
    if (isFaultOfMachine(attempt)) {
      this.#leaders.forget(server);
      this.#servers.leave(server);
    } else if (ledger) {
      this.#leaders.learn(server, ledger, attempt).forEach(address => void this.#identify(address));
    }
  }

  async #identify(server: string): Promise<void> {
    const { silo } = await this.#exchange(server, { method: 'GET', path: '/v1/caller' }, AbortSignal.timeout(IDENTIFY_MS));
    this.#leaders.identify(server, silo);
  }

  async #attempt(server: string, call: Call, limit: number): Promise<Attempt> {
    const stop = new AbortController();
    const exchange = this.#exchange(server, call, stop.signal);
    const watched = this.#servers.all.length > 1 ? this.#watch(server, exchange, stop.signal) : exchange;
    try {
      return await within(watched, limit, call.signal) ?? { status: 0, text: `no answer within ${Math.round(limit)} ms` };
    } finally {
      stop.abort();
    }
  }

  // A hung machine keeps its connections open. Probes distinguish it from one that is busy with a long request.
  async #watch(server: string, exchange: Promise<Attempt>, signal: AbortSignal): Promise<Attempt> {
    for (let probes = 0; !await within(exchange, probes < 3 ? 600 : 2_000, signal); probes++) {
      const probe = this.#exchange(server, { method: 'GET', path: '/health/ready' }, signal);
      const hasFailed = await within(Promise.race([exchange.then(() => false), probe.then(isFaultOfMachine)]), this.#servers.probeTime);
      if (hasFailed === undefined) {
        this.#servers.noteSlow(server);
      }

      if (hasFailed !== false) {
        return { status: 0, text: 'no answer, and a probe of /health/ready failed' };
      }
    }

    return exchange;
  }

  async #exchange(server: string, { method, path, body }: Call, signal: AbortSignal): Promise<Attempt> {
    const headers = body === undefined ? this.#headers : { ...this.#headers, 'Content-Type': 'application/json' };
    try {
      // A redirect may turn a POST into a GET, whose 200 would pass for the write's.
      const response = await (this.#fetch ?? fetch)(server + path, { method, headers, body, signal, redirect: 'manual' });
      const [retryAfter, location] = [delayOf(response.headers.get('Retry-After')), response.headers.get('Location')];
      const [silo, leader, link] = ['Synod-Silo', 'Synod-Leader', 'Link'].map(name => response.headers.get(name));
      return { status: response.status, text: await response.text(), retryAfter, location, silo, leader, link };
    } catch (cause) {
      const code = (cause as { cause?: { code?: string } }).cause?.code ?? '';
      return { status: 0, text: `${String(cause)} ${code}`.trim(), isUnsent: BEFORE_SENDING.test(code), cause };
    }
  }
}

function delayOf(retryAfter: string | null): number | undefined {
  const delay = /^\d+$/.test(retryAfter ?? '') ? Number(retryAfter) * 1000 : Date.parse(retryAfter ?? '') - Date.now();
  return Number.isNaN(delay) ? undefined : delay;
}

function errorOf({ status, text, location, cause }: Attempt, isUnknown: boolean, where: string): RequestError {
  const problem = problemOf(text);
  const redirect = status < 400 && location ? { detail: `The answer redirects to ${location}. Use the service's final address.` } : null;
  const why = status === 0 ? text : describe(status, redirect ?? problem);
  const isRefusal = status !== 0 && status !== 408 && status !== 429 && status < 500;

  // A refusal by the ledger's rules is final for this id. A refusal of the caller says nothing about earlier attempts.
  if (isUnknown && (!isRefusal || isForeign(text) || status === 401 || status === 403)) {
    return new OutcomeUnknown(`The outcome is unknown after ${where}: ${why}`, status, problem, { cause });
  }

  return isRefusal
    ? new Refused(why, status, problem, isUnknown)
    : new Unavailable(`Gave up after ${where}: ${why}`, status, problem, { cause });
}

function describe(status: number, problem: Partial<Problem>): string {
  const item = typeof problem.item === 'number' ? `Item ${problem.item}: ` : '';
  const errors = (problem.errors ?? []).map(error => `\n  ${error.path}: ${error.message}`).join('');
  return `${item}${problem.detail ?? 'The request failed.'} (HTTP ${`${status} ${codeOf(problem)}`.trim()})${errors}`;
}

// A proxy may answer with any body.
function problemOf(text: string): Partial<Problem> {
  try {
    const problem = decode('Problem', text);
    return codeOf(problem) ? problem : {};
  } catch {
    return {};
  }
}
