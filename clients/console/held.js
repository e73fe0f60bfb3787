// @ts-check
// Payments that a freeze concerns.

import { accountsOf } from './lookup.js';
import { isOverdue, netDebits, remainingOf, sidesOf } from './payment.js';

/**
 * The frozen accounts whose balance these transfers lower.
 * @param {string} ledger
 * @param {Move[]} moves
 */
export async function frozenPayers(ledger, moves) {
  const accounts = await accountsOf(ledger, sidesOf(moves));
  return netDebits(moves).filter(({ account, net }) => {
    const { status, normalSide } = accounts.get(account) ?? {};
    return status === 'frozen' && (normalSide === 'credit' ? net > 0n : net < 0n);
  }).map(one => one.account);
}

/** @type {(ledger: string, payment: Api.Transaction) => Promise<string[]>} The accounts whose freeze holds it back past its date. */
export const freezesHolding = async (ledger, payment) => isOverdue(payment) ? frozenPayers(ledger, remainingOf(payment)) : [];
