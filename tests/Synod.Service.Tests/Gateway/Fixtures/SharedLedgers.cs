using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Gateway.Tests;

/// <summary>Ledgers of one shard as a process of a cluster has them: others may lead them, and one may not answer.</summary>
/// <param name="ledgers">The ledgers.</param>
/// <param name="signer">Signs their checkpoints.</param>
internal sealed class SharedLedgers(LocalLedgers ledgers, ICheckpointSigner signer) : LedgerService
{
    /// <summary>False if another process leads them.</summary>
    public bool AreLedHere { get; set; } = true;

    /// <summary>The ledger that does not answer.</summary>
    public LedgerName? Silent { get; set; }

    /// <summary>Why it does not answer.</summary>
    public UnavailableReason Reason { get; set; } = UnavailableReason.NoQuorum;

    /// <summary>How often it was asked who leads them.</summary>
    public int Looks { get; set; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public override UnavailableException? Unavailable => null;

    protected override ICheckpointSigner Signer => signer;

    protected override IShard LedgerList => ledgers.Shards.First();

    protected override IEnumerable<Shard> LedHere => ledgers.Shards;

    protected override LedgerShards LedgerListShards => throw new NotSupportedException();

    protected override LedgerShards? FindOpen(LedgerName name) => name == Silent
        ? throw new UnavailableException(Reason, $"{name} does not answer.")
        : new LedgerShards(
            new LedgerInfo(name, 1, default), [ledgers.Shards.Single(shard => shard.Key.Ledger == name)], new ShardOptions(), Time);

    protected override Task<LedgerShards> OpenAsync(LedgerInfo info) => throw new NotSupportedException();

    protected override bool Leads(ShardKey shard)
    {
        Looks++;
        return AreLedHere;
    }
}
