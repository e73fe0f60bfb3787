// @ts-check
// The service's refusals in the console's words. The service gives times in UTC, and advice for programs.

import { withLocalTimes } from './format.js';

const FOR_PROGRAMS = /\b(past(Limits|Overdraft|Freeze)|ifRemaining|expiresAt|in amounts|Read it again)\b/;

/** @type {Record<string, string | undefined>} */
const ADVICE = {
  'debit-limit-exceeded': 'To allow more for this period only, press ‘Adjust’ beside the limit on the account’s page.',
  'account-frozen': 'To book this, press ‘Unfreeze’ on the account’s page. A refund can instead ‘Go past a freeze’.',
  'account-changed': 'Review your change again.',
};

/** @param {{type?: string, detail?: string}} problem */
export function detailOf({ type, detail = '' }) {
  const facts = detail.split(/(?<=\.) (?=[A-Z])/).filter(sentence => !FOR_PROGRAMS.test(sentence)).join(' ') || detail;
  return [withLocalTimes(facts), ADVICE[type?.split(':').at(-1) ?? '']]
    .filter(Boolean).join(' ').replace(/: its revision is \d+/, ' meanwhile');
}
