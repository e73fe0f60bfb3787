// @ts-check
// An account's proven statement, from its opening or from a balance that was proved before.

import { Kind, verifyStatement } from '../../verify/verify.js';
import { ask, askText, path, withQuery } from '../api.js';
import { choice, form, h, later } from '../dom.js';
import { counted, moment, money, unit } from '../format.js';
import { toAccount } from '../links.js';
import { paper } from '../paper.js';
import { Alarm, proofPath, prove } from '../trust.js';
import { provenance, verified, verifying } from '../verdict.js';

/** @param {Page} page */
export function statement({ ledger: { name: ledger, timeZone }, id, query, signal, open }) {
  const [here, from] = [path(ledger, 'accounts', id, 'statement'), query.get('from')];

  /** @param {Api.StatedBalances} stated */
  const beginnings = ({ balances, asset }) => balances.length > 0 && form('form.filter',
    values => open(withQuery(here, Object.fromEntries(values))),
    choice('Start from', 'from', [
      ['', 'the opening of the account'],
      ...balances.map(one => [String(one.index), `${moment(one.timestamp)}: ${money(one.balance, asset)} ${unit(asset)}`]),
    ], from),
    h('button', 'Show'));

  async function verify() {
    const file = await askText(proofPath(ledger, ['accounts', id, 'statement'], { from }), signal);
    const { proven, keys } = await prove(ledger, file, verifyStatement, ({ begin, end }) => [begin ?? end, end]);
    const first = proven.begin ?? proven.end;
    if (proven.end.entry.id !== id || (Number(from) > 0 ? String(first.index) !== from : first.entry.kind !== Kind.accountOpened)) {
      throw new Alarm('The service sent the wrong proof', 'The proof is signed, but it is for another account or starting point.');
    }

    return [
      verified('Balance and history verified in this browser',
        `The ledger signed the balance and ${counted(proven.postings.length, 'posting')}. No posting is missing. `,
        provenance(ledger, keys)),
      paper(proven, file, timeZone),
    ];
  }

  return [
    h('h1', 'Balance proof of ', toAccount(ledger, id)),
    later(ask(path(ledger, 'accounts', id, 'stated-balances'), signal).then(beginnings, () => null), ''),
    verifying(verify),
  ];
}
