// Every screen of the console, with the way to it: for the rules that hold on all of them, and for their pictures.

import axe from 'axe-core';
import { startFront } from './doubles.js';
import { drop, keys, locked, newPage, open, read, settled } from './world.js';

const DEMO = '/ledgers/demo';

export const BANK_FILE = `Date,Description,Amount
03/04/2025,Salary,2400.00
05/04/2025,Rent,-950.00
06/04/2025,Groceries,-62.40
`;

/** Answers the questions that {@link BANK_FILE} leaves open. */
export async function answerQuestions(page) {
  await page.getByLabel('Currency and decimals').fill('EUR/2');
  await page.getByLabel('dates: dmy').check();
  await page.getByRole('button', { name: 'Go on' }).click();
  await page.getByRole('button', { name: 'Import 3 transactions' }).waitFor();
}

/** Shows one screen after the other, and yields its name and its page. */
export async function* screens(options) {
  const front = await startFront(open);
  const pages = [await newPage(front.url, options), await newPage(locked.url, options)];
  try {
    yield* withoutKeys(pages[0], front);
    await read(pages[1], '/');
    yield ['sign-in', pages[1]];
    await pages[1].getByLabel('Key or token').fill(keys.sellers);
    await pages[1].keyboard.press('Enter');
    await pages[1].getByText('This key reads').waitFor();
    await settled(pages[1]);
    yield ['some-accounts', pages[1]];
  } finally {
    await Promise.all(pages.map(page => page.context().close()));
    front.stop();
  }
}

/** The rules of WCAG 2.2 AA and of good practice that axe-core finds broken, and the width by which the page scrolls sideways. */
export async function flawsOf(page) {
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() =>
    window.axe.run({ resultTypes: ['violations'], preload: false, rules: { 'target-size': { enabled: true } } }));
  const excess = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
  return [...violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`), ...excess > 0 ? [`scrolls ${excess} pixels sideways`] : []];
}

async function* withoutKeys(page, front) {
  const at = async (name, address) => {
    await read(page, address);
    return [name, page];
  };
  front.lie = (path, body) => path === '/v1/ledgers' ? '{"ledgers":[]}' : body;
  yield await at('first-visit', '/');
  front.lie = (_, body) => body;
  yield await at('ledgers', '/ledgers');
  yield await at('transaction', `${DEMO}/transactions/order-today`);
  yield await at('overview', DEMO);
  await page.getByRole('combobox', { name: 'Search' }).fill('bo');
  await page.locator('.found:has([role=option]) [role=status]:empty').waitFor({ state: 'attached' });
  yield ['search', page];
  yield await at('accounts', `${DEMO}/accounts`);
  await read(page, `${DEMO}/accounts/sellers:books?effectiveFrom=${new Date(Date.now() - 40 * 86_400_000).toISOString().slice(0, 10)}`);
  await page.getByRole('button', { name: 'Prove the balance' }).click();
  await settled(page);
  yield ['account', page];
  yield await at('statement', `${DEMO}/accounts/customers:1001/statement`);
  yield await at('transactions', `${DEMO}/transactions?account=customers:1001`);
  yield await at('service', '/status');
  await read(page, `${DEMO}/verify`);
  await drop(page, 'order-today.tlog-proof', await open.send('GET', `${DEMO}/transactions/order-today/receipt`));
  yield ['verify', page];
  await read(page, DEMO);
  await drop(page, 'april.csv', BANK_FILE);
  yield ['import-questions', page];
  await answerQuestions(page);
  await settled(page);
  yield ['import', page];
  front.lie = (path, body) => path.endsWith('/order-today') ? body.replace('"4250"', '"9250"') : body;
  yield await at('lie', `${DEMO}/transactions/order-today`);
}
