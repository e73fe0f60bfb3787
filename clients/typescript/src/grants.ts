import type * as api from './models.js';
import type { Route } from './route.js';

/** Credits that expire. A transfer with `expiresAt` gives one. */
export class Grants {
  constructor(private readonly route: Route) {}

  /** The grants that have an amount left, by expiry and then by account. */
  list(filter: api.GrantFilter = {}): AsyncGenerator<api.GrantSummary, void> {
    return this.route.list('GrantPage', filter, page => page.grants);
  }

  /**
   * Moves the expiry of the unexpired grants that a transaction gave. `'now'` ends them permanently, and is safe to repeat. Of other
   * changes the last one wins, so read the expiry after an `OutcomeUnknown`.
   */
  async change(transaction: string, change: api.GrantExpiryRequest): Promise<api.GrantExpiry> {
    const route = this.route.at(transaction);
    return change.expiresAt === 'now'
      ? route.change('PATCH', 'GrantExpiry', change)
      : route.changeAtMostOnce('PATCH', 'GrantExpiry', change);
  }
}
