const MAX_LEDGERS = 10_000;

// A client that makes only a few requests would gain less than a search costs.
const MISSES_PER_SEARCH = 16;

// An address is not asked for so long after it was asked, or has failed.
const PAUSE_MS = 30_000;

/** The headers Synod-Silo and Synod-Leader of a response. */
export interface Aliases { silo?: string | null; leader?: string | null }

/** The ledger of a request; empty if it has none. */
export const ledgerOf = (path: string) => /^\/v1\/ledgers\/([^/?]+)/.exec(path)?.[1] ?? '';

/** Which configured address leads which ledger (docs/reference/api/README.md, "Finding the leader"). */
export class Leaders {
  private readonly leaders = new Map<string, string>();
  private readonly aliases = new Map<string, Aliases['silo']>();
  private readonly pausedUntil = new Map<string, number>();
  private readonly asked = new Set<string>();
  private misses = 0;

  constructor(private readonly servers: readonly string[]) {}

  find(ledger: string): string | undefined {
    const leader = this.leaders.get(ledger);
    return leader ? this.servers.find(server => this.aliases.get(server) === leader) : undefined;
  }

  /** Learns from a response about a ledger, and returns the addresses to ask for their aliases now. */
  learn(server: string, ledger: string, { silo, leader }: Aliases): string[] {
    // The address is a load balancer's, or another process has taken it.
    const alias = this.aliases.get(server);
    if (alias && alias !== silo) {
      this.forget(server);
    }

    if (!leader) {
      return [];
    }

    if (this.leaders.size === MAX_LEDGERS && !this.leaders.has(ledger)) {
      this.leaders.clear();
    }

    this.leaders.set(ledger, leader);
    const isMiss = leader !== silo && !this.find(ledger);
    return isMiss && ++this.misses % MISSES_PER_SEARCH === 0 ? this.beginSearch() : [];
  }

  /** Notes the alias that an address has given, unless the address has failed since it was asked. */
  identify(server: string, alias: Aliases['silo']): void {
    if (this.asked.delete(server)) {
      this.aliases.set(server, alias);
    }
  }

  /** Stops preferring an address, until a later search has identified it. */
  forget(server: string): void {
    this.asked.delete(server);
    this.aliases.delete(server);
    this.pausedUntil.set(server, performance.now() + PAUSE_MS);
  }

  // Identified addresses are asked too, since the silo at an unused one may have been replaced.
  private beginSearch(): string[] {
    const now = performance.now();
    const due = this.servers.filter(server => now >= (this.pausedUntil.get(server) ?? 0));
    for (const server of due) {
      this.asked.add(server);
      this.pausedUntil.set(server, now + PAUSE_MS);
    }

    return due;
  }
}
