// @ts-check
// Gives credit to a customer, permanently or with an expiry.

import { ask, path, Problem } from '../api.js';
import { field, h, InputError } from '../dom.js';
import { accountField } from '../fields.js';
import { dayAfter, readMoney, today, unit } from '../format.js';
import { accountsOf } from '../lookup.js';
import { CREDIT_ENDING, totalText, USUAL_GIVERS } from '../payment.js';
import { ruleOf } from './account.js';
import { expiryField, requireAmounts, submission } from './book.js';
import { balances, batch, preview, reviewOf, summary } from './preview.js';

// The chance that so many ids for each shard all miss one shard is below 1 in 20,000.
const TRIES_PER_SHARD = 10;
const UNSUITABLE = ['batch-apart', 'account-conflict', 'against-chart'];

/**
 * @param {Api.Ledger} books
 * @param {Api.Account} account
 * @param {string} id
 * @returns {Promise<Action>}
 */
export async function giveCredit(books, { id: credit, asset }, id) {
  const { name: ledger } = books;
  const [accounts, chart] = await Promise.all([accountsOf(ledger, USUAL_GIVERS), ask(path(ledger, 'chart'))]);
  const unopened = USUAL_GIVERS.map(one => ({ ...ruleOf(chart, one), id: one })).filter(one => one.normalSide === 'debit');
  const giver = [...accounts.values(), ...unopened].find(one => one.asset === asset && one.id !== credit);
  return {
    title: `Give credit to ${credit}`,
    fields: [
      field(`Amount, ${unit(asset)}`, { name: 'amount', inputmode: 'decimal', required: true }),
      field('Reason', { name: 'reason', required: true, pattern: '.*\\S.*' }),
      accountField(ledger, 'Paid by the account', { name: 'debit', value: giver?.id }),
      field('Give on (optional)', { name: 'postAt', type: 'date', min: dayAfter(today(), 1) }),
      expiryField('expiresAt'),
      h('p.quiet.small', 'With an expiry, the unspent part returns to the paying account when that day begins.'),
    ],
    review(values) {
      const { amount = '', reason, debit, postAt, expiresAt } = Object.fromEntries(values);
      const moves = [{ debit, credit, asset, amount: String(readMoney(amount, asset)), expiresAt }];
      requireAmounts(moves);
      const gift = { id: id + CREDIT_ENDING, moves, metadata: { reason }, ...postAt ? { pending: { postAt } } : { day: null } };
      return reviewOf(ledger, `Give ${totalText(moves)}`, submission(gift), gift)
        .catch(error => isApart(error) ? fromSameShard(books, gift) : Promise.reject(error));
    },
  };
}

/** @param {unknown} error */
const isApart = error => error instanceof Problem && error.is('against-grant') && /\bshard\b/.test(error.message);

/**
 * A grant and its giver must be on one shard. A cost account can have a subaccount there. Any other giver has funds, limits or a freeze,
 * which a subaccount would bypass.
 * @param {Api.Ledger} books
 * @param {Expected} gift
 * @returns {Promise<Review>}
 */
async function fromSameShard({ name: ledger, shards, together }, gift) {
  const [{ debit, credit, asset }] = gift.moves;
  const giver = (await accountsOf(ledger, [debit])).get(debit) ?? { ...ruleOf(await ask(path(ledger, 'chart')), debit), status: 'open' };
  const isPlainCost = giver.normalSide === 'debit' && giver.status === 'open' && !giver.debitLimits?.length;
  const isGrouped = Boolean(together) && debit.split(':').length >= Number(together);
  for (let number = 1; isPlainCost && !isGrouped && number <= TRIES_PER_SHARD * shards; number++) {
    const own = { ...gift, moves: [{ ...gift.moves[0], debit: `${debit}:${number}` }] };
    const review = await fromSubaccount(ledger, own, asset, debit);
    if (review) {
      return review;
    }
  }

  const example = together ? `, such as one whose id begins with ‘${credit.split(':').slice(0, together).join(':')}:’` : '';
  throw new InputError(`Credit that expires must come from an account on the shard of ${credit}, and ${debit} is on another. `
    + `Choose an account on that shard${example}, or leave the expiry empty.`);
}

/**
 * Null if the subaccount is on another shard, or if the chart or an existing account has other terms for its id.
 * @param {string} ledger
 * @param {Expected} gift
 * @param {string} asset
 * @param {string} parent
 * @returns {Promise<Review | null>}
 */
async function fromSubaccount(ledger, gift, asset, parent) {
  const [{ debit, credit }] = gift.moves;
  const write = batch(ledger, [{ open: { id: debit, asset, normalSide: 'debit' } }, submission(gift)]);
  const results = await preview(write)
    .catch(error => error instanceof Problem && UNSUITABLE.some(name => error.is(name)) ? null : Promise.reject(error));
  return results && {
    label: `Give ${totalText(gift.moves)}`, writes: [write], to: path(ledger, 'transactions', gift.id), expected: [gift],
    shown: [
      h('p', `Credit that expires must come from the shard of ${credit}. So the subaccount `, h('strong', debit),
        ` pays instead of ${parent}, and gets the unspent part back.`),
      summary(gift), await balances(ledger, gift.moves, results),
    ],
  };
}
