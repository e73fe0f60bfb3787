// The rules of the build, without DocFX.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rewriteLinks } from '../links.js';
import { navigation } from '../navigation.js';
import { findRepository } from '../repository.js';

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
  'docs/README.md': '# Manual\n[start](start.md), [a](a.md)\n## Reference\n[a](a.md) [again](a.md#x) [API](api/README.md) [Spec](a.json)',
  'docs/start.md': '# Start',
  'docs/a.md': '# The `a` page',
  'docs/api/README.md': '# HTTP API\n[a](../a.md) [errors](errors.md)',
  'docs/api/errors.md': '# Errors',
  'docs/a.json': '{}',
};

test('the navigation follows the contents, and has each page once', () => {
  assert.deepEqual(navigation(Object.keys(PAGES), path => PAGES[path]), [
    { name: 'Manual', href: 'README.md' },
    { name: 'Start', href: 'start.md' },
    {
      name: 'Reference',
      items: [
        { name: 'The a page', href: 'a.md' },
        { name: 'HTTP API', href: 'api/README.md', items: [{ name: 'Errors', href: 'api/errors.md' }] },
        { name: 'Spec', href: 'a.json' },
      ],
    },
  ]);
});

test('a page that the contents leave out is named', () => {
  assert.throws(() => navigation([...Object.keys(PAGES), 'docs/new.md'], path => PAGES[path]), /lacks docs\/new\.md/);
});
