// The figures that a bookkeeper relies on: the overview, the report, refunds and lists.

import assert from 'node:assert/strict';
import { has, longPromise, promise } from './harness.js';
import { failingWebhook, move, newShop } from './shop.js';
import { plain } from './users.js';
import { newLedger, open, read, search } from './world.js';

const daysAgo = days => new Date(Date.now() - days * 86_400_000).toISOString().slice(0, 10);
const openAccounts = (ledger, asset, ...ids) =>
  open.send('POST', `/ledgers/${ledger}/accounts`, ids.map(id => ({ id, asset, overdraft: 'unlimited' })));

promise('the report recognizes usual names, and is incomplete while an account is unassigned', async ({ visit }) => {
  const [shop, page] = [await newShop('usual'), await visit(open)];
  const user = plain(page);
  assert.doesNotMatch(await read(page, '/ledgers/demo/report'), /Total income 0\.00|Unassigned|incomplete/);
  const november = `${shop.at}/report?period=2025-11`;
  has(await read(page, november), 'Total income 604.19', 'Total expenses 980.00', 'Result −375.81', 'Liabilities customers 84.81');

  await openAccounts('usual', 'EUR/2', 'sales-tax');
  await shop.send('POST', '/transactions', { id: 'tax', effectiveAt: '2025-11-09', transfers: [move('bank', 'sales-tax', 700)] });
  has(await user.press('Show'), 'may have income or expenses: sales-tax.', 'Total income incomplete 604.19', 'Result incomplete');
  await user.fill('Liabilities', 'customers sales-tax');
  assert.doesNotMatch(await user.press('Show'), /incomplete/);
  has(await read(page, november), 'Liabilities sales-tax 7.00', 'Result −375.81');
});

longPromise('a partial refund returns the fee in proportion, and counts what the customer gets', async ({ visit }) => {
  const [pay, page] = [await newLedger('fees'), await visit(open)];
  const user = plain(page);
  await openAccounts('fees', 'EUR/2', 'buyer', 'seller', 'fee');
  await pay('order', '', { transfers: [move('buyer', 'seller', 42_50), move('seller', 'fee', 1_70)] });
  await read(page, '/ledgers/fees/transactions/order');
  await user.press('Refund');
  await user.fill('Reason', 'Goodwill');
  for (const [typed, said] of [['much', 'not a valid'], ['43', 'Only 42.50 EUR'], ['', 'above zero'], ['1', 'fee seller 0.04 EUR']]) {
    await user.fill('Refund to buyer', typed);
    has(await user.press('Review'), said);
  }

  await user.press('Back');
  await user.fill('From fee', '1.70');
  has(await user.press('Review'), 'buyer gets 1.00 EUR back', 'fee seller 1.70 EUR');
  has(await user.confirm('Refund 1.00 EUR'), 'Charged 42.50 EUR Refunded 1.00 EUR');

  const thirds = ['seller', 'fee', 'ada'].map(id => move('buyer', id, 100));
  await pay('thirds', '', { transfers: thirds, pending: {} });
  await read(page, '/ledgers/fees/transactions/thirds');
  await user.press('Capture');
  await user.fill('Capture from buyer', '1');
  has(await user.press('Review'), 'buyer seller 0.33 EUR buyer fee 0.34 EUR buyer ada 0.33 EUR', 'Capture 1.00 EUR');
});

promise('lists mark refunds, and show the time of day and when a pending transaction posts', async ({ visit }) => {
  const [pay, page] = [await newLedger('lists', { timeZone: 'Europe/Berlin' }), await visit(open)];
  await pay('timed', '700', { effectiveAt: '2025-01-10T13:05:00Z' });
  await pay('due', '5', { pending: { postAt: '2099-01-01T08:30:00Z' } });
  await open.send('POST', '/ledgers/lists/transactions/timed/reverse', { id: 'back', effectiveAt: '2025-01-11' });
  const user = plain(page);
  for (const [show, ...parts] of [
    [() => read(page, '/ledgers/lists'), 'Posts 1 Jan 2099 09:30'],
    [() => user.follow('Transactions'), 'Posts 1 Jan 2099 09:30', '10 Jan 2025 14:05 timed', '11 Jan 2025 back', 'Refund of timed'],
    [() => user.follow('ada'), '10 Jan 2025 14:05 timed'],
  ]) {
    has(await show(), ...parts);
    assert.deepEqual(await page.locator(':has(> .refund) > a').allInnerTexts(), ['back']);
  }
});

promise('the search reads currencies, shows date and customer, and holds a long error', async ({ visit }) => {
  const page = await visit(open, { viewport: { width: 390, height: 600 } });
  await read(page, '/ledgers/demo/accounts');
  for (const typed of ['42.50 EUR', '€42.50', '−42,50\u00a0€', 'eur 42.5']) {
    assert.match(await search(page, typed), /order-today 42\.50 EUR \d+ \w+ \d{4}[ \d:]* · Mira Novak → sellers:flowers/);
  }

  assert.equal(await search(page, '$42.50'), 'No results.');
  await page.route('**/transactions?*', route => route.fulfill({ status: 400, json: { detail: 'x'.repeat(3_000) } }));
  has(await search(page, 'long'), 'xxx');
  assert.ok(await page.locator('.found').evaluate(one =>
    one.scrollWidth === one.clientWidth && one.getBoundingClientRect().bottom <= innerHeight));
});

promise('the overview keeps assets apart, counts what captures have left, and names what needs attention', async ({ visit, frontOf }) => {
  const [pay, front] = [await newLedger('glance', { shards: 3 }), await frontOf(open)];
  await openAccounts('glance', 'JPY/0', 'tokyo', 'osaka');
  await pay('old', '99900', { effectiveAt: '2025-01-10' });
  await pay('recent', '700', { effectiveAt: daysAgo(12) });
  await pay('yen', '', { transfers: [move('tokyo', 'osaka', 5000)] });
  await pay('held', '6000', { pending: { timeout: 80_000 } });
  await pay('forgotten', '1', { pending: {} });
  await open.send('POST', '/ledgers/glance/transactions/held/post', { id: 'part', amounts: ['2500'] });
  await open.send('PUT', '/ledgers/glance/closed', { before: '2025-02' });
  front.lie = (path, body) => path.includes('status=pending') ? body.replaceAll(/"timestamp":"\d{4}/g, '"timestamp":"2024')
    : path.endsWith('/webhooks') ? failingWebhook(path, '{"webhooks":[{"id":"orders"}]}')
    : path === '/v1/status' ? 'cut off' : body;
  const page = await visit(front);
  has(await read(page, '/ledgers/glance'), 'Last 7 days 25.00 EUR Last 30 days 32.00 EUR', 'Still reserved 35.01 EUR Transactions 2',
    'Expiring within a day: held', 'with no expiry: forgotten', 'Feb 2025 has ended, but is not closed', 'The webhook orders is dead',
    'Could not check the service');
  await page.getByLabel('Asset').selectOption('JPY/0');
  has(await plain(page).sees(), 'Last 30 days 5,000 JPY');
  assert.deepEqual(front.asked.filter(one => one.includes('period=')), []);
});

longPromise('the overview of a busy ledger shows no part as a whole, and adds up several shards only on request', async ({ visit }) => {
  const page = await visit(open);
  for (const shards of [1, 2]) {
    const [name, transfers] = [`much-${shards}`, [move('eu:a', 'eu:b', 100)]];
    await open.send('PUT', `/ledgers/${name}`, { shards, ...shards > 1 && { together: 1 } });
    await openAccounts(name, 'EUR/2', 'eu:a', 'eu:b');
    await open.send('POST', `/ledgers/${name}/transactions`, Array.from({ length: 660 }, (_, i) =>
      ({ id: `t${i}`, transfers, ...i < 600 ? { effectiveAt: daysAgo(i < 10 ? 2 : 25) } : { pending: {} } })));
    has(await read(page, `/ledgers/${name}`), 'Transactions at least 50', 'Only the newest pending transactions were checked',
      `Last 7 days 10.00 EUR Last 30 days ${shards > 1 ? '—' : '600.00 EUR'}`);
  }

  has(await plain(page).press(/^Add up \d days/), 'Last 30 days 600.00 EUR');
});
