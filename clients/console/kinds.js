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
 * The prefixes of each kind, as a report's address has them.
 * @param {Api.Balance[]} balances Sums by the first part of the ids.
 */
export function usualKinds(balances) {
  const kinds = [...Map.groupBy(balances, one => one.group)].map(([group, sums]) => {
    const [, kind, ifDebit = kind] = USUAL.find(([name]) => name.test(group)) ?? [];
    return { group, kind: sums.every(one => BigInt(one.balance) >= 0n) ? kind : ifDebit };
  });

  // The prefix `sales` would take in `sales-tax`.
  const prefixOf = (/** @type {string} */ group) => kinds.some(other => !other.kind && other.group.startsWith(group)) ? `${group}:` : group;
  return new URLSearchParams(KINDS.flatMap(kind => kinds.filter(one => one.kind === kind).map(one => [kind, prefixOf(one.group)])));
}
