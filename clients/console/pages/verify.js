// @ts-check
// A receipt or a statement from anywhere, verified with the keys that this browser trusts. Nothing of the file is sent.

import { readKeys } from '../../verify/proof.js';
import { readPart, splitParts } from '../../verify/text.js';
import { Kind, ProofError, verifyReceipt } from '../../verify/verify.js';
import { path } from '../api.js';
import { balanceOf } from '../claims.js';
import { button, dropZone, fact, form, h, later, put } from '../dom.js';
import { amount, date, keyName, time, timeOf } from '../format.js';
import { paper, verifyPaper } from '../paper.js';
import { table } from '../table.js';
import { canVerify, keysOf, policyOf, removePolicy, requirePolicy, sentence, trustKeys } from '../trust.js';
import { provenance, verified, verifying } from '../verdict.js';
import { way } from '../way.js';
import { captures, signature, terms } from './transaction.js';

const MAGIC = 'c2sp.org/tlog-proof';
const MOST_BYTES = 17 << 20;
const PIECE_BYTES = 1 << 20;

/** @type {Record<number, string>} */
const EVENTS = {
  [Kind.posted]: 'was posted', [Kind.postedAcrossShards]: 'was posted', [Kind.reserved]: 'was reserved',
  [Kind.reservedAcrossShards]: 'was reserved', [Kind.pendingPosted]: 'was pending, then posted',
  [Kind.pendingVoided]: 'was voided', [Kind.pendingExpired]: 'has expired', [Kind.metadataChanged]: 'had its metadata changed',
  [Kind.holdCommitted]: 'was posted on this shard', [Kind.pendingReplaced]: 'was replaced',
};

/** @param {File} file */
export const isProof = async file => (await file.slice(0, 64).text()).includes(MAGIC);

/** @param {Page} page */
export function verify({ ledger, file, open }) {
  const [result, keys] = [h('div', { 'aria-live': 'polite' }), h('section.keys')];
  const take = (/** @type {File} */ given) => put(result, verifying(() => check(ledger, given, open)));
  /** @type {() => void} */
  const showKeys = () => put(keys, h('h2', 'Keys that this browser trusts'), later(trusted(ledger.name)),
    form('form.stack', values => trustKeys(ledger.name, values.get('keys') ?? '').then(() => put(result)).then(showKeys),
      h('label', 'Keys from another source, such as ‘synod signing-key history’', h('textarea', { name: 'keys', rows: 3, required: true })),
      h('button', 'Trust these instead')));
  if (!canVerify) {
    return [h('h1', 'Verify a file'), verifying(async () => null)];
  }

  showKeys();
  if (file !== undefined) {
    take(file);
  }

  return [
    h('h1', 'Verify a file'),
    dropZone('Drop a receipt or a balance proof here. This browser verifies it, and does not upload it.', take),
    result,
    keys,
    witnesses(ledger.name, () => put(result)),
  ];
}

/**
 * @param {string} ledger
 * @param {() => void} onChange
 */
function witnesses(ledger, onChange) {
  const section = h('section.keys');
  const change = async (/** @type {URLSearchParams} */ values) => {
    await (values.has('remove') ? removePolicy(ledger) : requirePolicy(ledger, values.get('policy') ?? ''));
    onChange();
    show();
    section.querySelector('button')?.focus();
  };
  function show() {
    const policy = policyOf(ledger);
    put(section, h('h2', 'Witnesses that this browser requires'), policy
      ? form('form.stack', change,
        h('label', 'Every proof of this ledger must satisfy this policy',
          h('textarea', { name: 'remove', rows: 7, readonly: true }, policy)),
        h('button', 'Remove the policy'))
      : [h('p', 'None. Without witnesses, the service could show different histories to different people.'),
        form('form.stack', change,
          h('label', 'Witness policy', h('textarea', { name: 'policy', rows: 3, required: true })),
          h('button', 'Require these witnesses'))]);
  }

  show();
  return section;
}

/** @param {string} ledger */
async function trusted(ledger) {
  const keys = await keysOf(ledger);
  return [
    h('p', provenance(ledger, keys), ' It accepts a new key only if the old key signed the rotation.'),
    table('table', [
      ['Chain', 'name', key => h('code', key.name)],
      ['Key', '', key => [h('code', keyName(key.id)), key.last !== undefined && h('span.tag', 'replaced')]],
    ], await readKeys([keys.text])),
  ];
}

/**
 * @param {Api.Ledger} ledger
 * @param {File} file
 * @param {Page['open']} open
 */
async function check({ name: ledger, timeZone }, file, open) {
  const keys = await keysOf(ledger);
  try {
    const options = { policy: policyOf(ledger) };
    const content = await isStatement(file, keys.text)
      ? paper(await verifyPaper(piecesOf(file), [keys.text], null, options), [file], timeZone)
      : receipt(await verifyReceipt(await textOf(file), [keys.text], options));
    return [verified('Genuine', 'The ledger signed the contents of ', h('bdi', file.name), '. ', provenance(ledger, keys)), content];
  } catch (error) {
    if (!(error instanceof ProofError)) {
      throw error;
    }

    const named = await ledgerNamedIn(file).catch(() => undefined) ?? ledger;
    return named === ledger
      ? h('div.note.alarm', { role: 'alert' }, h('strong', 'This file is not a valid proof'), h('p', sentence(error)))
      : h('div.note.warning', { role: 'alert' }, h('strong', `This file names the ledger ‘${named}’`),
        h('p', `It is not verified, because this page has only the keys of ‘${ledger}’.`),
        h('p', button(`Verify it in ${named}`, () => open(path(named, 'verify'), { file }))));
  }
}

/** @param {File} file */
const firstPartsOf = async file => splitParts(await textOf(file.slice(0, PIECE_BYTES)));

/**
 * The ledger of a file's first checkpoint, as the file claims it. It rejects if the file has no checkpoint.
 * @param {File} file
 */
async function ledgerNamedIn(file) {
  const [first] = await firstPartsOf(file);
  return /\/([a-z0-9-]{1,63})\/\d+$/.exec(readPart(first).note.origin)?.[1];
}

/**
 * A statement begins with an opening or a balance. An opening or a closed balance without further parts is a receipt.
 * @param {File} file
 * @param {string} keys
 */
async function isStatement(file, keys) {
  const [first, ...others] = await firstPartsOf(file);
  const kind = (await verifyReceipt(first, [keys]).catch(() => null))?.subject.entry.kind;
  return kind === Kind.balanceStated || (others.length > 0 && (kind === Kind.accountOpened || kind === Kind.closedBalanceStated));
}

/** @param {Blob} file */
async function textOf(file) {
  if (file.size > MOST_BYTES) {
    throw new ProofError('the file is too large. A receipt has at most 16 MiB.');
  }

  let text = '';
  for await (const piece of piecesOf(file)) {
    text += piece;
  }

  return text;
}

/**
 * Reads a file in pieces. An editor or a mail program may have added a byte order mark, or changed the line ends and the last newline.
 * @param {Blob} file
 */
async function* piecesOf(file) {
  const decoder = new TextDecoder();
  let spaces = '';
  for (let start = 0; start < file.size; start += PIECE_BYTES) {
    const bytes = await file.slice(start, start + PIECE_BYTES).arrayBuffer();
    const text = spaces + decoder.decode(bytes, { stream: start + PIECE_BYTES < file.size });

    // White space waits for the next piece, since it may be the file's last, or half of a CRLF.
    const end = Math.max(text.trimEnd().length, text.length - PIECE_BYTES);
    spaces = text.slice(end);
    yield text.slice(0, end).replaceAll('\r\n', '\n');
  }

  yield '\n';
}

/** @param {import('../../verify/types.js').Receipt} proven */
function receipt({ subject, decision, versions }) {
  const { kind, id, timestamp, effectiveAt, postAt, asset, before = 0n, chart, replacedBy } = subject.entry;
  const isBalance = kind === Kind.closedBalanceStated;
  const { transfers = [], reference } = subject.entry.transfers ? subject.entry : (versions[0] ?? subject).entry;
  const assets = decision?.entry.agreement?.assets;
  return h('div.columns',
    h('section',
      h('h2', kind in EVENTS ? `The transaction ${id} ${EVENTS[kind]}`
        : isBalance ? `The closing balance of ${id}`
          : chart ? 'The chart of accounts was set' : `An entry of kind ${kind}, which moves no money`),
      chart && h('pre', chart),
      captures(subject.entry),
      kind in EVENTS && transfers.length > 0 && table('table.transfers', [
        ['Debit', 'name', i => transfers[i].debit], ['Credit', '', i => transfers[i].credit],
        ['Amount', 'number', i => amount(transfers[i].amount, assets?.[i])],
      ], [...transfers.keys()]),
      h('dl.facts', fact('Recorded', time(timeOf(timestamp))), effectiveAt !== undefined && fact('Effective', date(timeOf(effectiveAt))),
        isBalance && [fact('Balance', amount(balanceOf(subject.entry), asset)), fact('Before', time(timeOf(before)))],
        terms(subject.entry, postAt ? timeOf(postAt) : null, assets),
        replacedBy && fact('Replaced by', replacedBy),
        reference && fact('Reference', reference)),
      signature(subject)),
    way(subject));
}
