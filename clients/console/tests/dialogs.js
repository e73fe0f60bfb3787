// Every dialog with each of its fields changed, and then only its main button. The books must have what its review showed.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { has, longPromise, promise } from './harness.js';
import { failingWebhook, move, newShop } from './shop.js';
import { plain } from './users.js';
import { keys, locked, read } from './world.js';

const [ADA, BOOKS, POSTAGE] = ['customers:17', 'sales:books', 'sales:postage'];
const [DAY, MIDNIGHT] = ['2025-12-05', '2025-12-04T23:00:00.000000Z'];
const [EXPIRY, EXPIRES_AT] = ['2099-03-01', '2099-02-28T23:00:00.000000Z'];

const submit = (id, more, ...transfers) => shop => shop.send('POST', '/transactions', { id, transfers, ...more });
const giveGrant = submit('gift', {}, { ...move('costs:fees', ADA, 5_00), expiresAt: '2098-01-01' });
const schedule = submit('payout', { pending: { postAt: '2099-01-01' } }, move(ADA, 'bank', 3_00));
const freeze = id => shop => shop.send('PATCH', `/accounts/${id}`, { status: 'frozen' });
const limit = shop => shop.send('PATCH', `/accounts/${ADA}`, { debitLimits: [{ per: 'month', amount: '1000' }] });
const addWebhook = (shop, front) => shop.send('PUT', '/webhooks/orders', { url: `${front.url}/events` });
const breakWebhook = (shop, front) => addWebhook(shop, front).then(() => front.lie = failingWebhook);

const get = address => shop => shop.send('GET', address);
const service = address => () => locked.send('GET', address, undefined, keys.admin);
const asked = ending => (_, front) => ({ isSent: front.asked.some(one => one.startsWith('POST ') && one.endsWith(ending)) });
const daysLeft = one => Math.round((Date.parse(one.postAt ?? one.expiresAt) - Date.now()) / 86_400_000);
const newest = async shop => {
  const [one] = (await shop.send('GET', '/transactions?limit=1')).transactions;
  return { ...one, days: daysLeft(one) };
};

/**
 * `press` opens the dialog `at` a page, after the steps of `given`. `source` is the label as the code has it, if that is no literal.
 * `fields` has the new values by label: one for each control with that label. The review `shows` these texts, and what `read` then
 * returns `has` these properties.
 */
const DIALOGS = [
  {
    press: 'New ledger', at: '/ledgers', fields: { 'Name (': 'typed-ledger', 'Time zone': 'Asia/Tokyo' },
    shows: ['typed-ledger', 'Asia/Tokyo'],
    read: service('/ledgers/typed-ledger'), has: { timeZone: 'Asia/Tokyo' },
  },
  {
    press: 'New key', at: '/keys',
    fields: { Name: 'typed-key', Permissions: 'demo/write, read:bank', 'a second': '7', Expires: '2099-03-01T08:30' },
    shows: ['demo/write, read:bank', '7 a second', '08:30'],
    read: service('/keys?search=typed-key'),
    has: { keys: [{ name: 'typed-key', may: ['demo/write', 'read:bank'], rate: 7, expiresAt: '2099-03-01T08:30:00.000000Z' }] },
  },
  {
    press: 'Revoke', at: '/keys?search=spare', given: [() => locked.send('PUT', '/keys/spare', { may: ['read'] }, keys.admin)],
    read: service('/keys?search=spare'), has: { keys: [] },
  },
  {
    press: 'New account', at: 'accounts',
    fields: {
      'Id,': 'vault', Name: 'The vault', Currency: 'JPY/0', 'Normal side': 'debit', Overdraft: '120', Daily: '40', Weekly: '90',
      Monthly: '300', 'Warn at': ['50', '60', '70'], 'Week begins': 'Sunday', 'Month begins': '31',
    },
    shows: ['The vault', 'JPY/0', 'debit', '120 JPY', 'Weekly limit 90 JPY, from Sunday, warns at 60%', 'cap what comes in'],
    read: get('/accounts/vault'),
    has: {
      asset: 'JPY/0', normalSide: 'debit', overdraft: '120', metadata: { name: 'The vault' },
      debitLimits: [{ amount: '40', warnAtPercent: 50 }, { amount: '90', startDay: 7 }, { amount: '300', startDay: 31 }],
    },
  },
  {
    press: 'Edit name', at: `accounts/${ADA}`, fields: { Name: 'Ada King' }, shows: ['Ada King'],
    read: get(`/accounts/${ADA}`), has: { metadata: { name: 'Ada King' } },
  },
  {
    press: 'Edit limits', at: `accounts/${ADA}`,
    fields: { Daily: '40', Weekly: '90', Monthly: '300', 'Warn at': ['80 50%', '60', '70'], 'Week begins': 'Sunday', 'Month begins': '31' },
    shows: [
      'none 40.00 EUR, warns at 50% and 80%', 'none 90.00 EUR, from Sunday, warns at 60%', 'none 300.00 EUR, from day 31, warns at 70%',
    ],
    read: get(`/accounts/${ADA}`),
    has: {
      debitLimits: [
        { per: 'day', amount: '4000', warnAtPercents: [50, 80] },
        { per: 'week', amount: '9000', startDay: 7, warnAtPercent: 60 },
        { per: 'month', amount: '30000', startDay: 31, warnAtPercent: 70 },
      ],
    },
  },
  {
    press: 'Adjust', at: `accounts/${ADA}`, given: [limit, submit('map', {}, move(ADA, BOOKS, 5_00))],
    fields: { 'Extra amount': '2.50', 'Reset the used': true }, shows: ['Used 5.00 EUR 0.00 EUR', 'Left 5.00 EUR 12.50 EUR'],
    read: get(`/accounts/${ADA}`), has: { debitLimits: [{ amount: '1000', extra: '250', used: '0' }] },
  },
  {
    press: 'Freeze', at: `accounts/${ADA}`, given: [schedule], fields: { 'Also void': [true, true] },
    shows: ['voids 1 scheduled payment of 3.00', 'voids 1 reservation of 60.00'],
    read: get(`/accounts/${ADA}`), has: { status: 'frozen', debitsPending: '0' },
  },
  {
    press: 'Void scheduled payments', source: '`Void ${noun}s`', at: `accounts/${ADA}`, given: [schedule, freeze(ADA)],
    shows: ['payout bank'],
    read: get('/transactions/payout'), has: { status: 'voided' },
  },
  { press: 'Unfreeze', at: `accounts/${ADA}`, given: [freeze(ADA)], read: get(`/accounts/${ADA}`), has: { status: 'open' } },
  {
    press: 'Give credit', at: `accounts/${ADA}`,
    fields: { Amount: '4.50', Reason: 'Late', 'Paid by': 'costs:fees', 'Give on': '2099-02-01', Expires: EXPIRY },
    shows: [`costs:fees ${ADA}`, '1 Mar 2099', '4.50 EUR', 'Date 1 Feb 2099', 'reason Late'],
    read: newest,
    has: {
      transfers: [move('costs:fees', ADA, 4_50)], postAt: '2099-01-31T23:00:00.000000Z', grantChanges: [{ expiresAt: EXPIRES_AT }],
      metadata: { reason: 'Late' },
    },
  },
  {
    press: 'New transaction', at: 'accounts/bank',
    fields: { Debit: 'costs:fees', Credit: ADA, Amount: '7', Expires: EXPIRY, Reference: 'REF-7', Memo: 'By hand', Date: DAY },
    shows: [`costs:fees ${ADA}`, '1 Mar 2099', '7.00 EUR', 'Date 5 Dec 2025', 'REF-7', 'By hand'],
    read: newest,
    has: {
      transfers: [move('costs:fees', ADA, 7_00)], grantChanges: [{ expiresAt: EXPIRES_AT }], reference: 'REF-7',
      metadata: { memo: 'By hand' }, effectiveAt: MIDNIGHT,
    },
  },
  {
    press: 'Capture', source: 'captureVerb(shown)', at: 'transactions/basket',
    given: [submit('basket', { pending: {} }, move(ADA, BOOKS, 10_00), move(ADA, POSTAGE, 2_00))],
    fields: { 'Capture from': '6', [`to ${POSTAGE}`]: '0.25', 'Keep the rest': true, Date: DAY },
    shows: ['The rest stays pending', `${BOOKS} 5.00 EUR`, `${POSTAGE} 0.25 EUR`, 'Date 5 Dec 2025'],
    read: newest, has: { partOf: 'basket', transfers: [move(ADA, BOOKS, 5_00), move(ADA, POSTAGE, 25)], effectiveAt: MIDNIGHT },
  },
  {
    press: 'Settle', at: 'transactions/job', given: [submit('job', { pending: {} }, move(ADA, BOOKS, 10_00))],
    fields: { [`to ${BOOKS}`]: '12', 'The work is done': true, Date: DAY }, shows: [`${BOOKS} 12.00 EUR`, 'Date 5 Dec 2025'],
    read: get('/transactions/synod:settlement:job'),
    has: { transfers: [move(ADA, BOOKS, 12_00)], pastOverdraft: true, effectiveAt: MIDNIGHT },
  },
  {
    press: 'Post', source: 'captureVerb(shown)', at: 'transactions/back',
    given: [shop => shop.send('POST', '/transactions/card/reverse', { id: 'back', amounts: ['900'], pending: {} })],
    fields: { 'up to': '4', Date: DAY }, shows: ['The rest is released', '4.00 EUR', 'Date 5 Dec 2025'],
    read: get('/transactions/back'), has: { resolution: { transfers: [move(BOOKS, 'bank', 4_00)] }, effectiveAt: MIDNIGHT },
  },
  { press: 'Void', at: 'transactions/preorder', shows: ['60.00 EUR'], read: get('/transactions/preorder'), has: { status: 'voided' } },
  {
    press: 'Change', at: 'transactions/basket',
    given: [submit('basket', { pending: { timeout: 3600 } }, move(ADA, BOOKS, 10_00), move(ADA, POSTAGE, 2_00))],
    fields: { Total: '9', 'instead of': ['11', '0.50'], 'Days until': '3' },
    shows: ['It expires', `${BOOKS} 11.00 EUR`, `${POSTAGE} 0.50 EUR`],
    read: newest, has: { status: 'pending', transfers: [move(ADA, BOOKS, 11_00), move(ADA, POSTAGE, 50)], days: 3 },
  },
  {
    press: 'Change', at: 'transactions/job',
    given: [submit('job', { total: '500', pending: { postAt: '2099-01-01' } },
      ...[ADA, 'capital'].map(debit => ({ debit, credit: BOOKS })))],
    fields: { Total: '8', 'Days until': '9' }, shows: ['It posts', '8.00 EUR'],
    read: newest, has: { total: '800', expiresAt: null, days: 9 },
  },
  {
    press: 'Refund', source: 'wording.button', at: 'transactions/order',
    given: [submit('sweep', {}, move(POSTAGE, 'capital', 2_90)), freeze(BOOKS)],
    fields: { 'Refund to': '0.01', 'From sales:': ['2', '0.90'], Reason: 'Disputed', Date: DAY, 'Go past': [true, true] },
    shows: [`${ADA} gets 2.90 EUR back`, 'may go into debt', 'stays frozen', 'Date 5 Dec 2025', 'reason Disputed'],
    read: newest,
    has: {
      reverses: 'order', transfers: [move(BOOKS, ADA, 2_00), move(POSTAGE, ADA, 90)], pastOverdraft: true, effectiveAt: MIDNIGHT,
      metadata: { reason: 'Disputed' },
    },
  },
  {
    press: 'Correct', at: 'transactions/rent', fields: { Debit: 'costs:fees', Credit: 'capital', Amount: '890', Date: DAY },
    shows: ['costs:fees capital 890.00 EUR', 'Date 5 Dec 2025'],
    read: get('/transactions?limit=2'),
    has: {
      transactions: [
        { transfers: [move('costs:fees', 'capital', 890_00)], effectiveAt: MIDNIGHT }, { reverses: 'rent', effectiveAt: MIDNIGHT },
      ],
    },
  },
  {
    press: 'Update metadata', at: 'transactions/rent', fields: { Key: ['month', 'ticket'], Value: ['December', '77'] },
    shows: ['memo November —', 'month — December', 'ticket — 77'],
    read: get('/transactions/rent'), has: { metadata: { memo: undefined, month: 'December', ticket: '77' } },
  },
  {
    press: 'Undo this import', at: 'transactions/line',
    given: [
      submit('line', { effectiveAt: '2025-11-02', metadata: { import: 'file' } }, move('bank', BOOKS, 9_00)),
      shop => shop.send('PUT', '/closed', { before: '2025-12' }),
    ],
    fields: { Date: DAY }, shows: ['5 Dec 2025'], read: get('/transactions/line%2Fundo'), has: { effectiveAt: MIDNIGHT },
  },
  {
    press: 'Extend', at: 'grants', given: [giveGrant], fields: { 'New expiry': EXPIRY }, shows: ['1 Mar 2099'],
    read: get('/grants'), has: { grants: [{ expiresAt: EXPIRES_AT }] },
  },
  { press: 'End', at: 'grants', given: [giveGrant], shows: ['now 5.00 EUR'], read: get('/grants'), has: { grants: [] } },
  {
    press: 'Close the month', at: 'report?period=2025-11', fields: { 'Type 2025-11': '2025-11' }, shows: ['1 Dec 2025'],
    read: get(''), has: { closedBefore: '2025-11-30T23:00:00.000000Z' },
  },
  {
    press: 'New webhook', at: 'webhooks',
    fields: {
      Name: 'orders', URL: front => `${front.url}/events`, 'Only accounts': 'sales:', posted: [true, true], reserved: true, voided: true,
      expired: true, opened: true, changed: true, warning: true, receipts: true, balances: true,
    },
    shows: ['/events', 'sales:*', 'posted, reserved,', 'limit-warning, with receipts, with balances'],
    read: async (shop, front) => {
      const [one] = (await shop.send('GET', '/webhooks')).webhooks;
      return { ...one, url: one.url.replace(front.url, ''), kinds: one.kinds.length };
    },
    has: { id: 'orders', url: '/events', prefix: 'sales:', kinds: 8, receipts: true, balances: true },
  },
  { press: 'Resume', at: 'webhooks', given: [breakWebhook], read: asked('/orders/replay'), has: { isSent: true } },
  { press: 'Resend', source: 'label', at: 'webhooks', given: [breakWebhook], read: asked('/0.12/retry'), has: { isSent: true } },
  { press: 'Delete', at: 'webhooks', given: [addWebhook], read: get('/webhooks'), has: { webhooks: [] } },
];

// The fields of a reconciliation are on its page, and bank-files.js changes them.
const COVERED_ELSEWHERE = ['\'Save\''];

promise('each dialog of the console has a case that changes all its fields', () => {
  const folder = fileURLToPath(new URL('..', import.meta.url));
  const labels = readdirSync(folder, { recursive: true }).filter(name => name.endsWith('.js') && !name.startsWith('tests'))
    .flatMap(name => [...readFileSync(join(folder, name), 'utf8').matchAll(/\baction\(\w+,\s+([^,]+),/g)].map(match => match[1]));
  assert.deepEqual(new Set(labels), new Set([...DIALOGS.map(one => one.source ?? `'${one.press}'`), ...COVERED_ELSEWHERE]));
});

longPromise('each dialog uses all its fields, and books what its review shows', async ({ visit, frontOf }) => {
  const front = await frontOf(locked);
  const page = await visit(front, { key: keys.admin });
  for (const [number, dialog] of DIALOGS.entries()) {
    await check(dialog, await newShop(`dialog-${number}`, {}, locked), page, front)
      .catch(cause => Promise.reject(new Error(`${dialog.press} at ${dialog.at}: ${cause.message}`, { cause })));
  }
});

async function check({ press, at, given = [], fields = {}, shows = [], ...result }, shop, page, front) {
  front.lie = (_, body) => body;
  for (const step of given) {
    await step(shop, front);
  }

  const user = plain(page);
  await read(page, at.startsWith('/') ? at : `${shop.at}/${at}`);
  await user.press(press);
  await change(page, fields, front);
  assert.deepEqual(await unchanged(page), []);

  has(Object.keys(fields).length > 0 ? await user.press('Review') : await user.sees(), ...shows);
  assert.deepEqual(await unchanged(page), []);
  assert.match(await user.confirm(await page.locator('dialog button.primary').innerText()), /Done/);
  assert.deepEqual(partOf(await result.read(shop, front), result.has), result.has);
}

async function change(page, fields, front) {
  await page.locator('dialog details').evaluateAll(all => all.forEach(one => one.open = true));
  for (const [label, given] of Object.entries(fields)) {
    const [values, controls] = [[typeof given === 'function' ? given(front) : given].flat(), page.locator('dialog').getByLabel(label)];
    assert.equal(await controls.count(), values.length, label);
    for (const [i, value] of values.entries()) {
      const control = controls.nth(i);
      const isChoice = await control.evaluate(one => one instanceof HTMLSelectElement);
      await (value === true ? control.check() : isChoice ? control.selectOption(value) : control.fill(value));
    }
  }
}

/** The labels of the dialog's controls that still have their first value. */
const unchanged = page => page.locator('dialog :is(input:not([type=hidden]), select, textarea)').evaluateAll(all => all
  .filter(one => one.options ? one.selectedIndex === Math.max(0, [...one.options].findIndex(option => option.defaultSelected))
    : one.value === one.defaultValue && one.checked === one.defaultChecked)
  .map(one => one.labels[0].textContent));

/** The properties of a value that a pattern has, at every depth. A list keeps all its items. */
function partOf(value, pattern) {
  if (typeof pattern !== 'object' || pattern === null || !value) {
    return value;
  }

  return Array.isArray(pattern) ? value.map((one, i) => partOf(one, pattern[i]))
    : Object.fromEntries(Object.entries(pattern).map(([key, part]) => [key, partOf(value[key], part)]));
}
