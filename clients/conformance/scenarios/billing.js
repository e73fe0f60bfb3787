// Settlements and corrections.

import assert from 'node:assert/strict';

const pay = amount => [{ debit: 'bank', credit: 'sales', amount: String(amount) }];

export default [{
  name: 'a reservation is settled above its estimate, and then corrected',
  async run(session) {
    await session.gives(['transactions.reserve', { id: 'job', transfers: pay(80), timeout: 3600 }]);

    const settled = await session.gives(['transactions.settle', 'job', { price: '90' }]);
    const again = await session.gives(['transactions.settle', 'job', { price: '90' }]);
    assert.deepEqual([settled.id, settled.isNew, again.isNew], ['synod:settlement:job', true, false]);

    const [correction] = await session.gives(['transactions.correct', 'job', { transfers: pay(85) }]);
    const refund = await session.gives(['transactions.get', correction.id]);
    assert.deepEqual([refund.id, refund.reverses, refund.transfers[0].amount], ['synod:correction:1:job', settled.id, '5']);
  },
}, {
  name: 'a settlement has a reference and metadata of its own',
  async run(session) {
    await session.gives(['transactions.reserve', { id: 'job', transfers: pay(80), timeout: 3600 }]);

    const settled = await session.gives(['transactions.settle', 'job', { price: '70', reference: 'INV-7', metadata: { paper: 'A4' } }]);
    assert.deepEqual([settled.id, settled.reference, settled.metadata], ['synod:settlement:job', 'INV-7', { paper: 'A4' }]);
  },
}];
