// @ts-check
// The accounts that an import uses, compared with the ledger's: other terms, and overdrafts that are too low.

import { ask, path, send } from './api.js';
import { form, h } from './dom.js';
import { accountField } from './fields.js';
import { moneyText, unit } from './format.js';
import { netDebits } from './payment.js';

/** @typedef {Map<string, Api.Account>} Known The accounts of a preview that the ledger has. */

/**
 * A mapping with other names for some of its accounts. It is edited as text, since it has comments.
 * @param {string} mapping
 * @param {Record<string, string>} names The new name for each old one.
 */
export const withNames = (mapping, names) => mapping.replaceAll(
  /("(?:match|account|from|to|against)"\s*:\s*")([^"]+)(?=")|("id"\s*:\s*")([^"{]+)(?=:\{)/g,
  (whole, key, name, idKey, prefix) => Object.hasOwn(names, name ?? prefix) ? (key ?? idKey) + names[name ?? prefix] : whole);

/**
 * Asks for other accounts in place of those that exist with another currency or normal side; null if there are none.
 * @param {string} ledger
 * @param {Api.ImportPreview} plan
 * @param {Known} known
 * @param {(names: Record<string, string>) => void} rename
 */
export function conflicts(ledger, { accounts }, known, rename) {
  const differing = accounts.flatMap(needed => {
    const there = known.get(needed.id);
    return there && (there.asset !== needed.asset || there.normalSide !== needed.normalSide) ? [{ needed, there }] : [];
  });
  return differing.length === 0 ? null : h('div.note.warning', h('strong', 'This file needs other accounts'),
    form('form.stack', values => rename(Object.fromEntries(values)),
      differing.map(({ needed: { id, asset, normalSide }, there }) => [
        h('p', `‘${id}’ is ${there.normalSide}-normal in ${there.asset}, but the file needs it ${normalSide}-normal in ${asset}.`),
        accountField(ledger, `Account in place of ${id}`, { name: id, value: `${id}:${unit(asset)}` }),
      ]),
      h('button.primary', 'Use these accounts')));
}

/**
 * A warning for each account that the lines would take below its overdraft, with a button that raises it.
 * @param {Page} page
 * @param {Api.ImportPreview} plan
 * @param {Known} known
 * @param {() => void} changed
 */
export function overdrafts({ ledger }, { transactions }, known, changed) {
  /** @type {(id: string, needed: bigint) => Promise<void>} */
  async function allow(id, needed) {
    const address = path(ledger.name, 'accounts', id);
    /** @type {Api.Account} */
    const { overdraft, revision } = await ask(address);
    if (overdraft !== 'unlimited' && BigInt(overdraft) < needed) {
      await send('PATCH', address, { overdraft: String(needed), revision });
    }

    changed();
  }

  return [...known.values()].filter(one => one.overdraft !== 'unlimited').flatMap(account => {
    const { id, asset, overdraft } = account;
    const needed = deepestDebt(account, transactions);
    return needed <= BigInt(overdraft) ? [] : h('div.note.warning', h('strong', `The ledger would refuse lines of ‘${id}’`),
      h('p', `They take it to ${moneyText(-needed, asset)}, and its overdraft is ${moneyText(overdraft, asset)}. `
        + 'If an opening balance is missing, book that first. A higher overdraft also applies to later payments.'),
      form('form.inline', () => allow(id, needed), h('button', `Allow ${id} an overdraft of ${moneyText(needed, asset)}`)));
  });
}

/**
 * How far below zero the lines take an account's available amount.
 * @param {Api.Account} account
 * @param {Api.ImportPreview['transactions']} transactions
 */
function deepestDebt({ id, available, normalSide }, transactions) {
  let left = BigInt(available);
  let deepest = 0n;
  for (const { transfers, asset } of transactions) {
    const net = netDebits(transfers.map(one => ({ ...one, asset }))).find(one => one.account === id)?.net ?? 0n;
    const change = normalSide === 'debit' ? net : -net;
    left += change;
    if (change < 0n && -left > deepest) {
      deepest = -left;
    }
  }

  return deepest;
}
