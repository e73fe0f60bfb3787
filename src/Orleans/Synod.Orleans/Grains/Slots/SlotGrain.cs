using System.Globalization;
using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;
using Synod.Consensus;

namespace Synod.Grains;

/// <summary>An acceptor for one slot. The key is a <see cref="SlotGrainKey"/>.</summary>
[Alias("synod.ISlotGrain")]
internal interface ISlotGrain : IGrainWithStringKey
{
    /// <summary>Handles a proposer's prepare or accept request. It responds only once the state that it reports is durable.</summary>
    [Alias("ask")]
    Task<Immutable<SlotAnswer>> HandleAsync([Immutable] SlotRequest request, CancellationToken cancellationToken);
}

/// <summary>
/// One acceptor of one slot. <see cref="SlotAcceptor"/> has the rules, and <see cref="StoredAcceptor"/> handles failed writes. The votes
/// are grain state in the acceptor's own storage.
/// </summary>
/// <remarks>
/// <para>
/// It does not load its state at activation. Under a stable leader the slot is empty, so it just inserts the vote, and reads only if that
/// insert conflicts. Orleans may briefly have a second activation, whose conflicting writes the ETag rejects.
/// </para>
/// <para>
/// It is not reentrant, because no other request may come between a decision and its write. A slot normally gets one call from one leader,
/// so no call waits.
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

    public async Task<Immutable<SlotAnswer>> HandleAsync(SlotRequest request, CancellationToken cancellationToken)
    {
        if (request.Slot != _slot)
        {
            throw new ArgumentException($"This is slot {_slot}, not {request.Slot}.", nameof(request));
        }

        _end?.Dispose();
        SlotAnswer? answer = null;
        try
        {
            answer = await _acceptor.HandleAsync(request, cancellationToken);
            return new(answer);
        }
        finally
        {
            // Deactivate early, since Orleans would keep an idle grain for 15 minutes. After a promise, wait a few seconds for the accept
            // request, which may never come if the shard moves.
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
    // The slot number is padded to 20 digits, so that stored keys sort in the order of the chain.
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Shard}/{Acceptor}/{Slot.Number:D20}");

    /// <exception cref="FormatException">The text is not a slot grain's key.</exception>
    public static SlotGrainKey Parse(string text)
    {
        // A key has four parts. The fifth range is there to detect a key with too many.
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
/// One acceptor of a shard, with a grain for each slot. Every promise and every vote goes through its slot's grain. Reads bypass the grains
/// and fetch many rows at once, since a row has the acceptor's whole state for its slot.
/// </summary>
/// <param name="grains">Creates the references to the slot grains.</param>
/// <param name="number">The acceptor's number, from 1.</param>
internal sealed class GrainAcceptor(IGrainFactory grains, ShardKey shard, int number, ISlotStore votes) : IAcceptor
{
    private readonly VoteReader _votes = new(shard, votes);
    private GrainReference? _first;

    public bool HasBoundedRanges => _votes.HasBoundedRanges;

    public async ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var slot = new SlotGrainKey(shard, number, request.Slot);
            return (await GrainOf(slot.ToString()).HandleAsync(request, cancellationToken)).Value;
        }
        catch (Exception e) when (e is not (OperationCanceledException or StoreException))
        {
            // Every failure, of the call or of the storage, counts as an acceptor that did not answer.
            throw new StoreException($"Acceptor {number} of {shard} did not answer.", e);
        }
    }

    public ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken) =>
        _votes.ReadAsync(first, limit, cancellationToken);

    public ValueTask<IReadOnlyList<byte[]>> ReadPartsAsync(IReadOnlyList<ValueParts> parts, CancellationToken cancellationToken) =>
        votes.ReadPartsAsync(shard, parts, cancellationToken);

    public ValueTask DestroyReplacedAsync(CancellationToken cancellationToken) => votes.DestroyReplacedAsync(cancellationToken);

    // Reuses the grain type of the first reference, because the generic GetGrain reads the interface's attributes at each call, which is
    // slow.
    private ISlotGrain GrainOf(string key)
    {
        var first = _first ??= (GrainReference)grains.GetGrain<ISlotGrain>(key);
        return (ISlotGrain)grains.GetGrain(GrainId.Create(first.GrainId.Type, key), first.InterfaceType);
    }
}
