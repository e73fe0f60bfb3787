using Microsoft.Extensions.Logging;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>A silo whose copy of the directory lists a ledger as open for ever. It leads the shards from the first request on.</summary>
internal sealed class StaleSilo(LedgerInfo copied, HostPorts ports, ShardOptions options, ILoggerFactory logs) : LedgerService
{
    private Task<LedgerShards>? _ledger;

    public override UnavailableException? Unavailable => null;

    protected override ICheckpointSigner Signer => ports.Signer;

    protected internal override IShard LedgerList => LedgerListShards.Shards[0];

    protected override LedgerShards LedgerListShards => throw new InvalidOperationException("A payment has asked the directory.");

    protected override LedgerShards? FindOpen(LedgerName name) => null;

    protected override LedgerInfo? FindInCopy(LedgerName name) => copied;

    protected internal override Task<LedgerShards> OpenAsync(LedgerInfo info) => _ledger ??= LeadAsync();

    private async Task<LedgerShards> LeadAsync()
    {
        Shard[] shards = [.. Enumerable.Range(0, copied.Shards).Select(number => Lead(new ShardKey(copied.Name, number)))];
        await Task.WhenAll(shards.Select(shard => shard.Recovered));
        return new LedgerShards(copied, shards, options, ports.Time);
    }

    private Shard Lead(ShardKey key)
    {
        var shard = new Shard(
            key, new ShardIdentity(copied.Shards, new ShardOrigin(ports.OriginPrefix, key).ToString()),
            new ShardPorts(ports.Acceptors, ports.Index, ports.Signer, ports.Entropy, ports.Time) { FirstSet = copied.FirstSet }, options,
            logs.CreateLogger<Shard>());
        _ = shard.RunLoopAsync(CancellationToken.None);
        return shard;
    }
}
