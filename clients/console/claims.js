// @ts-check
// Compares the service's answers with the entries that it has signed.

import { balanceOf } from '../verify/statement.js';
import { Kind, provesMetadata } from '../verify/verify.js';
import { dayOf, money, timeOf, unit } from './format.js';
import { movesOf } from './payment.js';

/** @import { Entry, Part, Transfer } from '../verify/types.js' */
/** @typedef {{what: string, said: string, signed: string}} Difference */

export { balanceOf };

/** @type {Record<number, string>} */
const STATUS = {
  [Kind.posted]: 'posted', [Kind.postedAcrossShards]: 'posted', [Kind.pendingPosted]: 'posted', [Kind.reserved]: 'pending',
  [Kind.reservedAcrossShards]: 'pending', [Kind.pendingVoided]: 'voided', [Kind.pendingExpired]: 'expired',
  [Kind.pendingReplaced]: 'voided',
};

/**
 * The differences between a transaction as the service shows it and its entries.
 * @param {string} id The transaction that was asked for.
 * @param {Api.Transaction} shown
 * @param {Part[]} versions The entry that made it, then those that changed its metadata.
 * @param {Part} latest The entry that gave it its status.
 * @param {(string | undefined)[]} assets The signed asset of each transfer.
 * @returns {Promise<Difference[]>}
 */
export async function compareTransaction(id, shown, versions, latest, assets) {
  const [{ entry, index, origin }, end] = [versions[0], latest.entry];
  const isEnded = latest.index !== index;

  // The last part of a reservation ends it, and is a transaction with its own id and amounts.
  const endsByPart = isEnded && end.kind === Kind.posted && end.capture?.isLast === true;
  const endsIt = !isEnded || (STATUS[entry.kind] === 'pending' && latest.index > index);
  const posted = endsByPart ? entry.transfers?.map(one => ({ ...one, amount: 0n })) : isEnded ? end.transfers : [];
  const hasMetadata = shown.metadata === null || await provesMetadata(versions[versions.length - 1], shown.metadata, shown.metadataSalt);
  return differences([
    ['Id', id, entry.id],
    ['Id in the latest entry', id, endsIt && latest.origin === origin && (endsByPart ? end.capture?.reservation : end.id)],
    ...transfersOf('Transfer', shown.transfers, entry.transfers, shown.assets, assets),
    ...transfersOf('Posted transfer', shown.resolution?.transfers, posted, shown.assets, assets),
    ['Grant changes', changesOf(shown.grantChanges), changesOf(entry.grantChanges)],
    ['Posted grant changes', changesOf(shown.resolution?.grantChanges), isEnded && !endsByPart && changesOf(end.grantChanges)],
    ['Status', shown.status, STATUS[end.kind]],
    ['Replaced by', shown.resolution?.replacedBy, end.replacedBy],
    ['Reference', shown.reference, entry.reference],
    ['Recorded', shown.timestamp, timeOf(entry.timestamp)],
    ['Effective', shown.effectiveAt, STATUS[end.kind] === 'posted' && timeOf(end.effectiveAt ?? end.timestamp)],
    ['Expires', shown.expiresAt, entry.expiry ? timeOf(entry.expiry) : null],
    ['Posts at', shown.postAt, entry.postAt && timeOf(entry.postAt)],
    ['Total', shown.total, entry.total?.toString()],
    ['Bounds', boundsOf(shown.bounds), boundsOf(entry.bounds)],
    ['Captured or released', shown.resolution?.timestamp, isEnded && timeOf(end.timestamp)],
    ['Refund of', shown.reverses, entry.reverses],
    ['Capture of', shown.partOf, entry.capture?.reservation],
    ['Overdraft check skipped', shown.pastOverdraft, entry.isPastOverdraft],
    ['Metadata updates', String(shown.revision), String(versions.length - 1)],
    ['Metadata', 'as shown', hasMetadata ? 'as shown' : 'different'],
  ]);
}

/**
 * The differences between a request that the user confirmed and the transaction that came of it.
 * @param {Expected} expected
 * @param {Api.Transaction} signed It agrees with its receipt.
 */
export function compareRequest(expected, signed) {
  const { moves, isVoided, replacedBy, pending, day, reference, metadata = {}, reverses, partOf, pastOverdraft } = expected;
  if (isVoided) {
    return differences([['Status', 'voided', signed.status], ['Replaced by', replacedBy, signed.resolution?.replacedBy]]);
  }

  /** @param {number} transfer */
  const expiryOf = transfer =>
    signed.grantChanges?.filter(one => one.transfer === transfer && one.kind === 'given').map(one => dayOf(one.expiresAt)).join();
  /** @type {Pair[]} */
  const optional = [
    ['Reference', reference, signed.reference], ['Refund of', reverses, signed.reverses], ['Capture of', partOf, signed.partOf],
    ['Overdraft check skipped', pastOverdraft, signed.pastOverdraft],
    ['Timeout in seconds', pending && String(pending.timeout ?? 'none'),
      signed.expiresAt ? String((Date.parse(signed.expiresAt) - Date.parse(signed.timestamp)) / 1000) : 'none'],
    ['Posts on', pending && (pending.postAt ? dayOf(pending.postAt) : null), signed.postAt && dayOf(signed.postAt)],
    ['Date', day === null ? dayOf((signed.resolution ?? signed).timestamp) : day, signed.effectiveAt && dayOf(signed.effectiveAt)],

    // A later mark may have changed any pair.
    ...Object.entries(signed.revision === 0 ? metadata : {}).map(pair => /** @type {Pair} */ ([...pair, signed.metadata?.[pair[0]]])),
  ];

  // An application may have ended a new reservation since.
  const made = pending && signed.resolution ? { ...signed, resolution: null } : signed;
  return differences([
    ['Status', pending ? 'pending' : 'posted', made === signed ? signed.status : 'pending'],
    ...transfersOf('Transfer', moves, movesOf(made), moves.map(one => one.asset), signed.assets ?? []),
    ...moves.map((one, i) => /** @type {Pair} */ ([`Expiry of transfer ${i + 1}`, one.expiresAt, expiryOf(i)])),
    ...optional.filter(([, confirmed]) => confirmed !== undefined),
  ]);
}

/**
 * The differences between an account as the service shows it and a balance that it has signed. Totals only grow, so those of a proof lie
 * between those of an earlier and a later answer.
 * @param {string} id The account that was asked for.
 * @param {Api.Account} before The answer before the proof.
 * @param {Entry} stated
 * @param {Api.Account} after The answer after it.
 * @returns {Difference[]}
 */
export function compareBalance(id, before, stated, after) {
  const { debits = 0n, credits = 0n, asset = '' } = stated;
  /** @param {Api.Account} one */
  const totalsOf = one => ({ ...stated, debits: BigInt(one.debitsPosted), credits: BigInt(one.creditsPosted) });
  const [low, high] = [totalsOf(before), totalsOf(after)];
  const isBetween = low.debits <= debits && debits <= high.debits && low.credits <= credits && credits <= high.credits;
  /** @param {string | bigint} minor */
  const write = minor => `${money(minor, asset)} ${unit(asset)}`;
  return differences([
    ['Account', id, stated.id],
    ['Asset', before.asset, asset],
    ['Normal side', before.normalSide, stated.normalSide],
    ['Balance', write(before.balance), write(balanceOf(isBetween ? low : stated))],
    ['Debits', write(low.debits), write(isBetween ? low.debits : debits)],
    ['Credits', write(low.credits), write(isBetween ? low.credits : credits)],
  ]);
}

/** @param {Api.Transaction['bounds'] | Entry['bounds']} bounds */
const boundsOf = bounds => bounds?.map(({ account, atLeast, atMost }) => `${account} ${atLeast ?? ''}..${atMost ?? ''}`).join(', ');

/** @param {Api.Transaction['grantChanges'] | Entry['grantChanges']} changes */
const changesOf = changes => changes?.map(({ transfer, kind, amount, transaction, expiresAt }) =>
  `transfer ${transfer + 1}: ${kind} ${amount} of ${transaction} until ${typeof expiresAt === 'bigint' ? timeOf(expiresAt) : expiresAt}`)
  .join(', ');

/** @typedef {[what: string, said: unknown, signed: unknown]} Pair */

/**
 * @param {string} name
 * @param {Api.Transfer[]} [said]
 * @param {(Api.Transfer | Transfer)[]} [signed]
 * @param {string[] | null} [saidAssets]
 * @param {(string | undefined)[]} [assets]
 * @returns {Pair[]}
 */
function transfersOf(name, said = [], signed = [], saidAssets = null, assets = []) {
  /** @type {(transfer: Api.Transfer | Transfer | undefined, asset: string | undefined) => string | undefined} */
  const write = (transfer, asset = 'minor units') =>
    transfer && `${money(transfer.amount, asset)} ${unit(asset)} from ${transfer.debit} to ${transfer.credit}`;
  return Array.from({ length: Math.max(said.length, signed.length) }, (_, i) =>
    [`${name} ${i + 1}`, write(said[i], saidAssets?.[i]), write(signed[i], saidAssets ? assets[i] : undefined)]);
}

/** @param {Pair[]} pairs Null, false and the empty text all stand for a value that is absent. */
const differences = pairs => pairs
  .map(([what, said, signed]) => ({ what, said: String(said || '—'), signed: String(signed || '—') }))
  .filter((_, i) => (pairs[i][1] || null) !== (pairs[i][2] || null));
