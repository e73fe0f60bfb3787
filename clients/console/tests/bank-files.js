// The main button of an import or a reconciliation uses every field of its page.

import assert from 'node:assert/strict';
import { has, promise } from './harness.js';
import { move } from './shop.js';
import { plain } from './users.js';
import { newLedger, open, read } from './world.js';

const FILE = `Date,Text,Amount,Currency
2025-02-20,Tea,-4.00,EUR
2025-03-05,Rent,-700.00,EUR
2025-03-21,Refund,20.00,EUR
`;
const IMPORT = /^Import \d/;

/** Opens the file on a page of a new ledger, whose February is closed. */
async function begin(visit, ledger, name) {
  const [, page, at] = [await newLedger(ledger), await visit(open), `/ledgers/${ledger}`];
  await open.send('POST', `${at}/accounts`,
    ['bank', 'expenses', 'fees'].map(id => ({ id, asset: 'EUR/2', normalSide: 'debit', overdraft: 'unlimited' })));
  await open.send('PUT', `${at}/closed`, { before: '2025-03-01' });
  const user = plain(page);
  const booked = async () => (await open.send('GET', `${at}/transactions`)).transactions
    .map(({ effectiveAt, transfers: [one] }) => `${effectiveAt.slice(0, 10)} ${one.debit} ${one.credit} ${one.amount}`).sort();
  const choose = async () => {
    await read(page, `${at}/${name}`);
    await user.choose('march.csv', FILE);
    await user.unfold('categories');
  };
  return { page, user, at, booked, choose };
}

async function addCategory(user, text, account) {
  await user.press('Add a category');
  await user.fill('Lines that contain', text);
  await user.fill('Post to account', account);
}

async function editMapping(page, from, to) {
  const mapping = page.locator('[name=mapping]');
  await mapping.fill((await mapping.inputValue()).replaceAll(from, to));
}

promise('Import uses the control totals, the date, the account and the categories', async ({ visit }) => {
  const { user, booked, choose } = await begin(visit, 'all-fields', 'import');
  for (const label of ['Figure for bank', 'Money into bank', 'Money out of bank']) {
    await choose();
    await user.fill(label, '950.00');
    has(await user.press(IMPORT), 'The control total does not fit', 'not 950.00 EUR');
    assert.equal(await user.button(IMPORT).count(), 0);
  }

  await choose();
  await user.pick('Control total', 'Closing balance');
  await user.fill('Figure for bank', '-684');
  await user.fill('Date for these lines', '2025-03-02');
  await user.fill('Ledger account of this bank file', 'giro');
  await addCategory(user, 'rent', '');
  has(await user.press(IMPORT), 'A category needs both');
  await user.fill('Post to account', 'costs:rent');
  has(await user.press(IMPORT), 'Nothing is imported yet', 'checked against your closing balance', 'costs:rent 700.00 EUR');
  assert.deepEqual(await booked(), []);
  has(await user.press(IMPORT), '3 new');
  assert.deepEqual(await booked(), ['2025-03-02 expenses giro 400', '2025-03-05 costs:rent giro 70000', '2025-03-21 giro income 2000']);
});

promise('an import that a limit cuts short is no longer called checked', async ({ visit }) => {
  const { user, at, choose } = await begin(visit, 'cut-short', 'import');
  await open.send('PATCH', `${at}/accounts/expenses`, { debitLimits: [{ per: 'month', amount: '10000', capsIncoming: true }] });
  await choose();
  await user.fill('Figure for bank', '-684');
  await user.fill('Date for these lines', '2025-03-02');
  await user.tick('Count these lines against debit limits');
  has(await user.press(IMPORT), 'checked against your net change');

  const text = await user.press(IMPORT);

  has(text, 'Imported in part', 'not checked: 1 of the file’s lines did not enter the ledger');
  assert.doesNotMatch(text, /checked against/);
});

promise('an import, its undo and a reconciliation pass debit limits', async ({ visit }) => {
  const { page, user, at, choose } = await begin(visit, 'past-limits', 'import');
  const limits = [{ per: 'month', amount: '1000', capsIncoming: true }];
  await Promise.all(['bank', 'expenses'].map(id => open.send('PATCH', `${at}/accounts/${id}`, { debitLimits: limits })));
  const usedBy = async id => (await open.send('GET', `${at}/accounts/${id}`)).debitLimits[0].used;
  const used = () => Promise.all(['bank', 'expenses'].map(usedBy));
  await choose();
  has(await user.press(IMPORT), '2 new, 0 already there, 1 refused');
  assert.deepEqual(await used(), ['0', '0']);

  const [{ id }] = (await open.send('GET', `${at}/transactions`)).transactions;
  await read(page, `${at}/transactions/${encodeURIComponent(id)}`);
  has(await user.press('Undo this import'), 'Debit limits neither refuse nor count this.');
  has(await user.confirm('Reverse 2 transactions'), 'as you confirmed them');
  assert.deepEqual(await used(), ['0', '0']);

  await read(page, `${at}/reconcile`);
  await user.choose('april.csv', 'Date,Text,Amount,Currency\n2025-04-15,Printer,-300.00,EUR\n');
  await user.tick('Printer');
  await user.press('Book');
  has(await user.press('Save'), 'Debit limits neither refuse nor count this.', 'expenses bank 300.00 EUR');
  has(await user.confirm(/^Save \d/), 'Done');
  assert.deepEqual(await used(), ['0', '0']);
});

promise('a mapping that nothing proves stays unconfirmed until the button that says so is pressed', async ({ visit }) => {
  const { page, user, choose } = await begin(visit, 'unconfirmed', 'import');
  const confirming = /^Import 2 transactions and confirm these sums$/;
  await choose();
  assert.match(await page.locator('[name=mapping]').inputValue(), /"confirmed": false/);

  has(await user.press('Read with this mapping'), 'Is this what the file should book?');

  has(await user.press(confirming), '2 new');
});

promise('Import uses an edited mapping, and asks if the categories were edited too', async ({ visit }) => {
  const { page, user, booked, choose } = await begin(visit, 'own-mapping', 'import');
  await choose();
  await editMapping(page, '"expenses"', '"costs"');
  await addCategory(user, 'rent', 'costs:rent');
  has(await user.press(IMPORT), 'Choose one');
  await user.press('Remove');
  has(await user.press(IMPORT), 'costs 700.00 EUR');
  has(await user.press(IMPORT), '2 new');
  assert.deepEqual(await booked(), ['2025-03-05 costs bank 70000', '2025-03-21 bank income 2000']);
});

promise('Save uses the balance, the dates, the categories and the mapping of a reconciliation', async ({ visit }) => {
  const { page, user, at, booked, choose } = await begin(visit, 'all-options', 'reconcile');
  await open.send('POST', `${at}/transactions`, { id: 'sale', effectiveAt: '2025-03-12', transfers: [move('bank', 'ada', 21_00)] });
  await choose();
  await user.fill('Date for closed months', '2025-03-02');
  await user.tick('Tea');
  await user.tick('Rent');
  await user.press('Book');
  await user.tick('Refund');
  await user.tick('sale');
  await user.fill('Book differences to', 'fees');
  await user.press('Match');

  await user.fill('Closing balance', '-684.00');
  await user.fill('Closing date', '2025-03-31');
  await user.fill('Open postings since', '2025-02-01');
  await user.fill('Date for closed months', '2025-03-03');
  await user.fill('Max. days apart', 'few');
  has(await user.press('Save'), 'Use a whole number');
  await user.press('Close');
  await user.fill('Max. days apart', '10');
  await addCategory(user, 'rent', 'costs:rent');
  has(await user.press('Save'), 'Bank on 31 Mar 2025 −684.00 EUR', 'costs:rent bank 700.00 EUR', 'fees bank 1.00 EUR',
    '1 booking of closed months will be dated 3 Mar 2025');
  await user.press('Cancel');

  await user.unfold('categories');
  await editMapping(page, '"expenses"', '"costs"');
  has(await user.press('Save'), 'costs bank 4.00 EUR');
  has(await user.confirm(/^Save \d/), 'Done');
  assert.deepEqual(await booked(),
    ['2025-03-03 costs bank 400', '2025-03-05 costs:rent bank 70000', '2025-03-12 bank ada 2100', '2025-03-21 fees bank 100']);
});

promise('a file in a code page is refused with its line, and imported once its encoding is named', async ({ visit }) => {
  const { page, user, at } = await begin(visit, 'code-page', 'import');
  await read(page, `${at}/import`);
  has(await user.choose('march.csv', Buffer.from('Date,Text,Amount,Currency\n2025-03-20,Café,-4.00,EUR\n', 'latin1')),
    'Line 2 is not valid utf-8', 'windows-1252');
  await user.fill('Encoding', 'windows-1252');
  has(await user.press('Read again'), 'Café');
  has(await user.press(IMPORT), '1 new');
});
