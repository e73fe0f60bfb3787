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
 * The group that an entry of a kind names. An entry is a prefix of ids, or in quotes their whole first part: "sales" has `sales` and
 * `sales:books`, and not `sales-tax`.
 * @param {string} entry
 */
export const groupOf = entry => /^["“„]([^:]+)["”“]$/.exec(entry)?.[1] ?? entry;

/**
 * A group's sums in one asset, as credits less debits.
 * @typedef {object} GroupSums
 * @property {string} group The first part of the ids.
 * @property {bigint} opening The balance before the period.
 * @property {bigint} change The change in the period.
 */

/**
 * The entries of each kind, as a report's address has them. Later postings change no kind, so a closed period keeps its figures.
 * @param {GroupSums[]} all
 */
export function usualKinds(all) {
  const kinds = [...Map.groupBy(all, one => one.group)].map(([group, sums]) => {
    const [, kind, ifDebit = kind] = USUAL.find(([name]) => name.test(group)) ?? [];

    // Income and expenses show the period's change, and the balance sheet shows the balance at its end.
    const amounts = sums.map(({ opening, change }) => kind === 'income' && change !== 0n ? change : opening + change);
    return { group, kind: amounts.every(one => one >= 0n) ? kind : ifDebit };
  });

  // The prefix `sales` would take in `sales-tax`.
  const unassigned = kinds.filter(one => !one.kind).map(one => one.group);
  const entryOf = (/** @type {string} */ group) => unassigned.some(other => other.startsWith(group)) ? `"${group}"` : group;
  return new URLSearchParams(KINDS.flatMap(kind => kinds.filter(one => one.kind === kind).map(one => [kind, entryOf(one.group)])));
}
