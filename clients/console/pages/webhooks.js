// @ts-check
// A ledger's webhooks, and the events that they have refused.

import { ask, path, pause, poll } from '../api.js';
import { downloadingItems } from '../csv.js';
import { action, beforeAndAfter } from '../dialog.js';
import { fact, failure, field, h, InputError, isAbort, later, put, titled, update } from '../dom.js';
import { checkbox, checkName } from '../fields.js';
import { counted, time } from '../format.js';
import { toAccount, toTransaction } from '../links.js';
import { table } from '../table.js';

const REFRESH_MILLISECONDS = 2_000;
const KINDS = [
  'posted', 'reserved', 'pending-posted', 'pending-voided', 'pending-expired', 'account-opened', 'metadata-changed', 'limit-warning',
];
const OF_ACCOUNTS = ['synod.account-opened', 'synod.limit-warning'];

/** @param {Page} page */
export const webhooks = page => [
  titled('Webhooks', action(page, 'New webhook', () => newWebhook(page.ledger.name), 'button.primary')),
  later(read(page.ledger.name).then(all => {
    const [notice, place] = [h('div'), h('div', cards(page, all))];
    refresh(page, all, notice, place);
    return [notice, place];
  })),
];

/** @type {(ledger: string, signal?: AbortSignal, get?: typeof ask) => Promise<Api.Webhook[]>} */
const read = async (ledger, signal, get = ask) => (await get(path(ledger, 'webhooks'), signal)).webhooks;

/**
 * Draws the webhooks again whenever their state changes, until the page is left.
 * @param {Page} page
 * @param {Api.Webhook[]} shown
 * @param {HTMLElement} notice
 * @param {HTMLElement} place
 */
async function refresh(page, shown, notice, place) {
  while (!page.signal.aborted) {
    try {
      await pause(REFRESH_MILLISECONDS, page.signal);
      const now = await read(page.ledger.name, page.signal, poll);
      put(notice);
      if (JSON.stringify(now) !== JSON.stringify(shown)) {
        shown = now;
        put(place, cards(page, now));
      }
    } catch (error) {
      update(notice, !isAbort(error) && failure(/** @type {Error} */ (error), 'The status below may be out of date'));
    }
  }
}

/** @type {(page: Page, all: Api.Webhook[]) => Child} */
const cards = (page, all) => all.length === 0
  ? h('p.quiet', 'There are no webhooks. A webhook posts the ledger’s events to your URL.')
  : [all.map(one => webhook(page, one)), downloadingItems('webhooks', ['id', 'url', 'prefix', 'kinds', 'status', 'problem'], all)];

/**
 * @param {Page} page
 * @param {Api.Webhook} shown
 */
function webhook(page, shown) {
  const { id, status, failingSince, problem, failed } = shown;
  const address = path(page.ledger.name, 'webhooks', id);
  const replay = { method: 'POST', address: `${address}/replay`, body: {} };

  // A dead webhook becomes active before its receiver has responded.
  const isResumed = page.done?.writes[0].address === replay.address;
  return h('section.card', { 'aria-label': id },
    h('div.heading', h('h2', id), h('div.actions',
      status !== 'active' && action(page, 'Resume', async () => request(`Resume ${id}`, replay,
        'Delivery resumes where it stopped. The webhook is failing for as long as its receiver accepts no event.',
        await presentState(page.ledger.name, id), 'trying again')),
      action(page, 'Delete', async () => request(`Delete ${id}`, { method: 'DELETE', address, doneIf: 404 },
        'The webhook receives no more events, not even queued ones.', await presentState(page.ledger.name, id), 'deleted')))),
    h('dl.facts',
      fact('Status', status !== 'active' ? h('span.bad', status)
        : isResumed ? 'resumed, with no new failure so far' : h('span.good', status)),
      settings(shown), failingSince && fact('Failing since', time(failingSince)), problem && fact('Reason', problem)),
    failed > 0 && later(poll(`${address}/failed`, page.signal).then(answer => failures(page, `${address}/failed`, answer.events))));
}

/** @type {(ledger: string, id: string) => Promise<string>} With the URL, since a colleague may have replaced the webhook. */
async function presentState(ledger, id) {
  const found = (await read(ledger)).find(one => one.id === id);
  return found ? `${found.status}, for ${found.url}`
    : Promise.reject(Object.assign(new Error(`The webhook ‘${id}’ is deleted already.`), { title: 'No such webhook' }));
}

/** @param {Pick<Api.Webhook, 'url' | 'prefix' | 'receipts' | 'balances'> & {kinds: string[]}} webhook */
const settings = ({ url, prefix, kinds, receipts, balances }) => [
  fact('URL', url), fact('Accounts', prefix ? `${prefix}*` : 'all'),
  fact('Events', kinds.join(', ') || 'all but metadata updates and limit warnings',
    receipts && ', with receipts', balances && ', with balances'),
];

/**
 * @param {Page} page
 * @param {string} address
 * @param {Api.Schemas['FailedEvent'][]} events
 */
function failures(page, address, events) {
  // An event that was delivered is no longer on the list.
  /** @type {(label: string, what: string, of: string) => Child} */
  const resend = (label, what, of) => action(page, label, () => request(`Resend ${what}`,
    { method: 'POST', address: `${of}/retry`, doneIf: 404 }, 'The ledger retries now, and for three more days.', 'failed', 'being sent'),
  'button.small');
  return [
    h('div.heading', h('h3', counted(events.length, 'failed event')), resend('Resend all', counted(events.length, 'event'), address)),
    table('table.stacked', [
      ['Event', 'name', one => [(OF_ACCOUNTS.includes(one.type) ? toAccount : toTransaction)(page.ledger.name, one.subject),
        h('span.tag', one.type.replace('synod.', ''))]],
      ['Status', '', one => one.status],
      ['Failing since', '', one => time(one.failingSince)],
      ['Reason', '', one => one.problem],
      ['Action', 'number controls', one => resend('Resend', `the event of ${one.subject}`, `${address}/${encodeURIComponent(one.id)}`)],
    ], events),
  ];
}

/** @type {(label: string, write: Write, effect: string, before: string, after: string) => Action} */
const request = (label, write, effect, before, after) => ({
  title: label,
  review: () => ({
    label, writes: [write], isGrave: write.method === 'DELETE', shown: [h('p', effect), beforeAndAfter([['Status', before, after]])],
  }),
});

/** @param {URL} url Only the service knows whether it allows http. */
function checkUrl({ protocol, username, password, href }) {
  const fault = !['https:', 'http:'].includes(protocol) ? 'The URL must begin with https://.'
    : username || password ? 'Remove the user name and password from the URL. The receiver can check each event’s signature instead.'
    : href.includes('#') && 'Remove the # and all that follows it from the URL.';
  if (fault) {
    throw new InputError(fault);
  }
}

/** @type {(ledger: string) => Action} */
const newWebhook = ledger => ({
  title: 'New webhook',
  fields: [
    field('Name (lowercase letters, digits and hyphens)', { name: 'id', required: true, autocapitalize: 'none' }),
    field('URL (permanent, so no password or token)', { name: 'url', type: 'url', required: true, placeholder: 'https://' }),
    field('Only accounts that begin with', { name: 'prefix', autocapitalize: 'none' }),
    h('fieldset.options', h('legend', 'Only these events'), KINDS.map(kind => checkbox(kind, 'kinds', kind))),
    h('fieldset.options', h('legend', 'Include in events'), ['receipts', 'balances'].map(name => checkbox(name, name))),
  ],
  async review(values) {
    const { id = '', url, prefix = '' } = Object.fromEntries(values);
    checkName(id);
    checkUrl(new URL(url));
    if ((await read(ledger)).some(one => one.id === id)) {
      throw new InputError(`Webhook ‘${id}’ already exists. Choose another name.`);
    }

    const body = { url, prefix, kinds: values.getAll('kinds'), receipts: values.has('receipts'), balances: values.has('balances') };
    return {
      label: `Create the webhook ${id}`, hasSecret: true, writes: [{ method: 'PUT', address: path(ledger, 'webhooks', id), body }],
      shown: h('dl.facts', settings(body)),
    };
  },
});
