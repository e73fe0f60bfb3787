// Prepaid credits. Each function can be repeated after a crash, because its ids come from the caller's records.

import { type Ledger, Refused } from 'synod-client';

const asset = 'CREDIT/0';
const HOLD_SECONDS = 600;

export const WALLETS = 'wallets:';

/** The chart opens a customer's wallet at its first top-up. */
export async function setUp(books: Ledger): Promise<void> {
  await books.create();
  await books.setChart({
    rules: [{ accounts: 'issued', asset, normalSide: 'debit' }, { accounts: 'used', asset }, { accounts: `${WALLETS}*`, asset }],
  });
}

export async function topUp(books: Ledger, order: string, customer: string, amount: bigint): Promise<void> {
  await books.transactions.submit({ id: `top-up/${order}`, transfers: [{ debit: 'issued', credit: WALLETS + customer, amount }] });
}

export async function available(books: Ledger, customer: string): Promise<bigint> {
  return (await books.accounts.get(WALLETS + customer)).available;
}

/** Holds a job's highest price while it works, and charges the price that it returns. The hold of a crashed job expires. */
export async function runJob(
  books: Ledger, job: string, customer: string, most: bigint, work: () => Promise<bigint>,
): Promise<'done' | 'too few credits' | 'ended earlier'> {
  const id = `job/${job}`;
  try {
    const transfers = [{ debit: WALLETS + customer, credit: 'used', amount: most }];
    if ((await books.transactions.reserve({ id, transfers, timeout: HOLD_SECONDS })).status !== 'pending') {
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
    await (price > 0n ? books.transactions.post(id, { amounts: [price < most ? price : most] }) : books.transactions.void(id));
  }
}
