// The clients under test, each behind its driver in a process of its own.

import { execFileSync, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { scratch } from '../console/tests/synod.js';

/** A path from the root of the checkout. */
export const inCheckout = path => fileURLToPath(new URL(`../../${path}`, import.meta.url));

const commands = {
  '.NET': () => ['dotnet', inCheckout('tests/Synod.ClientDriver/bin/Debug/net10.0/Synod.ClientDriver.dll')],
  TypeScript: () => [process.execPath, inCheckout('clients/typescript/tests/driver.js')],
  Python: () => ['python3', inCheckout('clients/python/tests/driver.py')],
  asyncio: () => [...commands.Python(), '--async'],
  Go() {
    execFileSync('go', ['build', '-buildvcs=false', '-o', scratch('driver'), './internal/driver'], { cwd: inCheckout('clients/go') });
    return [scratch('driver')];
  },
};

/** Starts these drivers. By default all, or those that the variable CLIENTS names. */
export const startDrivers = (names = process.env.CLIENTS?.split(',') ?? Object.keys(commands)) => names.map(name => {
  const [program, ...words] = commands[name]();
  const env = { ...process.env, PYTHONPATH: inCheckout('clients/python/src') };
  const child = spawn(program, words, { env, stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();

  async function call(method, ...args) {
    child.stdin.write(`${JSON.stringify({ call: method, args })}\n`);
    const { done, value } = await lines.next();
    return done ? { error: 'The driver has ended.' } : JSON.parse(value);
  }

  const connect = settings => call('connect', { attempts: 10, firstDelayMs: 100, attemptMs: 20_000, ...settings });
  return { name, pid: child.pid, call, connect, stop: () => child.kill() };
});
