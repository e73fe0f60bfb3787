using Synod.Engine.Ledgers;
using Synod.Proofs;

namespace Synod.Engine.Hosts;

/// <summary>The facts that a process has in memory. Reading one calls no shard and never waits, so every request can afford it.</summary>
public interface IServiceFacts
{
    /// <summary>The opaque name of this silo, for clients; null if the process is not a silo.</summary>
    string? SiloAlias { get; }

    /// <summary>The webhooks, for this process's sender of events; null while it must send none.</summary>
    Webhooks? Webhooks { get; }

    /// <summary>The alias of the silo that leads a ledger's first shard; null unless this process is using the ledger.</summary>
    string? FindLeaderAlias(LedgerName ledger);

    /// <summary>False if the ledger is known to have one shard. Writes to other ledgers need more memory.</summary>
    bool MaySpanShards(LedgerName ledger);

    /// <summary>The timeline in which this process reads a ledger now. Each recovery with data loss begins a new timeline.</summary>
    Timeline TimelineOf(LedgerName ledger);
}
