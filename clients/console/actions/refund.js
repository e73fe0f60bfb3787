// @ts-check
// Reverses all or part of a payment, with one reversal for each of its charges.

import { path } from '../api.js';
import { field, h, InputError, put } from '../dom.js';
import { checkbox, dateField } from '../fields.js';
import { figuresOf, isUndoing, movesMoney, scopeOf } from '../figures.js';
import { moneyText } from '../format.js';
import { readHistory, readTransaction, replacementsOf } from '../history.js';
import { accountsOf } from '../lookup.js';
import { lapsesOf, paidBy, payersOf, refundedText, reversed, totalText } from '../payment.js';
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
  const { originals, notes, warnings } = await readOriginals(page);
  /** @param {boolean} isPastOverdraft */
  const amountsFor = isPastOverdraft => amountsOf(originals, payment, loses ? 'Return to' : 'Refund to', isPastOverdraft);
  const amounts = h('div.stack', amountsFor(false).fields);
  const chargeback = checkbox('Go past overdrafts, as for a chargeback', 'pastOverdraft');
  if (originals.some(hasSpentGrant)) {
    chargeback.addEventListener('input', () => put(amounts, amountsFor(chargeback.querySelector(':checked') !== null).fields));
  }

  const isLimited = await areLimited(ledger, originals.flatMap(one => one.paid).map(one => one.credit));
  return {
    title: `${verb} ${payment}`,
    fields: [
      notes, amounts, field('Reason', { name: 'reason', required: true, pattern: '.*\\S.*' }), dateField(),
      rights.passesOverdrafts && chargeback, checkbox('Go past a freeze', 'pastFreeze'), isLimited && pastLimitsBox(),
    ],
    async review(values) {
      const parts = amountsFor(values.has('pastOverdraft')).read(values);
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
        writes, to: path(ledger, 'transactions', payment), expected: refunds.map(one => one.expected),
        inPart: 'Only some of the captures were refunded. The timeline shows which.',
        shown: [
          loses ? payersOf(moves).map(one => lead(one, loses, one.net, '.'))
            : returned.map(one => lead(one, 'gets', one.net - paidBy([one], lapses), ' back.')),
          warnings,
          pastOverdraft && h('p', 'No overdraft or debit limit is checked, so an account may go into debt.'),
          freeze.pastFreeze && h('p', 'A frozen account pays too, and stays frozen.'),
          limits.pastLimits ? passedNote() : isLimited && await countedNote(ledger, moves),
          writes.length > 1 && h('p', 'The captures are refunded one by one, since they span several shards.'),
          summary({ id, moves, day, metadata }), await balances(ledger, moves, results, lapses),
        ],
      };
    },
  };
}

/**
 * The transactions to reverse, with notes for the form and warnings for the review.
 * @param {Page} page
 */
async function readOriginals(page) {
  const { name: ledger } = page.ledger;
  const shown = await readTransaction(ledger, page.id);
  const history = await readHistory(ledger, shown);
  const scope = scopeOf(history, shown);
  const originals = await readRefundables(page, scope);
  if (originals.length === 0) {
    throw Object.assign(new Error('All of it was reversed, or has expired.'), { title: 'Nothing is left to reverse' });
  }

  const { charged, refunded, word } = figuresOf(scope);
  const replacements = isUndoing(history, shown) ? await replacementsOf(ledger, [shown.id]) : [];
  return {
    originals,
    notes: movesMoney(refunded) && h('p', h('strong', refundedText(charged, refunded)), ` is ${word} already.`),
    warnings: replacements.map(({ id }) => h('div.note.warning', h('strong', 'The payer will pay both'),
      h('p', `This charges ${shown.reverses} again, and its replacement ${id} stays posted.`))),
  };
}

/** @type {(ledger: string, moves: Move[]) => Promise<Child>} */
async function countedNote(ledger, moves) {
  const payers = await accountsOf(ledger, payersOf(moves).map(one => one.account));
  const limited = [...payers.values()].filter(one => one.debitLimits?.length).map(one => one.id);
  return limited.length > 0
    && h('p', `This counts against the debit limits of ${limited.join(', ')}. To avoid that, tick ‘Do not count against debit limits’.`);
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
 * @returns {{fields: Child, read: (values: URLSearchParams) => Move[]}}
 */
function amountsOf(originals, payment, title, isPastOverdraft) {
  const [owners, left] = [ownersOf(originals), originals.flatMap(one => isPastOverdraft ? one.pastOverdraft : one.left)];
  const isOwn = owners.every(id => id === payment);
  if (left.every(one => one.amount === '0')) {
    const text = 'All of this credit is spent. To charge it all the same, tick ‘Go past overdrafts’.';
    return {
      fields: h('p', text),
      read() {
        throw new InputError(text);
      },
    };
  }

  const amounts = shares(originals.flatMap(one => one.paid), left, title, i => ({
    name: `amount${i - owners.indexOf(owners[i])} of ${owners[i]}`,
    text: `${isOwn ? 'From' : `${owners[i]}: from`} ${left[i].credit} back to ${left[i].debit}`,
  }));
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
