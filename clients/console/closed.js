// @ts-check
// Closed months, and the proof of an account's balance at the end of one.

import { Kind, verifyReceipt } from '../verify/verify.js';
import { askText, path, Problem, putText, withQuery } from './api.js';
import { balanceOf } from './claims.js';
import { h, saving } from './dom.js';
import { amount, dayOf, monthAfter, period, timeOf } from './format.js';
import { Alarm, proofPath, prove } from './trust.js';
import { provenance, verified, verifying } from './verdict.js';

/**
 * The month that an address names; null for any other period.
 * @param {URLSearchParams} query
 */
export const monthOf = query => /^\d{4}-(0[1-9]|1[0-2])$/.exec(query.get('period') ?? '')?.[0] ?? null;

/**
 * @param {Api.LedgerWithHeads} ledger
 * @param {string} month
 */
export const isClosed = ({ closedBefore }, month) => closedBefore !== null && dayOf(closedBefore) >= monthAfter(month);

/**
 * @param {Page} page
 * @param {string} id
 * @param {string} month
 */
export const closingProof = ({ ledger: { name: ledger }, rights }, id, month) => verifying(async () => {
  const address = proofPath(ledger, ['accounts', id, 'proof', month]);
  const file = await askText(address).catch(error => !(error instanceof Problem && error.is('not-found')) ? Promise.reject(error)
    : rights.writes ? putText(address)
    : Promise.reject(new Error('This balance is not signed yet. A user with write permission must request the proof first.')));
  const { proven: { subject: { entry } }, keys } = await prove(ledger, file, verifyReceipt, one => [one.subject]);
  const { kind, before = 1n, asset } = entry;
  const endsMonth = dayOf(timeOf(before - 1n)).startsWith(month) && !dayOf(timeOf(before)).startsWith(month);
  if (kind !== Kind.closedBalanceStated || entry.id !== id || !endsMonth) {
    throw new Alarm('The service sent the wrong proof', 'The proof is signed, but it is for another account or date.');
  }

  const postings = withQuery(path(ledger, 'accounts', id, 'statement'), { period: month });
  return [
    verified('Closing balance verified in this browser',
      'The ledger signed a balance of ', h('b', amount(balanceOf(entry), asset)), ` for ${id} at the end of ${period(month)}. `,
      provenance(ledger, keys)),
    h('p.actions', saving('Download the proof', `${id}.${month}.tlog-proof`, file),
      rights.readsAll && h('a.button', { href: postings }, 'Prove all postings of the month')),
  ];
});
