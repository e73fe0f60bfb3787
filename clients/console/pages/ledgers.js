// @ts-check
// The ledgers of the service, and the first step where there is none.

import { ask, path, Problem, withQuery } from '../api.js';
import { downloadingItems } from '../csv.js';
import { DEMO, fillDemo } from '../demo.js';
import { button, choice, field, form, h, later } from '../dom.js';
import { count, counted, date, time } from '../format.js';
import { rightsOf } from '../rights.js';
import { list, slices } from '../table.js';
import { Alarm, forget, knownLedgers } from '../trust.js';
import { alarm } from '../verdict.js';

/**
 * The ledgers that this browser has verified, that the caller may read, and that the service does not list.
 * @param {Api.Caller} caller
 * @param {Api.Ledger[]} all
 */
export const missing = (caller, all) =>
  knownLedgers().filter(name => rightsOf(caller, name).readsAll && !all.some(one => one.name === name));

/**
 * @param {Api.Caller} caller
 * @param {Api.Ledger[]} all
 * @param {string | undefined} asked The ledger that the address names, which is not among them.
 * @param {Pick<Page, 'open' | 'signal'>} page
 */
export async function ledgers(caller, all, asked, page) {
  const deleted = await deletedLedgers(page.signal);
  const isDeleted = (/** @type {string} */ name) => deleted.some(one => one.name === name);
  const [unlisted, every] = [missing(caller, all), [...all, ...deleted]];
  const mayCreate = rightsOf(caller).administers;
  const isFirst = every.length === 0 && mayCreate;
  return [
    h('h1', isFirst ? 'Welcome to Synod' : 'Ledgers'),
    unlisted.map(name => isDeleted(name) ? gone(name, page.open) : alarm(new Alarm(
      'The service has lost a ledger', `This browser has seen the ledger ‘${name}’ here, and the service no longer lists it.`, name))),
    asked !== undefined && h('p',
      isDeleted(asked) ? `The ledger ‘${asked}’ was deleted.` : `There is no ledger ‘${asked}’ that you may read.`),
    isFirst && h('p.lead', 'This service has no ledger yet. Every payment in one gets a receipt, which this browser verifies by itself.'),
    all.length === 0 && !mayCreate && h('p', 'There is no ledger that this key may read.'),
    every.length > 0 && listed(all, deleted, page),
    mayCreate && h('div.columns.even', !every.some(one => one.name === DEMO) && demo(page.open), h('section',
      h('h2', isFirst ? 'Or make your own' : 'Make another ledger'),
      h('pre', h('code', 'synod ledger create shop')),
      h('p.quiet', 'Then drop a bank’s file on its pages, or send it transactions.'))),
  ];
}

/**
 * The note on each page of a ledger that is being deleted.
 * @param {Api.Caller} caller
 * @param {Page} page
 */
export const sealed = (caller, { ledger: { name, state }, signal }) => h('div.note.warning.sealed',
  h('strong', state === 'sealed' ? 'This ledger is sealed for deletion' : 'This ledger is being deleted'),
  h('p', 'It accepts no new transactions.'),
  state === 'sealed' && rightsOf(caller).administers && later(ask(path(name, 'deletion'), signal).then(({ purgeAfter }) => purgeAfter
    && h('p', 'It can be purged after ', time(purgeAfter), '. ', h('code', `synod ledger undelete ${name}`), ' opens it again.')), ''));

/**
 * A service of an older version refuses the parameter, and deletes no ledgers.
 * @param {AbortSignal} signal
 */
const deletedLedgers = signal => ask('/ledgers?deleted=true', signal).then(
  answer => /** @type {Api.Ledger[]} */ (answer.ledgers).filter(one => one.state === 'deleted' || one.state === 'purged'),
  error => error instanceof Problem && error.status === 400 ? [] : Promise.reject(error));

/** @type {(name: string, open: Page['open']) => Child} A service could call a lost ledger deleted, so only the user dismisses this. */
const gone = (name, open) => h('div.note.warning', h('strong', `The service says that ‘${name}’ was deleted`),
  h('p', 'This browser has seen that ledger, and has not verified its deletion.'),
  h('p', button(`Forget ${name}`, () => {
    forget(name);
    open('/ledgers');
  })));

/**
 * @param {Api.Ledger[]} all
 * @param {Api.Ledger[]} deleted
 * @param {Pick<Page, 'open' | 'signal'>} page
 */
function listed(all, deleted, { open, signal }) {
  // In an address, `state` belongs to the sign-in.
  const { search = '', only: state } = Object.fromEntries(new URLSearchParams(location.search));
  const found = (state === 'deleted' ? deleted : all.filter(one => state !== 'sealed' || one.state))
    .filter(one => one.name.includes(search.toLowerCase()));
  return [
    h('div.tools',
      form('form.filter', values => open(withQuery('/ledgers', Object.fromEntries(values))),
        field('Name contains', { name: 'search', value: search }),
        choice('State', 'only', [['', 'open or sealed'], ['sealed', 'sealed'], ['deleted', 'deleted']], state), h('button', 'Show')),
      downloadingItems('ledgers', ['name', 'shards', 'createdAt', 'timeZone', 'state'], found)),
    list('table', [
      [counted(found.length, 'ledger'), 'name', one =>
        [state === 'deleted' ? one.name : h('a', { href: path(one.name) }, one.name), one.state && h('span.tag', one.state)]],
      ['Since', 'date', one => date(one.createdAt)],
      ['Time zone', '', one => one.timeZone],
      ['Shards', 'number', one => count(one.shards)],
    ], slices(found), { signal, empty: 'No ledger matches.' }),
  ];
}

/** @param {Page['open']} open */
function demo(open) {
  const fill = async () => {
    await fillDemo();
    await open(path(DEMO));
  };
  return h('section', h('h2', 'See it in a minute'), form('form', fill, h('button.primary', 'Fill a demo ledger')),
    h('p.quiet', 'Three months of an invented marketplace, in a ledger named ', h('code', DEMO), '.'));
}
