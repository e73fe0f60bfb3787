// A new customer buys credits, and runs jobs until the alert comes.

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Synod, verifyReceipt } from 'synod-client';
import { receiver, subscribe } from './alerts.js';
import { available, runJob, setUp, topUp } from './credits.js';

const servers = (process.env.SYNOD_SERVER ?? 'http://127.0.0.1:5080').split(',');
const books = new Synod({ servers, apiKey: process.env.SYNOD_API_KEY }).ledger('credits');
await setUp(books);
const [keys, customer] = [await books.keys(), randomUUID()];

const server = createServer().listen(0, '127.0.0.1');
await once(server, 'listening');
const secret = await subscribe(books, customer, `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
const alerted = new Promise<bigint>(resolve => server.on('request', receiver(secret, (_, balance) => resolve(balance))));

async function show(job: string, most: bigint, work: () => Promise<bigint>): Promise<void> {
  const outcome = await runJob(books, `${customer}/${job}`, customer, most, work).catch(String);
  console.log(`${job}: ${outcome}; ${await available(books, customer)} left`);
}

try {
  await topUp(books, `${customer}/1`, customer, 1000n);
  await show('render', 600n, async () => {
    await show('meanwhile', 600n, async () => 600n);
    return 450n;
  });
  await show('render', 600n, async () => 450n);
  await show('upscale', 300n, () => Promise.reject(new Error('out of memory')));
  await show('train', 500n, async () => 400n);
  console.log(`alert: only ${await alerted} left`);

  const transaction = `job/${customer}/train`;
  const { subject } = await verifyReceipt(await books.transactions.receipt(transaction), keys, { ledger: 'credits', transaction });
  console.log(`proven: train cost ${subject.entry.transfers?.[0].amount}`);
} finally {
  await books.webhooks.delete(customer);
  server.close();
}
