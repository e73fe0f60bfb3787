// Every way in which a reservation ends: its events, its receipts, and the console's comparison with them.

import assert from 'node:assert/strict';
import { compareTransaction } from '../../console/claims.js';
import { verifyReceipt } from '../../verify/verify.js';

const LONG = 3600;

// Each reserves 80, and captures `parts`. Then `last` is the type and the amount of its last event.
const BY_CALLS = [
  { id: 'posted', parts: [], end: ['post'], last: ['pending-posted', 80] },
  { id: 'posted-less', parts: [], end: ['post', 10], last: ['pending-posted', 10] },
  { id: 'voided', parts: [], end: ['void'], last: ['pending-voided', 80] },
  { id: 'captured-at-once', parts: [80] },
  { id: 'captured', parts: [50, 30] },
  { id: 'rest-posted', parts: [50], end: ['post'], last: ['pending-posted', 30] },
  { id: 'rest-posted-less', parts: [50], end: ['post', 10], last: ['pending-posted', 10] },
  { id: 'rest-voided', parts: [30, 20], end: ['void'], last: ['pending-voided', 30] },
];
const BY_TIMEOUT = [
  { id: 'expired', parts: [], last: ['pending-expired', 80] },
  { id: 'rest-expired', parts: [30, 20], last: ['pending-expired', 30] },
];

const amountsOf = amount => [amount, 2 * amount].map(String);
const transfersOf = amount => amountsOf(amount).map((one, i) => ({ debit: 'bank', credit: ['ada', 'sales'][i], amount: one }));
const capturesOf = ({ id, parts }) => parts.map((amount, i) => ({ id: `${id}-${i}`, amounts: amountsOf(amount) }));

// The first cell of a CSV file may begin with a byte order mark, which is signed like any other character.
const reservationOf = ({ id }) => ({ id, transfers: transfersOf(80), reference: '\ufeffORD' });

export default [...[1, 4].map(shards => ({
  name: `reservations that calls end, ${shards > 1 ? 'across shards' : 'on one shard'}`,
  ledger: { shards },
  async run(session) {
    for (const ending of BY_CALLS) {
      const { id, end: [call, amount] = [] } = ending;
      await session.gives(['transactions.reserve', { ...reservationOf(ending), timeout: LONG }]);
      for (const capture of capturesOf(ending)) {
        await session.gives(['transactions.post', id, capture]);
      }

      if (call) {
        await session.gives([`transactions.${call}`, id, ...amount ? [{ amounts: amountsOf(amount) }] : []]);
      }
    }

    await check(session, BY_CALLS);
  },
})), {
  name: 'a reservation across shards is replaced, and a fee passes a freeze',
  ledger: { shards: 4 },
  async run(session) {
    const { gives, fails, send } = session;
    const ending = { id: 'stay', parts: [30], last: ['pending-voided', 50] };
    const raise = { ...reservationOf({ id: 'raised' }), timeout: LONG, replaces: 'stay' };
    await gives(['transactions.reserve', { ...reservationOf(ending), timeout: LONG }]);
    await gives(['transactions.post', 'stay', capturesOf(ending)[0]]);
    const changed = { code: 'remaining-changed', problem: { remaining: amountsOf(50) } };
    await fails(['transactions.reserve', { ...raise, ifRemaining: amountsOf(80) }], changed);
    await gives(['transactions.reserve', { ...raise, ifRemaining: amountsOf(50) }], { status: 'pending' });
    await fails(['transactions.void', 'stay'], { code: 'already-replaced' });
    const replaced = { error: 'refused', code: 'already-replaced' };
    await fails(['transactions.reserve', { ...reservationOf(ending), timeout: LONG }], replaced);
    await gives(['transactions.get', 'stay'], { status: 'voided', resolution: { replacedBy: 'raised', droppedAccounts: [] } });
    await check(session, [ending, { id: 'raised', parts: [] }]);
    const receipt = await gives(['transactions.receipt', 'stay']);
    await gives(['verifyReceipt', receipt, await gives(['keys'])], { entry: { replacedBy: 'raised' } });

    await gives(['transactions.submit', { id: 'bill', replaces: 'raised', transfers: transfersOf(80).slice(0, 1) }]);
    await gives(['transactions.get', 'raised'], { resolution: { droppedAccounts: ['sales'] } });

    const fee = { id: 'fee', transfers: [{ debit: 'ada', credit: 'sales', amount: '1' }] };
    await send('PATCH', '/accounts/ada', { status: 'frozen' });
    await fails(['transactions.submit', fee], { code: 'account-frozen' });
    await gives(['transactions.submit', { ...fee, pastFreeze: true }], { status: 'posted' });
  },
}, {
  name: 'reservations that time ends',
  async run(session) {
    // In one block, so that the captures precede the end however slow the machine is.
    const items = BY_TIMEOUT.flatMap(ending => [
      { submit: { ...reservationOf(ending), pending: { timeout: 1 } } },
      ...capturesOf(ending).map(capture => ({ post: { ...capture, transaction: ending.id } })),
    ]);
    await session.send('POST', '/batches', { atomic: true, items });
    for (const id of ['due', 'rest-due']) {
      await session.send('POST', '/transactions', { ...reservationOf({ id }), pending: { postAt: new Date(Date.now() + 2000) } });
    }

    // On a stalled machine the date comes before the capture, and posts everything.
    const [inTime, late] = [{ parts: [50], last: ['pending-posted', 30] }, { parts: [], last: ['pending-posted', 80] }];
    const rest = await session.send('POST', '/transactions/rest-due/post', { id: 'rest-due-0', amounts: amountsOf(50) })
      .then(() => inTime, error => error.message.includes('already-posted') ? late : Promise.reject(error));
    await check(session, [...BY_TIMEOUT, { id: 'due', ...late }, { id: 'rest-due', ...rest }]);
    const expired = { error: 'refused', code: 'already-expired' };
    await session.fails(['transactions.reserve', { ...reservationOf({ id: 'expired' }), timeout: 1 }], expired);
  },
}];

async function check(session, endings) {
  const expected = endings.map(({ parts, last }) => [['reserved', 80], ...parts.map(amount => ['posted', amount]), ...last ? [last] : []]);
  const openings = 3;
  const events = await session.gives(['events', openings + expected.flat().length, {}]);
  const keys = await session.gives(['keys']);
  for (const [i, ending] of endings.entries()) {
    const own = events.filter(({ data: { transaction } }) => (transaction?.partOf || transaction?.id) === ending.id);
    assert.deepEqual(
      own.map(({ type, data }) => [ending.id, type, data.transaction.transfers]),
      expected[i].map(([type, amount]) => [ending.id, `synod.${type}`, transfersOf(amount)]));
    await checkReceipts(session, keys, ending);
  }
}

async function checkReceipts({ gives, fails, send, ledger }, keys, ending) {
  const captures = capturesOf(ending).map(capture => capture.id);
  for (const id of [ending.id, ...captures]) {
    const receipt = await gives(['transactions.receipt', id]);
    const verifyAs = transaction => ['verifyReceipt', receipt, keys, { ledger, transaction }];
    const isEnd = id === ending.id || (!ending.last && id === captures.at(-1));
    await gives(verifyAs(id));
    await (isEnd ? gives(verifyAs(ending.id)) : fails(verifyAs(ending.id), 'proof'));
    await fails(verifyAs('another'), 'proof');

    const shown = await send('GET', `/transactions/${id}`);
    const { versions } = await verifyReceipt(await send('GET', `/transactions/${id}/receipt?of=metadata`), [keys]);
    const { subject } = await verifyReceipt(receipt, [keys]);
    assert.deepEqual([id, await compareTransaction(id, shown, versions, subject, shown.assets)], [id, []]);
  }
}
