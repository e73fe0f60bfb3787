// @ts-check
// The keys of the service's callers.

import { ask } from '../api.js';
import { downloadingItems } from '../csv.js';
import { action, beforeAndAfter } from '../dialog.js';
import { fact, field, h, later, titled } from '../dom.js';
import { date } from '../format.js';
import { list, slices } from '../table.js';

/**
 * @param {Api.Caller} caller
 * @param {Pick<Page, 'open' | 'signal'>} page
 */
export function keys(caller, page) {
  if (caller.kind === 'anyone') {
    return [h('h1', 'Keys'), h('p', 'This service has no keys, so every caller may do everything. Create the first key on its node:'),
      h('pre', h('code', 'synod key create ops --may administer --data ./data'))];
  }

  const isOwn = (/** @type {Api.Key} */ key) => caller.kind === 'key' && key.name === caller.name;
  return [titled('Keys', action(page, 'New key', newKey, 'button.primary')), later(read().then(all => [
    list('table.stacked', [
      ['Name', 'name', key => [key.name, isOwn(key) && h('span.tag', 'yours')]],
      ['Permissions', '', key => key.may.join(', ')],
      ['Created', 'date', key => date(key.createdAt)],
      ['Action', 'number controls', key => action(page, 'Revoke', () => revoke(key, isOwn(key)), 'button.small')],
    ], slices(all), { signal: page.signal, empty: 'There are no keys.' }),
    downloadingItems('keys', ['name', 'may', 'createdAt', 'author'], all),
  ]))];
}

/** @returns {Promise<Api.Key[]>} */
const read = async () => (await ask('/keys')).keys;

/** @param {string} name */
const addressOf = name => `/keys/${encodeURIComponent(name)}`;

/** @returns {Action} */
const newKey = () => ({
  title: 'New key',
  fields: [
    field('Name', { name: 'name', required: true, pattern: '.*\\w.*', autocapitalize: 'none' }),
    field('Permissions, separated by spaces', { name: 'may', value: 'read', required: true, autocapitalize: 'none' }),
    h('p.quiet', h('code', 'read'), ', ', h('code', 'write'), ' or ', h('code', 'administer'), ' for all ledgers; ',
      h('code', 'shop/write'), ' for one; ', h('code', 'shop/read:sellers:*'), ' for some accounts.'),
  ],
  async review(values) {
    const [name, may] = [values.get('name') ?? '', values.get('may')?.match(/[^\s,]+/g) ?? []];
    if ((await read()).some(key => key.name === name)) {
      throw new Error(`There is a key ‘${name}’ already.`);
    }

    return {
      label: `Create the key ${name}`, hasSecret: true, writes: [{ method: 'PUT', address: addressOf(name), body: { may } }],
      shown: h('dl.facts', fact('Name', name), fact('Permissions', may.join(', '))),
    };
  },
});

/**
 * @param {Api.Key} key
 * @param {boolean} isOwn
 * @returns {Action}
 */
const revoke = ({ name, may }, isOwn) => ({
  title: `Revoke the key ${name}`,
  review: () => ({
    label: `Revoke ${name}`, isGrave: true, writes: [{ method: 'DELETE', address: addressOf(name), doneIf: isOwn ? 401 : 404 }],
    shown: [
      h('p', 'The service refuses this key from now on. ', isOwn && h('strong', 'It is your own key: you will be signed out.')),
      beforeAndAfter([['Permissions', may.join(', '), 'none']]),
    ],
  }),
});
