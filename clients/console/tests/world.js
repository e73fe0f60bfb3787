// One browser and two servers, which all tests share: one without keys, and one with keys and a provider. Both have the ledger `demo`.

import { fileURLToPath } from 'node:url';
import { launch } from './browser.js';
import { startProvider } from './doubles.js';
import { scratch, serve, stopAll, synod } from './synod.js';

export const TIMEOUT = 120_000;

const BUILT_FILE = /\/console\/build\/\w+\/(.+)$/;
const workingFile = url => fileURLToPath(new URL(`../../${BUILT_FILE.exec(url)[1]}`, import.meta.url));

export const provider = await startProvider('ledger');
export const keys = {};
export const [browser, open, locked] = await Promise.all([launch(), serve('open'), serveLocked()]);

async function serveLocked() {
  // A key needs a store, which the first start creates.
  await (await serve('locked')).stop();
  keys.admin = (await synod('key', 'create', 'admin', '--may', 'administer', '--data', scratch('locked'))).secret;
  return serve('locked', '--private-webhooks',
    '--issuer', provider.url, '--audience', 'ledger', '--permissions-claim', 'scope',
    '--console-client-id', 'console', '--console-scope', 'openid read');
}

for (const [name, may] of Object.entries({ reader: 'read', writer: 'demo/write', sellers: 'read:sellers:*', bank: 'demo/read:bank' })) {
  keys[name] = (await locked.send('PUT', `/keys/${name}`, { may: [may] }, keys.admin)).secret;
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
  if (process.env.SYNOD_WORKING_FILES) {
    await context.route(BUILT_FILE, route => route.fulfill({ path: workingFile(route.request().url()) }));
  }

  const page = Object.assign(await context.newPage(), { faults: [] });
  page.on('pageerror', error => page.faults.push(error.stack));
  page.on('console', message => /Content Security Policy|Trusted/.test(message.text()) && page.faults.push(message.text()));
  page.on('request', request => [baseURL, provider.url].includes(new URL(request.url()).origin) || page.faults.push(request.url()));
  if (key) {
    await read(page, '/');
    await page.getByLabel('Key or token').fill(key);
    await page.keyboard.press('Enter');
    await page.locator('nav').waitFor({ state: 'attached' });
  }

  return page;
}

/**
 * Waits until one selector matches, and returns the text of another. A locator would look only twice a second, and would load
 * Playwright's scripts into each new document.
 */
export const textWhen = (page, awaited, shown) => page.evaluate(selectors => new Promise(resolve => {
  const look = () => document.querySelector(selectors.awaited)
    ? resolve([...document.querySelectorAll(selectors.shown)].at(-1).innerText.replaceAll(/\s+/g, ' '))
    : setTimeout(look, 10);
  look();
}), { awaited, shown });

/** Waits until nothing on the page is on its way, and returns the text of its content. */
export const settled = page => textWhen(page, 'main:not(:has([aria-busy]))', 'main');

/** Types into the search, and returns the text of its last answer. */
export async function search(page, text) {
  await page.getByRole('combobox', { name: 'Search' }).fill(text);
  return textWhen(page, '.found:not([hidden], :has([aria-busy]))', '.found');
}

/** Each step of the timeline as its title, its amount and what follows its date. */
export const stepsOf = page => page.locator('.timeline li').evaluateAll(all =>
  all.map(({ children: [title, amount, , about] }) => [title, amount, about].map(one => one.textContent).join(' ').trim()));

/** Loads an address, and returns the text of its content. */
export async function read(page, address) {
  await page.goto(address);
  return settled(page);
}

/** Loads a transaction's page, and returns its text with the proof unfolded. */
export async function readProof(page, address) {
  await read(page, address);
  await page.getByText('Show the proof').click();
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

await Promise.all([open, locked].map(async server => {
  const page = await newPage(server.url, { key: server === locked ? keys.admin : undefined });
  await read(page, '/');
  await page.getByRole('button', { name: 'Create a demo ledger' }).click();
  await page.getByRole('heading', { name: 'Trial balance' }).waitFor();
  await page.context().close();
}));
