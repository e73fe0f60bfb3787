using Microsoft.Extensions.Logging;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>The operations and settings that a <see cref="SleepLoop"/> needs from its <see cref="LedgerService"/>.</summary>
/// <param name="LedgerList">The list of ledgers.</param>
/// <param name="ReadCensus">Returns a summary of the list of ledgers; null until this process has loaded the list.</param>
/// <param name="Led">Returns the awake shards of ledgers that this process leads.</param>
/// <param name="Leads">True if this process is to lead a shard.</param>
/// <param name="FindAsync">Finds a ledger. The lookup does not count as activity that keeps the ledger awake.</param>
/// <param name="ForgetUnused">Called after each poll, so that the service drops ledgers that it has not used since.</param>
/// <param name="MaxBlocks">A ledger with more blocks than this never falls asleep.</param>
/// <param name="Log">Gets a warning when some of the keeper's work begins to fail.</param>
internal sealed record SleepHost(
    IShard LedgerList, Func<LedgerCensus?> ReadCensus, Func<IEnumerable<Shard>> Led, Func<ShardKey, bool> Leads,
    Func<LedgerName, CancellationToken, ValueTask<LedgerShards>> FindAsync, Action ForgetUnused, ulong MaxBlocks, ILogger Log)
{
    /// <summary>Finds an awake shard that this process leads.</summary>
    public Func<ShardKey, Shard?> FindLed { get; init; } = _ => null;

    /// <summary>The calls to the other silos of the cluster; null for a single server.</summary>
    public ISleepPeers? Peers { get; init; }
}
