// Called by measure.sh. It loads two ledgers of one service in turn: "bank" has witnesses, and "plain" has none. The followers copy both.
import { readdirSync, readFileSync } from 'node:fs';
import process from 'node:process';
import { setTimeout as pause } from 'node:timers/promises';

const [service, pid, pairs] = process.argv.slice(2);
const seconds = 3;
const batchesPerSecond = 100;
const batch = 20;
let ids = 0;

async function send(method, path, body) {
  const headers = body && { 'content-type': 'application/json' };
  const answer = await fetch(`${service}/v1/ledgers/${path}`, { method, headers, body: JSON.stringify(body) });
  const text = await answer.text();
  if (!answer.ok) {
    throw new Error(text);
  }
}

async function pay(ledger, count) {
  const payments = Array.from({ length: count }, () => ({ id: `t${ids++}`, transfers: [{ debit: 'a', credit: 'b', amount: '1' }] }));
  await send('POST', `${ledger}/transactions`, payments);
  return payments[0].id;
}

async function waitForReceipt(ledger) {
  const id = await pay(ledger, 1);
  const start = performance.now();
  await send('GET', `${ledger}/transactions/${id}/receipt?witnessed=${ledger === 'bank'}`);
  return performance.now() - start;
}

// The nanoseconds of each thread of the service. The sum in /proc/PID/stat has steps of 10 ms.
const threadTimes = () => new Map(readdirSync(`/proc/${pid}/task`).map(
  (thread) => [thread, parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8'), 10)]));

const atRate = (rate, work) => Promise.all(Array.from({ length: seconds * rate }, (_, i) => pause(i * 1000 / rate).then(work)));

// Receipts wait all the time, so the witnesses are asked as often as they ever are.
async function load(ledger) {
  const before = threadTimes();
  const [waits] = await Promise.all([
    atRate(5, () => waitForReceipt(ledger)), atRate(batchesPerSecond, () => pay(ledger, batch)), pause(seconds * 1000 + 300)]);
  const used = [...threadTimes()].reduce((sum, [thread, time]) => sum + time - (before.get(thread) ?? 0), 0);
  return { waits, each: used / 1000 / (seconds * batchesPerSecond * batch) };
}

function report(name, values, digits) {
  const sorted = values.toSorted((a, b) => a - b);
  const median = (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2;
  console.log(`${name}: median ${median.toFixed(digits)}, from ${sorted[0].toFixed(digits)} to ${sorted.at(-1).toFixed(digits)}`);
}

await send('PUT', 'plain');
const runs = { plain: [], bank: [] };
for (const ledger in runs) {
  await send('POST', `${ledger}/accounts`, ['a', 'b'].map((id) => ({ id, asset: 'USD/2', overdraft: 'unlimited' })));
}

// The first pairs warm the processes up.
for (let pair = -6; pair < pairs; pair++) {
  for (const ledger of pair % 2 ? ['bank', 'plain'] : ['plain', 'bank']) {
    const run = await load(ledger);
    if (pair >= 0) {
      runs[ledger].push(run);
    }
  }
}

const alone = [];
while (alone.length < 10) {
  await pause(1100);
  alone.push(await waitForReceipt('bank'));
}

report('us a transaction, no witnesses', runs.plain.map((run) => run.each), 1);
report('us a transaction, three witnesses', runs.bank.map((run) => run.each), 1);
report('ratio in a pair', runs.bank.map((run, i) => run.each / runs.plain[i].each), 3);
report('ms for a witnessed receipt, under load', runs.bank.flatMap((run) => run.waits), 0);
report('ms for a witnessed receipt, alone', alone, 0);
