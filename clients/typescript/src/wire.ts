// Values as the API writes them: JSON, queries and paths.

import { ProtocolError } from './errors.js';
import { type Answers, shapes } from './shapes.js';

// Without these fields a request means "all" or "no limit" (docs/reference/api/strict.md). So `undefined` in them is sent as null, which
// the service refuses if it matters.
const NEVER_DROPPED = new Set(['amounts', 'total', 'id', 'timeout', 'postAt', 'share', 'of', 'atLeast', 'atMost', 'account']);

/** JSON with amounts as strings. */
export function encode(body: object): string {
  let metadata: unknown;
  return JSON.stringify(body, function (this: Record<string, unknown>, key, value: unknown) {
    if (value === undefined) {
      return NEVER_DROPPED.has(key) && this !== metadata ? null : undefined;
    }

    // `value` has been through `toJSON`, which an application may have given to BigInt.
    if (typeof this[key] === 'bigint') {
      return String(this[key]);
    }

    // JSON has null for NaN and for an invalid Date, which the service may take for an absent field.
    if (typeof value === 'number' ? !Number.isFinite(value) : value === null && this[key] !== null) {
      throw new RangeError(`'${key}' is ${String(this[key])}.`);
    }

    const sent = typeof value === 'bigint' ? value.toString() : plain(key, value);
    metadata = key === 'metadata' && this !== metadata ? sent : metadata;
    return sent;
  });
}

/** A Map as an object, and a Set as an array. Other built-ins without fields, such as a Promise, would pass for `{}`, and are refused. */
export function plain<T>(name: string, value: T): T {
  if (typeof value !== 'object' || value === null || !(Symbol.toStringTag in value)) {
    return value;
  }

  // Unlike `instanceof`, the tag also works on values of another realm.
  const kind = String(value[Symbol.toStringTag]);
  if (kind === 'Map' || kind === 'Set') {
    const items = [...value as unknown as Iterable<[string, unknown]>];
    return (kind === 'Map' ? Object.fromEntries(items) : items) as T;
  }

  if (Object.keys(value).length === 0) {
    throw new RangeError(`'${name || 'request'}' is of the type ${kind}, which cannot be sent.`);
  }

  return value;
}

/** Reads an answer, with amounts as bigints. Unknown fields stay as they are. */
export function decode<Name extends keyof Answers>(name: Name, text: string): Answers[Name] {
  try {
    return convert(name, JSON.parse(text)) as Answers[Name];
  } catch (cause) {
    throw new ProtocolError(`The answer is not one of this API: ${String(cause)}`, { cause });
  }
}

function convert(type: string, value: unknown): unknown {
  if (type === 'amount') {
    return value === 'unlimited' ? value : BigInt(value as string);
  }

  const [object, { needs, converts }] = [value as Record<string, unknown>, shapes[type]];
  if (needs !== undefined && !(needs in object)) {
    throw new TypeError(`${type} lacks '${needs}'.`);
  }

  for (const key in converts) {
    const field = object[key];
    if (field !== undefined && field !== null) {
      object[key] = Array.isArray(field) ? field.map(item => convert(converts[key], item)) : convert(converts[key], field);
    }
  }

  return object;
}

/** A query with its `?`, or nothing. */
export function queryOf(parameters: object): string {
  const pairs = Object.entries(plain('query', parameters)).flatMap(([name, value]) => pairsOf(name, value));
  const query = new URLSearchParams(pairs).toString();
  return query && `?${query}`;
}

function pairsOf(name: string, given: unknown): string[][] {
  const value = plain(name, given);
  if (value === undefined || value === null) {
    return [];
  }

  if (Array.isArray(value)) {
    // An empty list of ids must be refused, and not be taken for "any".
    return name === 'id' && value.length === 0 ? [[name, '']] : value.flatMap(item => pairsOf(name, item));
  }

  if (value instanceof Date) {
    return [[name, value.toISOString()]];
  }

  return typeof value === 'object'
    ? Object.entries(value).map(([key, item]) => [`${name}.${key}`, String(item)])
    : [[name, String(value)]];
}

/** URLs resolve `.` and `..`, escaped or not, so that the request would go to another route. */
export function segmentOf(id: string): string {
  if (!id || id === '.' || id === '..') {
    throw new RangeError(`The id '${id}' cannot be written in a URL's path.`);
  }

  return `/${encodeURIComponent(id)}`;
}
