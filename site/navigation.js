// Derives the site's files and its navigations from the contents pages.

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix, sep } from 'node:path';
import { linksOf } from './links.js';

export const MANUAL = 'docs/README.md';

/** The parts of the documentation, in the order of the top bar. DocFX takes one navigation from each folder. */
const PARTS = [
  { name: 'Manual', contents: MANUAL },
  { name: 'Look up', contents: 'docs/reference/README.md' },
  { name: 'Specification', contents: 'docs/internals/README.md' },
];

const isContents = path => PARTS.some(part => part.contents === path);

/** All files in docs/, and the pages elsewhere that a contents page links to. The paths start at the repository's root. */
export function listFiles(root) {
  const inDocs = readdirSync(join(root, 'docs'), { recursive: true })
    .map(path => `docs/${path.replaceAll(sep, '/')}`)
    .filter(path => statSync(join(root, path)).isFile());
  const linked = PARTS.flatMap(({ contents }) => linksOf(readFileSync(join(root, contents), 'utf8'), contents)).map(link => link.path);
  return [...new Set([...inDocs, ...linked.filter(path => path.endsWith('.md'))])];
}

/** Each part with the items of its navigation. Throws unless each page is in exactly one of them. */
export function navigations(files, read) {
  const parts = PARTS.map(part => ({ ...part, items: navigationOf(part.contents, files, read) }));
  const listed = parts.flatMap(part => pagesIn(part.items)).map(page => page.path);
  const contentsPages = PARTS.map(part => part.contents).join(', ');

  const unlisted = files.filter(path => path.endsWith('.md') && !listed.includes(path));
  if (unlisted.length > 0) {
    throw new Error(`The navigation lacks ${unlisted.join(', ')}. Link to each page under a heading in one of ${contentsPages}.`);
  }

  const repeated = listed.filter((path, index) => listed.indexOf(path) !== index);
  if (repeated.length > 0) {
    throw new Error(`Several navigations have ${repeated.join(', ')}. List each page in only one of ${contentsPages}.`);
  }

  return parts;
}

/** The items that are pages, and not groups, at any depth and in order. */
export function pagesIn(items) {
  return items.flatMap(item => [item, ...pagesIn(item.items ?? [])]).filter(item => item.path !== undefined);
}

/** DocFX's table of contents for a folder. DocFX shows a page with the table that lists it, wherever the page's file is. */
export function tocOf(items, folder) {
  return items.map(({ name, path, items: children }) => ({
    name,
    ...path && { href: posix.relative(folder, path) },
    ...children && { items: tocOf(children, folder) },
  }));
}

/**
 * The contents page, and a group for each of its headings, with the pages that it links to under their own titles.
 * The README of a folder also brings the pages of that folder that it links to. Links above the first heading are only pointers.
 */
function navigationOf(contents, files, read) {
  const listed = new Set();

  function itemsFor(links) {
    const items = [];
    for (const { path, text } of links) {
      if (files.includes(path) && !listed.has(path) && !isContents(path)) {
        listed.add(path);
        items.push(itemFor(path, text));
      }
    }

    return items;
  }

  function itemFor(path, text) {
    const title = path.endsWith('.md') ? /^# (.+)/m.exec(read(path))?.[1].replaceAll('`', '') : undefined;
    const item = { name: title ?? text, path };
    if (isContents(path) || posix.basename(path) !== 'README.md') {
      return item;
    }

    const items = itemsFor(linksOf(read(path), path).filter(link => posix.dirname(link.path) === posix.dirname(path)));
    return items.length > 0 ? { ...item, items } : item;
  }

  const [, ...sections] = read(contents).split(/^## /m);
  return [itemFor(contents), ...sections.map(section => ({ name: /.*/.exec(section)[0], items: itemsFor(linksOf(section, contents)) }))];
}
