// Reads and rewrites the links of a Markdown page.

import { posix } from 'node:path';

// Code is matched too, so that a link inside it is passed over.
const FENCED_CODE = /^ *```[^]*?^ *```/;
const LINK = /\[(?<text>(?:`[^`]*`|[^[\]`])*)\]\((?<target>[^)\s]+)\)/;
const INLINE_CODE = /`[^`]*`/;
const CODE_OR_LINK = new RegExp([FENCED_CODE, LINK, INLINE_CODE].map(part => part.source).join('|'), 'gm');

/** The path from the repository's root, and the anchor with its '#'. Undefined unless the target is another file of the repository. */
function resolve(target, page) {
  if (target === undefined || /^([a-z]+:|#)/.test(target)) {
    return undefined;
  }

  const [path, anchor = ''] = target.split(/(?=#)/);
  return { path: posix.join(posix.dirname(page), path), anchor };
}

/** The links from a page to other files of the repository, in order. */
export function linksOf(markdown, page) {
  return [...markdown.matchAll(CODE_OR_LINK)].flatMap(({ groups }) => {
    const file = resolve(groups.target, page);
    return file ? [{ text: groups.text, ...file }] : [];
  });
}

/** Points each link that leaves the site's files at the source address. Without an address, only the link's text stays. */
export function rewriteLinks(markdown, page, files, sourceAddress) {
  return markdown.replace(CODE_OR_LINK, (match, text, target) => {
    const file = resolve(target, page);
    if (!file || files.includes(file.path)) {
      return match;
    }

    return sourceAddress ? `[${text}](${sourceAddress}/${file.path}${file.anchor})` : text;
  });
}
