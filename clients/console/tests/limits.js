// Limits on an account's debits.

import assert from 'node:assert/strict';
import { has, promise } from './harness.js';
import { move } from './shop.js';
import { daytimeZone } from './synod.js';
import { plain, unlucky } from './users.js';
import { newLedger, open, read } from './world.js';

const MIDNIGHT = '[^,]+, 0?0:00:00 GMT.[59]';

/** A ledger in which `ada` has 500.00 EUR. */
async function newWallet(name, debitLimits, options) {
  const [pay, ada] = [await newLedger(name, { timeZone: daytimeZone(), ...options }), `/ledgers/${name}/accounts/ada`];
  await pay('top-up', '50000');
  await open.send('PATCH', ada, { debitLimits });
  return {
    ada,
    pay,
    spend: (id, amount, more) => pay(id, '', { transfers: [move('ada', 'cash', amount)], ...more }),
    limits: async () => ((await open.send('GET', ada)).debitLimits ?? []).map(one => `${one.per} ${one.amount} ${one.used}`),
  };
}

promise('an account shows its limits in the ledger’s zone, and they are set, changed and removed', async ({ visit, frontOf }) => {
  const [{ ada, spend, limits }, front] = [await newWallet('limited', []), await frontOf(open)];
  const page = await visit(front);
  const user = unlucky(page, front);
  assert.doesNotMatch(await read(page, ada), /Debit limits/);
  await user.press('Edit limits');
  has(await user.press('Review'), 'No limit has changed');
  await user.fill('Daily limit', '100.001');
  has(await user.press('Review'), 'not a valid EUR amount');
  await user.fill('Daily limit', '100');
  await user.fill('Monthly limit', '1,000');
  has(await user.press('Review'), 'Daily limit none 100.00 EUR', 'Monthly limit none 1,000.00 EUR', 'Earlier debits of this day');
  has(await user.confirm('Save the limits'), 'Done:', 'Debit limits');

  await spend('lunch', 20_00);
  await spend('hotel', 10_00, { pending: {} });
  const shown = await read(page, ada);
  assert.match(shown, new RegExp(`Daily limit ${MIDNIGHT} 100.00 EUR 30.00 EUR 70.00 EUR`));
  assert.match(shown, new RegExp(`Monthly limit 1 ${MIDNIGHT} 1,000.00 EUR 30.00 EUR 970.00 EUR`));

  await user.press('Edit limits');
  await user.fill('Daily limit', '25');
  has(await user.press('Review'), '30.00 EUR of this day is already used, so debits are refused until');
  assert.match(await plain(page).confirm('Save the limits'), /Daily limit ?reached .* 25\.00 EUR 30\.00 EUR 0\.00 EUR Adjust Monthly/);
  assert.deepEqual(await limits(), ['day 2500 3000', 'month 100000 3000']);

  for (const [day, month, expected] of [['0', '', ['day 0 3000']], ['', '', []]]) {
    await user.press('Edit limits');
    await user.fill('Daily limit', day);
    await user.fill('Monthly limit', month);
    await user.press('Review');
    await plain(page).confirm('Save the limits');
    assert.deepEqual(await limits(), expected);
  }
});

promise('a payment over a limit is refused in its review or at its confirmation, and is explained', async ({ visit }) => {
  const [{ ada, spend, limits }, page] = [await newWallet('over-limit', [{ per: 'day', amount: '10000' }]), await visit(open)];
  const user = plain(page);
  await spend('lunch', 30_00);
  await read(page, ada);
  await user.unfold('Explain a decline');
  await user.fill('Declined amount', '70');
  has(await user.press('Explain'), 'The account had enough money');
  await user.fill('Declined amount', '70.01');
  has(await user.press('Explain'), 'would exceed a limit', 'The daily limit leaves 70.00 EUR until');
  const { timestamp } = await open.send('GET', '/ledgers/over-limit/transactions/lunch');
  const wallClock = at => new Date(at).toLocaleString('sv', { timeZone: daytimeZone() }).replace(' ', 'T').replace(/:00$/, '');
  await user.fill('Time in', wallClock(Date.parse(timestamp) + 1000));
  has(await user.press('Explain'), 'A debit limit is the likely cause The daily limit leaves 70.00 EUR until');
  await user.fill('Declined amount', '1');
  await open.send('PATCH', ada, { status: 'frozen' });
  assert.doesNotMatch(await user.press('Explain'), /enough money/);
  has(await page.locator('[role=status] strong').innerText(), 'The account is frozen');
  await open.send('PATCH', ada, { status: 'open' });

  await user.press('New transaction');
  await user.fill('Credit', 'cash');
  await user.fill('Amount', '80');
  assert.match(await user.press('Review'), new RegExp(`has 70.00 EUR left of its limit.* resets at ${MIDNIGHT}`));
  await user.fill('Amount', '70');
  await user.press('Review');
  await spend('coffee', 3_00);
  assert.match(await user.confirm('Post 70.00 EUR'), new RegExp(`Nothing was changed.* 67.00 EUR left.* resets at ${MIDNIGHT}`));
  assert.deepEqual(await limits(), ['day 10000 3300']);
});

promise('no change of an account overwrites the limits that someone else has set', async ({ visit }) => {
  const [{ ada, spend, limits }, page] = [await newWallet('two-people', [{ per: 'day', amount: '10000' }]), await visit(open)];
  const user = plain(page);
  const deeds = [['Edit name', 'Save the name', /^Name$/], ['Edit limits', 'Save the limits', 'Monthly limit'], ['Freeze', 'Freeze ada']];
  for (const [i, [action, label, field]] of deeds.entries()) {
    const review = async () => {
      await user.press(action);
      if (field) {
        await user.fill(field, '900');
        await user.press('Review');
      }
    };
    await read(page, ada);
    await review();
    const removeLimits = action === 'Freeze' ? ['month'] : [];
    await open.send('PATCH', ada, { debitLimits: [{ per: 'day', amount: `${5000 + i}` }], removeLimits });
    has(await user.confirm(label), 'Nothing was changed.');
    assert.deepEqual(await limits(), [`day ${5000 + i} ${i}`]);

    // A payment is no change of the account.
    await user.press('Cancel');
    await review();
    await spend(`cent-${i}`, 1);
    has(await user.confirm(label), 'Done:');
    assert.deepEqual(await limits(), [`day ${5000 + i} ${i + 1}`, ...action === 'Edit limits' ? ['month 90000 0'] : []]);
  }
});

promise('editing one limit keeps the terms of the others, also of a period that the console does not know', async ({ visit, frontOf }) => {
  const terms = [{ per: 'week', amount: '5000', startDay: 7, warnAtPercent: 80 }, { per: 'month', amount: '9000', startDay: 31 }];
  const [{ ada }, front] = [await newWallet('kept-terms', terms), await frontOf(open)];
  const page = await visit(front);
  const user = plain(page);
  has(await read(page, ada), 'Weekly limit from Sunday, warns at 80%', 'Monthly limit from day 31');
  await user.press('Edit limits');
  await page.getByRole('group', { name: 'Each day' }).getByLabel('Warn at').fill('90');
  has(await user.press('Review'), 'Enter the amount of the daily limit');
  await user.fill('Daily limit', '10');
  await user.press('Review');
  await user.confirm('Save the limits');
  const saved = (await open.send('GET', ada)).debitLimits.map(one => [one.per, one.amount, one.startDay, one.warnAtPercent].join(' '));
  assert.deepEqual(saved, ['day 1000  90', 'week 5000 7 80', 'month 9000 31 ']);

  front.lie = (_, body) => body.replace('"per":"month"', '"per":"quarter"');
  has(await read(page, ada), 'Limit per quarter from day 31');
  await user.press('Edit limits');
  await user.fill('Daily limit', '20');
  await user.press('Review');
  const [request] = await Promise.all([page.waitForRequest(one => one.method() === 'PATCH'), user.confirm('Save the limits')]);
  assert.deepEqual(request.postDataJSON().debitLimits.at(-1), { ...terms[1], per: 'quarter' });
});

promise('a period gets an extra amount, and two people reset it once', async ({ visit, frontOf }) => {
  const [{ ada, spend, limits }, front] = [await newWallet('this-period', [{ per: 'day', amount: '10000' }]), await frontOf(open)];
  const [page, other] = [await visit(front), await visit(open)];
  const [user, colleague] = [unlucky(page, front), plain(other)];
  await spend('hotel', 100_00);
  await read(page, ada);
  await user.press('Adjust');
  has(await user.press('Review'), 'Nothing has changed');
  await user.fill('Extra amount', '25');
  has(await user.press('Review'), 'Extra 0.00 EUR 25.00 EUR', 'Left 0.00 EUR 25.00 EUR');
  has(await user.confirm('Adjust this day'), 'Done:', '100.00 EUR + 25.00 EUR extra 100.00 EUR 25.00 EUR');

  await read(other, ada);
  for (const one of [user, colleague]) {
    await one.press('Adjust');
    await one.tick('Reset the used amount');
    has(await one.press('Review'), 'Used 100.00 EUR 0.00 EUR', 'Left 25.00 EUR 125.00 EUR');
  }

  await user.confirm('Adjust this day');
  await spend('taxi', 30_00);
  has(await colleague.confirm('Adjust this day'), 'Your review was out of date', 'Used 30.00 EUR 0.00 EUR');
  assert.deepEqual(await limits(), ['day 10000 3000']);
});

for (const shards of [1, 7]) {
  promise(`a correction neither meets a limit nor uses it up: ${shards} shards`, async ({ visit }) => {
    const name = `corrected-${shards}`;
    const [{ spend, limits }, page] = [await newWallet(name, [{ per: 'day', amount: '10000' }], { shards }), await visit(open)];
    const user = plain(page);
    await spend('hotel', 80_00);
    await read(page, `/ledgers/${name}/transactions/hotel`);
    await user.press('Correct');
    await user.fill('Amount', '70');
    has(await user.press('Review'), 'Debit limits neither refuse nor count this.');
    has(await user.confirm('Correct to 70.00 EUR'), 'as you confirmed them');
    assert.deepEqual(await limits(), ['day 10000 8000']);
  });
}

promise('a reversal or a new transaction counts against a limit, unless the user says otherwise', async ({ visit }) => {
  const [{ ada, pay, limits }, page] = [await newWallet('mistakes', [{ per: 'day', amount: '10000' }]), await visit(open)];
  const user = plain(page);
  await pay('mistake', '20000');
  await read(page, '/ledgers/mistakes/transactions/mistake');
  await user.press('Refund');
  await user.fill('Reason', 'Wrong customer');
  const refusal = await user.press('Review');
  has(refusal, 'has 100.00 EUR left of its limit', 'press ‘Adjust’');
  assert.doesNotMatch(refusal, /pastLimits|pastOverdraft|--past/);
  await user.tick('Do not count against debit limits');
  has(await user.press('Review'), 'Debit limits neither refuse nor count this.');
  has(await user.confirm('Refund 200.00 EUR'), 'as you confirmed them');

  await read(page, ada);
  await user.press('New transaction');
  await user.fill('Credit', 'cash');
  await user.fill('Amount', '150');
  await user.tick('Do not count against debit limits');
  await user.press('Review');
  has(await user.confirm('Post 150.00 EUR'), 'as you confirmed them');
  assert.deepEqual(await limits(), ['day 10000 0']);
});

promise('a warning shows on the overview, on its account, and in the list of accounts near their limits', async ({ visit }) => {
  const [{ ada, spend }, page] = [await newWallet('warned', [{ per: 'day', amount: '10000', warnAtPercent: 80 }]), await visit(open)];
  const user = plain(page);
  await spend('lunch', 79_99);
  assert.doesNotMatch(await read(page, ada), /warning/);
  await read(page, '/ledgers/warned');
  await spend('gum', 1);
  await page.locator('.live li', { hasText: /ada.*80\.00.*used.*Daily limit of 100\.00.*warning/ }).waitFor();
  assert.match(await read(page, ada), /Daily limit ?warning/);
  has(await read(page, '/ledgers/warned'), 'Near a limit: ada (daily limit)');

  await read(page, '/ledgers/warned/accounts');
  await user.fill('Limit used', '80');
  const listed = await user.press('Show');
  assert.match(listed, /ada Daily limit: 80\.00 of 100\.00 ?warning/);
  assert.doesNotMatch(listed, /cash/);
  await user.fill('Limit used', '81');
  has(await user.press('Show'), 'No account matches.');
  await spend('dinner', 20_00);
  has(await read(page, '/ledgers/warned'), 'Limit reached: ada (daily limit)');
});

promise('a debit-normal account says that its limits cap what comes in', async ({ visit }) => {
  const [, page] = [await newWallet('till', []), await visit(open)];
  const user = plain(page);
  await read(page, '/ledgers/till/accounts/cash');
  has(await user.press('Edit limits'), 'These limits cap what comes in');
  await user.fill('Daily limit', '10');
  has(await user.press('Review'), 'These limits cap what comes in');
  has(await user.confirm('Save the limits'), 'Done:', 'These limits cap what comes in');
  await user.unfold('Explain a decline');
  await user.fill('Declined amount', '50');
  has(await user.press('Explain'), 'The account had enough money');

  await read(page, '/ledgers/till/accounts/ada');
  assert.doesNotMatch(await user.press('Edit limits'), /comes in/);
});

promise('a new account shows the limits that the chart gives it', async ({ visit }) => {
  const [, page] = [await newLedger('agents'), await visit(open)];
  const user = plain(page);
  const debitLimits = [{ per: 'week', amount: '2000', warnAtPercent: 75 }];
  await open.send('PUT', '/ledgers/agents/chart', { rules: [{ accounts: 'agents:*', asset: 'EUR/2', debitLimits }, { accounts: '*' }] });
  await read(page, '/ledgers/agents/accounts');
  await user.press('New account');
  await user.fill('Id,', 'agents:7');
  has(await user.sees(), 'Weekly limit 20.00 EUR, from Monday, warns at 75%');
  has(await user.press('Review'), 'Weekly limit 20.00 EUR, from Monday, warns at 75%');
  has(await user.confirm('Open agents:7'), 'Debit limits', 'Weekly limit from Monday, warns at 75%');
});

promise('an account is opened with its own limits, and a decline in the future is refused plainly', async ({ visit }) => {
  const [, page] = [await newLedger('opened-limited'), await visit(open)];
  const user = plain(page);
  await read(page, '/ledgers/opened-limited/accounts');
  await user.press('New account');
  await user.fill('Id,', 'agent');
  await user.unfold('Debit limits');
  await user.fill('Daily limit', '20');
  has(await user.press('Review'), 'Daily limit 20.00 EUR');
  await user.confirm('Open agent');
  assert.equal((await open.send('GET', '/ledgers/opened-limited/accounts/agent')).debitLimits[0].amount, '2000');

  await user.unfold('Explain a decline');
  await user.fill('Declined amount', '1');
  await user.fill('Time in', '2099-01-01T08:30');
  const refusal = await user.press('Explain');
  has(refusal, 'That time is in the future');
  assert.doesNotMatch(refusal, /shard|\dT\d/);
});
