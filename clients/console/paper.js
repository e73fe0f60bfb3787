// @ts-check
// A statement as a document. It is made from the verified file alone, so that the same file gives the same paper anywhere.

import { hex } from '../verify/proof.js';
import { Kind, verifyStatementFiles } from '../verify/verify.js';
import { balanceOf } from './claims.js';
import { button, fact, h, save } from './dom.js';
import { amount, count, counted, date, figure, keyName, time, timeOf, unit } from './format.js';
import { table } from './table.js';
import { witnessedBy } from './verdict.js';

/** @import { ExpectedStatement, Options, Pieces, Posting, StatementSummary } from '../verify/types.js' */
/** @typedef {StatementSummary & {lines: ReturnType<typeof lineOf>[] | null}} Paper */

const MOST_LINES = 20_000;

/**
 * Verifies a statement of any size. It keeps the lines for a paper only if they are few enough to show.
 * @param {Pieces} files
 * @param {string[]} keys
 * @param {ExpectedStatement | null} expected
 * @param {Options} options
 * @returns {Promise<Paper>}
 */
export async function verifyPaper(files, keys, expected, options) {
  const lines = /** @type {ReturnType<typeof lineOf>[]} */ ([]);
  const onPosting = (/** @type {Posting} */ posting) => lines.length < MOST_LINES && lines.push(lineOf(posting));
  const statement = await verifyStatementFiles(files, keys, expected, { ...options, onPosting });
  return { ...statement, lines: statement.postings > MOST_LINES ? null : lines };
}

/** @param {Posting} posting */
function lineOf({ entry: { id, reference, effectiveAt, timestamp, transfers = [] }, index, debits, credits }) {
  return { id, reference, at: effectiveAt ?? timestamp, index, debits, credits, transfers };
}

/**
 * @param {Paper} statement
 * @param {Blob[]} files
 * @param {string} timeZone
 */
export function paper({ begin, end, opening, closing, postings, lines }, files, timeZone) {
  const { id, asset = '', normalSide, timestamp, before } = end.entry;
  const hasHistory = begin !== end;
  let balance = opening;
  const rows = (lines ?? []).toSorted((a, b) => Number(a.at - b.at || a.index - b.index))
    .map(line => ({ ...line, balance: balance += balanceOf({ debits: line.debits, credits: line.credits, normalSide }) }));
  const side = (/** @type {bigint} */ minor) => minor !== 0n && figure(minor, asset);
  /** @param {ReturnType<typeof lineOf>} line */
  const otherSide = ({ transfers }) =>
    [...new Set(transfers.flatMap(({ debit, credit }) => debit === id ? credit : credit === id ? debit : []))].join(', ');
  return h('article.paper',
    h('dl.facts',
      fact('Account', id),
      hasHistory && [
        fact(begin.entry.kind === Kind.accountOpened ? 'Opened' : 'From', time(timeOf(begin.entry.before ?? begin.entry.timestamp))),
        fact('Opening balance', amount(opening, asset)),
      ],
      fact(before === undefined ? 'As of' : 'Before', time(timeOf(before ?? timestamp))),
      fact('Balance', h('strong', amount(closing, asset))),
      witnessedBy(end.witnesses)),
    h('p.actions', button('Print', () => print()), button('Download the file', () => save(`${id}.statement.txt`, files))),
    lines === null && h('p', `The ${counted(postings, 'posting')} are too many to show. To list them, download the file and run `,
      h('code', 'synod statement verify --postings'), '.'),
    rows.length > 0 && table('table.postings', [
      ['Date', 'date', line => date(timeOf(line.at))],
      ['Transaction', 'name', line => line.id],
      ['Reference', '', line => line.reference],
      ['Counterparty', '', otherSide],
      [`Debit, ${unit(asset)}`, 'number', line => side(line.debits)],
      [`Credit, ${unit(asset)}`, 'number', line => side(line.credits)],
      [`Balance, ${unit(asset)}`, 'number', line => figure(line.balance, asset)],
    ], rows),
    h('footer.quiet.small',
      h('p', hasHistory
        ? 'Postings are sorted by date. None is missing, because they add up to the signed totals of debits and credits.'
        : 'This file proves only the balance, not the postings behind it.', ` Dates are in ${timeZone}.`),
      h('p', `Entry ${count(end.index)} of `, h('code', end.origin), end.height > 0n && `, block ${count(end.height)}`,
        ', key ', h('code', keyName(end.keyId)), ', root ', h('code', hex(end.root)),
        '. You can verify the downloaded file offline.')));
}
