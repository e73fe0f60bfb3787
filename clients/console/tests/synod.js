// The program `synod` of this checkout's Debug build, in processes of its own. All of them and their data end with this process.

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const program = fileURLToPath(new URL('../../../src/Synod.Cli/bin/Debug/net10.0/synod.dll', import.meta.url));
const root = mkdtempSync(join(tmpdir(), 'synod-console-'));
const running = new Set();

process.on('exit', () => {
  running.forEach(child => child.kill('SIGKILL'));
  rmSync(root, { recursive: true, force: true, maxRetries: 5 });
});
['SIGINT', 'SIGTERM'].forEach(signal => process.on(signal, () => process.exit(1)));

/** A path in the scratch folder. */
export const scratch = (...names) => join(root, ...names);

/** A time zone in which midnight is at least five hours away, so that no debit limit resets during a test. */
export const daytimeZone = () => (new Date().getUTCHours() + 2) % 24 < 12 ? 'Asia/Tokyo' : 'America/Lima';

/** Runs a command, and returns its JSON. */
export const synod = async (...words) => JSON.parse((await promisify(execFile)('dotnet', [program, ...words, '--json'])).stdout);

/** Starts a server on a free port, with a data directory of this name. */
export const serve = (name, ...options) => start(['serve', '--data', scratch(name), '--urls', 'http://127.0.0.1:0', ...options]);

/** Starts `synod console` on a free port. */
export const relay = server => start(['console', '--server', server, '--port', '0']);

export const stopAll = () => Promise.all([...running].map(stop));

async function start(words) {
  const child = spawn('dotnet', [program, ...words], { stdio: ['ignore', 'pipe', 'pipe'] });
  let errors = '';
  child.stderr.on('data', text => {
    errors = (errors + text).slice(-2000);
    process.stderr.write(text);
  });
  running.add(child);
  child.on('exit', () => running.delete(child));
  const url = await new Promise((resolve, reject) => {
    child.on('error', reject).on('close', code => reject(new Error(`synod ${words[0]} ended with ${code}. ${errors}`)));
    createInterface(child.stdout).on('line', line => {
      const [, address] = /(?:^Listening on| is at) (\S+)$/.exec(line) ?? [];
      return address && resolve(address);
    });
  });
  return { url, stop: () => stop(child), kill: () => child.kill('SIGKILL'), send: (...request) => send(url, ...request) };
}

async function stop(child) {
  if (running.has(child)) {
    child.kill();
    await once(child, 'exit');
  }
}

/** A request of the API that has to succeed in all its items. */
async function send(url, method, path, body, key) {
  const answer = await fetch(`${url}/v1${path}`, {
    method,
    body: body && JSON.stringify(body),

    // A kept connection may be closed by the server just when it is used again.
    headers: { Connection: 'close', ...body && { 'Content-Type': 'application/json' }, ...key && { Authorization: `Bearer ${key}` } },
  });
  const text = await answer.text();
  if (answer.status > 202) {
    throw new Error(`${method} ${path}: ${answer.status} ${text.slice(0, 1000)}`);
  }

  return answer.headers.get('Content-Type').includes('json') ? JSON.parse(text) : text;
}
