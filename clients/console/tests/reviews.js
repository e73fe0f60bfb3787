// Reviews that others overtake before the user confirms them.

import assert from 'node:assert/strict';
import { has, promise } from './harness.js';
import { move, newMarket, newShop } from './shop.js';
import { daytimeZone } from './synod.js';
import { onNextWrite, plain } from './users.js';
import { keys, locked, open, read, stepsOf } from './world.js';

const ADA = 'customers:17';
const OUT_OF_DATE = 'Your review was out of date';

const capture = (shop, id, amount) => shop.send('POST', '/transactions/preorder/post', { id, amounts: [String(amount)] });

promise('a void that a capture has overtaken is reviewed again, or says how much it released', async ({ visit }) => {
  const [shop, page] = [await newShop('void-overtaken'), await visit(open)];
  const user = plain(page);
  await read(page, `${shop.at}/transactions/preorder`);
  await user.press('Void');
  await capture(shop, 'first', 20_00);
  has(await user.confirm('Release 60.00 EUR'), OUT_OF_DATE, 'Release 40.00 EUR');
  assert.equal((await shop.send('GET', '/transactions/preorder')).status, 'pending');

  await onNextWrite(page, '**/batches', route => capture(shop, 'second', 30_00).then(() => route.continue()));
  const shown = await user.confirm('Release 40.00 EUR');
  has(shown, 'Only 10.00 EUR was released', 'You confirmed 40.00 EUR', 'Charged 50.00 EUR');
  assert.doesNotMatch(shown, /Done|as you confirmed them/);
});

promise('a capture, a refund and a correction that a colleague has overtaken book nothing, and keep the input', async ({ visit }) => {
  const [shop, page] = [await newShop('colleague'), await visit(open)];
  const user = plain(page);
  const refund = (of, id) => () => shop.send('POST', `/transactions/${of}/reverse`, { id, amounts: ['1000'] });
  for (const [id, button, fields, overtake, label, said] of [
    ['preorder', 'Capture', { 'up to': '10.00' }, () => capture(shop, 'parcel', 10_00), 'Capture 10.00 EUR', 'up to 50.00 EUR'],
    ['card', 'Refund', { 'up to': '10.00', Reason: 'Torn' }, refund('card', 'back'), 'Refund 10.00 EUR', 'up to 240.00 EUR'],
    ['invoice', 'Correct', { Amount: '54' }, refund('invoice', 'less'), 'Correct to 54.00 EUR', '10.00 EUR is refunded'],
  ]) {
    await read(page, `${shop.at}/transactions/${id}`);
    await user.press(button);
    for (const [name, text] of Object.entries(fields)) {
      await user.fill(name, text);
    }

    await user.press('Review');
    await overtake();
    const before = await shop.balance('sales:books');
    has(await user.confirm(label), OUT_OF_DATE, said);
    assert.equal(await shop.balance('sales:books'), before);
    for (const [name, text] of Object.entries(fields)) {
      assert.equal(await page.locator('dialog').getByLabel(name).inputValue(), text);
    }

    await user.press('Review');
    has(await user.confirm(label), 'as you confirmed them');
  }
});

promise('Adjust reviews the present use, and shows it again if it has changed', async ({ visit }) => {
  const [shop, page] = [await newShop('adjusted', { timeZone: daytimeZone() }), await visit(open)];
  const user = plain(page);
  const spend = (id, amount) => shop.send('POST', '/transactions', { id, transfers: [move(ADA, 'sales:books', amount)] });
  const used = async () => (await shop.send('GET', `/accounts/${ADA}`)).debitLimits[0].used;
  await shop.send('PATCH', `/accounts/${ADA}`, { debitLimits: [{ per: 'day', amount: '2000' }, { per: 'week', amount: '2100' }] });
  await spend('map', 1_00);
  await read(page, `${shop.at}/accounts/${ADA}`);
  await spend('atlas', 8_00);
  await user.button('Adjust').first().click();
  await user.tick('Reset the used amount');
  has(await user.press('Review'), 'Used 9.00 EUR 0.00 EUR', 'Left 11.00 EUR 20.00 EUR', 'The weekly limit leaves only 12.00 EUR');

  await spend('globe', 2_00);
  has(await user.confirm('Adjust this day'), OUT_OF_DATE, 'Used 11.00 EUR 0.00 EUR');
  assert.equal(await used(), '1100');
  has(await user.confirm('Adjust this day'), 'Done');
  assert.equal(await used(), '0');

  await user.button('Adjust').first().click();
  await user.tick('Reset the used amount');
  has(await user.press('Review'), 'the used amount is 0 already');
});

promise('a freeze outlasts a new name and voids reservations, and a capture names the freeze', async ({ visit }) => {
  const [shop, page, other] = [await newShop('held'), await visit(open), await visit(open)];
  const [user, colleague] = [plain(page), plain(other)];
  await read(other, `${shop.at}/transactions/preorder`);
  await colleague.press('Capture');
  assert.doesNotMatch(await colleague.press('Review'), /frozen/);

  await read(page, `${shop.at}/accounts/${ADA}`);
  await shop.send('PATCH', `/accounts/${ADA}`, { metadata: { name: 'Ada King' } });
  has(await user.press('Freeze'), '1 reservation of 60.00 EUR can be captured despite the freeze', 'Also void 1 reservation');
  await user.press('Review');
  has(await user.confirm(`Freeze ${ADA}`), 'Done', 'Ada King', 'can be captured despite the freeze');
  has(await colleague.confirm('Capture 60.00 EUR'), OUT_OF_DATE, `${ADA} is frozen`, 'despite the freeze');

  await user.press('Void reservations');
  assert.doesNotMatch(await user.confirm('Void 1 payment'), /despite the freeze/);
  has(await colleague.confirm('Capture 60.00 EUR'), 'no longer pending');
  assert.equal(await shop.balance(ADA), '8481');
});

promise('an extension of a grant does not undo a colleague’s longer one', async ({ visit }) => {
  const [{ at, send, submit }, page] = [await newMarket('extended'), await visit(open)];
  const user = plain(page);
  await submit('plan', {}, { ...move('cash', 'ada', 30_00), expiresAt: '2099-02-01' });
  await read(page, `${at}/grants`);
  await user.press('Extend');
  await user.fill('New expiry', '2099-03-01');
  assert.doesNotMatch(await user.press('Review'), /shortens/);
  await send('PATCH', '/grants/plan', { expiresAt: '2099-12-01' });
  has(await user.confirm('Expire on 1 Mar 2099'), OUT_OF_DATE, 'This shortens the credit', '1 Dec 2099 1 Mar 2099');
  assert.match((await send('GET', '/grants')).grants[0].expiresAt, /^2099-12-01/);
  has(await user.press('Cancel'), 'plan 1 Dec 2099');
});

promise('a typed total is split anew, and stays when only one capture is left to refund', async ({ visit }) => {
  const [{ at, send, submit, balances }, page] = [await newMarket('resplit'), await visit(open)];
  const user = plain(page);
  await submit('order', { pending: {} }, move('ada', 'seller', 90_00));
  await send('POST', '/transactions/order/post', { id: 'one', amounts: ['3000'] });
  await send('POST', '/transactions/order/post', { id: 'two' });
  await read(page, `${at}/transactions/order`);
  await user.press('Refund');
  await user.fill('Refund to ada', '14');
  await user.fill('Reason', 'Late');
  const amounts = () => page.locator('dialog [inputmode=decimal]').evaluateAll(all => all.map(one => one.value));

  await send('POST', '/transactions/one/reverse', { id: 'first', amounts: ['2000'] });
  has(await user.press('Review'), 'Your form was out of date', '20.00 EUR is refunded already');
  assert.deepEqual(await amounts(), ['14', '2.00', '12.00']);
  await user.press('Review');
  await send('POST', '/transactions/one/reverse', { id: 'second' });
  has(await user.confirm('Refund 14.00 EUR'), OUT_OF_DATE);
  assert.deepEqual(await amounts(), ['14']);

  await user.press('Review');
  has(await user.confirm('Refund 14.00 EUR'), 'as you confirmed them');
  assert.deepEqual(await balances('seller'), [46_00]);
});

promise('the ledger refuses a correction that another has overtaken after the last review, and added rows stay', async ({ visit }) => {
  const [{ at, send, submit, balances }, page] = [await newMarket('last-instant'), await visit(open)];
  const user = plain(page);
  await submit('sale', {}, move('ada', 'seller', 50_00));
  await read(page, `${at}/transactions/sale`);
  await user.press('Correct');
  await user.press('Add a transfer');
  for (const [label, text] of [['Debit', 'seller'], ['Credit', 'fees'], ['Amount', '2']]) {
    await user.fill(label, text);
  }

  await user.press('Review');
  const transfers = [move('ada', 'seller', 40_00), move('ada', 'cash', 1_00)];
  await onNextWrite(page, '**/correct', route => send('POST', '/transactions/sale/correct', { transfers }).then(() => route.continue()));
  has(await user.confirm('Correct to 50.00 EUR'), OUT_OF_DATE, 'has charged 41.00 EUR');
  assert.deepEqual(await balances('fees'), [0]);
  const rows = await page.locator('dialog .row').evaluateAll(all => all.map(row => row.querySelectorAll('input')[1].value));
  assert.deepEqual([rows.length, rows[0], rows.at(-1)], [3, 'seller', 'fees']);
});

promise('a busy account and an outage do not make a review out of date', async ({ visit }) => {
  const [{ at, submit, balances }, page] = [await newMarket('busy-seller'), await visit(open)];
  const user = plain(page);
  await submit('sale', {}, move('ada', 'seller', 50_00));
  await read(page, `${at}/transactions/sale`);
  await user.press('Refund');
  await user.fill('Reason', 'Torn');
  await user.press('Review');
  await submit('next', {}, move('ada', 'seller', 7_00));
  await page.route('**/batches', route => route.abort(), { times: 1 });
  const unreached = await user.confirm('Refund 50.00 EUR');
  has(unreached, 'cannot be reached');
  assert.doesNotMatch(unreached, /out of date|not known/);
  has(await user.confirm('Refund 50.00 EUR'), 'as you confirmed them');
  assert.deepEqual(await balances('seller'), [7_00]);
});

promise('Edit limits outlasts a new name, and keeps a colleague’s limit beside the typed one', async ({ visit }) => {
  const [{ at, send }, page] = [await newMarket('merged-limits'), await visit(open)];
  const user = plain(page);
  await read(page, `${at}/accounts/ada`);
  await user.press('Edit limits');
  await user.fill('Monthly limit', '900');
  await user.press('Review');
  await send('PATCH', '/accounts/ada', { debitLimits: [{ per: 'day', amount: '5000' }] });
  has(await user.confirm('Save the limits'), OUT_OF_DATE);
  await user.press('Review');
  await send('PATCH', '/accounts/ada', { metadata: { name: 'Ada King' } });
  has(await user.confirm('Save the limits'), 'Done', 'Ada King');
  assert.deepEqual((await send('GET', '/accounts/ada')).debitLimits.map(one => one.amount), ['5000', '90000']);
});

promise('a payment that a freeze holds back says so, and so does an Unfreeze that was reviewed before its date', async ({ visit }) => {
  const [{ at, send, submit }, page] = [await newMarket('held-back'), await visit(open)];
  const user = plain(page);
  await submit('payout', { pending: { postAt: '2099-01-01' } }, move('ada', 'seller', 30_00));
  await send('PATCH', '/accounts/ada', { status: 'frozen' });
  await read(page, `${at}/accounts/ada`);
  assert.doesNotMatch(await user.press('Unfreeze'), /at once/);
  await page.clock.setFixedTime('2099-01-02');
  has(await user.confirm('Unfreeze ada'), OUT_OF_DATE, '1 scheduled payment of 30.00 EUR will post at once');
  assert.equal((await send('GET', '/accounts/ada')).status, 'frozen');

  has(await read(page, `${at}/transactions/payout`), 'A freeze holds this payment back', 'when you unfreeze ada');
  assert.deepEqual(await stepsOf(page), ['Reserved 30.00 EUR', 'Was due 30.00 EUR']);
  assert.deepEqual(await page.locator('[aria-haspopup=dialog]').allInnerTexts(), ['Capture', 'Void', 'Update metadata']);
  has(await read(page, at), 'Held back by a freeze: payout', 'Was due 1 Jan 2099');
});

promise('closing a month and revoking a key notice a colleague too', async ({ visit }) => {
  const [shop, page] = [await newShop('late-posting', {}, locked), await visit(locked, { key: keys.admin })];
  const user = plain(page);
  await read(page, `${shop.at}/report?period=2025-11`);
  await user.press('Close the month');
  await user.fill('Type 2025-11', '2025-11');
  await user.press('Review');
  await shop.send('POST', '/transactions', { id: 'late', effectiveAt: '2025-11-30', transfers: [move('bank', 'capital', 1_00)] });
  has(await user.confirm('Close Nov 2025 permanently'), OUT_OF_DATE);
  assert.equal((await shop.send('GET', '')).closedBefore, null);
  await user.press('Review');
  has(await user.confirm('Close Nov 2025 permanently'), 'Done');

  const key = (method, body) => locked.send(method, '/keys/renewed', body, keys.admin);
  await key('PUT', { may: ['read'] });
  await read(page, '/keys?search=renewed');
  await user.press('Revoke');
  await key('DELETE');
  await key('PUT', { may: ['demo/write'] });
  has(await user.confirm('Revoke renewed'), OUT_OF_DATE, 'demo/write');
});
