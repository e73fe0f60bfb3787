// @ts-check
// A proxy may serve the console below a path. Addresses in the code are without that path; links, requests and the history have it.

/** The proxy's path, such as `/ledger`; empty if there is none. */
export const root = new URL(import.meta.url).pathname.replace(/(\/console\/build\/\w+)?\/console\/address\.js$/, '');

export const currentPath = () => location.pathname.slice(root.length);

export const currentAddress = () => currentPath() + location.search;

/** @param {string} address */
export const replaceAddress = address => history.replaceState(null, '', root + address);
