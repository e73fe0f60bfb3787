// @ts-check
// The assets of a ledger, which a typed amount needs to become minor units.

import { ask, path } from './api.js';
import { callersMap } from './caller.js';

/**
 * False for the asset of the empty account `undone-imports`, which the undo of an import opened before version 3.0.
 * @param {Api.Balance} sum
 */
export const isMoney = sum => sum.asset !== 'NONE/0';

/** @type {Map<string, Promise<string[]>>} */
const known = callersMap();

/**
 * The answer needs the sums of all accounts, so it is kept for a minute.
 * @param {string} ledger
 */
export function assetsOf(ledger) {
  let assets = known.get(ledger);
  if (assets === undefined) {
    assets = ask(path(ledger, 'balances'))
      .then((/** @type {Api.Balances} */ { balances }) => balances.filter(isMoney).map(sum => sum.asset));
    known.set(ledger, assets);
    assets.then(found => setTimeout(() => known.delete(ledger), found.length > 0 ? 60_000 : 0), () => known.delete(ledger));
  }

  return assets;
}
