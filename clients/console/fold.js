// @ts-check
// The form in which searches compare texts. The service's table is generated from this function: after a change, run generate/folding.js.

const collator = new Intl.Collator('en', { sensitivity: 'base' });

// Hangul syllables stay whole, or 하 would find 한.
const HANGUL_SYLLABLE = /[가-힣]/;

/** @type {Record<string, string>} Letters with a stroke, and ligatures, that Unicode does not decompose. */
const PLAIN = { Æ: 'AE', Ð: 'D', Đ: 'D', Ǥ: 'G', Ħ: 'H', Ł: 'L', Ø: 'O', Œ: 'OE', Ŧ: 'T' };

/**
 * A text in capitals, without accents and invisible characters. Each character is folded by itself, whatever its neighbours are.
 * @param {string} text
 */
export const fold = text => [...text].flatMap(decompose).filter(character => !isIgnored(character)).map(capital).join('');

/** @param {string} character */
const decompose = character => HANGUL_SYLLABLE.test(character) ? [character] : [...character.normalize('NFKD')];

/**
 * True for the characters beyond ASCII that sorting ignores. The vowel signs of Indic scripts and Thai are not among them.
 * @param {string} character
 */
const isIgnored = character => character > '\x7F' && collator.compare(`0${character}`, '0') === 0;

/** @param {string} character Lower case comes first, since ẞ becomes SS only by way of ß. */
function capital(character) {
  const upper = character.toLowerCase().toUpperCase();
  return PLAIN[upper] ?? upper;
}
