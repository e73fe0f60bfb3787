// Writes the index that template/public/search-worker.min.js searches: the text of each page, by section.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ENTITIES = { amp: '&', lt: '<', gt: '>', quot: '"', nbsp: ' ' };

function decode(entity, name) {
  return name.startsWith('#') ? String.fromCodePoint(Number(name.slice(1))) : ENTITIES[name] ?? entity;
}

const textOf = html => html
  .replace(/<!--[^]*?-->|<code class="lang-mermaid">[^]*?<\/code>/g, '')
  .replace(/<\/?(a|code|em|span|strong|wbr)\b[^>]*>/g, '')
  .replace(/<[^>]*>/g, ' ')
  .replace(/&(#\d+|\w+);/g, decode)
  .replace(/\s+/g, ' ')
  .trim();

/** The sections of a page that DocFX has made. The first has the page's title as its heading. */
export function sectionsOf(page) {
  const article = /<article[^>]*>([^]*)<\/article>/.exec(page)?.[1] ?? '';
  return article.split(/(?=<h[1-3][ >])/).flatMap(section => {
    const parts = /^<h[1-3](?<attributes>[^>]*)>(?<heading>[^]*?)<\/h[1-3]>(?<body>[^]*)/.exec(section)?.groups;
    if (!parts) {
      return [];
    }

    return [{ id: / id="([^"]*)"/.exec(parts.attributes)?.[1] ?? '', heading: textOf(parts.heading), text: textOf(parts.body) }];
  });
}

/** Replaces DocFX's index, which has whole pages. */
export function writeSearchIndex(folder) {
  const index = join(folder, 'index.json');
  const pages = Object.keys(JSON.parse(readFileSync(index, 'utf8')))
    .map(href => ({ href, sections: sectionsOf(readFileSync(join(folder, href), 'utf8')) }))
    .filter(page => page.sections.length > 0);
  writeFileSync(index, JSON.stringify(pages));
}
