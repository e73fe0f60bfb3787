// A request without an answer outlasts its tab.

import assert from 'node:assert/strict';
import { has, promise } from './harness.js';
import { newShop } from './shop.js';
import { isWrite, onNextWrite, plain } from './users.js';
import { open, read } from './world.js';

const UNKNOWN = 'The outcome is not known';

/** Another tab of the same browser. Its faults count as those of the first. */
async function newTab(page, address) {
  const tab = await page.context().newPage();
  tab.on('pageerror', error => page.faults.push(error.stack));
  await read(tab, address);
  return tab;
}

const storedDeeds = page => page.evaluate(() => Object.keys(localStorage).filter(key => key.includes('synod-deed')));

/** Reviews a refund of 5.00 EUR. */
async function reviewRefund(page, shop) {
  const user = plain(page);
  await read(page, `${shop.at}/transactions/top-up`);
  await user.press('Refund');
  await user.fill('up to', '5');
  await user.fill('Reason', 'Goodwill');
  await user.press('Review');
  return user;
}

/** Confirms that refund, whose request never reaches the service. */
async function loseRefund(page, shop) {
  const user = await reviewRefund(page, shop);
  await onNextWrite(page, '**/batches', route => route.abort());
  has(await user.confirm('Refund 5.00 EUR'), UNKNOWN);
  return user;
}

promise('a refund whose answer is lost is offered again after its tab is closed, and is paid once', async ({ visit, frontOf }) => {
  const [shop, front] = [await newShop('closed-tab'), await frontOf(open)];
  const page = await visit(front);
  const first = await reviewRefund(page, shop);
  front.loses = isWrite;
  has(await first.confirm('Refund 5.00 EUR'), UNKNOWN);
  front.loses = () => false;
  await page.close();

  const tab = await newTab(page, `${shop.at}/transactions/top-up`);
  const user = plain(tab);
  has(await user.sees(), UNKNOWN, 'You confirmed Refund 5.00 EUR on');
  await tab.keyboard.press('Escape');
  has(await user.press('Refund'), UNKNOWN);
  has(await user.press('Check again'), 'as you confirmed them');
  assert.equal(await shop.balance('customers:17'), '7981');
  assert.deepEqual(await storedDeeds(tab), []);
});

promise('a correction across shards is finished in a new tab', async ({ visit }) => {
  const [shop, page] = [await newShop('closed-half', { shards: 7 }), await visit(open)];
  const user = plain(page);
  await read(page, `${shop.at}/transactions/rent`);
  await user.press('Correct');
  await user.fill('Debit', 'costs:fees');
  await user.press('Review');
  await onNextWrite(page, '**/correct', route => route.abort());
  has(await user.confirm('Correct to 980.00 EUR'), UNKNOWN);
  await page.close();
  assert.deepEqual(await Promise.all(['costs:rent', 'costs:fees'].map(shop.balance)), ['98000', '0']);

  const next = plain(await newTab(page, '/ledgers'));
  has(await next.sees(), UNKNOWN);
  has(await next.press('Check again'), 'as you confirmed them');
  assert.deepEqual(await Promise.all(['costs:rent', 'costs:fees'].map(shop.balance)), ['0', '98000']);
});

promise('a request that one tab has given up is not sent by another', async ({ visit }) => {
  const [shop, page] = [await newShop('given-up'), await visit(open)];
  const first = await loseRefund(page, shop);

  const second = plain(await newTab(page, `${shop.at}/transactions/top-up`));
  has(await second.sees(), UNKNOWN);
  has(await second.press('Give up'), 'may have taken effect');
  assert.doesNotMatch(await second.press('Give up the request'), /not known/);

  await page.waitForFunction(() => !Object.keys(localStorage).some(key => key.includes('synod-deed')));
  assert.doesNotMatch(await first.press('Check again'), /not known|Done/);
  assert.equal(await shop.balance('customers:17'), '8481');
});
