// @ts-check
// Actions on what is left of a transaction: refund a payment, and capture or void a reservation.

import { ask, path } from '../api.js';
import { field, h } from '../dom.js';
import { checkbox, dateField } from '../fields.js';
import { moneyText } from '../format.js';
import { transactionsOf } from '../lookup.js';
import { lapsesOf, movesOf, paidBy, payersOf, refundedText, reversed, totalText } from '../payment.js';
import { areLimited, passedNote, pastLimitsBox } from './past-limits.js';
import { balances, batch, preview, reviewOf, summary, unlessApart } from './preview.js';
import { shares } from './shares.js';

/**
 * @param {Page} page
 * @param {Api.Transaction[]} originals The page's transaction, its captures and its undone refunds. Each gets its own reversal.
 * @param {import('./reversals.js').Wording} wording
 * @param {string} id
 * @returns {Promise<Action>}
 */
export async function reverse({ ledger: { name: ledger }, id: payment, rights }, originals, { verb, confirm, loses }, id) {
  const [paid, isWhole] = [originals.flatMap(movesOf), originals.length === 1 && originals[0].id === payment];
  const owners = originals.flatMap(original => movesOf(original).map(() => original.id));
  const left = (await Promise.all(originals.map(original => unrefunded(ledger, original)))).flat();
  const amounts = shares(paid, left, loses ? 'Return to' : 'Refund to',
    one => `${isWhole ? 'From' : `${owners[left.indexOf(one)]}: from`} ${one.credit} back to ${one.debit}`);
  const isLimited = await areLimited(ledger, paid.map(one => one.credit));
  return {
    title: `${verb} ${payment}`,
    fields: [
      amounts.fields, field('Reason', { name: 'reason', required: true, pattern: '.*\\S.*' }), dateField(),
      rights.passesOverdrafts && checkbox('Go past overdrafts, as for a chargeback', 'pastOverdraft'),
      checkbox('Go past a freeze', 'pastFreeze'), isLimited && pastLimitsBox(),
    ],
    async review(values) {
      const [parts, day, metadata] = [amounts.read(values), values.get('date'), { reason: values.get('reason') ?? '' }];
      const [pastOverdraft, moves] = [values.has('pastOverdraft'), reversed(parts)];
      const freeze = values.has('pastFreeze') ? { pastFreeze: true } : {};
      const limits = values.has('pastLimits') ? { pastLimits: true } : {};
      const refunds = [...Map.groupBy(parts, (_, i) => owners[i])].map(([transaction, own], i) => {
        // Lists tell other reversals from refunds by the ending.
        const common = { id: (isWhole ? id : `${id}/${i + 1}`) + (loses ? '/undo' : ''), metadata, pastOverdraft };
        return {
          item: { reverse: { ...common, ...freeze, ...limits, transaction, amounts: own.map(one => one.amount), effectiveAt: day } },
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

/** @param {Api.Transaction} reservation A pending refund collects no money. */
export const captureVerb = ({ reverses }) => reverses === null ? 'Capture' : 'Post';

/**
 * @param {string} ledger
 * @param {Api.Transaction} reservation
 * @param {string} id
 * @returns {Promise<Action>}
 */
export async function capture(ledger, reservation, id) {
  const [left, verb] = [await stillReserved(ledger, reservation), captureVerb(reservation)];
  const amounts = shares(movesOf(reservation), left, `${verb} from`, one => `From ${one.debit} to ${one.credit}`);
  return {
    title: `${verb} ${reservation.id}`,
    fields: [amounts.fields, reservation.reverses === null && checkbox('Keep the rest pending', 'keep'), dateField()],
    async review(values) {
      const [moves, day, keeps] = [amounts.read(values), values.get('date'), values.has('keep')];
      const post = { transaction: reservation.id, ...keeps && { id }, amounts: moves.map(one => one.amount), effectiveAt: day };
      const review = await reviewOf(ledger, `${verb} ${totalText(moves)}`, { post },
        { moves, day, ...keeps ? { id, partOf: reservation.id } : { id: reservation.id } });
      const hasRest = moves.some((one, i) => one.amount !== left[i].amount);
      return { ...review, shown: [hasRest && h('p', keeps ? 'The rest stays pending.' : 'The rest is released.'), review.shown] };
    },
  };
}

/**
 * @param {string} ledger
 * @param {Api.Transaction} reservation
 * @returns {Action}
 */
export const release = (ledger, reservation) => ({
  title: `Void ${reservation.id}`,
  async review() {
    const [{ id }, moves] = [reservation, await stillReserved(ledger, reservation)];
    return reviewOf(ledger, `Release ${totalText(moves)}`, { void: { transaction: id } }, { id, moves, isVoided: true });
  },
});

/**
 * Each transfer with the amount that no refund has taken.
 * @param {string} ledger
 * @param {Api.Transaction} original
 */
export async function unrefunded(ledger, original) {
  const left = movesOf(original);
  for (const earlier of (await transactionsOf(ledger, original.reversals)).values()) {
    const places = await placesOf(ledger, earlier, left);
    movesOf(earlier).forEach((one, i) => left[places[i]].amount = String(BigInt(left[places[i]].amount) - BigInt(one.amount)));
  }

  return left;
}

/**
 * The original's transfer for each of a refund's. If several have the same accounts, only the refund's entry tells them apart.
 * @param {string} ledger
 * @param {Api.Transaction} refunded
 * @param {Move[]} original
 */
async function placesOf(ledger, { transfers, shard, height, index }, original) {
  const all = [...original.keys()];
  const fitting = transfers.flatMap(one => all.filter(i => original[i].debit === one.credit && original[i].credit === one.debit));
  if (fitting.length === transfers.length) {
    return fitting;
  }

  /** @type {Api.Schemas['Block']} */
  const { entries } = await ask(path(ledger, 'shards', shard, 'blocks', height));
  const amounts = entries.find(entry => entry.index === index)?.refund?.now;
  return all.filter(i => amounts?.[i] !== '0');
}

/**
 * A reservation is read with its first amounts. A preview of posting it has those that earlier captures have left.
 * @param {string} ledger
 * @param {Api.Transaction} reservation
 */
export async function stillReserved(ledger, reservation) {
  const [{ transfers }] = await preview(batch(ledger, [{ post: { transaction: reservation.id } }]));
  return transfers ? movesOf({ ...reservation, transfers }) : Promise.reject(new Error('The pending transaction has already been posted.'));
}
