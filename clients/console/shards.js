// @ts-check
// The state of the service and its shards, as `synod status` shows it.

import { h } from './dom.js';
import { count, counted, recent, time } from './format.js';
import { table } from './table.js';

/**
 * A state as a word.
 * @param {string} status
 */
export const state = status => h(status === 'ready' ? 'span.good' : 'span.bad', status);

/**
 * The problems and warnings of the service. Many shards may give one reason, and a process's reason includes that of its acceptor.
 * @param {Api.Status} status
 */
export function troubles({ reason, warnings, processes, shards }) {
  const parts = [{ reason }, ...processes, ...processes.flatMap(one => one.acceptors), ...shards];
  const all = [...new Set(parts.flatMap(one => one.reason ?? []))];
  const problems = all.filter(one => !all.some(other => other !== one && other.includes(one)));
  return [
    problems.map(text => h('div.note.warning', h('strong', 'Problem'), h('p', text))),
    warnings.map(text => h('div.note.warning', h('strong', 'Warning'), h('p', text))),
  ];
}

/** @param {Api.Status['processes'][number]} [process] */
export function acceptors(process) {
  const [all, answering] = [process?.acceptors.length, process?.acceptors.filter(one => one.answers).length];
  return all ? h(answering === all ? 'span' : 'span.bad', `${answering} of ${all}`) : '—';
}

/**
 * @param {Api.Status} status
 * @param {Api.Ledger[]} ledgers
 * @param {string} [only] The one ledger whose shards are shown, with fewer columns.
 */
export function shardTable({ shards, processes, lastBackup }, ledgers, only) {
  /** @typedef {import('./table.js').Column<Api.Status['shards'][number]>} Column */

  // A backup has the ledgers that existed when it began.
  /** @param {string} name */
  const backup = name => lastBackup && !ledgers.some(one => one.name === name && one.createdAt > lastBackup) ? recent(lastBackup) : 'none';

  /** @type {Column[]} */
  const details = [
    ['Its time', 'number', ({ timestamp }) => timestamp ? time(timestamp) : '—'],
    ['Waiting', 'number', one => count(one.waiting)],
    ['Clock', 'number', ({ secondsAhead }) => secondsAhead === 0 ? '—' : `${secondsAhead > 0 ? '+' : ''}${count(secondsAhead)} s`],
  ];
  return table('table.stacked', [
    ['Shard', 'name', one => `${one.ledger}/${one.shard}`],
    ['State', '', one => state(one.status)],
    ['Leader', '', one => one.leader ?? 'none'],
    ['Acceptors', 'number', one => acceptors(processes.find(process => process.name === one.leader))],
    ['Lag', 'number', ({ followers }) => followers.length > 0 ? counted(Math.max(...followers.map(one => one.behind)), 'block') : '—'],
    ['Block', 'number', one => count(one.height)],
    ...only === undefined ? details : [],
    ['Last backup', 'number', one => backup(one.ledger)],
  ], shards.filter(one => only === undefined || one.ledger === only));
}
