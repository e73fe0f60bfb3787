// Makes llms.txt, the site's contents for coding agents, in the format of https://llmstxt.org.

import { pagesIn } from './navigation.js';

const linkTo = page => `- [${page.name}](${page.path})`;

const groupsOf = part => part.items.filter(item => item.path === undefined);

/** A section for each group of the manual, and then all other parts as "Optional". The summary is the manual's first paragraph. */
export function llmsText([manual, ...others], read) {
  const summary = read(manual.contents).split(/\r?\n\r?\n/)[1].replace(/\s+/g, ' ');
  const sections = groupsOf(manual).map(group => section(group.name, pagesIn(group.items).map(linkTo)));
  return ['# Synod\n', `> ${summary}\n`, ...sections, section('Optional', others.flatMap(optionalLinksOf))].join('\n');
}

// A guide, a reference and a specification may have the same title, so the note says which one a page is.
function optionalLinksOf(part) {
  return groupsOf(part).flatMap(group => pagesIn(group.items).map(page => `${linkTo(page)}: ${part.name} / ${group.name}`));
}

function section(heading, lines) {
  return `## ${heading}\n\n${lines.join('\n')}\n`;
}
