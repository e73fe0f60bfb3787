// @ts-check
// Reverses the transactions of an imported file, with the ids and dates of `synod import undo` (docs/guides/import.md, "Undo").

import { hex } from '../../verify/proof.js';
import { ask, path, withQuery } from '../api.js';
import { refused } from '../dialog.js';
import { h } from '../dom.js';
import { dateField } from '../fields.js';
import { count, counted, period } from '../format.js';
import { allTransactions, chunks } from '../lookup.js';
import { reversed, sidesOf, statementAccount } from '../payment.js';
import { passing } from './past-limits.js';
import { balances, batch, resultsOf, unlessApart } from './preview.js';
import { unrefunded } from './refundable.js';

const MOST = 10_000;
const AT_ONCE = 500;
const [ID_LENGTH, DIGEST_LENGTH] = [128, 32];

/**
 * @param {string} ledger
 * @param {Api.Transaction} shown One of the file's transactions.
 * @returns {Promise<Action>}
 */
export async function undoImport(ledger, shown) {
  const all = await allTransactions(ledger, { 'metadata.import': shown.metadata?.import }, MOST);
  const left = all.filter(one => one.reversedBy === null);
  if (all.length > MOST || left.length === 0) {
    throw new Error(all.length > MOST
      ? `The console undoes up to ${count(MOST)} transactions. Use ‘synod import undo’ for more.`
      : 'All transactions of this file are already reversed.');
  }

  /** @type {Api.LedgerWithHeads} */
  const { closedBefore } = await ask(path(ledger));
  const isClosed = (/** @type {Api.Transaction} */ one) => (one.effectiveAt ?? '') < (closedBefore ?? '');
  const sharing = await sharedLinesNote(ledger, left);
  return {
    title: 'Undo this import',
    fields: left.some(isClosed) ? dateField('Date for transactions in closed months (default: now)') : undefined,
    async review(values) {
      const undos = await Promise.all(left.map(async one => ({
        id: await undoOf(one.id), reverses: one.id, moves: reversed(await unrefunded(ledger, one)),
        effectiveAt: isClosed(one) ? values.get('date') : one.effectiveAt === one.timestamp ? null : one.effectiveAt,
      })));
      const reversals = undos.map(({ id, reverses, effectiveAt }) => ({ transaction: reverses, id, effectiveAt }));
      const { flag, note } = await passing(ledger, undos.flatMap(one => one.moves).map(one => one.debit));
      const items = reversals.map(reversal => ({ reverse: { ...reversal, ...flag } }));
      const writes = chunks(items, AT_ONCE).map(some => batch(ledger, some, false));
      const results = await resultsOf(writes[0]).catch(unlessApart) ?? [];
      const own = undos.find(one => one.reverses === shown.id) ?? undos[0];
      return {
        label: `Reverse ${counted(left.length, 'transaction')}`, isGrave: true, to: path(ledger, 'transactions', own.id), expected: [own],
        writes, goesOn: true, inPart: 'The ledger refused these reversals. All others succeeded.',
        shown: [
          h('p', 'This reverses each transaction of the file, on its own date if that month is open. You can then import again.'),
          values.has('date') && h('p', `Those in closed months are reversed on ${period(values.get('date') ?? '')}.`),
          sharing,
          note,
          refused(results.flatMap(one => one.problem ?? [])),
          await balances(ledger, undos.flatMap((one, i) => results[i]?.problem ? [] : one.moves), writes.length === 1 ? results : []),
        ],
      };
    },
  };
}

/**
 * A warning if the file's account got another file later. A line that both have was booked by the first alone, and the ledger does not
 * record which lines these are.
 * @param {string} ledger
 * @param {Api.Transaction[]} lines The newest first.
 */
async function sharedLinesNote(ledger, [newest]) {
  const account = sidesOf(newest.transfers).find(id => `${id}:`.startsWith(`${statementAccount(newest)}:`));
  if (account === undefined) {
    return null;
  }

  /** @type {Api.TransactionList} */
  const { transactions } = await ask(withQuery(path(ledger, 'transactions'), { account, limit: 1000 }));
  const hasLater = transactions.some(({ metadata, reversedBy, timestamp }) =>
    metadata?.import && metadata.import !== newest.metadata?.import && reversedBy === null && timestamp > newest.timestamp);
  return hasLater && h('div.note.warning', h('strong', `Later files were imported into ${account}`),
    h('p', 'Lines that they share with this file are reversed too. Import those files again afterward to bring these lines back.'));
}

/** @param {string} id */
async function undoOf(id) {
  const whole = `${id}/undo`;
  if (whole.length <= ID_LENGTH) {
    return whole;
  }

  if (!isSecureContext) {
    throw new Error('The console needs HTTPS to undo transactions with such long ids. Use ‘synod import undo’.');
  }

  const digest = hex(new Uint8Array(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(whole))));
  return `${whole.slice(0, ID_LENGTH - DIGEST_LENGTH - 1)}-${digest.slice(0, DIGEST_LENGTH)}`;
}
