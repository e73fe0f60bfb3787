// The sums, tags and corrections of an order, and the amounts that its dialogs propose.

import assert from 'node:assert/strict';
import { has, promise } from './harness.js';
import { move, newMarket } from './shop.js';
import { plain } from './users.js';
import { open, read, search, stepsOf } from './world.js';

const actionsOf = page => page.locator('[aria-haspopup=dialog]').allInnerTexts();
const headingOf = async page => (await page.locator('.big').innerText()).replaceAll(/\s+/g, ' ');

promise('a changed order has one Refund for all its captures, also without a reference and after a void', async ({ visit }) => {
  const page = await visit(open);
  const user = plain(page);
  for (const [reference, end, charged] of [['ORD-1', 'post', '80.00'], ['', 'post', '80.00'], ['ORD-1', 'void', '30.00']]) {
    const { at, send, submit, balances } = await newMarket(`changed-${end}-${reference.length}`);
    await submit('order', { pending: {}, reference }, move('ada', 'seller', 100_00));
    await send('POST', '/transactions/order/post', { id: 'parcel', amounts: ['3000'] });
    has(await read(page, `${at}/transactions/order`), 'Charged 30.00 EUR Still reserved 70.00 EUR');
    assert.equal(await headingOf(page), '70.00 EURpending');

    await submit('rest', { pending: {}, reference, replaces: 'order', ifRemaining: ['7000'] }, move('ada', 'seller', 50_00));
    await send('POST', `/transactions/rest/${end}`);
    await read(page, `${at}/transactions/rest`);
    assert.equal(await headingOf(page), `${charged} EUR in allposted`);
    has(await user.press('Refund'), `up to ${charged} EUR`);
    await user.fill('Reason', 'Returned');
    await user.press('Review');
    has(await user.confirm(`Refund ${charged} EUR`), 'as you confirmed them', `Charged ${charged} EUR Refunded ${charged} EUR`);
    assert.deepEqual([await balances('ada'), await actionsOf(page)], [[200_00], ['Update metadata']]);
    has(await user.follow('Transactions'), 'refunded', `${charged} EUR in all`);
  }
});

promise('the tag follows refunds of captures, and their undoing, on the page and in the search', async ({ visit }) => {
  const [{ at, send, submit }, page] = [await newMarket('tagged'), await visit(open)];
  await submit('order', { pending: {}, reference: 'ORD-1' }, move('ada', 'seller', 90_00));
  await send('POST', '/transactions/order/post', { id: 'parcel' });
  for (const [of, reversal, tag, figures] of [
    ['parcel', { id: 'back' }, 'refunded', 'Refunded 90.00 EUR'],
    ['back', { id: 'bounced' }, 'posted', 'Reserved 90.00 EUR'],
    ['bounced', { id: 'waiting', amounts: ['500'], pending: {} }, 'refund pending', 'Refund pending 5.00 EUR'],
    ['bounced', { id: 'again', amounts: ['2000'] }, 'refunded in part', 'Refunded 20.00 EUR'],
  ]) {
    await send('POST', `/transactions/${of}/reverse`, reversal);
    has(await read(page, `${at}/transactions/order`), `Charged 90.00 EUR ${figures}`);
    assert.equal(await headingOf(page), `90.00 EUR in all${tag}`);
    has(await search(page, 'ORD-1'), tag === 'posted' ? 'ORD-1 90.00 EUR in all' : `ORD-1 ${tag} 90.00 EUR in all`);
  }
});

promise('a correction needs only the difference, also of a frozen payer and across shards', async ({ visit }) => {
  const page = await visit(open);
  const user = plain(page);
  async function correct(amount, said) {
    await user.press('Correct');
    await user.fill('Amount', amount);
    has(await user.press('Review'), said);
    has(await user.confirm(`Correct to ${amount}.00 EUR`), 'as you confirmed them');
  }

  for (const shards of [1, 7]) {
    const { at, send, submit, balances } = await newMarket(`difference-${shards}`, { shards });
    await submit('sale', {}, move('ada', 'seller', 50_00));
    await submit('payout', {}, move('seller', 'cash', 30_00));
    await read(page, `${at}/transactions/sale`);
    await correct('45', 'only the difference of 5.00 EUR');
    assert.deepEqual([await balances('ada', 'seller'), await headingOf(page)], [[155_00, 15_00], '45.00 EURcorrected']);

    await correct('47', 'only the difference of 2.00 EUR');
    assert.deepEqual([await balances('ada', 'seller'), await headingOf(page)], [[153_00, 17_00], '47.00 EURcorrected']);

    await submit('fee', {}, move('ada', 'fees', 9_00));
    await send('PATCH', '/accounts/ada', { status: 'frozen' });
    await read(page, `${at}/transactions/fee`);
    await correct('7', 'only the difference of 2.00 EUR');
    assert.deepEqual(await balances('fees'), [7_00]);
  }
});

promise('a correction keeps the order’s title and history, however often it is corrected', async ({ visit }) => {
  const [{ at, send, submit }, page] = [await newMarket('twice-corrected'), await visit(open)];
  const user = plain(page);
  await submit('order', { pending: {}, reference: 'ORD-1' }, move('ada', 'seller', 30_00));
  await send('POST', '/transactions/order/post');
  await read(page, `${at}/transactions/order`);
  for (const amount of ['20', '10']) {
    await user.press('Correct');
    has(await user.press('Review'), 'Check your input', 'Nothing has changed');
    await user.fill('Amount', amount);
    await user.press('Review');
    has(await user.confirm(`Correct to ${amount}.00 EUR`), 'ORD-1 order', `Charged ${amount}.00 EUR`);
  }

  const steps = async () => (await stepsOf(page)).map(step => step.replace(/ EUR.*/, ''));
  const all = ['Reserved 30.00', 'Captured 30.00', 'Corrected down by 10.00', 'Corrected down by 10.00'];
  assert.deepEqual([await steps(), await headingOf(page)], [all, '10.00 EURcorrected']);
});

promise('a correction is of all captures, and needs no metadata to stay linked', async ({ visit }) => {
  const [{ at, send, submit, balances }, page] = [await newMarket('linked'), await visit(open)];
  const user = plain(page);
  await submit('order', { pending: {}, metadata: { cart: '7' } }, move('ada', 'seller', 100_00));
  await send('POST', '/transactions/order/post', { id: 'parcel', amounts: ['3000'] });
  await send('POST', '/transactions/order/post', { amounts: ['5000'] });
  await read(page, `${at}/transactions/order`);
  for (const amount of ['75', '85']) {
    await user.press('Correct');
    await user.fill('Amount', amount);
    await user.press('Review');
    has(await user.confirm(`Correct to ${amount}.00 EUR`), 'as you confirmed them', `Charged ${amount}.00 EUR`);
    assert.deepEqual(await balances('seller'), [amount * 100]);
  }

  for (const id of ['order', 'synod:correction:1:order', 'synod:correction:2:order']) {
    await send('DELETE', `/transactions/${id}/metadata`);
  }

  has(await read(page, `${at}/transactions/order`), 'Charged 85.00 EUR', 'Corrected up by 10.00 EUR');
  has(await user.follow('synod:correction:2:order'), 'Correction of order');
});

promise('a fee is scaled by Change and Correct, and is not counted twice as reserved', async ({ visit }) => {
  const [{ at, send, submit, balances }, page] = [await newMarket('scaled'), await visit(open)];
  const user = plain(page);
  await submit('sale', {}, move('ada', 'seller', 50_00), move('seller', 'fees', 2_00));
  await submit('order', { pending: {} }, move('ada', 'seller', 100_00), move('seller', 'fees', 4_00));
  has(await read(page, at), 'Still reserved 100.00 EUR Transactions 1');
  await send('POST', '/transactions/order/post', { id: 'parcel', amounts: ['2500', '100'] });
  has(await read(page, at), 'Still reserved 75.00 EUR', 'No expiry 75.00 EUR');

  for (const [id, button, label] of [['order', 'Change', 'Reserve'], ['sale', 'Correct', 'Correct to']]) {
    await read(page, `${at}/transactions/${id}`);
    await user.press(button);
    await user.fill('Total from ada', '25');
    has(await user.press('Review'), 'ada seller 25.00 EUR seller fees 1.00 EUR');
    has(await user.confirm(`${label} 25.00 EUR`), 'as you confirmed them');
  }

  assert.deepEqual(await balances('seller', 'fees'), [48_00, 2_00]);
});

promise('an amount is read as it was meant, or is refused', async ({ visit }) => {
  const [{ at }, page] = [await newMarket('typed'), await visit(open)];
  const user = plain(page);
  await read(page, `${at}/accounts/cash`);
  await user.press('New transaction');
  await user.fill('Credit', 'ada');
  for (const typed of ['0,500', '5 50', '$5', '-5', '€-5', '5..0', '.', '00,500']) {
    await user.fill('Amount', typed);
    has(await user.press('Review'), 'Check your input', `‘${typed}’ is not a valid EUR amount`);
  }

  for (const [typed, meant] of [['.50', '0.50'], ['€5', '5.00'], ['5,5 eur', '5.50'], ['1 234,5', '1,234.50'], ['1,500', '1,500.00']]) {
    await user.fill('Amount', typed);
    has(await user.press('Review'), `Post ${meant} EUR`);
    await user.press('Back');
  }
});

promise('Take back offers the unspent part of a grant, and nothing of an ended one', async ({ visit }) => {
  const [{ at, send, submit, balances }, page] = [await newMarket('unspent'), await visit(open)];
  const user = plain(page);
  const give = id => submit(id, {}, { ...move('cash', 'seller', 10_00), expiresAt: '2099' });
  await give('welcome');
  await submit('rolls', {}, move('seller', 'fees', 6_50));
  await read(page, `${at}/transactions/welcome`);
  has(await user.press('Take back'), 'up to 3.50 EUR');
  await user.fill('Reason', 'Abuse');
  await user.press('Review');
  has(await user.confirm('Take back 3.50 EUR'), 'as you confirmed them');
  assert.deepEqual(await balances('seller'), [0]);
  has(await user.press('Take back'), 'All of this credit is spent');
  await user.fill('Reason', 'Abuse');
  has(await user.press('Review'), 'Check your input All of this credit is spent');

  await give('second');
  for (const id of ['welcome', 'second']) {
    await send('PATCH', `/grants/${id}`, { expiresAt: 'now' });
    await read(page, `${at}/transactions/${id}`);
    assert.deepEqual(await actionsOf(page), ['Update metadata']);
  }
});

promise('credit that expires is given on every shard, and permanent credit from any account is taken back', async ({ visit }) => {
  const [{ at, send }, page] = [await newMarket('given', { shards: 4 }), await visit(open)];
  const user = plain(page);
  await send('POST', '/accounts', ['goodwill', 'campaign'].map(id => ({ id, asset: 'EUR/2', normalSide: 'debit' })));
  async function review(wallet, giver, expiry) {
    await read(page, `${at}/accounts/${wallet}`);
    await user.press('Give credit');
    for (const [label, text] of [['Amount', '5'], ['Reason', 'Late'], ['Paid by', giver], ['Expires', expiry]]) {
      await user.fill(label, text);
    }

    return user.press('Review');
  }

  const wallets = ['wallets:1', 'wallets:2', 'wallets:3'];
  await send('POST', '/accounts', wallets.map(id => ({ id, asset: 'EUR/2' })));
  const apart = [];
  for (const wallet of wallets) {
    apart.push(/the subaccount goodwill:\d+ pays/.test(await review(wallet, 'goodwill', '2099-03-03')));
    has(await user.confirm('Give 5.00 EUR'), 'as you confirmed them', 'Credit granted 5.00 EUR');
    assert.equal((await send('GET', `/accounts/${wallet}`)).grants[0].left, '500');
  }

  // A subaccount must not bypass the giver's freeze.
  assert.ok(apart.includes(true));
  await send('PATCH', '/accounts/goodwill', { status: 'frozen' });
  has(await review(wallets[apart.indexOf(true)], 'goodwill', '2099-03-03'), 'Choose an account on that shard, or leave the expiry empty');

  await review('ada', 'campaign', '');
  await user.confirm('Give 5.00 EUR');
  assert.deepEqual(await actionsOf(page), ['Take back', 'Correct', 'Update metadata']);
});

promise('a refusal names no field of the API, and has its times in the ledger’s zone', async ({ visit }) => {
  const [{ at, send }, page] = [await newMarket('worded', { timeZone: 'Asia/Tokyo' }), await visit(open)];
  const user = plain(page);
  await read(page, `${at}/transactions/top-up`);
  await user.press('Refund');
  await user.fill('Reason', 'Leaves');
  await user.fill('Date', '2025-03-03');
  const early = await user.press('Review');
  await user.fill('Date', '');
  await send('PATCH', '/accounts/ada', { status: 'frozen' });
  const frozen = await user.press('Review');
  assert.match(early, /at 3 Mar 2025, 0?0:00:00 GMT\+9, on an earlier day/);
  has(frozen, 'is frozen', 'press ‘Unfreeze’');
  assert.doesNotMatch(early + frozen, /pastFreeze|--past|\dT\d/);
});
