// A report has the right accounts and stays final, and the forms around it explain what they refuse.

import assert from 'node:assert/strict';
import { has, promise } from './harness.js';
import { move } from './shop.js';
import { plain } from './users.js';
import { drop, newLedger, open, read } from './world.js';

/** A ledger with these accounts. Returns its address, and a function that posts on a day. */
async function newBooks(name, ...ids) {
  const [pay, at] = [await newLedger(name), `/ledgers/${name}`];
  await open.send('POST', `${at}/accounts`, ids.map(id => ({ id, asset: 'EUR/2', overdraft: 'unlimited' })));
  return [at, (id, effectiveAt, transfers, metadata) => pay(id, '', { effectiveAt, transfers, metadata })];
}

promise('a report keeps apart the accounts whose names begin alike, and so do its links', async ({ visit }) => {
  const [at, post] = await newBooks('alike', 'bank', 'bank2', 'sales', 'sales:books', 'sales-tax');
  await post('sale', '2025-12-05', [move('bank', 'sales', 900_00), move('bank', 'sales:books', 100_00)]);
  await post('tax', '2025-12-05', [move('bank2', 'sales-tax', 190_00)]);
  const page = await visit(open);
  const [user, december] = [plain(page), `${at}/report?period=2025-12`];

  has(await read(page, december), 'Income sales 1,000.00', 'Assets bank 1,000.00', 'income or expenses: bank2, sales-tax.');
  has(await user.follow('sales'), 'omits the accounts that begin with sales-tax', 'sales:books', 'Total 0.00 1,000.00');
  await read(page, at);
  has(await user.follow('sales'), 'Total 0.00 1,000.00');

  await read(page, december);
  await user.fill('Assets', 'bank');
  has(await user.press('Show'), 'Income sales 1,000.00', 'Assets bank 1,190.00', 'income or expenses: sales-tax.');
  await user.fill('Liabilities', 'sales-tax sales:books');
  has(await user.press('Show'), 'Total income 900.00', 'Liabilities sales-tax 190.00 Liabilities sales:books 100.00');
  has(await user.follow('sales'), 'Total 0.00 900.00');
});

promise('no update or erasure of metadata changes the report of a closed month', async ({ visit }) => {
  const [at, post] = await newBooks('marked', 'sales', 'capital');
  await post('sale', '2025-12-05', [move('cash', 'sales', 1000_00)]);
  await post('end', '2025-12-31', [move('sales', 'capital', 1000_00)], { 'year-end': 'true', by: 'Ada' });
  await open.send('PUT', `${at}/closed`, { before: '2026-01-01' });
  const [page, december] = [await visit(open), `${at}/report?period=2025-12`];
  const final = await read(page, december);
  has(final, 'Total income 1,000.00', 'exclude the year-end entries end', 'These figures are final');

  await assert.rejects(open.send('PATCH', `${at}/transactions/sale`, { metadata: { 'year-end': 'true' } }), /422.*period-closed/);
  await open.send('DELETE', `${at}/transactions/end/metadata`);

  assert.equal(await read(page, december), final);
  const entry = await read(page, `${at}/transactions/end`);
  has(entry, 'Verified in this browser', 'year-end');
  assert.doesNotMatch(entry, /Ada/);
});

promise('an empty period is refused beside its fields, also from an address', async ({ visit }) => {
  const page = await visit(open);
  const user = plain(page);
  has(await read(page, '/ledgers/demo/report?effectiveFrom=2025-12-05&effectiveBefore=2025-12-05'), 'Check your input');

  await user.press('Show');

  has(await page.locator('form.filter').getByRole('alert').innerText(), '‘Before’ must be later than ‘From’');
  await user.fill('Before', '2025-12-06');
  has(await user.press('Show'), 'Profit and loss');
});

promise('another ledger’s proof is named as such, and is verified there', async ({ visit }) => {
  await (await newLedger('elsewhere'))('paid', '500');
  const page = await visit(open);
  await read(page, '/ledgers/demo/verify');

  const text = await drop(page, 'paid.tlog-proof', await open.send('GET', '/ledgers/elsewhere/transactions/paid/receipt'));

  has(text, 'This file names the ledger ‘elsewhere’', 'It is not verified');
  assert.doesNotMatch(text, /not a valid proof|Genuine/);
  has(await plain(page).press('Verify it in elsewhere'), 'Genuine', 'paid was posted');
});

promise('a company’s name gets a ledger’s name proposed, and an overdraft may be ‘Unlimited’', async ({ visit }) => {
  const page = await visit(open);
  const user = plain(page);
  await read(page, '/ledgers');
  await user.press('New ledger');
  await user.fill(/^Name/, 'Acme Bücher GmbH');
  has(await user.press('Review'), 'is not a valid name', 'as in acme-bucher-gmbh.');

  await read(page, '/ledgers/demo/accounts');
  await user.press('New account');
  await user.fill('Id,', 'loans');
  await user.fill('Overdraft', 'Unlimited');
  has(await user.press('Review'), 'Overdraft unlimited');
});
