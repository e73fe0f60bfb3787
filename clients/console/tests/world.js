// One browser and two servers, which all tests share: one without keys, and one with keys and a provider. Both have the ledger `demo`.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';
import { startProvider } from './doubles.js';
import { scratch, serve, stopAll, synod } from './synod.js';

export const TIMEOUT = 120_000;

const executablePath = process.env.CHROMIUM
  ?? process.env.PATH.split(delimiter).map(folder => join(folder, 'chromium')).find(existsSync)
  ?? assert.fail('These tests need Chromium: on the PATH as chromium, or named by the variable CHROMIUM.');

// ledger.internal is this machine under a name that is not localhost. No other name leads anywhere.
const args = ['--host-resolver-rules=MAP ledger.internal 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1', '--no-proxy-server'];

export const provider = await startProvider('ledger');
const { secret: admin } = await synod('key', 'create', 'admin', '--may', 'administer', '--data', scratch('locked'));
export const [browser, open, locked] = await Promise.all([
  chromium.launch({ executablePath, args }),
  serve('open'),
  serve('locked', '--private-webhooks',
    '--issuer', provider.url, '--audience', 'ledger', '--console-client-id', 'console', '--console-scope', 'openid read'),
]);

export const keys = { admin };
for (const [name, may] of Object.entries({ reader: 'read', writer: 'demo/write', sellers: 'read:sellers:*', bank: 'demo/read:bank' })) {
  keys[name] = (await locked.send('PUT', `/keys/${name}`, { may: [may] }, admin)).secret;
}

for (const server of [open, locked]) {
  const page = await newPage(server.url, { key: server === locked ? admin : undefined });
  await page.goto('/');
  await page.getByRole('button', { name: 'Fill a demo ledger' }).click();
  await page.getByRole('heading', { name: 'Trial balance' }).waitFor();
  await page.context().close();
}

export async function close() {
  await browser.close();
  provider.stop();
  await stopAll();
}

/** A tab of a browser that remembers nothing. `faults` has its uncaught errors, breaches of the policy, and requests to other hosts. */
export async function newPage(baseURL, { key, ...options } = {}) {
  const context = await browser.newContext({ baseURL, locale: 'en-GB', timezoneId: 'UTC', ...options });
  context.setDefaultTimeout(TIMEOUT);
  const page = Object.assign(await context.newPage(), { faults: [] });
  page.on('pageerror', error => page.faults.push(error.stack));
  page.on('console', message => /Content Security Policy|Trusted/.test(message.text()) && page.faults.push(message.text()));
  page.on('request', request => [baseURL, provider.url].includes(new URL(request.url()).origin) || page.faults.push(request.url()));
  if (key) {
    await page.goto('/');
    await page.getByLabel('Key or token').fill(key);
    await page.keyboard.press('Enter');
    await page.getByRole('navigation').waitFor();
  }

  return page;
}

/** Waits until nothing on the page is on its way, and returns the text of its content. */
export async function settled(page) {
  await page.locator('main:not(:has([aria-busy]))').waitFor();
  return (await page.locator('main').innerText()).replaceAll(/\s+/g, ' ');
}

/** Loads an address, and returns the text of its content. */
export async function read(page, address) {
  await page.goto(address);
  return settled(page);
}

/** Drops a file on the page, as from a file manager. */
export async function drop(page, name, text) {
  const dataTransfer = await page.evaluateHandle(file => {
    const data = new DataTransfer();
    data.items.add(new File([file.text], file.name));
    return data;
  }, { name, text });
  const before = await page.locator('main').elementHandle();
  await page.dispatchEvent('h1', 'drop', { dataTransfer });
  await before.waitForElementState('hidden');
  return settled(page);
}

/** A new ledger on the server without keys, with the accounts `cash` and `ada`. Returns a function that pays from the one to the other. */
export async function newLedger(name, options = {}, asset = 'EUR/2') {
  await open.send('PUT', `/ledgers/${name}`, options);
  await open.send('POST', `/ledgers/${name}/accounts`, [{ id: 'cash', asset, normalSide: 'debit' }, { id: 'ada', asset }]);
  return (id, amount, more, server = open) =>
    server.send('POST', `/ledgers/${name}/transactions`, { id, transfers: [{ debit: 'cash', credit: 'ada', amount }], ...more });
}
