// docs/reference/api/README.md, "Finding the leader". The proxy gives the aliases.

import assert from 'node:assert/strict';
import { problem } from '../proxy.js';
import { payment } from '../session.js';

const read = ['accounts.get', 'ada'];
const machinesOf = proxy => proxy.requests.map(request => request.machine);

async function findLastMachine({ gives, connect, proxy }) {
  Object.assign(proxy, { aliases: ['a', 'b', 'c'], leader: 'c' });
  await connect({ servers: proxy.servers });
  do {
    await gives(read);
  } while (machinesOf(proxy)[0] !== 2);
}

export default [{
  name: 'the leader is preferred until it fails',
  async run(session) {
    const { gives, moved, proxy } = session;
    await findLastMachine(session);
    await gives(['transactions.submit', payment('a')], { isNew: true }, [problem(503, { retryAfter: 3600 })]);
    assert.deepEqual(machinesOf(proxy), [2, 0]);
    await gives(read);
    assert.deepEqual(machinesOf(proxy), [0]);
    await moved('a');
  },
}, {
  name: 'Retry-After of the leader is respected',
  async run(session) {
    await findLastMachine(session);
    await session.fails(read, 'unavailable', [problem(429, { retryAfter: 3600 })]);
  },
}, {
  name: 'an address is left when its alias or the leader changes',
  async run(session) {
    const { gives, proxy } = session;
    for (const change of [{ aliases: ['a', 'b', 'd'] }, { aliases: ['a', 'b'] }, { leader: 'unlisted' }]) {
      await findLastMachine(session);
      Object.assign(proxy, change);
      await gives(read);
      await gives(read);
      assert.deepEqual(machinesOf(proxy), [0]);
    }
  },
}];
