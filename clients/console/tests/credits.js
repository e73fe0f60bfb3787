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
  assert.match(wallet, /welcome .*?soon 20\.00 EUR 10\.00 EUR console:/);

  await open.send('POST', '/ledgers/credits/transactions/job/post', { amounts: ['500'] });
  await open.send('POST', '/ledgers/credits/transactions/job/reverse', { id: 'back' });
  assert.match(await read(page, '/ledgers/credits/transactions/job'),
    /Verified in this browser.*Reserved ada welcome .* 20\.00 EUR Spent ada welcome .* 5\.00 EUR/);
  assert.match(await user.follow('back'), /Verified in this browser.*Returned ada welcome .* 5\.00 EUR/);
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
