// @ts-check
// The shell: it shows the page that the address names, under the header. An address is that of the API without /v1.

import { currentAddress, currentPath, replaceAddress, root } from './address.js';
import {
  askCaller, canSignOut, dropKey, hasKey, hasPreviews, isRelayed, path, pause, poll, Problem, server, shareKey, signOut, withQuery,
} from './api.js';
import { noteCaller } from './caller.js';
import { useCaller } from './deed.js';
import { resume } from './dialog.js';
import { failure, h, isAbort, put, toggle } from './dom.js';
import { useZone } from './format.js';
import { findLedger, isDeleted, readLedgers } from './listing.js';
import { door } from './pages/door.js';
import { ledgers, missing, sealed } from './pages/ledgers.js';
import { overview } from './pages/overview.js';
import { rightsOf } from './rights.js';
import { search } from './search.js';
import { comeBack } from './sign-in.js';

const LIST_MILLISECONDS = 60_000;
const KEY_MILLISECONDS = 10_000;
const FIRST_LEDGERS = 100;
const PERMISSIONS = { readsAll: 'read', writes: 'write', administers: 'administer' };

/**
 * The pages of a ledger by their addresses, in which `*` is an id. Those with a title are in the header.
 * @type {Record<string, {load: () => Promise<(page: Page) => Child>, title?: string, needs?: keyof typeof PERMISSIONS}>}
 */
const PAGES = {
  '': { load: async () => overview, title: 'Overview', needs: 'readsAll' },
  accounts: { load: async () => (await import('./pages/accounts.js')).accounts, title: 'Accounts' },
  'accounts/*': { load: async () => (await import('./pages/account.js')).account },
  'accounts/*/statement': { load: async () => (await import('./pages/statement.js')).statement, needs: 'readsAll' },
  transactions: { load: async () => (await import('./pages/transactions.js')).transactions, title: 'Transactions', needs: 'readsAll' },
  'transactions/*': { load: async () => (await import('./pages/transaction.js')).transaction, needs: 'readsAll' },
  grants: { load: async () => (await import('./pages/grants.js')).grants, title: 'Grants', needs: 'readsAll' },
  import: { load: async () => (await import('./pages/import.js')).importing, title: 'Import', needs: 'writes' },
  reconcile: { load: async () => (await import('./pages/reconcile.js')).reconcile, title: 'Reconcile', needs: 'writes' },
  report: { load: async () => (await import('./pages/report.js')).report, title: 'Report', needs: 'readsAll' },
  verify: { load: async () => (await import('./pages/verify.js')).verify, title: 'Verify a file' },
  webhooks: { load: async () => (await import('./pages/webhooks.js')).webhooks, title: 'Webhooks', needs: 'administers' },
};

// The pages that this host cannot serve.
const LACKING = hasPreviews ? [] : ['import', 'reconcile'];

const frame = document.body.appendChild(h('div'));
let leaving = new AbortController();

/** @type {Page | null} */
let current = null;
let shown = '';
let lastList = { all: /** @type {Api.Ledger[]} */ ([]), at: 0 };

/**
 * The first ledgers, and the one that the address names. The pages of these ledgers reuse the answer for a minute.
 * @param {AbortSignal} signal
 */
async function listLedgers(signal) {
  const [, , name] = partsOfAddress();
  if (Date.now() > lastList.at + LIST_MILLISECONDS || !lastList.all.some(one => one.name === name)) {
    const { items, next } = await readLedgers({ limit: FIRST_LEDGERS }, signal);
    const named = name && next !== null && !items.some(one => one.name === name) ? await findLedger(name, signal) : undefined;
    lastList = { all: named && !isDeleted(named) ? [...items, named] : items, at: Date.now() };
  }

  return lastList.all;
}

/** @param {Parameters<Page['open']>[1]} handed */
async function show(handed = {}) {
  leaving.abort();
  leaving = new AbortController();
  const { signal } = leaving;
  [current, shown] = [null, currentAddress()];
  frame.ariaBusy = 'true';
  useZone(Intl.DateTimeFormat().resolvedOptions().timeZone);

  /** @type {Api.Caller | null} */
  let caller = null;
  try {
    // The status is shown also while the ledgers do not answer.
    const listed = listLedgers(signal);
    listed.catch(() => {});
    caller = await askCaller(signal);
    useCaller(caller);
    noteCaller(caller);
    watchKey(signal);
    const block = /^\/ledgers\/([^/]+)\/shards\/(\d+)\/blocks\/(\d+)\/votes$/.exec(currentPath())?.slice(1);
    if (currentPath() === '/status') {
      const { status } = await import('./pages/status.js');
      signal.throwIfAborted();
      draw(header(caller, [], null), status(caller, listed.catch(() => []), signal));
    } else if (block) {
      const { votes } = await import('./pages/votes.js');
      signal.throwIfAborted();
      draw(header(caller, [], null),
        rightsOf(caller, block[0]).administers ? votes(block, rightsOf(caller).readsAll, signal) : forbidden('administers', block[0]));
    } else if (currentPath() === '/keys') {
      const { keys } = await import('./pages/keys.js');
      signal.throwIfAborted();
      draw(header(caller, [], null), rightsOf(caller).administers ? keys(caller, { open, signal }) : forbidden('administers'));
    } else {
      await route(caller, await listed, signal, handed);
    }
  } catch (error) {
    if (!isAbort(error) && !signal.aborted) {
      // The next key may read other ledgers.
      lastList.at = 0;
      showFailure(caller, /** @type {Error} */ (error));
    }
  }

  if (!signal.aborted) {
    frame.ariaBusy = null;
    resume(caller && open);
    if (handed.done) {
      frame.querySelector('main')?.prepend(h('p.note.done', { role: 'status' }, h('b', 'Done: '), handed.done.label));
    }
  }
}

/**
 * @param {Api.Caller | null} caller
 * @param {Error} error
 */
function showFailure(caller, error) {
  if (!(error instanceof Problem && (error.status === 401 || (error.status === 403 && hasKey())))) {
    draw(header(caller, [], null), [h('h1', 'Synod'), failure(error)]);
    return;
  }

  // The sign-in names the refusal only while the tab has the key.
  const signIn = door(error, show);
  noteCaller(null);
  if (error.status === 401) {
    dropKey();
  }

  draw(header(caller, [], null), signIn);
}

/**
 * Replaces the page with the sign-in once the service refuses the key, also if the user does nothing.
 * @param {AbortSignal} signal
 */
async function watchKey(signal) {
  while (hasKey() && !signal.aborted) {
    const isRefused = await pause(KEY_MILLISECONDS, signal).then(() => poll('/caller', signal))
      .then(() => false, error => error instanceof Problem && error.status === 401);
    if (isRefused && !signal.aborted) {
      await show();
    }
  }
}

/**
 * @param {Api.Caller} caller
 * @param {Api.Ledger[]} all
 * @param {AbortSignal} signal
 * @param {Parameters<Page['open']>[1]} handed
 */
async function route(caller, all, signal, handed) {
  if (currentPath() === '/' && all.length === 1 && missing(caller, all).length === 0) {
    replaceAddress(path(all[0].name));
  }

  const [, , name] = partsOfAddress();
  const ledger = all.find(one => one.name === name);
  if (ledger === undefined) {
    return draw(header(caller, all, null), await ledgers(caller, all, name, { open, signal }));
  }

  const rights = { ...rightsOf(caller, name), ...ledger.state && { manages: false, writes: false, administers: false } };
  if (partsOfAddress().length === 3 && !rights.readsAll) {
    replaceAddress(rights.prefixes.length > 0
      ? withQuery(path(name, 'accounts'), { prefix: rights.prefixes[0] })
      : path(name, 'accounts', rights.accounts[0]));
  }

  const parts = partsOfAddress().slice(3);
  const address = parts.map((part, i) => i === 1 ? '*' : part).join('/');
  const page = Object.hasOwn(PAGES, address) ? PAGES[address] : undefined;
  const content = await page?.load();
  signal.throwIfAborted();
  useZone(ledger.timeZone);
  const [seesService, query] = [rightsOf(caller).readsAll, new URLSearchParams(location.search)];
  current = { ledger, rights, seesService, ownAuthor: caller.author, id: parts[1] ?? '', query, signal, open, ...handed };
  return draw(header(caller, all, current), [
    ledger.state && sealed(caller, current),
    page === undefined ? [h('h1', 'No such page'), h('p', 'Use the search to find an account or a transaction.')]
    : LACKING.includes(address) ? lacking()
    : page.needs && !rights[page.needs] ? ledger.state && rights.readsAll ? h('h1', 'Not available') : forbidden(page.needs, name)
    : content?.(current),
  ]);
}

/**
 * @param {keyof typeof PERMISSIONS} needs
 * @param {string} [ledger]
 */
const forbidden = (needs, ledger) => [h('h1', 'Permission required'), h('p',
  'This page needs the permission ', h('code', ledger && `${ledger}/`, PERMISSIONS[needs]),
  needs !== 'readsAll' ? '.' : ', because it shows both sides of each payment.')];

const lacking = () => [h('h1', 'Not available'), h('p',
  'This application does not read bank files. To import or reconcile one, run ', h('code', `synod console --server ${server}`), '.')];

const partsOfAddress = () => currentPath().replace(/\/$/, '').split('/').map(decodeURIComponent);

/**
 * @param {Child} top
 * @param {Child} content
 */
function draw(top, content) {
  const main = h('main', { id: 'main', tabindex: -1 }, content);
  put(frame, h('a.skip', { href: '#main' }, 'Skip to the content'), top, main);
  document.title = [...new Set([main.querySelector('h1')?.textContent, current?.ledger.name, 'Synod'])].filter(Boolean).join(' · ');
  shown = currentAddress();
}

/** @type {Page['open']} */
async function open(address, handed) {
  history[address === currentAddress() ? 'replaceState' : 'pushState'](null, '', root + address);
  await show(handed);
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
  const leave = () => signOut().catch(error => frame.querySelector('main')?.prepend(failure(error, 'You are still signed in')));
  const tabs = page && Object.entries(PAGES).map(([name, { title, needs }]) => title && (!needs || page.rights[needs])
    && !LACKING.includes(name) && tab(path(page.ledger.name, ...name ? [name] : []), title, name === (currentPath().split('/')[3] ?? '')));
  const menu = caller && h('nav.bar', { 'aria-label': 'Pages' },
    tabs ?? tab('/ledgers', 'Ledgers', !['/status', '/keys'].includes(currentPath())),
    rightsOf(caller).administers && tab('/keys', 'Keys', currentPath() === '/keys'),
    rightsOf(caller).readsAll && tab('/status', 'Service', currentPath() === '/status'));
  return h('header', h('div.bar',
    h('div.where', h('a.brand', { href: all.length === 1 ? '/ledgers' : '/' }, 'Synod'),
      page && [h('span.quiet', { 'aria-hidden': 'true' }, '/'), h('a', { href: path(page.ledger.name) }, page.ledger.name)],
      isRelayed && h('span.quiet.small', server)),
    page && search(page),
    (canSignOut() || caller?.kind === 'user') && h('div.who', h('span.quiet', caller?.name),
      canSignOut() && h('button.small', { type: 'button', onclick: leave }, 'Sign out')),
    menu && toggle('Menu', menu)),
  menu);
}

document.addEventListener('click', event => {
  const href = /** @type {Element} */ (event.target).closest('a')?.getAttribute('href');
  if (href?.startsWith('/') && event.button === 0 && !event.ctrlKey && !event.metaKey && !event.shiftKey && !event.altKey) {
    event.preventDefault();
    open(href.slice(root.length));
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
      const [{ isProof }, here] = [await import('./pages/verify.js'), partsOfAddress()[3]];
      open(path(ledger, here === 'verify' || await isProof(file) ? 'verify' : here === 'reconcile' ? here : 'import'), { file });
    }
  }
});

// The link that skips to the content changes only the fragment.
addEventListener('popstate', () => shown !== currentAddress() && show());

// The icon's relative address would lead elsewhere on the next page.
document.querySelector('link[rel=icon]')?.setAttribute('href', import.meta.resolve('./icon.svg'));
comeBack(() => draw(header(null, [], null), [h('h1', 'Signing in'), h('p', { 'aria-busy': 'true' }, 'Waiting for the provider …')]))
  .finally(() => shareKey(show)).then(() => show(), error => draw(header(null, [], null), door(error, show)));
