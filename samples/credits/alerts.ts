// The low-balance alert: a webhook, and its receiver.

import type { IncomingMessage, RequestListener } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { InvalidWebhook, type Ledger, verifyWebhook } from 'synod-client';
import { WALLETS } from './credits.js';

const LOW = 200n;
const MAX_BODY = 1 << 20;

/** Returns the webhook's secret. The ledger shows a secret once, so a webhook that exists gets a new one. */
export async function subscribe(books: Ledger, id: string, url: string): Promise<string> {
  const webhook = await books.webhooks.create(id, { url, prefix: WALLETS, crosses: LOW });
  return webhook.secret ?? (await books.webhooks.newSecret(id)).secret as string;
}

/** Calls `warn` when a wallet falls below the limit. After any answer but 2xx, the ledger sends the event again. */
export function receiver(secret: string, warn: (customer: string, balance: bigint) => void): RequestListener {
  // An event may come twice. An application keeps these keys in its database, apart for each webhook.
  const handled = new Set<string>();

  async function receive(request: IncomingMessage): Promise<number> {
    if (Number(request.headers['content-length'] ?? Infinity) > MAX_BODY) {
      return 413;
    }

    const event = await verifyWebhook(await buffer(request), request.headers, secret);
    // Ids repeat across ledgers.
    const key = `${event.source}#${event.id}`;
    for (const { account, before, balance } of handled.has(key) ? [] : event.data.balances ?? []) {
      // The way back above the limit is an event too.
      if (account.startsWith(WALLETS) && before >= LOW && balance < LOW) {
        warn(account.slice(WALLETS.length), balance);
      }
    }

    handled.add(key);
    return 204;
  }

  return async (request, response) => {
    try {
      response.writeHead(await receive(request)).end();
    } catch (error) {
      console.error(error);
      response.writeHead(error instanceof InvalidWebhook ? 400 : 500).end();
    }
  };
}
