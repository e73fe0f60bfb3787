// Writes the primitives of entries, right or wrong (docs/reference/formats.md, "Primitives").

import { join } from './signing.js';

export const NOW = 1_800_000_000_000_000n;

export const number = (size, value) => Buffer.from(value.toString(16).padStart(2 * size, '0'), 'hex');
export const str8 = text => join([Buffer.from(text).length], text);
export const str16 = text => join(number(2, Buffer.from(text).length), text);

export const transfers = (...all) =>
  join(number(2, all.length), ...all.flatMap(([debit, credit, units]) => [str8(debit), str8(credit), amount(units)]));

/** An array has the bytes of an amount that is not canonical. */
export function amount(value) {
  if (Array.isArray(value)) {
    return value;
  }

  const size = value ? Math.ceil(value.toString(16).length / 2) : 0;
  return join([size], size ? number(size, value) : []);
}

/** The start of every entry. */
export const head = (version, kind, time = NOW) => join([version, kind], number(8, time));
