// Ranks the pages of the index that site/search-index.js writes.

// The manual explains a term. The .NET reference repeats it in many names, and the internals and the changelog are for fewer readers.
const MINOR_PAGES = /^(dotnet\/|docs\/internals\/|CHANGELOG)/;

// The API reference has the rules of each feature. The guides and the clients' pages repeat its headings, and link to it.
const MAIN_PAGES = /^docs\/reference\/api\//;

function weightOf(page) {
  if (MINOR_PAGES.test(page.href)) {
    return 0.5;
  }

  return MAIN_PAGES.test(page.href) ? 1.2 : 1;
}

/** Finds the text as it is written, in any letter case, at the start of a word. So "limit" finds "limits", but not "delimit". */
function patternFor(text) {
  const escaped = text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  return new RegExp(/^\w/.test(text) ? `\\b${escaped}` : escaped, 'gi');
}

const count = (pattern, text) => text.match(pattern)?.length ?? 0;

/** Up to 1 for the text, where each repetition adds less. Up to 3 for the heading, by the share of it that matches. */
function scoreOf(pattern, section) {
  const inText = count(pattern, section.text);
  const score = inText / (inText + 2);
  const name = section.heading.replace(/\(.*/, '');
  const inHeading = name.match(pattern);
  return inHeading ? score + 1 + 2 * inHeading[0].length / name.length : score;
}

/** The page's best section and its score, or undefined if no section has all words, in itself or in the page's title. */
function bestSectionOf(page, phrase, words) {
  const [first] = page.sections;
  const matches = page.sections
    .filter(section => words.every(word => [section.text, section.heading, first.heading].some(text => count(word, text) > 0)))
    .map(section => {
      const apart = words.reduce((sum, word) => sum + scoreOf(word, section), 0) / words.length;
      return { section, score: scoreOf(phrase, section) + apart / 10 };
    })
    .sort((one, other) => other.score - one.score);
  if (matches.length === 0) {
    return undefined;
  }

  const inPage = page.sections.reduce((sum, section) => sum + count(phrase, section.text), 0);
  const inTitle = words.filter(word => count(word, first.heading) > 0).length / words.length;
  const score = matches[0].score + inPage / (inPage + 5) + inTitle / 4;
  return { section: matches[0].section, score: score * weightOf(page) };
}

function hitFor(page, section, phrase) {
  const [first] = page.sections;
  const start = Math.max(0, section.text.search(phrase) - 100);
  const excerpt = section.text.slice(start, start + 300);
  const summary = start > 0 ? excerpt.replace(/^\S*/, '...') : excerpt;
  if (section === first) {
    return { href: page.href, title: first.heading, summary };
  }

  return { href: `${page.href}#${section.id}`, title: `${first.heading} › ${section.heading}`, summary };
}

/** One hit for each page that has all words of the query, the best first. */
export function search(pages, query) {
  const words = query.split(/\s+/).filter(word => word !== '');
  if (words.length === 0) {
    return [];
  }

  const phrase = patternFor(words.join(' '));
  const patterns = words.map(patternFor);
  return pages
    .map(page => ({ page, best: bestSectionOf(page, phrase, patterns) }))
    .filter(({ best }) => best !== undefined)
    .sort((one, other) => other.best.score - one.best.score)
    .map(({ page, best }) => hitFor(page, best.section, phrase));
}
