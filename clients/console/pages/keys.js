// @ts-check
// The keys of the service's callers.

import { ask, withQuery } from '../api.js';
import { saveItems } from '../csv.js';
import { action, beforeAndAfter } from '../dialog.js';
import { fact, field, form, h, InputError, titled } from '../dom.js';
import { checkName } from '../fields.js';
import { count, date, moment, momentAt, time } from '../format.js';
import { findLedger, isDeleted } from '../listing.js';
import { faultOf, ledgerOf } from '../rights.js';
import { list } from '../table.js';

const COLUMNS = /** @type {const} */ (['name', 'may', 'createdAt', 'author', 'createdBy', 'createdByName', 'rate', 'expiresAt']);

/**
 * @param {Api.Caller} caller
 * @param {Pick<Page, 'open' | 'signal'>} page
 */
export function keys(caller, page) {
  if (caller.kind === 'anyone') {
    return [h('h1', 'Keys'),
      h('p', 'This service has no keys, so each caller that it admits can do anything. Create the first key on its host.'),
      h('p', 'If its store is on Azure tables or PostgreSQL, pass the same --store as the service has:'),
      h('pre', h('code', 'synod key create ops --may administer --store CONNECTION')),
      h('p', 'Otherwise pass its data directory:'), h('pre', h('code', 'synod key create ops --may administer --data DIR'))];
  }

  const isOwn = (/** @type {Api.Key} */ key) => caller.kind === 'key' && key.name === caller.name;
  const { search, ledger } = Object.fromEntries(new URLSearchParams(location.search));
  return [
    titled('Keys', action(page, 'New key', newKey, 'button.primary')),
    h('div.tools',
      form('form.filter', values => page.open(withQuery('/keys', Object.fromEntries(values))),
        field('Name contains', { name: 'search', value: search }), field('Ledger', { name: 'ledger', value: ledger }), h('button', 'Show')),
      form('form.inline', async () => saveItems('keys', COLUMNS, (await read({ search, ledger })).items), h('button', 'Download CSV'))),
    ledger && h('p.quiet', 'This list omits keys that have access to all ledgers.'),
    list('table.stacked', [
      ['Name', 'name', key => [key.name, isOwn(key) && h('span.tag', 'yours')]],
      ['Permissions', '', key => key.may.join(', ')],
      ['Rate limit', '', key => rateOf(key.rate)],
      ['Created', 'date', key => date(key.createdAt)],
      ['Created by', '', makerOf],
      ['Expires', '', key => expiryOf(key.expiresAt)],
      ['Action', 'number controls', key => action(page, 'Revoke', async () => revoke(await readKey(key.name), isOwn(key)), 'button.small')],
    ], after => read({ search, ledger, after, limit: 100 }),
    { signal: page.signal, empty: search || ledger ? 'No key matches.' : 'There are no keys.' }),
  ];
}

/** @param {{search?: string, ledger?: string, after?: string | null, limit?: number}} query */
async function read(query) {
  /** @type {{keys: Api.Key[], next?: string | null}} */
  const { keys: items, next = null } = await ask(withQuery('/keys', query));
  return { items, next };
}

/** @param {string} name */
async function readKey(name) {
  const key = (await read({ search: name })).items.find(one => one.name === name);
  return key ?? Promise.reject(Object.assign(new Error(`The key ‘${name}’ is revoked already.`), { title: 'No such key' }));
}

/** @param {number | null} [rate] */
const rateOf = rate => rate ? `${count(rate)} a second` : h('span.quiet', 'default');

/** @param {string | null} [end] */
const expiryOf = end => end ? [time(end), Date.parse(end) <= Date.now() && h('span.tag', 'expired')] : h('span.quiet', 'never');

/** @param {Api.Key} key */
const makerOf = ({ createdBy, createdByName }) => createdByName
  ?? (!createdBy ? h('span.quiet', 'not recorded') : createdBy === 'machine' ? 'direct store access' : h('code', createdBy));

/** @param {string} name */
const addressOf = name => `/keys/${encodeURIComponent(name)}`;

/** @returns {Action} */
const newKey = () => ({
  title: 'New key',
  fields: [
    field('Name (lowercase letters, digits and hyphens)', { name: 'name', required: true, autocapitalize: 'none' }),
    field('Permissions, separated by spaces', { name: 'may', value: 'read', required: true, autocapitalize: 'none' }),
    h('p.quiet', h('code', 'read'), ', ', h('code', 'manage'), ', ', h('code', 'write'), ' or ', h('code', 'administer'),
      ' for all ledgers; ',
      h('code', 'shop/write'), ' for one; ', h('code', 'shop/read:sellers:*'), ' for some accounts.'),
    field('Transactions a second (optional)', { name: 'rate', inputmode: 'numeric', pattern: '[1-9][0-9]{0,8}' }),
    field('Expires (optional)', { name: 'expires', type: 'datetime-local' }),
  ],
  async review(values) {
    const [name, may] = [values.get('name') ?? '', values.get('may')?.match(/[^\s,]+/g) ?? []];
    const rate = values.has('rate') ? Number(values.get('rate')) : undefined;
    const expiresAt = values.has('expires') ? momentAt(values.get('expires') ?? '') : undefined;
    check(name, may, expiresAt);
    if ((await read({ search: name })).items.some(key => key.name === name)) {
      throw new InputError(`Key ‘${name}’ already exists. Choose another name.`);
    }

    return {
      label: `Create the key ${name}`, hasSecret: true, to: withQuery('/keys', { search: name }),
      writes: [{ method: 'PUT', address: addressOf(name), body: { may, rate, expiresAt } }],
      shown: [
        (await missingLedgers(may)).map(ledger => h('div.note.warning', h('strong', `There is no ledger ‘${ledger}’`),
          h('p', 'Check its spelling. The permission applies only if a ledger of that name is created.'))),
        h('dl.facts', fact('Name', name), fact('Permissions', may.join(', ')), fact('Rate limit', rateOf(rate)),
          fact('Expires', expiryOf(expiresAt))),
      ],
    };
  },
});

/**
 * @param {string} name
 * @param {string[]} may
 * @param {string} [expiresAt]
 */
function check(name, may, expiresAt) {
  checkName(name);
  const fault = may.length === 0 ? 'Give the key a permission, such as read.'
    : expiresAt && Date.parse(expiresAt) <= Date.now() ? `${moment(expiresAt)} has passed. Choose a later expiry, or none.`
    : may.map(faultOf).find(Boolean);
  if (fault) {
    throw new InputError(fault);
  }
}

/** @param {string[]} may */
async function missingLedgers(may) {
  const names = [...new Set(may.flatMap(text => ledgerOf(text) ?? []))];
  const found = await Promise.all(names.map(name => findLedger(name)));
  return names.filter((_, i) => !found[i] || isDeleted(found[i]));
}

/** @param {Api.Key} key */
const administers = ({ may, expiresAt }) => may.includes('administer') && !(expiresAt && Date.parse(expiresAt) <= Date.now());

/** @param {Api.Key} key */
async function isLastAdministrator(key) {
  if (!administers(key)) {
    return false;
  }

  /** @type {string | null} */
  let after = null;
  do {
    const { items, next } = await read({ after, limit: 1000 });
    if (items.some(other => other.name !== key.name && administers(other))) {
      return false;
    }

    after = next;
  } while (after !== null);
  return true;
}

/**
 * @param {Api.Key} key
 * @param {boolean} isOwn
 * @returns {Action}
 */
const revoke = (key, isOwn) => ({
  title: `Revoke the key ${key.name}`,
  review: async () => ({
    label: `Revoke ${key.name}`, isGrave: true, writes: [{ method: 'DELETE', address: addressOf(key.name), doneIf: isOwn ? 401 : 404 }],
    shown: [
      await isLastAdministrator(key) && h('div.note.warning', h('strong', 'This is the last administrator key'),
        h('p', 'Create another one first. Until then, only an administrator’s login or token can revoke it here.')),
      h('p', 'The service refuses this key from now on. ', isOwn && h('strong', 'It is your own key: you will be signed out.')),
      beforeAndAfter([['Permissions', key.may.join(', '), 'none']]),
    ],
  }),
});
