// Every other method and option.

import assert from 'node:assert/strict';
import { payment } from '../session.js';

const notDotNet = 'Synod.Service.Tests covers these calls';

export default [{
  name: 'ledgers, charts, periods and sums',
  notDotNet,
  async run({ gives, fails, connect, ledger }) {
    await connect({ ledger: `${ledger}-prague` });
    await gives(['create', { shards: 3, timeZone: 'Europe/Prague' }], { shards: 3, isNew: true });
    assert.ok((await gives(['ledgers'])).some(one => one.name === `${ledger}-prague`));
    await connect({ ledger: `${ledger}-pilsen` });
    await gives(['create', {}], { isNew: true });
    await gives(['findLedgers', { prefix: `${ledger}-p`, limit: 1 }], [{ name: `${ledger}-pilsen` }, { name: `${ledger}-prague` }]);
    await connect({ ledger: `${ledger}-prague` });
    const rules = [{ accounts: 'bank', asset: 'EUR/2', overdraft: 'unlimited', with: ['ada'] }, { accounts: '*', asset: 'EUR/2' }];
    await gives(['setChart', { rules, revision: 0 }], { revision: 1 });
    await gives(['chart'], { rules });
    await gives(['transactions.submit', { ...payment('a', '5'), effectiveAt: '2026-01-31' }]);
    await gives(['transactions.submit', { ...payment('b', '7'), effectiveAt: '2026-02-01T00:30:00+01:00' }]);
    await gives(['balances', { period: '2026-02', group: 'account' }], [{ opening: '5', closing: '12' }, { balance: '-7' }]);
    await gives(['journal', { limit: 1 }], [{ debit: '5', date: '2026-01-31' }, { credit: '5' }, { date: '2026-02-01' }, {}]);
    await gives(['accounts.entries', 'ada', { effectiveFrom: '2026-02-01T00:00:00+01:00' }], [{ transaction: 'b', balance: '12' }]);
    await gives(['accounts.statement', 'ada', { period: '2026-02' }], { opening: '5', closing: '12' });
    await gives(['accounts.history', 'ada', { by: 'month', limit: 1 }], [{ balance: '12' }, { balance: '5' }]);
    await gives(['accounts.getMany', ['bank', 'ada'], { effectiveBefore: '2026-02' }], { accounts: [{ balance: '-5' }, { balance: '5' }] });
    await gives(['transactions.list', { minAmount: '6' }], [{ id: 'b' }]);
    await gives(['closeBooks', '2026-02-01']);
    await gives(['details'], { timeZone: 'Europe/Prague', heads: [{ shard: 0 }, { shard: 1 }, { shard: 2 }] });
    await fails(['transactions.submit', { ...payment('c'), effectiveAt: '2026-01-31' }], { code: 'period-closed' });

    const keys = await gives(['keys']);
    await gives(['verifyReceipt', await gives(['accounts.proveClosedBalance', 'ada', '2026-01']), keys], { entry: { credits: '5' } });
    await gives(['verifyReceipt', await gives(['accounts.proveBalance', 'ada']), keys], { entry: { credits: '12' } });
    await gives(['verifyReceipt', await gives(['accounts.receipt', 'ada']), keys], { entry: { asset: 'EUR/2' } });
    const [, posting] = (await gives(['accounts.proveStatement', 'ada'])).split(/^(?=c2sp\.org)/m);
    await gives(['verifyReceipt', posting, keys], { entry: { kind: 12, ...payment('a', '5') } });
  },
}, {
  name: 'formulas, totals, bounds and captures, with their receipts',
  ledger: { shards: 4 },
  notDotNet,
  async run({ gives, fails }) {
    const keys = await gives(['keys']);
    async function proves(call, entry) {
      const { id } = await gives(call, entry);
      await gives(['verifyReceipt', await gives(['transactions.receipt', id]), keys], { entry });
    }

    const amounts = (...all) => ({ transfers: all.map(amount => ({ amount })) });
    const bounds = [{ account: 'ada', atLeast: '0', atMost: '900' }];
    await proves(['transactions.submit', { ...payment('a', '900'), bounds, effectiveAt: '2026-01-05' }], { bounds });
    await fails(['transactions.submit', { ...payment('b'), bounds }], { code: 'out-of-bounds' });
    await proves(['transactions.submit', payment('c', { share: '1/3', atMost: '500' }, 'ada', 'sales')], amounts('300'));
    const transfers = [{ debit: 'ada', credit: 'sales' }, { debit: 'bank', credit: 'sales' }];
    await proves(['transactions.reserve', { id: 'd', total: '1000', transfers, postAt: '2030-01-01' }], { total: '1000' });
    await proves(['transactions.post', 'd', { id: 'e', total: '700' }], amounts('600', '100'));
    await proves(['transactions.submit', { ...payment('f', '9', 'ada', 'sales'), pastOverdraft: true }], amounts('9'));
    await proves(['transactions.reverse', 'c', { id: 'g', amounts: ['1'], pending: { timeout: 60 } }], { reverses: 'c' });
    await proves(['transactions.reverse', 'c', { id: 'h' }], amounts('299'));
    await proves(['transactions.void', 'g'], { id: 'g' });
    await gives(['events', 1, { prefix: 'ada', crosses: '700', kind: ['posted'] }], [{ subject: 'a' }]);
  },
}, {
  name: 'changes, marks, authors and erasure',
  notDotNet,
  async run({ gives, fails }) {
    await gives(['accounts.change', 'bank', { overdraft: '0', metadata: { name: 'B' }, revision: 0 }], { overdraft: '0', revision: 1 });
    await fails(['accounts.change', 'bank', { status: 'frozen', revision: 0 }], { code: 'account-changed' });
    await gives(['accounts.list', { metadata: { name: 'B' } }], [{ id: 'bank' }]);
    await gives(['accounts.change', 'bank', { metadata: {} }], { metadata: { name: null } });
    await gives(['accounts.eraseMetadata', 'bank'], { entries: 1 });
    const { height } = await gives(['transactions.submit', { ...payment('a'), metadata: { note: 'x' } }]);
    await gives(['accounts.get', 'ada', { at: String(height - 1), consistency: 'local' }], { balance: '0' });
    const metadata = { note: null, '\uffee': 'y', '😀': 'z' };
    await gives(['transactions.mark', 'a', { metadata }], { metadata });
    const [, newest] = await gives(['transactions.metadataVersions', 'a'], [{ revision: 0 }, { revision: 1 }]);
    const proof = ['provesMetadata', await gives(['transactions.receipt', 'a', { of: 'metadata' }]), await gives(['keys'])];
    await gives([...proof, newest.metadata, newest.metadataSalt], [false, true]);
    await gives([...proof, { '😀': 'z' }, newest.metadataSalt], [false, false]);
    await gives([...proof, {}, newest.metadataSalt], [false, false]);
    await gives(['transactions.author', 'a'], { name: 'shop' });
    await gives(['transactions.eraseMetadata', 'a'], { entries: 2 });
    await gives(['transactions.get', 'a'], { metadata: null });
  },
}];
