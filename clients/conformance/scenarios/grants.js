// Credits that expire, from the request to the proof.

import assert from 'node:assert/strict';
import { lose } from '../proxy.js';
import { payment } from '../session.js';

const EXPIRIES = { a: '2099-02-01T00:00:00+00:00', b: '2099-04-01T00:00:00+02:00' };

const grant = (id, amount, expiresAt = EXPIRIES[id]) => ({ id, transfers: [{ debit: 'bank', credit: 'ada', amount, expiresAt }] });
const change = (kind, transaction, amount) => ({ transfer: 0, kind, transaction, amount });
const signed = one => ({ ...one, giver: 'bank', expiresAt: `${Date.parse(EXPIRIES[one.transaction])}000` });

export default [{
  name: 'a grant is given on a schedule, or cancelled before',
  async run({ gives, fails }) {
    const ahead = (id, amount) => ({ ...grant(id, amount), postAt: '2099-01-01' });
    await gives(['transactions.reserve', ahead('a', '30')], { status: 'pending', grantChanges: [{ kind: 'given', pending: true }] });
    await gives(['transactions.reserve', ahead('b', '50')]);
    await fails(['transactions.submit', payment('early', '1', 'ada', 'sales')], { code: 'insufficient-funds' });

    await gives(['transactions.void', 'b'], { status: 'voided' });
    await gives(['transactions.post', 'a'], { resolution: { grantChanges: [change('given', 'a', '30')] } });
    await gives(['accounts.get', 'ada'], { balance: '30', grants: [{ transaction: 'a', left: '30' }] });
  },
}, {
  name: 'grants are given, spent, refunded and proven',
  async run({ gives, fails, send }) {
    const keys = await gives(['keys']);
    async function proves(id, ...changes) {
      await gives(['verifyReceipt', await gives(['transactions.receipt', id]), keys], { entry: { grantChanges: changes.map(signed) } });
    }

    const given = change('given', 'a', '30');
    await gives(['transactions.submit', grant('a', '30')], { grantChanges: [given] }, [lose]);
    await proves('a', given);
    await fails(['transactions.submit', grant('a', '30', EXPIRIES.b)], { code: 'transaction-conflict' });
    await fails(['transactions.submit', grant('old', '1', '2020-01-01T00:00:00+00:00')], { error: 'refused', code: 'against-grant' });
    await gives(['transactions.submitMany', [payment('top-up', '100'), grant('b', '50')]], [{ status: 201 }, { status: 201 }]);
    await proves('b', change('given', 'b', '50'));

    await gives(['transactions.reserve', { ...payment('job', '60', 'ada', 'sales'), timeout: 3600 }], { status: 'pending' });
    const grants = [{ transaction: 'a', left: '0', reserved: '30' }, { transaction: 'b', left: '20', reserved: '30' }];
    await gives(['accounts.get', 'ada'], { balance: '180', grants });

    const posted = [change('drawn', 'a', '30'), change('drawn', 'b', '10')];
    await gives(['transactions.post', 'job', { amounts: ['40'] }], { resolution: { grantChanges: posted } });
    await proves('job', ...posted);
    const returned = change('returned', 'b', '5');
    await gives(['transactions.reverse', 'job', { id: 'refund', amounts: ['5'] }], { grantChanges: [returned] });
    await proves('refund', returned);

    const statement = await send('GET', '/accounts/ada/statement?from=0');
    await gives(['verifyStatement', statement, keys], { postings: ['0 30', '0 100', '0 50', '40 0', '0 5'] });
    await fails(['verifyStatement', statement.split(/^(?=c2sp\.org)/m).toSpliced(1, 1).join(''), keys], 'proof');
  },
}, {
  name: 'grants are listed, extended and ended',
  async run({ gives, fails, send }) {
    await send('POST', '/transactions', [grant('a', '30'), grant('b', '50')]);
    const [a, b] = [{ account: 'ada', asset: 'EUR/2', transaction: 'a', left: '30' }, { transaction: 'b', left: '50' }];
    await gives(['grants.list', { limit: 1 }], [a, b]);
    await gives(['grants.list', { limit: 9, expiresBefore: '2099-03-01T00:00:00+00:00' }], [a]);
    await gives(['grants.list', { limit: 9, prefix: 'sales' }], []);

    const later = { expiresAt: '2099-06-01T00:00:00+00:00' };
    await fails(['grants.change', 'a', { ...later, account: 'sales' }], { error: 'refused', code: 'against-grant' });
    await fails(['grants.change', 'none', later], { error: 'refused', code: 'transaction-not-found' });
    assert.ok((await gives(['grants.change', 'a', { ...later, account: 'ada' }])).timestamp);
    await gives(['grants.list', { limit: 9 }], [b, a]);

    // The retry after a lost response changes nothing, so its response has only nulls.
    await gives(['grants.change', 'b', { expiresAt: 'now' }], { timestamp: null }, [lose]);
    await gives(['accounts.get', 'ada'], { balance: '30', permanent: '0', grants: [{ transaction: 'a' }] });
    await fails(['grants.change', 'b', later], { error: 'refused', code: 'against-grant' });
  },
}, {
  name: 'a preview names the rest of a job that lapses, and the job is found by its posted amount',
  async run({ gives, send }) {
    await send('POST', '/transactions', grant('a', '30'));
    await gives(['transactions.reserve', { ...payment('job', '30', 'ada', 'sales'), timeout: 3600 }]);
    await gives(['grants.change', 'a', { expiresAt: 'now' }]);
    const items = [{ post: { transaction: 'job', amounts: ['4'] } }];
    await gives(['batch', { items, preview: true }], [{ lapses: [{ account: 'ada', giver: 'bank', transaction: 'a', amount: '26' }] }]);
    await gives(['batch', { items }]);
    await gives(['transactions.list', { maxAmount: '4' }], [{ id: 'job' }]);
    await gives(['transactions.list', { maxAmount: '4', postedAmounts: false }], []);
  },
}, {
  name: 'a grant pays across shards',
  ledger: { shards: 4, together: 1 },
  async run({ gives, send }) {
    await send('POST', '/accounts', { id: 'ada:gifts', asset: 'EUR/2', overdraft: 'unlimited' });
    await send('POST', '/transactions', { id: 'a', transfers: [{ ...grant('a', '30').transfers[0], debit: 'ada:gifts' }] });
    const [keys, grantChanges] = [await gives(['keys']), [change('drawn', 'a', '5')]];
    await gives(['transactions.submit', payment('paid', '5', 'ada', 'bank')], { grantChanges });
    await gives(['transactions.reserve', { ...payment('job', '5', 'ada', 'bank'), timeout: 3600 }], { grantChanges: null });
    await gives(['transactions.post', 'job'], { resolution: { grantChanges } });
    for (const id of ['paid', 'job']) {
      await gives(['verifyReceipt', await gives(['transactions.receipt', id]), keys], { legs: 1, entry: { grantChanges } });
    }
  },
}, {
  name: 'a lapse has an event and a receipt',
  async run({ gives, send }) {
    const { next: after } = await send('GET', '/events?after=now&wait=0');
    await giveBriefly(send, 500);
    const lapsed = { grantChanges: [change('lapsed', 'brief', '7')] };
    const [, { subject }] = await gives(['events', 2, { after }], [{ subject: 'brief' }, { data: { transaction: lapsed } }]);
    await gives(['verifyReceipt', await gives(['transactions.receipt', subject]), await gives(['keys'])], { entry: lapsed });
    await gives(['accounts.get', 'ada'], { balance: '0', grants: null });
  },
}];

// On a slow machine the expiry may pass before the request arrives.
async function giveBriefly(send, milliseconds) {
  try {
    await send('POST', '/transactions', grant('brief', '7', new Date(Date.now() + milliseconds).toISOString()));
  } catch (error) {
    assert.match(error.message, /against-grant/);
    await giveBriefly(send, 2 * milliseconds);
  }
}
