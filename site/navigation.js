// Derives the site's files and its navigation from the manual's table of contents.

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix, sep } from 'node:path';
import { linksOf } from './links.js';

export const CONTENTS = 'docs/README.md';

/** All files in docs/, and the pages elsewhere that the table of contents links to. The paths start at the repository's root. */
export function listFiles(root) {
  const inDocs = readdirSync(join(root, 'docs'), { recursive: true })
    .map(path => `docs/${path.replaceAll(sep, '/')}`)
    .filter(path => statSync(join(root, path)).isFile());
  const linked = linksOf(readFileSync(join(root, CONTENTS), 'utf8'), CONTENTS).map(link => link.path);
  return [...new Set([...inDocs, ...linked.filter(path => path.endsWith('.md'))])];
}

/**
 * DocFX's table of contents: a group for each heading of docs/README.md, with the pages that it links to under their own titles.
 * The README of a folder also brings the pages of that folder that it links to. Throws if a page is left over.
 */
export function navigation(files, read) {
  const listed = new Set();

  function itemsFor(links) {
    const items = [];
    for (const { path, text } of links) {
      if (files.includes(path) && !listed.has(path)) {
        listed.add(path);
        items.push(itemFor(path, text));
      }
    }

    return items;
  }

  function itemFor(path, text) {
    const title = path.endsWith('.md') ? /^# (.+)/m.exec(read(path))?.[1].replaceAll('`', '') : undefined;
    const item = { name: title ?? text, href: posix.relative('docs', path) };
    if (path === CONTENTS || posix.basename(path) !== 'README.md') {
      return item;
    }

    const items = itemsFor(linksOf(read(path), path).filter(link => posix.dirname(link.path) === posix.dirname(path)));
    return items.length > 0 ? { ...item, items } : item;
  }

  const [introduction, ...sections] = read(CONTENTS).split(/^## /m);
  const items = [
    ...itemsFor([{ path: CONTENTS }, ...linksOf(introduction, CONTENTS).filter(link => !isListedIn(sections, link))]),
    ...sections.map(section => ({ name: /.*/.exec(section)[0], items: itemsFor(linksOf(section, CONTENTS)) })),
  ];

  const unlisted = files.filter(path => path.endsWith('.md') && !listed.has(path));
  if (unlisted.length > 0) {
    throw new Error(`The navigation lacks ${unlisted.join(', ')}. Link to each page from ${CONTENTS}.`);
  }

  return items;
}

const isListedIn = (sections, link) => sections.some(section => linksOf(section, CONTENTS).some(other => other.path === link.path));
