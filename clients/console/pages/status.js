// @ts-check
// The service for an operator in trouble: problems first, then the drawing of the cluster, its shards and its processes.

import { pause, poll } from '../api.js';
import { isBackupUnknown, troublesOf } from '../cluster/troubles.js';
import { ClusterWatch } from '../cluster/watch.js';
import { fact, failure, h, isAbort, put, update } from '../dom.js';
import { count, counted, time } from '../format.js';
import { findLedger } from '../listing.js';
import { acceptors, shardTable, shownAmong, state } from '../shards.js';
import { table } from '../table.js';

/** @param {Api.Status | Error} answer A status asks every silo for all its shards, so a large service is asked less often. */
const pauseAfter = answer => answer instanceof Error || (answer.processes.length <= 7 && answer.shards.length <= 100) ? 1_500 : 5_000;

/**
 * @param {Api.Caller} caller
 * @param {Promise<Api.Ledger[]>} listed The first ledgers. They may take long while the service is in trouble.
 * @param {AbortSignal} signal
 */
export function status(caller, listed, signal) {
  const [top, cluster, bottom] = [h('div', h('p.quiet', 'Loading …')), new ClusterWatch(caller, signal), h('div')];
  const place = h('div', { 'aria-busy': 'true' }, top, cluster.element, bottom);
  /** @type {Map<string, Promise<Api.Ledger | undefined>>} */
  const asked = new Map();

  /** @param {Api.Status} service Only the column of backups needs the ledgers of its shards. */
  async function ledgersOf({ shards, lastBackup }) {
    const first = await listed;
    for (const { ledger } of lastBackup ? shownAmong(shards) : []) {
      if (!asked.has(ledger) && !first.some(one => one.name === ledger)) {
        asked.set(ledger, findLedger(ledger, signal, poll).catch(() => undefined));
      }
    }

    return [...first, ...(await Promise.all(asked.values())).filter(one => one !== undefined)];
  }

  async function refresh() {
    for (;;) {
      const answer = await poll('/status', signal).catch(error => isAbort(error) ? Promise.reject(error) : error);
      if (answer instanceof Error) {
        update(top, failure(answer));
        cluster.element.hidden = true;
        put(bottom);
      } else {
        const drawn = cluster.show(answer);
        update(top, summary(answer), banners(answer, cluster.changes.labels, top.querySelector('details')?.open));
        const ledgers = await Promise.race([ledgersOf(answer), pause(1_000, signal).then(() => [])]);
        update(bottom, tables(answer, ledgers, cluster.changes.nameOf));
        await drawn;
      }

      place.ariaBusy = null;
      await pause(pauseAfter(answer), signal);
    }
  }

  refresh().catch(error => isAbort(error) || put(place, failure(error)));
  return [h('h1', 'Service'), place];
}

/** @param {Api.Status} service */
const summary = service =>
  h('dl.facts.large', fact('State', state(service.status)),
    service.sleep && [
      fact('Ledgers awake', count(service.sleep.awake)), fact('Asleep', count(service.sleep.asleep)),
      fact('Overdue', h(service.sleep.overdue > 0 ? 'span.bad' : 'span', count(service.sleep.overdue))),
    ],
    fact('Last backup', backup(service)));

/** @param {Api.Status} service */
const backup = ({ lastBackup, warnings }) => lastBackup ? time(lastBackup)
  : isBackupUnknown(warnings) ? 'not known' : ['none: run ', h('code', 'synod backup')];

/**
 * A lost majority has many consequences. They are folded, so that the votes stay in sight.
 * @param {Api.Status} service
 * @param {Record<string, string>} labels
 * @param {boolean} open True if the user has unfolded them.
 */
function banners(service, labels, open = false) {
  const shown = troublesOf(service, labels).map(({ kind, text }) =>
    h(kind === 'Problem' ? 'li.grave' : 'li', h('strong', kind), ' ', text));
  const folded = service.status === 'no-quorum' && shown.length > 2 ? shown.splice(1) : [];
  return [
    h('ul.attention', shown),
    folded.length > 0 && h('details', { open }, h('summary', counted(folded.length, 'more message')), h('ul.attention', folded)),
  ];
}

/**
 * @param {Api.Status} service
 * @param {Api.Ledger[]} ledgers
 * @param {(process: string) => string} nameOf
 */
const tables = (service, ledgers, nameOf) => [
  service.copies && [h('h2', 'Copies'), h('p', service.copies.verdict)],
  service.missingVotes && votes(service.missingVotes, nameOf),
  (service.mending ?? []).map(line => h('p', `Repair: ${line.replace(/^\S+(?=: )/, nameOf)}`)),
  h('h2', 'Shards'), shardTable(service, ledgers, nameOf),
  h('h2', 'Processes'), table('table.stacked', [
    ['Process', 'name', ({ name }) => [nameOf(name), nameOf(name) !== name && h('div.quiet.small', name)]],
    ['State', '', one => state(one.status)],
    ['Version', '', one => one.version?.replace(/(\+.{7}).*/, '$1') ?? '—'],
    ['Disk', '', one => one.disk?.path ?? '—'],
    ['Free space', 'number', ({ disk }) => disk ? size(disk.freeBytes) : '—'],
    ['Shards led', 'number', one => count(service.shards.filter(shard => shard.leader === one.name).length)],
    ['Acceptors', 'number', acceptors],
  ], service.processes),
];

/**
 * @param {string[]} missing
 * @param {(process: string) => string} nameOf
 */
const votes = (missing, nameOf) => missing.length === 0 ? h('p', 'Every acceptor has every vote.') : [
  h('p.bad', 'Votes may be missing. Take no acceptor down until they are repaired.'),
  h('ul', missing.map(line => h('li', line.replace(/^\S+(?=: )/, nameOf)))),
];

/** @param {number} bytes */
const size = bytes => bytes < 1e10 ? `${count(Math.floor(bytes / 1e6))} MB` : `${count(Math.floor(bytes / 1e9))} GB`;
