// Limits on an account's debits.

import assert from 'node:assert/strict';
import { has, promise } from './harness.js';
import { move } from './shop.js';
import { daytimeZone } from './synod.js';
import { plain, unlucky } from './users.js';
import { newLedger, open, read } from './world.js';

const MIDNIGHT = '[^,]+, 0?0:00:00 GMT.[59]';

/** A ledger in which `ada` has 500.00 EUR. */
async function newWallet(name, debitLimits) {
  const [pay, ada] = [await newLedger(name, { timeZone: daytimeZone() }), `/ledgers/${name}/accounts/ada`];
  await pay('top-up', '50000');
  await open.send('PATCH', ada, { debitLimits });
  return {
    ada,
    spend: (id, amount, more) => pay(id, '', { transfers: [move('ada', 'cash', amount)], ...more }),
    limits: async () => ((await open.send('GET', ada)).debitLimits ?? []).map(one => `${one.per} ${one.amount} ${one.used}`),
  };
}

promise('an account shows its limits in the ledger’s zone, and they are set, changed and removed', async ({ visit, frontOf }) => {
  const [{ ada, spend, limits }, front] = [await newWallet('limited', []), await frontOf(open)];
  const page = await visit(front);
  const user = unlucky(page, front);
  assert.doesNotMatch(await read(page, ada), /Debit limits/);
  await user.press('Edit limits');
  has(await user.press('Review'), 'No limit has changed');
  await user.fill('Daily limit', '100.001');
  has(await user.press('Review'), 'not a valid EUR amount');
  await user.fill('Daily limit', '100');
  await user.fill('Monthly limit', '1,000');
  has(await user.press('Review'), 'Daily limit none 100.00 EUR', 'Monthly limit none 1,000.00 EUR', 'Earlier debits of this day');
  has(await user.confirm('Save the limits'), 'Done:', 'Debit limits');

  await spend('lunch', 20_00);
  await spend('hotel', 10_00, { pending: {} });
  const shown = await read(page, ada);
  assert.match(shown, new RegExp(`Daily limit ${MIDNIGHT} 100.00 EUR 30.00 EUR 70.00 EUR`));
  assert.match(shown, new RegExp(`Monthly limit 1 ${MIDNIGHT} 1,000.00 EUR 30.00 EUR 970.00 EUR`));

  await user.press('Edit limits');
  await user.fill('Daily limit', '25');
  has(await user.press('Review'), '30.00 EUR of this day is already used, so debits are refused until');
  assert.match(await plain(page).confirm('Save the limits'), /Daily limit ?reached .* 25\.00 EUR 30\.00 EUR 0\.00 EUR Monthly/);
  assert.deepEqual(await limits(), ['day 2500 3000', 'month 100000 3000']);

  for (const [day, month, expected] of [['0', '', ['day 0 3000']], ['', '', []]]) {
    await user.press('Edit limits');
    await user.fill('Daily limit', day);
    await user.fill('Monthly limit', month);
    await user.press('Review');
    await plain(page).confirm('Save the limits');
    assert.deepEqual(await limits(), expected);
  }
});

promise('a payment over a limit is refused in its review or at its confirmation, and is explained', async ({ visit }) => {
  const [{ ada, spend, limits }, page] = [await newWallet('over-limit', [{ per: 'day', amount: '10000' }]), await visit(open)];
  const user = plain(page);
  await spend('lunch', 30_00);
  await read(page, ada);
  await user.unfold('Explain a decline');
  await user.fill('Declined amount', '70');
  has(await user.press('Explain'), 'The account had enough money');
  await user.fill('Declined amount', '70.01');
  has(await user.press('Explain'), 'would exceed a limit', 'The daily limit leaves 70.00 EUR until');

  await user.press('New transaction');
  await user.fill('Credit', 'cash');
  await user.fill('Amount', '80');
  assert.match(await user.press('Review'), new RegExp(`has 70.00 EUR left of its limit.* resets at ${MIDNIGHT}`));
  await user.fill('Amount', '70');
  await user.press('Review');
  await spend('coffee', 3_00);
  assert.match(await user.confirm('Post 70.00 EUR'), new RegExp(`Nothing was changed.* 67.00 EUR left.* resets at ${MIDNIGHT}`));
  assert.deepEqual(await limits(), ['day 10000 3300']);
});

promise('no change of an account overwrites the limits that someone else has set', async ({ visit }) => {
  const [{ ada, spend, limits }, page] = [await newWallet('two-people', [{ per: 'day', amount: '10000' }]), await visit(open)];
  const user = plain(page);
  const deeds = [['Edit name', 'Save the name', /^Name$/], ['Edit limits', 'Save the limits', 'Monthly limit'], ['Freeze', 'Freeze ada']];
  for (const [i, [action, label, field]] of deeds.entries()) {
    const review = async () => {
      await user.press(action);
      if (field) {
        await user.fill(field, '900');
        await user.press('Review');
      }
    };
    await read(page, ada);
    await review();
    await open.send('PATCH', ada, { debitLimits: [{ per: 'day', amount: `${5000 + i}` }] });
    has(await user.confirm(label), 'Nothing was changed.');
    assert.deepEqual(await limits(), [`day ${5000 + i} ${i}`]);

    // A payment is no change of the account.
    await user.press('Close');
    await review();
    await spend(`cent-${i}`, 1);
    has(await user.confirm(label), 'Done:');
    assert.deepEqual(await limits(), [`day ${5000 + i} ${i + 1}`, ...action === 'Edit limits' ? ['month 90000 0'] : []]);
  }
});
