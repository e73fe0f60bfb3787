// @ts-check
// A statement as a document. It is made from the verified file alone, so that the same file gives the same paper anywhere.

import { hex } from '../verify/proof.js';
import { Kind } from '../verify/verify.js';
import { balanceOf } from './claims.js';
import { fact, h, saving } from './dom.js';
import { amount, count, date, figure, keyName, time, timeOf, unit } from './format.js';
import { table } from './table.js';
import { witnessedBy } from './verdict.js';

/**
 * @param {import('../verify/types.js').Statement} statement
 * @param {string} file
 * @param {string} timeZone
 */
export function paper({ begin, postings, end }, file, timeZone) {
  const { id, asset = '', normalSide, timestamp } = end.entry;
  let balance = begin ? balanceOf(begin.entry) : 0n;
  /** @param {import('../verify/types.js').Entry} entry */
  const dateOf = entry => entry.effectiveAt ?? entry.timestamp;
  const lines = postings.toSorted((a, b) => Number(dateOf(a.entry) - dateOf(b.entry))).map(({ entry, debits, credits }) =>
    ({ entry, debits, credits, balance: balance += balanceOf({ ...entry, debits, credits, normalSide }) }));
  const side = (/** @type {bigint} */ minor) => minor !== 0n && figure(minor, asset);
  /** @param {import('../verify/types.js').Entry} entry */
  const otherSide = ({ transfers = [] }) =>
    [...new Set(transfers.flatMap(({ debit, credit }) => debit === id ? credit : credit === id ? debit : []))].join(', ');
  return h('article.paper',
    h('dl.facts',
      fact('Account', id),
      begin && fact(begin.entry.kind === Kind.accountOpened ? 'Opened' : 'From', time(timeOf(begin.entry.timestamp))),
      begin && fact('Opening balance', amount(balanceOf(begin.entry), asset)),
      fact('As of', time(timeOf(timestamp))),
      fact('Balance', h('strong', amount(balanceOf(end.entry), asset))),
      witnessedBy(end.witnesses)),
    h('p.actions', h('button', { type: 'button', onclick: () => print() }, 'Print'),
      saving('Download the file', `${id}.statement.txt`, file)),
    lines.length > 0 && table('table.postings', [
      ['Date', 'date', ({ entry }) => date(timeOf(dateOf(entry)))],
      ['Transaction', 'name', ({ entry }) => entry.id],
      ['Reference', '', ({ entry }) => entry.reference],
      ['Counterparty', '', ({ entry }) => otherSide(entry)],
      [`Debit, ${unit(asset)}`, 'number', line => side(line.debits)],
      [`Credit, ${unit(asset)}`, 'number', line => side(line.credits)],
      [`Balance, ${unit(asset)}`, 'number', line => figure(line.balance, asset)],
    ], lines),
    h('footer.quiet.small',
      h('p', begin
        ? 'Postings are sorted by date. None is missing, because they add up to the signed totals of debits and credits.'
        : 'This file proves only the balance, not the postings behind it.', ` Dates are in ${timeZone}.`),
      h('p', `Entry ${count(end.index)} of `, h('code', end.origin), end.height > 0n && `, block ${count(end.height)}`,
        ', key ', h('code', keyName(end.keyId)), ', root ', h('code', hex(end.root)),
        '. You can verify the downloaded file offline.')));
}
