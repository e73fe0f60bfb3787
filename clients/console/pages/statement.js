// @ts-check
// An account's proven statement: of a closed month, from its opening, or from a balance that was proved before.

import { ask, askPage, path, withQuery } from '../api.js';
import { monthOf } from '../closed.js';
import { choice, form, h, later } from '../dom.js';
import { counted, moment, money, period, unit } from '../format.js';
import { toAccount } from '../links.js';
import { paper, verifyPaper } from '../paper.js';
import { proofPath, prove } from '../trust.js';
import { provenance, verified, verifying } from '../verdict.js';

/** @param {Page} page */
export function statement({ ledger: { name: ledger, timeZone }, id, query, signal, open }) {
  const [here, month] = [path(ledger, 'accounts', id, 'statement'), monthOf(query)];
  const from = query.get('from') || undefined;
  const range = month ? { period: month } : { from };

  /** @param {Api.StatedBalances} stated */
  const beginnings = ({ balances, asset }) => balances.length > 0 && form('form.filter',
    values => open(withQuery(here, Object.fromEntries(values))),
    choice('Start from', 'from', [
      ['', 'the opening of the account'],
      ...balances.map(one => [String(one.index), `${moment(one.timestamp)}: ${money(one.balance, asset)} ${unit(asset)}`]),
    ], query.get('from')),
    h('button', 'Show'));

  /** @param {string | null} cursor */
  const fetchFile = cursor => askPage(proofPath(ledger, ['accounts', id, 'statement', 'files'], { ...range, cursor }), { signal });

  /**
   * Fetches the files one by one. They are kept for the download as blobs, which a browser moves to its disk.
   * @param {Blob[]} kept
   */
  async function* fetchFiles(kept) {
    for (let file = await fetchFile(null); ; file = await fetchFile(file.cursor)) {
      kept.push(new Blob([file.text]));
      yield file.text;
      if (file.cursor === null) {
        return;
      }
    }
  }

  async function verify() {
    const kept = /** @type {Blob[]} */ ([]);
    const expected = { ledger, account: id, ...range, timeZone: month ? timeZone : undefined };
    const { proven, keys } = await prove(ledger, fetchFiles(kept),
      (files, trusted, options) => verifyPaper(files, trusted, expected, options), ({ begin, end }) => [begin, end]);
    return [
      verified('Balance and history verified in this browser',
        `The ledger signed the balance and ${counted(proven.postings, 'posting')}. No posting is missing. `,
        provenance(ledger, keys)),
      paper(proven, kept, timeZone),
    ];
  }

  return [
    h('h1', 'Balance proof of ', toAccount(ledger, id), month && `, ${period(month)}`),
    !month && later(ask(path(ledger, 'accounts', id, 'stated-balances'), signal).then(beginnings, () => null), ''),
    verifying(verify),
  ];
}
