// The built site in Chromium, which reaches no other host.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { launch } from '../../clients/console/tests/browser.js';
import { findPromisedTypes } from '../dotnet.js';
import { linksOf } from '../links.js';
import { listFiles } from '../navigation.js';
import { html, root } from '../paths.js';
import { serve } from './server.js';

const SMALLEST_LEGIBLE_PIXELS = 11;

const read = path => readFileSync(join(root, path), 'utf8');

let server;
let browser;
let page;

before(async () => {
  server = await serve();
  browser = await launch();
  page = await browser.newPage({ viewport: { width: 800, height: 600 } });
  page.setDefaultTimeout(120_000);
});

after(async () => {
  await browser?.close();
  server?.close();
});

/** The addresses of the results, as a reader gets them from the start page. */
async function searchFor(query) {
  await page.goto(`${server.address}docs/README.html`);
  await page.locator('#search-query').fill(query);
  await page.locator('#search-results .search-list').waitFor();
  const links = await page.locator('.sr-item .item-title a').evaluateAll(all => all.map(link => link.href));
  return links.map(link => link.slice(server.address.length));
}

for (const [query, expected] of [
  ['debit limit', 'docs/reference/api/accounts.html'],
  ['shard-full', 'docs/reference/limits.html'],
  ['SubmitAsync', 'dotnet/Synod.Client.ISynodClient.html'],
  ['--max-format', 'docs/reference/compatibility.html'],
]) {
  test(`a search for ${query} shows ${expected} among the first three`, async () => {
    const first = (await searchFor(query)).slice(0, 3).map(link => link.split(/[#?]/)[0]);

    assert.ok(first.includes(expected), `The first results are: ${first.join(', ')}`);
  });
}

test('a search result opens at its section', async () => {
  const result = (await searchFor('debit limit')).find(link => link.startsWith('docs/reference/api/accounts.html'));

  await page.goto(server.address + result);

  await page.locator('#debit-limits:target').waitFor();
});

test('a query is text, and neither a pattern nor HTML', async () => {
  assert.deepEqual(await searchFor('(.*[ <img src=x>'), []);
  assert.equal(await page.locator('#search-results img').count(), 0);
});

test('the start page leads to the manual, its top bar to the pages for looking up, and their navigation to a client', async () => {
  await page.goto(server.address);
  await page.locator('#navbar').getByRole('link', { name: 'Look up' }).click();
  await page.waitForURL(`${server.address}docs/reference/README.html`);
  await page.getByRole('button', { name: 'Show table of contents' }).click();
  await page.locator('#toc').getByText('Clients', { exact: true }).click();
  await page.locator('#toc a[href$="clients/python/README.html"]').click();

  await page.waitForURL(`${server.address}clients/python/README.html`);
});

for (const [path, part, folder] of [
  ['docs/guides/billing.html', 'Manual', 'docs'],
  ['docs/guides/credits.html', 'Look up', 'docs/reference'],
  ['docs/reference/formats.html', 'Specification', 'docs/internals'],
]) {
  test(`${path} has the navigation of "${part}", which the top bar marks`, async () => {
    await page.goto(server.address + path);
    const navigation = await page.locator('meta[name="docfx:tocrel"]').getAttribute('content');

    assert.equal(new URL(navigation, page.url()).href, `${server.address}${folder}/toc.html`);
    assert.equal((await page.locator('#navbar .nav-link.active').textContent()).trim(), part);
  });
}

test('the site serves llms.txt, and the Markdown of each page that it links to', async () => {
  const contents = await (await fetch(`${server.address}llms.txt`)).text();
  const pages = linksOf(contents, 'llms.txt').map(link => link.path).filter(path => path.endsWith('.md'));

  assert.equal(pages[0], 'docs/quickstart.md');
  for (const path of pages) {
    assert.match(await (await fetch(server.address + path)).text(), /^# /, path);
  }
});

test('the .NET reference has only the promised types and their namespaces', () => {
  const types = findPromisedTypes(read('src/PromisedTypes.txt'));
  const namespaces = types.map(type => type.slice(0, type.lastIndexOf('.')));
  const pages = readdirSync(join(html, 'dotnet')).filter(file => file.endsWith('.html') && file !== 'toc.html');

  const names = pages.map(file => file.replace(/(-\d+)?\.html$/, ''));

  assert.deepEqual(new Set(names), new Set([...types, ...namespaces]));
});

/** Runs in the browser. */
function describePictures() {
  function overlap(one, other) {
    const [a, b] = [one.getBoundingClientRect(), other.getBoundingClientRect()];
    return one !== other && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  }

  return [...document.querySelectorAll('pre.mermaid > svg')].map(svg => {
    const labels = [...svg.querySelectorAll('text, .nodeLabel, span.edgeLabel')].filter(label => label.textContent.trim() !== '');
    const smallest = Math.min(...labels.map(label => parseFloat(getComputedStyle(label).fontSize)));
    const onArrows = labels.filter(label => label.matches('.edgeLabel'));
    return {
      labels: labels.length,
      textSize: smallest * svg.getScreenCTM().a,
      overlapping: onArrows.filter(label => onArrows.some(other => overlap(label, other))).map(label => label.textContent),
    };
  });
}

for (const file of listFiles(root).filter(path => path.endsWith('.md'))) {
  const count = read(file).match(/^ *```mermaid/gm)?.length;
  if (!count) {
    continue;
  }

  test(`the pictures of ${file} render, and are legible at a width of 800 pixels`, async () => {
    await page.goto(server.address + file.replace(/md$/, 'html'));
    const failed = page.locator('svg[aria-roledescription="error"]');
    await page.locator('pre.mermaid > svg').nth(count - 1).or(failed).first().waitFor();

    assert.equal(await failed.count(), 0, 'Mermaid cannot parse a picture.');
    for (const picture of await page.evaluate(describePictures)) {
      assert.ok(picture.labels > 0);
      assert.deepEqual(picture.overlapping, []);
      assert.ok(picture.textSize >= SMALLEST_LEGIBLE_PIXELS, `A picture's text is only ${picture.textSize.toFixed(1)} pixels high.`);
    }
  });
}
