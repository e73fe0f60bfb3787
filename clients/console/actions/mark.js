// @ts-check
// Edits the metadata of a transaction.

import { path } from '../api.js';
import { beforeAndAfter } from '../dialog.js';
import { field, h, InputError } from '../dom.js';
import { rows } from '../fields.js';
import { counted } from '../format.js';
import { readTransaction } from '../history.js';

/**
 * @param {string} ledger
 * @param {Api.Transaction} transaction
 * @returns {Action}
 */
export function mark(ledger, { id, metadata }) {
  const pairs = Object.entries(metadata ?? {});
  return {
    title: `Update the metadata of ${id}`,
    fields: [
      h('p', 'Only the metadata changes. Its earlier versions are kept.'),
      rows('pair', [...pairs, []], (row, [key, value]) =>
        [field('Key', { name: `key${row}`, value: key, autofocus: !key }), field('Value', { name: `value${row}`, value })]),
    ],
    async review(values) {
      const edited = values.getAll('row')
        .map(row => ['key', 'value'].map((name, i) => unlessEdited(pairs[Number(row)]?.[i], values.get(name + row) ?? '')))
        .filter(pair => pair.some(Boolean));
      const [before, after] = [new Map(pairs), new Map(edited.map(([key, value]) => [key, value]))];
      if (after.size < edited.length || after.has('')) {
        throw new InputError('Give each value a unique key.');
      }

      const keys = [...new Set([...before.keys(), ...after.keys()])].filter(key => before.get(key) !== after.get(key));
      if (keys.length === 0) {
        throw new InputError('You have not changed anything.');
      }

      // Only the edited keys are sent, so other changes since the page was loaded stay.
      const { metadata: present, revision } = await readTransaction(ledger, id);
      const now = new Map(Object.entries(present ?? {}));
      const body = { metadata: Object.fromEntries(keys.map(key => [key, after.get(key) ?? null])), revision };
      return {
        label: `Save ${counted(keys.length, 'change')}`, writes: [{ method: 'PATCH', address: path(ledger, 'transactions', id), body }],
        shown: beforeAndAfter(keys.map(key => [key, now.get(key), after.get(key)])),
      };
    },
  };
}

/**
 * A field drops line breaks and outer blanks. That alone is no change.
 * @param {string | undefined} old
 * @param {string} typed
 */
const unlessEdited = (old, typed) => old?.replace(/[\r\n]/g, '').trim() === typed ? old : typed;
