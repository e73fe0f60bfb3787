// Prepaid credits. Each function can be repeated after a crash, because its ids and dates come from the caller's records.

import { type Ledger, Refused, type Transaction } from 'synod-client';

const asset = 'CREDIT/0';

// The refusals of a reservation that has changed since it was read.
const CHANGED = ['remaining-changed', 'already-replaced', 'already-posted', 'already-voided', 'already-expired'];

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

/** Gives a month's allowance, which first settles a debt. A grant pays no debt, so that part gets no expiry. */
export async function giveAllowance(books: Ledger, customer: string, month: string, amount: bigint, expiresAt: Date): Promise<void> {
  const account = WALLETS + customer;
  const { balance, available, permanent } = await books.accounts.get(account).catch(emptyIfNew);
  const debt = -(permanent ?? available);
  const settled = least(debt > 0n ? debt : 0n, amount);
  const transfers = [
    { debit: 'plans', credit: account, amount: settled },
    { debit: 'plans', credit: account, amount: amount - settled, expiresAt },
  ].filter(transfer => transfer.amount > 0n);
  try {
    await books.transactions.submit({ id: `plan/${customer}/${month}`, transfers, bounds: [{ account, atMost: balance + amount }] });
  } catch (error) {
    // A top-up came after the read, and may have paid the debt.
    if (error instanceof Refused && error.code === 'out-of-bounds') {
      return giveAllowance(books, customer, month, amount, expiresAt);
    }

    // A conflict means that an earlier run gave this month's allowance, after it had read another balance.
    if (!(error instanceof Refused && error.code === 'transaction-conflict')) {
      throw error;
    }
  }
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
  try {
    const id = `job/${job.id}`;
    const first = await books.transactions.reserve({ id, transfers: use(job, job.estimate), timeout: job.seconds })
      .catch(error => error instanceof Refused && CHANGED.includes(error.code) ? books.transactions.get(id) : Promise.reject(error));
    if ((await newestStep(books, first)).step.status !== 'pending') {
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
    await charge(books, job, price);
  }
}

async function charge(books: Ledger, job: Job, price: bigint): Promise<void> {
  const { step, captured } = await newestStep(books, await books.transactions.get(`job/${job.id}`));
  const due = price - captured;
  try {
    if (step.status === 'pending' && due <= 0n) {
      await books.transactions.void(step.id);
    } else if (step.status === 'pending') {
      await books.transactions.submit({ ...bill(job, due, sum(step.remaining)), replaces: step.id, ifRemaining: step.remaining });
    } else if (step.status === 'expired' && due > 0n) {
      // The job has outlasted its reservation, which now covers nothing.
      await books.transactions.submit(bill(job, due, 0n));
    }
  } catch (error) {
    if (error instanceof Refused && CHANGED.includes(error.code)) {
      return charge(books, job, price);
    }

    // A conflict means that another run has charged its price.
    if (!(error instanceof Refused && error.code === 'transaction-conflict')) {
      throw error;
    }
  }
}

// The work is done, so more than the reserved amount is charged even if that leaves a debt. A top-up or the next allowance settles it.
function bill(job: Job, due: bigint, reserved: bigint) {
  return { id: `bill/${job.id}`, transfers: use(job, due), pastOverdraft: due > reserved, pastFreeze: due > reserved };
}

/** Follows the replacements of a reservation to the newest, and sums their captures. Staff may have prolonged it, or charged a part. */
async function newestStep(books: Ledger, step: Transaction, captured = 0n): Promise<{ step: Transaction; captured: bigint }> {
  if (step.status === 'pending') {
    return { step, captured: captured + sum(step.transfers.map(one => one.amount)) - sum(step.remaining) };
  }

  for await (const capture of books.transactions.list({ partOf: step.id })) {
    captured += sum(capture.transfers.map(one => one.amount));
  }

  const successor = step.resolution?.replacedBy;
  return successor ? newestStep(books, await books.transactions.get(successor), captured) : { step, captured };
}

// The chart opens a wallet only at its first credit.
function emptyIfNew(error: unknown): { balance: bigint; available: bigint; permanent: null } {
  if (error instanceof Refused && error.code === 'account-not-found') {
    return { balance: 0n, available: 0n, permanent: null };
  }

  throw error;
}

function least(a: bigint, b: bigint): bigint {
  return a < b ? a : b;
}

function sum(amounts?: readonly bigint[] | null): bigint {
  return (amounts ?? []).reduce((total, amount) => total + amount, 0n);
}

function use({ customer }: Job, amount: bigint) {
  return [{ debit: WALLETS + customer, credit: 'used', amount }];
}
