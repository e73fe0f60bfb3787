// The bookkeeping pages show and save what is true now: of the file, of the books, and of the reported period.

import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { alarms, has, promise } from './harness.js';
import { move, newShop, NOVEMBER } from './shop.js';
import { scratch } from './synod.js';
import { plain } from './users.js';
import { drop, newLedger, open, read, readProof, settled } from './world.js';

/** Writes a file on disk, and chooses it on the page. */
async function chooseFromDisk(page, name, text) {
  await writeFile(scratch(name), text);
  await page.locator('[type=file]').setInputFiles(scratch(name));
  assert.equal(await page.locator('[type=file]').inputValue(), '');
  return settled(page);
}

async function reconciling(visit, shop) {
  const page = await visit(open);
  await read(page, `${shop.at}/reconcile`);
  await plain(page).choose('november.csv', NOVEMBER);
  return [page, plain(page)];
}

promise('a proof that is chosen again is verified again, whatever its last newline', async ({ visit }) => {
  const page = await visit(open);
  await readProof(page, '/ledgers/demo/transactions/order-today');
  const [saved] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Download the receipt' }).click()]);
  const receipt = await readFile(await saved.path(), 'utf8');
  has(await drop(page, 'longer.txt', `${receipt}\n`), 'Genuine');
  has(await chooseFromDisk(page, 'copy.tlog-proof', receipt.trimEnd()), 'Genuine');

  await chooseFromDisk(page, 'copy.tlog-proof', receipt.replace(/^index /m, 'index 1'));

  await alarms(page, 'This file is not a valid proof');
});

promise('a corrected bank file is read again, and a change on disk alone changes nothing', async ({ visit }) => {
  const [shop, page] = [await newShop('corrected'), await visit(open)];
  const user = plain(page);
  const fileOf = amount => `Date,Text,Amount,Currency\n2025-12-02,Printer,${amount},EUR\n`;
  await read(page, `${shop.at}/reconcile`);
  has(await chooseFromDisk(page, 'bank.csv', fileOf('-3000.00')), '−3,000.00');
  assert.doesNotMatch(await chooseFromDisk(page, 'bank.csv', fileOf('-300.00')), /3,000/);

  await writeFile(scratch('bank.csv'), fileOf('-1.00'));
  await user.tick('Printer');
  await user.press('Book');
  await user.press('Save');
  await user.confirm(/^Save \d/);

  assert.equal(await shop.balance('expenses'), '30000');
});

promise('a closed month’s report stays the same, and all dates do not fix the classification', async ({ visit }) => {
  const [pay, page, at] = [await newLedger('final'), await visit(open), '/ledgers/final'];
  const user = plain(page);
  const openAll = (...ids) => open.send('POST', `${at}/accounts`, ids.map(id => ({ id, asset: 'EUR/2', overdraft: 'unlimited' })));
  const post = (day, ...transfers) => pay(day, '', { effectiveAt: day, transfers });
  await openAll('fees', 'customers:a', 'customers:b', 'capital');
  await post('2025-11-10', move('cash', 'fees', 200_00), move('cash', 'customers:a', 300_00), move('cash', 'capital', 900_00));
  await open.send('PUT', `${at}/closed`, { before: '2025-12-01' });
  const november = await read(page, `${at}/report?period=2025-11`);
  has(november, 'Total income 200.00', 'Liabilities customers 300.00', 'These figures are final');

  await post('2025-12-10', move('fees', 'cash', 250_00), move('customers:b', 'cash', 400_00));
  has(await read(page, `${at}/report?period=2025-12`), 'Expenses fees 250.00', 'Assets customers 100.00');
  await openAll('fees-owed');
  await post('2025-12-12', move('cash', 'fees-owed', 1_00));
  assert.equal(await read(page, `${at}/report?period=2025-11`), november);

  await user.pick('Period', 'All dates');
  has(await user.press('Show'), 'all dates');
  await openAll('sales');
  await post('2025-12-11', move('cash', 'sales', 7_00));
  await page.reload();
  has(await settled(page), 'all dates', 'Income sales 7.00');
});

promise('each difference goes to the account that was typed for it, and a review lists its reversals', async ({ visit }) => {
  const shop = await newShop('two-fees');
  await shop.send('POST', '/accounts', { id: 'dollars', asset: 'USD/2' });
  const [, user] = await reconciling(visit, shop);
  await user.tick('Card payout');
  await user.fill('Book differences to', 'costs:feez');
  has(await user.press('Accept'), 'does not exist');
  await user.fill('Book differences to', 'dollars');
  has(await user.press('Accept'), 'Check your input', 'holds USD/2');
  await user.fill('Book differences to', 'costs:fees');
  await user.press('Accept');
  await user.press(/^Open/);
  await user.tick('Rent RENT');
  await user.tick(/^rent$/);
  await user.fill('Book differences to', 'costs:rent');
  await user.press('Match');
  await user.press('Save');
  await user.confirm(/^Save \d/);
  assert.deepEqual([await shop.balance('costs:fees'), await shop.balance('costs:rent')], ['490', '89000']);

  await user.press(/^Matched/);
  await user.tick('Card payout');
  await user.press('Unmatch');
  assert.match(await user.press('Save'), /Booking to reverse .*\/fee .*costs:fees bank 4\.90 EUR/);
});

promise('a line that another tab has matched is not booked, before or after the review', async ({ visit }) => {
  const shop = await newShop('three-tabs');
  const users = [];
  for (let tab = 0; tab < 3; tab++) {
    const [, user] = await reconciling(visit, shop);
    await user.press(/^Open/);
    await user.tick('Cash deposit');
    users.push(user);
  }

  const [matcher, early, late] = users;
  await early.press('Book');
  await late.press('Book');
  await late.press('Save');
  await matcher.tick('till-a');
  await matcher.tick('till-b');
  await matcher.press('Match');
  await matcher.press('Save');
  await matcher.confirm(/^Save \d/);

  has(await early.press('Save'), 'The books have changed');
  has(await late.confirm(/^Save \d/), 'The books have changed');
  assert.equal(await shop.balance('bank'), '470900');
  has(await early.press('Close'), 'is matched with till-');
  has(await early.press('Discard my choices'), 'Not yet in the books');
});

promise('of two saves that pass their checks at one instant, the ledger refuses the second', async ({ visit }) => {
  const shop = await newShop('one-instant');
  const [[page, booker], [, matcher]] = [await reconciling(visit, shop), await reconciling(visit, shop)];
  for (const user of [booker, matcher]) {
    await user.press(/^Open/);
    await user.tick('Cash deposit');
  }

  await matcher.tick('till-a');
  await matcher.tick('till-b');
  await matcher.press('Match');
  await matcher.press('Save');
  await booker.press('Book');
  await booker.press('Save');
  let saved;
  await page.route(`**/v1${shop.at}/**`, async route => {
    if (route.request().method() === 'PATCH' || /POST .*\/transactions$/.test(`${route.request().method()} ${route.request().url()}`)) {
      await (saved ??= matcher.confirm(/^Save \d/));
    }

    await route.continue();
  });

  has(await booker.confirm(/^Save \d/), 'Nothing was changed');

  has(await saved, 'Done');
  assert.equal(await shop.balance('bank'), '470900');
});

promise('another file discards no unsaved choice without a question', async ({ visit }) => {
  const [, user] = await reconciling(visit, await newShop('other-file'));
  const december = 'Date,Text,Amount\n2025-12-13,Printer,-300.00\n';
  await user.press(/^Open/);
  await user.tick('Account charge');
  await user.press('Book');

  has(await user.choose('december.csv', december), 'You have 1 unsaved choice', 'november.csv');
  has(await user.press('Back to my choices'), 'Discard my choices');
  await user.choose('december.csv', december);

  // The file names no currency, and is in that of its account.
  has(await user.press('Discard them'), 'Not yet in the books −300.00 EUR');
});

promise('a reconciliation’s advice names the page’s fields and buttons', async ({ visit }) => {
  const shop = await newShop('advice');
  await shop.send('PUT', '/closed', { before: '2025-12-01' });
  const [page, user] = await reconciling(visit, shop);
  await user.press(/^Open/);
  await user.tick('Account charge');
  const closed = await user.press('Book');
  has(closed, 'Check your input', 'Enter a date in the open period');
  assert.ok(await page.getByLabel('Date for closed months').isVisible());

  await user.fill('Open postings since', '2025-09-01');
  const unexplained = await user.press('Apply');
  has(unexplained, 'press \'Clear\'', 'set \'Open postings since\'');
  assert.doesNotMatch(closed + unexplained, /--[a-z]/);
});

promise('a currency without decimals is answered with the ledger’s own', async ({ visit }) => {
  const [, page] = [await newLedger('decimals'), await visit(open)];
  const user = plain(page);
  await read(page, '/ledgers/decimals/accounts');
  await user.press('New account');
  await user.fill('Id, such as', 'bob');
  await user.fill('Currency', 'EUR');
  has(await user.press('Review'), 'Check your input', 'Did you mean EUR/2?');
});
