// Seeded walks of orders through the console's dialogs. After each step, the page's figures and actions must agree with the balances.

import assert from 'node:assert/strict';
import { has, longPromise, promise } from './harness.js';
import { move } from './shop.js';
import { plain } from './users.js';
import { newLedger, open, read, search } from './world.js';

const STEPS = 12;
const ENDS = ['finish', 'release'];
const decimal = cents => (cents / 100).toFixed(2);
const euros = cents => `${decimal(cents)} EUR`;

/** Returns a function that draws a whole number from `least` to `most`. */
function randomOf(seed) {
  let state = BigInt(seed);
  return (least, most) => {
    state = BigInt.asUintN(64, state * 6364136223846793005n + 1442695040888963407n);
    return least + Number((state >> 33n) % BigInt(most - least + 1));
  };
}

/** An order of `buyer`, who has no other payments. It models only the three sums, and which transactions may be amended. */
class Order {
  charged = 0;
  refunded = 0;
  open = 100_00;
  newest = 'order';

  isCorrected = false;

  /** The sum of the refunds of charges, also of those that were undone. A correction cannot go below it. */
  everRefunded = 0;

  /** The refunds that were not undone, each with its amount. */
  undoable = new Map();

  constructor(page, ledger, shards, random) {
    Object.assign(this, { page, shards, random, user: plain(page), at: `/ledgers/${ledger}` });
  }

  moves() {
    return [
      ...this.open > 1_00 ? ['capture', 'change'] : [],
      ...this.open > 0 && this.charged > 0 ? ['finish', 'release'] : [],
      ...this.charged > this.refunded ? ['refund'] : [],
      ...this.undoable.size > 0 ? ['undo'] : [],
      ...this.isCorrectable() ? ['correct'] : [],
    ];
  }

  async capture() {
    const cents = this.random(50, this.open - 50);
    await this.act(this.newest, 'Capture', cents, `Capture ${euros(cents)}`, () => this.user.tick('Keep the rest'));
    this.charged += cents;
    this.open -= cents;
  }

  async finish() {
    const cents = this.random(50, this.open);
    await this.act(this.newest, 'Capture', cents, `Capture ${euros(cents)}`);
    this.charged += cents;
    this.open = 0;
  }

  async change() {
    this.open = this.random(20_00, 90_00);
    await this.act(this.newest, 'Change', this.open, `Reserve ${euros(this.open)}`);
    this.newest = this.shownId();
  }

  async release() {
    await this.go(this.newest);
    await this.user.press('Void');
    has(await this.user.confirm(`Release ${euros(this.open)}`), 'as you confirmed them');
    this.open = 0;
  }

  async refund() {
    const most = this.charged - this.refunded;
    const cents = this.random(0, 2) === 0 ? most : this.random(1, most);
    const before = await this.reversals();
    await this.act(this.newest, 'Refund', cents, `Refund ${euros(cents)}`, () => this.user.fill('Reason', 'Returned'));
    for (const one of (await this.reversals()).filter(({ id }) => !before.some(old => old.id === id))) {
      this.undoable.set(one.id, Number(one.transfers[0].amount));
      const isOfCharge = (await open.send('GET', `${this.at}/transactions/${encodeURIComponent(one.reverses)}`)).reverses === null;
      this.everRefunded += isOfCharge ? Number(one.transfers[0].amount) : 0;
    }

    this.refunded += cents;
  }

  async undo() {
    const [id, most] = this.take(this.undoable);
    const cents = this.random(0, 1) === 0 ? most : this.random(1, most);
    await this.act(id, 'Undo this refund', cents, `Charge ${euros(cents)} again`, () => this.user.fill('Reason', 'Bounced'));
    this.refunded -= cents;
  }

  isCorrectable() {
    return this.open === 0 && this.charged > this.everRefunded;
  }

  async correct() {
    // Across shards, a correction can refund only one charge. One cent never needs more.
    const [old, least] = [this.charged, Math.max(this.everRefunded + 1, this.shards > 1 ? this.charged - 1 : 0)];
    const wanted = old > least && this.random(0, 1) === 0 ? this.random(least, old - 1) : old + this.random(1, 5_00);
    await this.act(this.newest, 'Correct', wanted, `Correct to ${euros(wanted)}`);
    this.charged = wanted;
    this.isCorrected = true;
  }

  async check(reference) {
    const { debitsPosted, creditsPosted, debitsPending } = await open.send('GET', `${this.at}/accounts/buyer`);
    const paid = Number(debitsPosted) - Number(creditsPosted);
    assert.deepEqual([paid, Number(debitsPending)], [this.charged - this.refunded, this.open]);

    await this.go(this.newest);
    const texts = selector => this.page.locator(selector).evaluateAll(all => all.map(one => one.innerText.replaceAll(/\s+/g, ' ')));
    assert.deepEqual(await texts('.figures > div'), [
      `Charged ${euros(this.charged)}`,
      ...this.refunded > 0 ? [`Refunded ${euros(this.refunded)}`] : [],
      ...this.open > 0 ? [`Still reserved ${euros(this.open)}`] : [],
    ]);
    assert.deepEqual(await texts('[aria-haspopup=dialog]'), [
      ...this.open > 0 ? ['Capture', 'Void', 'Change', 'Settle'] : [], ...paid > 0 ? ['Refund'] : [],
      ...this.isCorrectable() ? ['Correct'] : [], 'Update metadata',
    ]);

    const [[heading], [tag]] = [await texts('.big'), await texts('.big .tag')];
    const unrefunded = this.isCorrected ? 'corrected' : 'posted';
    const ended = this.refunded === 0 ? unrefunded : paid === 0 ? 'refunded' : 'refunded in part';
    assert.equal(tag, this.open > 0 ? 'pending' : ended);
    has(heading, euros(this.open || this.charged));

    if (paid > 0) {
      assert.match(await this.user.press('Refund'), new RegExp(`^Refund \\S+ [^,]+, up to ${euros(paid)}`));
      await this.user.press('Cancel');
    }

    if (reference && tag !== 'posted') {
      has(await search(this.page, this.newest), `${reference} ${tag} `);
      await this.page.keyboard.press('Escape');
    }
  }

  /** Opens a dialog, types the buyer's amount, and confirms. */
  async act(id, button, cents, label, more) {
    await this.go(id);
    await this.user.press(button);
    await this.page.locator('dialog [inputmode=decimal]').first().fill(decimal(cents));
    await more?.();
    has(await this.user.press('Review'), label);
    has(await this.user.confirm(label), 'as you confirmed them');
  }

  async go(id) {
    if (this.shownId() !== id) {
      await read(this.page, `${this.at}/transactions/${encodeURIComponent(id)}`);
    }
  }

  shownId() {
    return decodeURIComponent(this.page.url().split('/').at(-1));
  }

  async reversals() {
    return (await open.send('GET', `${this.at}/transactions?limit=1000`)).transactions.filter(one => one.reverses);
  }

  take(all) {
    const chosen = [...all][this.random(0, all.size - 1)];
    all.delete(chosen[0]);
    return chosen;
  }
}

/** The seed also chooses the shards, the end, and whether the order has a reference. Returns the moves that it made. */
async function walk(page, seed) {
  const [name, reference, shards] = [`walk-${seed}`, seed % 2 === 0 ? `ORD-${seed}` : '', seed % 4 < 2 ? 1 : 4];
  const pay = await newLedger(name, { shards });
  await open.send('POST', `/ledgers/${name}/accounts`, ['buyer', 'seller'].map(id => ({ id, asset: 'EUR/2', overdraft: 'unlimited' })));
  await pay('order', '', { pending: {}, reference, transfers: [move('buyer', 'seller', 100_00)] });

  const [order, made, end] = [new Order(page, name, shards, randomOf(seed)), [], ENDS[seed % 3 % 2]];
  while (made.length < STEPS) {
    // A move that the walk has not made yet comes first, and an end of the reservation last.
    const possible = order.moves().filter(one => !ENDS.includes(one) || (made.length > 5 && one === end));
    const fresh = possible.filter(one => !made.includes(one));
    const choices = fresh.length > 0 ? fresh : possible;
    made.push(choices[order.random(0, choices.length - 1)]);
    try {
      await order[made.at(-1)]();
      await order.check(reference);
    } catch (cause) {
      throw new Error(`Seed ${seed}, after ${made.join(', ')}: ${cause.message}`, { cause });
    }
  }

  return made;
}

promise('an order’s figures and actions agree with the balances after each step of a walk', async ({ visit }) => {
  const made = await walk(await visit(open), 1);
  assert.deepEqual(new Set(made), new Set(['capture', 'change', 'release', 'refund', 'undo', 'correct']));
});

for (const seed of (process.env.SYNOD_WALK_SEEDS ?? '2,3,4,5,6,7,8').split(',').map(Number)) {
  longPromise(`a walk of an order with the seed ${seed}`, async ({ visit }) => void await walk(await visit(open), seed));
}
