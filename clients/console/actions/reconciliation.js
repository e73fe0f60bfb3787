// @ts-check
// The saving of a reconciliation: the requests that the service proposes, and their review.

import { path } from '../api.js';
import { warning } from '../bank-file.js';
import { fact, h, InputError } from '../dom.js';
import { amount, count, counted, date, dayOf, period } from '../format.js';
import { transactionsOf } from '../lookup.js';
import { movesOf } from '../payment.js';
import { TOO_LARGE, withMapping } from '../remembered.js';
import { table } from '../table.js';
import { COUNTING, passing } from './past-limits.js';
import { batch, preview, transfers, unlessApart } from './preview.js';

const MOST_PREVIEWED = 1_000;

/** @typedef {Omit<Write, 'body'> & {body: any}} Proposed A request that the service proposes. */

/**
 * What a save rests on: its requests, and the postings that it would duplicate. Other postings may come and go.
 * @param {Api.Reconciliation} result
 */
export const basisOf = result => JSON.stringify([result.writes, duplicatesOf(result).map(one => one.id)]);

/** @param {Api.Reconciliation} result */
function duplicatesOf({ matches, openPostings }) {
  const booked = new Set(matches.filter(one => one.rule === 'booked').flatMap(one => one.lines).map(one => one.line));
  return openPostings.filter(one => booked.has(one.bookedTwiceWith ?? 0));
}

/**
 * @param {string} ledger
 * @param {Api.Reconciliation} result
 * @param {object} page
 * @param {Child} page.summary The way from the books' balance to the bank's.
 * @param {number} page.ticked How many items are selected, without a choice.
 * @param {URLSearchParams} page.answers Those from which the mapping was made.
 * @param {() => Promise<true>} page.requireCurrent It rejects if the books no longer give this result.
 * @returns {Action}
 */
export function saving(ledger, result, { summary, ticked, answers, requireCurrent }) {
  const { statement } = result;
  if (!statement || result.writes.length === 0) {
    throw new InputError(statement ? 'With your changes, there is nothing to save.' : 'Answer the questions on the page first.');
  }

  // The first request changes the account, so that the ledger refuses the second of two saves at one instant.
  const [guard, ...writes] = result.writes
    .map(one => ({ method: one.method, address: one.path.slice('/v1'.length), body: Object(one.body) }));
  if ([guard, ...writes].some(({ address }) => !new URL(address, location.origin).pathname.startsWith(`${path(ledger)}/`))) {
    throw new Error('The service proposed a change outside this ledger. Nothing was saved.');
  }

  const [opened, booked, reversed] = ['/accounts', '/transactions', '/reverse']
    .map(ending => writes.filter(one => one.method === 'POST' && one.address.endsWith(ending)));
  const counts = {
    'Metadata updates': writes.filter(one => one.method === 'PATCH'), 'Lines and fees to book': booked, 'Bookings to reverse': reversed,
    'Accounts to open': opened,
  };
  return {
    title: `Save the reconciliation of ${statement.account}`,
    async review() {
      await requireCurrent();
      const originals = [...(await transactionsOf(ledger, reversed.map(originalOf))).values()];
      const { flag, note } = await passingOf(ledger, booked, originals);
      /** @type {(write: Proposed) => Proposed} */
      const flagged = write => booked.includes(write) || reversed.includes(write) ? { ...write, body: { ...write.body, ...flag } } : write;
      const items = [...opened.map(one => ({ open: one.body })), ...itemsOf(booked.map(flagged), reversed.map(flagged))];
      if (items.length > 0) {
        await preview(batch(ledger, items.slice(0, MOST_PREVIEWED))).catch(unlessApart);
      }

      const metadata = await withMapping(guard.body.metadata, result.mapping, answers);
      const first = metadata === null ? guard : { ...guard, body: { ...guard.body, metadata } };
      return {
        label: `Save ${counted(writes.length, 'change')}`, writes: [first, ...writes.map(flagged)],
        inPart: 'Only some changes were saved. Save again to finish.',
        shown: [
          ticked > 0 && warning(`This does not save your selection of ${counted(ticked, 'item')}. Cancel, and press its button first.`),
          warning(duplicatesOf(result).map(one => `Line ${one.bookedTwiceWith} may be in the books already, as ${one.id}.`).join(' ')),
          metadata === null && warning(TOO_LARGE),
          note,
          summary,
          h('dl.facts.large', Object.entries(counts).map(([name, { length }]) => length > 0 && fact(name, count(length)))),
          booked.length > 0 && transfers(booked.flatMap(one => one.body.transfers).map(one => ({ ...one, asset: statement.asset }))),
          substituteDate(booked, reversed, originals),
          opened.length > 0 && h('p', 'New accounts: ', opened.map(one => one.body.id).join(', ')),
          originals.length > 0 && reversals(originals),
        ],
      };
    },
  };
}

/** @type {(booked: Proposed[], reversed: Proposed[], originals: Api.Transaction[]) => Child} */
function substituteDate(booked, reversed, originals) {
  const dates = new Map(originals.map(one => [one.id, one.effectiveAt]));
  const moved = [
    ...booked.filter(one => one.body.metadata?.lineDate),
    ...reversed.filter(one => dayOf(one.body.effectiveAt) !== dayOf(dates.get(originalOf(one)) ?? one.body.effectiveAt)),
  ];
  return moved.length > 0
    && h('p', `${counted(moved.length, 'booking')} of closed months will be dated ${period(dayOf(moved[0].body.effectiveAt))}.`);
}

/** @param {Api.Transaction[]} originals */
const reversals = originals => table('table.stacked', [
  ['Booking to reverse', 'name', one => one.id], ['Date', 'date', one => one.effectiveAt && date(one.effectiveAt)],
  ['Debit', '', one => one.move.debit], ['Credit', '', one => one.move.credit],
  ['Amount', 'number', one => amount(one.move.amount, one.move.asset)],
], originals.flatMap(one => movesOf(one).map(move => ({ id: one.id, effectiveAt: one.effectiveAt, move }))));

/** @param {Proposed} reversal */
const originalOf = ({ address }) => decodeURIComponent(address.split('/').at(-2) ?? '');

/** @type {(booked: Proposed[], reversed: Proposed[]) => Record<string, object>[]} */
const itemsOf = (booked, reversed) => [
  ...reversed.map(one => ({ reverse: { ...one.body, transaction: originalOf(one) } })),
  ...booked.map(one => ({ submit: one.body })),
];

/**
 * The bank's lines pass debit limits, as those of an import do.
 * @param {string} ledger
 * @param {Proposed[]} booked
 * @param {Api.Transaction[]} originals The transactions to reverse.
 */
async function passingOf(ledger, booked, originals) {
  const debited = [
    ...booked.flatMap(one => one.body.transfers).map(one => one.debit),
    ...originals.flatMap(one => one.transfers).map(one => one.credit),
  ];
  return debited.length === 0 ? COUNTING : passing(ledger, debited);
}
