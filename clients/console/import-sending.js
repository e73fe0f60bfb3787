// @ts-check
// Books a preview, by the requests that any program sends, and shows the outcome.

import { undoImport } from './actions/undo.js';
import { currentAddress, currentPath } from './address.js';
import { ask, path, send } from './api.js';
import { refusals, warning } from './bank-file.js';
import { action } from './dialog.js';
import { failure, h, put } from './dom.js';
import { count } from './format.js';
import { noteImport } from './imports.js';
import { toAccount } from './links.js';
import { detailOf } from './refusals.js';
import { TOO_LARGE, withMapping } from './remembered.js';

// A transaction with all its metadata has some 5 KiB, and a request at most 16 MiB.
const AT_ONCE = 1_000;
const MOST_LINKS = 5;

/** @typedef {{name: string, mapping: string, answers: URLSearchParams}} Source A file's name, and how it was read. */

/**
 * Opens the accounts and sends the transactions, in the file's order. It goes on if the user opens another page, and reports there.
 * @param {Page} page
 * @param {Api.ImportPreview} plan
 * @param {Source} source
 * @param {HTMLElement} progress
 * @param {boolean} passesLimits True if the lines would meet debit limits, and should not count.
 * @returns {Promise<number>} How many lines the ledger refused.
 */
export async function book(page, plan, source, progress, passesLimits) {
  const requests = plan.transactions
    .map(one => ({ ...one, line: undefined, asset: undefined, pastLimits: passesLimits ? one.pastLimits : undefined }));
  const warn = (/** @type {Event} */ event) => event.preventDefault();
  addEventListener('beforeunload', warn);
  try {
    await post(page.ledger.name, 'accounts', plan.accounts, progress);
    const results = await post(page.ledger.name, 'transactions', requests, progress);
    const refused = results.flatMap(({ problem }, i) => problem ? [{ line: plan.transactions[i].line, detail: detailOf(problem) }] : []);
    const added = plan.transactions.filter((_, i) => results[i].status === 201);
    const forgotten = await remember(page.ledger.name, plan, added, source)
      .catch(error => `The console could not remember this file and its mapping. ${error.message}`);
    const outcome = h('div', outcomeOf(page, plan, results, refused.length), warning(forgotten));
    put(progress, outcome, refused.length > 0 && refusals(refused, page.signal));
    await (progress.isConnected || showElsewhere(page, outcome));
    return refused.length;
  } catch (cause) {
    const advice = 'Some lines may be booked. Import the file again: no line is booked twice.';
    const error = Object.assign(new Error(`${/** @type {Error} */ (cause).message} ${advice}`, { cause }), { title: 'The import stopped' });
    put(progress);
    await (progress.isConnected || showElsewhere(page, failure(error)));
    throw error;
  } finally {
    removeEventListener('beforeunload', warn);
  }
}

/**
 * Keeps the file's name for the list of imports, and its mapping for the next file. Returns a warning, or null.
 * @param {string} ledger
 * @param {Api.ImportPreview} plan
 * @param {Api.ImportPreview['transactions']} added
 * @param {Source} source
 */
async function remember(ledger, { checks: [check] = [] }, added, { name, mapping, answers }) {
  if (added.length === 0 || check === undefined) {
    return null;
  }

  const address = path(ledger, 'accounts', check.account);
  /** @type {Api.Account} */
  const { metadata, revision } = await ask(address);
  const present = metadata ?? {};
  const changed = await withMapping(present, mapping, answers);
  if (changed !== null && changed !== present) {
    await send('PATCH', address, { metadata: changed, revision });
  }

  await noteImport(ledger, added[added.length - 1].id, name, added.length);
  return changed === null ? TOO_LARGE : null;
}

/**
 * Reports on the page that the user has opened meanwhile. It is loaded again for its balances, unless that would discard the user's work.
 * @param {Page} page
 * @param {HTMLElement} outcome
 */
async function showElsewhere({ open }, outcome) {
  const hasFile = /^\/ledgers\/[^/]+\/(import|reconcile|verify)$/.test(currentPath());
  const hasInput = [...document.querySelectorAll('input')].some(one => one.value !== one.defaultValue && !/checkbox|radio/.test(one.type));
  if (hasFile || hasInput || document.querySelector('dialog[open]')) {
    outcome.append(h('p.quiet', 'This page shows the books from before the end of that import.'));
  } else {
    await open(currentAddress());
  }

  document.querySelector('main')?.prepend(outcome);
}

/** @type {(ledger: string, kind: string, items: object[], progress: HTMLElement) => Promise<Api.Results['results']>} */
async function post(ledger, kind, items, progress) {
  const results = [];
  for (let from = 0; from < items.length; from += AT_ONCE) {
    put(progress, h('p', `Sending ${kind}: ${count(from)} of ${count(items.length)} …`));
    /** @type {Api.Results} */
    const answer = await send('POST', path(ledger, kind), items.slice(from, from + AT_ONCE));
    const failed = answer.results.find(({ status }) => status === 429 || status >= 500);
    if (failed) {
      throw new Error(failed.problem?.detail);
    }

    results.push(...answer.results);
  }

  return results;
}

/**
 * The counts of all lines of the file, including those that the preview found in the books or refused.
 * @param {Page} page
 * @param {Api.ImportPreview} plan
 * @param {Api.Results['results']} results
 * @param {number} refusedByLedger
 */
function outcomeOf(page, plan, results, refusedByLedger) {
  const ledger = page.ledger.name;
  const added = results.filter(one => one.status === 201);
  const there = (plan.alreadyThere ?? 0) + results.filter(one => one.status === 200).length;
  const refused = plan.refused + refusedByLedger;
  const line = plan.transactions.findLast((_, i) => results[i].status === 201);
  return h(refused > 0 ? 'div.note.warning' : 'div.note', { role: 'status' }, h('strong', refused > 0 ? 'Imported in part' : 'Imported'),
    h('p', `${count(added.length)} new, ${count(there)} already there, ${count(refused)} refused. `,
      plan.balances.slice(0, MOST_LINKS).map(({ account }, i) => [i > 0 ? ', ' : 'See ', toAccount(ledger, account)]), '.'),
    line?.metadata?.import && h('div.actions',
      action(page, 'Undo this import', async () => undoImport(ledger, await ask(path(ledger, 'transactions', line.id))))));
}
