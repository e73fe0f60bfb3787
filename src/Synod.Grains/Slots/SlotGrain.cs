using System.Globalization;
using Orleans.GrainDirectory;
using Orleans.Placement;
using Synod.Consensus;

namespace Synod.Grains;

/// <summary>An acceptor for one slot. The key is a <see cref="SlotGrainKey"/>.</summary>
[Alias("synod.ISlotGrain")]
internal interface ISlotGrain : IGrainWithStringKey
{
    /// <summary>Answers a proposer, once the state that the answer reports is durable.</summary>
    [Alias("ask")]
    Task<SlotAnswer> AskAsync([Immutable] SlotRequest request, CancellationToken cancellationToken);
}

/// <summary>
/// One acceptor of one slot. <see cref="SlotAcceptor"/> has the rules, and <see cref="StoredAcceptor"/> handles failed writes. The votes
/// are grain state in the acceptor's own storage.
/// </summary>
/// <remarks>
/// <para>
/// It does not load its state at activation: in the steady state a slot is empty, and the insert fails if it is not. Orleans may have a
/// second activation for a while, whose conflicting writes the ETag stops.
/// </para>
/// <para>
/// Its calls take turns, as is the default: a decision and its write belong together. A slot normally gets one call from one leader, so no
/// call waits.
/// </para>
/// <para>It is placed on its leader's silo. Durability comes from the storage, so a network hop would only cost time.</para>
/// </remarks>
[GrainType(GrainTypes.Slot)]
[GrainDirectory(ComputedDirectory.Name)]
[Immovable]
internal sealed class SlotGrain : Grain, ISlotGrain, IDisposable
{
    private static readonly TimeSpan WaitForVote = TimeSpan.FromSeconds(5);

    private readonly Slot _slot;
    private readonly StoredAcceptor _acceptor;
    private ITimer? _end;

    public SlotGrain(ClusterPorts ports)
    {
        var key = SlotGrainKey.Parse(this.GetPrimaryKeyString());
        var storage = ports.SlotStorageOf(key.Acceptor)
            ?? throw new StoreException($"Acceptor {key.Acceptor} has no storage here.");
        _slot = key.Slot;
        _acceptor = new StoredAcceptor(key.Shard, new GrainSlotStore(storage, key));
    }

    public async Task<SlotAnswer> AskAsync(SlotRequest request, CancellationToken cancellationToken)
    {
        if (request.Slot != _slot)
        {
            throw new ArgumentException($"This is slot {_slot}, not {request.Slot}.", nameof(request));
        }

        _end?.Dispose();
        SlotAnswer? answer = null;
        try
        {
            answer = await _acceptor.AskAsync(request, cancellationToken);
            return answer;
        }
        finally
        {
            // Orleans would keep an idle grain for 15 minutes. Only a promise is followed by another call, unless the shard moves first.
            if (answer is Promise)
            {
                _end = ClusterPorts.SiloTime.CreateTimer(_ => EndWithoutVote(), null, WaitForVote, Timeout.InfiniteTimeSpan);
            }
            else
            {
                DeactivateOnIdle();
            }
        }
    }

    public void Dispose() => _end?.Dispose();

    private void EndWithoutVote() =>
        GrainContext.Deactivate(new DeactivationReason(DeactivationReasonCode.ApplicationRequested, "No vote followed its promise."));
}

/// <summary>The key of a slot grain: one slot of one acceptor of one shard.</summary>
/// <param name="Acceptor">The acceptor's number, from 1.</param>
internal readonly record struct SlotGrainKey(ShardKey Shard, int Acceptor, Slot Slot)
{
    // 20 digits, so that stored keys sort as the chain does.
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Shard}/{Acceptor}/{Slot.Number:D20}");

    /// <exception cref="FormatException">It is not a key.</exception>
    public static SlotGrainKey Parse(string text)
    {
        // The fifth range would get any excess.
        Span<Range> parts = stackalloc Range[5];
        var key = text.AsSpan();
        if (key.Split(parts, '/') != 4)
        {
            throw new FormatException($"'{text}' is not ledger/shard/acceptor/slot.");
        }

        return new(
            new ShardKey(LedgerName.Parse(text[parts[0]]), int.Parse(key[parts[1]], NumberStyles.None, CultureInfo.InvariantCulture)),
            int.Parse(key[parts[2]], NumberStyles.None, CultureInfo.InvariantCulture),
            new Slot(ulong.Parse(key[parts[3]], NumberStyles.None, CultureInfo.InvariantCulture)));
    }
}

/// <summary>
/// An acceptor of a shard whose slots are grains. Every promise and every vote goes through its slot's grain. Reads go to the rows
/// themselves, many slots at a time: a row has the acceptor's whole state.
/// </summary>
/// <param name="grains">The cluster.</param>
/// <param name="number">Its number, from 1.</param>
internal sealed class GrainAcceptor(IGrainFactory grains, ShardKey shard, int number, ISlotStore votes) : IAcceptor
{
    private readonly VoteReader _votes = new(shard, votes);
    private GrainReference? _first;

    public bool HasBoundedRanges => _votes.HasBoundedRanges;

    public async ValueTask<SlotAnswer> AskAsync(SlotRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var slot = new SlotGrainKey(shard, number, request.Slot);
            return await GrainOf(slot.ToString()).AskAsync(request, cancellationToken);
        }
        catch (Exception e) when (e is not (OperationCanceledException or StoreException))
        {
            // Every failure, of the call or of the storage, counts as an acceptor that did not answer.
            throw new StoreException($"Acceptor {number} of {shard} did not answer.", e);
        }
    }

    public ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken) =>
        _votes.ReadAsync(first, limit, cancellationToken);

    // The generic GetGrain reads the interface's attributes at each call.
    private ISlotGrain GrainOf(string key)
    {
        var first = _first ??= (GrainReference)grains.GetGrain<ISlotGrain>(key);
        return (ISlotGrain)grains.GetGrain(GrainId.Create(first.GrainId.Type, key), first.InterfaceType);
    }
}
