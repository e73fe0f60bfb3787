// A member of staff refunds a payment in the running template. TutorialTests passes its address and its password.

import assert from 'node:assert/strict';
import { launch } from './browser.js';

const [baseURL, password] = process.argv.slice(2);
const browser = await launch();
try {
  const context = await browser.newContext({ baseURL: baseURL.replace('localhost', '127.0.0.1'), locale: 'en-GB' });
  context.setDefaultTimeout(120_000);
  const page = await context.newPage();
  const press = name => page.locator('dialog[open], body:not(:has(dialog[open]))').getByRole('button', { name, exact: true }).click();
  const get = path => page.evaluate(async url => (await fetch(url)).json(), `/v1/ledgers/books${path}`);
  const signIn = async typed => {
    await page.getByLabel('Name').fill('grace');
    await page.getByLabel('Password').fill(typed);
    await press('Sign in');
  };

  await page.goto('/synod/ledgers/books/transactions/ada:capture:parcel-1');
  await signIn('a guess');
  await page.getByText('The name or the password is wrong.').waitFor();
  assert.equal((await get('/accounts')).status, 401);
  await signIn(password);

  await press('Refund');
  await page.locator('dialog[open]').getByLabel('up to').last().fill('1');
  await page.locator('dialog[open]').getByLabel('Reason').last().fill('A torn page');
  await press('Review');
  await press('Refund 1.00 EUR');
  await page.getByText('Done:').waitFor();

  const all = (await get('/transactions')).transactions;
  const { id } = all.find(one => one.reverses === 'ada:capture:parcel-1' && one.id !== 'ada:refund:1');
  const { author } = await get(`/transactions/${encodeURIComponent(id)}/author`);
  const { transactions } = await get(`/transactions?author=${author}`);
  assert.deepEqual(transactions.map(one => [one.id, one.reverses, one.transfers[0].amount]), [[id, 'ada:capture:parcel-1', '100']]);
} finally {
  await browser.close();
}
