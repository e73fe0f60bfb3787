// Seeded walks of orders through the console's dialogs. The payer has grants, and a colleague acts between each review and its
// confirmation. After each step, the page's figures and actions must agree with the balances.

import assert from 'node:assert/strict';
import { has, longPromise, promise } from './harness.js';
import { move, openAround } from './shop.js';
import { plain } from './users.js';
import { newLedger, open, read, search } from './world.js';

const ENDS = ['finish', 'release'];
const OUT_OF_DATE = 'Your review was out of date';

/** The colleague's acts that make each dialog's review out of date. An erasure does so if the review shows metadata. */
const OVERTAKEN_BY = {
  Capture: ['capture'], Change: ['capture'], Void: ['capture'], Refund: ['capture', 'refund', 'correct'], Correct: ['refund', 'correct'],
};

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

/** Draws an item, but one that was not drawn before if there is any. */
function drawFresh(possible, drawn, random) {
  const fresh = possible.filter(one => !drawn.includes(one));
  const choices = fresh.length > 0 ? fresh : possible;
  drawn.push(choices[random(0, choices.length - 1)]);
  return drawn.at(-1);
}

/** An order of `buyer`, who has no other payments. It models the three sums, the grants' rest, and which transactions may be amended. */
class Order {
  charged = 0;
  refunded = 0;
  open = 100_00;
  newest = 'order';
  isCorrected = false;

  /** The sum of the refunds of charges, also of those that were undone. A correction cannot go below it. */
  everRefunded = 0;

  /** The refunds that can be undone, each with its amount. */
  undoable = new Map();
  knownRefunds = new Set();

  granted = 0;
  unspent = 0;

  constructor(ledger, shards, parties) {
    Object.assign(this, { shards, ...parties, at: `/ledgers/${ledger}` });
  }

  send(method, address, body) {
    return open.send(method, this.at + address, body);
  }

  on(id, method, ending = '', body = undefined) {
    return this.send(method, `/transactions/${encodeURIComponent(id)}${ending}`, body);
  }

  async transactions() {
    return (await this.send('GET', '/transactions?limit=1000')).transactions;
  }

  isCorrectable() {
    return this.open === 0 && this.charged > this.everRefunded;
  }

  async grant(cents) {
    const transfers = [{ ...move(this.giver, 'buyer', cents), expiresAt: '2099' }];
    await this.send('POST', '/transactions', { id: `grant-${this.granted}`, transfers });
    this.granted += cents;
    this.unspent += cents;
  }

  /** A charge draws from the grants first. A lower price returns at most its difference to them, and never draws. */
  async noteCharge(cents) {
    this.charged += cents;
    await (cents > 0 ? this.expectUnspent(Math.max(0, this.unspent - cents)) : this.expectUnspent(this.unspent, this.unspent - cents));
  }

  async noteRefund(cents) {
    this.refunded += cents;
    const all = await this.transactions();
    for (const { id, reverses, transfers: [{ amount }], grantChanges } of all.filter(one => one.reverses)) {
      if (!this.knownRefunds.has(id) && !/^synod:correction:|\/undo$/.test(id)) {
        this.knownRefunds.add(id);
        this.everRefunded += all.find(one => one.id === reverses).reverses === null ? Number(amount) : 0;

        // The ledger does not undo a return to a grant.
        if (!grantChanges) {
          this.undoable.set(id, Number(amount));
        }
      }
    }

    await this.expectUnspent(this.unspent, this.unspent + cents);
  }

  async expectUnspent(least, most = least) {
    const { grants = [] } = await this.send('GET', '/accounts/buyer');
    this.unspent = grants.reduce((sum, one) => sum + Number(one.left) + Number(one.reserved), 0);
    assert.ok(least <= this.unspent && this.unspent <= most, `The grants have ${this.unspent}, and not ${least} to ${most}.`);
  }

  async checkBalance() {
    const { balance, debitsPending } = await this.send('GET', '/accounts/buyer');
    assert.deepEqual([this.granted - Number(balance), Number(debitsPending)], [this.charged - this.refunded, this.open]);
  }
}

/** Acts on the order through the API. */
class Colleague {
  made = [];

  constructor(order, random) {
    Object.assign(this, { order, random });
  }

  /** Returns the name of the act. */
  async act() {
    const { order } = this;
    const name = drawFresh([
      'grant', 'erase', ...order.open > 1 ? ['capture'] : [], ...order.charged > order.everRefunded + 1 ? ['refund'] : [],
      ...order.isCorrectable() ? ['correct'] : [],
    ], this.made, this.random);
    await this[name](`colleague-${this.made.length}`);
    return name;
  }

  grant() {
    return this.order.grant(this.random(1, 3_00));
  }

  async erase() {
    for (const { id } of (await this.order.transactions()).filter(hasMetadata)) {
      await this.order.on(id, 'DELETE', '/metadata');
    }
  }

  async capture(id) {
    await this.order.on(this.order.newest, 'POST', '/post', { id, amounts: ['1'] });
    this.order.open -= 1;
    await this.order.noteCharge(1);
  }

  async refund(id) {
    const charge = (await this.order.transactions())
      .find(one => one.status === 'posted' && one.transfers[0].debit === 'buyer' && !one.reverses && !one.reversedBy);
    await this.order.on(charge.id, 'POST', '/reverse', { id, amounts: ['1'] });
    await this.order.noteRefund(1);
  }

  async correct() {
    const { order } = this;
    await order.on('order', 'POST', '/correct', { transfers: [move('buyer', order.seller, order.charged + 7)] });
    order.isCorrected = true;
    await order.noteCharge(7);
  }
}

const hasMetadata = ({ metadata }) => Object.keys(metadata ?? {}).length > 0;

/** Acts on the order through the console. */
class Agent {
  /** The dialogs whose review was out of date. */
  overtaken = [];

  constructor(page, order, random) {
    Object.assign(this, { page, order, random, user: plain(page), colleague: new Colleague(order, random) });
  }

  moves() {
    const { order } = this;
    return [
      ...order.open > 2_00 ? ['capture', 'change'] : [],
      ...order.open > 0 && order.charged > 0 ? ENDS : [],
      ...order.charged > order.refunded ? ['refund'] : [],
      ...order.undoable.size > 0 ? ['undo'] : [],
      ...order.isCorrectable() ? ['correct'] : [],
    ];
  }

  async capture() {
    const pick = () => this.random(50, this.order.open - 50);
    const cents = await this.act('Capture', pick, 'Capture %', () => this.user.tick('Keep the rest'));
    this.order.open -= cents;
    await this.order.noteCharge(cents);
  }

  async finish() {
    const cents = await this.act('Capture', () => this.random(1, this.order.open), 'Capture %');
    this.order.open = 0;
    await this.order.noteCharge(cents);
  }

  async change() {
    const pick = () => this.order.open + (this.order.open > 50_00 ? -1 : 1) * this.random(1, 30_00);
    this.order.open = await this.act('Change', pick, 'Reserve %');
    this.order.newest = this.shownId();
  }

  async release() {
    await this.go(this.order.newest);
    await this.user.press('Void');
    await this.confirm('Void', `Release ${euros(this.order.open)}`, () => `Release ${euros(this.order.open)}`);
    this.order.open = 0;
  }

  async refund() {
    const pick = () => this.upTo(this.order.charged - this.order.refunded);
    await this.order.noteRefund(await this.act('Refund', pick, 'Refund %', () => this.user.fill('Reason', 'Returned')));
  }

  async undo() {
    const { undoable } = this.order;
    const [id, most] = [...undoable][this.random(0, undoable.size - 1)];
    undoable.delete(id);
    const explain = () => this.user.fill('Reason', 'Bounced');
    const cents = await this.act('Undo this refund', () => this.upTo(most), 'Charge % again', explain, id);
    this.order.refunded -= cents;
  }

  async correct() {
    const { order } = this;
    const pick = () => {
      // Across shards, a correction can refund only one charge. One cent never needs more.
      const [old, least] = [order.charged, Math.max(order.everRefunded + 1, order.shards > 1 ? order.charged - 1 : 0)];
      return old > least && this.random(0, 1) === 0 ? this.random(least, old - 1) : old + this.random(1, 5_00);
    };
    const wanted = await this.act('Correct', pick, 'Correct to %');
    order.isCorrected = true;
    await order.noteCharge(wanted - order.charged);
  }

  upTo(most) {
    return this.random(0, 2) === 0 ? most : this.random(1, most);
  }

  /** Opens a dialog, types the buyer's amount, and confirms. Returns that amount, which is picked anew after an outdated review. */
  async act(button, pick, label, more, id = this.order.newest) {
    const amount = this.page.locator('dialog [inputmode=decimal]').first();
    let cents;
    const review = async () => {
      cents = pick();
      await amount.fill(decimal(cents));
      has(await this.user.press('Review'), label.replace('%', euros(cents)));
      return label.replace('%', euros(cents));
    };

    await this.go(id);
    await this.user.press(button);
    await more?.();
    await this.confirm(button, await review(), async () => {
      if (await this.user.button('Back').count() > 0) {
        await this.user.press('Back');
      }

      assert.equal(await amount.inputValue(), decimal(cents));
      return review();
    });
    return cents;
  }

  /** Lets the colleague act, and confirms. If that concerns the review, nothing may be booked until `reviewAgain` returns a new label. */
  async confirm(button, label, reviewAgain) {
    const copied = { Change: this.order.newest, Correct: 'order' }[button];
    const showsMetadata = copied !== undefined && hasMetadata(await this.order.on(copied, 'GET'));
    const act = await this.colleague.act();
    let shown = await this.user.confirm(label);
    if (OVERTAKEN_BY[button]?.includes(act) || (act === 'erase' && showsMetadata)) {
      has(shown, OUT_OF_DATE);
      this.overtaken.push(button);
      await this.order.checkBalance();
      const next = await reviewAgain();
      await this.colleague.grant();
      shown = await this.user.confirm(next);
    }

    has(shown, 'as you confirmed them');
  }

  async check(reference) {
    const { charged, refunded, open: reserved, newest, isCorrected, unspent } = this.order;
    const paid = charged - refunded;
    await this.order.checkBalance();
    await this.order.expectUnspent(unspent);

    await this.go(newest);
    const texts = selector => this.page.locator(selector).evaluateAll(all => all.map(one => one.innerText.replaceAll(/\s+/g, ' ')));
    assert.deepEqual(await texts('.figures > div'), [
      `Charged ${euros(charged)}`,
      ...refunded > 0 ? [`Refunded ${euros(refunded)}`] : [],
      ...reserved > 0 ? [`Still reserved ${euros(reserved)}`] : [],
    ]);
    assert.deepEqual(await texts('[aria-haspopup=dialog]'), [
      ...reserved > 0 ? ['Capture', 'Void', 'Change', 'Settle'] : [], ...paid > 0 ? ['Refund'] : [],
      ...this.order.isCorrectable() ? ['Correct'] : [], 'Update metadata',
    ]);

    const [[heading], [tag]] = [await texts('.big'), await texts('.big .tag')];
    const unrefunded = isCorrected ? 'corrected' : 'posted';
    const ended = refunded === 0 ? unrefunded : paid === 0 ? 'refunded' : 'refunded in part';
    assert.equal(tag, reserved > 0 ? 'pending' : ended);
    has(heading, euros(reserved || charged));

    if (paid > 0) {
      assert.match(await this.user.press('Refund'), new RegExp(`^Refund \\S+ [^,]+, up to ${euros(paid)}`));
      await this.user.press('Cancel');
    }

    if (reference && tag !== 'posted') {
      has(await search(this.page, newest), `${reference} ${tag} `);
      await this.page.keyboard.press('Escape');
    }
  }

  async go(id) {
    if (this.shownId() !== id) {
      await read(this.page, `${this.order.at}/transactions/${encodeURIComponent(id)}`);
    }
  }

  shownId() {
    return decodeURIComponent(this.page.url().split('/').at(-1));
  }
}

/** The seed also chooses the shards, the end, and whether the order has a reference. Returns the moves and the colleague's acts. */
async function walk(page, seed, steps) {
  const [name, reference, shards] = [`walk-${seed}`, seed % 2 === 0 ? `ORD-${seed}` : '', seed % 4 < 2 ? 1 : 4];
  const pay = await newLedger(name, { shards });
  await open.send('POST', `/ledgers/${name}/accounts`, { id: 'buyer', asset: 'EUR/2', overdraft: 'unlimited' });
  const [order, random] = [new Order(name, shards, await openAround(name, 'buyer')), randomOf(seed)];
  await order.grant(random(5_00, 40_00));
  await pay('order', '', { pending: {}, reference, metadata: { cart: '7' }, transfers: [move('buyer', order.seller, 100_00)] });

  const [agent, made, end] = [new Agent(page, order, random), [], ENDS[seed % 3 % 2]];
  while (made.length < steps && agent.moves().length > 0) {
    // The end of the reservation comes after half of the steps.
    const possible = agent.moves().filter(one => !ENDS.includes(one) || (one === end && (made.length >= steps / 2 || order.open <= 2_00)));
    try {
      await agent[drawFresh(possible, made, random)]();
      await agent.check(reference);
    } catch (cause) {
      const acts = agent.colleague.made.join(', ');
      throw new Error(`Seed ${seed}, after ${made.join(', ')}, with the colleague’s ${acts}: ${cause.message}`, { cause });
    }
  }

  return { made, acts: agent.colleague.made, overtaken: agent.overtaken };
}

promise('an order’s figures and actions agree with the balances after each step of a walk', async ({ visit }) => {
  const { made, acts, overtaken } = await walk(await visit(open), 2, 8);
  assert.deepEqual(new Set(made), new Set(['capture', 'change', 'finish', 'refund', 'undo', 'correct']));
  assert.deepEqual(new Set(acts), new Set(['grant', 'erase', 'capture', 'refund', 'correct']));
  assert.ok(overtaken.length > 0);
});

for (const seed of (process.env.SYNOD_WALK_SEEDS ?? '1,3,4,5,6,7,8').split(',').map(Number)) {
  longPromise(`a walk of an order with the seed ${seed}`, async ({ visit }) => void await walk(await visit(open), seed, 14));
}
