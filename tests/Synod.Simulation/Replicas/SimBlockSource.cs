using System.Text;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>A source as a follower reaches it, over the network. <paramref name="find"/> says who answers for a shard.</summary>
/// <remarks>Answers travel as text, which the transcript leaves out because signatures differ in every run.</remarks>
internal sealed class SimBlockSource(
    string name, Func<ShardKey, (SimProcess? Process, ILedgerService? Ledgers)> find, SimProcess follower, Network network) : IBlockSource
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    public string Name => name;

    /// <summary>True to say that ledgers sleep, so that the follower closes its copies.</summary>
    public bool Sleeps { get; init; }

    public async ValueTask<ReadOnlyMemory<byte>> ReadBlocksAsync(
        ShardKey shard, ulong from, TimeSpan wait, CancellationToken cancellationToken) => Convert.FromBase64String(await AskAsync(
            shard, $"{shard} from {from}", wait,
            async ledgers => Convert.ToBase64String(
                (await ledgers.RunAsync(shard.Ledger, new ReadBlocks(shard.Number, from, wait), CancellationToken.None))!.Value.Span),
            cancellationToken));

    public async ValueTask<ReadOnlyMemory<byte>> ProveAsync(
        ShardKey shard, ulong oldSize, ulong? height, CancellationToken cancellationToken) => Encoding.UTF8.GetBytes(await AskAsync(
            shard, $"prove {shard} since {oldSize}", TimeSpan.Zero,
            async ledgers => (await ledgers.RunAsync(shard.Ledger, new ProveCheckpoint(shard.Number, oldSize, height), default))!,
            cancellationToken));

    public async ValueTask<ShardHeights?> ReadHeadsAsync(Timestamp? since, CancellationToken cancellationToken) =>
        await ListAsync(since, heads => heads.Since(since), cancellationToken);

    public async ValueTask<ShardHeights?> ReadChangedHeadsAsync(Timestamp since, CancellationToken cancellationToken) =>
        await ListAsync(since, heads => heads.AsChanges(), cancellationToken);

    private Task<ShardHeights> ListAsync(Timestamp? since, Func<ShardHeads, ShardHeights> select, CancellationToken cancellationToken) =>
        AskAsync(
            ShardKey.Directory, "heads", TimeSpan.Zero,
            async ledgers =>
            {
                var heads = since is { } time
                    ? await ledgers.RunAsync(new AddChangedHeads(await ledgers.RunAsync(new ReadRecentHeads(), default), time), default)
                    : await ledgers.RunAsync(new ReadAllHeads(), default);
                return select(heads with { Sleeps = heads.Sleeps || Sleeps });
            },
            cancellationToken);

    private async Task<T> AskAsync<T>(
        ShardKey shard, string what, TimeSpan wait, Func<ILedgerService, Task<T>> ask, CancellationToken cancellationToken)
    {
        (SimProcess? Process, ILedgerService? Ledgers) callee = default;
        try
        {
            return await network.CallAsync(follower, Name, () => (callee = find(shard)).Process, what, _ => ask(callee.Ledgers!), false)
                .WaitAsync(wait + Timeout, follower.Time, cancellationToken);
        }
        catch (Exception e) when (e is TimeoutException or UnavailableException or LedgerNotFoundException or NotYetException)
        {
            throw new SourceException(e.GetType().Name);
        }
    }
}
