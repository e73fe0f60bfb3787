// Orders that are raised while others capture them, and accounts that are frozen while payments are scheduled.

import assert from 'node:assert/strict';
import { has, longPromise, promise } from './harness.js';
import { move, newMarket, newShop } from './shop.js';
import { plain } from './users.js';
import { keys, locked, newLedger, open, read, search, stepsOf } from './world.js';

/** An order of 20.00, and the review of its prolonging. */
async function prolonging(page, name, shards = 1) {
  const [pay, at, user] = [await newLedger(name, { shards }), `/ledgers/${name}`, plain(page)];
  await pay('order', '2000', { pending: { timeout: 3600 }, reference: 'ORD-1' });
  await read(page, `${at}/transactions/order`);
  await user.press('Change');
  await user.fill('Days until', '2');
  await user.press('Review');
  return {
    user,
    capture: (id, amount) => open.send('POST', `${at}/transactions/order/post`, { id, amounts: [amount] }),
    async cost() {
      const { creditsPosted, creditsPending } = await open.send('GET', `${at}/accounts/ada`);
      return Number(creditsPosted) + Number(creditsPending);
    },
  };
}

promise('a change that a capture has overtaken books nothing, and shows the present rest', async ({ visit }) => {
  const page = await visit(open);
  for (const shards of [1, 4]) {
    const { user, capture, cost } = await prolonging(page, `overtaken-${shards}`, shards);
    await capture('parcel', '1500');
    has(await user.confirm('Reserve 20.00 EUR'),
      'Your review was out of date', '15.00 EUR is captured', 'instead of 5.00 EUR');
    assert.deepEqual([await cost(), await page.getByLabel('Days until').inputValue()], [2000, '2']);

    await user.press('Review');
    has(await user.confirm('Reserve 5.00 EUR'), 'as you confirmed them', 'Captured 15.00 EUR', 'Rest prolonged 5.00 EUR');
    assert.equal(await cost(), 2000);
  }
});

promise('Change refuses unchanged values, and a partial capture leads back to its order', async ({ visit }) => {
  const [shop, page] = [await newShop('unchanged'), await visit(open)];
  const user = plain(page);
  await read(page, `${shop.at}/transactions/preorder`);
  await user.press('Change');
  has(await user.press('Review'), 'Nothing has changed');
  await user.press('Cancel');

  await user.press('Capture');
  await user.fill('up to', '25');
  await user.tick('Keep the rest pending');
  await user.press('Review');
  has(await user.confirm('Capture 25.00 EUR'), 'as you confirmed them', 'Still reserved 35.00 EUR');
  assert.deepEqual([await page.locator('h1').innerText(), await user.button('Void').count()], ['preorder', 1]);
});

promise('Settle charges what its review shows beyond a capture, below and above the reservation', async ({ visit }) => {
  const [{ at, send, submit, balances }, page] = [await newMarket('settled'), await visit(open)];
  const user = plain(page);
  for (const [id, amount, after, total] of [['cheap', '12.00', '17.00', 17_00], ['dear', '40.00', '62.00', 62_00]]) {
    await submit(id, { pending: {} }, move('ada', 'seller', 30_00));
    await send('POST', `/transactions/${id}/post`, { id: `${id}-part`, amounts: ['500'] });
    await read(page, `${at}/transactions/${id}`);
    has(await user.press('Settle'), '5.00 EUR is captured');
    await user.fill('From ada to seller', amount);
    has(await user.press('Review'), `${after} EUR`);
    has(await user.confirm(`Charge ${amount} EUR`), 'as you confirmed them');
    assert.deepEqual([await balances('seller'), (await send('GET', '/accounts/ada')).debitsPending], [[total], '0']);
  }
});

promise('the filters of the list find a reference and an account in any letter case', async ({ visit }) => {
  const [pay, page] = [await newLedger('any-case'), await visit(open)];
  const user = plain(page);
  await open.send('POST', '/ledgers/any-case/accounts', { id: 'c:b', asset: 'EUR/2' });
  await pay('upper', '100', { reference: 'ORD-B' });
  await pay('mixed', '', { reference: 'Ord-Mixed', transfers: [move('cash', 'c:b', 100)] });
  for (const [label, typed, found] of [
    ['Reference', 'ord-b', ['upper']], ['Reference', 'ord-mixed', ['mixed']], ['Reference', 'ord', []], ['Account', 'C:B', ['mixed']],
  ]) {
    await read(page, '/ledgers/any-case/transactions');
    await page.getByRole('textbox', { name: label }).fill(typed);
    await user.press('Show');
    assert.deepEqual(await page.locator('tbody th a').allInnerTexts(), found);
  }
});

promise('an order is one row under its reference, and its steps are one click away', async ({ visit }) => {
  const [pay, page, at] = [await newLedger('one-row', { shards: 3 }), await visit(open), '/ledgers/one-row'];
  const [user, reference] = [plain(page), '<b>ORD-1'];
  const titles = () => page.locator('tbody th > div > a').allInnerTexts();
  await pay('order', '2000', { pending: { timeout: 3600 }, reference });
  await read(page, at);
  for (const [id, replaces, amount, timeout] of [['up', 'order', '2400', 3600], ['down', 'up', '2200', 60], ['on', 'down', '2200', 7200]]) {
    await pay(id, amount, { pending: { timeout }, reference, replaces });
  }

  await page.locator('.live [data-id=on]').waitFor();
  assert.deepEqual(await page.locator('.live a').allInnerTexts(), [reference]);
  assert.equal((await search(page, 'ORD-1')).match(/ORD-1/g).length, 1);
  await user.follow('Transactions');
  assert.deepEqual(await titles(), [reference]);
  await user.follow(reference);
  assert.deepEqual(await stepsOf(page), [
    'Reserved 20.00 EUR order', 'Raised to 24.00 EUR up', 'Lowered to 22.00 EUR down', 'Prolonged 22.00 EUR', 'Will expire 22.00 EUR',
  ]);

  await pay('bill', '2100', { reference, replaces: 'on' });
  await user.follow('Transactions');
  assert.deepEqual(await titles(), [reference]);
  await user.unfold('Earlier steps');
  await user.follow('up');
  has(await user.follow('Go to the newest step'), `${reference} bill`, 'Posted 21.00 EUR', 'instead of the 22.00 EUR reserved');
  assert.equal(await page.locator('h1 b, td b').count(), 0);
});

longPromise('an order stays one row and one timeline when its steps fill several pages', async ({ visit }) => {
  const [pay, page] = [await newLedger('metered-ride'), await visit(open)];
  for (let step = 0; step <= 120; step++) {
    await pay(`ride-${step}`, String(100 + step), { pending: {}, reference: 'RIDE', ...step > 0 && { replaces: `ride-${step - 1}` } });
  }

  await read(page, '/ledgers/metered-ride/transactions');
  await page.locator('.steps a', { hasText: /^ride-0$/ }).waitFor({ state: 'attached' });
  assert.deepEqual([await page.locator('tbody tr').count(), await page.locator('.steps a').count()], [1, 120]);
  await read(page, '/ledgers/metered-ride/transactions/ride-3');
  assert.equal((await stepsOf(page)).filter(step => step.startsWith('Raised to')).length, 120);
});

const scheduled = (id, postAt, ...transfers) => ({ id, pending: { postAt }, transfers });

promise('a freeze lists the scheduled payments, and the frozen account’s page voids them', async ({ visit }) => {
  const [shop, page] = [await newShop('frozen', { shards: 4 }), await visit(open)];
  const [user, seller] = [plain(page), 'sales:books'];
  await shop.send('POST', '/transactions', [
    scheduled('payout', '2099-02-01', move('capital', 'sales:postage', 1), move(seller, 'bank', 400_00)),
    scheduled('sale', '2099-01-01', move('capital', seller, 50_00), move(seller, 'sales:postage', 2_00)),
  ]);
  await shop.send('POST', '/transactions/payout/post', { id: 'advance', amounts: ['0', '10000'] });
  await read(page, `${shop.at}/accounts/${seller}`);
  has(await user.press('Freeze'), '1 scheduled payment of 300.00 EUR will wait until the freeze ends', 'payout bank 1 Feb 2099 300.00 EUR');
  await user.press('Review');
  await shop.send('POST', '/transactions', scheduled('meanwhile', '2099-01-01', move(seller, 'bank', 7_00)));
  assert.match(await user.confirm(`Freeze ${seller}`), /2 scheduled payments for a total of 307\.00 EUR will wait .* meanwhile .* payout/);

  await user.press('Void scheduled payments');
  await shop.send('POST', '/transactions/meanwhile/void');
  has(await user.confirm('Void 2 payments'), 'Your review was out of date');
  assert.doesNotMatch(await user.confirm('Void 1 payment'), /until the freeze ends/);
  assert.deepEqual((await shop.send('GET', '/transactions?status=pending')).transactions.map(one => one.id).sort(), ['preorder', 'sale']);
});

promise('a freeze goes ahead with a notice if its payments cannot be listed', async ({ visit }) => {
  const [shop, page] = [await newShop('unlisted'), await visit(open)];
  const user = plain(page);
  await read(page, `${shop.at}/accounts/customers:17`);
  for (const [answer, notice] of [
    [{ json: { transactions: [], next: 'more' } }, 'The list is cut'],
    [{ status: 403, json: { detail: 'No.' } }, 'could not be listed. No.'],
  ]) {
    await page.keyboard.press('Escape');
    await page.route(/status=pending/, route => route.fulfill(answer));
    has(await user.press('Freeze'), 'Reservations may be captured despite the freeze', notice);
  }

  has(await user.confirm('Freeze customers:17'), 'Done', 'could not be listed');
});

longPromise('a freeze voids more payments than a page has, and a key for some accounts gets a notice', async ({ visit }) => {
  const [shop, page] = [await newShop('many-payouts', {}, locked), await visit(locked, { key: keys.admin })];
  const [user, here] = [plain(page), `${shop.at}/accounts/sellers:fir`];
  await shop.send('POST', '/accounts', { id: 'sellers:fir', asset: 'EUR/2', overdraft: 'unlimited' });
  await shop.send('POST', '/transactions', [
    ...Array.from({ length: 1001 }, (_, i) => scheduled(`p${i}`, '2099-01-01', move('sellers:fir', 'bank', 1))),
    { id: 'open', pending: {}, transfers: [move('sellers:fir', 'bank', 5)] },
  ]);
  await read(page, here);
  has(await user.press('Freeze'), '1,001 scheduled payments for a total of 10.01 EUR', 'And 996 more');
  await user.tick('Also void 1,001 scheduled');
  await user.press('Review');
  assert.doesNotMatch(await user.confirm('Freeze sellers:fir and void 1,001 payments'), /scheduled payment/);
  const { status, debitsPending } = await shop.send('GET', '/accounts/sellers:fir');
  assert.deepEqual([status, debitsPending], ['frozen', '5']);
  has(await read(await visit(locked, { key: keys.sellers }), here), 'Your permissions do not let you list them');
});
