// @ts-check
// Creates a ledger.

import { path } from '../api.js';
import { choice, fact, field, h, InputError } from '../dom.js';
import { checkName } from '../fields.js';
import { findLedger } from '../listing.js';

/** @returns {Action} */
export function newLedger() {
  const own = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const zones = [...new Set(['UTC', own, ...Intl.supportedValuesOf('timeZone')])];
  return {
    title: 'New ledger',
    fields: [
      field('Name (a-z, 0-9 and -)', { name: 'name', required: true, autocapitalize: 'none' }),
      choice('Time zone of its days and months', 'timeZone', zones.map(zone => [zone, zone]), own),
    ],
    async review(values) {
      const { name = '', timeZone } = Object.fromEntries(values);
      checkName(name, /^[a-z0-9][a-z0-9-]{0,62}$/);
      if (await findLedger(name)) {
        throw new InputError(`The name ‘${name}’ is taken. Choose another.`);
      }

      return {
        label: `Create ${name}`, writes: [{ method: 'PUT', address: path(name), body: { timeZone } }], to: path(name),
        shown: [
          h('p', 'You cannot change these values later.'),
          h('dl.facts', fact('Name', name), fact('Time zone', timeZone), fact('Shards', 1)),
        ],
      };
    },
  };
}
