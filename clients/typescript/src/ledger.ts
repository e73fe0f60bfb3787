import { Accounts } from './accounts.js';
import { submitBatch } from './batch.js';
import { ProtocolError } from './errors.js';
import { Grants } from './grants.js';
import type * as api from './models.js';
import { MAX_PAGE, Route, type Written } from './route.js';
import { Transactions } from './transactions.js';
import { type Options, Transport } from './transport.js';
import { Webhooks } from './webhooks.js';
import { plain } from './wire.js';

/** A client of one service. Make one, and share it. */
export class Synod {
  readonly #ledgers: Route;

  constructor(options: Options) {
    this.#ledgers = new Route(new Transport(options), '/v1/ledgers');
  }

  /** The calls of a ledger. This sends nothing. */
  ledger(name: string): Ledger {
    return new Ledger(this.#ledgers.at(name));
  }

  /** All ledgers. */
  async ledgers(): Promise<api.LedgerSummary[]> {
    return (await this.#ledgers.get('LedgerList')).ledgers;
  }

  /** Ledgers by name, page after page. */
  findLedgers(filter: api.LedgerFilter = {}): AsyncGenerator<api.LedgerSummary, void> {
    return this.#ledgers.list('LedgerList', filter, page => page.ledgers);
  }
}

export class Ledger {
  readonly accounts: Accounts;
  readonly grants: Grants;
  readonly transactions: Transactions;
  readonly webhooks: Webhooks;

  constructor(private readonly route: Route) {
    this.accounts = new Accounts(route);
    this.grants = new Grants(route.at('grants'));
    this.transactions = new Transactions(route);
    this.webhooks = new Webhooks(route.at('webhooks'));
  }

  /** The same ledger, whose calls throw the signal's reason once it is aborted. An aborted write may still happen. */
  withSignal(signal: AbortSignal): Ledger {
    return new Ledger(new Route(this.route.transport, this.route.path, signal));
  }

  /** Creates the ledger. A repeat is harmless. */
  async create(ledger: api.LedgerRequest = {}): Promise<Written<api.LedgerSummary>> {
    return this.route.create('PUT', 'LedgerSummary', ledger);
  }

  /** The ledger, with the newest block of each shard. */
  async details(): Promise<api.LedgerDetails> {
    return this.route.get('LedgerDetails');
  }

  /** Closes the books for the time before a date, for good. */
  async closeBooks(before: api.When): Promise<api.LedgerDetails> {
    return this.route.at('closed').change('PUT', 'LedgerDetails', { before });
  }

  /** The file of keys that verifies the ledger's receipts. Fetch it once and keep it: keys that come with a receipt prove nothing. */
  async keys(): Promise<string> {
    return this.route.at('key', 'history').text();
  }

  /** The signed changes of the keys. They need no trust: append them to the keys that you kept. */
  async keyChanges(): Promise<string> {
    const changes = await this.route.at('key', 'changes').text();

    // A key outside a signed note would be trusted by a verifier.
    if (!/^(?:[^+\s]+\nnext key after \d+\n\S+\n\n(?:— [^+\s]+ [A-Za-z0-9+/=]+\n)+|\n)*$/.test(changes)) {
      throw new ProtocolError('The answer has something else than signed changes of keys.');
    }

    return changes;
  }

  /** The chart of accounts. */
  async chart(): Promise<api.Chart> {
    return this.route.at('chart').get('Chart');
  }

  /** Replaces the chart of accounts. */
  async setChart(chart: api.ChartRequest): Promise<api.Chart> {
    return this.route.at('chart').change('PUT', 'Chart', chart);
  }

  /**
   * Opens, submits, posts, voids and reverses in one request, with a result for each item.
   * @throws {ItemsFailed} Some independent items failed. An atomic batch is `Refused` as a whole, with `problem.item`.
   */
  async batch(batch: api.BatchRequest): Promise<api.ItemResult[]> {
    return submitBatch(this.route, { ...batch, items: [...batch.items] });
  }

  /** Sums of accounts, by asset and group. */
  async balances(filter: api.BalanceFilter = {}): Promise<api.Balance[]> {
    return (await this.route.at('balances').get('BalanceList', filter)).balances;
  }

  /** Two lines for each posted transfer, oldest first. */
  journal(filter: api.JournalFilter = {}): AsyncGenerator<api.JournalLine, void> {
    return this.route.at('journal').list('JournalPage', filter, page => page.lines);
  }

  /**
   * Events, without an end. Store the `cursor` of the last one that you handled, and start `after` it: none is lost or repeated.
   * Once the service has responded, the loop outlasts any outage.
   */
  async *events(filter: api.EventFilter = {}): AsyncGenerator<api.LedgerEvent, void> {
    const [route, query] = [this.route.at('events'), { limit: MAX_PAGE, ...plain('filter', filter) }];
    const { attemptMs, totalMs } = route.transport.policy;
    const wait = Math.max(1, Math.floor(Math.min(16_000, attemptMs, totalMs) / 2_000));

    // The first request does not wait: its repeat would move `now`, and skip events. It may fail, so that a wrong address shows.
    let page = await route.get('EventPage', { ...query, wait: 0 });
    for (;;) {
      yield* page.events;
      page = await route.getThroughOutage('EventPage', { ...query, after: page.next, wait });
    }
  }
}
