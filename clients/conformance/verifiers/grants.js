// Writes entries with grant changes, right or wrong (docs/reference/formats.md, "Additions").

import { amount, head, number, str8, transfers } from './bytes.js';
import { A, FIRST, join, receipts } from './signing.js';

const [GIVEN, DRAWN, RETURNED, LAPSED] = [0, 1, 2, 3];
const EXPIRY = 1_801_440_000_000_000n;

const named = (version, kind, id) => join(head(version, kind), str8(id));

// An entry up to its grant changes, which are its only addition.
const body = (kind, id, ...fields) => join(named(2, kind, id), ...fields, [0x80, 0x40]);
const posted = (id, moves, reverses = '') => body(3, id, transfers(...moves), [0, 0, 0], str8(reverses));
const change = (transfer, kind, giver, units) => ({ transfer, kind, transaction: 'gift', expiresAt: EXPIRY, giver, amount: units });

/** The postings of the account ada. */
export const HISTORY = [{
  name: 'a grant',
  start: posted('gift', [['promo', 'ada', 30], ['plans', 'ada', 500]]),
  changes: [change(0, GIVEN, 'promo', 30), change(1, GIVEN, 'plans', 500)],
}, {
  name: 'a payment from grants',
  start: posted('pay', [['ada', 'sales', 510], ['ada', 'fees', 5]]),
  changes: [change(0, DRAWN, 'plans', 500), change(0, DRAWN, 'promo', 10), change(1, DRAWN, 'promo', 5)],
}, {
  name: 'the posting of a reservation with a draw',
  start: body(5, 'job', transfers(['ada', 'sales', 7])),
  changes: [change(0, DRAWN, 'promo', 7)],
}, {
  name: 'a refund to a grant',
  start: posted('refund', [['sales', 'ada', 7]], 'job'),
  changes: [change(0, RETURNED, 'promo', 7)],
}, {
  name: 'a lapse',
  start: posted('lapse:1', [['ada', 'promo', 15]]),
  changes: [change(0, LAPSED, 'promo', 15)],
}];

const OPENING = join(named(1, 2, 'ada'), str8('EUR/2'), [0, 0, 0, 0]);
const BALANCE = join(named(1, 19, 'ada'), str8('EUR/2'), [0], ...[537, 537, 0, 0].map(amount));

// Kinds that cannot change grants.
const OTHERS = {
  'a void': body(6, 'job'),
  'a committed leg': body(12, 'pay', Buffer.alloc(8 + 8 + 32), transfers(['ada', 'sales', 510])),
};

/** Values at and beyond the limits of each field. */
export const ODD_FIELDS = {
  transfer: [0, 1, 2, 256, 65535],
  kind: [0, 1, 2, 3, 4, 255],
  transaction: ['', 'a b', 'a\n', 'A:_-./9', '..', '\ufeffa', 't'.repeat(128), 't'.repeat(129)],
  expiresAt: [0n, 1n, 2n ** 53n - 1n, 2n ** 53n, 2n ** 63n, 2n ** 64n - 1n],
  giver: ['', 'ada', 'é', 'a٣', 'a\0', 'a+b', 'g'.repeat(128), 'g'.repeat(255)],
  amount: [0n, 1n, 2n ** 64n, 2n ** 128n - 1n, 2n ** 128n, [1, 0], [2, 0, 1]],
};

export const encodeChanges = changes => join(number(2, changes.length), ...changes.flatMap(one =>
  [number(2, one.transfer), [one.kind], str8(one.transaction), number(8, one.expiresAt), str8(one.giver), amount(one.amount)]));

/** The parts of ada's statement: the opening, the history and the balance. The posting `at` has these bytes as its grant changes. */
export function statementOf(at, bytes) {
  const postings = HISTORY.map(({ start, changes }, i) => join(start, i === at ? bytes : encodeChanges(changes)));
  return receipts(FIRST, [OPENING, ...postings, BALANCE], A);
}

/** The receipt of an entry whose kind cannot change grants. */
export const withChanges = (name, changes) => receipts(FIRST, [join(OTHERS[name], encodeChanges(changes))], A)[0];
