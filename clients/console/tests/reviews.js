// Reviews that others overtake before the user confirms them.

import assert from 'node:assert/strict';
import { has, promise } from './harness.js';
import { move, newShop } from './shop.js';
import { daytimeZone } from './synod.js';
import { plain } from './users.js';
import { open, read } from './world.js';

const ADA = 'customers:17';
const OUT_OF_DATE = 'Your review was out of date';

const capture = (shop, id, amount) => shop.send('POST', '/transactions/preorder/post', { id, amounts: [String(amount)] });

promise('a void that a capture has overtaken is reviewed again, or says how much it released', async ({ visit }) => {
  const [shop, page] = [await newShop('void-overtaken'), await visit(open)];
  const user = plain(page);
  await read(page, `${shop.at}/transactions/preorder`);
  await user.press('Void');
  await capture(shop, 'first', 20_00);
  has(await user.confirm('Release 60.00 EUR'), OUT_OF_DATE, 'Release 40.00 EUR');
  assert.equal((await shop.send('GET', '/transactions/preorder')).status, 'pending');

  await page.route('**/batches', route => capture(shop, 'second', 30_00).then(() => route.continue()), { times: 1 });
  const shown = await user.confirm('Release 40.00 EUR');
  has(shown, 'Only 10.00 EUR was released', 'You confirmed 40.00 EUR', 'Charged 50.00 EUR');
  assert.doesNotMatch(shown, /Done|as you confirmed them/);
});

promise('a capture, a refund and a correction that a colleague has overtaken book nothing', async ({ visit }) => {
  const [shop, page] = [await newShop('colleague'), await visit(open)];
  const user = plain(page);
  const refund = (of, id) => () => shop.send('POST', `/transactions/${of}/reverse`, { id, amounts: ['1000'] });
  for (const [id, button, fields, overtake, label, said] of [
    ['preorder', 'Capture', { 'up to': '10' }, () => capture(shop, 'parcel', 10_00), 'Capture 10.00 EUR', 'up to 50.00 EUR'],
    ['card', 'Refund', { 'up to': '10', Reason: 'Torn' }, refund('card', 'back'), 'Refund 10.00 EUR', 'up to 240.00 EUR'],
    ['invoice', 'Correct', { Amount: '54' }, refund('invoice', 'less'), 'Correct to 54.00 EUR', 'refunded or corrected meanwhile'],
  ]) {
    await read(page, `${shop.at}/transactions/${id}`);
    await user.press(button);
    for (const [name, text] of Object.entries(fields)) {
      await user.fill(name, text);
    }

    await user.press('Review');
    await overtake();
    const before = await shop.balance('sales:books');
    has(await user.confirm(label), 'Nothing was changed', said);
    assert.equal(await shop.balance('sales:books'), before);
  }
});

promise('Adjust reviews the present use, and shows it again if it has changed', async ({ visit }) => {
  const [shop, page] = [await newShop('adjusted', { timeZone: daytimeZone() }), await visit(open)];
  const user = plain(page);
  const spend = (id, amount) => shop.send('POST', '/transactions', { id, transfers: [move(ADA, 'sales:books', amount)] });
  const used = async () => (await shop.send('GET', `/accounts/${ADA}`)).debitLimits[0].used;
  await shop.send('PATCH', `/accounts/${ADA}`, { debitLimits: [{ per: 'day', amount: '2000' }, { per: 'week', amount: '2100' }] });
  await spend('map', 1_00);
  await read(page, `${shop.at}/accounts/${ADA}`);
  await spend('atlas', 8_00);
  await user.button('Adjust').first().click();
  await user.tick('Reset the used amount');
  has(await user.press('Review'), 'Used 9.00 EUR 0.00 EUR', 'Left 11.00 EUR 20.00 EUR', 'The weekly limit leaves only 12.00 EUR');

  await spend('globe', 2_00);
  has(await user.confirm('Adjust this day'), OUT_OF_DATE, 'Used 11.00 EUR 0.00 EUR');
  assert.equal(await used(), '1100');
  has(await user.confirm('Adjust this day'), 'Done');
  assert.equal(await used(), '0');

  await user.button('Adjust').first().click();
  await user.tick('Reset the used amount');
  has(await user.press('Review'), 'the used amount is 0 already');
});

promise('a freeze outlasts a new name and voids reservations, and a capture names the freeze', async ({ visit }) => {
  const [shop, page, other] = [await newShop('held'), await visit(open), await visit(open)];
  const [user, colleague] = [plain(page), plain(other)];
  await read(other, `${shop.at}/transactions/preorder`);
  await colleague.press('Capture');
  assert.doesNotMatch(await colleague.press('Review'), /frozen/);

  await read(page, `${shop.at}/accounts/${ADA}`);
  await shop.send('PATCH', `/accounts/${ADA}`, { metadata: { name: 'Ada King' } });
  has(await user.press('Freeze'), '1 reservation of 60.00 EUR can be captured despite the freeze', 'Also void 1 reservation');
  await user.press('Review');
  has(await user.confirm(`Freeze ${ADA}`), 'Done', 'Ada King', 'can be captured despite the freeze');
  has(await colleague.confirm('Capture 60.00 EUR'), OUT_OF_DATE, `${ADA} is frozen`, 'despite the freeze');

  await user.press('Void reservations');
  assert.doesNotMatch(await user.confirm('Void 1 payment'), /despite the freeze/);
  has(await colleague.confirm('Capture 60.00 EUR'), 'no longer pending');
  assert.equal(await shop.balance(ADA), '8481');
});
