// A payment's page, and the controls of a phone and of a period.

import assert from 'node:assert/strict';
import { has, promise } from './harness.js';
import { move } from './shop.js';
import { plain } from './users.js';
import { newLedger, open, read, search, stepsOf } from './world.js';

const PHONE = { viewport: { width: 390, height: 844 } };

promise('every transaction of a payment shows its reservation, captures and refunds, in one word each', async ({ visit }) => {
  const page = await visit(open);
  for (const [name, shards, reference] of [['steps', 1, ''], ['steps-across', 7, 'ORD-1']]) {
    const [pay, at] = [await newLedger(name, { shards }), `/ledgers/${name}/transactions`];
    const send = (address, body) => open.send('POST', `${at}/${address}`, body);
    await pay('order', '9000', { pending: {}, reference });
    await pay('other', '100', { pending: {}, reference });
    await send('other/post', { id: 'foreign' });
    await send('order/post', { id: 'one', amounts: ['5000'] });
    await send('one/reverse', { id: 'back', amounts: ['700'], metadata: { reason: 'Torn' } });
    await read(page, `${at}/order`);
    assert.deepEqual(await stepsOf(page),
      ['Reserved 90.00 EUR', 'Captured 50.00 EUR one', 'Refunded 7.00 EUR back Torn', 'Still reserved 40.00 EUR']);

    await send('order/post', { amounts: ['1000'] });
    has(await read(page, `${at}/back`), 'Charged 60.00 EUR Refunded 7.00 EUR', 'Refund of one');
    assert.deepEqual(await stepsOf(page),
      ['Reserved 90.00 EUR order', 'Captured 50.00 EUR one', 'Refunded 7.00 EUR  Torn', 'Captured 10.00 EUR', 'Released 30.00 EUR']);
    has(await page.locator('[aria-current=step]').innerText(), 'Refunded');

    await send('one/reverse', { id: 'rest' });
    const refunded = await read(page, `${at}/one`);
    has(refunded, '50.00 EURrefunded');
    assert.doesNotMatch(refunded, /revers|posted/i);
    await send('rest/reverse', { id: 'bounced' });
    has(await read(page, `${at}/order`), 'Charged 60.00 EUR Refunded 7.00 EUR');
    assert.equal((await stepsOf(page)).at(-1), 'Refund undone 43.00 EUR bounced');
  }
});

promise('Refund always pays the customer, and undoing a refund says that it charges', async ({ visit }) => {
  const [pay, page] = [await newLedger('twice'), await visit(open)];
  const user = plain(page);
  await pay('top-up', '4000');
  await pay('order', '', { transfers: [move('ada', 'cash', 40_00)] });
  async function act(button, amount, lead, label, balance) {
    await user.press(button);
    await page.locator('dialog [inputmode=decimal]').first().fill(amount);
    await user.fill('Reason', 'Damaged');
    has(await user.press('Review'), lead);
    has(await user.confirm(label), 'as you confirmed them');
    assert.equal((await open.send('GET', '/ledgers/twice/accounts/ada')).balance, balance);
  }

  await read(page, '/ledgers/twice/transactions/order');
  await act('Refund', '10', 'ada gets 10.00 EUR back', 'Refund 10.00 EUR', '1000');
  await act('Refund', '5', 'ada gets 5.00 EUR back', 'Refund 5.00 EUR', '1500');
  await user.follow(/^console:/);
  await act('Undo this refund', '4', 'ada pays 4.00 EUR', 'Charge 4.00 EUR again', '1100');
  has(await user.follow('order'), 'Refund undone 4.00 EUR');
  await act('Refund', '29', 'ada gets 29.00 EUR back', 'Refund 29.00 EUR', '4000');
});

promise('each kind of transaction names its own actions', async ({ visit }) => {
  const [pay, page, at] = [await newLedger('kinds'), await visit(open), '/ledgers/kinds'];
  await open.send('POST', `${at}/accounts`, { id: 'goodwill', asset: 'EUR/2', normalSide: 'debit' });
  await pay('sale', '900');
  await pay('closing', '100', { metadata: { 'year-end': 'true' } });
  await pay('gift', '', { transfers: [move('goodwill', 'ada', 100)] });
  for (const [of, id, pending] of [['sale', 'back'], ['back', 'again'], ['sale', 'waiting', {}], ['gift', 'taken']]) {
    await open.send('POST', `${at}/transactions/${of}/reverse`, { id, amounts: [of === 'sale' ? '50' : '20'], pending });
  }

  for (const [id, ...buttons] of [
    ['back', 'Undo this refund'], ['again', 'Refund'], ['waiting', 'Post', 'Void'], ['gift', 'Take back', 'Correct'],
    ['taken', 'Undo this reversal'], ['closing', 'Reverse', 'Correct'],
  ]) {
    await read(page, `${at}/transactions/${id}`);
    assert.deepEqual(await page.locator('[aria-haspopup=dialog]').allInnerTexts(), [...buttons, 'Update metadata']);
  }
});

promise('the correction of a capture keeps the order’s reference', async ({ visit }) => {
  const [pay, page] = [await newLedger('recaptured'), await visit(open)];
  const user = plain(page);
  await pay('order', '900', { pending: {}, reference: 'ORD-1' });
  await open.send('POST', '/ledgers/recaptured/transactions/order/post', { id: 'part', amounts: ['500'] });
  await open.send('POST', '/ledgers/recaptured/transactions/order/void');
  await read(page, '/ledgers/recaptured/transactions/part');
  await user.press('Correct');
  await user.fill('Amount', '4');
  await user.press('Review');
  has(await user.confirm('Correct to 4.00 EUR'), 'as you confirmed them');
  assert.equal((await open.send('GET', '/ledgers/recaptured/transactions/synod:correction:1:order')).reference, 'ORD-1');
});

promise('the live activity and the search show the amount that a reservation has posted', async ({ visit }) => {
  const [pay, page] = [await newLedger('metered'), await visit(open)];
  await pay('job', '6000', { pending: {} });
  await open.send('POST', '/ledgers/metered/transactions/job/post', { amounts: ['3725'] });
  await pay('order', '900', { pending: {} });
  await open.send('POST', '/ledgers/metered/transactions/order/post', { id: 'part' });
  assert.match(await read(page, '/ledgers/metered'), /part 9\.00 EUR cash.* order 9\.00 EUR reserved .* job 37\.25 EUR/);

  for (const typed of ['37.25', '60.00']) {
    await page.getByRole('combobox', { name: 'Search' }).fill(typed);
    await page.getByRole('option', { name: /^job.*37\.25/ }).waitFor();
  }
});

promise('a timeline finds captures behind thousands of newer transactions', async ({ visit }) => {
  const [pay, page] = [await newLedger('buried'), await visit(open)];
  await pay('order', '900', { pending: {} });
  await open.send('POST', '/ledgers/buried/transactions/order/post', { id: 'part', amounts: ['100'] });
  await open.send('POST', '/ledgers/buried/transactions',
    Array.from({ length: 2_100 }, (_, i) => ({ id: `t${i}`, transfers: [move('cash', 'ada', 1)] })));
  await read(page, '/ledgers/buried/transactions/order');
  assert.deepEqual(await stepsOf(page), ['Reserved 9.00 EUR', 'Captured 1.00 EUR part', 'Still reserved 8.00 EUR']);
});

promise('an order that cannot be read says so, and offers no refund of a part as the whole', async ({ visit }) => {
  const page = await visit(open);
  await page.route(/partOf=/, route => route.fulfill({ status: 503, json: { detail: 'Busy.' } }));
  has(await read(page, '/ledgers/demo/transactions/order-library'), 'The order could not be read', 'Verified in this browser');
  assert.deepEqual(await page.locator('[aria-haspopup=dialog]').allInnerTexts(), ['Update metadata']);
  has(await search(page, 'ORD-LIBRARY'), 'history unavailable');
});

promise('the timeline comes first, the proof is folded under the green line, and an alarm is above both', async ({ visit, frontOf }) => {
  const front = await frontOf(open);
  const page = await visit(front);
  const top = async selector => (await page.locator(selector).boundingBox()).y;
  assert.doesNotMatch(await read(page, '/ledgers/demo/transactions/order-library'), /Merkle|Signed root/);
  assert.ok(await top('.timeline') < await top('.proved') && await top('.proved') < await top('.transfers'));
  await plain(page).unfold('Show the proof');
  has(await page.locator('.proved').innerText(), 'Merkle path', 'Signed root', 'Download the receipt');

  front.lie = (path, body) => path.endsWith('/order-library') ? body.replace('"9600"', '"9700"') : body;
  await read(page, '/ledgers/demo/transactions/order-library');
  assert.ok(await top('.alarm') < await top('.big'));
});

promise('a phone has a menu and folded filters, and a desktop neither', async ({ visit }) => {
  const [phone, desktop] = [await visit(open, PHONE), await visit(open)];
  const user = plain(phone);
  const controls = page => page.locator('nav a, main input').filter({ visible: true }).count();
  await read(phone, '/ledgers/demo');
  await user.press('Menu');
  assert.equal(await user.button('Menu').getAttribute('aria-expanded'), 'true');
  await user.follow('Transactions');
  assert.equal(await controls(phone), 0);
  assert.ok((await phone.locator('tbody tr').first().boundingBox()).y < 844 / 3);
  await user.press('Filters');
  await user.fill('Reference', 'ORD-TODAY');
  has(await user.press('Show'), 'Filters (1)');
  assert.deepEqual([await controls(phone), await phone.locator('tbody th a').allInnerTexts()], [0, ['order-today']]);

  await read(desktop, '/ledgers/demo/transactions');
  assert.equal(await desktop.getByRole('button', { name: /Menu|Filters/ }).count(), 0);
  assert.ok(await controls(desktop) > 10);
});

promise('a period is picked, and the picker shows that of the address', async ({ visit }) => {
  const [pay, page] = [await newLedger('picked'), await visit(open)];
  const user = plain(page);
  await pay('winter', '700', { effectiveAt: '2025-01-10' });
  await pay('spring', '55', { effectiveAt: '2025-04-10' });
  await read(page, '/ledgers/picked');
  for (const [part, fields, query, sum] of [
    ['January', { Year: '2025' }, '?period=2025-01', '7.00'], ['Quarter 2', {}, '?period=2025-Q2', '0.55'],
    ['Whole year', {}, '?period=2025', '7.55'], ['Custom dates', { From: '2025-02-01' }, '?effectiveFrom=2025-02-01', '0.55'],
    ['All dates', {}, '', '7.55'],
  ]) {
    await user.pick('Period', part);
    for (const [label, text] of Object.entries(fields)) {
      await user.fill(label, text);
    }

    has(await user.press('Show'), `Debits equal credits ${sum} ${sum}`);
    assert.deepEqual([new URL(page.url()).search, await page.locator('[name=part] :checked').textContent()], [query, part]);
  }

  await read(page, '/ledgers/picked/accounts/ada?period=2025-01-10');
  assert.equal(await page.getByLabel('Before').inputValue(), '2025-01-11');
});
