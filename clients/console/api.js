// @ts-check
// The HTTP API. The caller's key is kept in open tabs only, and is sent only in a header, only to the service that it was given for.

import { root } from './address.js';
import { withLocalTimes } from './format.js';

/** @param {string} name A value that the service has written into the page. */
const meta = name => document.querySelector(`meta[name=synod-${name}]`)?.getAttribute('content') ?? '';

/** The service that `synod console` passes requests on to; empty if the service itself serves this page. */
const relayed = meta('server');

/** The address of the service. */
export const server = relayed || location.origin + root;
export const isRelayed = relayed !== '';

/** False in an application's own silo, which cannot read bank files. */
export const hasPreviews = meta('lacks') !== 'previews';

/** True in an application that has a sign-in of its own. */
export const hasLogin = meta('sign-in') !== '';

/** How the application's user signs out: `cookie`, or the address of its page for that. It is empty if there is no way. */
let userSignOut = meta('sign-out');

const POLL = 'Synod-Poll';
const CALLER = '/v1/caller';
const KEY = `synod-key ${server}`;
const tabs = new BroadcastChannel(KEY);

/** @type {Api.Caller | undefined} The last caller that the service admitted since this page was loaded. */
let admitted;

/** @type {() => void} */
let onCallerChanged = () => {};

/** An error of the API (RFC 9457), or a service that cannot be reached, with status 0. */
export class Problem extends Error {
  /**
   * @param {number} status
   * @param {Partial<Api.Problem>} body
   */
  constructor(status, { type, title, detail, errors }) {
    super(withLocalTimes(errors?.map(error => error.message).join(' ') || detail || `The service responded with status ${status}.`));
    this.status = status;

    // A proxy may send problem details of its own, which say nothing about the outcome of a write.
    this.type = String(type).startsWith('urn:synod:problem:') ? type : undefined;
    this.title = this.is('malformed-request') ? 'Check your input' : title;
    this.paths = errors?.map(error => error.path) ?? [];
  }

  /** @param {string} name Such as `batch-apart`. */
  is(name) {
    return this.type === `urn:synod:problem:${name}`;
  }
}

export const hasKey = () => sessionStorage.getItem(KEY) !== null;

/** @param {string} key A key or a token. */
export const useKey = key => sessionStorage.setItem(KEY, key);

/** Forgets a key that the service has refused, so that no other tab gets it, and asks the open tabs for another. */
export function dropKey() {
  const refusedKey = sessionStorage.getItem(KEY);
  if (refusedKey !== null) {
    sessionStorage.removeItem(KEY);
    admitted = undefined;
    tabs.postMessage({ wantsKey: true, refusedKey });
  }
}

export const canSignOut = () => hasKey() || userSignOut !== '';

/** Forgets the key in all tabs. Without a key, it ends the application's login. */
export async function signOut() {
  if (hasKey()) {
    sessionStorage.removeItem(KEY);
    tabs.postMessage({ isSignedOut: true });
  } else if (userSignOut === 'cookie') {
    await request('/sign-out', { method: 'POST' });
    forgetUser();
    tabs.postMessage({ isUserSignedOut: true });
  } else {
    location.assign(userSignOut);
    return;
  }

  onCallerChanged();
}

/** The next 401 then shows the page for signing in. A reload could sign the user in again unasked, at an identity provider. */
function forgetUser() {
  admitted = undefined;
  userSignOut = '';
}

/** Leaves for the application's sign-in, which leads back to this page. */
export function signInToApplication() {
  sessionStorage.removeItem(KEY);
  location.assign(withQuery(`${root}/sign-in`, { returnUrl: location.pathname + location.search }));
}

/**
 * Asks the open tabs for their key if this one has none, and answers them from now on.
 * @param {() => unknown} changed Called when another tab has given a key or found this one refused, after a sign-out, and when a poll finds
 * that a login has ended.
 */
export function shareKey(changed) {
  onCallerChanged = changed;
  tabs.onmessage = ({ data: { wantsKey, refusedKey, isSignedOut, isUserSignedOut, key } }) => {
    if (refusedKey === sessionStorage.getItem(KEY)) {
      changed();
    } else if (wantsKey && hasKey()) {
      tabs.postMessage({ key: sessionStorage.getItem(KEY) });
    } else if (isSignedOut) {
      sessionStorage.removeItem(KEY);
      changed();
    } else if (isUserSignedOut) {
      forgetUser();
      changed();
    } else if (key && !hasKey()) {
      useKey(key);
      changed();
    }
  };
  tabs.postMessage({ wantsKey: !hasKey() });
}

/**
 * The address of something in a ledger: in the console, and after `/v1` in the API.
 * @param {string} ledger
 * @param {(string | number)[]} names
 */
export const path = (ledger, ...names) =>
  `/ledgers/${[ledger, ...names].map(name => encodeURIComponent(name).replaceAll('%3A', ':')).join('/')}`;

/**
 * An address with a query. Parameters without a value are left out, and a list repeats its parameter.
 * @param {string} address
 * @param {Query} parameters
 */
export function withQuery(address, parameters) {
  const given = Object.entries(parameters).flatMap(([name, value]) => [value ?? []].flat().map(one => [name, String(one)]));
  const query = String(new URLSearchParams(given)).replaceAll('%3A', ':');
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
 * Reads JSON that no user has asked for. The request is marked, so that it does not keep an application's login alive.
 * @type {typeof ask}
 */
export const poll = async (address, signal) => (await request(`/v1${address}`, { signal, headers: { [POLL]: 'true' } })).json();

/** @param {AbortSignal} signal */
export async function askCaller(signal) {
  admitted = /** @type {Api.Caller} */ (await (await request(CALLER, { signal })).json());
  return admitted;
}

/**
 * Reads a proof, or keys.
 * @param {string} address
 * @param {AbortSignal} [signal]
 */
export const askText = async (address, signal) => (await request(`/v1${address}`, { signal })).text();

/**
 * Has the ledger write a proof, and reads it.
 * @param {string} address
 */
export const putText = async address => (await request(`/v1${address}`, { method: 'PUT' })).text();

/**
 * Reads a page of a list as CSV, and the cursor of the next.
 * @param {string} address
 */
export const askCsv = address => askPage(address, { headers: { Accept: 'text/csv' } });

/**
 * Reads a text, and the cursor of the next one.
 * @param {string} address
 * @param {{headers?: Record<string, string>, signal?: AbortSignal}} options
 */
export async function askPage(address, options) {
  const answer = await request(`/v1${address}`, options);
  const next = /<(\?[^>]*)>; rel="next"/.exec(answer.headers.get('Link') ?? '')?.[1];
  return { text: await answer.text(), cursor: new URLSearchParams(next).get('cursor') };
}

/**
 * Sends JSON or a form, and reads JSON.
 * @param {string} method
 * @param {string} address
 * @param {object} [body]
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
 * @returns {Promise<Response>}
 */
async function request(address, options) {
  const key = sessionStorage.getItem(KEY);
  const headers = {
    ...options.headers,
    ...key !== null && { Authorization: `Bearer ${key}` },
    ...typeof options.body === 'string' && { 'Content-Type': 'application/json' },
    ...isRelayed && { 'Synod-Server': server },
  };
  const answer = await fetch(root + address, { ...options, headers, cache: 'no-store', redirect: 'manual' }).catch(error => {
    const unreached = new Problem(0, { title: 'The service cannot be reached', detail: `${server} does not respond.` });
    throw options.signal?.aborted ? error : unreached;
  });
  const isRedirected = answer.type === 'opaqueredirect';
  const hasLoginEnded = answer.status === 401 && key === null && admitted?.kind === 'user';
  if (hasLoginEnded && POLL in headers) {
    forgetUser();
    onCallerChanged();
  } else if (hasLoginEnded || (admitted && isRedirected)) {
    // The login of the application or of a proxy has ended, unless only this address is refused. Loading the page leads to its sign-in.
    // The request never settles, so that a confirmed deed is offered again afterwards.
    await (address === CALLER ? new Promise(() => location.reload()) : request(CALLER, {}));
  }

  if (isRedirected) {
    throw new Problem(0, { title: 'The request was redirected', detail: `${server} may want you to sign in. Load this page again.` });
  }

  if (!answer.ok) {
    // A proxy's error is no JSON. An answer that was cut off is no answer.
    throw new Problem(answer.status, await answer.json().catch(error => error instanceof SyntaxError ? {} : Promise.reject(error)));
  }

  return answer;
}
