// The rules that hold on every screen.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { fold } from '../fold.js';
import { has, longPromise, promise } from './harness.js';
import { flawsOf, screens } from './screens.js';
import { plain } from './users.js';
import { locked, newLedger, open, read, search } from './world.js';

// pictures.js checks the other two combinations as well.
for (const [width, colorScheme] of [[1280, 'light'], [390, 'dark']]) {
  longPromise(`at ${width} pixels, ${colorScheme}: axe-core finds nothing, nothing scrolls sideways, no other host is asked`, async () => {
    const found = [];
    for await (const [name, page] of screens({ viewport: { width, height: 720 }, colorScheme })) {
      found.push(...[...await flawsOf(page), ...page.faults.splice(0)].map(flaw => `${name}: ${flaw}`));
    }

    assert.deepEqual(found, []);
  });
}

promise('the policy allows only the console’s own files, which need no key', async () => {
  for (const { url } of [open, locked]) {
    const answer = await fetch(url, { headers: { Connection: 'close' } });
    const policy = answer.headers.get('Content-Security-Policy');
    has(policy, 'default-src \'none\'; script-src \'self\'; style-src \'self\';', 'require-trusted-types-for \'script\'');
    assert.doesNotMatch(policy, url === open.url ? /unsafe-|\*|http/ : /unsafe-|\*/);
    assert.equal(answer.status, 200);
  }
});

promise('a second visit asks for no file again, but a file under another build’s name is not kept', async ({ visit, frontOf }) => {
  const front = await frontOf(open);
  const page = await visit(front);
  for (const isFirst of [true, false]) {
    await read(page, '/status');
    assert.equal(front.asked.splice(0).some(one => /\.(js|css)$/.test(one)), isFirst);
  }

  const { status, headers } = await fetch(`${front.url}/console/build/other/console/app.js`);
  assert.deepEqual([status, headers.get('Cache-Control')], [200, 'no-cache']);
});

promise('a semicolon or a tab starts no formula in a download', async ({ visit }) => {
  const [pay, page] = [await newLedger('cells'), await visit(open)];
  await pay('order', '1', { reference: 'Café;=6*7' });
  await read(page, '/ledgers/cells/transactions');
  has(await plain(page).download('Download CSV'), ',"Café;\'=6*7",');

  await open.send('POST', '/ledgers/cells/accounts', { id: 'bank', asset: 'EUR/2', normalSide: 'debit' });
  await read(page, '/ledgers/cells/reconcile');
  await plain(page).choose('cells.csv', 'Date,Text,Amount,Currency\n2025-04-13,"Café;=6*7;""@a; -5",-1.00,EUR\n');
  has(await plain(page).download('Download CSV'), '"-1.00"', '"Café;\'=6*7;\'""@a; -5"');
});

promise('the search ignores case and accents, and shows the name that it found', async ({ visit }) => {
  const [pay, page] = [await newLedger('accents'), await visit(open)];
  await pay('bread', '1', { metadata: { payee: 'ΦΟΥΡΝΟΣ' } });
  await open.send('PATCH', '/ledgers/accents/accounts/ada', { metadata: { name: 'Ada Işık' } });
  await read(page, '/ledgers/accents');
  has(await search(page, 'isik'), 'ada (Ada Işık)');
  has(await search(page, 'φούρνος'), 'bread');
});

promise('the console folds each character as the service does', async () => {
  const table = await readFile(new URL('../../../src/Core/Synod.Contracts/FoldingTable.Entries.cs', import.meta.url), 'utf8');
  const textOf = hex => String.fromCodePoint(...hex.split('+').filter(Boolean).map(code => parseInt(code, 16)));

  // This Node.js may know fewer characters than the one that wrote the table.
  const known = [...table.matchAll(/ ([\dA-F]+):([\dA-F+]*)/g)].map(([, from, to]) => [textOf(from), textOf(to)])
    .filter(pair => !/\p{Cn}/u.test(pair.join('')));
  assert.ok(known.length > 8000);
  assert.deepEqual(known.filter(([from, to]) => fold(from) !== to), []);
});

promise('users’ text stays text, and makes no link', async ({ visit, frontOf }) => {
  const TEXT = '<b>=1+1</b><img src=x> https://elsewhere.example';
  const [pay, front] = [await newLedger('texts'), await frontOf(open)];
  await pay('javascript:alert', '1', { reference: TEXT, metadata: { [TEXT]: TEXT } });
  await open.send('PATCH', '/ledgers/texts/accounts/ada', { metadata: { name: TEXT, [TEXT]: TEXT } });
  const page = await visit(front);
  const check = async address => {
    has(await read(page, `/ledgers/texts${address}`), TEXT);
    assert.equal(await page.locator('main :is(b, img, a:not([href^="/ledgers/texts"]))').count(), 0, address);
  };
  for (const address of ['/transactions/javascript:alert', '/transactions', '/accounts', '/accounts/ada', '/accounts/ada/statement']) {
    await check(address);
  }

  const user = plain(page);
  const staysText = async shown => {
    has(shown, TEXT);
    assert.equal(await page.locator('b, img').count(), 0);
  };
  await read(page, '/ledgers/texts/transactions/javascript:alert');
  await user.press('Correct');
  await user.fill('Amount', '2');
  await staysText(await user.press('Review'));
  await open.send('POST', '/ledgers/texts/accounts', { id: 'bank', asset: 'EUR/2', normalSide: 'debit' });
  await read(page, '/ledgers/texts/reconcile');
  await staysText(await user.choose('<b>.csv', `Date,Text,Amount,Currency\n2025-04-13,=${TEXT},-1.00,EUR\n`));
  has(await user.download('Download CSV'), `"'=${TEXT}"`);

  // No id has such characters. An address may, and so may the answer of a service that lies.
  await check(`/accounts/${encodeURIComponent(TEXT)}`);
  front.lie = (_, body) => body.replaceAll('"ada"', JSON.stringify(TEXT));
  for (const address of ['', '/accounts']) {
    await check(address);
  }
});
