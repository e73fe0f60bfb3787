// @ts-check
// Actions on accounts: open, name and limit.

import { ask, path } from '../api.js';
import { assetsOf } from '../assets.js';
import { LIMIT_NAMES, overdraftOf } from '../decline.js';
import { beforeAndAfter } from '../dialog.js';
import { choice, fact, field, h, put } from '../dom.js';
import { amount, readMoney, time, typed, unit } from '../format.js';
import { accountsOf } from '../lookup.js';
import { batch, preview } from './preview.js';

const SIDES = [['credit', 'credit: customers’ money, income, debts'], ['debit', 'debit: bank, cash, costs']];

/**
 * The first rule that fits an id. A star is one part, and as the last part one or more.
 * @param {Api.Chart} chart
 * @param {string} id
 */
export const ruleOf = ({ rules }, id) => rules.find(({ accounts }) => {
  const [pattern, parts] = [accounts.split(':'), id.split(':')];
  return (pattern.at(-1) === '*' ? parts.length >= pattern.length : parts.length === pattern.length)
    && pattern.every((part, i) => part === '*' || part === parts[i]);
});

/**
 * @param {string} ledger
 * @param {Api.Account} account
 * @returns {Action}
 */
export const editName = (ledger, { id, metadata, revision }) => ({
  title: `Edit the name of ${id}`,
  fields: field('Name', { name: 'name', value: metadata?.name }),
  review(values) {
    // The request replaces all metadata, so the revision protects the changes of others.
    const body = { metadata: { ...metadata, name: values.get('name') ?? undefined }, revision };
    return {
      label: 'Save the name', writes: [{ method: 'PATCH', address: path(ledger, 'accounts', id), body }],
      shown: beforeAndAfter([['Name', metadata?.name, body.metadata.name]]),
    };
  },
});

/**
 * @param {string} ledger
 * @param {Api.Account} account
 * @returns {Action}
 */
export function editLimits(ledger, { id, asset, debitLimits, revision }) {
  const periods = Object.entries(LIMIT_NAMES).map(([per, name]) => ({ per, name, old: debitLimits?.find(limit => limit.per === per) }));
  const shown = (/** @type {string | undefined} */ minor) => minor === undefined ? 'none' : amount(minor, asset);
  return {
    title: `Edit the debit limits of ${id}`,
    fields: [
      periods.map(({ per, name, old }) =>
        field(`${name} in ${unit(asset)}`, { name: per, value: old && typed(old.amount, asset), inputmode: 'decimal' })),
      h('p.quiet', 'Leave a field empty for no limit. 0 refuses every debit.'),
    ],
    review(values) {
      const changes = periods.map(one =>
        ({ ...one, most: values.has(one.per) ? String(readMoney(values.get(one.per) ?? '', asset)) : undefined }));
      if (changes.every(({ old, most }) => most === old?.amount)) {
        throw new Error('No limit has changed. Edit one, or cancel.');
      }

      // The request replaces all limits, so the revision protects the changes of others.
      const body = { debitLimits: changes.flatMap(({ per, most }) => most === undefined ? [] : { per, amount: most }), revision };
      return {
        label: 'Save the limits', writes: [{ method: 'PATCH', address: path(ledger, 'accounts', id), body }],
        shown: [
          changes.map(({ per, old, most }) => most !== undefined && effectOf(per, most, asset, old)),
          beforeAndAfter(changes.map(({ name, old, most }) => [name, shown(old?.amount), shown(most)])),
        ],
      };
    },
  };
}

/** @type {(per: string, most: string, asset: string, old?: Api.DebitLimit) => Child} */
function effectOf(per, most, asset, old) {
  if (old === undefined) {
    return h('p', `Earlier debits of this ${per} do not count toward the new limit.`);
  }

  return BigInt(old.used) > 0n && BigInt(old.used) >= BigInt(most)
    && h('p', amount(old.used, asset), ` of this ${per} is already used, so debits are refused until `, time(old.resetsAt), '.');
}

/**
 * @param {string} ledger
 * @returns {Promise<Action>}
 */
export async function newAccount(ledger) {
  const [chart, assets] = await Promise.all([ask(path(ledger, 'chart')), assetsOf(ledger)]);
  const own = [
    field('Currency and decimals, such as EUR/2', { name: 'asset', value: assets[0], required: true, pattern: '.+/\\d{1,2}' }),
    choice('Normal side', 'normalSide', SIDES, null),
    field('Overdraft (an amount, or ‘unlimited’)', { name: 'overdraft', value: '0' }),
  ];
  const terms = h('div.stack', own);
  /** @param {string} id */
  const fromChart = id => {
    const { asset, normalSide, overdraft } = ruleOf(chart, id) ?? {};
    return asset ? { asset, normalSide: normalSide ?? 'credit', overdraft: overdraft ?? '0' } : null;
  };
  /** @param {{target: HTMLInputElement}} event */
  const oninput = ({ target }) => {
    const given = fromChart(target.value.trim());
    put(terms, given ? [h('p.quiet', 'The chart of accounts sets these values.'), h('dl.facts', factsOf(given))] : own);
  };
  return {
    title: 'New account',
    fields: [
      field('Id, such as customers:42', { name: 'id', required: true, pattern: '.*\\S.*', autocapitalize: 'none', oninput }),
      field('Name', { name: 'name' }), terms,
    ],
    async review(values) {
      const { id, name, asset, normalSide, overdraft = '0' } = Object.fromEntries(values);
      if ((await accountsOf(ledger, [id])).has(id)) {
        throw new Error(`Account ‘${id}’ already exists. Choose another id.`);
      }

      const given = fromChart(id)
        ?? { asset, normalSide, overdraft: overdraft === 'unlimited' ? overdraft : String(readMoney(overdraft, asset)) };
      const write = batch(ledger, [{ open: { id, ...given, metadata: { name } } }]);
      await preview(write);
      return {
        label: `Open ${id}`, writes: [write], to: path(ledger, 'accounts', id),
        shown: [
          h('p', 'You cannot change the id, currency or normal side later.'),
          h('dl.facts', fact('Id', id), name && fact('Name', name), factsOf(given)),
        ],
      };
    },
  };
}

/** @param {{asset: string, normalSide: string, overdraft: string}} terms */
const factsOf = terms => [fact('Currency', terms.asset), fact('Normal side', terms.normalSide), fact('Overdraft', overdraftOf(terms))];
