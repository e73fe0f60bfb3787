// The rules of the build, without DocFX.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { rewriteLinks } from '../links.js';
import { llmsText } from '../llms.js';
import { listFiles, navigations, pagesIn, tocOf } from '../navigation.js';
import { root } from '../paths.js';
import { findRepository } from '../repository.js';

const MOST_WORDS_OF_MANUAL = 27_000;
const REPOSITORY = 'https://example.com/team/synod';
const SOURCE = `${REPOSITORY}/blob/abc`;

const rewrite = (markdown, address) => rewriteLinks(markdown, 'docs/guides/a.md', ['docs/b.md', 'clients/go/README.md'], address);

test('a link that leaves the site points at the source, with its anchor', () => {
  assert.equal(rewrite('[`A[0]` and\nmore](../../README.md#limits)', SOURCE), `[\`A[0]\` and\nmore](${SOURCE}/README.md#limits)`);
});

test('without an address, only the text of such a link stays', () => {
  assert.equal(rewrite('See [`Shard`](../../src/Shard.cs).', undefined), 'See `Shard`.');
});

test('other links, and code, stay as they are', () => {
  const page = [
    '[b](../b.md#x) [Go](../../clients/go/README.md) [here](#x) [web](https://example.com/a) `[a](../../b)`',
    '  ```go\n  handlers[0](../../x)\n  ```',
  ].join('\n');

  assert.equal(rewrite(page, SOURCE), page);
});

test('the option goes before the workflow, and the workflow before the remote', () => {
  const workflow = { GITHUB_SERVER_URL: 'https://example.org', GITHUB_REPOSITORY: 'a/b' };

  assert.equal(findRepository(`${REPOSITORY}/`, workflow, 'https://example.net/c/d'), REPOSITORY);
  assert.equal(findRepository(undefined, workflow, 'https://example.net/c/d'), 'https://example.org/a/b');
});

test('a remote gives its web address, without credentials', () => {
  for (const start of ['git@example.com:', 'ssh://git@example.com:2222/', 'https://ada:token@example.com/']) {
    assert.equal(findRepository(undefined, {}, `${start}team/synod.git`), REPOSITORY);
  }
});

test('a local remote, or none, gives no address', () => {
  for (const remote of [undefined, '/srv/synod.git', 'file:///srv/synod', 'C:\\synod']) {
    assert.equal(findRepository(undefined, {}, remote), undefined);
  }
});

test('an option that is no web address is refused', () => {
  assert.throws(() => findRepository('team/synod', {}, REPOSITORY), /--repository needs .* but got 'team\/synod'/);
});

const PAGES = {
  'docs/README.md': '# Manual\n\nA\nledger.\n\n[a](a.md)\n## Begin\n[start](start.md) [more](reference/README.md)',
  'docs/start.md': '# Start',
  'docs/reference/README.md': '# Look up\n## Reference\n[a](../a.md) [again](../a.md#x) [API](api/README.md) [Spec](../a.json)',
  'docs/a.md': '# The `a` page',
  'docs/a.json': '{}',
  'docs/reference/api/README.md': '# HTTP API\n[start](../../start.md) [errors](errors.md)',
  'docs/reference/api/errors.md': '# Errors',
  'docs/internals/README.md': '# Specification\n## Bytes\n[formats](../reference/formats.md)',
  'docs/reference/formats.md': '# Formats',
};

const navigationsOf = pages => navigations(Object.keys(pages), path => pages[path]);

test('each navigation follows its contents, and has a page once', () => {
  const [manual, lookUp, specification] = navigationsOf(PAGES);

  assert.deepEqual(tocOf(manual.items, 'docs'), [
    { name: 'Manual', href: 'README.md' },
    { name: 'Begin', items: [{ name: 'Start', href: 'start.md' }] },
  ]);
  assert.deepEqual(tocOf(lookUp.items, 'docs/reference'), [
    { name: 'Look up', href: 'README.md' },
    {
      name: 'Reference',
      items: [
        { name: 'The a page', href: '../a.md' },
        { name: 'HTTP API', href: 'api/README.md', items: [{ name: 'Errors', href: 'api/errors.md' }] },
        { name: 'Spec', href: '../a.json' },
      ],
    },
  ]);
  assert.deepEqual(tocOf(specification.items, 'docs/internals'), [
    { name: 'Specification', href: 'README.md' },
    { name: 'Bytes', items: [{ name: 'Formats', href: '../reference/formats.md' }] },
  ]);
});

test('a page that all contents leave out is named', () => {
  assert.throws(() => navigationsOf({ ...PAGES, 'docs/new.md': '# New' }), /lacks docs\/new\.md/);
});

test('a page that two contents list is named', () => {
  const specification = `${PAGES['docs/internals/README.md']} [start](../start.md)`;

  assert.throws(() => navigationsOf({ ...PAGES, 'docs/internals/README.md': specification }), /Several navigations have docs\/start\.md/);
});

test('llms.txt has the manual first, and all other pages as optional', () => {
  assert.equal(llmsText(navigationsOf(PAGES), path => PAGES[path]), `# Synod

> A ledger.

## Begin

- [Start](docs/start.md)

## Optional

- [The a page](docs/a.md): Look up / Reference
- [HTTP API](docs/reference/api/README.md): Look up / Reference
- [Errors](docs/reference/api/errors.md): Look up / Reference
- [Spec](docs/a.json): Look up / Reference
- [Formats](docs/reference/formats.md): Specification / Bytes
`);
});

test(`the manual has at most ${MOST_WORDS_OF_MANUAL} words, code included`, context => {
  const read = path => readFileSync(join(root, path), 'utf8');
  const [manual] = navigations(listFiles(root), read);

  const words = pagesIn(manual.items).flatMap(page => read(page.path).match(/\S+/g)).length;

  context.diagnostic(`The manual has ${words} words.`);
  assert.ok(words <= MOST_WORDS_OF_MANUAL, `The manual has ${words} words. Move edge cases to a page of docs/reference/README.md.`);
});
