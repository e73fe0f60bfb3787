// The rule for retries (docs/reference/api/README.md, "Retries").

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { afterCommit, cut, delay, failItems, hang, lose, page, problem, redirect } from '../proxy.js';
import { payment } from '../session.js';

const pay = id => ['transactions.submit', payment(id)];
const payMany = (...ids) => ['transactions.submitMany', ids.map(id => payment(id))];
const failed = (...statuses) => ({ error: 'items-failed', results: statuses.map(status => ({ status })) });
const noQuorum = problem(503, { retryAfter: 0 });
const foreignProblem = (status, type) => () =>
  ({ status, type: 'application/problem+json', text: JSON.stringify({ type, title: 'A proxy', status, detail: 'A proxy.' }) });

export default [{
  name: 'answers are lost after the commit',
  async run({ gives, moved }) {
    await gives(pay('a'), { isNew: false }, [lose, cut, afterCommit(problem(504)), afterCommit(page(502))]);
    await gives(payMany('b', 'c'), [{ status: 200 }, { status: 200 }], [lose]);
    await gives(['transactions.reserve', { ...payment('d'), timeout: 600 }], { status: 'pending' }, [lose]);
    await gives(['transactions.post', 'd'], { status: 'posted' }, [lose]);
    await moved('a', 'b', 'c', 'd');
  },
}, {
  name: '408, 429 and 503, with and without Retry-After',
  async run({ gives, fails, moved, proxy, connect }) {
    await gives(pay('a'), { isNew: true }, [problem(429, { retryAfter: 1 }), problem(408), problem(429), noQuorum]);
    assert.ok(proxy.requests[1].time - proxy.requests[0].time > 900, 'The client did not wait.');
    await fails(pay('b'), { error: 'unavailable', code: 'stopped' }, [problem(503, { code: 'stopped' })]);
    await fails(pay('b'), 'unavailable', [problem(429, { retryAfter: 3600 })]);
    await fails(pay('b'), 'unavailable', [problem(429, { retryAfter: new Date(Date.now() + 3_600_000).toUTCString() })]);
    await connect({ attempts: 2 });
    await fails(pay('b'), 'unavailable', [noQuorum, noQuorum]);
    await moved('a');
  },
}, {
  name: 'an unknown outcome stays unknown',
  async run({ fails, moved, connect }) {
    await connect({ attempts: 2 });
    await fails(pay('a'), 'outcome-unknown', [lose, noQuorum]);
    await fails(pay('b'), 'outcome-unknown', [lose, problem(401)]);
    await fails(pay('c'), 'outcome-unknown', [problem(500)]);
    await fails(['transactions.submit', payment('d', '1', 'sales')], 'refused', [lose]);
    await fails(['accounts.get', 'ada'], 'unavailable', [cut, cut]);
    await fails(['batch', { items: [{ submit: payment('e') }], preview: true }], 'unavailable', [cut, cut]);
    await moved('a', 'b');
  },
}, {
  name: 'only the failed items of a batch are repeated',
  async run({ gives, moved, proxy }) {
    const results = [{ id: 'a', status: 201 }, { id: 'b', status: 201 }, { id: 'c', status: 200 }, { id: 'd', status: 201 }];
    await gives(payMany('a', 'b', 'c', 'd'), results, [failItems({ b: 503, c: 504, d: 429 }), failItems({ d: 503 })]);
    assert.deepEqual(proxy.requests.map(({ text }) => JSON.parse(text).items.length), [4, 3, 1]);
    await moved('a', 'b', 'c', 'd');
  },
}, {
  name: 'an unknown outcome of an item stays unknown',
  async run({ fails, moved, connect }) {
    await connect({ attempts: 2 });
    await fails(payMany('a', 'b'), failed(504, 503), [failItems({ a: 504, b: 503 }), failItems({ a: 503, b: 503 })]);
    await fails(payMany('c', 'd'), failed(201, 504), [failItems({ d: 503 }), lose, noQuorum]);
    await fails(payMany('e', 'f'), failed(201, 429), [failItems({ f: 429 }), noQuorum, noQuorum]);
    await fails(payMany('g', 'h'), failed(200, 504), [lose, failItems({ h: 503 }), failItems({ h: 503 })]);
    await moved('a', 'c', 'd', 'e', 'g', 'h');
  },
}, {
  name: 'a machine refuses connections, or has no quorum',
  async run({ gives, fails, moved, connect, proxy }) {
    // The local port of a connection does not listen, and no other program can take it.
    const socket = createConnection(new URL(proxy.servers[0]).port, '127.0.0.1').on('error', () => {});
    await once(socket, 'connect');
    const closed = `http://127.0.0.1:${socket.localPort}`;
    await connect({ servers: [closed], attempts: 2 });
    await fails(pay('a'), 'unavailable');
    await connect({ servers: [closed, ...proxy.servers] });
    await gives(pay('b'), {}, [problem(503, { retryAfter: 3600 })]);
    await gives(pay('c'));
    assert.equal(proxy.requests[0].machine, 1);
    await moved('b', 'c');
  },
}, {
  name: 'a slow machine is waited for, and a hung one is left',
  async run({ gives, fails, moved, connect, proxy }) {
    // The first attempt may take all the time, so that only a probe leads to a second.
    await connect({ servers: proxy.servers, attemptMs: 60_000 });
    await gives(pay('a'), { isNew: true }, [delay]);
    await gives(pay('b'), { isNew: false }, [hang]);
    await connect({ attempts: 1, attemptMs: 500 });
    await fails(pay('c'), 'outcome-unknown');
    await moved('a', 'b');
  },
}, {
  name: 'the answers of another service are no success',
  async run({ fails }) {
    await fails(pay('a'), 'protocol', [page(200)]);
    await fails(pay('a'), 'protocol', [() => ({ text: '{"status": "ok"}' })]);
    await fails(payMany('a'), 'protocol', [() => ({ text: '{"failed": 0, "results": []}' })]);
    await fails(['accounts.get', 'ada'], { error: 'refused', code: '' }, [page(404)]);
  },
}, {
  name: 'a write without a result checks its answer too',
  notDotNet: 'Its call returns the event.',
  run: ({ fails }) => fails(['webhooks.forget', 'shop', '0.1'], 'protocol', [page(200)]),
}, {
  name: 'a 5xx of a proxy is repeated at the next address',
  async run({ gives, moved, connect, proxy }) {
    await connect({ servers: proxy.servers });
    await gives(pay('a'), { isNew: false }, [afterCommit(page(503)), page(520)]);
    assert.deepEqual(proxy.requests.map(request => request.machine), [0, 1, 2]);
    await gives(['accounts.get', 'ada'], { balance: '1' }, [page(503), page(520), page(500), foreignProblem(503, 'about:blank')]);
    await moved('a');
  },
}, {
  name: 'a proxy cannot say that nothing happened',
  async run({ fails, moved, connect }) {
    await connect({ attempts: 1 });
    for (const answer of [...[503, 520, 403, 404, 408, 429].map(page), foreignProblem(503, 'about:blank'), foreignProblem(422, null)]) {
      await fails(pay('a'), 'outcome-unknown', [afterCommit(answer)]);
    }

    await fails(['accounts.get', 'ada'], 'unavailable', [page(503)]);
    await connect({ attempts: 2 });
    await fails(pay('b'), 'outcome-unknown', [lose, page(404)]);
    await fails(pay('c'), 'outcome-unknown', [afterCommit(page(503)), noQuorum]);
    await fails(payMany('d', 'e'), failed(201, 504), [failItems({ e: 503 }), afterCommit(page(503)), noQuorum]);
    await moved('a', 'b', 'c', 'd', 'e');
  },
}, {
  name: 'a redirect is named, and not followed',
  async run({ fails, moved, proxy }) {
    for (const status of [301, 302, 303, 307, 308]) {
      for (const [call, error] of [[pay('a'), 'outcome-unknown'], [['accounts.get', 'ada'], 'refused']]) {
        assert.match(await fails(call, error, [afterCommit(redirect(status))]), /redirects to \/v1\/ledgers/);
        assert.equal(proxy.requests.length, 1);
      }
    }

    await moved('a');
  },
}];
