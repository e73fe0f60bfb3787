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

// The query and the body of a call's request.
async function sentBy(call) {
  let sent;
  await assert.rejects(call(ledgerOn(async (url, { body }) => {
    sent = body ? JSON.parse(body) : new URL(url).search;
    return Response.json({ type: 'urn:synod:problem:forbidden' }, { status: 403 });
  })), { name: 'Refused' });
  return sent;
}

test('undefined is sent as null where no value would mean everything', async () => {
  const refund = { id: 'b', amounts: undefined, reference: undefined, metadata: { total: undefined } };
  assert.deepEqual(await sentBy(books => books.transactions.reverse('a', refund)), { id: 'b', amounts: null, metadata: {} });
  assert.deepEqual(await sentBy(books => books.transactions.post('a')), {});
  for (const [terms, pending] of [[{}, {}], [{ timeout: undefined }, { timeout: null }]]) {
    assert.deepEqual((await sentBy(books => books.transactions.reserve({ id: 'a', transfers: [], ...terms }))).pending, pending);
  }
});

test('amounts stay exact if the application gives BigInt a toJSON', async t => {
  t.after(() => delete BigInt.prototype.toJSON);
  BigInt.prototype.toJSON = function () {
    return Number(this);
  };
  assert.deepEqual(await sentBy(books => books.transactions.post('a', { amounts: [2n ** 53n + 1n] })), { amounts: ['9007199254740993'] });
});

test('the amounts of a refusal are bigints', async () => {
  const fetch = async () => Response.json({ type: 'urn:synod:problem:remaining-changed', remaining: ['5'] }, { status: 422 });
  const refusal = await ledgerOn(fetch).transactions.submit({ id: 'a', transfers: [] }).catch(error => error);
  assert.deepEqual(refusal.problem.remaining, [5n]);
});

test('a Map and a Set are sent with their content', async () => {
  const metadata = new Map([['order', '7']]);
  const marked = await sentBy(books => books.transactions.mark('a', { metadata, revision: 0 }));
  assert.deepEqual(marked, { metadata: { order: '7' }, revision: 0 });
  assert.equal(await sentBy(books => books.accounts.getMany(new Set(['a', 'b']))), '?id=a&id=b');
  assert.equal(await sentBy(books => books.transactions.list({ id: new Set(), metadata }).next()), '?limit=1000&id=&metadata.order=7');
  assert.equal(await sentBy(books => books.accounts.list(new Map([['prefix', 'a']])).next()), '?limit=1000&prefix=a');
});

test('values that would pass for an empty object are not sent', async t => {
  const fetch = t.mock.fn();
  const { transactions } = ledgerOn(fetch);

  // The amount `{}` is the whole balance.
  await assert.rejects(transactions.submit({ id: 'a', transfers: [{ amount: Promise.resolve(1n) }] }), /'amount' is of the type Promise/);
  await assert.rejects(transactions.list({ id: new Set(['a']).values() }).next(), RangeError);
  await assert.rejects(transactions.list(new URLSearchParams('id=a')).next(), RangeError);
  assert.equal(fetch.mock.callCount(), 0);
});

test('a reservation takes its terms also as the API writes them', async t => {
  const reservation = { id: 'a', pending: { timeout: 60 } };
  assert.deepEqual(await sentBy(books => books.transactions.reserve(reservation)), reservation);
  await assert.rejects(ledgerOn(t.mock.fn()).transactions.reserve({ ...reservation, timeout: 1 }), RangeError);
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
