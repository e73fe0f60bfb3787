// @ts-check
// The matters in a ledger that need a person. A check that was incomplete, failed or is not permitted never counts as passed.

import { ask, path, withQuery } from './api.js';
import { isBackupUnknown, troublesOf } from './cluster/troubles.js';
import { h } from './dom.js';
import { count, counted, dayOf, monthAfter, period, today } from './format.js';
import { freezesHolding } from './held.js';
import { limitLevel, limitName } from './limits.js';
import { toAccount } from './links.js';
import { toOrder } from './orders.js';
import { toPending } from './pending.js';

const DAY = 86_400_000;
const STALE_DAYS = 7;
const MOST_LIMITED = 1000;
const MOST_NAMED = 3;

/**
 * Findings appear as they arrive, since a service in trouble may not answer every question.
 * @param {Page} page
 * @param {Promise<Api.LedgerWithHeads>} books
 * @param {Promise<Api.TransactionList>} pending
 */
export function attention({ ledger: { name: ledger }, rights, seesService, signal }, books, pending) {
  const checks = Object.entries({
    'pending transactions': pending.then(list => ofPending(ledger, list)),
    'debit limits': ofLimits(ledger, signal),
    'closed months': books.then(ofClosing),
    ...rights.administers && { webhooks: ask(path(ledger, 'webhooks'), signal).then(answer => ofWebhooks(ledger, answer.webhooks)) },
    ...seesService && { 'the service': ask('/status', signal).then(status => ofService(ledger, status)) },
  });
  const findings = h('ul.attention', { 'aria-busy': 'true' });
  /** @type {HTMLElement[][]} */
  const lines = [];
  Promise.all(checks.map(async ([name, check], i) => {
    /** @type {Child[]} */
    const found = await check.catch(error => [`Could not check ${name}: ${error.message}`]);
    lines[i] = found.filter(Boolean).map(one => h('li', one));
    findings.replaceChildren(...lines.flat());
  })).then(() => findings.ariaBusy = null);
  return [findings, h('p.quiet.if-empty',
    `No problems found in ${new Intl.ListFormat('en', { type: 'disjunction' }).format(checks.map(([name]) => name))}.`)];
}

/** @type {(ledger: string, list: Api.TransactionList) => Promise<Child[]>} */
async function ofPending(ledger, { transactions, next }) {
  const freezes = await Promise.all(transactions.map(one => freezesHolding(ledger, one)));
  /** @type {(all: Api.Transaction[], text: string) => Child} */
  const finding = (all, text) => all.length > 0
    && [text, all.length === 1 ? toOrder(ledger, all[0]) : toPending(ledger, counted(all.length, 'transaction'))];
  return [
    finding(transactions.filter((_, i) => freezes[i].length > 0), 'Held back by a freeze: '),
    finding(transactions.filter(one => one.expiresAt && Date.parse(one.expiresAt) < Date.now() + DAY), 'Expiring within a day: '),
    finding(transactions.filter(one => !one.expiresAt && !one.postAt && Date.parse(one.timestamp) < Date.now() - STALE_DAYS * DAY),
      `Pending for over ${STALE_DAYS} days, with no expiry: `),
    next !== null && ['Only the newest ', toPending(ledger, 'pending transactions'), ' were checked.'],
  ];
}

/** @type {(ledger: string, signal: AbortSignal) => Promise<Child[]>} */
async function ofLimits(ledger, signal) {
  const listOf = (/** @type {number} */ limitUsedPercent) => withQuery(path(ledger, 'accounts'), { limitUsedPercent });

  // Accounts that have used only a little must not crowd out those that have reached a limit.
  /** @type {Api.AccountList[]} */
  const [reached, used] = await Promise.all([100, 1].map(percent => ask(`${listOf(percent)}&limit=${MOST_LIMITED}`, signal)));

  /** @type {(list: Api.AccountList, level: string, text: string, percent: number) => Child} */
  function finding({ accounts }, level, text, percent) {
    const limitsOf = (/** @type {typeof accounts[number]} */ one) => one.debitLimits?.filter(limit => limitLevel(limit) === level) ?? [];
    const found = accounts.filter(one => limitsOf(one).length > 0);
    const named = found.slice(0, MOST_NAMED).map((one, i) =>
      [i > 0 && ', ', toAccount(ledger, one.id), ` (${limitsOf(one).map(limit => limitName(limit.per).toLowerCase()).join(', ')})`]);
    const more = found.length > MOST_NAMED && [' and ', h('a', { href: listOf(percent) }, `${count(found.length - MOST_NAMED)} more`)];
    return found.length > 0 && [text, named, more];
  }

  return [
    finding(reached, 'reached', 'Limit reached: ', 100),
    finding(used, 'warning', 'Near a limit: ', 1),
    used.next !== null && ['Only the first ', h('a', { href: listOf(1) }, 'accounts'), ' were checked for their limits.'],
  ];
}

/** @type {(books: Api.LedgerWithHeads) => Child[]} A ledger that was never closed is not expected to be. */
function ofClosing({ name, closedBefore }) {
  const month = closedBefore && monthAfter(dayOf(closedBefore), 0);
  return [month && today() >= monthAfter(month)
    && [h('a', { href: withQuery(path(name, 'report'), { period: month }) }, period(month)), ' has ended, but is not closed.']];
}

/** @type {(ledger: string, all: Api.Webhook[]) => Child[]} */
const ofWebhooks = (ledger, all) => all.map(({ id, status, failed }) => (status !== 'active' || failed > 0) && [
  'The webhook ', h('a', { href: path(ledger, 'webhooks') }, id),
  status === 'active' ? ` has ${counted(failed, 'failed event')}.` : ` is ${status}.`,
]);

/** @type {(ledger: string, status: Api.Status) => Child[]} */
function ofService(ledger, status) {
  const shards = status.shards.filter(one => one.ledger === ledger);
  const down = shards.filter(one => one.status !== 'ready').length;
  return [
    down > 0 && ['Not ready: ', h('a', { href: '/status' }, counted(down, 'shard')), ' of this ledger.'],
    ...troublesOf({ ...status, shards }).map(one => one.text),
    !status.lastBackup && !isBackupUnknown(status.warnings) && ['No backup has been recorded. Run ', h('code', 'synod backup'), '.'],
  ];
}
