using System.Runtime.InteropServices;
using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;
using Synod.Consensus;

namespace Synod.Grains;

/// <summary>Receives a leader's blocks on the shard's standby silo. The key is "ledger/shard".</summary>
[Alias("synod.IFollowerGrain")]
internal interface IStandbyGrain : IGrainWithStringKey
{
    /// <summary>
    /// Receives consecutive blocks that the shard's leader proposes, so that the standby need not read them from the acceptors. They are
    /// arrays, because Orleans serializes an array of <c>ReadOnlyMemory</c> byte by byte.
    /// </summary>
    /// <returns>True if the standby gets the blocks from its own acceptor, and needs no more of them.</returns>
    [Alias("hear")]
    Task<bool> HearAsync(ulong first, [Immutable] byte[][] blocks);
}

/// <summary>
/// Passes the leader's blocks to the shard's standby. <see cref="ComputedDirectory"/> places this grain on the standby's silo.
/// </summary>
[GrainType(GrainTypes.Standby)]
[GrainDirectory(ComputedDirectory.Name)]
[Immovable]
[Reentrant]
internal sealed class StandbyGrain(SiloShards silo) : Grain, IStandbyGrain
{
    public Task<bool> HearAsync(ulong first, byte[][] blocks) =>
        Task.FromResult(silo.Hear(ShardGrain.ParseKey(this.GetPrimaryKeyString()), first, [.. blocks]));
}

/// <summary>
/// Pushes each proposed block to the shard's standby while an acceptor votes on it. A slow or absent standby reads the missed blocks from
/// the acceptors.
/// </summary>
internal sealed class FeedingAcceptor(IAcceptor acceptor, StandbyFeed feed) : IAcceptor
{
    public bool HasBoundedRanges => acceptor.HasBoundedRanges;

    public ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken)
    {
        feed.Tell(request);
        return acceptor.HandleAsync(request, cancellationToken);
    }

    public ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken) =>
        acceptor.ReadAsync(first, limit, cancellationToken);

    public ValueTask<IReadOnlyList<byte[]>> ReadPartsAsync(IReadOnlyList<ValueParts> parts, CancellationToken cancellationToken) =>
        acceptor.ReadPartsAsync(parts, cancellationToken);

    public ValueTask DestroyReplacedAsync(CancellationToken cancellationToken) => acceptor.DestroyReplacedAsync(cancellationToken);
}

/// <summary>Pushes each proposed block to the shard's standby once, however many acceptors are asked.</summary>
internal sealed class StandbyFeed(IGrainFactory grains, ShardLocations places, ShardKey shard)
{
    // The most pushes in flight. Further pushes are dropped: they would only queue up, and keep their blocks in memory.
    private const int MaxInFlight = 4;
    private const int MaxSmallInFlight = 32;
    private const int SmallBytes = 8 << 10;
    private const long Never = long.MinValue;

    // A standby declines pushes while it gets the blocks from its own silo's acceptor. Pushing resumes after this time, in case that
    // acceptor no longer receives votes.
    private static readonly TimeSpan PauseAfterDecline = TimeSpan.FromSeconds(1);

    private readonly string _key = shard.ToString();
    private readonly Lock _lock = new();
    private long _declinedAt = Never;
    private int _inFlight;

    // Guarded by _lock.
    private (Slot, Ballot) _lastPushed;

    private IStandbyGrain Standby => field ??= grains.GetGrain<IStandbyGrain>(_key);

    private BlockGroups Groups => field ??= new((first, blocks) => _ = PushAsync(first, blocks), ClusterPorts.SiloTime);

    private bool HasJustDeclined =>
        Volatile.Read(ref _declinedAt) is var since and not Never && ClusterPorts.SiloTime.GetElapsedTime(since) <= PauseAfterDecline;

    private bool IsWanted => !HasJustDeclined && places.StandbyOf(_key) is not null;

    public void Tell(SlotRequest request)
    {
        if (request is AcceptRequest accept && IsWanted && TryMarkPushed(accept))
        {
            // Blocks are usually held back and pushed in groups. Two cases need a push at once. A standby that has declined pushes, because
            // its own acceptor supplies the blocks, gets a single block so that it can decline again. The standby of the ledger list must
            // not lag.
            var mayWait = Volatile.Read(ref _declinedAt) == Never && shard != ShardKey.Directory;
            Groups.Add(accept.Slot.Number, accept.Value, mayWait);
        }
    }

    private bool TryMarkPushed(AcceptRequest accept)
    {
        lock (_lock)
        {
            var isNew = _lastPushed != (accept.Slot, accept.Ballot);
            _lastPushed = (accept.Slot, accept.Ballot);
            return isNew;
        }
    }

    // A block usually fills its array, and then needs no copy.
    private static byte[] ArrayOf(ReadOnlyMemory<byte> block) =>
        MemoryMarshal.TryGetArray(block, out var part) && part.Count == part.Array!.Length ? part.Array : block.ToArray();

    private async Task PushAsync(ulong first, ReadOnlyMemory<byte>[] blocks)
    {
        try
        {
            if (Interlocked.Increment(ref _inFlight) <= (blocks is [{ Length: <= SmallBytes }] ? MaxSmallInFlight : MaxInFlight))
            {
                var declined = await Standby.HearAsync(first, Array.ConvertAll(blocks, ArrayOf));
                Volatile.Write(ref _declinedAt, declined ? ClusterPorts.SiloTime.GetTimestamp() : Never);
            }
        }
        catch (Exception)
        {
            // This may fail without harm: the standby reads the blocks from the acceptors.
        }
        finally
        {
            Interlocked.Decrement(ref _inFlight);
        }
    }
}
