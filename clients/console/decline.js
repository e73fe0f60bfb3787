// @ts-check
// Why an account could not pay an amount at some time.

import { ask, path, Problem, withQuery } from './api.js';
import { fact, field, form, h, InputError, put } from './dom.js';
import { amount, dayOf, momentAt, readMoney, time } from './format.js';
import { firstDayOf, limitName, roomOf } from './limits.js';

/** @typedef {{title: Child, text?: Child}} Cause */

/** @param {Api.Account} account */
export const reservedOf = ({ balance, available }) => BigInt(balance) - BigInt(available);

/** @param {Pick<Api.Account, 'overdraft' | 'asset'>} account */
export const overdraftOf = ({ overdraft, asset }) => overdraft === 'unlimited' ? overdraft : amount(overdraft, asset);

/**
 * @param {Page} page
 * @param {Api.Account} account
 */
export function decline({ ledger, id, signal }, { asset }) {
  const result = h('div', { role: 'status' });

  /** @param {URLSearchParams} values */
  async function explain(values) {
    put(result);
    const [wanted, typed] = [readMoney(values.get('amount') ?? '', asset), values.get('time')];
    const [at, here] = [typed && momentAt(typed), path(ledger.name, 'accounts', id)];
    /** @type {Api.Account[]} */
    const [now, then = now] = await Promise.all([ask(here, signal), ...at ? [readAt(here, at, signal)] : []]);
    const causes = [...ofFunds(now, then, wanted), ...ofStatus(now), ...ofLimits(now, at, wanted)];
    const [first, ...others] = causes.length > 0 ? causes : [unexplained(now, at)];
    put(result, h('div.note',
      h('strong', first.title), first.text && h('p', first.text), others.map(one => h('p', one.title, '. ', one.text)),
      h('dl.facts', fact('Time', at ? time(at) : 'now'), fact('Balance then', amount(then.balance, asset)),
        fact('Reserved then', amount(reservedOf(then), asset)), fact('Available then', amount(then.available, asset)),
        fact('Status today', now.status), fact('Overdraft today', overdraftOf(now)))));
  }

  return h('details', h('summary', 'Explain a decline'),
    h('p.quiet', 'The ledger does not record refused payments. This shows how much the account could pay at that time.'),
    form('form.filter', explain, field('Declined amount', { name: 'amount', inputmode: 'decimal', required: true, size: 12 }),
      field(`Time in ${ledger.timeZone} (default: now)`, { name: 'time', type: 'datetime-local', step: 1 }), h('button', 'Explain')),
    result);
}

/** @type {(address: string, at: string, signal: AbortSignal) => Promise<Api.Account>} The service waits for a time just ahead. */
const readAt = (address, at, signal) => ask(withQuery(address, { at }), signal).catch(error =>
  Promise.reject(error instanceof Problem && error.status === 400 && Date.parse(at) > Date.now()
    ? new InputError('That time is in the future. Enter the time of the decline, or leave it empty for now.') : error));

/** @type {(now: Api.Account, then: Api.Account, wanted: bigint) => Cause[]} */
function ofFunds({ overdraft, asset }, then, wanted) {
  const lacking = overdraft === 'unlimited' ? 0n : wanted - BigInt(then.available) - BigInt(overdraft);
  return lacking <= 0n ? [] : [{
    title: ['With today’s overdraft, the account was short by ', amount(lacking, asset)],
    text: lacking <= reservedOf(then) && 'Pending transactions had reserved the missing money.',
  }];
}

/** @type {(now: Api.Account) => Cause[]} */
const ofStatus = ({ status }) =>
  status === 'open' ? [] : [{ title: `The account is ${status} today`, text: `A ${status} account cannot pay.` }];

/** @param {Api.Account} account A payment out of a debit-normal account is a credit, which no limit counts. */
const limitsOf = ({ normalSide, debitLimits }) => normalSide === 'credit' ? debitLimits ?? [] : [];

/**
 * A read of the past has no limits. Today's use stands in for that of an earlier time in the same period.
 * @type {(now: Api.Account, at: string | null, wanted: bigint) => Cause[]}
 */
function ofLimits(now, at, wanted) {
  const texts = limitsOf(now).flatMap(limit => {
    const name = `The ${limitName(limit.per).toLowerCase()}`;
    if (at && dayOf(at) < firstDayOf(limit)) {
      return wanted > BigInt(limit.amount) ? [[`${name} is `, amount(limit.amount, now.asset), ' today. ']] : [];
    }

    return wanted > roomOf(limit) ? [[`${name} leaves `, amount(roomOf(limit), now.asset), ' until ', time(limit.resetsAt), '. ']] : [];
  });
  return texts.length === 0 ? [] : [at
    ? { title: 'A debit limit is the likely cause', text: [texts, 'The ledger does not keep how much was used at that time.'] }
    : { title: 'This debit would exceed a limit', text: texts }];
}

/** @type {(now: Api.Account, at: string | null) => Cause} */
const unexplained = (now, at) => at && limitsOf(now).length > 0 ? {
  title: 'The account had enough money, but it has a debit limit',
  text: 'The ledger does not keep how much of it was used at that time. Other possible causes: a freeze, a lower overdraft, '
    + 'a balance bound, or the other account.',
} : {
  title: 'The account had enough money',
  text: `Possible causes: ${at ? 'an earlier freeze or debit limit, a lower overdraft, ' : ''}a balance bound, or the other account.`,
};
