// @ts-check
// The caller's permissions (docs/operate/access.md), so that the console offers only what the service will allow.

const RIGHTS = ['read', 'write', 'administer', 'past-overdraft', 'debit', 'credit', 'call', 'follow', 'manage'];
const FOR_ACCOUNTS = ['read', 'debit', 'credit'];

/** @param {string} text A permission, `LEDGER/RIGHT:ACCOUNTS`. */
const partsOf = text => /^(?:([^/:]+)\/)?([^:]+)(?::(.+))?$/.exec(text) ?? [];

/** @type {(permission: string) => string | undefined} Undefined for a permission in all ledgers. */
export const ledgerOf = permission => partsOf(permission)[1];

/**
 * Why a text is no permission; null if it is one.
 * @param {string} text
 */
export function faultOf(text) {
  const [, ledger, right = '', accounts] = partsOf(text);
  const advice = !RIGHTS.includes(right) ? `Use one of ${RIGHTS.join(', ')}, as in shop/write or read:sellers:*.`
    : ledger && !/^[a-z0-9][a-z0-9-]{0,62}$/.test(ledger) ? 'A ledger’s name has lowercase letters, digits and hyphens.'
    : accounts && !FOR_ACCOUNTS.includes(right) ? 'Only read, debit and credit can be limited to accounts.'
    : accounts?.slice(0, -1).includes('*') ? 'A prefix of accounts has one *, at its end.'
    : null;
  return advice && `‘${text}’ is not a permission. ${advice}`;
}

/**
 * @param {Api.Caller} caller
 * @param {string} [ledger] Without it, only permissions for all ledgers count.
 * @returns {Rights}
 */
export function rightsOf(caller, ledger) {
  const given = caller.may.map(partsOf).filter(([, of]) => of === undefined || of === ledger);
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
