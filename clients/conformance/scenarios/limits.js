// Limits on an account's debits.

import assert from 'node:assert/strict';
import { daytimeZone } from '../../console/tests/synod.js';
import { afterCommit, page } from '../proxy.js';
import { payment } from '../session.js';

const [DAY, MONTH] = [{ per: 'day', amount: '100' }, { per: 'month', amount: `${2n ** 100n}` }];
const spending = (id, amount) => payment(id, amount, 'ada', 'sales');

export default [{
  name: 'debit limits are set, read, kept, enforced and removed',
  ledger: { shards: 4, timeZone: daytimeZone() },
  async run({ gives, fails, send }) {
    const exceeded = { error: 'refused', code: 'debit-limit-exceeded' };
    await gives(['transactions.submit', payment('top-up', '900')]);
    await gives(['accounts.change', 'ada', { debitLimits: [DAY, MONTH], revision: 0 }],
      { revision: 1, debitLimits: [{ ...DAY, used: '0' }, { ...MONTH, used: '0' }] }, [afterCommit(page(502))]);
    await gives(['transactions.submit', spending('a', '60')], undefined, [afterCommit(page(502))]);
    await fails(['transactions.submit', spending('b', '41')], exceeded);

    await gives(['accounts.change', 'ada', { metadata: { name: 'Ada' } }]);
    const { debitLimits } = await gives(['accounts.get', 'ada'], { debitLimits: [{ ...DAY, used: '60' }, { ...MONTH, used: '60' }] });
    const resetsOf = limits => limits.map(limit => new Date(limit.resetsAt).toISOString());
    assert.deepEqual(resetsOf(debitLimits), resetsOf((await send('GET', '/accounts/ada')).debitLimits));

    await gives(['accounts.change', 'ada', { debitLimits: [{ ...DAY, amount: '0' }] }], { debitLimits: [{ amount: '0', used: '60' }] });
    await fails(['transactions.submit', spending('b', '1')], exceeded);
    await gives(['accounts.change', 'ada', { debitLimits: [] }], { debitLimits: null });
    await gives(['transactions.submit', spending('b', '41')]);

    const keys = await gives(['keys']);
    await gives(['verifyReceipt', await gives(['transactions.receipt', 'a']), keys], { entry: { transfers: [{ amount: '60' }] } });
    await gives(['verifyStatement', await send('GET', '/accounts/ada/statement'), keys], { postings: ['0 900', '60 0', '41 0'] });
  },
}];
