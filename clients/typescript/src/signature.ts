// Standard Webhooks 1.0.0, symmetric signatures.

import { InvalidWebhook } from './errors.js';
import type { LedgerEvent } from './models.js';
import { decode } from './wire.js';

const TOLERANCE_SECONDS = 300;

/**
 * Returns the event of a request that the service has signed within five minutes. An event may come twice, with the same `id`.
 * @param body The request's body, exactly as it came.
 * @param headers Those of `fetch`, of Node, or a plain object.
 * @param secrets The webhook's secret; during a change the old and the new one.
 * @throws {InvalidWebhook} The request must not be trusted.
 */
export async function verifyWebhook(
  body: string | Uint8Array,
  headers: Iterable<[string, string]> | Record<string, string | string[] | undefined>,
  secrets: string | readonly string[],
): Promise<LedgerEvent> {
  if (typeof body !== 'string' && !ArrayBuffer.isView(body)) {
    throw new TypeError('A webhook is verified with the text or the bytes of its body, not with parsed JSON.');
  }

  const keys = await keysOf([secrets].flat());
  const pairs = Symbol.iterator in headers ? [...headers] : Object.entries(headers);
  const [id, sent, signatures] = ['webhook-id', 'webhook-timestamp', 'webhook-signature']
    .map(name => pairs.filter(([key]) => key.toLowerCase() === name).flatMap(([, value]) => value ?? []).join(' '));
  if (!id || !signatures || !/^\d+$/.test(sent)) {
    throw new InvalidWebhook('The header webhook-id, webhook-timestamp or webhook-signature is missing or malformed.');
  }

  const text = typeof body === 'string' ? body : new TextDecoder('utf-8', { ignoreBOM: true }).decode(body);
  const signed = new TextEncoder().encode(`${id}.${sent}.${text}`);
  const digests = await Promise.all(keys.map(key => crypto.subtle.sign('HMAC', key, signed)));
  const expected = digests.map(digest => `v1,${btoa(String.fromCharCode(...new Uint8Array(digest)))}`);
  if (!signatures.split(' ').some(signature => expected.some(own => equalInConstantTime(own, signature)))) {
    throw new InvalidWebhook('No signature fits: the secret is another one, or the body is not exactly as it came.');
  }

  if (Math.abs(Date.now() / 1000 - Number(sent)) > TOLERANCE_SECONDS) {
    throw new InvalidWebhook('Its time is more than five minutes from now: it is a replay, or one of the two clocks is wrong.');
  }

  return decode('LedgerEvent', text);
}

function keysOf(secrets: string[]): Promise<CryptoKey[]> {
  if (secrets.length === 0 || !secrets.every(secret => /^whsec_[A-Za-z0-9+/]{2,}={0,2}\s*$/.test(secret))) {
    throw new RangeError('A webhook is verified with one or more secrets, each whsec_ and base64.');
  }

  return Promise.all(secrets.map(secret => {
    const bytes = Uint8Array.from(atob(secret.slice('whsec_'.length)), letter => letter.charCodeAt(0));
    return crypto.subtle.importKey('raw', bytes, { name: 'HMAC', hash: 'SHA-256' }, false, ['sign']);
  }));
}

function equalInConstantTime(own: string, sent: string): boolean {
  return [...own].reduce((bits, letter, i) => bits | (letter.charCodeAt(0) ^ sent.charCodeAt(i)), own.length ^ sent.length) === 0;
}
