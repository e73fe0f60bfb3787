// Limits on an account's debits.

import assert from 'node:assert/strict';
import { daytimeZone } from '../../console/tests/synod.js';
import { afterCommit, page, rewrite } from '../proxy.js';
import { payment } from '../session.js';

const [DAY, MONTH] = [{ per: 'day', amount: '100' }, { per: 'month', amount: `${2n ** 100n}` }];
const WEEK = { per: 'week', amount: '100', startDay: 3, warnAtPercent: 80 };
const exceeded = { error: 'refused', code: 'debit-limit-exceeded' };
const spending = (id, amount) => payment(id, amount, 'ada', 'sales');

export default [{
  name: 'debit limits are set, read, kept, enforced and removed',
  ledger: { shards: 4, timeZone: daytimeZone() },
  async run({ gives, fails, send }) {
    await gives(['transactions.submit', payment('top-up', '900')]);
    await gives(['accounts.change', 'ada', { debitLimits: [DAY, MONTH], revision: 0 }],
      { revision: 1, debitLimits: [{ ...DAY, used: '0' }, { ...MONTH, used: '0' }] }, [afterCommit(page(502))]);
    await gives(['transactions.submit', spending('a', '60')], undefined, [afterCommit(page(502))]);
    await fails(['transactions.submit', spending('b', '41')], exceeded);

    await gives(['accounts.change', 'ada', { metadata: { name: 'Ada' } }]);
    const { debitLimits } = await gives(['accounts.get', 'ada'], { debitLimits: [{ ...DAY, used: '60' }, { ...MONTH, used: '60' }] });
    const resetsOf = limits => limits.map(limit => new Date(limit.resetsAt).toISOString());
    assert.deepEqual(resetsOf(debitLimits), resetsOf((await send('GET', '/accounts/ada')).debitLimits));

    const daily = { debitLimits: [{ ...DAY, amount: '0' }] };
    await fails(['accounts.change', 'ada', daily], { error: 'refused', code: 'ambiguous-request' });
    await gives(['accounts.change', 'ada', { ...daily, removeLimits: ['month'] }], { debitLimits: [{ amount: '0', used: '60' }] });
    await fails(['transactions.submit', spending('b', '1')], exceeded);
    await gives(['accounts.change', 'ada', { debitLimits: [] }], { debitLimits: null });
    await gives(['transactions.submit', spending('b', '41')]);

    const keys = await gives(['keys']);
    await gives(['verifyReceipt', await gives(['transactions.receipt', 'a']), keys], { entry: { transfers: [{ amount: '60' }] } });
    await gives(['verifyStatement', await send('GET', '/accounts/ada/statement'), keys], { postings: ['0 900', '60 0', '41 0'] });
  },
}, {
  name: 'a limit has a start day and warns, and a refusal names it',
  ledger: { shards: 4, timeZone: daytimeZone() },
  async run({ gives, fails }) {
    await gives(['transactions.submit', payment('top-up', '900')]);
    const month = { ...MONTH, startDay: 31, warnAtPercents: [99, 100] };
    await gives(['accounts.change', 'ada', { debitLimits: [WEEK, month] }],
      { debitLimits: [{ ...WEEK, used: '0', extra: '0', left: '100' }, { ...month, warnAtPercent: null }] });
    await gives(['transactions.submit', spending('a', '79')]);
    await gives(['accounts.list', { limitUsedPercent: 80 }], []);
    await gives(['transactions.submit', spending('b', '1')]);

    const debitLimit = { ...WEEK, account: 'ada', asset: 'EUR/2', used: '80', extra: '0', left: '20' };
    const warning = (/** @type {object} */ cause) => ({ subject: 'ada', data: { debitLimit: { ...debitLimit, ...cause } } });
    await fails(['transactions.submit', spending('c', '21')], { ...exceeded, problem: { debitLimit } });
    await fails(['transactions.submitMany', [spending('c', '21')]], { error: 'items-failed', results: [{ problem: { debitLimit } }] });
    await gives(['events', 2, { after: 'start', kind: ['limit-warning'] }], [{ reachedPercent: 80 }, { hasRefused: true }].map(warning));
    for (const limitUsedPercent of [0, 80]) {
      await gives(['accounts.list', { limitUsedPercent }], [{ id: 'ada', debitLimits: [{ ...WEEK, left: '20' }, { used: '80' }] }]);
    }
  },
}, {
  name: 'corrections pass limits, and do not count',
  ledger: { shards: 4, timeZone: daytimeZone() },
  async run({ gives, fails }) {
    const pastLimits = true;
    await gives(['transactions.submit', payment('top-up', '900')]);
    await gives(['transactions.submit', payment('mistake', '500')]);
    await gives(['accounts.change', 'ada', { debitLimits: [DAY] }]);
    await fails(['transactions.reverse', 'mistake', { id: 'undo', amounts: ['200'] }], exceeded);
    await gives(['transactions.reverse', 'mistake', { id: 'undo', amounts: ['200'], pastLimits }]);
    await gives(['transactions.submit', { ...spending('a', '200'), pastLimits }]);
    await gives(['transactions.submitMany', [{ ...spending('b', '200'), pastLimits }, spending('c', '7')]]);
    await gives(['batch', { items: [{ reverse: { transaction: 'mistake', id: 'rest', pastLimits } }] }]);
    await fails(['transactions.submit', { ...spending('d', '494'), pastLimits }], { error: 'refused', code: 'insufficient-funds' });
    await gives(['accounts.get', 'ada'], { balance: '493', debitLimits: [{ used: '7' }] });
  },
}, {
  name: 'a period gets an extra amount, and is reset once',
  ledger: { timeZone: daytimeZone() },
  async run({ gives, fails, send }) {
    await gives(['transactions.submit', payment('top-up', '900')]);
    await gives(['accounts.change', 'ada', { debitLimits: [WEEK] }]);
    await gives(['transactions.submit', spending('a', '100')]);
    const [{ per, resetsAt }] = (await send('GET', '/accounts/ada')).debitLimits;
    await gives(['accounts.change', 'ada', { revision: 1, thisPeriod: { per, resetsAt, extra: '50' } }],
      { debitLimits: [{ used: '100', extra: '50', left: '50' }] });

    const reset = ['accounts.change', 'ada', { revision: 2, thisPeriod: { per, resetsAt, reset: true } }];
    await gives(reset, { revision: 3, debitLimits: [{ used: '0', extra: '50' }] }, [afterCommit(page(502))]);
    await gives(['transactions.submit', spending('b', '30')]);
    await gives(reset, { revision: 3, debitLimits: [{ used: '30' }] });

    const noExtra = revision => ['accounts.change', 'ada', { revision, thisPeriod: { per, resetsAt, extra: '0' } }];
    await fails(noExtra(1), { error: 'refused', code: 'account-changed' });
    await gives(noExtra(3), { debitLimits: [{ extra: '0', left: '70' }] });
  },
}, {
  name: 'a chart gives its limits to new accounts',
  ledger: { timeZone: daytimeZone() },
  async run({ gives, fails }) {
    const rules = [{ accounts: 'agents:*', asset: 'EUR/2', overdraft: 'unlimited', debitLimits: [WEEK] }, { accounts: '*' }];
    await gives(['setChart', { rules }], { rules: [{ debitLimits: [WEEK] }, { debitLimits: null }] });
    await gives(['chart'], { rules: [{ debitLimits: [WEEK] }, {}] });
    await fails(['transactions.submit', payment('a', '101', 'agents:1', 'sales')], exceeded);
    await gives(['transactions.submit', payment('a', '60', 'agents:1', 'sales')]);
    await gives(['accounts.get', 'agents:1'], { revision: 1, debitLimits: [{ ...WEEK, used: '60' }] });
  },
}, {
  name: 'a period of a newer service is read',
  async run({ gives, fails }) {
    const newer = [rewrite(text => text.replace('"per":"day"', '"per":"quarter"'))];
    const [known, unknown] = [{ per: 'month' }, { amount: '100', used: '0' }];
    await gives(['transactions.submit', payment('top-up', '900')]);
    await gives(['accounts.change', 'ada', { debitLimits: [DAY, MONTH] }]);
    const { debitLimits } = await gives(['accounts.get', 'ada'], { debitLimits: [unknown, known] }, newer);
    assert.match(debitLimits[0].per, /^(quarter|unknown)$/, 'The client in .NET has an enum, and the others keep the word.');
    await gives(['accounts.list', { limitUsedPercent: 0 }], [{ debitLimits: [unknown, known] }], newer);
    await fails(['transactions.submit', spending('a', '101')], { ...exceeded, problem: { debitLimit: unknown } }, newer);
  },
}];
