// @ts-check
// Reverses all or part of a payment, with one reversal for each of its charges.

import { path } from '../api.js';
import { field, h } from '../dom.js';
import { checkbox, dateField } from '../fields.js';
import { scopeOf } from '../figures.js';
import { moneyText } from '../format.js';
import { readHistory, readTransaction } from '../history.js';
import { lapsesOf, paidBy, payersOf, refundedText, reversed, totalText } from '../payment.js';
import { currentFields } from './current.js';
import { areLimited, passedNote, pastLimitsBox } from './past-limits.js';
import { balances, batch, preview, summary, unlessApart } from './preview.js';
import { readRefundables } from './refundable.js';
import { shares } from './shares.js';

/** @import { Refundable } from './refundable.js' */

/**
 * @param {Page} page
 * @param {import('./reversals.js').Wording} wording
 * @param {string} id
 * @returns {Promise<Action>}
 */
export async function reverse(page, { verb, confirm, loses }, id) {
  const { ledger: { name: ledger }, id: payment, rights } = page;
  const chargeback = checkbox('Go past overdrafts, as for a chargeback', 'pastOverdraft');
  const amounts = await currentFields(() => readOriginals(page),
    originals => amountsOf(originals, payment, loses ? 'Return to' : 'Refund to', chargeback.querySelector(':checked') !== null),
    () => ({ title: 'The payment has changed', detail: 'Another amount is left of it now.' }));
  if (amounts.first.some(hasSpentGrant)) {
    chargeback.addEventListener('change', amounts.redraw);
  }

  const isLimited = await areLimited(ledger, amounts.first.flatMap(one => one.paid).map(one => one.credit));
  return {
    title: `${verb} ${payment}`,
    fields: [
      amounts.fields, field('Reason', { name: 'reason', required: true, pattern: '.*\\S.*' }), dateField(),
      rights.passesOverdrafts && chargeback, checkbox('Go past a freeze', 'pastFreeze'), isLimited && pastLimitsBox(),
    ],
    async review(values) {
      const { facts: originals, typed: parts, isCurrent } = await amounts.read(values);
      const [paid, owners] = [originals.flatMap(one => one.paid), ownersOf(originals)];
      const [day, metadata] = [values.get('date'), { reason: values.get('reason') ?? '' }];
      const [pastOverdraft, moves] = [values.has('pastOverdraft'), reversed(parts)];
      const freeze = values.has('pastFreeze') ? { pastFreeze: true } : {};
      const limits = values.has('pastLimits') ? { pastLimits: true } : {};
      const refunds = [...Map.groupBy(parts, (_, i) => owners[i])].map(([transaction, own], i) => {
        // Lists tell other reversals from refunds by the ending.
        const common = { id: (originals.length === 1 ? id : `${id}/${i + 1}`) + (loses ? '/undo' : ''), metadata, pastOverdraft };
        const request = { transaction, amounts: own.map(one => one.amount), effectiveAt: day ?? undefined };
        return {
          item: { reverse: { ...common, ...freeze, ...limits, ...request } },
          expected: { ...common, moves: reversed(own), day, reverses: transaction },
        };
      }).filter(one => one.expected.moves.length > 0);
      const { writes, results, lapses } = await previewAll(ledger, refunds.map(one => one.item));
      const returned = payersOf(paid).map(payer => ({ ...payer, net: paidBy([payer], parts) }));
      return {
        label: confirm(returned.some(one => one.net > 0n) ? refundedText(paid, moves) : totalText(moves)),
        writes, to: path(ledger, 'transactions', payment), expected: refunds.map(one => one.expected), isCurrent,
        inPart: 'Only some of the captures were refunded. The timeline shows which.',
        shown: [
          loses ? payersOf(moves).map(one => lead(one, loses, one.net, '.'))
            : returned.map(one => lead(one, 'gets', one.net - paidBy([one], lapses), ' back.')),
          pastOverdraft && h('p', 'No overdraft or debit limit is checked, so an account may go into debt.'),
          freeze.pastFreeze && h('p', 'A frozen account pays too, and stays frozen.'),
          limits.pastLimits && passedNote(),
          writes.length > 1 && h('p', 'The captures are refunded one by one, since they span several shards.'),
          summary({ id, moves, day, metadata }), await balances(ledger, moves, results, lapses),
        ],
      };
    },
  };
}

/** @param {Page} page Its signal is not used, since the dialog outlasts the page when it shows a review again. */
async function readOriginals(page) {
  const shown = await readTransaction(page.ledger.name, page.id);
  const originals = await readRefundables(page, scopeOf(await readHistory(page.ledger.name, shown), shown));
  if (originals.length === 0) {
    throw Object.assign(new Error('Nothing was changed. Reload the page.'), { title: 'Nothing is left to reverse' });
  }

  return originals;
}

/** @param {Refundable[]} originals The transaction of each of their transfers. */
const ownersOf = originals => originals.flatMap(one => one.paid.map(() => one.id));

/** @param {Refundable} original */
const hasSpentGrant = ({ left, pastOverdraft }) => left.some((one, i) => one.amount !== pastOverdraft[i].amount);

/**
 * @param {Refundable[]} originals
 * @param {string} payment
 * @param {string} title
 * @param {boolean} isPastOverdraft
 */
function amountsOf(originals, payment, title, isPastOverdraft) {
  const [owners, left] = [ownersOf(originals), originals.flatMap(one => isPastOverdraft ? one.pastOverdraft : one.left)];
  const isOwn = owners.every(id => id === payment);
  const amounts = shares(originals.flatMap(one => one.paid), left, title,
    one => `${isOwn ? 'From' : `${owners[left.indexOf(one)]}: from`} ${one.credit} back to ${one.debit}`);
  const note = !isPastOverdraft && originals.some(hasSpentGrant)
    && h('p', 'Only the unspent credit is offered. To charge the spent part too, tick ‘Go past overdrafts’.');
  return { ...amounts, fields: [note, amounts.fields] };
}

/** @type {(party: {account: string, asset: string}, verb: string, minor: bigint, end: string) => Child} */
const lead = ({ account, asset }, verb, minor, end) => h('p.lead', `${account} ${verb} `, h('strong', moneyText(minor, asset)), end);

/**
 * One atomic request, or across shards one for each item. The balances of separate previews do not add up, so they are left out.
 * @param {string} ledger
 * @param {object[]} items
 */
async function previewAll(ledger, items) {
  const results = await preview(batch(ledger, items)).catch(unlessApart);
  const writes = results ? [batch(ledger, items)] : items.map(item => batch(ledger, [item]));
  return { writes, results: results ?? [], lapses: lapsesOf(results ?? (await Promise.all(writes.map(preview))).flat()) };
}
