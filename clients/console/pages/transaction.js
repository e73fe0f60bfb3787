// @ts-check
// One transaction as the service shows it, compared with its receipt.

import { hex } from '../../verify/proof.js';
import { Kind, verifyReceipt } from '../../verify/verify.js';
import { correct } from '../actions/correct.js';
import { mark } from '../actions/mark.js';
import { isSettleable, settle } from '../actions/price.js';
import { reverse } from '../actions/refund.js';
import { readRefundables } from '../actions/refundable.js';
import { replace } from '../actions/replace.js';
import { isPayment, wordingOf } from '../actions/reversals.js';
import { capture, captureVerb, release } from '../actions/settle.js';
import { undoImport } from '../actions/undo.js';
import { ask, askText, path, withQuery } from '../api.js';
import { compareRequest, compareTransaction } from '../claims.js';
import { action } from '../dialog.js';
import { fact, failure, h, isAbort, later, put, saving } from '../dom.js';
import { figuresOf, hasRest, headlineOf, movesMoney, priceOf, restOf, scopeOf } from '../figures.js';
import { amount, count, counted, dateAndTime, keyName, time } from '../format.js';
import { grantChanges } from '../grants.js';
import { freezesHolding } from '../held.js';
import { readHistory, readTransaction, replacementsOf } from '../history.js';
import {
  canNameSettlement, kindTag, named, orderCorrectedBy, replacementId, reversalOf, settledBy, toAccount, toTransaction,
} from '../links.js';
import { namesOf } from '../lookup.js';
import { titleOf } from '../orders.js';
import { isOverdue, movesOf, refundedText, sidesOf, totalText } from '../payment.js';
import { table } from '../table.js';
import { timeline } from '../timeline.js';
import { Alarm, proofPath, prove } from '../trust.js';
import { contradiction, deviation, provenance, verified, verifying, witnessedBy } from '../verdict.js';
import { way } from '../way.js';

/** @import { Entry, Part, Receipt } from '../../verify/types.js' */

const MOST_READS = 3;

/** @param {Page} page */
export function transaction(page) {
  const { ledger: { name: ledger }, id, done } = page;
  const [heading, head, said] = [h('h1', id), h('div'), h('div')];

  /**
   * Returns the order's history, or null if that cannot be read. The transaction itself is then still shown and verified.
   * @param {Api.Transaction} shown
   */
  async function show(shown) {
    const problem = h('div');
    /** @param {Error} error */
    const report = error => isAbort(error) ? Promise.reject(error) : (put(problem, failure(error, 'The order could not be read')), null);
    const history = await readHistory(ledger, shown, page.signal).catch(report);
    const buttons = page.rights.writes && await actions(page, shown, history).catch(report);
    const title = history && scopeOf(history, shown) === history && titleOf(shown, history.steps.length > 1);
    const { amount: sum, status } = headlineOf(history, shown);
    put(heading, title ? named(h('bdi', title), id) : id);
    put(head, h('div.titled', h('p.big', sum, kindTag(shown), h('span.tag', status)), buttons), problem,
      isOverdue(shown) && later(heldNote(ledger, shown), ''),
      history && [toNewest(ledger, shown, history), figures(history), later(timeline(page, shown, history))]);
    put(said, await details(page, shown));
    return history;
  }

  /**
   * @param {Api.Transaction} first
   * @param {OrderHistory | null} firstHistory
   */
  async function verify(first, firstHistory) {
    const own = await compared(page, first);
    const history = own.shown === first ? firstHistory : await show(own.shown);

    // A correction, or a refund of captures, has made several transactions.
    const made = await Promise.all((done?.expected ?? []).map(async expected =>
      ({ expected, ...expected.id === id ? own : await compared({ ...page, id: expected.id }) })));
    const lie = [own, ...made].find(one => one.differences.length > 0);
    const unasked = made.flatMap(one => compareRequest(one.expected, one.shown));
    if (lie || unasked.length > 0) {
      [head, said].forEach(one => one.classList.add('disputed'));
      return lie ? contradiction('transaction', lie.differences) : deviation(unasked);
    }

    const overtaken = history && overtakenVoid(history, own.shown, done);
    const verdict = verified('Verified in this browser', 'The ledger signed the details below',
      made.length > 0 && history && !overtaken && ', exactly as you confirmed them', '. ', provenance(ledger, own.keys));
    verdict.append(h('details', h('summary', 'Show the proof'), receipt(ledger, own.shown, own.latest, own.file)));
    return [overtaken, verdict];
  }

  return [heading, later(readShown(page).then(async shown => {
    const history = await show(shown);
    return h('div.payment', head, verifying(() => verify(shown, history)), said);
  }))];
}

/** @param {Page} page */
const readShown = ({ ledger, id, signal }) => readTransaction(ledger.name, id, signal);

/** @type {(ledger: string, shown: Api.Transaction, history: OrderHistory) => Child} Leads on from a replaced transaction. */
function toNewest(ledger, shown, history) {
  /** @type {(text: string, newest: Api.Transaction, link: string) => Child} */
  const note = (text, { id }, link) => h('p', text, h('a', { href: path(ledger, 'transactions', id) }, link), '.');
  if (shown.resolution?.replacedBy) {
    return note('This step of the order was replaced. ', history.steps[history.steps.length - 1], 'Go to the newest step');
  }

  const reversals = history.reversals.map(one => one.id);
  return reversals.some(replacementId) && later(replacementsOf(ledger, reversals).then(all => all.map(one =>
    note(`A correction has replaced a payment with one of ${totalText(movesOf(one))}, which the sums below omit. `, one, 'Go to it'))), '');
}

/** @type {(ledger: string, payment: Api.Transaction) => Promise<Child>} */
async function heldNote(ledger, payment) {
  const frozen = await freezesHolding(ledger, payment);
  return frozen.length > 0 && h('div.note.warning', h('strong', 'A freeze holds this payment back'),
    h('p', 'It posts when you unfreeze ', frozen.map((id, i) => [i > 0 && ' and ', toAccount(ledger, id)]),
      '. Until then you can capture or void it, but not change it.'));
}

/** @param {OrderHistory} history A payment of a single transaction needs no sums. */
function figures(history) {
  const { steps, captures, corrections, reversals, isComplete } = history;
  if (!isComplete || !isPayment(history) || [steps, captures, corrections, reversals].flat().length === 1) {
    return null;
  }

  const { charged, refunded, refunding, open, word } = figuresOf(history);
  return h('dl.facts.large.figures',
    fact('Charged', totalText(charged)),
    movesMoney(refunded) && fact(word === 'refunded' ? 'Refunded' : 'Reversed', refundedText(charged, refunded)),
    movesMoney(refunding) && fact('Refund pending', refundedText(charged, refunding)),
    movesMoney(open) && fact('Still reserved', totalText(open)));
}

/**
 * A void has no amounts, so a capture can come between the dialog's last check and the void.
 * @type {(history: OrderHistory, shown: Api.Transaction, done?: Deed) => Child}
 */
function overtakenVoid(history, shown, done) {
  const confirmed = done?.expected?.find(one => one.isVoided && one.id === shown.id);
  const released = totalText(restOf(history, shown));
  return confirmed && totalText(confirmed.moves) !== released && h('div.note.warning.overtaken', { role: 'alert' },
    h('strong', `Only ${released} was released`),
    h('p', `You confirmed ${totalText(confirmed.moves)}, but a capture came just before the void. That capture stays posted.`));
}

/**
 * A transaction, its receipt, and the differences between them.
 * @param {Page} page
 * @param {Api.Transaction} [first] The transaction, if it was read already.
 */
async function compared(page, first) {
  let shown = first ?? await readShown(page);
  for (let reads = 0; reads < MOST_READS; reads++) {
    const { versions, latest, file, keys } = await receiptsOf(page);
    const differences = await compareTransaction(page.id, shown, versions, latest.subject, await assetsOf(page, versions[0].entry));

    // A reservation may have ended, or the metadata changed, between the two answers.
    const again = differences.length === 0 ? shown : await readShown(page);
    if (again.status === shown.status && again.revision === shown.revision) {
      return { shown, differences, latest, file, keys };
    }

    shown = again;
  }

  throw new Error('The transaction changed during each attempt to verify it. Reload the page.');
}

/**
 * The receipt of all versions of the metadata, which ends with the transaction's own entry, and that of its status.
 * @param {Page} page
 */
async function receiptsOf({ ledger: { name: ledger }, id, signal }) {
  /** @param {string} of */
  const read = async of => {
    const file = await askText(proofPath(ledger, ['transactions', id, 'receipt'], { of }), signal);
    return { file, ...await prove(ledger, file, verifyReceipt, one => [one.subject, one.versions[0] ?? one.subject, ...one.legs]) };
  };
  const [{ proven: { versions } }, { proven: latest, file, keys }] = await Promise.all([read('metadata'), read('latest')]);
  if (versions.length === 0) {
    throw new Alarm('The service sent the wrong receipt', 'The receipt is signed, but its entry does not create a transaction.');
  }

  return { versions, latest, file, keys };
}

/**
 * The signed asset of each transfer. On one shard an entry has only minor units, and the opening of either account has the asset.
 * @param {Page} page
 * @param {Entry} entry
 */
async function assetsOf({ ledger: { name: ledger }, signal }, { agreement, transfers = [] }) {
  if (agreement !== undefined) {
    return agreement.assets;
  }

  // The side that more transfers share needs fewer receipts.
  const sides = Map.groupBy(transfers.flatMap(({ debit, credit }) => [debit, credit]), id => id);
  const uses = (/** @type {string} */ id) => sides.get(id)?.length ?? 0;
  const chosen = transfers.map(({ debit, credit }) => uses(credit) > uses(debit) ? credit : debit);
  const files = await Promise.all([...new Set(chosen)].map(id => askText(proofPath(ledger, ['accounts', id, 'receipt']), signal)));
  const { proven } = await prove(ledger, files,
    (all, ...trust) => Promise.all(all.map(async file => (await verifyReceipt(file, ...trust)).subject)), parts => parts);
  return chosen.map(id => proven.find(({ entry }) => entry.kind === Kind.accountOpened && entry.id === id)?.entry.asset);
}

/**
 * @param {Page} page
 * @param {Api.Transaction} shown
 */
async function details(page, shown) {
  const [{ ledger: { name: ledger }, id, signal }, { transfers, assets, resolution, metadata }] = [page, shown];
  const nameOf = await namesOf(page.ledger, sidesOf(transfers));
  const account = (/** @type {string} */ side) => named(toAccount(ledger, side), nameOf(side));
  const posted = resolution?.transfers.some(one => one.amount !== '0') ? resolution.transfers : [];
  const to = (/** @type {string} */ other) => toTransaction(ledger, other);
  const settled = settledBy(id);
  const corrected = orderCorrectedBy(id);
  const author = h('div', { hidden: true });
  ask(path(ledger, 'transactions', id, 'author'), signal).then((/** @type {Api.Author} */ by) =>
    by.author !== null && author.replaceWith(fact('Submitted by', toAuthor(page, by.author, by.name))), () => {});

  /** @type {import('../table.js').Column<number>[]} */
  const columns = [
    ['Debit', 'name', i => account(transfers[i].debit)],
    ['Credit', '', i => account(transfers[i].credit)],
    [resolution || shown.status === 'pending' ? 'Reserved' : 'Amount', 'number', i => amount(transfers[i].amount, assets?.[i])],
    ['Posted', 'number', i => amount(posted[i].amount, assets?.[i])],
  ];
  return [
    table('table.transfers', columns.slice(0, posted.length === transfers.length ? 4 : 3), [...transfers.keys()]),
    h('dl.facts',
      shown.effectiveAt && fact('Effective', dateAndTime(shown.effectiveAt)),
      fact('Recorded', time(shown.timestamp)),
      resolution ? fact(shown.status === 'posted' ? 'Captured' : 'Released', time(resolution.timestamp))
        : shown.expiresAt && fact('Expires', time(shown.expiresAt)),
      terms(shown, shown.postAt, assets),
      shown.pastOverdraft && fact('Overdraft check', 'skipped'),
      shown.reference && fact('Reference', shown.reference),
      resolution?.replacedBy && fact('Replaced by', to(resolution.replacedBy)),
      shown.partOf && fact('Capture of', to(shown.partOf)),
      settled && fact('Settlement of', to(settled)),
      corrected && fact('Correction of', to(corrected)),
      shown.reverses && fact(reversalOf(shown), to(shown.reverses)),
      author,
      page.rights.administers && fact('Votes',
        h('a', { href: path(ledger, 'shards', shown.shard, 'blocks', shown.height, 'votes') }, `Block ${count(shown.height)}`))),
    grantChanges(ledger, shown),
    metadata === null ? h('p.quiet', 'Its metadata was erased.') : Object.keys(metadata).length > 0
      && [h('h2', 'Metadata'), h('dl.facts', Object.entries(metadata).map(([key, value]) => fact(key, value)))],
  ];
}

/**
 * A link to all transactions of an author. Only a key has a stored name.
 * @param {Page} page
 * @param {string} author
 * @param {string | null} name
 */
const toAuthor = ({ ledger, ownAuthor }, author, name) => [
  h('a', { href: withQuery(path(ledger.name, 'transactions'), { author }) }, name ?? h('code', author)),
  name === null && author === ownAuthor && ' (you)',
];

/**
 * @param {Page} page
 * @param {Api.Transaction} shown
 * @param {OrderHistory | null} history
 */
async function actions(page, shown, history) {
  const { name: ledger } = page.ledger;
  const scope = history && scopeOf(history, shown);
  const wording = history && scope && (await readRefundables(page, scope)).length > 0 && wordingOf(history, shown);
  const mayCorrect = history && !shown.reverses && priceOf(history) !== null;

  // The ledger replaces neither a pending refund nor a payment that is past its date.
  const isReplaceable = !shown.reverses && !isOverdue(shown);
  const maySettle = isReplaceable && isSettleable(history?.steps ?? [], shown) && canNameSettlement(shown.id);
  return h('div.actions',
    shown.status === 'pending'
      && [action(page, captureVerb(shown), id => capture(ledger, shown, id)), action(page, 'Void', () => release(ledger, shown))],
    shown.status === 'pending' && isReplaceable && action(page, 'Change', id => replace(ledger, shown, id)),
    maySettle && action(page, 'Settle', id => settle(page, shown, id)),
    wording && action(page, wording.button, id => reverse(page, wording, id)),
    mayCorrect && action(page, 'Correct', () => correct(ledger, shown)),
    action(page, 'Update metadata', () => mark(ledger, shown)),
    hasRest(shown) && shown.metadata?.import && action(page, 'Undo this import', () => undoImport(ledger, shown)));
}

/**
 * @param {string} ledger
 * @param {Api.Transaction} shown
 * @param {Receipt} proven
 * @param {string} file
 */
function receipt(ledger, shown, { subject, legs }, file) {
  const unsigned = [
    shown.status === 'pending' && 'that the transaction is still pending',
    shown.metadata === null && 'the erasure of the metadata',
    'account names', 'who submitted the transaction', 'the order’s sums and timeline', 'later metadata updates',
  ].filter(one => one !== false);
  return h('div.columns',
    h('section',
      h('ul.checks',
        h('li', 'The receipt has the same accounts, amounts, dates, reference and status as this page.'),
        h('li', 'The currency matches that of the accounts.'),
        Object.keys(shown.metadata ?? {}).length > 0 && h('li', 'The metadata matches the signed hash.'),
        legs.length > 0 && h('li', `The receipt includes the agreement of ${counted(legs.length, 'other shard')}.`),
        h('li', `It is entry ${count(subject.index)} in a Merkle tree of ${count(subject.treeSize)} entries. The ledger signed the root.`),
        h('li', 'The tree is consistent with the checkpoints that this browser has saved.')),
      captures(subject.entry),
      h('p.quiet', `The receipt does not prove ${new Intl.ListFormat('en', { type: 'disjunction' }).format(unsigned)}.`),
      signature(subject),
      h('p.actions', saving('Download the receipt', `${shown.id}.tlog-proof`, file)),
      h('p.quiet', 'Check the file later under ', h('a', { href: path(ledger, 'verify') }, 'Verify a file'), ', or offline with ',
        h('code', 'synod receipt verify'), '.')),
    way(subject));
}

/**
 * A note on an entry that has only a part of its reservation's amounts.
 * @param {Entry} entry
 */
export const captures = ({ id, capture: link }) => link && h('p', link.reservation === id
  ? 'This entry covers only the amount that was still reserved. Earlier captures stay posted, with their own receipts.'
  : `${id} is ${link.isLast ? 'the last' : 'a'} capture of the pending transaction ${link.reservation}.`);

/**
 * The facts of a transaction's total, its bounds, and the date at which it is posted.
 * @param {Api.Transaction | Entry} transaction
 * @param {string | null | undefined} postAt
 * @param {string[] | null | undefined} assets
 */
export const terms = ({ transfers = [], total: given, bounds }, postAt, assets) => [
  postAt && fact('Posts at', time(postAt)),
  given ? fact('Total', amount(given, assets?.[0])) : null,
  (bounds ?? []).flatMap(({ account, atLeast = null, atMost = null }) => {
    const asset = assets?.[transfers.findIndex(({ debit, credit }) => [debit, credit].includes(account))];
    return [
      atLeast !== null && fact('Minimum available', amount(atLeast, asset), ` on ${account}`),
      atMost !== null && fact('Maximum balance', amount(atMost, asset), ` on ${account}`),
    ];
  }),
];

/** @param {Part} part */
export const signature = ({ origin, height, keyId, root, witnesses }) => h('dl.facts',
  fact('Chain', h('code', origin)), height > 0n && fact('Block', count(height)), fact('Signing key', h('code', keyName(keyId))),
  fact('Signed root', h('code', hex(root))), witnessedBy(witnesses));
