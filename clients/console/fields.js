// @ts-check
// Fields that several forms share.

import { ask, path, withQuery } from './api.js';
import { field, h, InputError, put } from './dom.js';
import { today } from './format.js';

let lists = 0;

export const dateField = (label = 'Date (default: now)') => field(label, { name: 'date', type: 'date', max: today() });

/**
 * @param {Child} label
 * @param {string} name
 */
export const checkbox = (label, name, value = 'true') => h('label.option', h('input', { type: 'checkbox', name, value }), label);

/**
 * Refuses an invalid name of a ledger, a key or a webhook, and proposes one.
 * @param {string} name
 */
export function checkName(name, syntax = /^[a-z0-9-]{1,63}$/) {
  if (!syntax.test(name)) {
    const proposal = name.normalize('NFD').replaceAll(/\p{M}/gu, '').toLowerCase().match(/[a-z0-9]+/g)?.join('-') ?? '';
    const example = syntax.test(proposal) ? `, as in ${proposal}` : '';
    throw new InputError(`‘${name}’ is not a valid name. Use 1 to 63 lowercase letters, digits and hyphens${example}.`);
  }
}

/**
 * A field for an account's id, which suggests accounts by a part of their id or name.
 * @param {string} ledger
 * @param {string} label
 * @param {import('./dom.js').Attributes} attributes
 */
export function accountField(ledger, label, attributes) {
  const options = h('datalist', { id: `accounts-${lists++}` });
  let asking = new AbortController();
  /** @param {{target: HTMLInputElement}} event */
  const oninput = ({ target }) => {
    asking.abort();
    asking = new AbortController();
    ask(withQuery(path(ledger, 'accounts'), { prefix: '', text: target.value.trim() || null, limit: 8 }), asking.signal).then(
      (/** @type {Api.AccountList} */ { accounts }) =>
        put(options, accounts.map(one => h('option', { value: one.id }, one.metadata?.name))),
      () => {});
  };
  return [field(label, { list: options.id, required: true, autocapitalize: 'none', oninput, ...attributes }), options];
}

/**
 * Rows of fields that the user adds and removes. The form's values named `row` are the names of the rows that are left.
 * A first row is named by its position.
 * @param {string} noun
 * @param {string[][]} items The values of the first rows.
 * @param {(row: string, values: string[]) => Child} fieldsOf
 */
export function rows(noun, items, fieldsOf) {
  let added = 0;
  /** @type {(name: string, number: number, item: string[]) => HTMLElement} */
  const rowOf = (name, number, item) => {
    const onclick = () => {
      row.remove();
      add.focus();
    };
    /** @type {HTMLElement} */
    const row = h('div.row', { role: 'group', 'aria-label': `${noun} ${number}` }, fieldsOf(name, item),
      h('input', { type: 'hidden', name: 'row', value: name }), h('button', { type: 'button', name: `remove${name}`, onclick }, 'Remove'));
    return row;
  };

  // An added row keeps its name when a dialog draws the form again with more first rows.
  function addRow() {
    added++;
    const row = rowOf(`new${added}`, items.length + added, []);
    add.before(row);
    row.querySelector('input')?.focus();
  }

  /** @type {HTMLElement} */
  const add = h('button.small', { type: 'button', name: 'add', onclick: addRow }, `Add a ${noun}`);
  return h('div.rows', items.map((item, i) => rowOf(String(i), i + 1, item)), add);
}
