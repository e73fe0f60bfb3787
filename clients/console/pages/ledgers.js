// @ts-check
// The ledgers of the service, and the first step where there is none.

import { path } from '../api.js';
import { downloading } from '../csv.js';
import { DEMO, fillDemo } from '../demo.js';
import { form, h } from '../dom.js';
import { count, date } from '../format.js';
import { rightsOf } from '../rights.js';
import { table } from '../table.js';
import { Alarm, knownLedgers } from '../trust.js';
import { alarm } from '../verdict.js';

/**
 * The ledgers that this browser has verified, that the caller may read, and that the service does not list. A ledger is never deleted.
 * @param {Api.Caller} caller
 * @param {Api.Ledger[]} all
 */
export const missing = (caller, all) =>
  knownLedgers().filter(name => rightsOf(caller, name).readsAll && !all.some(one => one.name === name));

/**
 * @param {Api.Caller} caller
 * @param {Api.Ledger[]} all
 * @param {string | undefined} asked The ledger that the address names, which is not among them.
 * @param {Page['open']} open
 */
export function ledgers(caller, all, asked, open) {
  const mayCreate = rightsOf(caller).administers;
  const isFirst = all.length === 0 && mayCreate;
  return [
    h('h1', isFirst ? 'Welcome to Synod' : 'Ledgers'),
    missing(caller, all).map(name => alarm(new Alarm(
      'The service has lost a ledger', `This browser has seen the ledger ‘${name}’ here, and the service no longer lists it.`, name))),
    asked !== undefined && h('p', `There is no ledger ‘${asked}’ that you may read.`),
    isFirst && h('p.lead', 'This service has no ledger yet. Every payment in one gets a receipt, which this browser verifies by itself.'),
    all.length === 0 && !mayCreate && h('p', 'There is no ledger that this key may read.'),
    all.length > 0 && table('table', [
      ['Name', 'name', one => h('a', { href: path(one.name) }, one.name)],
      ['Since', 'date', one => date(one.createdAt)],
      ['Time zone', '', one => one.timeZone],
      ['Shards', 'number', one => count(one.shards)],
    ], all),
    all.length > 0 && h('div.actions', downloading('ledgers', '/ledgers')),
    mayCreate && h('div.columns.even', !all.some(one => one.name === DEMO) && demo(open), h('section',
      h('h2', isFirst ? 'Or make your own' : 'Make another ledger'),
      h('pre', h('code', 'synod ledger create shop')),
      h('p.quiet', 'Then drop a bank’s file on its pages, or send it transactions.'))),
  ];
}

/** @param {Page['open']} open */
function demo(open) {
  const fill = async () => {
    await fillDemo();
    await open(path(DEMO));
  };
  return h('section', h('h2', 'See it in a minute'), form('form', fill, h('button.primary', 'Fill a demo ledger')),
    h('p.quiet', 'Three months of an invented marketplace, in a ledger named ', h('code', DEMO),
      '. Like every ledger, it is permanent.'));
}
