// @ts-check
// The usual names of accounts, by which a report assigns them until the user does.

export const KINDS = ['income', 'expenses', 'assets', 'liabilities', 'equity'];

/**
 * The first part of an id, its kind, and its kind with a debit balance if that differs: customers may owe or be owed.
 * @type {[RegExp, string, string?][]}
 */
const USUAL = [
  [/^(income|revenue|sale)s?$/i, 'income'],
  [/^(expense|cost|purchase|cogs)s?$/i, 'expenses'],
  [/^(fee|commission|interest)s?$/i, 'income', 'expenses'],
  [/^(asset|bank|cash|till|inventory|debtor|(accounts[-_]?)?receivable)s?$/i, 'assets'],
  [/^(liability|liabilities|creditors?|(accounts[-_]?)?payables?)$/i, 'liabilities'],
  [/^(customer|user|wallet|seller|merchant|supplier|vendor|card|checking|saving|loan|vat|escrow|clearing)s?$/i, 'liabilities', 'assets'],
  [/^(equity|capital|opening([-_]?balances?)?|retained[-_]?earnings)$/i, 'equity'],
];

/**
 * A group's sums in one asset, as credits less debits.
 * @typedef {object} GroupSums
 * @property {string} group The first part of the ids.
 * @property {bigint} opening The balance before the period.
 * @property {bigint} change The change in the period.
 * @property {boolean} isUsed False if it has neither an opening balance nor a posting in the period.
 */

/**
 * The prefixes of each kind, as a report's address has them. Later postings change no kind, so a closed period keeps its figures.
 * @param {GroupSums[]} all
 */
export function usualKinds(all) {
  const kinds = [...Map.groupBy(all, one => one.group)].map(([group, sums]) => {
    const [, kind, ifDebit = kind] = USUAL.find(([name]) => name.test(group)) ?? [];

    // Income and expenses show the period's change, and the balance sheet shows the balance at its end.
    const amounts = sums.map(({ opening, change }) => kind === 'income' && change !== 0n ? change : opening + change);
    return { group, kind: amounts.every(one => one >= 0n) ? kind : ifDebit, isUsed: sums.some(one => one.isUsed) };
  });

  // The prefix `sales` would take in `sales-tax`.
  const unassigned = kinds.filter(one => one.isUsed && !one.kind).map(one => one.group);
  const prefixOf = (/** @type {string} */ group) => unassigned.some(other => other.startsWith(group)) ? `${group}:` : group;
  return new URLSearchParams(KINDS.flatMap(kind => kinds.filter(one => one.kind === kind).map(one => [kind, prefixOf(one.group)])));
}
