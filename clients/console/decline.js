// @ts-check
// Why an account could not pay an amount at some time.

import { ask, path, withQuery } from './api.js';
import { fact, field, form, h, put } from './dom.js';
import { amount, momentAt, readMoney, time } from './format.js';
import { limitName, roomOf } from './limits.js';

/** @param {Api.Account} account */
export const reservedOf = ({ balance, available }) => BigInt(balance) - BigInt(available);

/** @param {Pick<Api.Account, 'overdraft' | 'asset'>} account */
export const overdraftOf = ({ overdraft, asset }) => overdraft === 'unlimited' ? overdraft : amount(overdraft, asset);

/**
 * @param {Page} page
 * @param {Api.Account} now
 */
export function decline({ ledger, id, signal }, now) {
  const { asset, status, overdraft } = now;
  const result = h('div', { role: 'status' });

  /** @param {URLSearchParams} values */
  async function explain(values) {
    put(result);
    const [wanted, typed] = [readMoney(values.get('amount') ?? '', asset), values.get('time')];
    const at = typed && momentAt(typed);
    /** @type {Api.Account} */
    const then = await ask(withQuery(path(ledger.name, 'accounts', id), { at }), signal);
    const lacking = overdraft === 'unlimited' ? 0n : wanted - BigInt(then.available) - BigInt(overdraft);

    // A read of the past has no limits. A payment out of a debit-normal account is a credit, which no limit counts.
    const limits = now.normalSide === 'credit' ? then.debitLimits ?? [] : [];
    const exceeded = limits.filter(limit => wanted > roomOf(limit));
    put(result, h('div.note',
      h('strong', lacking > 0n ? ['With today’s overdraft, the account was short by ', amount(lacking, asset)]
        : exceeded.length > 0 ? 'This debit would exceed a limit' : 'The account had enough money'),
      exceeded.map(limit =>
        h('p', `The ${limitName(limit.per).toLowerCase()} leaves `, amount(roomOf(limit), asset), ' until ', time(limit.resetsAt), '.')),
      h('p', lacking > 0n && lacking <= reservedOf(then) && 'Pending transactions had reserved the missing money. ',
        status !== 'open' ? `The account is ${status} today. A ${status} account cannot pay.`
        : lacking <= 0n && 'Other possible causes: a freeze, a lower overdraft, a debit limit, a balance bound, or the other account.'),
      h('dl.facts', fact('Time', at ? time(at) : 'now'), fact('Balance then', amount(then.balance, asset)),
        fact('Reserved then', amount(reservedOf(then), asset)), fact('Available then', amount(then.available, asset)),
        fact('Status today', status), fact('Overdraft today', overdraftOf(now)))));
  }

  return h('details', h('summary', 'Explain a decline'),
    h('p.quiet', 'The ledger does not record refused payments. This shows how much the account could pay at that time.'),
    form('form.filter', explain, field('Declined amount', { name: 'amount', inputmode: 'decimal', required: true, size: 12 }),
      field(`Time in ${ledger.timeZone} (default: now)`, { name: 'time', type: 'datetime-local', step: 1 }), h('button', 'Explain')),
    result);
}
