// The browser checks what the service says.

import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { fill, startWitness } from '../../conformance/witnesses.js';
import { alarms, has, longPromise, promise } from './harness.js';
import { relay, scratch, serve, synod } from './synod.js';
import { drop, locked, keys, newLedger, open, read, readProof, settled } from './world.js';

const ORDER = '/ledgers/demo/transactions/order-today';
const GIVEN = { transfer: 0, kind: 'given', transaction: 'a', expiresAt: '2099-01-01T00:00:00.000000Z', amount: '7' };

const press = async (page, name) => {
  await page.getByRole('button', { name }).click();
  return settled(page);
};

longPromise('every kind of transaction verifies, on one shard and across shards', async ({ visit }) => {
  const page = await visit(open);
  for (const [name, shards] of [['one', 1], ['many', 7]]) {
    const [pay, at] = [await newLedger(name, { shards }), `/ledgers/${name}/transactions`];
    await pay('a/b', '2500', { reference: 'Miete März', metadata: { z: 'ü', a: '' }, effectiveAt: '2025-01-31', pastOverdraft: true });
    await open.send('PATCH', `${at}/a%2Fb`, { metadata: { reconciled: 'yes' } });
    await open.send('POST', `${at}/a%2Fb/reverse`, { id: 'refund', amounts: ['5'], pending: { timeout: 86_400 } });
    await Promise.all(['voided', 'less', 'parted', 'erased'].map(id => pay(id, '900', { pending: {}, metadata: { name: 'Ada' } })));
    await open.send('POST', `${at}/voided/void`);
    await open.send('POST', `${at}/less/post`, { amounts: ['400'], effectiveAt: '2025-02-01' });
    await open.send('POST', `${at}/parted/post`, { id: 'last-part' });
    await open.send('DELETE', `${at}/erased/metadata`);
    await pay('capped', '1', { pending: { postAt: '2099-01-01' }, bounds: [{ account: 'ada', atLeast: '0', atMost: '9000' }] });
    has(await read(page, `${at}/capped`), 'Verified in this browser', 'Posts at', 'Maximum balance 90.00 EUR on ada');
    for (const id of ['a%2Fb', 'refund', 'voided', 'less', 'parted', 'last-part', 'erased']) {
      has(await read(page, `${at}/${id}`), 'Verified in this browser');
    }

    assert.equal((await readProof(page, `${at}/erased`)).includes('1 other shard'), shards > 1);
    has(await read(page, `/ledgers/${name}/accounts/ada/statement`), 'Balance and history verified in this browser', 'Balance 38.00 EUR');
  }
});

promise('the receipt of a closed balance is read', async ({ visit }) => {
  const [pay, page] = [await newLedger('closed'), await visit(open)];
  await pay('old', '1234', { effectiveAt: '2020-01-31' });
  await open.send('PUT', '/ledgers/closed/closed', { before: '2020-02' });
  await read(page, '/ledgers/closed/verify');
  await drop(page, 'ada.receipt', await open.send('PUT', '/ledgers/closed/accounts/ada/proof/2020-01'));
  has(await settled(page), 'Genuine', 'The closing balance of ada', 'Balance 12.34 EUR');
});

promise('a first visit is not called verified, and a later one continues it', async ({ visit }) => {
  const [pay, page] = [await newLedger('growing', { shards: 2 }), await visit(open)];
  has(await read(page, '/ledgers/growing'), 'First visit', 'takes the key on trust');
  assert.equal(await page.locator('.proved').count(), 0);
  await pay('later', '1');
  has(await read(page, '/ledgers/growing'), 'Chain verified in this browser', 'in any of the 2 shards');
});

promise('a service that lies about a transaction is named', async ({ visit, frontOf }) => {
  const front = await frontOf(open);
  const page = await visit(front);
  const lies = [
    ['"4250"', '"9250"', 'Transfer 1 92.50 EUR from customers:1001 to sellers:flowers 42.50 EUR from'],
    [/"assets":\["EUR\/2"/, '"assets":["EUR/0"', 'Transfer 1 4,250 EUR from customers:1001 to sellers:flowers 42.50 EUR from'],
    ['"credit":"income:fees"', '"credit":"bank"', 'Transfer 2'],
    ['"status":"posted"', '"status":"voided"', 'Status voided posted'],
    ['ORD-TODAY', 'ORD-1', 'Reference ORD-1 ORD-TODAY'],
    ['Tulips', 'Roses', 'Metadata'],
    ['"status"', '"total":"7","status"', 'Total 7'],
    ['"status"', '"bounds":[{"account":"bank","atMost":"7"}],"status"', 'Bounds bank ..7'],
    ['"status"', '"postAt":"2099-01-01T00:00:00.000000Z","status"', 'Posts at 2099'],
    ['"status"', `"grantChanges":[${JSON.stringify(GIVEN)}],"status"`, 'Grant changes transfer 1: given 7'],
    [/"effectiveAt":"\d{4}/, '"effectiveAt":"1999', 'Effective 1999'],
  ];
  for (const [truth, lie, named] of lies) {
    front.lie = (path, body) => path.endsWith('/order-today') ? body.replace(truth, lie) : body;
    await read(page, ORDER);
    await alarms(page, 'The service contradicts its own proof', named);
  }

  // A genuine transaction with its genuine receipt, but not the one that was asked for.
  front.lie = (path, body) => path.includes('/order-today') ? open.send('GET', path.slice(3).replace('order-today', 'top-up-today'))
    .then(other => typeof other === 'string' ? other : JSON.stringify(other)) : body;
  await read(page, ORDER);
  await alarms(page, 'Id order-today top-up-today');
});

promise('a change between the answer and its proof is no lie', async ({ visit, frontOf }) => {
  const [pay, front] = [await newLedger('busy'), await frontOf(open)];
  await pay('held', '700', { pending: {} });
  front.lie = async (path, body) => {
    await (path.endsWith('/held') ? open.send('POST', '/ledgers/busy/transactions/held/post') : null);
    return body;
  };
  const page = await visit(front);
  has(await read(page, '/ledgers/busy/transactions/held'), 'Verified in this browser', '7.00 EURposted');
  await read(page, '/ledgers/busy/accounts/ada');
  await pay('meanwhile', '5');
  has(await press(page, 'Prove the balance'), 'signed a balance of 7.05 EUR', 'the figure above is not verified');
});

longPromise('a service that lies about a balance, or leaves a posting out, is named', async ({ visit, frontOf }) => {
  const [pay, front] = [await newLedger('books'), await frontOf(open)];
  await Promise.all([pay('one', '700'), pay('two', '55')]);
  const page = await visit(front);
  const lies = [['"balance":"755"', '"balance":"700"'], [/"755"/g, '"700"'], [/"755"/g, '"999"'], ['EUR/2', 'EUR/0']];
  for (const [truth, lie] of lies) {
    front.lie = (path, body) => path.endsWith('/ada') ? body.replace(truth, lie) : body;
    await read(page, '/ledgers/books/accounts/ada');
    await press(page, 'Prove the balance');
    await alarms(page, 'The service contradicts its own proof', lie === 'EUR/0' ? 'Asset EUR/0 EUR/2' : '7.55 EUR');
  }

  for (const [omitted, named] of [[1, 'are missing'], [3, 'not at the account\'s opening']]) {
    front.lie = (path, body) => path.endsWith('/files') ? body.split(/^(?=c2sp)/m).toSpliced(omitted % 3, omitted).join('') : body;
    await read(page, '/ledgers/books/accounts/ada/statement');
    await alarms(page, named);
  }
});

longPromise('a key whose Base64 looks like the end of a shard’s name adds no shard', async ({ visit }) => {
  const verifierOf = ({ publicKey }) => Buffer.from([2, ...publicKey.export({ type: 'spki', format: 'der' })]);
  let pair;
  do {
    pair = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  } while (!/\/[1-9]\+[^/]*$/.test(verifierOf(pair).toString('base64')));
  await writeFile(scratch('odd.key'), pair.privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 });
  const server = await serve('odd', '--key', scratch('odd.key'));
  await server.send('PUT', '/ledgers/shop', {});

  has(await read(await visit(server), '/ledgers/shop'), 'First visit');
  await server.stop();
});

longPromise('a restored server, a rewritten chain and a second history are named; one can begin anew', async ({ visit, frontOf }) => {
  const [pay, front] = [await newLedger('restored'), await frontOf(open)];
  await pay('before', '1');
  await synod('backup', '--data', scratch('open'), '-o', scratch('backup'), '--key-kept-elsewhere');
  await pay('after', '2');
  const page = await visit(front);
  await read(page, '/ledgers/restored');
  has(await read(page, '/status'), 'restored/0 ready server 1 of 1');
  assert.doesNotMatch(await page.getByRole('row', { name: 'restored/0' }).innerText(), /none/);

  await synod('restore', scratch('backup'), '--data', scratch('older'), '--replace', '--nothing-lost',
    '--key', scratch('open', 'signing.key'));
  const older = await serve('older', '--no-console');
  assert.equal((await fetch(`${older.url}/console/app.js`)).status, 404);
  front.target = path => (path.startsWith('/v1/') ? older : open).url;
  await read(page, '/ledgers/restored');
  await alarms(page, 'The service has lost entries', 'restored from an older backup');

  await pay('after', '999', {}, older);
  await pay('more', '1', {}, older);
  for (const address of ['/ledgers/restored', '/ledgers/restored/transactions/after']) {
    await read(page, address);
    await alarms(page, 'The service has rewritten its chain');
  }

  // The checkpoints are those of the known chain, and the payment is from the other one.
  await pay('longer', '1');
  front.target = path => (path.startsWith('/v1/ledgers/restored/transactions/') ? older : open).url;
  await read(page, '/ledgers/restored/transactions/after');
  await alarms(page, 'The service keeps two histories');

  front.target = path => (path.startsWith('/v1/') ? older : open).url;
  await read(page, '/ledgers/restored');
  await page.getByText('I deleted or restored this data myself').click();
  await page.getByRole('button', { name: 'Forget and start over' }).click();
  await page.getByText('First visit', { exact: true }).waitFor();
  await older.stop();
});

longPromise('each of two setbacks is an alarm, and stays among the facts of the ledger', async ({ visit, frontOf }) => {
  const [pay, front] = [await newLedger('set-back'), await frontOf(open)];
  const page = await visit(front);
  let [name, server] = ['open', open];
  const setbacks = [['once', /has lost entries|has rewritten its chain/], ['twice', /signs with an unknown key/]];
  for (const [i, [next, alarm]] of setbacks.entries()) {
    await synod('backup', '--data', scratch(name), '-o', scratch(`before-${next}`), '--key-kept-elsewhere');
    await pay(`lost-${next}`, '2', {}, server);
    await read(page, '/ledgers/set-back');
    await synod(
      'restore', scratch(`before-${next}`), '--data', scratch(next), '--replace', '--after-loss', '--key', scratch(name, 'signing.key'));
    await (server === open || server.stop());
    [name, server] = [next, await serve(next)];
    front.target = () => server.url;

    const shown = await read(page, '/ledgers/set-back');

    assert.match(shown, alarm);
    assert.equal(shown.match(/, timeline [0-9a-f]{8}/g).length, i + 1);
    await page.getByText('I deleted or restored this data myself').click();
    await page.getByRole('button', { name: 'Forget and start over' }).click();
    await page.getByText('First visit', { exact: true }).waitFor();
  }

  await server.stop();
});

promise('another key counts only by a signed change, or if it is pasted', async ({ visit, frontOf }) => {
  const front = await frontOf(open);
  const [page, other] = [await visit(front), await locked.send('GET', '/ledgers/demo/key', undefined, keys.admin)];
  await read(page, '/ledgers/demo');
  await page.evaluate(key => sessionStorage.setItem(`synod-key ${location.origin}`, key), keys.reader);
  front.target = () => locked.url;
  front.lie = (path, body) => path.endsWith('/key/changes') ? other : body;
  await read(page, ORDER);
  await alarms(page, 'The service signs with an unknown key');

  await read(page, '/ledgers/demo/verify');
  await page.getByLabel('Keys from another source').fill('not a key');
  await page.getByRole('button', { name: 'Trust these instead' }).click();
  await page.getByText('These are not valid verifier keys').waitFor();
  await page.getByLabel('Keys from another source').fill(other);
  await page.getByRole('button', { name: 'Trust these instead' }).click();
  await page.getByText('You pasted the').waitFor();
  has(await drop(page, 'r', await locked.send('GET', `${ORDER}/receipt`, undefined, keys.admin)), 'Genuine');
});

promise('with a pasted policy, a file counts only with its witnesses', async ({ visit }) => {
  await newLedger('bank');
  const page = await visit(open);
  const paste = async (label, text, button) => {
    await page.getByLabel(label).fill(fill(text));
    return press(page, button);
  };
  await read(page, '/ledgers/bank/verify');
  await paste('Keys from another source', '{keys}', 'Trust these instead');
  has(await paste('Witness policy', '{list}quorum <b>', 'Require'), 'line 5: \'<b>\' is not defined');
  has(await paste('Witness policy', 'quorum none', 'Require'), 'no ‘log’ line for the ledger');
  await paste('Witness policy', '{twoOfThree}', 'Require');
  await read(page, '/ledgers/bank/verify');
  has(await drop(page, 'r', fill('{signed}{by1}{by3}')), 'Genuine', 'Witnessed by w1.example on 1 Jan 2026', 'w3.example on');
  await drop(page, 'r', fill('{signed}{by1}'));
  await alarms(page, 'Too few witnesses have cosigned');

  await press(page, 'Remove the policy');
  has(await drop(page, 'r', fill('{signed}{by1}')), 'Genuine');
});

longPromise('with a pasted policy, the proofs of the service need their witnesses too', async ({ visit, frontOf }) => {
  const [first, at] = [await serve('witnessed'), '/ledgers/bank'];
  await first.send('PUT', at);
  await first.send('POST', `${at}/accounts`, ['cash', 'ada'].map(id => ({ id, asset: 'EUR/2', overdraft: 'unlimited' })));
  await first.send('POST', `${at}/transactions`, { id: 't', transfers: [{ debit: 'cash', credit: 'ada', amount: '5' }] });
  const policy = await startWitness(await first.send('GET', `${at}/key/logs`), scratch('policy'));
  await first.stop();
  const server = await serve('witnessed', '--witnesses', scratch('policy'));
  const front = await frontOf(server);
  const page = await visit(front);
  await read(page, `${at}/verify`);
  await page.getByLabel('Witness policy').fill(policy);
  await press(page, 'Require');
  has(await readProof(page, `${at}/transactions/t`), 'Verified in this browser', 'Witnessed by w.example');
  has(await read(page, `${at}/accounts/ada/statement`), 'Witnessed by w.example');

  front.lie = (path, body) => path.includes('/t/receipt') ? body.replace(/— w\.example .*\n/, '') : body;
  await read(page, `${at}/transactions/t`);
  await alarms(page, 'Too few witnesses have cosigned');
  await server.stop();
});

longPromise('a new user verifies a payment in two clicks, and a change of the signing key raises no alarm', async ({ visit, frontOf }) => {
  let server = await serve('new');
  const front = await frontOf(server);
  const page = await visit(front);
  has(await read(page, '/'), 'This service has no ledger yet', 'New ledger');
  await page.getByRole('button', { name: 'Create a demo ledger' }).click();
  await page.getByRole('link', { name: 'order-today' }).click();
  await page.getByText('The ledger signed the details').waitFor();

  await page.goto('/console/icon.svg');
  await server.stop();
  await synod('signing-key', 'change', '--data', scratch('new'));
  server = await serve('new');
  front.target = () => server.url;
  await server.send('POST', '/ledgers/demo/accounts', { id: 'later', asset: 'EUR/2' });
  has(await read(page, '/'), 'Chain verified in this browser', 'Debits equal credits');
  has(await read(page, '/ledgers/demo/verify'), 'replaced');

  front.lie = (path, body) => path.startsWith('/v1/ledgers?') ? '{"ledgers":[]}' : body;
  await read(page, '/');
  await alarms(page, 'The service has lost a ledger');
  await server.stop();
});

promise('a file is verified without being sent, and a changed one is refused', async ({ visit, frontOf }) => {
  const front = await frontOf(open);
  const page = await visit(front);
  await readProof(page, ORDER);
  const [saved] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Download the receipt' }).click()]);
  const receipt = await readFile(await saved.path(), 'utf8');
  front.asked.length = 0;
  has(await drop(page, 'mailed.txt', `\uFEFF${receipt.replaceAll('\n', '\r\n')}`), 'Genuine', 'order-today was posted', '4,250 minor');

  const entry = Buffer.from(/^extra (.*)$/m.exec(receipt)[1], 'base64');
  entry[entry.indexOf(Buffer.from([0x10, 0x9a]))]++;
  await drop(page, 'changed.txt', receipt.replace(/^extra .*$/m, `extra ${entry.toString('base64')}`));
  await alarms(page, 'This file is not a valid proof', 'do not lead to the root that was signed');
  await drop(page, 'letter.txt', 'Dear Ada');
  await alarms(page, 'This file is not a valid proof');
  assert.deepEqual(new Set(front.asked.filter(one => one.includes('/v1/') && !one.startsWith('GET /v1/ledgers?'))),
    new Set(['GET /v1/caller', 'GET /v1/ledgers/demo/key/changes']));
});

promise('the file of a statement gives the same paper, whose foot names entry, block, key and root', async ({ visit }) => {
  const page = await visit(open);
  await read(page, '/ledgers/demo/accounts/sellers:bakery/statement');
  const [saved] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Download the file' }).click()]);
  const printed = await page.locator('.paper').innerText();
  assert.match(printed, /Entry \d+ of \S+\/demo\/0, block \d+, key [0-9a-f]{8}, root [0-9a-f]{64}/);
  await drop(page, 'statement.txt', await readFile(await saved.path(), 'utf8'));
  assert.equal(await page.locator('.paper').innerText(), printed);
  await page.emulateMedia({ media: 'print' });
  assert.equal(await page.locator('header, button, input').filter({ visible: true }).count(), 0);
});

promise('a closed month of several files is verified, and an alarm names a file that is left out', async ({ visit, frontOf }) => {
  const [pay, front] = [await newLedger('monthly'), await frontOf(open)];
  await pay('today', '5');
  const transfers = [{ debit: 'cash', credit: 'ada', amount: '1' }];
  const chats = Array.from({ length: 2001 }, (_, i) => ({ id: `chat-${i}`, transfers, effectiveAt: '2026-01-15' }));
  await open.send('POST', '/ledgers/monthly/transactions', chats);
  await open.send('PUT', '/ledgers/monthly/closed', { before: '2026-02' });
  const [page, address] = [await visit(front), '/ledgers/monthly/accounts/ada/statement?period=2026-01'];
  has(await read(page, address), '2,001 postings. No posting is missing', 'Balance 20.01 EUR');
  const [saved] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Download the file' }).click()]);
  const mailed = (await readFile(await saved.path(), 'utf8')).replaceAll('\n', '\r\n');
  has(await drop(page, 'january.txt', mailed), 'Genuine', 'Balance 20.01 EUR');

  let files = 0;
  front.lie = (path, body) => path.includes('/statement/files') && ++files === 2 ? '' : body;
  await read(page, address);
  await alarms(page, 'credits of 1000 are missing');
});

promise('over plain http the page says that it cannot verify, and names synod console', async ({ visit }) => {
  const url = open.url.replace('127.0.0.1', 'ledger.internal');
  const page = await visit({ url });
  for (const address of ['/ledgers/demo', ORDER, '/ledgers/demo/verify']) {
    has(await read(page, address), 'Not verified', `synod console --server ${url}`);
    assert.equal(await page.locator('.proved').count(), 0);
  }
});

longPromise('synod console verifies with its own code, keeps a bank’s file, and passes on only data', async ({ visit, frontOf }) => {
  await (await newLedger('relayed'))('a/b', '700');
  const front = await frontOf(open);
  const local = await relay(front.url);
  const page = await visit(local);
  front.headers = { 'clear-site-data': '"storage"', 'content-type': 'text/html' };
  has(await read(page, '/ledgers/relayed/transactions/a%2Fb'), 'Verified in this browser');
  assert.deepEqual((await page.evaluate(() => Object.keys(localStorage))).sort(),
    [`synod-trust ${front.url} relayed`, `synod-trust ${front.url} relayed 0`]);

  front.headers = {};
  await drop(page, 'april.csv', 'Date,Text,Amount,Currency\n2025-04-03,Salary,2400.00,EUR\n2025-04-05,Rent,-950.00,EUR\n');
  await page.getByRole('button', { name: 'Import 2 transactions' }).click();
  await page.getByText('2 new, 0 already there').waitFor();
  assert.deepEqual(front.asked.filter(one => !/^\w+ \/(v1|\.well-known)\//.test(one) || one.includes('preview')), []);

  const ask = headers => fetch(`${local.url}/v1/ledgers`, { headers });
  assert.deepEqual([(await ask({})).status, (await ask({ 'Synod-Server': open.url })).status], [403, 403]);
  assert.match((await ask({ 'Synod-Server': front.url })).headers.get('Content-Type'), /^text\/plain/);
  const renamed = await visit({ url: local.url.replace('127.0.0.1', 'ledger.internal') });
  assert.equal((await renamed.goto('/')).status(), 403);

  front.stop();
  has(await read(page, '/'), `${front.url} cannot be reached`);
  await local.stop();
});
