// Behaviour that only this language has. The rest is in clients/conformance.

import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import test from 'node:test';
import { inspect } from 'node:util';
import { Synod, verifyWebhook } from 'synod-client';

const servers = ['http://a.invalid/below/', 'http://b.invalid'];
const ledgerOn = fetch => new Synod({ servers, fetch, apiKey: 'secret\r\n', retry: { firstDelayMs: 20_000 } }).ledger('x');

test('wrong options are refused at once', () => {
  for (const wrong of [{ servers: [] }, { servers: ['a.lan:5080'] }, { apiKey: 'a\nb' }, { retry: { attempts: 0 } }]) {
    assert.throws(() => new Synod({ servers, ...wrong }), RangeError);
  }
});

test('values that JSON would turn into null are not sent', async t => {
  const fetch = t.mock.fn();
  for (const wrong of [{ timeout: NaN }, { postAt: new Date('soon') }]) {
    await assert.rejects(ledgerOn(fetch).transactions.reserve({ id: 'a', transfers: [], ...wrong }), RangeError);
  }

  assert.equal(fetch.mock.callCount(), 0);
});

test('a server may be below a path, and the key is sent but not printed', async () => {
  const books = ledgerOn(async (url, { headers }) => new Response(`${url} ${headers.Authorization}`));
  assert.equal(await books.keys(), 'http://a.invalid/below/v1/ledgers/x/key/history Bearer secret');
  assert.doesNotMatch(inspect(books, { depth: null }), /secret/);
});

test('a signal ends a request and the wait for a retry', async () => {
  for (const answer of [new Promise(() => {}), new Response(null, { status: 429 })]) {
    const [stop, sent] = [new AbortController(), []];
    const books = ledgerOn(async (_, { signal }) => {
      sent.push(signal);
      setImmediate(() => stop.abort(new Error('enough')));
      return answer;
    });
    await assert.rejects(books.withSignal(stop.signal).events().next(), /enough/);
    assert.deepEqual([sent.map(signal => signal.aborted), getEventListeners(stop.signal, 'abort')], [[true], []]);
  }
});

test('a parsed body of a webhook is named as the mistake', () => assert.rejects(verifyWebhook({}, {}, 'whsec_AAAA'), /parsed JSON/));
