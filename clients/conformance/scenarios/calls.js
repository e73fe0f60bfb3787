// The everyday calls, and the values that break careless clients.

import { cut, lose, pass, problem, rewrite } from '../proxy.js';
import { payment } from '../session.js';

const MAX = String(2n ** 128n - 1n);
const refused = code => ({ error: 'refused', code });
const withIds = (...ids) => ids.map(id => ({ id }));

export default [{
  name: 'a payment, its repeat, and refusals',
  async run({ gives, fails, moved, connect }) {
    await gives(['transactions.submit', payment('a', '2500')], { ...payment('a', '2500'), isNew: true, status: 'posted' });
    await gives(['transactions.submit', payment('a', '2500')], { isNew: false });
    await fails(['transactions.submit', payment('a', '2501')], refused('transaction-conflict'));
    await fails(['transactions.submit', payment('b', '1', 'sales')], refused('insufficient-funds'));
    await fails(['transactions.submit', payment('b', '0')], { error: 'refused', problem: { errors: [{ path: '$.transfers[0].amount' }] } });
    await gives(['accounts.get', 'bank'], { balance: '2500', overdraft: 'unlimited', held: { debits: '0' } });
    await connect({ apiKey: 'synod_wrong' });
    await fails(['transactions.submit', payment('c')], refused('unauthorized'));
    await moved('a');
  },
}, {
  name: 'reserve, post, void and refund',
  async run({ gives, fails }) {
    const reserve = id => ['transactions.reserve', { ...payment(id, '300', 'ada', 'sales'), timeout: 600 }];
    await gives(['transactions.submit', payment('a', '1000')]);
    await gives(reserve('job'), { status: 'pending', isNew: true });
    await gives(['accounts.get', 'ada'], { balance: '1000', available: '700' });
    await fails(['transactions.post', 'job', { amounts: [] }], 'refused');
    await gives(['transactions.post', 'job', { amounts: ['250'] }], { resolution: { transfers: [{ amount: '250' }] } });
    await gives(['transactions.reverse', 'job', { id: 'back', amounts: ['50'] }], { id: 'back', reverses: 'job' });
    await gives(reserve('other'));
    await gives(['transactions.void', 'other'], { status: 'voided' });
    await fails(reserve('other'), { error: 'refused', code: 'already-voided' });
    await gives(reserve('job'), { status: 'posted', isNew: false });
    await gives(['accounts.get', 'ada'], { available: '800' });
    await gives(['transactions.list', { reversed: false }], withIds('other', 'back', 'a'));
  },
}, {
  name: 'an amount of 2^128 - 1',
  async run({ gives, fails }) {
    await gives(['accounts.open', { id: 'world', asset: 'EUR/2', overdraft: MAX }], { overdraft: MAX, isNew: true });
    await gives(['transactions.submit', payment('all', MAX, 'world')], payment('all', MAX, 'world'));
    await gives(['accounts.get', 'world'], { balance: `-${MAX}`, debitsPosted: MAX });
    await fails(['transactions.submit', payment('more')], refused('overflow'));
  },
}, {
  name: 'ids with slashes and dots, and any text in a query',
  async run({ gives, fails }) {
    const text = 'a b+c&limit=1#%2F?é😀"';
    await gives(['accounts.openMany', [{ id: 'ada/entries', asset: 'EUR/2' }]], [{ status: 201 }]);
    await gives(['accounts.get', 'ada/entries'], { id: 'ada/entries' });
    await gives(['transactions.submit', payment('plain')]);
    await gives(['transactions.submit', { ...payment('a/../b'), reference: text, metadata: { [text]: text, snake_Key: '' } }]);
    await gives(['transactions.get', 'a/../b'], { reference: text, metadata: { [text]: text, snake_Key: '' } });
    await gives(['transactions.list', { reference: text }], withIds('a/../b'));
    await gives(['transactions.list', { metadata: { [text]: text } }], withIds('a/../b'));
    await fails(['transactions.list', { id: [] }], 'refused');
    await fails(['accounts.get', '..'], 'argument');
  },
}, {
  name: 'a time with an offset and nanoseconds',
  async run({ gives }) {
    const dated = { ...payment('a'), effectiveAt: '2026-02-01T01:00:00.123456789+05:30' };
    await gives(['transactions.submit', dated], { effectiveAt: '2026-01-31T19:30:00.123456Z' });
  },
}, {
  name: 'independent, atomic and previewed batches',
  async run({ gives, fails, moved }) {
    const items = [{ submit: payment('a', '5') }, { submit: payment('b', '6', 'ada', 'sales') }];
    await gives(['batch', { items: items.slice(0, 1), preview: true }], [{ transfers: [{ amount: '5' }] }]);
    await fails(['batch', { items, atomic: true }], { ...refused('insufficient-funds'), problem: { item: 1 } });
    await moved();
    await fails(['batch', { items }], { error: 'items-failed', results: [{ status: 201 }, { id: 'b', status: 422 }] });
    await gives(['transactions.reserve', { ...payment('c', '9'), timeout: 600 }]);
    await gives(['transactions.reserve', { ...payment('d'), timeout: 600 }]);
    const each = [
      { open: { id: 'bob', asset: 'EUR/2' } }, { post: { transaction: 'c', amounts: ['7'] } }, { void: { transaction: 'd' } },
      { reverse: { transaction: 'a', id: 'e', amounts: ['2'] } },
    ];
    await gives(['batch', { items: each, atomic: true }], each.map(() => ({ status: 201 })));
    await gives(['accounts.get', 'ada'], { balance: '10' });
    await gives(['transactions.submitMany', []], []);
  },
}, {
  name: 'a list goes on past an empty page',
  async run({ gives, fails }) {
    const empty = ({ request }) => ({ text: JSON.stringify({ accounts: [], next: request.url.searchParams.get('cursor') }) });
    await gives(['accounts.list', { limit: 1 }], withIds('ada', 'bank', 'sales'), [pass, empty, lose]);
    await fails(['accounts.list', { limit: 1 }], 'unavailable', [pass, problem(503)]);
  },
}, {
  name: 'events come once although the feed is cut',
  async run({ gives, send }) {
    const { next } = await send('GET', '/events');
    const paying = (id, fault) => exchange => send('POST', '/transactions', payment(id)).then(() => fault(exchange));
    const events = ['a', 'b', 'c'].map(id => ({ type: 'synod.posted', data: { transaction: payment(id) } }));
    const [first] = await gives(['events', 3, { after: next }], events, [paying('a', cut), pass, paying('b', lose), paying('c', pass)]);
    await gives(['events', 2, { after: first.cursor }], events.slice(1));
  },
}, {
  name: 'events outlast an outage, but not a refusal or a service that never responded',
  async run({ connect, gives, fails, send }) {
    const paying = exchange => send('POST', '/transactions', payment('during')).then(() => lose(exchange));
    await connect({ attempts: 2 });
    await gives(['events', 1, { after: 'now' }], [{ subject: 'during' }], [pass, paying, problem(503, { code: 'stopped' }), pass]);
    await fails(['events', 1, { after: 'now' }], 'refused', [pass, problem(401)]);
    await fails(['events', 1, { after: 'now' }], { code: 'internal-error' }, [pass, problem(500)]);
    await fails(['events', 1, { after: 'now' }], 'unavailable', [problem(504), problem(504)]);
  },
}, {
  name: 'unknown fields and problems',
  async run({ gives, fails }) {
    await gives(['accounts.get', 'ada'], { balance: '0' }, [rewrite(text => text.replace(/"(balance|debits)":/g, '"novel":[{}],$&'))]);
    await fails(['transactions.submit', payment('a')], refused('novel'), [problem(422, { code: 'novel' })]);
  },
}, {
  name: 'unknown types of events',
  notDotNet: 'its EventType is an enum',
  async run({ gives }) {
    await gives(['events', 1, {}], [{ type: 'synod.novel' }], [rewrite(text => text.replace('account-opened', 'novel'))]);
  },
}];
