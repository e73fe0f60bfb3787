import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { text } from 'node:stream/consumers';
import { listen, lose } from '../proxy.js';
import { payment } from '../session.js';

export default [{
  name: 'a delivery with two signatures, and forged ones',
  async run({ gives, fails, send }) {
    let deliver;
    const delivered = new Promise(resolve => deliver = resolve);
    const receiver = await listen(async (request, response) => {
      deliver({ headers: request.headers, body: await text(request) });
      response.end();
    });
    const { secret } = await send('PUT', '/webhooks/shop', { url: receiver.url });
    await send('POST', '/transactions', { ...payment('a'), reference: 'é😀' });
    const { headers, body } = await delivered;
    await send('DELETE', '/webhooks/shop');
    receiver.close();

    function signedIn(seconds) {
      const time = Math.round(Date.now() / 1000) + seconds;
      const signature = createHmac('sha256', Buffer.from(secret.slice(6), 'base64')).update(`x.${time}.${body}`).digest('base64');
      return { 'Webhook-Id': 'x', 'Webhook-Timestamp': String(time), 'WEBHOOK-SIGNATURE': `v2,é v1,${signature}` };
    }

    // One for each of the service's signing keys. Only one fits the secret, so both orders are tried.
    const signatures = headers['webhook-signature'].split(' ');
    const reversed = { ...headers, 'webhook-signature': signatures.toReversed().join(' ') };
    assert.equal(signatures.length, 2);
    for (const [sent, secrets] of [[reversed, [secret]], [headers, ['whsec_AAAA', secret]], [signedIn(-100), [secret]]]) {
      await gives(['verifyWebhook', body, sent, secrets], { data: { transaction: { ...payment('a'), reference: 'é😀' } } });
    }

    for (const sent of [{}, signedIn(-400), signedIn(400), { ...headers, 'webhook-id': 'y' }, { ...headers, 'webhook-signature': 'v1,' }]) {
      await fails(['verifyWebhook', body, sent, [secret]], 'invalid-webhook');
    }

    await fails(['verifyWebhook', `${body} `, headers, [secret]], 'invalid-webhook');
    await fails(['verifyWebhook', body, headers, ['whsec_AAAA']], 'invalid-webhook');
    await fails(['verifyWebhook', body, headers, ['whsec_']], 'argument');
    await fails(['verifyWebhook', body, headers, []], 'argument');
  },
}, {
  name: 'webhooks, and a secret that is lost',
  notDotNet: 'it returns the webhook without its secret',
  async run({ gives, fails, proxy }) {
    // No event fits, so nothing is delivered.
    const webhook = { url: `${proxy.servers[2]}/hook`, prefix: 'none:', kinds: ['posted'], crosses: '0' };
    assert.match((await gives(['webhooks.create', 'a', webhook], { ...webhook, isNew: true })).secret, /^whsec_/);
    await gives(['webhooks.create', 'a', webhook], { isNew: false, secret: null });
    await fails(['webhooks.create', 'b', webhook], 'secret-lost', [lose]);
    assert.match((await gives(['webhooks.newSecret', 'b'], {}, [lose])).secret, /^whsec_/);
    await gives(['webhooks.changeUrl', 'b', `${webhook.url}/new`]);
    await gives(['webhooks.get', 'b'], { url: `${webhook.url}/new` });
    await gives(['webhooks.replay', 'b'], { status: 'active' });
    await gives(['webhooks.replay', 'b', 'start'], { status: 'active' });
    await gives(['webhooks.failed', 'b'], []);
    await gives(['webhooks.retry', 'b'], []);
    await fails(['webhooks.retry', 'b', '0.1'], { code: 'event-not-found' });
    await fails(['webhooks.forget', 'b', '0.1'], { code: 'event-not-found' });
    await gives(['webhooks.delete', 'a'], { id: 'a' });
    await gives(['webhooks.list'], [{ id: 'b' }]);
  },
}];
