// Every screen of the console, with the way to it: for the rules that hold on all of them, and for their pictures.

import { readFileSync } from 'node:fs';
import { startFront } from './doubles.js';
import { CHART, failingWebhook, move, newShop, NOVEMBER } from './shop.js';
import { isWrite, plain } from './users.js';
import { drop, keys, locked, newPage, open, read, readProof, search, settled } from './world.js';

const AXE = readFileSync(new URL(import.meta.resolve('axe-core/axe.min.js')), 'utf8');
const DEMO = '/ledgers/demo';
let shops = 0;

export const BANK_FILE = `Date,Description,Amount
03/04/2025,Salary,2400.00
05/04/2025,Rent,-950.00
06/04/2025,Groceries,-62.40
`;

/** Answers the question that {@link BANK_FILE} leaves open for an account that exists, and so has a currency. */
export async function answerDates(page) {
  await page.getByLabel('dates: dmy').check();
  await page.getByRole('button', { name: 'Continue' }).click();
  await page.getByRole('button', { name: 'Import 3 transactions' }).waitFor();
}

/** Shows one screen after the other, and yields its name and its page. */
export async function* screens(options) {
  const [front, office] = [await startFront(open), await startFront(locked)];
  const pages = [await newPage(front.url, options), await newPage(locked.url, options)];
  try {
    yield* withoutKeys(pages[0], front);
    await read(pages[1], DEMO);
    yield ['sign-in', pages[1]];
    await pages[1].getByLabel('Key or token').fill(keys.sellers);
    await pages[1].keyboard.press('Enter');
    await pages[1].getByText('You can read').waitFor();
    await settled(pages[1]);
    yield ['some-accounts', pages[1]];
    pages.push(await newPage(office.url, { ...options, key: keys.admin }));
    const { at } = await newShop(`shop-${++shops}`, {}, locked);
    for (const part of [support, finance, administration, credits, orders, limits]) {
      for await (const name of part(pages[2], plain(pages[2]), at, office)) {
        yield [name, pages[2]];
      }
    }
  } finally {
    await Promise.all(pages.map(page => page.context().close()));
    [front, office].forEach(one => one.stop());
  }
}

/** The rules of WCAG 2.2 AA and of good practice that axe-core finds broken, and the width by which the page scrolls sideways. */
export async function flawsOf(page) {
  if (!await page.evaluate(() => 'axe' in window)) {
    await page.evaluate(AXE);
  }

  const { violations } = await page.evaluate(() =>
    window.axe.run({ resultTypes: ['violations'], preload: false, rules: { 'target-size': { enabled: true } } }));
  const excess = await page.evaluate(() =>
    Math.max(...[...document.querySelectorAll('html, dialog')].map(one => one.scrollWidth - one.clientWidth)));
  return [...violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`), ...excess > 0 ? [`scrolls ${excess} pixels sideways`] : []];
}

async function* withoutKeys(page, front) {
  const at = async (name, address) => {
    await read(page, address);
    return [name, page];
  };
  front.lie = (path, body) => path.startsWith('/v1/ledgers?') ? '{"ledgers":[]}' : body;
  yield await at('first-visit', '/');
  front.lie = (_, body) => body;
  yield await at('ledgers', '/ledgers');
  yield await at('transaction', `${DEMO}/transactions/order-library`);
  await readProof(page, `${DEMO}/transactions/order-today`);
  yield ['proof', page];
  yield await at('overview', DEMO);
  await search(page, 'bo');
  yield ['search', page];
  yield await at('accounts', `${DEMO}/accounts`);
  await read(page, `${DEMO}/accounts/sellers:books?effectiveFrom=${new Date(Date.now() - 40 * 86_400_000).toISOString().slice(0, 10)}`);
  await page.getByRole('button', { name: 'Prove the balance' }).click();
  await settled(page);
  yield ['account', page];
  yield await at('statement', `${DEMO}/accounts/customers:1001/statement`);
  yield await at('transactions', `${DEMO}/transactions?account=customers:1001`);
  if (await page.getByRole('button', { name: 'Menu' }).isVisible()) {
    await plain(page).press('Menu');
    await plain(page).press('Filters (1)');
    yield ['unfolded', page];
  }

  yield await at('report-incomplete', `${DEMO}/report?income=income&assets=bank`);
  yield await at('service', '/status');
  yield await at('votes', '/ledgers/demo/shards/0/blocks/2/votes');
  await read(page, `${DEMO}/verify`);
  await drop(page, 'order-today.tlog-proof', await open.send('GET', `${DEMO}/transactions/order-today/receipt`));
  yield ['verify', page];
  await read(page, DEMO);
  await drop(page, 'april.csv', BANK_FILE);
  yield ['import-questions', page];
  await answerDates(page);
  await settled(page);
  yield ['import', page];
  front.lie = (path, body) => path.endsWith('/order-today') ? body.replace('"4250"', '"9250"') : body;
  yield await at('lie', `${DEMO}/transactions/order-today`);
}

async function* support(page, user, at, front) {
  await read(page, `${at}/accounts/customers:17`);
  await user.unfold('Explain a decline');
  await user.fill('Declined amount', '30');
  await user.press('Explain');
  yield 'decline';
  for (const [address, ...labels] of [
    ['accounts', 'New account'], ['accounts/bank', 'Freeze'], ['transactions/preorder', 'Capture'],
    ['transactions/order', 'Correct', 'Update metadata'], ['accounts/customers:17', 'Give credit', 'Edit name'],
  ]) {
    await read(page, `${at}/${address}`);
    for (const label of labels) {
      await user.press(label);
      yield label.toLowerCase().replace(' ', '-');
      await user.press('Cancel');
    }
  }

  await read(page, `${at}/transactions/order`);
  await user.press('Refund');
  await user.fill('From sales:books', '2');
  await user.fill('Reason', 'Torn cover');
  yield 'refund';
  await user.press('Review');
  yield 'review';
  front.loses = isWrite;
  await user.confirm('Refund 4.90 EUR');
  yield 'lost-answer';
  front.loses = () => false;
  await user.press('Check again');
  yield 'refunded';
}

async function* finance(page, user, at) {
  await read(page, `${at}/import`);
  await user.choose('november.csv', NOVEMBER);
  await user.unfold('categories');
  await user.press('Add a category');
  yield 'import-similar';
  await user.press('Reconcile this file');
  await user.tick('Card payout');
  yield 'reconcile';
  await user.press(/^Open/);
  await user.tick('Cash deposit');
  await user.tick('till-a');
  yield 'reconcile-open';
  await user.press('Save');
  yield 'reconcile-save';
  await read(page, `${at}/report?period=2025-11&${CHART}`);
  await user.press('Close the month');
  yield 'close';
  await user.fill('Type 2025-11', '2025-11');
  await user.press('Review');
  await user.confirm('Close Nov 2025 permanently');
  await user.fill('Account', 'bank');
  await user.press('Prove the closing balance');
  yield 'report';
}

async function* administration(page, user, at, front) {
  await read(page, `${at}/webhooks`);
  await user.press('New webhook');
  await user.fill('Name', 'orders');
  await user.fill('URL', `${front.url}/events`);
  yield 'new-webhook';
  await user.press('Review');
  await user.confirm('Create the webhook orders');
  yield 'secret';
  front.lie = failingWebhook;
  await read(page, `${at}/webhooks`);
  yield 'webhooks';
  await read(page, '/keys');
  yield 'keys';
}

async function* credits(page, user, at) {
  const grant = (id, amount, expiresAt) => ({ id, transfers: [{ ...move('costs:fees', 'customers:17', amount), expiresAt }] });
  await locked.send('POST', `${at}/transactions`, [
    grant('welcome', 10_00, new Date(Date.now() + 5 * 86_400_000).toISOString().slice(0, 10)), grant('loyalty', 25_00, '2099'),
    { id: 'atlas', transfers: [move('customers:17', 'sales:books', 4_00)] },
  ], keys.admin);
  await read(page, `${at}/transactions/atlas`);
  yield 'draw';
  await user.follow('customers:17');
  yield 'grants';
  await user.press('New transaction');
  yield 'new-transaction';
  await read(page, `${at}/grants`);
  yield 'all-grants';
  await read(page, `${at}/grants?expiresBefore=2099`);
  await user.press('End');
  yield 'end-grant';
}

async function* orders(page, user, at) {
  const send = (address, body) => locked.send('POST', `${at}/transactions${address}`, body, keys.admin);
  const step = (id, amount, replaces) =>
    ({ id, replaces, reference: 'ORD-5120', pending: { timeout: 604_800 }, transfers: [move('customers:17', 'sales:books', amount)] });
  await send('', step('basket', 20_00));
  await send('', step('basket-b', 24_00, 'basket'));
  await read(page, `${at}/transactions`);
  await user.unfold('Earlier steps');
  yield 'order-row';
  await user.follow('ORD-5120');
  yield 'order';
  await user.press('Change');
  await send('/basket-b/post', { id: 'parcel', amounts: ['1500'] });
  await user.press('Review');
  yield 'order-overtaken';
  await user.press('Cancel');
  await user.press('Void');
  await send('/basket-b/post', { id: 'second-parcel', amounts: ['400'] });
  await user.confirm('Release 9.00 EUR');
  yield 'review-out-of-date';
  await send('', ['01', '02'].map(month =>
    ({ id: `payout-${month}`, pending: { postAt: `2099-${month}-01` }, transfers: [move('sales:books', 'bank', 120_00)] })));
  await read(page, `${at}/accounts/sales:books`);
  await user.press('Freeze');
  yield 'freeze-scheduled';
  await user.press('Review');
  await user.confirm('Freeze sales:books');
  yield 'frozen';
}

async function* limits(page, user, at) {
  const debitLimits = [
    { per: 'day', amount: '500' }, { per: 'week', amount: '600', warnAtPercent: 80 }, { per: 'month', amount: '50000', startDay: 15 },
  ];
  await locked.send('PATCH', `${at}/accounts/customers:17`, { debitLimits }, keys.admin);
  await locked.send('POST', `${at}/transactions`, { id: 'map', transfers: [move('customers:17', 'sales:books', 5_00)] }, keys.admin);
  await read(page, `${at}/accounts/customers:17`);
  yield 'limits';
  await user.press('Edit limits');
  yield 'edit-limits';
  await user.press('Cancel');
  await user.button('Adjust').first().click();
  await user.fill('Extra amount', '20');
  yield 'adjust-limit';
  await user.press('Review');
  await user.confirm('Adjust this day');
  yield 'adjusted-limit';
  await read(page, `${at}/accounts?limitUsedPercent=50`);
  yield 'accounts-near-limits';
  await read(page, `${at}/accounts/bank`);
  await user.press('Edit limits');
  yield 'edit-limits-debit-normal';
}
