// @ts-check
// The three outcomes of a verification as the page shows them: verified, contradicted, and not verified.

import { path, server } from './api.js';
import { fact, failure, h, later } from './dom.js';
import { count, date, time, timeOf } from './format.js';
import { table } from './table.js';
import { Alarm, canVerify, follow, forget, keysOf } from './trust.js';

/**
 * The place of a verification. Where the browser cannot verify, nothing is asked, and the page says so.
 * @param {() => Promise<Child>} verify
 */
export const verifying = verify => h('div.verdict', { 'aria-live': 'polite' }, canVerify
  ? later(verify(), 'Verifying in this browser …', error => error instanceof Alarm ? alarm(error) : failure(error, 'Not verified'))
  : h('div.note.warning', h('strong', 'Not verified'), h('p',
    'Verification needs HTTPS or localhost. To verify this service, run ', h('code', `synod console --server ${server}`),
    ' on your machine.')));

/**
 * @param {string} title
 * @param {Child[]} text
 */
export const verified = (title, ...text) => h('div.note.proved', h('strong', title), h('p', text));

/**
 * @param {Alarm} error
 * @param {Child} [details]
 */
export const alarm = ({ title, message, ledger }, details) => h('div.note.alarm', { role: 'alert' },
  h('strong', title), h('p', message), details,
  h('p', `Do not rely on ${server} until its operator has explained this.`), ledger !== undefined && beginAnew(ledger));

/**
 * The service's answer beside what it has signed.
 * @param {string} thing
 * @param {import('./claims.js').Difference[]} differences
 */
export const contradiction = (thing, differences) => alarm(
  new Alarm('The service contradicts its own proof', `This ${thing} differs from the signed entry.`),
  besideSigned('The service says', differences));

/**
 * The user's request beside what the service has signed.
 * @param {import('./claims.js').Difference[]} differences
 */
export const deviation = differences => alarm(
  new Alarm('The service did not follow your request', 'The signed transaction differs from the one that you confirmed.'),
  besideSigned('You confirmed', differences));

/** @type {(title: string, differences: import('./claims.js').Difference[]) => Child} */
const besideSigned = (title, differences) => table('table.stacked', [
  ['Field', 'name', one => one.what], [title, '', one => one.said], ['It signed', '', one => one.signed],
], differences);

/**
 * Where the trusted keys came from.
 * @param {string} ledger
 * @param {import('./trust.js').Keys} keys
 */
export const provenance = (ledger, { since, isPasted }) => [
  isPasted ? 'You pasted the ' : 'This browser saved the ', h('a', { href: path(ledger, 'verify') }, 'signing key'), ' on ', date(since),
  '.', !isPasted && Date.parse(since) > performance.timeOrigin && ' On a first visit, it takes the key on trust.'];

/** @param {import('../verify/types.js').Cosignature[]} witnesses */
export const witnessedBy = witnesses => witnesses.length > 0
  && fact('Witnessed by', witnesses.map(one => h('div', h('code', one.name), ' on ', time(timeOf(one.time)))));

/**
 * Whether the chains of a ledger continue those that this browser saw last.
 * @param {Page} page
 */
export const chain = ({ ledger, signal }) => verifying(async () => {
  const keys = await keysOf(ledger.name);

  // The keys say how many shards there are, so that the service cannot leave one out. A key's name ends at its first plus.
  const named = [...keys.text.matchAll(/^[^\s+]+\/(\d{1,3})\+/gm)].map(([, shard]) => Number(shard) + 1);
  const shards = [];
  while (shards.length < Math.max(ledger.shards, ...named)) {
    signal.throwIfAborted();
    shards.push(await follow(ledger.name, shards.length, keys));
  }

  const [{ head }] = shards;
  const earlier = shards.flatMap(one => one.before ?? []);
  if (earlier.length < shards.length) {
    return h('div.note', h('strong', 'First visit'), h('p',
      'This browser has saved the ledger’s signing key and ', shards.length > 1 ? 'the newest blocks' : `block ${count(head.height)}`,
      '. It will warn you if the history changes. ', keys.isPasted ? provenance(ledger.name, keys) : [
        'It takes the key on trust. If you have the key from another source, ',
        h('a', { href: path(ledger.name, 'verify') }, 'paste it'), '.']));
  }

  const [{ seen, height }] = earlier;
  return verified('Chain verified in this browser', 'No entry was changed or removed since your visit on ', time(seen),
    shards.length > 1 ? `, in any of the ${shards.length} shards. ` : `, at block ${count(BigInt(height))}. `,
    provenance(ledger.name, keys));
});

/** @param {string} ledger */
function beginAnew(ledger) {
  const onclick = () => {
    forget(ledger);
    location.reload();
  };
  return h('details', h('summary', 'I deleted or restored this data myself'),
    h('p', `This browser can forget the key and the checkpoints of ‘${ledger}’. Your next visit then counts as the first.`),
    h('button', { type: 'button', onclick }, 'Forget and start over'));
}
