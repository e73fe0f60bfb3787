// Entries at and beyond each rule of their encoding (docs/reference/formats.md, "Entry"). A ledger never signs the malformed ones.
// Each of those differs in one value from an entry that is well formed.

import { amount, head, NOW, number, str16, str8, transfers } from './bytes.js';
import { A, consortium, FIRST, join } from './signing.js';

const END_OF_TIME = 2n ** 53n;
const HASH = Buffer.alloc(32, 7);
const NOT_UTF8 = Buffer.from([0x61, 0xc0, 0x80]);
const PAYMENT = [['ada', 'shop', 70], ['bob', 'fees', 5]];
const HALF_EMPTY = [['ada', 'shop', 0], ['bob', 'fees', 5]];
const EMPTY = [['ada', 'shop', 0], ['bob', 'fees', 0]];

const list = (size, items) => join(number(size, items.length), ...items);
const repeat = (count, item) => Array.from({ length: count }, (_, i) => item(i));

/** An entry with these additions, each a bit and its field. */
function entry(kind, body, additions = []) {
  if (additions.length === 0) {
    return join(head(1, kind), ...body);
  }

  const bits = additions.reduce((sum, [bit]) => sum + bit, 0);
  const flags = bits < 256 ? [bits] : [128 | (bits & 255), bits >> 8];
  return join(head(2, kind), ...body, flags, ...additions.flatMap(([, ...field]) => field));
}

const opened = ({ id = 'ada', asset = 'EUR/2', side = 0, overdraft = [0, 0], commitment = [0] }, ...additions) =>
  entry(2, [str8(id), str8(asset), [side], overdraft, commitment], additions);
const posted = ({ id = 'pay', moves = PAYMENT, reference = '', reverses = '' }, ...additions) =>
  entry(3, [str8(id), transfers(...moves), str16(reference), [0], str8(reverses)], additions);
const reserved = ({ moves = PAYMENT, expiry = 0 }, ...additions) =>
  entry(4, [str8('job'), transfers(...moves), number(8, expiry), str16(''), [0]], additions);
const settled = (moves, ...additions) => entry(5, [str8('job'), transfers(...moves)], additions);
const leg = ({ home = 0, attempt = 1, isPending = 0, moves = PAYMENT, asset = 'EUR/2' }, ...additions) => entry(11, [
  str8('pay'), number(4, home), number(4, attempt), [isPending], transfers(...moves), ...moves.map(() => str8(asset)),
], additions);
const closedBalance = before => entry(31, [str8('ada'), str8('EUR/2'), [0], number(8, before), amount(1), amount(2)]);

const date = time => [1, number(8, time)];
const formula = ({ transfer = 0, share = 1, parts = 1, of = 'ada', atMost = [0] }) =>
  join(number(2, transfer), number(8, share), number(8, parts), str8(of), atMost);
const formulas = (...all) => [2, list(2, all.map(formula))];
const refund = (before, now) => [4, transfers(['shop', 'ada', 100]), amount(before), amount(now), [0]];
const part = ({ of = 'job', isLast = 0 }) => [8, str8(of), [isLast, 0]];
const pastOverdraft = [16];
const reservedRefund = id => [256, str8(id)];
const pendingRefunds = ids => [512, list(1, ids.map(str8))];
const bounds = (...all) => [2048, list(1, all.map(([account, ends, ...amounts]) => join(str8(account), [ends], ...amounts.map(amount))))];
const total = units => [4096, amount(units)];
const postAt = time => [8192, number(8, time)];

const manyPayers = count => ({ moves: repeat(count, i => [`a${i}`, 'shop', 1]) });
const manyBounds = count => bounds(...repeat(count, i => [`a${i}`, 1, 0]));

/** The kinds that stand in receipts, which all verifiers read. */
export const OF_RECEIPTS = {
  wellFormed: {
    'an opening': opened({}),
    'the longest id and asset': opened({ id: 'a'.repeat(128), asset: 'ABCDEFGHIJK9/38' }),
    'a payment': posted({}),
    '1,000 transfers': posted(manyPayers(1000)),
    'the longest reference': posted({ reference: `\ufeff\u0080${'a'.repeat(251)}` }),
    'a reversal': posted({ reverses: 'first' }),
    'the latest date': posted({}, date(END_OF_TIME - 1n)),
    'a computed amount of 0': posted({ moves: HALF_EMPTY }, formulas({ share: 2, parts: 3, atMost: [1, 1, 9] })),
    'a total': posted({ moves: HALF_EMPTY }, formulas({}), total(5)),
    'a refund of all that is left': posted({ reverses: 'first' }, refund(30, 70)),
    'a refund beside 100 reserved ones': posted({ reverses: 'first' }, refund(0, 1), pendingRefunds(repeat(100, i => `r${i}`))),
    'a part with an amount of 0': posted({ moves: HALF_EMPTY }, part({ isLast: 1 })),
    'a bound of one value': posted({}, bounds(['shop', 3, 5, 5])),
    '16 bounds': posted(manyPayers(17), manyBounds(16)),
    'a reservation': reserved({ expiry: END_OF_TIME - 1n }),
    'a reserved refund': reserved({}, refund(0, 70), reservedRefund('first')),
    'a reserved total': reserved({}, formulas({}), total(75)),
    'a scheduled payment': reserved({}, postAt(NOW)),
    'a reservation that posts an amount of 0': settled(HALF_EMPTY),
    'a successor': entry(35, [str8('job'), str8('next')], [part({})]),
    'a leg': leg({ home: 255, attempt: 2 ** 31 - 1 }, pastOverdraft),
    'a pending leg without amounts': leg({ isPending: 1, moves: EMPTY }),
    'a closed balance': closedBalance(NOW),
  },
  malformed: {
    'a timestamp out of range': head(1, 15, END_OF_TIME),
    'version 2 without additions': join(head(2, 6), str8('job'), [0]),
    'a second byte of additions that is 0': join(head(2, 6), str8('job'), [128 | 8, 0], str8('job'), [0, 0]),
    'an empty id': opened({ id: '' }),
    'an id with a space': opened({ id: 'a b' }),
    'an id of 129 characters': opened({ id: 'a'.repeat(129) }),
    'an id that is not UTF-8': opened({ id: NOT_UTF8 }),
    ...Object.fromEntries(['EUR', 'eur/2', '1EUR/2', 'EUR/02', 'EUR/39', 'ABCDEFGHIJKLM/2', 'EUR/2\n'].map(asset =>
      [`the asset ${encodeURI(asset)}`, opened({ asset })])),
    'a side of 2': opened({ side: 2 }),
    'an overdraft with the flag 2': opened({ overdraft: [2, 0] }),
    'a commitment with the flag 2': opened({ commitment: [2] }),
    'an opening with a date': opened({}, date(NOW)),
    'no transfers': posted({ moves: [] }),
    '1,001 transfers': posted(manyPayers(1001)),
    'a transfer within one account': posted({ moves: [['ada', 'ada', 1]] }),
    'a transfer without a credit account': posted({ moves: [['ada', '', 1]] }),
    'a transfer of 0': posted({ moves: HALF_EMPTY }),
    'a reference of 257 bytes': posted({ reference: `${'é'.repeat(128)}a` }),
    'a reference with a line feed': posted({ reference: 'a\n' }),
    'a reference with DEL': posted({ reference: '\x7f' }),
    'a reference that is not UTF-8': posted({ reference: NOT_UTF8 }),
    'a reversal of no id': posted({ reverses: 'a b' }),
    'a date out of range': posted({}, date(END_OF_TIME)),
    'no formulas': posted({}, formulas()),
    'a formula of no transfer': posted({}, formulas({ transfer: 2 })),
    'two formulas of one transfer': posted({}, formulas({}, {})),
    'formulas out of order': posted({}, formulas({ transfer: 1 }, {})),
    'a formula of no account': posted({}, formulas({ of: '' })),
    'a share of 0': posted({}, formulas({ share: 0 })),
    'a share with 0 parts': posted({}, formulas({ parts: 0 })),
    'a share that is not in lowest terms': posted({}, formulas({ share: 2, parts: 4 })),
    'an amount of 0 without its formula': posted({ moves: HALF_EMPTY }, formulas({ transfer: 1 })),
    'formulas that all come to 0': posted({ moves: EMPTY }, formulas({}, { transfer: 1 })),
    'a total without formulas': posted({}, total(75)),
    'a total of one transfer': posted({ moves: [PAYMENT[0]] }, formulas({}), total(70)),
    'a total that is not the sum': posted({}, formulas({}), total(74)),
    'a total with a share': posted({}, formulas({ parts: 2 }), total(75)),
    'a total with a maximum': posted({}, formulas({ atMost: [1, 1, 70] }), total(75)),
    'a total that empties another account': posted({}, formulas({ of: 'bob' }), total(75)),
    'a reversal with a total': posted({ reverses: 'first' }, formulas({}), total(75)),
    'a refund of more than is left': posted({ reverses: 'first' }, refund(31, 70)),
    'a refund of nothing': posted({ reverses: 'first' }, refund(30, 0)),
    'reserved refunds without a refund': posted({ reverses: 'first' }, pendingRefunds(['r'])),
    'an empty list of reserved refunds': posted({ reverses: 'first' }, refund(0, 1), pendingRefunds([])),
    '101 reserved refunds': posted({ reverses: 'first' }, refund(0, 1), pendingRefunds(repeat(101, i => `r${i}`))),
    'a reserved refund of no id among the others': posted({ reverses: 'first' }, refund(0, 1), pendingRefunds([''])),
    'a posting as a reserved refund': posted({}, refund(0, 70), reservedRefund('first')),
    'a part of no id': posted({}, part({ of: '' })),
    'a part with the flag 2': posted({}, part({ isLast: 2 })),
    'a part of nothing': posted({ moves: EMPTY }, part({})),
    'a part with bounds': posted({}, part({}), bounds(['ada', 1, 0])),
    'no bounds': posted({}, bounds()),
    '17 bounds': posted(manyPayers(17), manyBounds(17)),
    'a bound without ends': posted({}, bounds(['ada', 0])),
    'a bound of the kind 5': posted({}, bounds(['ada', 5, 0])),
    'an empty bound': posted({}, bounds(['shop', 3, 6, 5])),
    'a bound of another account': posted({}, bounds(['eve', 1, 0])),
    'two bounds of one account': posted({}, bounds(['ada', 1, 0], ['ada', 2, 9])),
    'a posting with a date to post at': posted({}, postAt(NOW)),
    'a posting with a time zone': posted({}, [32, str8('UTC')]),
    'an expiry out of range': reserved({ expiry: END_OF_TIME }),
    'a reservation of 0': reserved({ moves: HALF_EMPTY }),
    'a reservation with a date': reserved({}, date(NOW)),
    'a reservation with formulas and no total': reserved({}, formulas({})),
    'a reserved refund without its original': reserved({}, refund(0, 70)),
    'a reserved refund without its totals': reserved({}, reservedRefund('first')),
    'a reserved refund of no id': reserved({}, refund(0, 70), reservedRefund('')),
    'a scheduled refund': reserved({}, refund(0, 70), reservedRefund('first'), postAt(NOW)),
    'a date to post at of 0': reserved({}, postAt(0)),
    'a date to post at with an expiry': reserved({ expiry: NOW }, postAt(NOW)),
    'a reservation that posts nothing': settled(EMPTY),
    'a reservation that posts past the overdraft': settled(PAYMENT, pastOverdraft),
    'a successor without an id': entry(35, [str8('job'), str8('')]),
    'a leg of the home 256': leg({ home: 256 }),
    'a leg of the attempt 0': leg({ attempt: 0 }),
    'a leg of the attempt 2^31': leg({ attempt: 2 ** 31 }),
    'a leg with the flag 2': leg({ isPending: 2 }),
    'a leg of 0 that is not pending': leg({ moves: HALF_EMPTY }),
    'a leg without an asset': leg({ asset: '' }),
    'a closed balance at a time out of range': closedBalance(END_OF_TIME),
  },
};

const shardOpened = ({ ledger = 'bank', shard = 0, shards = 1, origin = FIRST, key = A.spki }, ...additions) =>
  entry(1, [str8(ledger), number(4, shard), number(4, shards), str8(origin), str16(key)], additions);
const ledgerCreated = ({ name = 'bank', shards = 1 }, ...additions) => entry(8, [str8(name), number(4, shards)], additions);
const setting = (name, text) => entry(18, [str8(name), str16(text)]);
const signer = (origin, key) => entry(20, [str8(origin), str16(key), str16('')]);
const authors = (...runs) => entry(21, [list(2, runs.map(([entries, author]) => join(number(2, entries), number(16, author))))]);
const acceptors = (set, numbers) => entry(24, [number(16, 1), number(4, set), list(1, numbers.map(one => number(2, one)))]);
const chart = text => entry(30, [str16(text)]);
const ledgerState = ({ state, by = 0, purgeAfter = 0, ends = [] }) =>
  entry(32, [str8('bank'), [state], number(4, 1), number(16, by), number(8, purgeAfter), list(2, ends)]);
const shardEnd = ({ prefix = join([0], str8('p')), ledger = 'bank', shard = 0, height = 1, proposer = 1 }) => join(prefix, str16(
  join([1], str8(ledger), number(4, shard), number(8, height), HASH, number(8, 1), HASH, HASH, number(8, NOW), number(16, proposer))));
const deleted = (...ends) => ledgerState({ state: 3, ends: ends.map(shardEnd) });
const expiryChanged = (time, count) =>
  entry(34, [str8('gift'), number(8, time), list(2, repeat(count, () => join(str8('ada'), number(8, NOW), str8('promo'))))]);

const [DAY, MONTH, WEEK] = [0, 1, 2];
const changed = ({ kind = 16, revision = 1, status = 0 }, ...more) =>
  entry(kind, [str8('ada'), number(4, revision), number(8, 0), [0, 0, status, 0], ...more]);
const plainLimits = (...periods) => changed({ kind: 36 }, list(1, periods.map(per => join([per], amount(100)))));
const limit = ({ per = WEEK, start = 1, warn = 0 }) => join([per], amount(100), [start, warn]);
const limits = (...all) => changed({ kind: 38 }, list(1, all.map(limit)));
const periodSet = ({ per = WEEK, reset = 0 }) => entry(39, [str8('ada'), [per], number(8, NOW + 1n), amount(5), [reset]]);
const warned = terms => entry(41, [str8('ada'), str8('EUR/2'), limit(terms), number(8, NOW + 1n), amount(0), amount(80)]);

/** Kinds for which the service gives no receipt. Only the verifiers in .NET and JavaScript read them. */
export const OF_CHAINS = {
  wellFormed: {
    'the last shard': shardOpened({ shard: 255, shards: 256 }, [64, [1]]),
    'a ledger in a time zone': ledgerCreated({ shards: 256 }, [32, str8('Etc/GMT+5')]),
    'an abort': entry(14, [str8('pay'), number(4, 1)]),
    'the longest setting': setting('webhooks/a', 'é'.repeat(4096)),
    'a new signer': signer(FIRST, A.spki),
    'new members': signer(FIRST, consortium().list),
    'the authors of a full block': authors([8190, 0], [1, 1]),
    'three acceptors': acceptors(1, [1, 2, 4]),
    'a chart': chart('1\nusers:* EUR/2 debit unlimited bank *:fees\n* - credit 0\n'),
    'a seal': ledgerState({ state: 1, by: 1, purgeAfter: NOW }),
    'a deletion': deleted({}, { prefix: [1], shard: 1 }),
    'the end of a shard': entry(33, [[2], number(4, 1)]),
    'a new expiry': expiryChanged(NOW, 1),
    'a kept grant': entry(48, [str8('gift'), str8('ada'), number(8, NOW), str8('promo'), amount(3)]),
    'a closed account': changed({ status: 2 }),
    'limits of a day and a month': plainLimits(DAY, MONTH),
    'a day begun': entry(37, [number(8, NOW + 1n), number(8, NOW + 2n)]),
    'limits with all terms': limits({ per: DAY, warn: 100 }, { start: 7 }, { per: MONTH, start: 31, warn: 1 }),
    'a reset period': periodSet({ reset: 1 }),
    'limits passed': entry(40, [str8('pay')]),
    'a warning': warned({ warn: 80 }),
    'a chart with limits': chart('1\nagents:* EUR/2 credit 0 day=0 week=5,start=7 month=9,start=31,warn=100 bank\n'),
  },
  malformed: {
    'a shard beyond the last': shardOpened({ shard: 1 }),
    'a directory of two shards': shardOpened({ ledger: 'synod', shards: 2 }),
    'a ledger in upper case': shardOpened({ ledger: 'Bank' }),
    'an origin with a space': shardOpened({ origin: 'a\u00a0b' }),
    'a shard without a key': shardOpened({ key: '' }),
    'together of 2': shardOpened({}, [64, [2]]),
    'a ledger named synod': ledgerCreated({ name: 'synod' }),
    'a ledger of 257 shards': ledgerCreated({ shards: 257 }),
    'a time zone with a space': ledgerCreated({}, [32, str8('a b')]),
    'an abort of the attempt 0': entry(14, [str8('pay'), number(4, 0)]),
    'books closed at a time out of range': entry(17, [number(8, END_OF_TIME), [0]]),
    'the setting chart': setting('chart', ''),
    'a setting that is too long': setting('webhooks/a', `${'é'.repeat(4096)}a`),
    'a setting that is not UTF-8': setting('webhooks/a', NOT_UTF8),
    'a signer off the curve': signer(FIRST, A.spki.with(90, A.spki[90] ^ 1)),
    'the members of another ledger': signer('example.com/other/0', consortium().list),
    'no known author': authors([1, 0]),
    'an empty run of authors': authors([0, 1]),
    'two runs of one author': authors([1, 1], [1, 1]),
    'the authors of more than a block': authors([8191, 0], [1, 1]),
    'two acceptors': acceptors(1, [1, 2]),
    'the acceptor 0': acceptors(1, [0]),
    ...Object.fromEntries([
      '1', '01\n', '2147483648\n', '1\n\n', '1\na* - credit 0\n', '1\na - debit 0\n', '1\na - credit 5\n', '1\na EUR credit 0\n',
      '1\na EUR/2 left 0\n', '1\na EUR/2 credit 05\n', '1\na EUR/2 credit\n', '1\na EUR/2 credit 0 \n',
      '1\na - credit 0 day=1\n',
      ...['day=01', 'day=1,start=2', 'week=1,start=1', 'week=1,start=8', 'day=1,warn=0', 'day=1,warn=101', 'week=1,warn=5,start=2',
        'year=1', 'month=1 week=1', 'day=1 day=2', 'bank day=1'].map(words => `1\na EUR/2 credit 0 ${words}\n`),
    ].map(text => [`the chart ${encodeURI(text)}`, chart(text)])),
    'a ledger in the state 5': ledgerState({ state: 5 }),
    'a purge before the seal': ledgerState({ state: 1, purgeAfter: NOW - 1n }),
    'an author of a step that is no seal': ledgerState({ state: 2, by: 1 }),
    'a deletion without ends': deleted(),
    'ends without a deletion': ledgerState({ state: 2, ends: [shardEnd({})] }),
    'the end of another shard': deleted({ shard: 1 }),
    'the end of another ledger': deleted({ ledger: 'other' }),
    'an end at the height 0': deleted({ height: 0 }),
    'an end without a proposer': deleted({ proposer: 0 }),
    'an end with an unknown prefix': deleted({ prefix: [1] }),
    'a prefix that is announced twice': deleted({}, { shard: 1 }),
    'a deleted shard': entry(33, [[3], number(4, 1)]),
    'a new expiry in the past': expiryChanged(NOW - 1n, 1),
    'a new expiry of no grants': expiryChanged(NOW, 0),
    'an account of the revision 0': changed({ revision: 0 }),
    'an account of the status 3': changed({ status: 3 }),
    'no limits in kind 36': plainLimits(),
    'a week in kind 36': plainLimits(WEEK),
    'a month before a day': plainLimits(MONTH, DAY),
    'no limits in kind 38': limits(),
    'limits in kind 38 that fit kind 36': limits({ per: DAY }, { per: MONTH }),
    'a month before a week': limits({ per: MONTH }, {}),
    'two limits of a week': limits({}, {}),
    'a limit of the period 3': limits({ per: 3, warn: 1 }),
    'a day with a start day': limits({ per: DAY, start: 2 }),
    'the start day 0': limits({ start: 0 }),
    'a week from day 8': limits({ start: 8 }),
    'a month from day 32': limits({ per: MONTH, start: 32 }),
    'a warning at 101%': limits({ warn: 101 }),
    'a period of the kind 3': periodSet({ per: 3 }),
    'a reset with the flag 2': periodSet({ reset: 2 }),
    'limits passed by no id': entry(40, [str8('')]),
    'a warning of a limit without one': warned({}),
  },
};
