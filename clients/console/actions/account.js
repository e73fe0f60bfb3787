// @ts-check
// Actions on accounts: open and name.

import { ask, path } from '../api.js';
import { assetsOf } from '../assets.js';
import { overdraftOf } from '../decline.js';
import { beforeAndAfter } from '../dialog.js';
import { choice, fact, field, h, InputError, put } from '../dom.js';
import { readMoney } from '../format.js';
import { debitNormalNotice, limitName, limitText } from '../limits.js';
import { accountsOf } from '../lookup.js';
import { limitFields, typedLimits } from './limits.js';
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
 * @returns {Promise<Action>}
 */
export async function editName(ledger, { id }) {
  const address = path(ledger, 'accounts', id);
  /** @type {Api.Account} */
  const { metadata, revision } = await ask(address);
  return {
    title: `Edit the name of ${id}`,
    fields: field('Name', { name: 'name', value: metadata?.name }),
    review(values) {
      // The request replaces all metadata, so the revision protects the changes of others.
      const body = { metadata: { ...metadata, name: values.get('name') ?? undefined }, revision };
      return {
        label: 'Save the name', writes: [{ method: 'PATCH', address, body }],
        shown: beforeAndAfter([['Name', metadata?.name, body.metadata.name]]),
      };
    },
  };
}

/**
 * @param {string} ledger
 * @returns {Promise<Action>}
 */
export async function newAccount(ledger) {
  const [chart, assets] = await Promise.all([ask(path(ledger, 'chart')), assetsOf(ledger)]);
  const own = [
    field('Currency and decimals, such as EUR/2', { name: 'asset', value: assets[0], required: true }),
    choice('Normal side', 'normalSide', SIDES, null),
    field('Overdraft (an amount, or ‘unlimited’)', { name: 'overdraft', value: '0' }),
  ];
  const terms = h('div.stack', own);
  /** @param {string} id */
  const fromChart = id => {
    const { asset, normalSide, overdraft } = ruleOf(chart, id) ?? {};
    return asset ? { asset, normalSide: normalSide ?? 'credit', overdraft: overdraft ?? '0' } : null;
  };
  const limitsOf = (/** @type {string} */ id) => ruleOf(chart, id)?.debitLimits ?? [];
  /** @param {{target: HTMLInputElement}} event */
  const oninput = ({ target }) => {
    const id = target.value.trim();
    const given = fromChart(id);
    put(terms, given ? [h('p.quiet', 'The chart of accounts sets these values.'), h('dl.facts', factsOf(given, limitsOf(id)))] : own);
  };
  return {
    title: 'New account',
    fields: [
      field('Id, such as customers:42', { name: 'id', required: true, pattern: '.*\\S.*', autocapitalize: 'none', oninput }),
      field('Name', { name: 'name' }), terms,
      h('details', h('summary', 'Debit limits (optional)'), h('div.stack', limitFields())),
    ],
    async review(values) {
      const { id, name, asset = '', normalSide, overdraft = '0' } = Object.fromEntries(values);
      if ((await accountsOf(ledger, [id])).has(id)) {
        throw new InputError(`Account ‘${id}’ already exists. Choose another id.`);
      }

      const given = fromChart(id) ?? {
        asset: readAsset(asset, assets), normalSide,
        overdraft: overdraft.toLowerCase() === 'unlimited' ? 'unlimited' : String(readMoney(overdraft, asset)),
      };
      const debitLimits = typedLimits(values, given);
      const limits = [...limitsOf(id).filter(({ per }) => !debitLimits.some(one => one.per === per)), ...debitLimits];
      const write = batch(ledger, [{ open: { id, ...given, metadata: { name }, ...debitLimits.length > 0 && { debitLimits } } }]);
      await preview(write);
      return {
        label: `Open ${id}`, writes: [write], to: path(ledger, 'accounts', id),
        shown: [
          h('p', 'You cannot change the id, currency or normal side later.'),
          h('dl.facts', fact('Id', id), name && fact('Name', name), factsOf(given, limits)),
          limits.length > 0 && debitNormalNotice(given),
        ],
      };
    },
  };
}

/**
 * @param {string} text
 * @param {string[]} known The ledger's assets.
 */
function readAsset(text, known) {
  if (/^.+\/\d{1,2}$/.test(text)) {
    return text;
  }

  const meant = known.find(one => one.startsWith(`${text.toUpperCase()}/`));
  throw new InputError(`‘${text}’ has no number of decimal places. `
    + (meant ? `Did you mean ${meant}?` : 'Add it after a slash, as in EUR/2, JPY/0 or BTC/8.'));
}

/**
 * @param {{asset: string, normalSide: string, overdraft: string}} terms
 * @param {Api.LimitTerms[]} limits
 */
const factsOf = (terms, limits) => [
  fact('Currency', terms.asset), fact('Normal side', terms.normalSide), fact('Overdraft', overdraftOf(terms)),
  limits.map(limit => fact(limitName(limit.per), limitText(limit, terms.asset))),
];
