import { submitBatch } from './batch.js';
import type * as api from './models.js';
import type { Route, Written } from './route.js';
import { plain } from './wire.js';

export class Accounts {
  private readonly route: Route;

  constructor(private readonly ledger: Route) {
    this.route = ledger.at('accounts');
  }

  /** Opens an account. A repeat is harmless. */
  async open(account: api.AccountRequest): Promise<Written<api.Account>> {
    return this.route.create('POST', 'Account', account);
  }

  /** Opens up to 8,192 accounts independently. Throws `ItemsFailed` unless all succeed. */
  async openMany(accounts: readonly api.AccountRequest[]): Promise<api.ItemResult[]> {
    return submitBatch(this.ledger, { items: [...accounts].map(open => ({ open })) });
  }

  /** An account, now or `at` a block or a time. */
  async get(id: string, query: api.AccountQuery = {}): Promise<api.Account> {
    return this.route.at(id).get('Account', query);
  }

  /** 1 to 100 accounts, as of one moment. */
  async getMany(ids: readonly string[], query: api.AccountSetQuery = {}): Promise<api.AccountSet> {
    return this.route.get('AccountSet', { ...plain('query', query), id: ids });
  }

  /** Accounts in the order of their ids. */
  list(filter: api.AccountFilter = {}): AsyncGenerator<api.AccountSummary, void> {
    return this.route.list('AccountPage', filter, page => page.accounts);
  }

  /**
   * Replaces the overdraft, the status, the metadata or the debit limits. `debitLimits: []` removes the limits.
   * `thisPeriod` gives a limit an extra amount, or resets its use. Without a `revision`, the client reads and sends the newest one, so that
   * its retries undo no later change.
   */
  async change(id: string, change: api.AccountChangeRequest): Promise<api.Account> {
    const { revision, thisPeriod } = plain('change', change);
    return (revision ?? thisPeriod ?? null) === null
      ? this.route.at(id).changeNewest('Account', change, 'account-changed')
      : this.route.at(id).change('PATCH', 'Account', change);
  }

  /** All lines of the account's statement, newest first by default. */
  entries(id: string, filter: api.EntryFilter = {}): AsyncGenerator<api.StatementLine, void> {
    return this.route.at(id, 'entries').list('StatementPage', filter, page => page.entries);
  }

  /** One page of these lines, with the opening and closing balance if the filter has a period. */
  async statement(id: string, filter: api.EntryFilter = {}): Promise<api.StatementPage> {
    return this.route.at(id, 'entries').get('StatementPage', filter);
  }

  /** The balance by day or month, newest first. */
  history(id: string, filter: api.HistoryFilter = {}): AsyncGenerator<api.HistoryStep, void> {
    return this.route.at(id, 'history').list('HistoryPage', filter, page => page.balances);
  }

  /** Erases all versions of the account's metadata, for good. */
  async eraseMetadata(id: string): Promise<api.Erasure> {
    return this.route.at(id, 'metadata').change('DELETE', 'Erasure');
  }

  /** The receipt of the account's opening, which proves its asset. */
  async receipt(id: string, query: api.ProofQuery = {}): Promise<string> {
    return this.route.at(id, 'receipt').text(query);
  }

  /** A receipt of the current balance. */
  async proveBalance(id: string, query: api.ProofQuery = {}): Promise<string> {
    return this.route.at(id, 'proof').text(query);
  }

  /** A receipt of the balance at the end of a closed month, such as `2026-01`. */
  async proveClosedBalance(id: string, month: string, query: api.ProofQuery = {}): Promise<string> {
    return (await this.route.at(id, 'proof', month).with(query).send('PUT')).text;
  }

  /** A file for `verifyStatement`. `from` is the index of the entry with which the last statement ended. */
  async proveStatement(id: string, from?: bigint | number, query: api.ProofQuery = {}): Promise<string> {
    return this.route.at(id, 'statement').text({ ...plain('query', query), from });
  }

  /**
   * The files for `verifyStatementFiles`, whatever their number: of a closed `period`, or in recorded order between the stated balances
   * `from` and `to`.
   */
  statementFiles(
    id: string, query: api.StatementFileQuery & { from?: bigint | number; to?: bigint | number } = {},
  ): AsyncGenerator<string, void> {
    return this.route.at(id, 'statement', 'files').files(query);
  }
}
