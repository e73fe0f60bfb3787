// @ts-check
// Amounts and times as the browser's language writes them. Amounts are BigInts and strings, never floating-point numbers.

import { h, InputError } from './dom.js';

// Longer amounts may wrap.
const MOST_UNBROKEN = 18;

const whole = new Intl.NumberFormat();
const point = whole.format(0.5).includes(',') ? ',' : '.';

/** @type {Map<number, Intl.NumberFormat>} */
const byScale = new Map();
let clocks = clocksOf('UTC');

/** @param {string} asset */
export const unit = asset => asset.split('/')[0];

/** @param {string} asset */
export const scaleOf = asset => Number(asset.split('/')[1] ?? 0);

/** @param {number | bigint} value */
export const count = value => whole.format(value);

/**
 * A number with its noun: "1 account", "2 accounts".
 * @param {number | bigint} value
 * @param {string} noun
 */
export const counted = (value, noun, plural = `${noun}s`) => `${count(value)} ${Number(value) === 1 ? noun : plural}`;

/**
 * Minor units as a number: "123456" of "EUR/2" is 1,234.56.
 * @param {string | bigint} minor
 * @param {string} asset
 */
export function money(minor, asset) {
  const scale = scaleOf(asset);
  const format = byScale.get(scale) ?? new Intl.NumberFormat(undefined, { minimumFractionDigits: scale, maximumFractionDigits: scale });
  byScale.set(scale, format);

  // Intl formats a numeric string exactly, at any length.
  return format.format(/** @type {`${number}`} */ (`${BigInt(minor)}e-${scale}`)).replace('-', '\u2212');
}

/** @type {(minor: string | bigint, asset: string) => string} The same with its currency. */
export const moneyText = (minor, asset) => `${money(minor, asset)} ${unit(asset)}`;

/**
 * The number as an element, for a column whose title names the currency.
 * @param {string | bigint} minor
 * @param {string} asset
 */
export function figure(minor, asset) {
  const text = money(minor, asset);
  return h(text.length > MOST_UNBROKEN ? 'span.long' : 'span', text);
}

/**
 * An amount with its currency.
 * @param {string | bigint} minor
 * @param {string} [asset] A caller who may not read the ledger is not told it.
 */
export const amount = (minor, asset = 'minor units') => [figure(minor, asset), '\u00a0', h('span.unit', unit(asset))];

/**
 * Reads an amount as people type it: 1,234.56, 1.234,56, 1 234, .50 or €5.
 * A single separator before three digits is read by the browser's language.
 * @param {string} text
 * @param {string} asset
 * @returns {bigint | null} Minor units; null if it is no amount of this asset.
 */
export function parseMoney(text, asset) {
  const [, lead, number = '', tail] = /^([\p{L}\p{Sc}]*)\s*([\d.,][\d\s.,'’]*?)\s*([\p{L}\p{Sc}]\S*)?$/u.exec(text.trim()) ?? [];
  if ([lead, tail].some(currency => currency && !namesAsset(currency, asset))) {
    return null;
  }

  const bare = number.replace(/[\s’]/g, '\'');
  const [, before, separator, after] = /^([\d.,']*)([.,])(\d+)$/.exec(bare) ?? [];
  const isFraction = separator !== undefined && !before.includes(separator)
    && (after.length !== 3 || separator === point || /\D|^0?$/.test(before));
  const [integer, fraction] = isFraction ? [before || '0', after] : [bare, ''];
  return /^(\d+|[1-9]\d{0,2}([.,']\d{2,3})*[.,']\d{3})$/.test(integer) && fraction.length <= scaleOf(asset)
    ? BigInt(integer.replace(/\D/g, '') + fraction.padEnd(scaleOf(asset), '0'))
    : null;
}

/**
 * The same, with an error for the user if it is no amount.
 * @param {string} text
 * @param {string} asset
 */
export function readMoney(text, asset) {
  const minor = parseMoney(text, asset);
  if (minor === null) {
    throw new InputError(`‘${text}’ is not a valid ${unit(asset)} amount. Enter a number such as ${money(123456n, asset)}.`);
  }

  return minor;
}

/**
 * Splits a pasted amount, such as "42.50 EUR" or "−€42.50", into its number and its currency, which may be empty. Null for other text.
 * @param {string} text
 */
export function splitMoney(text) {
  const [, before, number, after] = /^[-−+]?([\p{L}\p{Sc}]*)\s*[-−+]?(\d[\d\s.,'’]{0,24})([\p{L}\p{Sc}]\S*)?$/u.exec(text) ?? [];
  return number ? { number, currency: after ?? before } : null;
}

/**
 * True if a text is an asset's code or one of its symbols.
 * @param {string} text
 * @param {string} asset
 */
export function namesAsset(text, asset) {
  const currency = unit(asset);
  const symbols = !/^[A-Z]{3}$/.test(currency) ? [] : /** @type {const} */ (['symbol', 'narrowSymbol']).map(currencyDisplay =>
    new Intl.NumberFormat(undefined, { style: 'currency', currency, currencyDisplay })
      .formatToParts(0).find(part => part.type === 'currency')?.value);
  return [currency, ...symbols].some(name => name?.toUpperCase() === text.toUpperCase());
}

/**
 * Minor units for a field or a file: ASCII digits without groups.
 * @param {string | bigint} minor
 * @param {string} asset
 */
export const typed = (minor, asset, separator = point) => String(minor).replace(/\d+/, digits => {
  const scale = scaleOf(asset);
  return scale === 0 ? digits : (digits.slice(0, -scale) || '0') + separator + digits.slice(-scale).padStart(scale, '0');
});

/**
 * Shows all times in a ledger's time zone from now on.
 * @param {string} timeZone
 */
export function useZone(timeZone) {
  clocks = clocksOf(timeZone);
}

/** @param {string} text RFC 3339. */
export const moment = text => clocks.full.format(new Date(text));

/** @param {string} message One of the service, which gives times in UTC. A time in quotes is a user's text, and stays. */
export const withLocalTimes = message =>
  message.replaceAll(/(?<=^| )\d{4}-\d\d-\d\dT[\d:.]+Z/g, text => Number.isNaN(Date.parse(text)) ? text : moment(text));

/** @param {string} text */
export const time = text => h('time', { datetime: text, title: text }, moment(text));

/** @param {string} text */
export const date = text => h('time', { datetime: text, title: text }, clocks.day.format(new Date(text)));

/**
 * A date with its time of day. A posting that was given only a day has that day's midnight, which is left out.
 * @param {string} text
 */
export const dateAndTime = text =>
  [date(text), !wallClock(new Date(text)).endsWith('T00:00:00') && [' ', h('span.quiet', clocks.minute.format(new Date(text)))]];

/**
 * The time of day if it is today, and else the date.
 * @param {string} text
 */
export const recent = text => clocks.day.format(new Date(text)) === clocks.day.format(new Date())
  ? h('time', { datetime: text, title: text }, clocks.hour.format(new Date(text)))
  : date(text);

/**
 * A day or a month that the API names: 2026-11-30 or 2026-11.
 * @param {string} name
 */
export const period = name => new Date(name).toLocaleDateString(
  undefined, { timeZone: 'UTC', year: 'numeric', month: 'short', day: name.length > 'yyyy-mm'.length ? 'numeric' : undefined });

/**
 * The ledger's day of a moment, as the API names it. A day stays as it is.
 * @param {string | number} text
 */
export const dayOf = text =>
  typeof text === 'string' && text.length === 'yyyy-mm-dd'.length ? text : wallClock(new Date(text)).slice(0, 'yyyy-mm-dd'.length);

export const today = () => dayOf(Date.now());

/** @type {(day: string, days: number) => string} */
export const dayAfter = (day, days) => new Date(Date.parse(day) + days * 86_400_000).toISOString().slice(0, 'yyyy-mm-dd'.length);

/** @param {string} name A day or a month. */
export function monthAfter(name, months = 1) {
  const [year, month] = name.split('-').map(Number);
  return new Date(Date.UTC(year, month - 1 + months)).toISOString().slice(0, 'yyyy-mm'.length);
}

/**
 * The moment at which the ledger's clocks show a time. The second step corrects for a change to or from summer time.
 * @param {string} local Such as 2026-11-30T14:05.
 */
export function momentAt(local) {
  const wanted = new Date(`${local}Z`);
  const closer = (/** @type {Date} */ guess) => new Date(guess.getTime() + wanted.getTime() - Date.parse(`${wallClock(guess)}Z`));
  return closer(closer(wanted)).toISOString();
}

/** @param {Date} at */
function wallClock(at) {
  const { year, month, day, hour, minute, second } = Object.fromEntries(clocks.wall.formatToParts(at).map(part => [part.type, part.value]));
  return `${year}-${month}-${day}T${hour}:${minute}:${second}`;
}

/**
 * The time of an entry as the API writes it.
 * @param {bigint} microseconds
 */
export const timeOf = microseconds =>
  new Date(Number(microseconds / 1000n)).toISOString().replace('Z', `${String(microseconds % 1000n).padStart(3, '0')}Z`);

/** @param {number} id The id of a verifier key. */
export const keyName = id => id.toString(16).padStart(8, '0');

/** @param {string} timeZone */
function clocksOf(timeZone) {
  return {
    full: new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'long', timeZone }),
    day: new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeZone }),
    wall: new Intl.DateTimeFormat('en', {
      year: 'numeric', month: '2-digit', day: '2-digit', hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23', timeZone,
    }),
    minute: new Intl.DateTimeFormat(undefined, { timeStyle: 'short', timeZone }),
    hour: new Intl.DateTimeFormat(undefined, { timeStyle: 'medium', timeZone }),
  };
}
