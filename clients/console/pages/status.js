// @ts-check
// The service for an operator in trouble: problems first, then shards and processes.

import { ask, pause } from '../api.js';
import { fact, failure, h, isAbort, put } from '../dom.js';
import { count, time } from '../format.js';
import { findLedger } from '../listing.js';
import { acceptors, shardTable, shownAmong, state, troublesOf } from '../shards.js';
import { table } from '../table.js';

const REFRESH_MILLISECONDS = 5_000;

/**
 * @param {Promise<Api.Ledger[]>} listed The first ledgers. They may take long while the service is in trouble.
 * @param {AbortSignal} signal
 */
export function status(listed, signal) {
  const place = h('div', { 'aria-busy': 'true' }, h('p.quiet', 'Loading …'));
  /** @type {Map<string, Promise<Api.Ledger | undefined>>} */
  const asked = new Map();

  /** @param {Api.Status} service Only the column of backups needs the ledgers of its shards. */
  async function ledgersOf({ shards, lastBackup }) {
    const first = await listed;
    for (const { ledger } of lastBackup ? shownAmong(shards) : []) {
      if (!asked.has(ledger) && !first.some(one => one.name === ledger)) {
        asked.set(ledger, findLedger(ledger, signal).catch(() => undefined));
      }
    }

    return [...first, ...(await Promise.all(asked.values())).filter(one => one !== undefined)];
  }

  async function refresh() {
    for (let shown = ''; ; await pause(REFRESH_MILLISECONDS, signal)) {
      const answer = await ask('/status', signal).catch(error => isAbort(error) ? Promise.reject(error) : error);
      const ledgers = await Promise.race([answer instanceof Error ? [] : ledgersOf(answer), pause(1_000, signal).then(() => [])]);
      const content = h('div', answer instanceof Error ? failure(answer) : report(answer, ledgers));

      // Only a change replaces the page, so that a selection and a screen reader keep their place.
      if (content.textContent !== shown) {
        shown = content.textContent;
        put(place, content);
      }

      place.ariaBusy = null;
    }
  }

  refresh().catch(error => isAbort(error) || put(place, failure(error)));
  return [h('h1', 'Service'), place];
}

/**
 * @param {Api.Status} service
 * @param {Api.Ledger[]} ledgers
 */
const report = (service, ledgers) => [
  h('dl.facts.large', fact('State', state(service.status)),
    fact('Last backup', service.lastBackup ? time(service.lastBackup) : ['none: run ', h('code', 'synod backup')])),
  service.copies ? h('p', service.copies.verdict) : [],
  (service.mending ?? []).map(line => h('p', `Repair: ${line}`)),
  troublesOf(service).map(({ kind, text }) => h('div.note.warning', h('strong', kind), h('p', text))),
  h('h2', 'Shards'), shardTable(service, ledgers),
  h('h2', 'Processes'), table('table.stacked', [
    ['Process', 'name', one => one.name],
    ['State', '', one => state(one.status)],
    ['Version', '', one => one.version?.replace(/(\+.{7}).*/, '$1') ?? '—'],
    ['Disk', '', one => one.disk?.path ?? '—'],
    ['Free space', 'number', ({ disk }) => disk ? size(disk.freeBytes) : '—'],
    ['Shards led', 'number', one => count(service.shards.filter(shard => shard.leader === one.name).length)],
    ['Acceptors', 'number', acceptors],
  ], service.processes),
];

/** @param {number} bytes */
const size = bytes => bytes < 1e10 ? `${count(Math.floor(bytes / 1e6))} MB` : `${count(Math.floor(bytes / 1e9))} GB`;
