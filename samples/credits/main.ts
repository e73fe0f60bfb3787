// A new customer gets trial credits, buys more, and runs jobs until the wallet is overdrawn. Then she joins a plan, and cancels it.

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Synod, verifyReceipt } from 'synod-client';
import { receiver, subscribe } from './alerts.js';
import { cancel, giveAllowance, giveTrial, runJob, setUp, topUp, walletOf } from './credits.js';

const MONTH_MS = 30 * 86_400_000;

const servers = (process.env.SYNOD_SERVER ?? 'http://127.0.0.1:5080').split(',');
const books = new Synod({ servers, apiKey: process.env.SYNOD_API_KEY }).ledger('credits');
await setUp(books);
const [keys, customer, signedUp] = [await books.keys(), randomUUID(), Date.now()];

const server = createServer().listen(0, '127.0.0.1');
await once(server, 'listening');
const secret = await subscribe(books, customer, `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
const alerted = new Promise<bigint>(resolve => server.on('request', receiver(secret, (_, balance) => resolve(balance))));

async function show(job: string, estimate: bigint, work: () => Promise<bigint>): Promise<void> {
  const outcome = await runJob(books, { id: `${customer}/${job}`, customer, estimate, seconds: 600 }, work).catch(String);
  await showWallet(`${job}: ${outcome}`);
}

async function showWallet(step: string): Promise<void> {
  const { available, expiring } = await walletOf(books, customer);
  console.log(`${step}; ${available} left, ${expiring} expiring`);
}

try {
  await giveTrial(books, customer, 500n, new Date(signedUp + MONTH_MS));
  await topUp(books, `${customer}/1`, customer, 500n);
  await show('render', 600n, async () => {
    await show('meanwhile', 600n, async () => 600n);
    return 450n;
  });
  await show('render', 600n, async () => 450n);
  await show('upscale', 300n, () => Promise.reject(new Error('out of memory')));
  await show('train', 500n, async () => 400n);
  await show('export', 100n, async () => 180n);
  console.log(`alert: only ${await alerted} left`);

  for (const step of ['plan: given', 'plan: given again']) {
    await giveAllowance(books, customer, 'month-1', 500n, new Date(signedUp + MONTH_MS));
    await showWallet(step);
  }

  await cancel(books, customer, 'month-1');
  await showWallet('plan: cancelled');

  const transaction = `job/${customer}/train`;
  const { subject } = await verifyReceipt(await books.transactions.receipt(transaction), keys, { ledger: 'credits', transaction });
  const { transfers, grantChanges } = subject.entry;
  console.log(`proven: train cost ${transfers?.[0].amount}, of which the trial paid ${grantChanges?.[0].amount}`);
} finally {
  await books.webhooks.delete(customer);
  server.close();
}
