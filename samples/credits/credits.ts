// Prepaid credits. Each function can be repeated after a crash, because its ids and dates come from the caller's records.

import { type Ledger, Refused, type Transaction } from 'synod-client';

const asset = 'CREDIT/0';

// The refusals of a retry whose reservation holds no money any more.
const RELEASED = ['already-replaced', 'already-voided', 'already-expired'];

export const WALLETS = 'wallets:';

/** A job reserves its `estimate` for at most `seconds`. */
export interface Job { id: string; customer: string; estimate: bigint; seconds: number }

/** The chart opens a customer's wallet at its first credit. */
export async function setUp(books: Ledger): Promise<void> {
  await books.create();

  // Setting the chart replaces all rules, also those that staff have added.
  if ((await books.chart()).revision > 0) {
    return;
  }

  await books.setChart({
    revision: 0,
    rules: [
      { accounts: 'issued', asset, normalSide: 'debit', overdraft: 'unlimited' },
      { accounts: 'promotions', asset, normalSide: 'debit', overdraft: 'unlimited' },
      { accounts: 'plans', asset, normalSide: 'debit', overdraft: 'unlimited' },
      { accounts: 'used', asset, overdraft: 'unlimited' },
      { accounts: `${WALLETS}*`, asset },
    ],
  });
}

export async function topUp(books: Ledger, order: string, customer: string, amount: bigint): Promise<void> {
  await books.transactions.submit({ id: `top-up/${order}`, transfers: [{ debit: 'issued', credit: WALLETS + customer, amount }] });
}

/** Jobs spend these credits before bought ones. At the expiry, the ledger returns the rest to `promotions`. */
export async function giveTrial(books: Ledger, customer: string, amount: bigint, expiresAt: Date): Promise<void> {
  const transfers = [{ debit: 'promotions', credit: WALLETS + customer, amount, expiresAt }];
  await books.transactions.submit({ id: `trial/${customer}`, transfers });
}

/** Gives a month's allowance, which first settles a debt. */
export async function giveAllowance(books: Ledger, customer: string, month: string, amount: bigint, expiresAt: Date): Promise<void> {
  const transfers = [{ debit: 'plans', credit: WALLETS + customer, amount, expiresAt }];
  await books.transactions.submit({ id: `plan/${customer}/${month}`, transfers, settlesDebt: true });
}

/** Ends a month's allowance permanently. Running jobs keep what they have reserved. */
export async function cancel(books: Ledger, customer: string, month: string): Promise<void> {
  const id = `plan/${customer}/${month}`;

  // An allowance that only settled a debt gave no grant.
  if ((await books.transactions.get(id)).grantChanges) {
    await books.grants.change(id, { expiresAt: 'now' });
  }
}

export async function walletOf(books: Ledger, customer: string): Promise<{ available: bigint; expiring: bigint }> {
  const { available, grants } = await books.accounts.get(WALLETS + customer);
  return { available, expiring: sum(grants?.map(grant => grant.left)) };
}

/**
 * Reserves a job's estimate while it works, and charges the price that it returns. A job that fails or crashes costs nothing. Two
 * concurrent runs of one job both work, but only one price is charged.
 */
export async function runJob(books: Ledger, job: Job, work: () => Promise<bigint>): Promise<'done' | 'too few credits' | 'ended earlier'> {
  const id = `job/${job.id}`;
  try {
    const transfers = [{ debit: WALLETS + job.customer, credit: 'used', amount: job.estimate }];
    const first = await books.transactions.reserve({ id, transfers, timeout: job.seconds })
      .catch(error => error instanceof Refused && RELEASED.includes(error.code) ? books.transactions.get(id) : Promise.reject(error));
    if (!await isOpen(books, first)) {
      return 'ended earlier';
    }
  } catch (error) {
    if (error instanceof Refused && error.code === 'insufficient-funds') {
      return 'too few credits';
    }

    throw error;
  }

  let price = 0n;
  try {
    price = await work();
    return 'done';
  } finally {
    await charge(books, id, price);
  }
}

// The work is done, so the price is charged even if that leaves a debt. A top-up or the next allowance settles it.
async function charge(books: Ledger, id: string, price: bigint): Promise<void> {
  try {
    await books.transactions.settle(id, { price, workIsDone: true });
  } catch (error) {
    // Staff have captured more than the price already.
    if (error instanceof Refused && error.code === 'amount-exceeds-pending') {
      return charge(books, id, 0n);
    }

    // Another run has charged its price, staff have cancelled the job, or it has expired and costs nothing more.
    if (!(error instanceof Refused && ['transaction-conflict', 'already-voided', 'already-expired'].includes(error.code))) {
      throw error;
    }
  }
}

/** Staff may have prolonged a reservation, by replacing it. */
async function isOpen(books: Ledger, step: Transaction): Promise<boolean> {
  const successor = step.resolution?.replacedBy;
  return successor ? isOpen(books, await books.transactions.get(successor)) : step.status === 'pending';
}

function sum(amounts?: readonly bigint[] | null): bigint {
  return (amounts ?? []).reduce((total, amount) => total + amount, 0n);
}
