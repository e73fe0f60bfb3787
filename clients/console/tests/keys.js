// Keys and webhooks: what their pages check and show, and what a tab forgets with its key.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { has, promise } from './harness.js';
import { move, newShop, NOVEMBER } from './shop.js';
import { onNextWrite, plain } from './users.js';
import { keys, locked, provider, read, settled } from './world.js';

const newKey = async (name, ...may) => (await locked.send('PUT', `/keys/${name}`, { may }, keys.admin)).secret;

promise('the next user of a tab does not see the bank file of the one before', async ({ visit }) => {
  const shop = await newShop('shared-tab', {}, locked);
  const page = await visit(locked, { key: await newKey('anna', 'shared-tab/write') });
  const user = plain(page);
  await read(page, `${shop.at}/reconcile`);
  has(await user.choose('november.csv', NOVEMBER), '4,584.20');

  await user.press('Sign out');
  await user.fill('Key or token', await newKey('bob', 'shared-tab/write'));
  const text = await user.press('Continue');

  has(text, 'bob', 'Drop a bank file here');
  assert.doesNotMatch(text, /november|4,584/);
});

promise('a request without an answer is offered only to its own caller, and a webhook’s URL stays in its tab', async ({ visit }) => {
  const shop = await newShop('lost-by-one', {}, locked);
  const page = await visit(locked, { key: await newKey('carla', 'lost-by-one/write') });
  const user = plain(page);
  await read(page, `${shop.at}/transactions/preorder`);
  await user.press('Void');
  await onNextWrite(page, '**/batches', route => route.abort());
  has(await user.confirm('Release 60.00 EUR'), 'The outcome is not known');
  await page.keyboard.press('Escape');
  await user.press('Sign out');
  await user.fill('Key or token', keys.admin);
  assert.doesNotMatch(await user.press('Continue'), /not known/);

  await user.follow('Webhooks');
  await user.press('New webhook');
  await user.fill('Name', 'orders');
  await user.fill('URL', `${locked.url}/private-token`);
  await user.press('Review');
  await page.route('**/webhooks/orders', route => route.abort(), { times: 1 });
  has(await user.confirm('Create the webhook orders'), 'The outcome is not known');
  const stored = await page.evaluate(() => JSON.stringify(localStorage));
  has(stored, 'Release 60.00 EUR');
  assert.doesNotMatch(stored, /private-token/);
});

promise('a tab whose key is revoked shows the sign-in by itself, and names no header', async ({ visit }) => {
  const page = await visit(locked, { key: await newKey('leaver', 'read') });
  has(await read(page, '/ledgers/demo/accounts'), 'income:fees');

  await locked.send('DELETE', '/keys/leaver', undefined, keys.admin);

  await page.getByRole('heading', { name: 'Sign in' }).waitFor();
  const text = await plain(page).sees();
  has(text, 'mistyped or revoked');
  assert.doesNotMatch(text, /Bearer|leaver|income:fees/);
});

promise('a revoked key reaches no new tab, and its tab cannot sign the others out', async ({ visit }) => {
  const first = await visit(locked, { key: await newKey('stale', 'read') });
  const newTab = async () => (await first.context().newPage()).on('pageerror', error => first.faults.push(error.stack));
  await locked.send('DELETE', '/keys/stale', undefined, keys.admin);
  has(await read(first, '/ledgers/demo/accounts'), 'mistyped or revoked');
  assert.equal(await plain(first).button('Sign out').count(), 0);

  const second = await newTab();
  assert.doesNotMatch(await read(second, '/ledgers/demo/accounts'), /revoked/);
  await plain(second).fill('Key or token', keys.reader);
  has(await plain(second).press('Continue'), 'income:fees');
  const third = await newTab();
  await third.goto('/ledgers/demo/accounts');

  await third.getByRole('link', { name: 'income:fees' }).waitFor();
});

promise('a tab whose key is refused takes that of another tab', async ({ visit }) => {
  const first = await visit(locked, { key: await newKey('replaced', 'read') });
  const second = await first.context().newPage();
  await second.addInitScript(key => sessionStorage.setItem(`synod-key ${location.origin}`, key), keys.reader);
  has(await read(second, '/ledgers/demo/accounts'), 'income:fees');
  await locked.send('DELETE', '/keys/replaced', undefined, keys.admin);

  await first.reload();

  await first.getByRole('banner').getByText('reader', { exact: true }).waitFor();
});

promise('a denied sign-in is explained in words', async ({ visit }) => {
  const page = await visit(locked);
  await page.route(`${provider.url}/authorize?*`, route => {
    const state = new URL(route.request().url()).searchParams.get('state');
    return route.fulfill({ status: 302, headers: { Location: `${locked.url}/?error=access_denied&state=${state}` } });
  });
  await read(page, '/');

  await page.getByRole('button', { name: 'Sign in at 127.0.0.1' }).click();

  await page.getByText('You are not signed in').waitFor();
  has(await settled(page), 'the identity provider denied it');
  assert.doesNotMatch(await settled(page), /access_denied/);
});

promise('a past expiry and a URL with a password are refused before the review', async ({ visit }) => {
  const page = await visit(locked, { key: keys.admin, timezoneId: 'Europe/Berlin' });
  const user = plain(page);
  await read(page, '/keys');
  await user.press('New key');
  await user.fill('Name', 'late');
  await user.fill('Expires', '2020-03-03T10:00');
  has(await user.press('Review'), '3 Mar 2020, 10:00:00 CET has passed');

  await read(page, '/ledgers/demo/webhooks');
  await user.press('New webhook');
  for (const [name, url, said] of [
    ['My Shop', locked.url, 'as in my-shop'], ['my-shop', locked.url.replace('//', '//ann:secret@'), 'Remove the user name and password'],
    ['my-shop', `${locked.url}/#orders`, 'Remove the #'], ['my-shop', locked.url.replace('http', 'ftp'), 'must begin with https://'],
  ]) {
    await user.fill('Name', name);
    await user.fill('URL', url);
    has(await user.press('Review'), said);
  }
});

promise('the times in the service’s errors are those of the page', async ({ visit }) => {
  const page = await visit(locked, { key: keys.admin, timezoneId: 'Europe/Berlin' });
  const user = plain(page);
  await page.clock.setFixedTime('2020-01-01T00:00:00Z');
  await read(page, '/keys');
  await user.press('New key');
  await user.fill('Name', 'slow-clock');
  await user.fill('Expires', '2020-03-03T10:00');
  await user.press('Review');

  has(await user.confirm('Create the key slow-clock'), '3 Mar 2020, 10:00:00 CET has passed. Give a future time.');
});

promise('a new key is checked before its review, and the last administrator key is named', async ({ visit }) => {
  const page = await visit(locked, { key: keys.admin });
  const user = plain(page);
  await read(page, '/keys?search=admin');
  await user.press('New key');
  for (const [name, may, said] of [
    ['Anna K', 'read', 'not a valid name'], ['anna-k', 'demo/reed', 'Use one of'], ['anna-k', 'write:bank', 'Only read, debit and credit'],
    ['anna-k', 'Demo/read', 'lowercase'], ['anna-k', 'read:*:a', 'at its end'], ['anna-k', 'demoo/read', 'There is no ledger ‘demoo’'],
  ]) {
    await user.fill('Name', name);
    await user.fill('Permissions', may);
    has(await user.press('Review'), said);
  }

  await user.press('Cancel');
  has(await user.press('Revoke'), 'This is the last administrator key');
  await user.press('Cancel');
  await newKey('deputy', 'administer');
  assert.doesNotMatch(await user.press('Revoke'), /last administrator/);
  await locked.send('DELETE', '/keys/deputy', undefined, keys.admin);
});

promise('a provider that does not respond leaves no blank page', async ({ visit }) => {
  const page = await visit(locked);
  await page.route(`${provider.url}/token`, () => {});
  await read(page, '/');
  await page.getByRole('button', { name: 'Sign in at 127.0.0.1' }).click();
  await page.getByText('Waiting for the provider').waitFor();
  await page.getByText('did not respond within 20 seconds').waitFor();
});

promise('the page of webhooks follows their status, and Resume does not hide a failure', async ({ visit }) => {
  let status = 503;
  const receiver = createServer((_, answer) => answer.writeHead(status).end()).listen(0, '127.0.0.1');
  await once(receiver, 'listening');
  try {
    const [shop, page] = [await newShop('hooks', {}, locked), await visit(locked, { key: keys.admin })];
    const user = plain(page);
    await shop.send('PUT', '/webhooks/orders', { url: `http://127.0.0.1:${receiver.address().port}/` });
    has(await read(page, `${shop.at}/webhooks`), 'Status active');
    await shop.send('POST', '/transactions', { id: 'sale', transfers: [move('bank', 'sales:books', 1)] });
    await page.getByText('Failing since').waitFor();
    const { failingSince } = await shop.send('GET', '/webhooks/orders');

    await user.press('Resume');
    has(await user.confirm('Resume orders'), 'Status failing');
    assert.equal((await shop.send('GET', '/webhooks/orders')).failingSince, failingSince);

    status = 200;
    await page.getByText('resumed, with no new failure so far').waitFor();
    await shop.send('DELETE', '/webhooks/orders');
  } finally {
    receiver.close().closeAllConnections();
  }
});
