// The tasks of a support agent, by keyboard and at a phone's width.

import assert from 'node:assert/strict';
import { has, longPromise, promise } from './harness.js';
import { move } from './shop.js';
import { byKeyboard, plain } from './users.js';
import { newLedger, open, read } from './world.js';

const PHONE = { viewport: { width: 375, height: 812 } };

promise('an agent finds a customer with Enter, edits the name and gives credit', async ({ visit }) => {
  const [, page] = [await newLedger('desk'), await visit(open, PHONE)];
  const [user, ada] = [byKeyboard(page), '/ledgers/desk/accounts/ada'];
  const rules = [{ accounts: 'goodwill', asset: 'EUR/2', normalSide: 'debit' }, { accounts: '*' }];
  await open.send('PUT', '/ledgers/desk/chart', { rules });
  await open.send('PATCH', ada, { metadata: { email: 'ada@example.com' } });
  await read(page, '/ledgers/desk');
  await page.keyboard.type('/ada@\n');
  await page.waitForURL(`**${ada}`);

  await user.press('Edit name');
  await user.fill(/^Name$/, '<b>Ada</b>');
  await user.press('Review');
  has(await user.confirm('Save the name'), 'ada <b>Ada</b>', 'ada@example.com');

  await user.press('Give credit');
  await user.fill('Amount', '10.001');
  await user.fill('Reason', 'Late parcel');
  await user.fill('Expires', '2099-03-03');
  has(await user.press('Review'), 'not a valid EUR amount');
  await user.fill('Amount', '10');
  has(await user.press('Review'), 'goodwill', 'expires 3 Mar 2099');
  has(await user.confirm('Give 10.00 EUR'), 'as you confirmed them', 'Credit granted 10.00 EUR');
  assert.equal((await open.send('GET', ada)).balance, '1000');
});

promise('an agent’s new name does not overwrite another change of the account', async ({ visit }) => {
  const [, page] = [await newLedger('renamed'), await visit(open)];
  const [user, ada] = [plain(page), '/ledgers/renamed/accounts/ada'];
  await read(page, ada);
  await user.press('Edit name');
  await user.fill(/^Name$/, 'Ada');
  await user.press('Review');
  await open.send('PATCH', ada, { metadata: { tier: 'gold' } });
  has(await user.confirm('Save the name'), 'Nothing was changed.');
});

longPromise('an agent refunds an order that was captured in parts, also across shards', async ({ visit }) => {
  const page = await visit(open, PHONE);
  const user = byKeyboard(page);
  for (const [name, shards] of [['parcels', 1], ['parcels-across', 7]]) {
    const [pay, at] = [await newLedger(name, { shards }), `/ledgers/${name}/transactions`];
    await pay('top-up', '10000');
    await pay('order', '', { transfers: [move('ada', 'cash', 90_00)], pending: {} });
    await open.send('POST', `${at}/order/post`, { id: 'one', amounts: ['5000'] });
    await open.send('POST', `${at}/one/reverse`, { id: 'torn', amounts: ['1000'] });
    await open.send('POST', `${at}/order/post`, shards === 1 ? { id: 'two' } : {});
    await read(page, `${at}/order`);
    has(await user.press('Refund'), 'Refund to ada, up to 80.00 EUR');
    await user.fill('Reason', 'Returned');
    has(await user.press('Review'), 'ada gets 80.00 EUR back', '100.00 EUR');
    has(await user.confirm('Refund 80.00 EUR'), 'as you confirmed them', 'Charged 90.00 EUR Refunded 90.00 EUR');
    assert.equal(await user.button('Refund').count(), 0);
    assert.equal((await open.send('GET', `/ledgers/${name}/accounts/ada`)).balance, '10000');
  }
});

promise('an agent creates a ledger, reads long ids to their end, and finds grants in the demo', async ({ visit }) => {
  const page = await visit(open, { ...PHONE, timezoneId: 'Europe/Prague' });
  const user = byKeyboard(page);
  has(await read(page, '/ledgers?search=demo'), '1 ledger');
  await user.press('New ledger');
  await user.fill(/^Name/, 'demo');
  has(await user.press('Review'), 'is taken');
  await user.fill(/^Name/, 'second-shop');
  await user.press('Review');
  has(await user.confirm('Create second-shop'), 'There are no accounts yet', 'Europe/Prague');

  const pay = await newLedger('second-shop', { timeZone: 'Europe/Prague' });
  await pay(`order_${'0'.repeat(80)}_refund_2`, '100');
  has(await read(page, '/ledgers/second-shop'), 'The sum of all posted transfers');
  assert.ok(await page.locator('.live .name').first().evaluate(one => one.scrollWidth <= one.clientWidth));
  has(await read(page, '/ledgers/demo/grants'), 'welcome-1', 'apology');
});
