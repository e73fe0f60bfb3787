// @ts-check
// The shell: it shows the page that the address names, under the header. An address is that of the API without /v1.

import { ask, hasKey, isRelayed, path, Problem, server, useKey, withQuery } from './api.js';
import { failure, h, isAbort, put } from './dom.js';
import { useZone } from './format.js';
import { account } from './pages/account.js';
import { accounts } from './pages/accounts.js';
import { door } from './pages/door.js';
import { importing } from './pages/import.js';
import { ledgers, missing } from './pages/ledgers.js';
import { overview } from './pages/overview.js';
import { statement } from './pages/statement.js';
import { status } from './pages/status.js';
import { transaction } from './pages/transaction.js';
import { transactions } from './pages/transactions.js';
import { isProof, verify } from './pages/verify.js';
import { rightsOf } from './rights.js';
import { search } from './search.js';
import { comeBack } from './sign-in.js';

/**
 * The pages of a ledger by their addresses, in which `*` is an id. Those with a title are in the header.
 * @type {Record<string, {draw: (page: Page) => Child, title?: string, needs?: 'readsAll' | 'writes'}>}
 */
const PAGES = {
  '': { draw: overview, title: 'Overview', needs: 'readsAll' },
  accounts: { draw: accounts, title: 'Accounts' },
  'accounts/*': { draw: account },
  'accounts/*/statement': { draw: statement, needs: 'readsAll' },
  transactions: { draw: transactions, title: 'Transactions', needs: 'readsAll' },
  'transactions/*': { draw: transaction, needs: 'readsAll' },
  import: { draw: importing, title: 'Import', needs: 'writes' },
  verify: { draw: verify, title: 'Verify a file' },
};

let leaving = new AbortController();

/** @type {Page | null} */
let current = null;
let shown = '';

/** @param {File} [file] A file that was dropped for this page. */
async function show(file) {
  leaving.abort();
  leaving = new AbortController();
  const { signal } = leaving;
  [current, shown] = [null, location.pathname + location.search];
  useZone(Intl.DateTimeFormat().resolvedOptions().timeZone);

  /** @type {Api.Caller | null} */
  let caller = null;
  try {
    // The status is shown also while the ledgers do not answer.
    const listed = ask('/ledgers', signal).then(answer => answer.ledgers);
    listed.catch(() => {});
    caller = /** @type {Api.Caller} */ (await ask('/caller', signal));
    if (location.pathname === '/status') {
      draw(header(caller, [], null), status(listed.catch(() => []), signal));
    } else {
      await route(caller, await listed, signal, file);
    }
  } catch (error) {
    if (!isAbort(error) && !signal.aborted) {
      const isLocked = error instanceof Problem && (error.status === 401 || (error.status === 403 && hasKey()));
      draw(header(caller, [], null), isLocked ? door(error, show) : [h('h1', 'Synod'), failure(/** @type {Error} */ (error))]);
    }
  }
}

/**
 * @param {Api.Caller} caller
 * @param {Api.Ledger[]} all
 * @param {AbortSignal} signal
 * @param {File} [file]
 */
async function route(caller, all, signal, file) {
  if (location.pathname === '/' && all.length === 1 && missing(caller, all).length === 0) {
    history.replaceState(null, '', path(all[0].name));
  }

  const [, , name] = partsOfAddress();
  const ledger = all.find(one => one.name === name);
  if (ledger === undefined) {
    return draw(header(caller, all, null), ledgers(caller, all, name, open));
  }

  const rights = rightsOf(caller, name);
  if (partsOfAddress().length === 3 && !rights.readsAll) {
    history.replaceState(null, '', rights.prefixes.length > 0
      ? withQuery(path(name, 'accounts'), { prefix: rights.prefixes[0] })
      : path(name, 'accounts', rights.accounts[0]));
  }

  const parts = partsOfAddress().slice(3);
  const address = parts.map((part, i) => i === 1 ? '*' : part).join('/');
  const page = Object.hasOwn(PAGES, address) ? PAGES[address] : undefined;
  useZone(ledger.timeZone);
  const [seesService, query] = [rightsOf(caller).readsAll, new URLSearchParams(location.search)];
  current = { ledger, rights, seesService, id: parts[1] ?? '', query, signal, file, open };
  return draw(header(caller, all, current),
    page === undefined ? [h('h1', 'No such page'), h('p', 'The search finds accounts and transactions.')]
    : page.needs && !rights[page.needs] ? forbidden(page.needs, name)
    : page.draw(current));
}

/**
 * @param {'readsAll' | 'writes'} needs
 * @param {string} ledger
 */
const forbidden = (needs, ledger) => [h('h1', 'Not with this key'), h('p',
  'This page needs the permission ', h('code', `${ledger}/${needs === 'writes' ? 'write' : 'read'}`),
  needs === 'writes' ? '.' : ': transactions, receipts and statements name the other side of a payment.')];

const partsOfAddress = () => location.pathname.replace(/\/$/, '').split('/').map(decodeURIComponent);

/**
 * @param {Child} top
 * @param {Child} content
 */
function draw(top, content) {
  const main = h('main', { id: 'main', tabindex: -1 }, content);
  put(document.body, h('a.skip', { href: '#main' }, 'Skip to the content'), top, main);
  document.title = [...new Set([main.querySelector('h1')?.textContent, current?.ledger.name, 'Synod'])].filter(Boolean).join(' · ');
  shown = location.pathname + location.search;
}

/**
 * @param {string} address
 * @param {File} [file]
 */
async function open(address, file) {
  history.pushState(null, '', address);
  await show(file);
  scrollTo(0, 0);
  document.getElementById('main')?.focus({ preventScroll: true });
}

/**
 * @param {Api.Caller | null} caller
 * @param {Api.Ledger[]} all
 * @param {Page | null} page
 */
function header(caller, all, page) {
  /** @type {(href: string, title: string, isCurrent: boolean) => Child} */
  const tab = (href, title, isCurrent) => h('a', { href, 'aria-current': isCurrent && 'page' }, title);
  const forgetKey = () => {
    useKey(null);
    show();
  };
  const tabs = page && Object.entries(PAGES).map(([name, { title, needs }]) => title && (!needs || page.rights[needs])
    && tab(path(page.ledger.name, ...name ? [name] : []), title, name === (location.pathname.split('/')[3] ?? '')));
  return h('header', h('div.bar',
    h('div.where', h('a.brand', { href: all.length === 1 ? '/ledgers' : '/' }, 'Synod'),
      page && [h('span.quiet', { 'aria-hidden': 'true' }, '/'), h('a', { href: path(page.ledger.name) }, page.ledger.name)],
      isRelayed && h('span.quiet.small', server)),
    page && search(page),
    hasKey() && h('div.who', h('span.quiet', caller?.name), h('button.small', { type: 'button', onclick: forgetKey },
      caller?.kind === 'token' ? 'Sign out' : 'Forget the key'))),
  caller && h('nav.bar', { 'aria-label': 'Pages' },
    tabs ?? tab('/ledgers', 'Ledgers', location.pathname !== '/status'),
    rightsOf(caller).readsAll && tab('/status', 'Service', location.pathname === '/status')));
}

document.addEventListener('click', event => {
  const href = /** @type {Element} */ (event.target).closest('a')?.getAttribute('href');
  if (href?.startsWith('/') && event.button === 0 && !event.ctrlKey && !event.metaKey && !event.shiftKey && !event.altKey) {
    event.preventDefault();
    open(href);
  }
});

document.addEventListener('keydown', event => {
  const isTyping = /** @type {Element} */ (event.target).matches('input, textarea, select');
  if (event.key === '/' && !isTyping && !event.ctrlKey && !event.metaKey && current) {
    event.preventDefault();
    /** @type {HTMLElement | null} */ (document.querySelector('[role=combobox]'))?.focus();
  }
});

// A file may be dropped anywhere on a ledger's pages. A proof is verified, also a damaged one on the page for that, and is never sent.
document.addEventListener('dragover', event => event.dataTransfer?.types.includes('Files') && event.preventDefault());
document.addEventListener('drop', async event => {
  const [file, ledger] = [event.dataTransfer?.files[0], current?.ledger.name];
  if (file !== undefined) {
    event.preventDefault();
    if (ledger !== undefined) {
      open(path(ledger, partsOfAddress()[3] === 'verify' || await isProof(file) ? 'verify' : 'import'), file);
    }
  }
});

// The link that skips to the content changes only the fragment.
addEventListener('popstate', () => shown !== location.pathname + location.search && show());
comeBack().then(() => show(), error => draw(header(null, [], null), door(error, show)));
