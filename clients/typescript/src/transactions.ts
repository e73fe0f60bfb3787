import { submitBatch } from './batch.js';
import type * as api from './models.js';
import { unlessReleased } from './released.js';
import type { Route, Written } from './route.js';

export class Transactions {
  private readonly route: Route;

  constructor(private readonly ledger: Route) {
    this.route = ledger.at('transactions');
  }

  /** Submits a transaction. Its id makes it happen once, however often it is repeated. */
  async submit(transaction: api.TransactionRequest): Promise<Written<api.Transaction>> {
    return unlessReleased(await this.route.create('POST', 'Transaction', transaction));
  }

  /** Reserves amounts, for `timeout` seconds or until `postAt`. A repeat is `Refused` if the amounts were released since. */
  async reserve(reservation: api.TransactionRequest & api.Pending): Promise<Written<api.Transaction>> {
    const { timeout, postAt, pending, ...transaction } = reservation;
    if (pending && (timeout ?? postAt) !== undefined) {
      throw new RangeError('A reservation has its terms either in the field pending or beside it.');
    }

    const terms = { ...'timeout' in reservation && { timeout }, ...'postAt' in reservation && { postAt } };
    return this.submit({ ...transaction, pending: pending ?? terms });
  }

  /** Submits up to 8,192 independent transactions. Throws `ItemsFailed` unless all succeed. */
  async submitMany(transactions: readonly api.TransactionRequest[]): Promise<api.ItemResult[]> {
    return submitBatch(this.ledger, { items: [...transactions].map(submit => ({ submit })) });
  }

  /** Posts a reservation or a part of it. The rest is released, unless the part has an `id` of its own. */
  async post(reservation: string, part: api.PostRequest = {}): Promise<Written<api.Transaction>> {
    return this.route.at(reservation, 'post').create('POST', 'Transaction', part);
  }

  /** Releases a reservation. */
  async void(reservation: string): Promise<Written<api.Transaction>> {
    return this.route.at(reservation, 'void').create('POST', 'Transaction');
  }

  /**
   * Ends a reservation at its real price, which may be higher, and also after its timeout. Returns the transaction that has ended it.
   * A repeat with the same price is harmless.
   */
  async settle(reservation: string, settlement: api.SettleRequest): Promise<Written<api.Transaction>> {
    return this.route.at(reservation, 'settle').create('POST', 'Transaction', settlement);
  }

  /**
   * Changes what an order has charged, by moving only the difference. Returns a result for each new transaction.
   * Without a `revision` it could undo a later correction, so it is not sent again after an attempt that may have happened.
   */
  async correct(order: string, correction: api.CorrectRequest): Promise<api.ItemResult[]> {
    const route = this.route.at(order, 'correct');
    const isRepeatable = correction.preview || typeof correction.revision === 'number';
    const response = isRepeatable ? route.change('POST', 'Results', correction) : route.changeAtMostOnce('POST', 'Results', correction);
    return (await response).results;
  }

  /** Refunds a posted transaction or a part of it, and returns the refund. */
  async reverse(original: string, refund: api.ReverseRequest): Promise<Written<api.Transaction>> {
    return unlessReleased(await this.route.at(original, 'reverse').create('POST', 'Transaction', refund));
  }

  /** A transaction as it is now. */
  async get(id: string, query: api.TransactionQuery = {}): Promise<api.Transaction> {
    return this.route.at(id).get('Transaction', query);
  }

  /** Transactions, newest first. */
  list(filter: api.TransactionFilter = {}): AsyncGenerator<api.Transaction, void> {
    return this.route.list('TransactionPage', filter, page => page.transactions);
  }

  /** Sets pairs of the metadata, and removes those that are null. Without a `revision`, the client sends the newest one. */
  async mark(id: string, change: api.MetadataChangeRequest): Promise<api.Transaction> {
    return (change.revision ?? null) === null
      ? this.route.at(id).changeNewest('Transaction', change, 'metadata-changed')
      : this.route.at(id).change('PATCH', 'Transaction', change);
  }

  /** All versions of the metadata, oldest first. */
  async metadataVersions(id: string): Promise<api.MetadataVersion[]> {
    return (await this.route.at(id, 'metadata').get('MetadataVersions')).versions;
  }

  /** Erases all versions of the metadata, for good. */
  async eraseMetadata(id: string): Promise<api.Erasure> {
    return this.route.at(id, 'metadata').change('DELETE', 'Erasure');
  }

  /** The caller who submitted the transaction. */
  async author(id: string): Promise<api.Author> {
    return this.route.at(id, 'author').get('Author');
  }

  /** A file for `verifyReceipt`. */
  async receipt(id: string, query: api.ReceiptQuery = {}): Promise<string> {
    return this.route.at(id, 'receipt').text(query);
  }
}
