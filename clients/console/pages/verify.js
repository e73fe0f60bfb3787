// @ts-check
// A receipt or a statement from anywhere, verified with the keys that this browser trusts. Nothing of the file is sent.

import { readKeys } from '../../verify/proof.js';
import { splitParts } from '../../verify/text.js';
import { Kind, ProofError, verifyReceipt, verifyStatement } from '../../verify/verify.js';
import { balanceOf } from '../claims.js';
import { dropZone, fact, form, h, later, put } from '../dom.js';
import { amount, date, keyName, time, timeOf } from '../format.js';
import { paper } from '../paper.js';
import { table } from '../table.js';
import { canVerify, keysOf, policyOf, removePolicy, requirePolicy, sentence, trustKeys } from '../trust.js';
import { provenance, verified, verifying } from '../verdict.js';
import { way } from '../way.js';
import { captures, signature, terms } from './transaction.js';

const MAGIC = 'c2sp.org/tlog-proof';
const MOST_BYTES = 17 << 20;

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
export function verify({ ledger, file }) {
  const [result, keys] = [h('div', { 'aria-live': 'polite' }), h('section.keys')];
  const take = (/** @type {File} */ given) => put(result, verifying(() => check(ledger, given)));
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
 */
async function check({ name: ledger, timeZone }, file) {
  const keys = await keysOf(ledger);
  try {
    if (file.size > MOST_BYTES) {
      throw new ProofError('the file is too large. A proof has at most 16 MiB.');
    }

    // An editor or a mail program may have added a byte order mark, or changed the line ends and the last newline.
    const text = `${(await file.text()).replaceAll('\r\n', '\n').trimEnd()}\n`;
    const first = await verifyReceipt(splitParts(text)[0], [keys.text]).catch(() => null);
    const isStatement = first?.subject.entry.kind === Kind.balanceStated || first?.subject.entry.kind === Kind.accountOpened;
    const options = { policy: policyOf(ledger) };
    const content = isStatement
      ? paper(await verifyStatement(text, [keys.text], options), text, timeZone)
      : receipt(await verifyReceipt(text, [keys.text], options));
    return [verified('Genuine', 'The ledger signed the contents of ', h('bdi', file.name), '. ', provenance(ledger, keys)), content];
  } catch (error) {
    if (!(error instanceof ProofError)) {
      throw error;
    }

    return h('div.note.alarm', { role: 'alert' }, h('strong', 'This file is not a valid proof'), h('p', sentence(error)));
  }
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
