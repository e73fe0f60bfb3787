// Installs each client as a package in an empty folder, and there type-checks and runs the examples of its README and the quick start.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { scratch, serve, stopAll } from '../console/tests/synod.js';
import { inCheckout } from './drivers.js';
import { isLong, longTest } from './effort.js';

// A job of the sample that works until its reservation has expired.
const LATE_JOB = `import { Synod } from 'synod-client';
  import { runJob, topUp, walletOf } from './dist/credits.js';
  const books = new Synod({ servers: [process.env.SYNOD_SERVER] }).ledger('credits');
  await topUp(books, 'late', 'max', 50n);
  const work = () => books.events({ kind: ['pending-expired'] }).next().then(() => 70n);
  const outcome = await runJob(books, { id: 'late', customer: 'max', estimate: 10n, seconds: 1 }, work);
  console.log(outcome, (await walletOf(books, 'max')).available);`;

// Jobs of the sample with a price of 30, whose reservation or wallet staff change meanwhile.
const DISTURBED_JOBS = `import { Synod } from 'synod-client';
  import { runJob, topUp, walletOf } from './dist/credits.js';
  const books = new Synod({ servers: [process.env.SYNOD_SERVER] }).ledger('credits');
  const transfers = [{ debit: 'wallets:lowered', credit: 'used', amount: 5n }];
  for (const [id, act] of Object.entries({
    voided: () => books.transactions.void('job/voided'),
    captured: () => books.transactions.post('job/captured', { amounts: [4n] }),
    lowered: () => books.transactions.submit({ id: 'less', replaces: 'job/lowered', transfers, pending: {} }),
    part: () => books.transactions.post('job/part', { id: 'deposit', amounts: [4n] }),
    frozen: () => books.accounts.change('wallets:frozen', { status: 'frozen' }),
  })) {
    await topUp(books, id, id, 50n);
    await runJob(books, { id, customer: id, estimate: 10n, seconds: 3600 }, () => act().then(() => 30n));
    console.log(id, (await walletOf(books, id)).available);
  }`;

// A job whose first run has crashed. Staff prolong its reservation, and capture a part just before the second run's bill.
const PROLONGED_JOB = `import { Synod } from 'synod-client';
  import { runJob, topUp, walletOf } from './dist/credits.js';
  const open = options => new Synod({ servers: [process.env.SYNOD_SERVER], ...options }).ledger('credits');
  const [books, transfers] = [open(), [{ debit: 'wallets:eve', credit: 'used', amount: 600n }]];
  await topUp(books, 'eve', 'eve', 1000n);
  await books.transactions.reserve({ id: 'job/long', transfers, timeout: 600 });
  await books.transactions.reserve({ id: 'longer', replaces: 'job/long', transfers, timeout: 86400 });
  const overtaken = open({ async fetch(url, request) {
    if (String(url).endsWith('/settle')) {
      await books.transactions.post('longer', { id: 'early', amounts: [200n] });
    }
    return fetch(url, request);
  } });
  const outcome = await runJob(overtaken, { id: 'long', customer: 'eve', estimate: 600n, seconds: 600 }, async () => 500n);
  console.log(outcome, (await walletOf(books, 'eve')).available);`;

let server;

// The quick start's examples use the accounts that its first commands open.
before(async () => {
  if (!isLong) {
    return;
  }

  server = await serve('examples', '--private-webhooks');
  await server.send('PUT', '/ledgers/shop');
  await server.send('POST', '/ledgers/shop/accounts', ['bank', 'wallets:ada'].map(id => ({ id, asset: 'EUR/2', overdraft: 'unlimited' })));
});
after(stopAll);

function project(language) {
  const cwd = scratch(language);
  const env = { ...process.env, SYNOD_SERVER: server.url, PYTHONPATH: join(cwd, 'packages') };
  mkdirSync(cwd);
  const run = (program, ...words) => promisify(execFile)(program, words, { cwd, env, timeout: 300_000 })
    .then(({ stdout }) => stdout, error => assert.fail(error.message + error.stdout));
  const built = extension => `./${readdirSync(cwd).find(name => name.endsWith(extension))}`;
  return { cwd, run, built, write: (name, text) => writeFileSync(join(cwd, name), text) };
}

const blocksOf = (page, fence) =>
  [...readFileSync(inCheckout(page), 'utf8').matchAll(new RegExp(`\`\`\`${fence}\n(.*?)\`\`\``, 'gs'))].map(match => match[1]).join('\n');

const examplesOf = (language, fence) => [`clients/${language}/README.md`, 'docs/quickstart.md']
  .map(page => blocksOf(page, fence).replaceAll('http://127.0.0.1:5080', server.url).replaceAll('billing', language));

function assertPrints(example, output) {
  assert.deepEqual(output.trim().split('\n'), example.match(/(?<= prints ).*/g));
}

longTest('TypeScript, and samples/credits', async () => {
  const { cwd, run, built, write } = project('typescript');
  write('package.json', '{"type": "module"}');
  await run('npm', 'pack', inCheckout('clients/typescript'));
  await run('npm', 'install', '--offline', '--no-audit', built('.tgz'));
  const examples = examplesOf('typescript', 'ts');
  examples.forEach((example, i) => write(`example${i}.ts`, example));
  cpSync(inCheckout('samples/credits'), cwd, { recursive: true, filter: path => /(credits|\.ts|tsconfig\.json)$/.test(path) });
  await run('node', inCheckout('clients/node_modules/typescript/bin/tsc'), '--typeRoots', inCheckout('clients/node_modules/@types'));
  for (const [i, example] of examples.entries()) {
    assertPrints(example, await run('node', `dist/example${i}.js`));
  }

  for (const time of ['first', 'second']) {
    assert.equal(await run('node', 'dist/main.js'), blocksOf('samples/credits/README.md', 'text'), time);
  }

  write('late.js', LATE_JOB);
  assert.equal(await run('node', 'late.js'), 'done -20n\n');
  write('disturbed.js', DISTURBED_JOBS);
  assert.equal(await run('node', 'disturbed.js'), 'voided 50n\ncaptured 46n\nlowered 20n\npart 20n\nfrozen 20n\n');
  write('prolonged.js', PROLONGED_JOB);
  assert.equal(await run('node', 'prolonged.js'), 'done 500n\n');
});

test('the package for a git URL is the same client', () => {
  const [root, own] = ['', 'clients/typescript/'].map(folder => readFileSync(inCheckout(`${folder}package.json`), 'utf8'))
    .map(text => JSON.parse(text.replaceAll('./clients/typescript/', './')));
  for (const field of ['name', 'version', 'exports', 'types', 'devDependencies']) {
    assert.deepEqual(root[field], own[field], field);
  }
});

longTest('Python', async () => {
  const { run, built, write } = project('python');
  await run('python3', '-m', 'pip', 'wheel', '--no-index', '--no-deps', '--no-build-isolation', inCheckout('clients/python'));
  await run('python3', '-m', 'pip', 'install', '--no-index', '--no-deps', '--target', 'packages', built('.whl'));
  for (const [i, example] of examplesOf('python', 'python').entries()) {
    write(`example${i}.py`, example);
    await run('mypy', '--strict', `example${i}.py`);
    assertPrints(example, await run('python3', `example${i}.py`));
  }
});

longTest('Go', async () => {
  const { cwd, run, write } = project('go');
  const known = ['errors', 'fmt', 'io', 'net/http', 'os', 'time', 'synod.example/synod', 'synod.example/synod/verify'];
  cpSync(inCheckout('clients/go'), join(cwd, 'client'), { recursive: true });
  await run('go', 'mod', 'init', 'example');
  await run('go', 'mod', 'edit', '-replace', 'synod.example/synod=./client');
  for (const example of examplesOf('go', 'go')) {
    const imports = ['context', ...known.filter(path => example.includes(`${path.split('/').at(-1)}.`))];
    write('main.go', `package main
      ${imports.map(path => `import "${path}"\n`).join('')}
      func main() { if err := run(context.Background()); err != nil { panic(err) } }
      func run(ctx context.Context) error {\n${example}return nil\n}`);
    await run('go', 'mod', 'tidy');
    assertPrints(example, await run('go', 'run', '.'));
  }
});
