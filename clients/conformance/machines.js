// The scenario on three real machines.

import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { scratch, serve } from '../console/tests/synod.js';
import { afterCommit, lose } from './proxy.js';
import { createLedger, inSession, payment } from './session.js';

const ROUNDS = 20;

/** Returns each client's part. The ledger's leader is killed while every client waits for the answer to a payment from it. */
export async function payThroughKill(drivers) {
  const machines = await startMachines();
  await Promise.all(machines.map(untilWhole));
  const { ledger } = await createLedger(machines[0]);
  const { shards } = await read(machines[0], '/status');
  const leader = machines.find(machine => shards.find(shard => shard.ledger === ledger).leader.endsWith(`:${machine.siloPort}`));
  const others = machines.filter(machine => machine !== leader);
  const waiting = [];
  const kill = afterCommit(({ response }) => {
    if (waiting.push(response) === drivers.length) {
      leader.kill();
      waiting.forEach(one => one.destroy());
    }
  });

  return driver => inSession(driver, [leader, ...others].map(machine => machine.url), { ledger }, async ({ connect, gives, proxy }) => {
    const ids = [];
    const next = () => payment(ids[ids.length] = `${driver.name}-${ids.length}`);
    const reconnect = () => connect({ servers: proxy.servers, firstDelayMs: 50, attempts: 30, attemptMs: 60_000 });
    await reconnect();
    for (let round = 0; round < ROUNDS; round++) {
      if (round === ROUNDS / 2) {
        await reconnect();
        await gives(['transactions.submit', next()], { status: 'posted' }, [kill]);
      }

      await gives(['transactions.submit', next()], { status: 'posted' }, [lose]);
      await gives(['transactions.submitMany', [next(), next(), next()]], [{}, {}, {}], [lose]);
    }

    await assert.rejects(leader.send('GET', '/status'));
    const { entries } = await read(others[0], `/ledgers/${ledger}/accounts/ada/entries?limit=1000`);
    assert.deepEqual(entries.map(line => line.transaction).filter(id => id.startsWith(driver.name)).sort(), ids.sort());
  });
}

// Leaders move until the last machine has ended its rest after the start.
async function untilWhole(machine) {
  const deadline = Date.now() + 240_000;
  for (;;) {
    const answer = await fetch(`${machine.url}/health/whole`);
    const text = await answer.text();
    if (answer.ok) {
      return;
    }

    assert.ok(Date.now() < deadline, text);
    await setTimeout(100);
  }
}

// A machine answers 503 with Retry-After while the leader changes.
async function read(machine, path) {
  const answer = await fetch(`${machine.url}/v1${path}`);
  const json = await answer.json();
  return answer.headers.has('Retry-After') ? read(machine, path) : json;
}

// Ports below those that the system hands out, since another program could get one of those before the machine listens on it.
// The .NET tests draw theirs from 22,000 on.
async function freePorts(count) {
  const ports = [];
  for (let port = 21_000; ports.length < count; port++) {
    const probe = createServer().listen(port, '127.0.0.1');
    if (await once(probe, 'listening').then(() => true, () => false)) {
      await once(probe.close(), 'close');
      ports.push(String(port));
    }
  }

  return ports;
}

async function startMachines() {
  // Each store needs a signing key of its own.
  const key = scratch('machines.key');
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  writeFileSync(key, privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 });
  const free = await freePorts(9);
  const [votes, silos, gateways] = [0, 3, 6].map(at => free.slice(at, at + 3));
  return Promise.all(votes.map(async (port, i) => ({
    siloPort: silos[i],
    ...await serve(
      `machine-${i}`, '--machines', votes.map(one => `127.0.0.1:${one}`).join(), '--key', key,
      '--machine-port', port, '--silo-port', silos[i], '--gateway-port', gateways[i]),
  })));
}
