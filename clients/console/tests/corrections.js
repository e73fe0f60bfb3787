// Corrections beside grants, freezes and refunds, and those that the console of version 2.0 has stored.

import assert from 'node:assert/strict';
import { has, promise } from './harness.js';
import { move, newMarket, openAround } from './shop.js';
import { onNextWrite, plain } from './users.js';
import { open, read, search, stepsOf } from './world.js';

async function reviewCorrection(user, amount) {
  await user.press('Correct');
  await user.fill('Amount', amount);
  return user.press('Review');
}

promise('a correction leaves later grants alone, also if the seller is on another shard', async ({ visit }) => {
  const page = await visit(open);
  const user = plain(page);
  for (const shards of [1, 4]) {
    const { at, send, submit } = await newMarket(`later-grant-${shards}`, { shards });
    const { giver, seller } = await openAround(`later-grant-${shards}`, 'ada');
    await submit('sale', {}, move('ada', seller, 50_00));
    await submit('gift', {}, { ...move(giver, 'ada', 30_00), expiresAt: '2099' });
    await read(page, `${at}/transactions/sale`);
    await reviewCorrection(user, '45');
    has(await user.confirm('Correct to 45.00 EUR'), 'as you confirmed them', 'Charged 45.00 EUR');
    const { permanent, grants } = await send('GET', '/accounts/ada');
    assert.deepEqual([permanent, grants.map(one => one.left)], ['15500', ['3000']]);
  }
});

promise('a payment that emptied a grant and was refunded in part is corrected', async ({ visit }) => {
  const [{ at, send, submit, balances }, page] = [await newMarket('refunded-first'), await visit(open)];
  const user = plain(page);
  await submit('gift', {}, { ...move('cash', 'ada', 10_00), expiresAt: '2099' });
  await submit('sale', {}, move('ada', 'seller', 50_00));
  await send('POST', '/transactions/sale/reverse', { id: 'back', amounts: ['2000'] });
  await read(page, `${at}/transactions/sale`);
  has(await reviewCorrection(user, '15'), '20.00 EUR is refunded', 'than was refunded');
  await user.fill('Amount', '45');
  await user.press('Review');
  has(await user.confirm('Correct to 45.00 EUR'), 'Charged 45.00 EUR Refunded 20.00 EUR');
  assert.deepEqual(await balances('seller'), [25_00]);
});

promise('undoing a correction says that it charges, in its review and in the timeline', async ({ visit }) => {
  const [{ at, send, submit }, page] = [await newMarket('undone-correction'), await visit(open)];
  const user = plain(page);
  await submit('sale', {}, move('ada', 'seller', 50_00));
  await send('POST', '/transactions/sale/correct', { transfers: [move('ada', 'seller', 45_00)] });
  await read(page, `${at}/transactions/synod:correction:1:sale`);
  await user.press('Undo this correction');
  await user.fill('Reason', 'It was right');
  has(await user.press('Review'), 'ada pays 5.00 EUR');
  has(await user.confirm('Charge 5.00 EUR again'), 'Charged 50.00 EUR', 'Corrected down by 5.00 EUR', 'Charged again 5.00 EUR');
  await user.follow('sale');
  has(await user.press('Correct'), 'has charged 50.00 EUR');
});

promise('a correction of version 2.0 leads to its replacement without metadata, and its undoing warns', async ({ visit }) => {
  const [{ at, send, submit }, page] = [await newMarket('old-correction'), await visit(open)];
  const user = plain(page);
  await submit('sale', { reference: 'ORD-1' }, move('ada', 'seller', 50_00));
  await submit('console:x', { reference: 'ORD-1', metadata: { corrects: 'sale' } }, move('ada', 'seller', 45_00));
  await send('POST', '/transactions/sale/reverse', { id: 'console:x/reversal', reference: 'ORD-1' });
  await send('DELETE', '/transactions/console:x/metadata');
  has(await read(page, `${at}/transactions/sale`), 'with one of 45.00 EUR', 'Charged 50.00 EUR Reversed 50.00 EUR');
  assert.match(await search(page, 'ORD-1'), /^console:x 45\.00 EUR/);
  await page.keyboard.press('Enter');
  await page.waitForURL('**/console:x');
  await user.button('Refund').waitFor();

  await read(page, `${at}/transactions/console:x%2Freversal`);
  await user.press('Undo this reversal');
  await user.fill('Reason', 'Mistake');
  has(await user.press('Review'), 'The payer will pay both', 'console:x stays posted');
  await user.confirm('Post 50.00 EUR again');
  assert.match((await stepsOf(page)).at(-1), /^Charged again 50\.00 EUR/);
});

promise('a corrected order is one row with its present amount, and Enter opens it', async ({ visit }) => {
  const [{ at, send, submit }, page] = [await newMarket('one-corrected-row'), await visit(open)];
  const correct = (id, cents) => send('POST', `/transactions/${id}/correct`, { transfers: [move('ada', 'seller', cents)] });
  await submit('sale', { reference: 'ORD-1' }, move('ada', 'seller', 50_00));
  await submit('raised', {}, move('ada', 'seller', 1_00));
  await submit('payout', {}, move('seller', 'cash', 40_00));
  await correct('sale', 45_00);
  await correct('sale', 47_00);
  await correct('raised', 2_00);

  has(await read(page, `${at}/transactions?reference=ORD-1`), 'salecorrected', 'Corrections', '47.00 EUR');
  assert.equal(await page.locator('tbody tr').count(), 1);
  has(await read(page, `${at}/transactions?id=raised`), 'raisedcorrected', '2.00 EUR');
  has(await search(page, 'ORD-1'), 'sale corrected 47.00 EUR');
  assert.equal(await page.locator('[role=option]').count(), 1);
  await page.keyboard.press('Enter');
  await page.waitForURL('**/transactions/sale');
});

promise('a correction across shards that is cut off, and then refused, leaves the order as it was', async ({ visit }) => {
  const [{ at, send, submit }, page] = [await newMarket('cut-off', { shards: 4 }), await visit(open)];
  const [user, { seller }] = [plain(page), await openAround('cut-off', 'ada')];
  await submit('sale', {}, move('ada', seller, 50_00));
  await read(page, `${at}/transactions/sale`);
  await reviewCorrection(user, '55');
  await onNextWrite(page, '**/correct', route => route.abort());
  has(await user.confirm('Correct to 55.00 EUR'), 'The outcome is not known');
  await send('PATCH', '/accounts/ada', { status: 'frozen' });
  has(await user.press('Check again'), 'Nothing was changed', 'frozen');
  has(await user.press('Close'), '50.00 EURposted');

  await send('PATCH', '/accounts/ada', { status: 'open' });
  await reviewCorrection(user, '55');
  has(await user.confirm('Correct to 55.00 EUR'), 'Charged 55.00 EUR');
});
