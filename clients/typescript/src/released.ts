// A service before 3.0 answers the repeat of a reservation with 200 even if its money was released. That is no success.

import { Refused } from './errors.js';
import type { ProblemCode, Transaction } from './models.js';

const STATUS = 422;

/** Returns a transaction that a request has made or repeated, unless it is voided or has expired. */
export function unlessReleased<T extends Transaction>(transaction: T): T {
  const replacedBy = transaction.resolution?.replacedBy;
  if (replacedBy) {
    throw refusalOf(transaction, 'already-replaced', `was replaced by '${replacedBy}'. Continue with that one.`, replacedBy);
  }

  if (transaction.status === 'voided') {
    throw refusalOf(transaction, 'already-voided', 'was voided. To reserve again, use a new id.');
  }

  if (transaction.status === 'expired') {
    throw refusalOf(transaction, 'already-expired', 'has expired. To reserve again, use a new id.');
  }

  return transaction;
}

function refusalOf({ id }: Transaction, code: ProblemCode, end: string, replacedBy?: string): Refused {
  const detail = `The pending transaction '${id}' ${end}`;
  const title = 'The pending transaction has ended.';
  return new Refused(detail, STATUS, { type: `urn:synod:problem:${code}`, title, status: STATUS, detail, replacedBy });
}
