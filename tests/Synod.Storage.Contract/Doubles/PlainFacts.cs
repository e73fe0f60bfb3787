using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>The facts of a process that is no silo, sends no webhooks, and knows nothing of its ledgers.</summary>
public sealed class PlainFacts : IServiceFacts
{
    public string? SiloAlias => null;

    public Webhooks? Webhooks => null;

    public string? FindLeaderAlias(LedgerName ledger) => null;

    public bool MaySpanShards(LedgerName ledger) => true;

    public Timeline TimelineOf(LedgerName ledger) => Timeline.First;
}
