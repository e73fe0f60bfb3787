// The work of a month, without the terminal.

import assert from 'node:assert/strict';
import { has, longPromise } from './harness.js';
import { CHART, move, newShop, NOVEMBER } from './shop.js';
import { relay, synod } from './synod.js';
import { byKeyboard, plain, unlucky } from './users.js';
import { drop, newLedger, open, read } from './world.js';

const WAYS = [['by keyboard alone', byKeyboard, 1], ['across shards, with double clicks, lost answers and reloads', unlucky, 7]];
for (const [how, userOf, shards] of WAYS) {
  longPromise(`a month of a shop, ${how}`, async ({ visit, frontOf }) => {
    const [shop, front] = [await newShop(`month-${shards}`, { shards }), await frontOf(open)];
    const page = await visit(front);
    const user = userOf(page, front);
    await read(page, shop.at);
    await helpCustomer(user, page);
    await user.follow('Transactions');
    await user.follow('rent');
    await user.press('Correct');
    await user.fill('Amount', '890');
    await user.fill('Date', '2025-11-11');
    has(await user.press('Review'), 'only the difference of 90.00 EUR', 'costs:rent 980.00 890.00 EUR');
    has(await user.confirm('Correct to 890.00 EUR'), 'as you confirmed them', 'Reference RENT-2511', 'Charged 890.00 EUR');
    await reconcile(user);
    await close(user, page);
    assert.deepEqual(await Promise.all(['bank', 'customers:17', 'costs:rent', 'costs:fees'].map(shop.balance)),
      ['478420', '8681', '89000', '490']);
    assert.equal((await shop.send('GET', '/transactions')).transactions.length, 14);
  });
}

async function helpCustomer(user, page) {
  await page.keyboard.type('/lovelace');
  await page.getByRole('option', { name: 'Ada Lovelace' }).waitFor();
  await page.keyboard.press('Enter');
  has(await user.sees(), '84.81 EUR', 'Available 24.81 EUR Reserved 60.00 EUR', 'ORD-4711 · Two novels');
  await user.unfold('Explain a decline');
  await user.fill('Declined amount', '30');
  has(await user.press('Explain'), 'does not record refused payments', 'short by 5.19 EUR', 'had reserved the missing money');
  has(await user.follow('60.00 EUR'), 'preorder');
  await user.follow('customers:17');
  await user.follow('order');
  await user.press('Refund');
  await user.fill('From sales:books', '2');
  await user.fill('From sales:postage', '0');
  await user.fill('Reason', 'Torn cover');
  await user.fill('Date', '2025-11-11');
  has(await user.press('Review'), 'customers:17 Ada Lovelace 84.81 86.81 EUR');
  has(await user.confirm('Refund 2.00 EUR'), 'Verified in this browser', 'as you confirmed them');
  has(await user.sees(), 'Charged 15.19 EUR Refunded 2.00 EUR', 'Torn cover');
}

async function reconcile(user) {
  await user.follow('Reconcile');
  has(await user.choose('november.csv', NOVEMBER), 'Reference, with a fee', 'Amount only');
  await user.tick('Select all');
  await user.fill('Book differences to', 'costs:fees');
  await user.press('Accept');
  await user.press(/^Open/);
  for (const item of ['Cash deposit', 'till-a', 'till-b']) {
    await user.tick(item);
  }

  has(await user.sees(), '2 postings 75.00 EUR Difference 0.00 EUR');
  await user.press('Match');
  await user.tick('Account charge');
  await user.press('Book');
  has(await user.press('Save'), 'Not yet at the bank −200.00 EUR Not yet in the books 0.00 EUR Unexplained 0.00 EUR',
    'costs:fees bank 4.90 EUR', 'expenses bank 9.90 EUR');
  has(await user.confirm(/^Save \d+ changes/), 'Done');
  has(await user.choose('again.csv', NOVEMBER), 'Unexplained 0.00 EUR', '0 lines and 1 posting are open');
  assert.equal(await user.button('Save').count(), 0);
}

async function close(user, page) {
  await user.follow('Report');
  await user.pick('Period', 'November');
  await user.fill('Year', '2025');
  await user.fill('Income', 'sales:');
  await user.fill('Expenses', 'costs: expenses');
  has(await user.press('Show'), 'Total income 602.19', 'Result −302.61');
  has(await user.press('Close the month'), 'bank 5,000.00 Dr', 'Debits equal credits');
  await user.fill('Type 2025-11', '2025-12');
  has(await user.press('Review'), 'Type 2025-11 exactly');
  await user.fill('Type 2025-11', '2025-11');
  await user.press('Review');
  has(await user.confirm('Close Nov 2025 permanently'), 'Done', 'Nov 2025 is closed');
  assert.match(await user.download('Download the journal'), /^2025-11-11,console:\w+,customers:17,0.00,2.00,EUR,,reason=Torn cover/m);
  await user.fill('Account', 'bank');
  has(await user.press('Prove the closing balance'), 'signed a balance of 4,784.20 EUR for bank at the end of Nov 2025');
  has(await drop(page, 'kept', await user.download('Download the proof')), 'Genuine', 'Balance 4,784.20 EUR');
}

longPromise('an import leads to reconciling, where choices are refused, kept, saved and taken back', async ({ visit }) => {
  const [shop, page] = [await newShop('choices'), await visit(open)];
  const user = plain(page);
  const marks = async id => Object.keys((await shop.send('GET', `/transactions/${id}`)).metadata);
  await read(page, shop.at);
  has(await drop(page, 'november.csv', NOVEMBER.replaceAll(/,[^,\n]*$/gm, '')), 'Is a positive amount');
  await page.getByLabel('positive: in').check();
  has(await user.press('Continue'), 'may be in the books already');
  assert.equal(await shop.balance('bank'), '470900');
  has(await user.press('Reconcile this file'), 'The file has no closing balance');
  await user.fill('Closing balance', '4,584.00');
  has(await user.press('Apply'), '−0.20 EUR is unexplained');
  await user.press(/^Open/);
  await user.tick('cheque');
  await user.press('Clear');
  await user.tick('Account charge');
  await user.press('Book');
  await user.tick('Cash deposit');
  await user.tick('till-a');
  await user.fill('Book differences to', 'no such id');
  await user.press('Match');
  assert.equal(await page.getByRole('alert').count(), 1);

  await user.follow('till-b');
  await user.follow('Reconcile');
  has(await user.press(/^Matched/), 'Needs no bank line', 'Booked from the bank line');
  await user.tick('Account charge');
  await user.press('Unmatch');
  await user.press(/^Open/);
  await user.tick('Account charge');
  await user.press('Book');
  await user.unfold('categories');
  await user.press('Add a category');
  await user.fill('Lines that contain', 'charge');
  await user.fill('Post to account', 'costs:fees');
  await user.press('Read again');
  await user.press('Save');
  await user.confirm('Save 3 changes');
  assert.deepEqual([await marks('cheque'), await shop.balance('costs:fees')], [['memo', 'reconciled:bank'], '990']);
  await user.press(/^Matched/);
  await user.tick('Select all');
  await user.press('Unmatch');
  await user.press('Save');
  await user.confirm(/^Save \d/);
  assert.deepEqual([await marks('cheque'), await marks('top-up'), await shop.balance('costs:fees')], [['memo'], ['memo'], '0']);
  has(await user.download('Download CSV'), '"2025-11-30","-9.90","","Account charge"');
});

longPromise('the report has the terminal’s figures, and links keep its period', async ({ visit }) => {
  const [shop, page] = [await newShop('report'), await visit(open)];
  await shop.send('POST', '/transactions', [
    { id: 'earlier', effectiveAt: '2025-10-09', transfers: [move('bank', 'sales:books', 777)] },
    { id: 'year', effectiveAt: '2025-11-30', transfers: [move('sales:books', 'capital', 500_00)], metadata: { 'year-end': 'true' } },
  ]);
  for (const chart of ['income=sales:&liabilities=sales:postage', CHART]) {
    const options = [...new URLSearchParams(chart)].flatMap(([kind, prefix]) => [`--${kind}`, prefix]);
    const [report] = await synod('report', '--server', open.url, '--ledger', 'report', '--period', '2025-11', ...options);
    const lines = (...kinds) => kinds.flatMap(kind => report[kind].lines.map(line => line.amount));
    has(await read(page, `${shop.at}/report?period=2025-11&${chart}`), 'exclude the year-end entries year');
    const figures = await page.locator('td.number').allInnerTexts();
    assert.deepEqual(figures.map(text => BigInt(text.replace('−', '-').replaceAll(/[.,]/g, ''))), [
      ...lines('income'), report.income.total, ...lines('expenses'), report.expenses.total, report.result,
      ...lines('assets', 'unnamedDebits'), report.debitSide,
      ...lines('liabilities', 'equity'), report.earlierResults, report.result, ...lines('unnamedCredits'), report.creditSide,
    ].map(BigInt));
  }

  has(await plain(page).follow('sales:'), 'sales:books 7.77 Cr 500.00 601.29 109.06 Cr');
  has(await plain(page).follow('sales:books'), 'Opening 7.77 EUR');
  assert.match(await plain(page).follow('Balance proof with history'), /earlier bank 7.77 7.77 .* order .* 12.29 20.06/);
  has(await read(page, `${shop.at}/report?income=a&assets=a`), 'appears twice');
});

longPromise('a download has all pages under one header, also through synod console', async ({ visit }) => {
  await newLedger('long');
  const ids = Array.from({ length: 1001 }, (_, i) => `t${i}`);
  await open.send('POST', '/ledgers/long/transactions', ids.map(id => ({ id, transfers: [move('cash', 'ada', 1)] })));
  const local = await relay(open.url);
  for (const [server, address, column] of [[open, 'accounts/ada', 2], [local, 'transactions', 1]]) {
    const page = await visit(server);
    await read(page, `/ledgers/long/${address}`);
    const lines = (await plain(page).download('Download CSV')).trim().split('\n');
    assert.deepEqual(lines.slice(1).map(line => line.split(',')[column]), ids.toReversed());
  }

  await local.stop();
});
