// Keys, tokens, and what each of them sees.

import assert from 'node:assert/strict';
import { has, longPromise, promise } from './harness.js';
import { onNextWrite, plain } from './users.js';
import { keys, locked, newLedger, open, provider, read, settled } from './world.js';

const tabs = page => page.getByRole('navigation').getByRole('link').allInnerTexts();

promise('a key is asked for, is shared by the open tabs, and is in no address', async ({ visit }) => {
  const [page, addresses] = [await visit(locked), []];
  page.on('request', request => addresses.push(request.url()));
  has(await read(page, '/ledgers/demo/transactions/order-today'), 'Sign in');
  await page.getByLabel('Key or token').fill('synod_wrong');
  await page.keyboard.press('Enter');
  await page.getByText('The service refused this key').waitFor();
  await page.getByLabel('Key or token').fill(` ${keys.reader} `);
  await page.keyboard.press('Enter');
  await page.getByText('Submitted by').waitFor();
  has(await settled(page), 'Verified in this browser', 'Submitted by admin');
  assert.ok(!JSON.stringify([addresses, await page.context().storageState()]).includes(keys.reader));

  const other = await page.context().newPage();
  await other.goto('/');
  await other.getByRole('button', { name: 'Sign out' }).click();
  for (const tab of [page, other]) {
    await tab.getByRole('heading', { name: 'Sign in' }).waitFor();
    assert.equal(await tab.evaluate(() => sessionStorage.length), 0);
  }
});

longPromise('a reader is offered no action, and a writer of one ledger no administration', async ({ visit }) => {
  const [reader, writer] = [await visit(locked, { key: keys.reader }), await visit(locked, { key: keys.writer })];
  assert.deepEqual(await tabs(reader), ['Overview', 'Accounts', 'Transactions', 'Grants', 'Report', 'Verify a file', 'Service']);
  assert.deepEqual(await tabs(writer),
    ['Overview', 'Accounts', 'Transactions', 'Grants', 'Import', 'Reconcile', 'Report', 'Verify a file']);
  assert.doesNotMatch(await settled(writer), /Could not check|backup/);
  assert.equal(await writer.getByRole('alert').count(), 0);
  has(await read(reader, '/ledgers/demo/import'), 'needs the permission demo/write');
  assert.doesNotMatch(await read(reader, '/ledgers'), /New ledger/);
  has(await read(writer, '/ledgers/demo/webhooks'), 'needs the permission demo/administer');
  has(await read(writer, '/keys'), 'needs the permission administer');
  for (const [address, offered] of Object.entries({
    accounts: ['New account'], 'accounts/bank': ['New transaction', 'Edit name', 'Edit limits', 'Freeze'],
    'accounts/customers:1001': ['Give credit', 'New transaction', 'Edit name', 'Edit limits', 'Freeze'],
    'transactions/order-today': ['Refund', 'Correct', 'Update metadata'],
    'transactions/rental-deposit': ['Capture', 'Void', 'Change', 'Settle', 'Update metadata'], report: [],
  })) {
    for (const page of [reader, writer]) {
      await read(page, `/ledgers/demo/${address}`);
      assert.deepEqual(await page.locator('[aria-haspopup=dialog]').allInnerTexts(), page === writer ? offered : []);
    }
  }

  await read(writer, '/ledgers/demo/transactions/order-today');
  const form = await plain(writer).press('Refund');
  has(form, 'Reason');
  assert.doesNotMatch(form, /overdraft/);
});

promise('a key for some accounts starts there, proves their balances, and learns nothing of the other side', async ({ visit }) => {
  const [page, refused] = [await visit(locked, { key: keys.sellers }), []];
  page.on('response', answer => answer.status() >= 400 && refused.push(answer.url()));
  assert.equal(page.url(), `${locked.url}/ledgers/demo/accounts?prefix=sellers:`);
  assert.deepEqual(await tabs(page), ['Accounts', 'Verify a file']);
  has(await settled(page), 'Credit balance of 4 accounts');
  const transfers = [{ debit: 'bank', credit: 'sellers:books', amount: '777' }];
  await locked.send('POST', '/ledgers/demo/transactions', { id: 'grant', transfers }, keys.admin);
  await page.getByRole('listitem').filter({ hasText: /7\.77\sEUR.*credit sellers:books/s }).waitFor();

  await page.getByRole('link', { name: 'sellers:books' }).click();
  await page.getByRole('button', { name: 'Prove the balance' }).click();
  has(await settled(page), 'Balance verified in this browser');
  assert.doesNotMatch(await settled(page), /bank|customers:|Balance proof with history/);
  has(await read(page, '/ledgers/demo/accounts/sellers:books/statement'), 'shows both sides');
  assert.deepEqual(refused, []);
  assert.equal((await visit(locked, { key: keys.bank })).url(), `${locked.url}/ledgers/demo/accounts/bank`);
});

promise('a transaction leads to all those of its author, and the list takes the name of a key', async ({ visit }) => {
  const transfers = [{ debit: 'bank', credit: 'sellers:books', amount: '5' }];
  await locked.send('POST', '/ledgers/demo/transactions', { id: 'by-the-writer', transfers }, keys.writer);
  const page = await visit(locked, { key: keys.reader });
  await read(page, '/ledgers/demo/transactions/by-the-writer');

  await page.getByRole('main').getByRole('link', { name: 'writer', exact: true }).click();
  await page.getByRole('heading', { name: 'Transactions' }).waitFor();
  assert.match(await page.getByLabel('Submitted by').inputValue(), /^[0-9a-f]{32}$/);
  await settled(page);
  assert.equal(await page.locator('table.payments tbody tr').count(), 1);

  const user = plain(page);
  await user.fill('Submitted by', 'staff-7@shop.example');
  await user.button('Show').click();
  await page.getByText('No transaction matches.').waitFor();
  await user.fill('Submitted by', 'writer');
  await user.button('Show').click();
  await page.getByRole('link', { name: 'by-the-writer' }).waitFor();
});

promise('people sign in at the provider, and the code leaves the address first', async ({ visit }) => {
  const page = await visit(locked);
  const policy = (await page.goto('/ledgers/demo/accounts?prefix=income')).headers()['content-security-policy'];
  has(policy, `connect-src 'self' ${provider.url};`);
  await page.addInitScript(() => {
    const { fetch } = window;
    window.addresses = [];
    window.fetch = (...request) => window.addresses.push(location.href) && fetch(...request);
  });
  await page.getByRole('button', { name: 'Sign in at 127.0.0.1' }).click();
  await page.getByRole('link', { name: 'income:fees' }).waitFor();
  has(await page.getByRole('banner').innerText(), 'ann', 'Sign out');
  assert.deepEqual(new Set(await page.evaluate(() => window.addresses)), new Set([`${locked.url}/ledgers/demo/accounts?prefix=income`]));

  const stranger = await visit(locked);
  has(await read(stranger, '/?code=secret-code-0&state=guessed'), 'was not started in this tab');
  assert.equal(stranger.url(), `${locked.url}/`);
});

/** Plays an application's own silo with a cookie. It returns that application's state, with the requests that were not polls. */
async function playApplication(page, signOut) {
  const application = { isSignedIn: true, activity: [] };
  await page.context().route(`${open.url}/**`, async route => {
    const request = route.request();
    const { pathname, search } = new URL(request.url());
    if (pathname === '/sign-out' && request.method() === 'POST') {
      application.isSignedIn = false;
      return route.fulfill({ status: 204 });
    }

    if (request.isNavigationRequest()) {
      const isOwn = !application.isSignedIn || ['/sign-in', '/logout'].includes(pathname);
      const body = isOwn ? `<h1>${pathname}${search}</h1>` : (await (await route.fetch()).text())
        .replace('"synod-sign-in" content="', '$&true').replace('"synod-sign-out" content="', `$&${signOut}`);
      return route.fulfill({ contentType: 'text/html', body });
    }

    if (!pathname.startsWith('/v1/')) {
      return route.continue();
    }

    if (!('synod-poll' in request.headers())) {
      application.activity.push(pathname);
    }

    if (!application.isSignedIn) {
      return route.fulfill({ status: 401 });
    }

    return pathname === '/v1/caller' ? route.fulfill({ json: { kind: 'user', name: 'ann', may: ['administer'] } }) : route.continue();
  });
  return application;
}

promise('an application’s user signs out in all tabs, and is not signed in again unasked', async ({ visit }) => {
  const page = await visit(open);
  const application = await playApplication(page, 'cookie');
  const other = await page.context().newPage();
  for (const tab of [page, other]) {
    await read(tab, '/ledgers/demo/accounts');
  }

  await other.getByRole('button', { name: 'Sign out' }).click();
  for (const tab of [page, other]) {
    await tab.getByRole('button', { name: 'Sign in to the application' }).waitFor();
    assert.equal(await tab.getByRole('button', { name: 'Sign out' }).count(), 0);
  }

  assert.equal(application.isSignedIn, false);
  await other.getByRole('button', { name: 'Sign in to the application' }).click();
  await other.getByRole('heading', { name: '/sign-in?returnUrl=%2Fledgers%2Fdemo%2Faccounts' }).waitFor();
});

promise('signing out opens the application’s own page for that', async ({ visit }) => {
  const page = await visit(open);
  await playApplication(page, '/logout');
  await read(page, '/ledgers/demo/accounts');
  await page.getByRole('button', { name: 'Sign out' }).click();
  await page.getByRole('heading', { name: '/logout' }).waitFor();
});

promise('an untouched tab sends only polls, and shows nothing more once the login has ended', async ({ visit }) => {
  const pay = await newLedger('idle');
  for (const [i, address] of ['/ledgers/idle', '/status?shard=idle/0'].entries()) {
    const page = await visit(open);
    const application = await playApplication(page, 'cookie');
    const nextPoll = () => page.waitForRequest(request => 'synod-poll' in request.headers() && !request.url().endsWith('/votes'));
    await read(page, address);
    application.activity = [];
    await Promise.all([nextPoll(), pay(`first-${i}`, '1')]);
    await Promise.all([nextPoll(), pay(`second-${i}`, '1')]);
    assert.deepEqual(application.activity, []);

    application.isSignedIn = false;
    await pay(`third-${i}`, '1');
    await page.getByRole('button', { name: 'Sign in to the application' }).waitFor();
  }
});

promise('an application’s user is offered no bank files, and an ended login loses no confirmed refund', async ({ visit }) => {
  await (await newLedger('staff'))('paid', '500');
  const page = await visit(open);

  // Plays an application's own silo. `refusal` is its response while the login has ended.
  let refusal = null;
  await page.route(`${open.url}/**`, async route => {
    const { pathname } = new URL(route.request().url());
    if (route.request().isNavigationRequest()) {
      const body = (await (await route.fetch()).text()).replace('"synod-lacks" content="', '$&previews');
      return route.fulfill({ contentType: 'text/html', body: refusal ? '<h1>Staff login</h1>' : body });
    }

    return refusal && pathname.startsWith('/v1/') ? route.fulfill(refusal)
      : pathname === '/v1/caller' ? route.fulfill({ json: { kind: 'user', name: 'ann', may: ['staff/write'] } })
      : route.continue();
  });
  has(await read(page, '/ledgers/staff/import'), 'does not read bank files');
  assert.deepEqual(await tabs(page), ['Overview', 'Accounts', 'Transactions', 'Grants', 'Report', 'Verify a file']);
  assert.equal(await page.locator('.who').innerText(), 'ann');

  refusal = { status: 302, headers: { Location: '/login' } };
  await page.getByRole('link', { name: 'Accounts' }).dispatchEvent('click');
  await page.getByRole('heading', { name: 'Staff login' }).waitFor();

  refusal = null;
  await read(page, '/ledgers/staff/transactions/paid');
  const user = plain(page);
  await user.press('Refund');
  await user.fill('Reason', 'Damaged');
  await user.fill('up to', '5');
  await user.press('Review');
  await onNextWrite(page, '**/batches', route => {
    refusal = { status: 401 };
    return route.fallback();
  });
  await user.button('Refund 5.00 EUR').click();
  await page.getByRole('heading', { name: 'Staff login' }).waitFor();

  refusal = null;
  await page.reload();
  await page.getByRole('button', { name: 'Check again' }).click();
  await page.getByText('Done:').waitFor();
  assert.equal((await open.send('GET', '/ledgers/staff/accounts/ada')).balance, '0');
});
