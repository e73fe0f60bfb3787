// @ts-check
// Why an account could not pay an amount at some time.

import { ask, path, withQuery } from './api.js';
import { fact, field, form, h, put } from './dom.js';
import { amount, moment, momentAt, readMoney, time } from './format.js';

/** @param {Api.Account} account */
export const reservedOf = ({ balance, available }) => BigInt(balance) - BigInt(available);

/** @param {Pick<Api.Account, 'overdraft' | 'asset'>} account */
export const overdraftOf = ({ overdraft, asset }) => overdraft === 'unlimited' ? overdraft : amount(overdraft, asset);

export const LIMIT_NAMES = { day: 'Daily limit', month: 'Monthly limit' };

/** @param {Pick<Api.DebitLimit, 'amount' | 'used'>} limit A lowered limit or a forced debit can leave more used than is allowed. */
export const roomOf = ({ amount: most, used }) => BigInt(most) > BigInt(used) ? BigInt(most) - BigInt(used) : 0n;

/**
 * A refusal with the reset of its debit limit in the ledger's time zone. The service writes it in UTC.
 * @template {Partial<Pick<Api.Problem, 'type' | 'detail'>>} T
 * @param {T} problem
 */
export const inLocalTime = problem => problem.type?.endsWith(':debit-limit-exceeded')
  ? { ...problem, detail: problem.detail?.replace(/(?<=resets at )[\d-]+T[\d:.]+Z/, moment) }
  : problem;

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

    // A read of the past has no limits.
    const exceeded = (then.debitLimits ?? []).filter(limit => wanted > roomOf(limit));
    put(result, h('div.note',
      h('strong', lacking > 0n ? ['With today’s overdraft, the account was short by ', amount(lacking, asset)]
        : exceeded.length > 0 ? 'This debit would exceed a limit' : 'The account had enough money'),
      exceeded.map(limit =>
        h('p', `The ${LIMIT_NAMES[limit.per].toLowerCase()} leaves `, amount(roomOf(limit), asset), ' until ', time(limit.resetsAt), '.')),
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
