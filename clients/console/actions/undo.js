// @ts-check
// Reverses the transactions of an imported file, with the ids and dates of `synod import undo` (docs/guides/import.md, "Undo").

import { hex } from '../../verify/proof.js';
import { ask, path, Problem, withQuery } from '../api.js';
import { h } from '../dom.js';
import { dateField } from '../fields.js';
import { count, counted, dayOf, period } from '../format.js';
import { allTransactions, chunks } from '../lookup.js';
import { byPair, movesOf, reversed, sidesOf, statementAccount, textOf, totalText } from '../payment.js';
import { detailOf } from '../refusals.js';
import { passing } from './past-limits.js';
import { balances, batch, preview, resultsOf, unlessApart } from './preview.js';
import { unrefunded } from './refundable.js';

const MOST = 10_000;
const AT_ONCE = 500;
const MOST_NAMED = 3;

// The refusals of a sum of reversals that some of the reversals would get too.
const OF_ANY_TRANSFER = ['insufficient-funds', 'account-frozen', 'account-closed', 'period-closed'];
const [ID_LENGTH, DIGEST_LENGTH] = [128, 32];

/** @typedef {{original: Api.Transaction, item: object}} Reversal */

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
      const moves = undos.flatMap(one => one.moves);
      const { flag, note } = await passing(ledger, moves.map(one => one.debit));
      const reversals = undos.map(({ id, reverses, effectiveAt }, i) =>
        ({ original: left[i], item: { reverse: { transaction: reverses, id, effectiveAt, ...flag } } }));
      const together = reversals.length > AT_ONCE ? null : await inOneStep(ledger, reversals).catch(unlessApart);
      if (together === null) {
        await checkSum(ledger, moves, { effectiveAt: values.get('date'), ...flag });
      }

      const writes = together ? [together.write] : chunks(reversals.map(one => one.item), AT_ONCE).map(some => batch(ledger, some, false));
      const own = undos.find(one => one.reverses === shown.id) ?? undos[0];
      return {
        label: `Reverse ${counted(left.length, 'transaction')}`, isGrave: true, to: path(ledger, 'transactions', own.id), expected: [own],
        writes, goesOn: together === null, inPart: 'The ledger refused these reversals. All others succeeded.',
        shown: [
          h('p', 'This reverses each transaction of the file, on its own date if that month is open. You can then import again.'),
          values.has('date') && h('p', `Those in closed months are reversed on ${period(values.get('date') ?? '')}.`),
          sharing,
          note,
          await balances(ledger, moves, together?.results ?? []),
        ],
      };
    },
  };
}

/**
 * An atomic request for all reversals, and its preview. One that is refused goes behind the others, which may provide its funds.
 * @param {string} ledger
 * @param {Reversal[]} reversals
 * @returns {Promise<{write: Write, results: Api.Results['results']}>} It rejects, and names the lines, if some stay refused.
 */
async function inOneStep(ledger, reversals, refusedBefore = Infinity) {
  const items = reversals.map(one => one.item);
  const results = await resultsOf(batch(ledger, items, false));
  const refused = results.flatMap(({ problem }, i) => problem ? [{ ...reversals[i], problem }] : []);
  if (refused.length === 0) {
    return { write: batch(ledger, items), results };
  }

  if (refused.length < refusedBefore) {
    return inOneStep(ledger, [...reversals.filter((_, i) => !results[i].problem), ...refused], refused.length);
  }

  const named = refused.slice(0, MOST_NAMED).map(({ original, problem }) => `${lineOf(original)}: ${detailOf(problem)}`);
  throw Object.assign(new Error([...named, 'Nothing was reversed.'].join(' ')),
    { title: `The ledger would refuse ${count(refused.length)} of ${counted(reversals.length, 'reversal')}` });
}

/** @param {Api.Transaction} line */
const lineOf = line => `‘${textOf(line) || line.id}’, ${totalText(movesOf(line))} on ${period(dayOf(line.effectiveAt ?? line.timestamp))}`;

/**
 * The ledger cannot preview so many reversals, or those of several shards. So it previews their sum as one transaction.
 * @param {string} ledger
 * @param {Move[]} moves
 * @param {object} fields Further fields of that transaction.
 */
function checkSum(ledger, moves, fields) {
  const transfers = byPair(moves).map(({ debit, credit, amount }) => ({ debit, credit, amount }));
  return preview(batch(ledger, [{ submit: { id: 'console:preview', transfers, ...fields } }])).catch(error =>
    error instanceof Problem && error.status < 500 && !OF_ANY_TRANSFER.some(type => error.is(type)) ? null : Promise.reject(error));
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
