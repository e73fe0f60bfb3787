// Credit that expires.

import assert from 'node:assert/strict';
import { alarms, has, promise } from './harness.js';
import { move } from './shop.js';
import { plain } from './users.js';
import { newLedger, open, read } from './world.js';

const inDays = days => new Date(Date.now() + days * 86_400_000).toISOString();
const grant = (amount, expiresAt) => ({ transfers: [{ ...move('cash', 'ada', amount), expiresAt }] });

/** The page's form gives `ada` 50.00 EUR until 2099. */
async function reviewGrant(page, ledger) {
  const user = plain(page);
  await read(page, `/ledgers/${ledger}/accounts/cash`);
  await user.press('New transaction');
  for (const [label, text] of [['Credit', 'ada'], ['Amount', '50'], ['Expires', '2099-03-01']]) {
    await user.fill(label, text);
  }

  return user.press('Review');
}

promise('the form gives credit that expires, an account shows its grants, and a payment its draws', async ({ visit }) => {
  const [pay, page] = [await newLedger('credits', { timeZone: 'Europe/Berlin' }), await visit(open)];
  const user = plain(page);
  has(await reviewGrant(page, 'credits'), 'expires 1 Mar 2099');
  has(await user.confirm('Post 50.00 EUR'), 'as you confirmed them', 'Credit granted 50.00 EUR', 'Granted ada');
  assert.equal(await user.button('Correct').count(), 0);

  await pay('welcome', '', grant(30_00, inDays(3)));
  await pay('top-up', '10000');
  await pay('job', '', { transfers: [move('ada', 'cash', 20_00)], pending: {} });
  const wallet = await read(page, '/ledgers/credits/accounts/ada');
  has(wallet, 'Expires within 30 days 10.00 EUR Expires later 50.00 EUR Never expires 100.00 EUR', '1 Mar 2099 50.00 EUR');
  assert.match(wallet, /welcome .*?soon 20\.00 EUR 10\.00 EUR Extend ?End console:/);

  await open.send('POST', '/ledgers/credits/transactions/job/post', { amounts: ['500'] });
  await open.send('POST', '/ledgers/credits/transactions/job/reverse', { id: 'back' });
  assert.match(await read(page, '/ledgers/credits/transactions/job'),
    /Verified in this browser.*Spent ada welcome .* 5\.00 EUR/);
  assert.match(await user.follow('back'), /Verified in this browser.*Returned ada welcome .* 5\.00 EUR/);
});

promise('the grants of all accounts are listed by expiry, and one is extended or ended', async ({ visit }) => {
  const [pay, page] = [await newLedger('expiring'), await visit(open)];
  const user = plain(page);
  has(await read(page, '/ledgers/expiring/grants'), 'No account has credit that expires.');
  await open.send('POST', '/ledgers/expiring/accounts', { id: 'bob', asset: 'EUR/2' });
  const toBob = { ...move('cash', 'bob', 9_00), expiresAt: '2099-01-01' };
  await pay('plan/1', '', { transfers: [...grant(30_00, inDays(3)).transfers, ...grant(20_00, '2099-02-01').transfers, toBob] });
  assert.match(await user.follow('Grants'), /ada plan\/1 .*?soon 30\.00 EUR .*bob plan\/1 1 Jan 2099 9\.00 EUR .*ada .* 20\.00 EUR/);

  await user.fill('Account begins with', 'bob');
  assert.doesNotMatch(await user.press('Show'), /ada/);
  await user.press('Extend');
  await user.fill('New expiry', '2099-05-05');
  has(await user.press('Review'), '1 Jan 2099 5 May 2099 9.00 EUR');
  has(await user.confirm('Expire on 5 May 2099'), 'Done:', 'bob plan/1 5 May 2099');

  assert.doesNotMatch(await read(page, '/ledgers/expiring/grants?expiresBefore=2099'), /bob|20\.00/);
  has(await user.press('End'), 'now 30.00 EUR', '1 Feb 2099 now 20.00 EUR');
  has(await user.confirm('End 50.00 EUR'), 'No grant matches.');
  const { grants } = await open.send('GET', '/ledgers/expiring/grants');
  assert.deepEqual(grants.map(one => [one.account, one.left]), [['bob', '900']]);
});

promise('an account changes only its own grants, and the page of a grant shows its present state', async ({ visit }) => {
  const [pay, page] = [await newLedger('own-grants'), await visit(open)];
  const user = plain(page);
  await open.send('POST', '/ledgers/own-grants/accounts', { id: 'adam', asset: 'EUR/2', metadata: { name: 'Adam Smith' } });
  await pay('plan', '', { transfers: [...grant(30_00, '2097').transfers, { ...move('cash', 'adam', 9_00), expiresAt: '2097' }] });
  await pay('look-alike', '100', { reference: 'lapse of plan' });
  await read(page, '/ledgers/own-grants/accounts/ada');
  await user.press('End');
  await user.confirm('End 30.00 EUR');
  await open.send('PATCH', '/ledgers/own-grants/grants/plan', { expiresAt: '2099-03-01' });

  const shown = await read(page, '/ledgers/own-grants/transactions/plan');
  has(shown, 'Credit ended early 30.00 EUR', 'Will expire 9.00 EUR 1 Mar 2099 adam');
  assert.doesNotMatch(shown, /look-alike/);
  has(await user.follow('Grants'), 'adam Adam Smith plan');
});

promise('a review subtracts the credit that returns to an ended grant', async ({ visit }) => {
  const [pay, page] = [await newLedger('returning'), await visit(open)];
  const user = plain(page);
  await pay('top-up', '500');
  await pay('plan', '', grant(30_00, '2099'));
  await pay('job', '', { transfers: [move('ada', 'cash', 35_00)] });
  await pay('extra', '', grant(20_00, '2099'));
  await pay('running', '', { transfers: [move('ada', 'cash', 20_00)], pending: {} });
  await open.send('PATCH', '/ledgers/returning/grants/extra', { expiresAt: 'now' });
  await open.send('PATCH', '/ledgers/returning/grants/plan', { expiresAt: 'now' });

  await read(page, '/ledgers/returning/transactions/running');
  has(await user.press('Void'), '20.00 EUR returns to the grant extra, which has expired', '20.00 0.00 EUR 0.00');
  await read(page, '/ledgers/returning/transactions/job');
  await user.press('Refund');
  await user.fill('Reason', 'The job failed');
  has(await user.press('Review'), 'ada gets 5.00 EUR back', '30.00 EUR returns to the grant plan', '20.00 25.00 EUR 5.00');
});

promise('a correction does not draw again what was paid, and returns permanent money first', async ({ visit }) => {
  const [pay, page] = [await newLedger('correcting'), await visit(open)];
  const user = plain(page);
  await pay('top-up', '', { transfers: [move('cash', 'ada', 5_00)] });
  await pay('plan', '', grant(15_00, '2099-02-01'));
  await pay('job', '', { transfers: [move('ada', 'cash', 20_00)] });
  await pay('later', '', grant(30_00, '2099-03-01'));
  await read(page, '/ledgers/correcting/transactions/job');
  await user.press('Correct');
  await user.fill('Amount', '18');
  await user.press('Review');
  has(await user.confirm('Correct to 18.00 EUR'), 'as you confirmed them');
  assert.deepEqual((await open.send('GET', '/ledgers/correcting/accounts/ada')).grants.map(one => one.left), ['3000']);
});

promise('a used grant is taken back past the overdraft', async ({ visit }) => {
  const [pay, page] = [await newLedger('disputed'), await visit(open)];
  const user = plain(page);
  await pay('pack', '', grant(50_00, '2099-02-01'));
  await pay('job', '', { transfers: [move('ada', 'cash', 20_00)] });
  await read(page, '/ledgers/disputed/transactions/pack');
  has(await user.press('Take back'), 'up to 30.00 EUR');
  await user.fill('Reason', 'Disputed');
  await user.tick('Go past overdrafts');
  has(await user.press('Review'), 'ada loses 50.00 EUR', 'may go into debt');
  has(await user.confirm('Take back 50.00 EUR'), 'as you confirmed them');
  assert.equal((await open.send('GET', '/ledgers/disputed/accounts/ada')).balance, '-2000');
});

promise('a chargeback goes past a freeze, and the account stays frozen', async ({ visit }) => {
  const [pay, page] = [await newLedger('charged-back'), await visit(open)];
  const user = plain(page);
  await pay('sale', '4000');
  await open.send('PATCH', '/ledgers/charged-back/accounts/ada', { status: 'frozen' });
  await read(page, '/ledgers/charged-back/transactions/sale');
  await user.press('Refund');
  await user.fill('Reason', 'Chargeback');
  has(await user.press('Review'), 'is frozen');

  await user.tick('Go past a freeze');
  has(await user.press('Review'), 'stays frozen');
  has(await user.confirm('Refund 40.00 EUR'), 'as you confirmed them');
  const { balance, status } = await open.send('GET', '/ledgers/charged-back/accounts/ada');
  assert.deepEqual([balance, status], ['0', 'frozen']);
});

promise('a lapse reads as expired credit, and cannot be refunded', async ({ visit }) => {
  const [pay, page] = [await newLedger('lapsing'), await visit(open)];
  const user = plain(page);

  // An expiry has to lie ahead when the request arrives, however slow the machine is.
  for (let seconds = 1; ; seconds *= 2) {
    const refusal = await pay('brief', '', grant(7_00, inDays(seconds / 86_400))).then(() => null, error => error);
    if (refusal === null) {
      break;
    }

    has(refusal.message, 'against-grant');
  }

  for (let after = '', hasLapsed = false; !hasLapsed;) {
    const { events, next } = await open.send('GET', `/ledgers/lapsing/events?wait=30${after}`);
    [after, hasLapsed] = [`&after=${next}`, events.some(one => one.subject.startsWith('lapse:'))];
  }

  const wallet = await read(page, '/ledgers/lapsing/accounts/ada');
  has(wallet, 'expired credit lapse of brief', 'briefgrant');
  assert.doesNotMatch(wallet, /Credit that expires/);
  has(await user.follow(/^lapse:/), 'Verified in this browser', 'Credit expired 7.00 EUR', 'Expired ada brief');
  assert.deepEqual(await page.locator('[aria-haspopup=dialog]').allInnerTexts(), ['Update metadata']);
});

promise('a service that signs another expiry than was confirmed is named', async ({ visit }) => {
  await newLedger('shortened');
  const page = await visit(open);
  await reviewGrant(page, 'shortened');
  await page.route('**/batches', route => route.continue({ postData: route.request().postData().replace('2099-03', '2098-03') }));
  await plain(page).confirm('Post 50.00 EUR');
  await alarms(page, 'Expiry of transfer 1 2099-03-01 2098-03-01');
});

promise('a review of several refunds counts each lapse once, whoever gave the grant', async ({ visit }) => {
  const page = await visit(open);
  const user = plain(page);
  for (const [seller, change] of [['sales', '55.00 0.00'], ['cash', '0.00 5.00']]) {
    const [pay, at] = [await newLedger(`lapses-${seller}`), `/ledgers/lapses-${seller}`];
    await open.send('POST', `${at}/accounts`, { id: 'sales', asset: 'EUR/2' });
    await pay('top-up', '500');
    await pay('plan', '', grant(50_00, '2099'));
    await pay('order', '', { transfers: [move('ada', seller, 55_00)], pending: {} });
    await open.send('POST', `${at}/transactions/order/post`, { id: 'one', amounts: ['4000'] });
    await open.send('POST', `${at}/transactions/order/post`, { id: 'two' });
    await open.send('PATCH', `${at}/grants/plan`, { expiresAt: 'now' });
    await read(page, `${at}/transactions/order`);
    await user.press('Refund');
    await user.fill('Reason', 'Returned');
    has(await user.press('Review'), 'ada gets 5.00 EUR back', '40.00 EUR returns', '10.00 EUR returns', 'ada 0.00 5.00 EUR',
      `${seller} ${change} EUR`);
  }
});

promise('a grant that reservations need wholly is listed, and can be taken back or ended', async ({ visit }) => {
  const [pay, page] = [await newLedger('all-reserved'), await visit(open)];
  const user = plain(page);
  await pay('top-up', '5000');
  await pay('plan', '', grant(20_00, '2099'));
  await pay('job', '', { transfers: [move('ada', 'cash', 25_00)], pending: {} });
  await read(page, '/ledgers/all-reserved/transactions/plan');
  has(await user.press('Take back'), 'up to 20.00 EUR');
  await user.fill('up to', '5');
  await user.fill('Reason', 'Too much');
  await user.press('Review');
  has(await user.confirm('Take back 5.00 EUR'), 'as you confirmed them');

  has(await user.follow('Grants'), 'ada plan 1 Jan 2099 15.00 EUR 0.00 EUR');
  await user.press('End');
  has(await user.confirm('End 15.00 EUR'), 'Done', 'No account has credit that expires.');
});

promise('credit of 0 is refused in money, and taking credit back says that it counts against a limit', async ({ visit }) => {
  const [pay, page] = [await newLedger('counted'), await visit(open)];
  const user = plain(page);
  await pay('plan', '', grant(20_00, '2099'));
  await open.send('PATCH', '/ledgers/counted/accounts/ada', { debitLimits: [{ per: 'month', amount: '10000' }] });
  await read(page, '/ledgers/counted/accounts/ada');
  await user.press('Give credit');
  for (const [label, text] of [['Amount', '0'], ['Reason', 'None'], ['Paid by', 'cash']]) {
    await user.fill(label, text);
  }

  has(await user.press('Review'), 'Enter an amount above zero');
  await read(page, '/ledgers/counted/transactions/plan');
  await user.press('Take back');
  await user.fill('Reason', 'Abuse');
  has(await user.press('Review'), 'This counts against the debit limits of ada');
  await user.press('Back');
  await user.tick('Do not count');
  assert.doesNotMatch(await user.press('Review'), /This counts/);
});
