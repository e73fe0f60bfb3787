// @ts-check
// A ledger's webhooks, and the events that they have refused.

import { ask, path } from '../api.js';
import { downloadingItems } from '../csv.js';
import { action, beforeAndAfter } from '../dialog.js';
import { fact, field, h, later, titled } from '../dom.js';
import { checkbox } from '../fields.js';
import { counted, time } from '../format.js';
import { toAccount, toTransaction } from '../links.js';
import { table } from '../table.js';

const KINDS = [
  'posted', 'reserved', 'pending-posted', 'pending-voided', 'pending-expired', 'account-opened', 'metadata-changed', 'limit-warning',
];
const OF_ACCOUNTS = ['synod.account-opened', 'synod.limit-warning'];

/** @param {Page} page */
export const webhooks = page => [
  titled('Webhooks', action(page, 'New webhook', () => newWebhook(page.ledger.name), 'button.primary')),
  later(read(page.ledger.name).then(all => all.length === 0
    ? h('p.quiet', 'There are no webhooks. A webhook posts the ledger’s events to your URL.')
    : [all.map(one => webhook(page, one)), downloadingItems('webhooks', ['id', 'url', 'prefix', 'kinds', 'status', 'problem'], all)])),
];

/** @type {(ledger: string) => Promise<Api.Webhook[]>} */
const read = async ledger => (await ask(path(ledger, 'webhooks'))).webhooks;

/**
 * @param {Page} page
 * @param {Api.Webhook} shown
 */
function webhook(page, shown) {
  const { id, status, failingSince, problem, failed } = shown;
  const address = path(page.ledger.name, 'webhooks', id);
  return h('section.card', { 'aria-label': id },
    h('div.heading', h('h2', id), h('div.actions',
      status !== 'active' && action(page, 'Resume', () => request(`Resume ${id}`,
        { method: 'POST', address: `${address}/replay`, body: {} }, 'Delivery resumes where it stopped.', status, 'active')),
      action(page, 'Delete', () => request(`Delete ${id}`, { method: 'DELETE', address, doneIf: 404 },
        'The webhook receives no more events, not even queued ones.', status, 'deleted')))),
    h('dl.facts', fact('Status', h(status === 'active' ? 'span.good' : 'span.bad', status)), settings(shown),
      failingSince && fact('Failing since', time(failingSince)), problem && fact('Reason', problem)),
    failed > 0 && later(ask(`${address}/failed`, page.signal).then(answer => failures(page, `${address}/failed`, answer.events))));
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

/** @type {(ledger: string) => Action} */
const newWebhook = ledger => ({
  title: 'New webhook',
  fields: [
    field('Name (lowercase letters, digits and hyphens)', { name: 'id', required: true, pattern: '[a-z0-9\\-]+', autocapitalize: 'none' }),
    field('URL (permanent, so no password or token)', { name: 'url', type: 'url', required: true, placeholder: 'https://' }),
    field('Only accounts that begin with', { name: 'prefix', autocapitalize: 'none' }),
    h('fieldset.options', h('legend', 'Only these events'), KINDS.map(kind => checkbox(kind, 'kinds', kind))),
    h('fieldset.options', h('legend', 'Include in events'), ['receipts', 'balances'].map(name => checkbox(name, name))),
  ],
  async review(values) {
    const { id, url, prefix = '' } = Object.fromEntries(values);
    if ((await read(ledger)).some(one => one.id === id)) {
      throw new Error(`Webhook ‘${id}’ already exists. Choose another name.`);
    }

    const body = { url, prefix, kinds: values.getAll('kinds'), receipts: values.has('receipts'), balances: values.has('balances') };
    return {
      label: `Create the webhook ${id}`, hasSecret: true, writes: [{ method: 'PUT', address: path(ledger, 'webhooks', id), body }],
      shown: h('dl.facts', settings(body)),
    };
  },
});
