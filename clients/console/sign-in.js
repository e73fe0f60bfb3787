// @ts-check
// Signs in at the service's OpenID Connect provider: an authorization code with PKCE (RFC 7636). The token is then used like a key.

import { currentAddress, replaceAddress, root } from './address.js';
import { server, useKey } from './api.js';

const ANSWER_SECONDS = 20;
const BEGUN = `synod-sign-in ${server}`;
const redirect = `${location.origin}${root}/`;

/**
 * Leaves for the provider, which sends the browser back.
 * @param {Api.ProtectedResource} resource
 */
export async function signIn({ authorization_servers: [issuer], console_client_id: client, scopes_supported: scopes, audience }) {
  const provider = await read(`${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`);
  const [verifier, state] = [random(), random()];
  const to = currentAddress();
  sessionStorage.setItem(BEGUN, JSON.stringify({ tokens: provider.token_endpoint, client, verifier, state, to }));
  const challenge = base64url(new Uint8Array(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(verifier))));
  const address = new URL(provider.authorization_endpoint);

  // Some providers need the audience, and the others ignore it (RFC 6749, section 3.1).
  Object.entries({
    response_type: 'code', client_id: client, redirect_uri: redirect, scope: scopes?.join(' '), audience, state,
    code_challenge: challenge, code_challenge_method: 'S256',
  }).forEach(([name, value]) => address.searchParams.set(name, value ?? ''));
  location.assign(address);
}

/**
 * Gets the token if the provider has just sent the browser back. The code leaves the address before anything else happens.
 * @param {() => void} onWait Called before the provider is asked.
 */
export async function comeBack(onWait) {
  const sent = new URLSearchParams(location.search);
  if (!sent.has('state') && !sent.has('code')) {
    return;
  }

  const begun = JSON.parse(sessionStorage.getItem(BEGUN) ?? 'null');
  sessionStorage.removeItem(BEGUN);
  replaceAddress(begun?.to ?? '/');
  const code = sent.get('code');
  if (begun === null || sent.get('state') !== begun.state) {
    throw new Error('This sign-in was not started in this tab. Sign in again.');
  }

  if (code === null) {
    throw new Error(refusalIn(Object.fromEntries(sent)) ?? 'The identity provider sent no authorization code.');
  }

  const body = new URLSearchParams({
    grant_type: 'authorization_code', client_id: begun.client, redirect_uri: redirect, code, code_verifier: begun.verifier,
  });
  onWait();
  useKey((await read(begun.tokens, { method: 'POST', body })).access_token);
}

/**
 * @param {string} address
 * @param {RequestInit} [options]
 */
async function read(address, options) {
  const signal = AbortSignal.timeout(ANSWER_SECONDS * 1000);
  const late = new Error(`${address} did not respond within ${ANSWER_SECONDS} seconds. Sign in again.`);
  const answer = await fetch(address, { ...options, signal }).catch(() => {
    throw signal.aborted ? late
      : new Error(`${address} cannot be reached. It must be on the issuer’s host, and allow CORS requests from ${location.origin}.`);
  });
  const body = await answer.json().catch(() => signal.aborted ? Promise.reject(late) : {});
  if (!answer.ok) {
    throw new Error(refusalIn(body) ?? `The provider responded with status ${answer.status}.`);
  }

  return body;
}

/** @param {{error?: string, error_description?: string}} response The provider's (RFC 6749, sections 4.1.2.1 and 5.2). */
function refusalIn({ error, error_description: description }) {
  const refusal = error === 'access_denied'
    ? 'The sign-in was cancelled, or the identity provider denied it. Sign in again, or ask the provider’s administrator for access.'
    : error && `The identity provider refused the sign-in with the code ${error}. Sign in again, or tell the provider’s administrator.`;
  return refusal && description ? `${refusal} The provider says: ${description}` : refusal ?? description;
}

/** @param {Uint8Array} bytes */
const base64url = bytes => btoa(String.fromCharCode(...bytes)).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');

const random = () => base64url(crypto.getRandomValues(new Uint8Array(32)));
