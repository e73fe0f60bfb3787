// @ts-check
// The words for reversing each kind of transaction. The request is always the same, but only some reversals pay the customer.

import { isUndoing } from '../figures.js';
import { isRefund, orderCorrectedBy } from '../links.js';
import { CREDIT_ENDING, isGrant, USUAL_GIVERS } from '../payment.js';

/**
 * @typedef {object} Wording
 * @property {string} button
 * @property {string} verb It precedes the transaction's id in the dialog's title.
 * @property {(amount: string) => string} confirm
 * @property {string} [loses] The verb for an account that the reversal debits. A refund has none.
 */

/** @type {Record<string, Wording>} */
const OF = {
  payment: { button: 'Refund', verb: 'Refund', confirm: amount => `Refund ${amount}` },
  refund: { button: 'Undo this refund', verb: 'Undo', confirm: amount => `Charge ${amount} again`, loses: 'pays' },
  correction: { button: 'Undo this correction', verb: 'Undo', confirm: amount => `Charge ${amount} again`, loses: 'pays' },
  credit: { button: 'Take back', verb: 'Take back', confirm: amount => `Take back ${amount}`, loses: 'loses' },
  reversal: { button: 'Undo this reversal', verb: 'Undo', confirm: amount => `Post ${amount} again`, loses: 'is debited' },
  entry: { button: 'Reverse', verb: 'Reverse', confirm: amount => `Reverse ${amount}`, loses: 'is debited' },
};

/** @type {(history: OrderHistory, shown: Api.Transaction) => Wording} */
export function wordingOf(history, shown) {
  const ofFirst = wordingOfFirst(history.steps[0]);
  if (!isUndoing(history, shown)) {
    return ofFirst;
  }

  if (orderCorrectedBy(shown.id)) {
    return OF.correction;
  }

  return ofFirst === OF.payment && isRefund(shown.id) ? OF.refund : OF.reversal;
}

/** @param {OrderHistory} history False for credit and for a year-end entry, which charge no customer. */
export const isPayment = ({ steps }) => wordingOfFirst(steps[0]) === OF.payment;

/** @param {Api.Transaction} first */
function wordingOfFirst(first) {
  const isCredit = isGrant(first) || first.id.endsWith(CREDIT_ENDING) || first.transfers.every(one => USUAL_GIVERS.includes(one.debit));
  return first.metadata?.['year-end'] === 'true' ? OF.entry : isCredit ? OF.credit : OF.payment;
}
