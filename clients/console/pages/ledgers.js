// @ts-check
// The ledgers of the service, and the first step where there is none.

import { newLedger } from '../actions/ledger.js';
import { ask, path, withQuery } from '../api.js';
import { saveItems } from '../csv.js';
import { DEMO, fillDemo } from '../demo.js';
import { action } from '../dialog.js';
import { button, choice, field, form, h, later, put, titled } from '../dom.js';
import { count, counted, date, time } from '../format.js';
import { findLedger, isDeleted, readLedgers } from '../listing.js';
import { rightsOf } from '../rights.js';
import { list } from '../table.js';
import { Alarm, forget, knownLedgers } from '../trust.js';
import { alarm } from '../verdict.js';

const COLUMNS = /** @type {const} */ (['name', 'shards', 'createdAt', 'timeZone', 'state']);
const STATES = new Map([['sealed', ['sealed', 'ending']], ['deleted', ['deleted', 'purged']]]);

/**
 * The ledgers that this browser has verified, that the caller may read, and that are not among some.
 * @param {Api.Caller} caller
 * @param {Api.Ledger[]} all
 */
export const missing = (caller, all) =>
  knownLedgers().filter(name => rightsOf(caller, name).readsAll && !all.some(one => one.name === name));

/**
 * @param {Api.Caller} caller
 * @param {Api.Ledger[]} all The first ledgers of the list.
 * @param {string | undefined} asked The ledger that the address names, which is not among them.
 * @param {Pick<Page, 'open' | 'signal'>} page
 */
export async function ledgers(caller, all, asked, page) {
  const names = [...new Set([...missing(caller, all), asked ?? DEMO, DEMO])];
  const found = new Map(await Promise.all(names.map(async name =>
    /** @type {const} */ ([name, all.find(one => one.name === name) ?? await findLedger(name, page.signal)]))));
  const unlisted = missing(caller, all).filter(name => !found.get(name) || isDeleted(found.get(name)));
  const hasAny = all.length > 0 || (await readLedgers({ deleted: 'true', limit: 1 }, page.signal)).items.length > 0;
  const mayCreate = rightsOf(caller).administers;
  const isFirst = !hasAny && mayCreate;
  const create = action(page, 'New ledger', newLedger);
  return [
    titled(isFirst ? 'Welcome to Synod' : 'Ledgers', mayCreate && hasAny && create),
    unlisted.map(name => found.get(name) ? gone(name, page.open) : alarm(new Alarm(
      'The service has lost a ledger', `This browser has seen the ledger ‘${name}’, but the service no longer lists it.`, name))),
    asked !== undefined && h('p',
      isDeleted(found.get(asked)) ? `The ledger ‘${asked}’ was deleted.` : `There is no ledger ‘${asked}’ that you may read.`),
    isFirst && h('p.lead', 'This service has no ledger yet. Create one, and this browser will verify the receipt of each payment.'),
    all.length === 0 && !mayCreate && h('p', 'You do not have permission to read any ledger.'),
    hasAny && listed(page, rightsOf(caller).readsAll),
    mayCreate && h('div.columns.even', !found.get(DEMO) && demo(page.open), isFirst && h('section',
      h('h2', 'Or create your own'), create, h('p.quiet', 'Then import a bank file, or submit transactions.'))),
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
    && h('p', 'It can be purged after ', time(purgeAfter), '. ', h('code', `synod ledger undelete ${name}`), ' restores it.')), ''));

/** @type {(name: string, open: Page['open']) => Child} A service could call a lost ledger deleted, so only the user dismisses this. */
const gone = (name, open) => h('div.note.warning', h('strong', `The service says that ‘${name}’ was deleted`),
  h('p', 'This browser has seen that ledger, and cannot verify its deletion.'),
  h('p', button(`Forget ${name}`, () => {
    forget(name);
    open('/ledgers');
  })));

/**
 * @param {Pick<Page, 'open' | 'signal'>} page
 * @param {boolean} seesService
 */
function listed({ open, signal }, seesService) {
  // In an address, `state` belongs to the sign-in.
  const { search, only: state } = Object.fromEntries(new URLSearchParams(location.search));
  const query = { search, state: STATES.get(state) };
  const [loaded, counts] = [h('span'), h('span')];
  let seen = 0;
  /** @param {string | null} cursor */
  const read = async cursor => {
    const page = await readLedgers({ ...query, cursor, limit: 100 }, signal);
    seen += page.items.length;
    put(loaded, seen > 0 && [page.next !== null && 'The first ', counted(seen, 'ledger'), '.']);

    // The list has no total. The status has one where ledgers sleep, and wakes none.
    if (seesService && !cursor && page.next !== null) {
      ask('/status', signal).then((/** @type {Api.Status} */ { sleep }) =>
        put(counts, sleep && ` The service has ${count(sleep.awake + sleep.asleep)}, with ${count(sleep.asleep)} asleep.`), () => {});
    }

    return page;
  };
  return [
    h('div.tools',
      form('form.filter', values => open(withQuery('/ledgers', Object.fromEntries(values))),
        field('Name contains', { name: 'search', value: search }),
        choice('State', 'only', [['', 'open or sealed'], ['sealed', 'sealed'], ['deleted', 'deleted']], state), h('button', 'Show')),
      form('form.inline', async () => saveItems('ledgers', COLUMNS, (await readLedgers(query)).items), h('button', 'Download CSV'))),
    h('p.quiet', loaded, counts),
    list('table', [
      ['Ledger', 'name', one =>
        [state === 'deleted' ? one.name : h('a', { href: path(one.name) }, one.name), one.state && h('span.tag', one.state)]],
      ['Created', 'date', one => date(one.createdAt)],
      ['Time zone', '', one => one.timeZone],
      ['Shards', 'number', one => count(one.shards)],
    ], read, { signal, empty: 'No ledger matches.' }),
  ];
}

/** @param {Page['open']} open */
function demo(open) {
  const fill = async () => {
    await fillDemo();
    await open(path(DEMO));
  };
  return h('section', h('h2', 'Try the demo'), form('form', fill, h('button.primary', 'Create a demo ledger')),
    h('p.quiet', 'Three months of an invented marketplace, in a ledger named ', h('code', DEMO), '.'));
}
