import { Refused, Unavailable } from './errors.js';
import { within } from './retry.js';
import type { Answers } from './shapes.js';
import type { Answer, Transport } from './transport.js';
import { decode, encode, plain, queryOf, segmentOf } from './wire.js';

/**
 * The answer to a write. `isNew` is false for a repeat. A first call can be a repeat too, since the client and the service resend it after
 * a lost answer. So do not tie side effects to `isNew`.
 */
export type Written<T> = T & { isNew: boolean };

type Paged = { [Name in keyof Answers]: Required<Answers[Name]> extends { next: string | null } ? Name : never }[keyof Answers];

export const MAX_PAGE = 1_000;

/** A path of the API, and the kinds of requests to it. */
export class Route {
  constructor(readonly transport: Transport, readonly path: string, readonly signal?: AbortSignal) {}

  at(...segments: string[]): Route {
    return new Route(this.transport, this.path + segments.map(segmentOf).join(''), this.signal);
  }

  with(query: object): Route {
    return new Route(this.transport, this.path + queryOf(query), this.signal);
  }

  send(method: string, body?: object, isWrite = true): Promise<Answer> {
    return this.transport.send({ method, path: this.path, body: body && encode(body), isWrite, signal: this.signal });
  }

  async text(query: object = {}): Promise<string> {
    return (await this.with(query).send('GET', undefined, false)).text;
  }

  /** A series of texts, each of which names the next in the header `Link`. */
  async *files(query: object): AsyncGenerator<string, void> {
    let route: Route | undefined = this.with(query);
    while (route) {
      const answer: Answer = await route.send('GET', undefined, false);
      yield answer.text;
      const next = /<(\?[^>]*)>; rel="next"/.exec(answer.link ?? '')?.[1];
      route = next === undefined ? undefined : new Route(this.transport, this.path + next, this.signal);
    }
  }

  async get<Name extends keyof Answers>(name: Name, query?: object): Promise<Answers[Name]> {
    return decode(name, await this.text(query));
  }

  /** Repeats a read through an outage of any length. The retry policy ends only each round of attempts. */
  async getThroughOutage<Name extends keyof Answers>(name: Name, query: object): Promise<Answers[Name]> {
    for (;;) {
      try {
        return await this.get(name, query);
      } catch (error) {
        if (!(error instanceof Unavailable) || error.code === 'internal-error') {
          throw error;
        }
      }

      await within(new Promise(() => {}), this.transport.policy.maxDelayMs, this.signal);
    }
  }

  async change<Name extends keyof Answers>(method: string, name: Name, body?: object): Promise<Answers[Name]> {
    return decode(name, (await this.send(method, body)).text);
  }

  /** Sends a change that could undo a later one, and so is not sent again after an attempt that may have happened. */
  async changeAtMostOnce<Name extends keyof Answers>(method: string, name: Name, body: object): Promise<Answers[Name]> {
    const call = { method, path: this.path, body: encode(body), isWrite: true, isAtMostOnce: true, signal: this.signal };
    return decode(name, (await this.transport.send(call)).text);
  }

  /**
   * Reads the revision, and sends a change with it. If another change comes first, it begins again, unless one of its own attempts may have
   * been applied: it would then undo the other change.
   */
  async changeNewest<Name extends 'Account' | 'Transaction'>(name: Name, body: object, stale: string): Promise<Answers[Name]> {
    const fields = plain('change', body);
    for (;;) {
      const { revision } = await this.get(name);
      try {
        return await this.change('PATCH', name, { ...fields, revision });
      } catch (error) {
        if (!(error instanceof Refused) || error.code !== stale || error.followsUnknown) {
          throw error;
        }
      }
    }
  }

  async create<Name extends keyof Answers>(method: string, name: Name, body?: object): Promise<Written<Answers[Name]>> {
    const { status, text } = await this.send(method, body);
    return Object.assign(decode(name, text), { isNew: status === 201 });
  }

  /** A page may be empty and still have a next one. */
  async *list<Name extends Paged, T>(name: Name, query: object, itemsOf: (page: Answers[Name]) => T[]): AsyncGenerator<T, void> {
    const first = { limit: MAX_PAGE, ...plain('filter', query) };
    let page = await this.get(name, first);
    yield* itemsOf(page);
    while (page.next) {
      page = await this.get(name, { ...first, cursor: page.next });
      yield* itemsOf(page);
    }
  }
}
