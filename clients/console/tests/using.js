// Finding, reading and importing.

import assert from 'node:assert/strict';
import { has, longPromise, promise } from './harness.js';
import { answerDates, BANK_FILE } from './screens.js';
import { drop, newLedger, open, read, search, settled } from './world.js';

promise('the keyboard alone finds a payment by its amount', async ({ visit }) => {
  const [pay, page] = [await newLedger('found'), await visit(open)];
  for (const [id, amount] of [['first', '123450'], ['other', '12345'], ['second', '123450']]) {
    await pay(id, amount);
  }

  await read(page, '/ledgers/found');
  await page.keyboard.type('/1,234.5');
  await page.getByRole('option', { name: 'first' }).waitFor();
  await page.keyboard.press('Escape');
  assert.equal(await page.locator('[role=option]').count(), 0);

  await search(page, '1.234,50');
  assert.deepEqual(await page.locator('[role=option] > :first-child').allInnerTexts(), ['second', 'first']);
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'first', exact: true }).waitFor();
  await page.locator('main:focus').waitFor();
  await page.goBack();
  await page.getByRole('heading', { name: 'Trial balance' }).waitFor();
});

promise('the search finds by parts of ids and texts, and no request fails for a letter', async ({ visit }) => {
  const [page, failed] = [await visit(open), []];
  page.on('response', answer => answer.status() >= 400 && failed.push(answer.url()));
  await read(page, '/ledgers/demo/accounts');
  for (const [typed, found] of [['FLOWER', 'sellers:flowers'], ['tulip', 'order-today'], ['cargo bike', 'Cargo bike']]) {
    await search(page, typed);
    assert.equal(await page.locator('[role=option] > :first-child').first().innerText(), found);
  }

  await page.getByRole('combobox').fill('no such thing?');
  await page.getByText('No results.').waitFor();
  assert.deepEqual(failed, []);
});

promise('a customer is found by name, and shows what is available', async ({ visit }) => {
  const [pay, page] = [await newLedger('named'), await visit(open)];
  await open.send('PATCH', '/ledgers/named/accounts/ada', { metadata: { name: 'Countess of Lovelace' } });
  await pay('in', '700');
  await pay('held', '200', { transfers: [{ debit: 'ada', credit: 'cash', amount: '200' }], pending: {} });
  const listed = await read(page, '/ledgers/named/accounts?text=lovelace');
  assert.match(listed, /ada.*5\.00/s);
  assert.doesNotMatch(listed, /cash/);
  await search(page, 'of love');
  await page.getByRole('option', { name: 'ada (Countess of Lovelace)' }).click();
  await page.getByText('Normal side').waitFor();
  assert.match(await page.locator('dl.facts').first().innerText(), /Available\s+5\.00/);
});

promise('filters and periods are in the address', async ({ visit }) => {
  const [pay, page] = [await newLedger('dated'), await visit(open)];
  await pay('old', '700', { effectiveAt: '2025-01-10' });
  await pay('new', '55', { effectiveAt: '2025-03-10' });
  await read(page, '/ledgers/dated/transactions');
  await page.getByLabel('Amount').fill('7.005');
  await page.keyboard.press('Enter');
  await page.getByText('‘7.005’ is not a valid EUR amount').waitFor();
  await page.getByLabel('Amount').fill('7');
  await page.keyboard.press('Enter');
  await page.waitForURL('**/transactions?asset=EUR%2F2&minAmount=700&maxAmount=700');
  await read(page, page.url());
  assert.deepEqual(await page.getByRole('rowheader').allInnerTexts(), ['old']);
  assert.equal(await page.getByLabel('Amount').inputValue(), '7.00');

  has(await read(page, '/ledgers/dated?period=2025-03'), 'Debits equal credits 0.55 0.55');
  has(await read(page, '/ledgers/dated/accounts/ada?period=2025-03'), 'Opening 7.00 EUR', 'Closing 7.55 EUR');
  await read(page, '/ledgers/dated/accounts/ada');
  has(await page.getByRole('img').getAttribute('aria-label'), 'from 7.00 EUR (10 Jan 2025) to 7.55 EUR (10 Mar 2025)');
});

promise('numbers are exact and in the browser’s language, and days are the ledger’s', async ({ visit }) => {
  const pay = await newLedger('far', { timeZone: 'Pacific/Auckland' });
  await pay('most', String(2n ** 128n - 1n), { effectiveAt: '2025-01-31T12:00:00Z' });
  const page = await visit(open, { locale: 'de-DE', timezoneId: 'America/Los_Angeles', viewport: { width: 390, height: 844 } });
  for (const address of ['transactions/most', 'transactions', 'accounts/ada']) {
    has(await read(page, `/ledgers/far/${address}`), '3.402.823.669.209.384.634.633.746.074.317.682.114,55 EUR', '01.02.2025');
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
  }
});

longPromise('a long list loads as one scrolls, with each line once', async ({ visit }) => {
  const page = await visit(open);
  const { transactions } = await open.send('GET', '/ledgers/demo/transactions?limit=1000');
  await read(page, '/ledgers/demo/transactions');
  assert.equal(await page.locator('tbody tr').count(), 50);
  for (let rows = 50; rows < transactions.length; rows += 50) {
    await page.evaluate(() => scrollTo(0, document.body.scrollHeight));
    await page.locator('tbody tr').nth(rows).waitFor();
  }

  // The link of an order shows its reference.
  const addresses = await page.locator('tbody th a').evaluateAll(links => links.map(link => link.pathname));
  assert.deepEqual(addresses, transactions.map(one => `/ledgers/demo/transactions/${one.id}`));
});

longPromise('the page works while sums are on their way, and an error stands in their place', async ({ visit, frontOf }) => {
  const front = await frontOf(open);
  const page = await visit(front);
  front.lie = (path, body) => path.includes('/balances') ? new Promise(() => {}) : body;
  await page.goto('/ledgers/demo');
  await page.getByText('First visit', { exact: true }).waitFor();
  await page.getByText('Adding up the accounts').waitFor();
  await page.getByRole('link', { name: 'order-today' }).click();
  await page.getByText('The ledger signed the details').waitFor();

  front.lie = (_, body) => body;
  has(await read(page, '/ledgers/demo?period=soon'), 'A period must be a day, month, quarter or year', 'Chain verified', 'order-today');
  has(await read(page, '/ledgers/demo/accounts/nobody'), 'There is no such account');
  has(await read(page, '/ledgers/nowhere'), 'There is no ledger ‘nowhere’');
});

promise('payments appear as they happen, and a hidden tab stops listening', async ({ visit }) => {
  const [pay, page, tab] = [await newLedger('live'), await visit(open), await visit(open)];
  const isWait = request => request.url().includes('wait=30');
  const setHidden = hidden => tab.evaluate(value => {
    Object.defineProperty(document, 'hidden', { value, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  }, hidden);
  await read(page, '/ledgers/live');
  await pay('seen', '700');
  await page.getByRole('listitem').filter({ hasText: /seen.*7\.00\sEUR/s }).waitFor();

  await Promise.all([tab.waitForRequest(isWait), tab.goto('/ledgers/live')]);
  await Promise.all([tab.waitForEvent('requestfailed', isWait), setHidden(true)]);
  await pay('missed', '1');
  await setHidden(false);
  await tab.getByRole('link', { name: 'missed' }).waitFor();
});

promise('a bank’s file is previewed, and writes nothing until then', async ({ visit }) => {
  await open.send('PUT', '/ledgers/home');
  const page = await visit(open);
  has(await read(page, '/ledgers/home'), 'There are no accounts yet', 'Import a bank file');
  const file = `${BANK_FILE.replace('Groceries', '<b>=1+1')}07/04/2025,Broken,much\n`;
  has(await drop(page, 'april.csv', file), 'Which currency are the amounts in?');
  await page.getByRole('button', { name: 'Continue' }).click();
  await page.getByText('Answer this question').waitFor();
  await page.getByLabel('Currency, such as').fill('EUR');
  await answerDates(page);
  has(await settled(page), 'Transactions 3 Refused lines 1', 'bank 1,387.60 EUR', '5 Apr 2025', '<b>=1+1');
  assert.deepEqual((await open.send('GET', '/ledgers/home/accounts?prefix=')).accounts, []);

  has(await settled(page), 'not checked');
  for (const [figure, outcome, buttons] of [['1,450.00', 'The difference is 62.40 EUR', 0], ['1.387,60 €', 'checked against your', 1]]) {
    await page.getByLabel('Figure for bank').fill(figure);
    await page.getByRole('button', { name: 'Check', exact: true }).click();
    await page.getByText(outcome).first().waitFor();
    assert.equal(await page.getByRole('button', { name: 'Import 3 transactions' }).count(), buttons);
  }

  await page.getByRole('button', { name: 'Import 3 transactions' }).click();
  await page.getByText('3 new, 0 already there, 1 refused').waitFor();
  assert.equal((await open.send('GET', '/ledgers/home/accounts/bank')).balance, '138760');
  await drop(page, 'letter.txt', 'Dear Ada');
  await page.getByRole('radio', { name: 'bank' }).check();
  await page.getByRole('button', { name: 'Continue' }).click();
  has(await settled(page), 'The file cannot be used');
});

promise('an operator sees leader, acceptors, lag and warnings, also while the ledgers do not answer', async ({ visit, frontOf }) => {
  const front = await frontOf(open);
  front.lie = (path, body) => {
    if (path !== '/v1/status') {
      return path.startsWith('/v1/ledgers?') ? new Promise(() => {}) : body;
    }

    const status = JSON.parse(body);
    Object.assign(status, { status: 'no-quorum', warnings: ['It is a copy.'], lastBackup: null });
    status.processes[0].acceptors.push({ number: 2, answers: false, reason: 'Acceptor 2 is lost.' });
    Object.assign(status.shards.find(one => one.ledger === 'demo'), { status: 'no-quorum', followers: [{ process: 'b', behind: 12 }] });
    return JSON.stringify(status);
  };
  has(await read(await visit(front), '/status'),
    'Problem Acceptor 2 is lost.', 'Warning It is a copy.', 'demo/0 no-quorum server 1 of 2 12 blocks', 'Last backup none',
    'The ledger has one copy, and would not survive its loss');
});

promise('of thousands of shards an operator sees those in trouble, and the others counted', async ({ visit, frontOf }) => {
  const front = await frontOf(open);
  front.lie = (path, body) => {
    if (path !== '/v1/status') {
      return body;
    }

    const status = JSON.parse(body);
    status.shards = Array.from({ length: 3_000 }, (_, n) => ({
      ...status.shards[0], ledger: `t${n}`, secondsAhead: 0, ...n >= 2_900 && { status: 'stopped', reason: `t${n}/0 is damaged.` },
    }));
    return JSON.stringify(status);
  };
  const text = await read(await visit(front), '/status');
  has(text, 'Problem t2900/0 is damaged.', 't2979/0 stopped', 'Other shards: 20 stopped, 2,900 ready');
  assert.doesNotMatch(text, /t0\/0|t2910\/0 is damaged/);
});
