// @ts-check
// The HTTP API. The caller's key is kept for this tab only, and is sent only in a header, only to the service that it was given for.

/** The service that `synod console` passes requests on to; empty if the service itself serves this page. */
const relayed = document.querySelector('meta[name=synod-server]')?.getAttribute('content') ?? '';

/** The address of the service. */
export const server = relayed || location.origin;
export const isRelayed = relayed !== '';

const KEY = `synod-key ${server}`;

/** An error of the API (RFC 9457), or a service that cannot be reached, with status 0. */
export class Problem extends Error {
  /**
   * @param {number} status
   * @param {Partial<Api.Problem>} body
   */
  constructor(status, { title, detail, errors }) {
    super(errors?.map(error => error.message).join(' ') || detail || `The service answered with status ${status}.`);
    this.status = status;
    this.title = title;
    this.paths = errors?.map(error => error.path) ?? [];
  }
}

export const hasKey = () => sessionStorage.getItem(KEY) !== null;

/** @param {string | null} key A key or a token; null to forget it. */
export const useKey = key => key === null ? sessionStorage.removeItem(KEY) : sessionStorage.setItem(KEY, key);

/**
 * The address of something in a ledger: in the console, and after `/v1` in the API.
 * @param {string} ledger
 * @param {(string | number)[]} names
 */
export const path = (ledger, ...names) =>
  `/ledgers/${[ledger, ...names].map(name => encodeURIComponent(name).replaceAll('%3A', ':')).join('/')}`;

/**
 * An address with a query. Parameters without a value are left out.
 * @param {string} address
 * @param {Record<string, string | number | bigint | null | undefined>} parameters
 */
export function withQuery(address, parameters) {
  const given = Object.entries(parameters).filter(([, value]) => value !== null && value !== undefined);
  const query = String(new URLSearchParams(given.map(([name, value]) => [name, String(value)]))).replaceAll('%3A', ':');
  return query === '' ? address : `${address}?${query}`;
}

/**
 * Reads JSON.
 * @param {string} address
 * @param {AbortSignal} [signal]
 * @returns {Promise<any>}
 */
export const ask = async (address, signal) => (await request(`/v1${address}`, { signal })).json();

/**
 * Reads a proof, or keys.
 * @param {string} address
 * @param {AbortSignal} [signal]
 */
export const askText = async (address, signal) => (await request(`/v1${address}`, { signal })).text();

/**
 * Sends JSON or a form, and reads JSON.
 * @param {string} method
 * @param {string} address
 * @param {object} body
 * @param {AbortSignal} [signal]
 * @returns {Promise<any>}
 */
export const send = async (method, address, body, signal) =>
  (await request(`/v1${address}`, { method, signal, body: body instanceof FormData ? body : JSON.stringify(body) })).json();

/**
 * Where people sign in; null if the service takes no tokens.
 * @returns {Promise<Api.ProtectedResource | null>}
 */
export const askProvider = () => request('/.well-known/oauth-protected-resource', {}).then(answer => answer.json(), () => null);

/**
 * Resolves after a time, once the tab is visible. It rejects when the signal is aborted.
 * @param {number} milliseconds
 * @param {AbortSignal} signal
 */
export async function pause(milliseconds, signal) {
  await new Promise(resolve => setTimeout(resolve, milliseconds));
  while (document.hidden && !signal.aborted) {
    await new Promise(resolve => document.addEventListener('visibilitychange', resolve, { once: true }));
  }

  signal.throwIfAborted();
}

/**
 * @param {string} address
 * @param {RequestInit} options
 */
async function request(address, options) {
  const key = sessionStorage.getItem(KEY);
  const headers = {
    ...key !== null && { Authorization: `Bearer ${key}` },
    ...typeof options.body === 'string' && { 'Content-Type': 'application/json' },
    ...isRelayed && { 'Synod-Server': server },
  };
  const answer = await fetch(address, { ...options, headers, cache: 'no-store', redirect: 'error' }).catch(error => {
    const unreached = new Problem(0, { title: 'The service cannot be reached', detail: `${server} does not answer.` });
    throw options.signal?.aborted ? error : unreached;
  });
  if (!answer.ok) {
    throw new Problem(answer.status, await answer.json().catch(() => ({})));
  }

  return answer;
}
