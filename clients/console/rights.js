// @ts-check
// The caller's permissions (docs/operate/access.md), so that the console offers only what the service will allow.

/**
 * @param {Api.Caller} caller
 * @param {string} [ledger] Without it, only permissions for all ledgers count.
 * @returns {Rights}
 */
export function rightsOf(caller, ledger) {
  const given = caller.may.map(text => /^(?:([^/:]+)\/)?([^:]+)(?::(.+))?$/.exec(text) ?? [])
    .filter(([, of]) => of === undefined || of === ledger);
  /** @param {string[]} rights */
  const has = (...rights) => given.some(([, , right, accounts]) => rights.includes(right) && accounts === undefined);
  const some = given.filter(([, , right, accounts]) => right === 'read' && accounts !== undefined).map(([, , , accounts]) => accounts);
  const readsAll = has('read', 'follow', 'manage', 'write', 'administer');
  return {
    readsAll,
    manages: has('manage', 'write', 'administer'),
    writes: has('write', 'administer'),
    administers: has('administer'),
    passesOverdrafts: has('past-overdraft', 'administer'),
    prefixes: readsAll ? [''] : some.filter(one => one.endsWith('*')).map(one => one.slice(0, -1)),
    accounts: readsAll ? [] : some.filter(one => !one.endsWith('*')),
  };
}
