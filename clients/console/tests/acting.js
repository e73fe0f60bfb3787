// The actions that a month does not need, and what can go wrong in the dialog.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { alarms, has, longPromise, promise } from './harness.js';
import { failingWebhook, move, newShop, NOVEMBER } from './shop.js';
import { scratch, synod } from './synod.js';
import { byKeyboard, onNextWrite, plain, unlucky } from './users.js';
import { keys, locked, open, read, readProof } from './world.js';

for (const [name, userOf, shards] of [['keyboard', byKeyboard, 1], ['unlucky', unlucky, 3]]) {
  const ofKeys = userOf === unlucky ? longPromise : promise;

  longPromise(`accounts, reservations and marks change once: ${name}`, async ({ visit, frontOf }) => {
    const [shop, front] = [await newShop(`acts-${name}`, { shards }), await frontOf(open)];
    await shop.send('PUT', '/chart', { rules: [{ accounts: 'customers:*', asset: 'EUR/2', overdraft: '500' }, { accounts: '*' }] });
    const page = await visit(front);
    const user = userOf(page, front);
    await read(page, `${shop.at}/accounts`);
    await user.press('New account');
    await user.fill('Id,', 'customers:18');
    await user.fill('Name', 'Grace');
    await user.press('Review');
    has(await user.confirm('Open customers:18'), 'Done', 'Overdraft 5.00 EUR', 'Grace');
    await user.press('New transaction');
    await user.fill('Credit', 'sales:books');
    await user.fill('Amount', '4,50');
    await user.press('Review');
    has(await user.confirm('Post 4.50 EUR'), 'as you confirmed them');
    await user.press('Update metadata');
    await user.fill('Key', 'ticket');
    await user.fill('Value', '77');
    await user.press('Review');
    has(await user.confirm('Save 1 change'), 'Done', 'ticket 77');
    await user.follow('customers:18');
    for (const label of ['Freeze', 'Unfreeze']) {
      await user.press(label);
      assert.doesNotMatch(await user.confirm(`${label} customers:18`), /verified/i);
    }

    const { balance, revision, status } = await shop.send('GET', '/accounts/customers:18');
    assert.deepEqual([balance, revision, status], ['-450', 2, 'open']);

    await read(page, `${shop.at}/transactions/preorder`);
    await user.press('Capture');
    await user.fill('up to 60.00 EUR', '25');
    await user.tick('Keep the rest pending');
    await user.press('Review');
    has(await user.confirm('Capture 25.00 EUR'), 'as you confirmed them');
    await user.press('Void');
    has(await user.confirm('Release 35.00 EUR'), 'as you confirmed them');
    assert.equal((await shop.send('GET', '/accounts/customers:17')).available, '5981');
  });

  longPromise(`an import with a category is undone as by the terminal, and goes in again: ${name}`, async ({ visit, frontOf }) => {
    const [ledger, front] = [`undo-${name}`, await frontOf(open)];
    await open.send('PUT', `/ledgers/${ledger}`, { shards });
    const page = await visit(front);
    const user = userOf(page, front);
    await read(page, `/ledgers/${ledger}/import`);
    await user.choose('november.csv', NOVEMBER);
    await user.unfold('categories');
    await user.press('Add a category');
    await user.fill('Lines that contain', 'rent');
    await user.fill('Post to account', 'costs:rent');
    has(await user.press('Read again'), 'costs:rent 890.00 EUR');
    await user.press(/^Import 6 transactions/);

    // The id of this one's reversal is too long, and ends in a digest.
    const { transactions: [{ transfers, metadata }] } = await open.send('GET', `/ledgers/${ledger}/transactions`);
    await open.send('POST', `/ledgers/${ledger}/transactions`, { id: 'x'.repeat(128), transfers, metadata });
    await user.follow('costs:rent');
    await user.follow(/^bank:/);
    await user.press('Undo this import');
    has(await user.confirm('Reverse 7 transactions'), 'as you confirmed them', 'Effective 6 Nov 2025');
    await writeFile(scratch('november.csv'), NOVEMBER);
    await user.follow('Import');
    has(await user.choose('november.csv', NOVEMBER), 'Import 6 transactions');
    assert.equal((await synod('import', 'undo', scratch('november.csv'), '--ledger', ledger, '--server', open.url)).alreadyUndone, 7);
  });

  ofKeys(`keys and webhooks are made and removed, and no secret is stored: ${name}`, async ({ visit, frontOf }) => {
    const [shop, front] = [await newShop(`hooks-${name}`, {}, locked), await frontOf(locked)];
    const page = await visit(front, { key: keys.admin });
    const user = userOf(page, front);
    const create = async label => {
      await user.press('Review');
      await user.confirm(label);
      await (userOf === unlucky && user.press('Delete and recreate'));
      const secret = await page.locator('.secret').innerText();
      await user.press('Close');
      await page.getByText('Done:').waitFor();
      assert.ok(!(await page.evaluate(() => JSON.stringify([sessionStorage, localStorage, document.body.textContent]))).includes(secret));
      return secret;
    };
    await read(page, `${shop.at}/webhooks`);
    await user.press('New webhook');
    await user.fill('Name', 'orders');
    await user.fill('URL', `${front.url}/events`);
    front.lie = failingWebhook;
    assert.match(await create('Create the webhook orders'), /^whsec_/);
    for (const [label, address] of [['Resume', 'replay'], ['Resend', 'failed/0.12/retry'], ['Resend all', 'failed/retry']]) {
      await user.press(label);
      has(await user.confirm(/^Res/), 'Done', 'It answered with status 500.');
      has(front.asked, `POST /v1${shop.at}/webhooks/orders/${address}`);
    }

    await user.press('Delete');
    has(await user.confirm('Delete orders'), 'There are no webhooks');

    await user.follow('Keys');
    await user.press('New key');
    await user.fill('Name', name);
    const secret = await create(`Create the key ${name}`);
    assert.deepEqual((await locked.send('GET', '/caller', undefined, secret)).may, ['read']);
    await page.getByRole('row', { name }).getByRole('button').press('Enter');
    has(await user.confirm(`Revoke ${name}`), 'Done');
    await assert.rejects(locked.send('GET', '/caller', undefined, secret), /401/);
  });
}

promise('bad input and refusals stay in the dialog, and a stale page changes nothing', async ({ visit }) => {
  const [shop, page] = [await newShop('refused'), await visit(open)];
  const user = plain(page);
  await read(page, `${shop.at}/transactions/top-up`);
  await user.press('Refund');
  await user.fill('Reason', 'Leaves');
  for (const [typed, said] of [['-1', 'not a valid'], ['0', 'above zero'], ['101', 'Only 100.00 EUR'], ['100', 'needs 100.00 EUR']]) {
    await user.fill('up to', typed);
    has(await user.press('Review'), said);
  }

  await user.fill('up to', '1');
  await user.press('Review');
  await page.keyboard.press('Enter');
  await user.button('Refund 1.00 EUR').dispatchEvent('click', { detail: 2 });
  await shop.send('PATCH', '/accounts/customers:17', { status: 'frozen' });
  has(await user.confirm('Refund 1.00 EUR'), 'Nothing was changed', 'frozen');
  await user.press('Cancel');
  await user.follow('customers:17');
  await user.press('Unfreeze');
  await shop.send('PATCH', '/accounts/customers:17', { overdraft: '1' });
  has(await user.confirm('Unfreeze customers:17'), 'Nothing was changed');
  assert.equal((await shop.send('GET', '/accounts/customers:17')).status, 'frozen');
  assert.equal(await shop.balance('customers:17'), '8481');
});

promise('after a lost answer, neither a proxy’s error nor a busy service ends the doubt', async ({ visit }) => {
  await locked.send('PUT', '/keys/doubted', { may: ['read'] }, keys.admin);
  const page = await visit(locked, { key: keys.admin });
  const user = plain(page);
  await read(page, '/keys');
  await page.getByRole('row', { name: 'doubted' }).getByRole('button').click();
  for (const answer of [{ status: 502 }, { status: 404 }, { status: 503, json: { type: 'urn:synod:problem:no-quorum' } }]) {
    await page.route('**/keys/doubted', route => route.fulfill({ body: answer.json ? undefined : 'Error', ...answer }), { times: 1 });
    has(await user.press(/Revoke doubted|Check again/), 'The outcome is not known');
  }

  await page.keyboard.press('Escape');
  has(await user.press('New key'), 'You confirmed Revoke doubted');
  has(await user.press('Check again'), 'Done');
});

longPromise('a correction across shards that is refused changes nothing, and can be repeated', async ({ visit }) => {
  const [shop, page] = [await newShop('half', { shards: 7 }), await visit(open)];
  const user = plain(page);
  await read(page, `${shop.at}/transactions/rent`);
  await user.press('Correct');
  await user.fill('Debit', 'costs:fees');
  await user.press('Review');
  await shop.send('PATCH', '/accounts/costs:fees', { status: 'closed' });
  has(await user.confirm('Correct to 980.00 EUR'), 'Nothing was changed');
  assert.equal(await shop.balance('costs:rent'), '98000');
  await shop.send('PATCH', '/accounts/costs:fees', { status: 'open' });
  await user.press('Review');
  has(await user.confirm('Correct to 980.00 EUR'), 'as you confirmed them', '980.00 EURcorrected', 'Corrected up by 980.00 EUR');
  assert.deepEqual(await Promise.all(['costs:rent', 'costs:fees'].map(shop.balance)), ['0', '98000']);
});

promise('a refund offers what is left of equal transfers, and is found by the payment’s reference', async ({ visit }) => {
  const [shop, page] = [await newShop('left'), await visit(open)];
  await shop.send('POST', '/transactions', { id: 'two', reference: 'R-2', transfers: [700, 500].map(one => move('bank', 'capital', one)) });
  await shop.send('POST', '/transactions/two/reverse', { id: 'back', amounts: ['0', '200'] });
  await read(page, `${shop.at}/transactions/two`);
  for (const [typed, name] of [['R-2', 'back'], ['15.19', 'order']]) {
    await page.getByRole('combobox').fill(typed);
    await page.getByRole('option', { name }).waitFor();
  }

  await page.keyboard.press('Escape');
  has(await plain(page).press('Refund'), 'up to 7.00 EUR', 'up to 3.00 EUR');
  await read(page, `${shop.at}/transactions`);
  await plain(page).fill('Total', '12');
  await plain(page).press('Show');
  assert.deepEqual(await page.locator('tbody th a').allInnerTexts(), ['two']);
});

longPromise('a reservation that ends after a capture is verified, and its receipt speaks of the capture', async ({ visit }) => {
  const [shop, page] = [await newShop('parts'), await visit(open)];
  const user = plain(page);
  await shop.send('POST', '/transactions/preorder/post', { id: 'first', amounts: ['5000'] });
  has(await readProof(page, `${shop.at}/transactions/first`), 'first is a capture of the pending transaction preorder');
  await read(page, `${shop.at}/transactions/preorder`);
  await user.press('Void');
  await onNextWrite(page, '**/batches', route => route.fulfill({ status: 503, json: { type: 'about:blank' } }));
  has(await user.press('Release 10.00 EUR'), 'The outcome is not known');
  has(await user.confirm('Check again'), 'as you confirmed them');
  has(await readProof(page, `${shop.at}/transactions/preorder`), 'Earlier captures stay posted');
});

promise('a service that signs another amount than was confirmed is named', async ({ visit }) => {
  const [shop, page] = [await newShop('other'), await visit(open)];
  const user = plain(page);
  await read(page, `${shop.at}/transactions/preorder`);
  await user.press('Capture');
  await user.press('Review');
  await page.route('**/batches', route => route.continue({ postData: route.request().postData().replace('6000', '5000') }));
  assert.doesNotMatch(await user.confirm('Capture 60.00 EUR'), /Done/);
  await alarms(page, 'differs from the one that you confirmed', '60.00 EUR from customers:17 to sales:books 50.00 EUR');
});

promise('a decline is explained at a time of the ledger’s zone', async ({ visit, frontOf }) => {
  const [shop, front] = [await newShop('declined'), await frontOf(open)];
  const page = await visit(front);
  const user = plain(page);
  await read(page, `${shop.at}/accounts/customers:17`);
  await user.unfold('Explain a decline');
  await user.fill('Declined amount', '1');
  for (const [local, utc] of [['01:30', '00:30'], ['03:30', '01:30']]) {
    await user.fill('Time in Europe/Berlin', `2025-03-30T${local}`);
    await user.press('Explain');
    has(front.asked, `GET /v1${shop.at}/accounts/customers:17?at=2025-03-30T${utc}:00.000Z`);
  }
});

longPromise('below a proxy’s path the console loads, links and acts', async ({ visit, frontOf }) => {
  const [shop, front] = [await newShop('below'), Object.assign(await frontOf(open), { root: '/a/ledger' })];
  const page = await visit(front);
  const user = plain(page);
  await read(page, '/a/ledger/');
  await user.follow('below');
  await user.follow('preorder');
  await page.reload();
  await user.press('Void');
  has(await user.confirm('Release 60.00 EUR'), 'as you confirmed them');
  assert.equal(page.url(), `${front.url}/a/ledger${shop.at}/transactions/preorder`);
  assert.deepEqual(front.asked.filter(one => !one.includes(' /a/ledger/')), []);
});

promise('a reservation is raised and prolonged, and each of its steps shows all others', async ({ visit }) => {
  const [shop, page] = [await newShop('raised', { shards: 3 }), await visit(open)];
  const user = plain(page);
  const stay = { id: 'stay', reference: 'STAY', transfers: [move('customers:17', 'sales:books', 5_00)] };
  await shop.send('POST', '/transactions', { ...stay, pending: { timeout: 3600 }, metadata: { room: '7' } });
  await read(page, `${shop.at}/transactions/stay`);
  await user.press('Change');
  await user.fill('instead of', '8');
  await user.fill('Days until', '2');
  await user.press('Review');
  has(await user.confirm('Reserve 8.00 EUR'), 'as you confirmed them', 'Raised to 8.00 EUR', 'Will expire 8.00 EUR');

  const { transactions: [{ id, timestamp, expiresAt, metadata }] } = await shop.send('GET', '/transactions?reference=STAY&status=pending');
  assert.deepEqual([Date.parse(expiresAt) - Date.parse(timestamp), metadata], [2 * 86_400_000, { room: '7' }]);
  await shop.send('POST', '/transactions', { ...stay, id: 'bill', replaces: id });
  const first = await read(page, `${shop.at}/transactions/stay`);
  has(first, 'Verified in this browser', `Replaced by ${id}`, 'Raised to 8.00 EUR', 'Posted 5.00 EUR');
  assert.doesNotMatch(first, /voided/i);
});

promise('a changed total can still be posted by total', async ({ visit }) => {
  const [shop, page] = [await newShop('total'), await visit(open)];
  const user = plain(page);
  const transfers = ['customers:17', 'capital'].map(debit => ({ debit, credit: 'sales:books' }));
  await shop.send('POST', '/transactions', { id: 'job', total: '500', transfers, pending: {} });
  await read(page, `${shop.at}/transactions/job`);
  await user.press('Change');
  await user.fill('Total, instead of', '30');
  await user.press('Review');
  has(await user.confirm('Reserve 30.00 EUR'), 'as you confirmed them');

  const { resolution: { replacedBy } } = await shop.send('GET', '/transactions/job');
  const { resolution } = await shop.send('POST', `/transactions/${encodeURIComponent(replacedBy)}/post`, { total: '2600' });
  assert.deepEqual(resolution.transfers.map(one => one.amount), ['2481', '119']);
});
