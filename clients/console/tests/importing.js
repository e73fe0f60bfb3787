// The Import page: its account, its checks, its result and its undo.

import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { has, promise } from './harness.js';
import { move } from './shop.js';
import { plain } from './users.js';
import { open, read } from './world.js';

const RUNNING = 'Date,Description,Amount,Balance\n';
const EUROS = 'Date,Description,Amount EUR\n';
const SHARED = `2025-12-05,Coffee,-3.50,5447.00
2025-12-05,Coffee,-3.50,5443.50
2025-12-10,Office supplies,-120.25,5323.25
2025-12-14,Customer Beta,600.00,5923.25
`;
const END = '2025-12-22,Customer Gamma,999.99,6713.14\n2025-12-28,Coffee,-3.50,6709.64\n';
const FIRST = `${RUNNING}2025-12-01,Rent,-800.00,4200.00\n2025-12-03,Customer Alpha,1250.50,5450.50\n${SHARED}`;
const SECOND = `${RUNNING}${SHARED}2025-12-18,Electricity,-210.10,5713.15\n${END}`;
const SMALL = `${EUROS}2025-11-20,Tea,-4.00\n2025-12-05,Rent,-70.00\n2025-12-21,Sale,20.00\n`;
const IMPORT = /^Import \d/;
const CHECKED = 'checked against the file\'s balances';

/** Opens the Import page of a new ledger, whose bank account has 5,000.00 EUR and no overdraft. */
async function begin(visit, ledger, { account = 'bank', server = open, shards, ...options } = {}) {
  const at = `/ledgers/${ledger}`;
  const send = (method, address, body) => open.send(method, at + address, body);
  await send('PUT', '', { shards });
  await send('POST', '/accounts', [{ id: account, asset: 'EUR/2', normalSide: 'debit' }, { id: 'capital', asset: 'EUR/2' }]);
  await send('POST', '/transactions', { id: 'opening', effectiveAt: '2025-10-31', transfers: [move(account, 'capital', 5000_00)] });
  const page = await visit(server, options);
  const user = plain(page);
  await read(page, `${at}/import`);
  return {
    page, user, at, send,
    balance: async id => (await send('GET', `/accounts/${id}`)).balance,
    async chooseFirst(text) {
      await user.choose('first.csv', text);

      // A refusal has unfolded the settings already, as when Reconcile finds no account `bank`.
      if (await page.locator('details.settings[open]').count() === 0) {
        await user.unfold('categories');
      }

      await user.fill('Ledger account of this bank file', account);
      return user.press('Read again');
    },
    chooseNext: text => chooseNextFile(page, text, account),
  };
}

async function chooseNextFile(page, text, account) {
  has(await plain(page).choose('next.csv', text), 'Which account is this file for?');
  await page.getByRole('radio', { name: account }).check();
  return plain(page).press('Continue');
}

async function addCategory(user, text, account) {
  await user.unfold('categories');
  await user.press('Add a category');
  await user.fill('Lines that contain', text);
  await user.fill('Post to account', account);
  return user.press('Read again');
}

promise('two overlapping files go into a named account, the second is undone, and it is reconciled', async ({ visit }) => {
  const { user, balance, chooseFirst, chooseNext } = await begin(visit, 'overlapping', { account: 'assets:giro' });
  has(await chooseFirst(FIRST), 'The lines go to the account assets:giro', CHECKED);
  has(await user.press(IMPORT), 'Imported 6 new, 0 already there, 0 refused');
  has(await chooseNext(SECOND), 'Transactions 3 Refused lines 0 Already there 4', '6,709.64 EUR', CHECKED);
  has(await user.press(IMPORT), '3 new, 4 already there');
  assert.deepEqual([await balance('assets:giro'), await balance('income')], ['670964', '285049']);

  assert.doesNotMatch(await user.press('Undo this import'), /Later files/);
  await user.confirm('Reverse 3 transactions');
  assert.equal(await balance('assets:giro'), '592325');

  await user.follow('Reconcile');
  has(await chooseFirst(SECOND), 'Not yet in the books 786.39 EUR Unexplained 0.00 EUR');
  for (const line of ['Electricity', 'Customer Gamma', 'Coffee']) {
    await user.tick(line);
  }

  await user.press('Book');
  has(await user.press('Save'), 'Not yet in the books 0.00 EUR Unexplained 0.00 EUR');
  has(await user.confirm(/^Save \d/), 'Done');
  assert.equal(await balance('assets:giro'), '670964');
});

promise('an overlapping file in another account is not booked twice, and no message names an option', async ({ visit }) => {
  const { user, chooseFirst } = await begin(visit, 'wrong-account', { account: 'giro' });
  await chooseFirst(FIRST);
  await user.press(IMPORT);
  await user.choose('next.csv', SECOND);
  has(await user.press('Continue'), 'Check your input', 'Choose the account');
  await user.fill('Another account', 'bank');
  await user.press('Continue');
  await user.fill('Currency, such as', 'EUR');

  const text = await user.press('Continue');

  has(text, 'The lines go to the new account bank', '4 lines may be in the books already', 'Transactions 3 Refused lines 4');
  assert.doesNotMatch(text, /--\w|synod (import|reconcile)/);
});

promise('a file after a gap shows the difference from the bank’s balance', async ({ visit }) => {
  const { user, chooseFirst, chooseNext } = await begin(visit, 'gap');
  await chooseFirst(FIRST);
  await user.press(IMPORT);
  await chooseNext(RUNNING + END);

  const text = await user.press(IMPORT);

  has(text, 'the file\'s own sums agree, but', 'the ledger has 6,919.74 EUR and the bank 6,709.64 EUR. The difference is 210.10 EUR');
  assert.doesNotMatch(text, /checked against/);
});

promise('an overdrawn statement is announced, and goes in once the overdraft is allowed', async ({ visit }) => {
  const { user, balance } = await begin(visit, 'overdrawn');
  has(await user.choose('red.csv', `${EUROS}2025-12-13,Tea,-1.00\n2025-12-20,Car,-5199.00\n2025-12-21,Sale,50.00\n`),
    'The ledger would refuse lines of ‘bank’', 'They take it to −200.00 EUR');
  assert.doesNotMatch(await user.press('Allow bank an overdraft of 200.00 EUR'), /would refuse/);
  has(await user.press(IMPORT), 'Imported 3 new');
  assert.equal(await balance('bank'), '-15000');
});

promise('an import goes on after the user has left its page, and the next page shows its result', async ({ visit, frontOf }) => {
  const front = await frontOf(open);
  const { page, user, at, balance } = await begin(visit, 'leaving', { server: front });
  await user.choose('long.csv', EUROS + Array.from({ length: 1001 }, (_, i) => `2025-12-13,Item ${i},-1.00\n`).join(''));
  const steps = new EventEmitter();
  const [sent, left] = [once(steps, 'sent'), once(steps, 'left')];
  front.lie = (path, body) => {
    if (path !== `/v1${at}/transactions`) {
      return body;
    }

    steps.emit('sent');
    return left.then(() => body);
  };
  await user.button(IMPORT).click();
  await sent;
  await user.follow('Accounts');
  steps.emit('left');

  await page.getByText('1,001 new, 0 already there, 0 refused').waitFor();
  has(await user.sees(), '3,999.00');
  assert.equal(await balance('bank'), '399900');
});

promise('the result counts unreadable lines, and a preview that the books have overtaken is shown again', async ({ visit }) => {
  const { user, at, balance } = await begin(visit, 'two-tabs');
  const file = `${SMALL}2025-12-22,Bad amount,abc\n2025-12-23,Worse,xyz\n${'2025-12-24,Tea,-1.00\n'.repeat(20)}`;
  await user.choose('bad.csv', file);
  const tab = await visit(open);
  const other = plain(tab);
  await read(tab, `${at}/import`);
  await other.choose('bad.csv', file);
  has(await other.press(IMPORT), 'Imported in part 23 new, 0 already there, 2 refused');
  assert.equal(await other.button(IMPORT).count(), 0);
  await other.press('Undo this import');
  await other.confirm('Reverse 23 transactions');

  has(await user.press(IMPORT), 'The books have changed');
  has(await user.press(IMPORT), '23 new, 0 already there, 2 refused');
  assert.equal(await balance('bank'), '492600');
});

promise('a second currency gets its own accounts without a mapping', async ({ visit }) => {
  const { user, balance } = await begin(visit, 'dollars');
  await user.choose('euros.csv', SMALL);
  await user.press(IMPORT);
  await user.choose('dollars.csv', 'Date,Description,Amount USD\n2025-12-06,Taxi,-30.00\n2025-12-07,Hotel,-90.00\n2025-12-08,Gift,5.00\n');
  await user.fill('Another account', 'bank:usd');
  has(await user.press('Continue'), 'This file needs other accounts', '‘expenses’ is debit-normal in EUR/2');
  assert.equal(await user.button(IMPORT).count(), 0);
  await user.press('Use these accounts');
  has(await user.press(IMPORT), 'Imported 3 new');
  assert.deepEqual(await Promise.all(['bank:usd', 'expenses:USD', 'income:USD'].map(balance)), ['-11500', '12000', '500']);
});

promise('a closed day for the lines of closed months can be corrected', async ({ visit }) => {
  const { user, send } = await begin(visit, 'closed-day');
  await send('PUT', '/closed', { before: '2025-12-01' });
  assert.doesNotMatch(await user.choose('late.csv', SMALL), /--\w/);
  await user.fill('Date for these lines', '2025-11-25');
  has(await user.press('Use this date'), 'This day is in the closed period');
  await user.fill('Date for these lines', '2025-12-02');
  await user.press('Use this date');
  has(await user.press(IMPORT), 'Imported 3 new');
});

promise('the page lists recent imports, and the undo of an earlier one warns of shared lines', async ({ visit }) => {
  const { page, user, balance, chooseFirst, chooseNext } = await begin(visit, 'undo-first');
  await chooseFirst(FIRST);
  await user.press(IMPORT);
  await chooseNext(SECOND);
  await user.press(IMPORT);
  has(await user.follow('Import'), 'Recent imports');

  await page.getByRole('button', { name: 'Undo this import' }).last().click();

  has(await user.sees(), 'Later files were imported into bank', 'Import those files again');
  await user.confirm('Reverse 6 transactions');
  await user.follow('Import');
  await chooseNext(SECOND);
  has(await user.press(IMPORT), '4 new, 3 already there');
  assert.equal(await balance('bank'), '625914');
});

promise('on a phone, money out has a minus', async ({ visit }) => {
  const { user } = await begin(visit, 'phone', { viewport: { width: 390, height: 800 } });
  has(await user.choose('small.csv', SMALL), 'Rent −70.00 EUR', 'Sale 20.00 EUR');
});

promise('on a small phone, an account’s id is not broken, and the account for a difference fits', async ({ visit }) => {
  const viewport = { width: 320, height: 700 };
  const { page, user, at, send, chooseFirst } = await begin(visit, 'small-phone', { account: 'assets:giro', viewport });
  await chooseFirst(SMALL);
  const { height } = await page.getByRole('rowheader', { name: 'assets:giro' }).first().evaluate(cell => {
    const range = document.createRange();
    range.selectNodeContents(cell);
    return range.getBoundingClientRect().toJSON();
  });
  assert.ok(height < 30, `The id is ${height} pixels high.`);

  await send('POST', '/transactions', { id: 'till', effectiveAt: '2025-12-20', transfers: [move('assets:giro', 'capital', 21_00)] });
  await read(page, `${at}/reconcile`);
  await chooseFirst(SMALL);
  await user.tick('Line 4: Sale');
  await user.tick(/^till$/);
  const [field, frame] = await Promise.all([page.getByLabel('Book differences to'), page.locator('.chosen')].map(one => one.boundingBox()));
  assert.ok(field.x + field.width <= frame.x + frame.width && frame.x + frame.width <= viewport.width);
});

promise('a colleague’s next file is read with the account’s categories, and a shared line is there', async ({ visit }) => {
  const { user, at, send, balance, chooseFirst } = await begin(visit, 'remembering', { account: 'assets:giro' });
  await send('PATCH', '/accounts/assets:giro', { metadata: { name: 'Giro' } });
  await chooseFirst(SMALL);
  await addCategory(user, 'rent', 'costs:rent');
  await user.press(IMPORT);

  const page = await visit(open);
  const colleague = plain(page);
  await read(page, `${at}/import`);
  has(await chooseNextFile(page, `${SMALL}2026-01-05,Rent,-70.00\n`, 'assets:giro'),
    'Transactions 1 Refused lines 0 Already there 3', 'the last mapping of assets:giro and its 1 category');
  has(await colleague.press(IMPORT), '1 new, 3 already there, 0 refused');
  assert.equal(await balance('costs:rent'), '14000');

  await chooseNextFile(page, `${SMALL}2026-02-05,Rent,-70.00\n2026-02-20,Tea,-5.00\n`, 'assets:giro');
  has(await addCategory(colleague, 'tea', 'costs:office'), 'Refused lines 0 Already there 3');
  await colleague.press(IMPORT);
  assert.deepEqual(await Promise.all(['costs:rent', 'costs:office', 'expenses'].map(balance)), ['21000', '500', '400']);
  assert.equal((await send('GET', '/accounts/assets:giro')).metadata.name, 'Giro');
  assert.doesNotMatch(await read(page, `${at}/accounts/assets:giro`), /deflate/);
});

promise('a new layout keeps the categories, another account does not get them, and an erasure forgets them', async ({ visit }) => {
  const { page, user, send, chooseFirst, chooseNext } = await begin(visit, 'new-layout');
  const next = 'Booked on,Details,Amount EUR\n2026-01-15,Rent,-70.00\n2026-01-16,Sale,9.00\n2026-01-17,Tea,-1.00\n';
  await chooseFirst(SMALL);
  await addCategory(user, 'rent', 'costs:rent');
  await user.press(IMPORT);

  has(await chooseNext(next), 'the mapping uses');
  has(await user.press('Find a new mapping'), 'costs:rent 70.00 EUR');
  await user.unfold('categories');
  await user.fill('Ledger account of this bank file', 'savings');
  assert.doesNotMatch(await user.press('Read again'), /costs:rent/);
  assert.equal(await page.getByLabel('Lines that contain').count(), 0);

  await send('DELETE', '/accounts/bank/metadata');
  assert.doesNotMatch(await chooseNext(next), /last mapping|costs:rent/);
  assert.doesNotMatch(await user.press(IMPORT), /Warning/);
});

promise('a remembered code page does not garble a later file in UTF-8', async ({ visit }) => {
  const { user, chooseNext } = await begin(visit, 'two-encodings');
  await user.choose('first.csv', Buffer.from(`${SMALL}2025-12-22,Café,-3.00\n`, 'latin1'));
  await user.fill('Encoding', 'windows-1252');
  await user.press('Read again');
  await user.press(IMPORT);

  has(await chooseNext(Buffer.from(`${EUROS}2026-01-20,Bäcker,-2.00\n`, 'latin1')), 'Bäcker');
  has(await chooseNext(`${SMALL}2026-01-20,Bäcker,-2.00\n`), 'would garble its texts');
  has(await user.press('Find a new mapping'), 'Bäcker');
});

promise('a category of a reconciliation is remembered for the next import', async ({ visit }) => {
  const { page, user, at, balance, chooseFirst, chooseNext } = await begin(visit, 'reconciled-first', { account: 'assets:giro' });
  await read(page, `${at}/reconcile`);
  await chooseFirst(SMALL);
  await addCategory(user, 'rent', 'costs:rent');
  await user.tick('Rent');
  await user.press('Book');
  await user.press('Save');
  await user.confirm(/^Save \d/);

  await user.follow('Import');
  await chooseNext(`${SMALL}2026-01-05,Rent,-70.00\n`);

  has(await user.press(IMPORT), '3 new, 1 already there, 0 refused');
  assert.equal(await balance('costs:rent'), '14000');
});

promise('the recent imports have their names and counts, also after many newer postings', async ({ visit }) => {
  const { user, send, chooseFirst } = await begin(visit, 'recent', { account: 'assets:giro' });
  await chooseFirst(SMALL);
  await user.press(IMPORT);
  await user.choose('second.csv', `${EUROS}2026-01-14,Paper,-8.00\n2026-01-15,Ink,-6.00\n`);
  await user.fill('Another account', 'savings');
  await user.press('Continue');
  await user.press(IMPORT);
  const transfers = [move('expenses', 'income', 1)];
  await send('POST', '/transactions', Array.from({ length: 210 }, (_, i) => ({ id: `t-${i}`, transfers })));

  has(await user.follow('Import'), 'second.csv savings 2 15 Jan 2026', 'first.csv assets:giro 3 21 Dec 2025');
  has(await user.choose('next.csv', SMALL), 'Which account is this file for? Each bank account needs its own. savings assets:giro');
});

for (const shards of [1, 4]) {
  promise(`an undo that the ledger would refuse in part is not offered, on ${shards} shards`, async ({ visit }) => {
    const { user, send, balance } = await begin(visit, `no-half-undo-${shards}`, { shards });
    const spend = (id, minor) => send('POST', '/transactions', { id, transfers: [move('capital', 'bank', minor)] });
    await user.choose('small.csv', `${EUROS}2025-11-20,Tea,-4.00\n2025-12-05,Rent,-70.00\n2025-12-21,Sale,90.00\n`);
    await user.press(IMPORT);
    await send('PUT', '/closed', { before: '2025-12-01' });
    await user.press('Undo this import');
    await user.fill('Date for transactions', '2025-11-25');
    has(await user.press('Review'), 'the books are closed before');
    assert.equal(await user.button(/^Reverse/).count(), 0);

    await send('PATCH', '/accounts/capital', { overdraft: 'unlimited' });
    await spend('all', 5006_00);
    await user.fill('Date for transactions', '2025-12-02');
    has(await user.press('Review'), 'available', ...shards === 1 ? ['1 of 3 reversals', '‘Sale’, 90.00 EUR on 21 Dec 2025'] : []);
    assert.equal(await user.button(/^Reverse/).count(), 0);

    // The sale can be reversed only with the money that the other reversals bring back.
    await send('POST', '/transactions', { id: 'back', transfers: [move('bank', 'capital', 6_00)] });
    await user.press('Review');
    has(await user.confirm('Reverse 3 transactions'), 'Done');
    await send('GET', '/balances');
    assert.equal(await balance('bank'), '0');
  });
}

promise('a line of a future day is refused in the preview', async ({ visit }) => {
  const { user } = await begin(visit, 'future');
  has(await user.choose('early.csv', `${SMALL}2099-01-20,Tea,-4.00\n`), 'Transactions 3 Refused lines 1', 'its date is in the future');
});
