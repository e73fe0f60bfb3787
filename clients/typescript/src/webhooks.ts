import { SecretLost } from './errors.js';
import type * as api from './models.js';
import type { Route, Written } from './route.js';
import { decode } from './wire.js';

export class Webhooks {
  constructor(private readonly route: Route) {}

  /** Creates a webhook for future events. Only a new one has its `secret`. Throws `SecretLost` if that answer was lost. */
  async create(id: string, webhook: api.WebhookRequest): Promise<Written<api.Webhook>> {
    const { status, text, followsUnknown } = await this.route.at(id).send('PUT', webhook);
    if (followsUnknown && status !== 201) {
      throw new SecretLost(`The webhook '${id}' exists, but an answer that may have had its secret was lost. Make a new secret.`);
    }

    return { ...decode('Webhook', text), isNew: status === 201 };
  }

  /** A webhook, with its status. */
  async get(id: string): Promise<api.Webhook> {
    return this.route.at(id).get('Webhook');
  }

  /** All webhooks of the ledger. */
  async list(): Promise<api.Webhook[]> {
    return (await this.route.get('WebhookList')).webhooks;
  }

  /** Changes the address. Waiting events go there at once. */
  async changeUrl(id: string, url: string): Promise<api.Webhook> {
    return this.route.at(id).change('PATCH', 'Webhook', { url });
  }

  /** Makes a new `secret`. The old one signs too for a day. */
  async newSecret(id: string): Promise<api.Webhook> {
    return this.route.at(id, 'secret').change('POST', 'Webhook');
  }

  /** Deletes a webhook, and returns it as it was. */
  async delete(id: string): Promise<api.Webhook> {
    return this.route.at(id).change('DELETE', 'Webhook');
  }

  /** Resumes a webhook where it stopped, after a cursor, or from `start`. */
  async replay(id: string, after?: string): Promise<api.Webhook> {
    return this.route.at(id, 'replay').change('POST', 'Webhook', { after });
  }

  /** The events that the receiver has refused while it took others. */
  async failed(id: string): Promise<api.FailedEvent[]> {
    return (await this.route.at(id, 'failed').get('FailedEvents')).events;
  }

  /** Sends one failed event again, or all. */
  async retry(id: string, event?: string): Promise<api.FailedEvent[]> {
    return (await this.route.at(id, 'failed', ...event === undefined ? [] : [event], 'retry').change('POST', 'FailedEvents')).events;
  }

  /** Takes a failed event off the list. */
  async forget(id: string, event: string): Promise<void> {
    await this.route.at(id, 'failed', event).change('DELETE', 'FailedEvents');
  }
}
