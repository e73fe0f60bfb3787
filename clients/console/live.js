// @ts-check
// The newest events of a ledger, as they happen. It is a glimpse and not a log: of a busy ledger it shows a few each second.

import { path, pause, poll, withQuery } from './api.js';
import { failure, h, isAbort, put } from './dom.js';
import { amount, recent } from './format.js';
import { allowanceOf, limitName } from './limits.js';
import { kindTag, toAccount } from './links.js';
import { foldSteps, toOrder } from './orders.js';
import { total, totals } from './payment.js';

const LINES = 10;
const PAGE = 100;

// The service sends warnings only to a reader that names their kind, and then the usual kinds must be named too.
const KINDS = ['account-opened', 'posted', 'reserved', 'pending-posted', 'pending-voided', 'pending-expired', 'limit-warning'];

/** @type {Record<string, string>} */
const WORDS = {
  'synod.reserved': 'reserved', 'synod.pending-posted': 'captured', 'synod.pending-voided': 'voided',
  'synod.pending-expired': 'expired', 'synod.account-opened': 'account opened', pending: 'reserved', voided: 'voided', expired: 'expired',
};

/**
 * @param {Page} page
 * @param {string} prefix Only events of these accounts.
 */
export function live(page, prefix) {
  const [lines, problem] = [h('ol.live', { 'aria-busy': 'true' }), h('div')];
  const toggle = h('button.small', { type: 'button', onclick }, 'Pause');
  let running = new AbortController();

  function start() {
    listen(page, prefix, lines, problem, AbortSignal.any([page.signal, running.signal])).catch(() => {});
  }

  function onclick() {
    if (running.signal.aborted) {
      running = new AbortController();
      start();
    } else {
      running.abort();
    }

    put(toggle, running.signal.aborted ? 'Resume' : 'Pause');
  }

  start();
  return h('section', h('div.heading', h('h2', 'Live activity'), toggle), problem, lines,
    h('p.quiet.if-empty', 'Payments appear here as they happen.'));
}

/**
 * Ends only by the signal. After an error it begins again.
 * @param {Page} page
 * @param {string} prefix
 * @param {HTMLElement} lines
 * @param {HTMLElement} problem
 * @param {AbortSignal} signal
 */
async function listen({ ledger: { name: ledger }, rights }, prefix, lines, problem, signal) {
  /** @type {(after: string, wait: number, until: AbortSignal) => Promise<Api.Events>} */
  const read = (after, wait, until) => poll(withQuery(path(ledger, 'events'), { after, prefix, kind: KINDS, wait, limit: PAGE }), until);
  /** @type {string | null} */
  let after = null;
  for (let delay = 0; ; await pause(delay, signal)) {
    // A browser has six connections to a server for all its tabs, so a hidden tab gives its one up.
    const visible = new AbortController();
    const hide = () => document.hidden && visible.abort();
    document.addEventListener('visibilitychange', hide);
    try {
      if (after === null) {
        const { next } = await read('now', 0, signal);
        put(lines, rights.readsAll ? await newest(ledger, signal) : [...lines.children]);
        after = next;
      } else {
        const { events, next } = await read(after, 30, AbortSignal.any([signal, visible.signal]));
        events.forEach(event => add(lines, lineOf(ledger, event, lines)));
        [after, delay] = [events.length < PAGE ? next : null, 1_000];
      }

      put(problem);
    } catch (error) {
      if (!isAbort(error)) {
        put(problem, failure(/** @type {Error} */ (error)));
        delay = 5_000;
      }
    }

    document.removeEventListener('visibilitychange', hide);
    lines.ariaBusy = null;
  }
}

/**
 * @param {string} ledger
 * @param {AbortSignal} signal
 */
async function newest(ledger, signal) {
  /** @type {Api.TransactionList} */
  const { transactions } = await poll(withQuery(path(ledger, 'transactions'), { limit: LINES }), signal);
  return foldSteps(transactions).map(one => line(one.id, one.timestamp, toOrder(ledger, one, one.earlier.length > 0),
    one.resolution?.replacedBy ? 'replaced' : WORDS[one.status], one, total(one)));
}

/**
 * @param {string} ledger
 * @param {Api.Events['events'][number]} event
 * @param {HTMLElement} lines
 */
function lineOf(ledger, { type, time, subject, data: { transaction, debitLimit } }, lines) {
  if (debitLimit) {
    return warningLine(ledger, time, debitLimit);
  }

  const isOrder = type === 'synod.reserved' || type.startsWith('synod.pending-')
    || [...lines.children].some(one => one.getAttribute('data-successor') === subject);
  const title = h('bdi', (isOrder && !transaction?.reverses && transaction?.reference) || subject);
  const name = !transaction ? toAccount(ledger, subject)
    : transaction.sides ? title : h('a', { href: path(ledger, 'transactions', subject) }, title);
  const word = transaction?.replacedBy ? 'replaced' : WORDS[type];
  return line(transaction ? subject : `account ${subject}`, time, name, word, transaction ?? { transfers: [] });
}

/** @type {(ledger: string, time: string, limit: Api.Schemas['AccountDebitLimit']) => HTMLElement} */
function warningLine(ledger, time, limit) {
  const { account, asset, per, used, hasRefused } = limit;
  const tag = h('span.tag.doubt', hasRefused ? 'refused a payment' : 'warning');
  return h('li', { 'data-id': `warning ${account} ${per}` },
    h('span.name', toAccount(ledger, account)),
    h('span.number', amount(used, asset), ' used'),
    h('span.quiet.small.name', `${limitName(per)} of `, amount(allowanceOf(limit), asset), tag),
    h('span.quiet.small.number', recent(time)));
}

/**
 * @param {string} id
 * @param {string} time
 * @param {Child} name
 * @param {string | undefined} word
 * @param {Pick<Api.MovedTransaction, 'transfers' | 'assets' | 'sides' | 'grantChanges' | 'replacedBy'>
 *   & {reverses?: string | null}} moved
 * @param {Child} [shownTotal] In place of the transfers' total: a listed transaction may have posted less than it reserved.
 */
function line(id, time, name, word, { transfers, assets, sides, reverses, grantChanges, replacedBy }, shownTotal) {
  const whole = transfers.map((one, i) => ({ ...one, asset: assets?.[i] ?? 'minor units', text: `${one.debit} → ${one.credit}` }));
  const moves = sides?.map(one => ({ ...one, text: `${one.side} ${one.account}` })) ?? whole;
  const [first] = moves;
  const about = [word, first?.text, moves.length > 1 && `and ${moves.length - 1} more`].filter(Boolean).join(' · ');
  return h('li', { 'data-id': id, 'data-successor': replacedBy }, h('span.name', name, kindTag({ id, reverses, grantChanges })),
    h('span.number', sides && first ? amount(first.amount, first.asset ?? undefined) : shownTotal ?? totals(whole)),
    h('span.quiet.small.name', about), h('span.quiet.small.number', recent(time)));
}

/**
 * A transaction has one line, that of its newest event. So has an order, whose successor's event follows that of the replacement.
 * @param {HTMLElement} lines
 * @param {HTMLElement} added
 */
function add(lines, added) {
  [...lines.children].filter(one => ['data-id', 'data-successor'].some(name => one.getAttribute(name) === added.dataset.id))
    .forEach(one => one.remove());
  added.classList.add('new');
  lines.prepend(added);
  lines.children[LINES]?.remove();
}
