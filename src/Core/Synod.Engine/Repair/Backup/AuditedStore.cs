using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Proofs;

namespace Synod.Engine.Repair;

/// <summary>
/// The view of a store that an audit or a backup reads: its acceptors' votes, and the checkpoints to compare them with. It is the same for
/// every kind of storage.
/// </summary>
/// <param name="Location">The store's location, as shown in messages to operators.</param>
/// <param name="Acceptors">All acceptors in the order of their numbers, the lost ones too.</param>
/// <param name="Witness">
/// The checkpoints and tree hashes that are stored separately from the votes, as an independent reference; null if they cannot be read.
/// </param>
/// <param name="WitnessLost">Why <c>Witness</c> cannot be read; null if it can.</param>
internal sealed record AuditedStore(
    string Location, IReadOnlyList<AuditedAcceptor> Acceptors, IAuditReference? Witness, string? WitnessLost)
{
    /// <summary>The id of this set of acceptors.</summary>
    public required AcceptorSetId Set { get; init; }

    /// <summary>
    /// Access to the store's record of its acceptor sets, and to the acceptors' other rows, such as ledger heads; null if only the votes
    /// are available.
    /// </summary>
    public StoreAcceptors? Sets { get; init; }

    /// <summary>
    /// During a change of acceptors, the new set. When a block switches a chain to that set, the reader reads the later blocks from these
    /// acceptors. If this is null, such a block ends the reading with an error.
    /// </summary>
    public IReadOnlyList<AuditedAcceptor>? Next { get; init; }

    /// <summary>
    /// Returns this store with <see cref="Next"/> filled in, if a change of acceptors has become binding. Before that stage the change can
    /// still be cancelled, and the store is returned unchanged.
    /// </summary>
    /// <exception cref="StoreException">A change of acceptors has completed since the store was opened.</exception>
    public AuditedStore WithNextSet()
    {
        if (Sets is not { Plan: var plan } sets)
        {
            return this;
        }

        if (plan.Set != Set.Number)
        {
            throw new StoreException("The acceptors of the store have just changed. Repeat the command.");
        }

        var known = plan.Acceptors.Zip(Acceptors).ToDictionary(one => one.First.Number, one => one.Second);
        return plan.Stage == ChangeStage.Binding ? this with { Next = [.. plan.Next.Select(Open)] } : this;

        AuditedAcceptor Open(AcceptorPlace place) => known.GetValueOrDefault(place.Number)
            ?? new($"{sets.Describe(place)}, acceptor {place.Number}", sets.VotesOf(place.Number), sets.LossProblem(place.Number));
    }

    /// <summary>
    /// Returns a view of the store that reads from the <see cref="Next"/> acceptors; null unless they are the set with the id
    /// <paramref name="named"/>.
    /// </summary>
    public AuditedStore? FindNext(AcceptorSetId named) =>
        Next is { } next && named == Set with { Number = Set.Number + 1 } ? this with { Acceptors = next, Set = named, Next = null } : null;

    /// <inheritdoc cref="IAuditReference.ForAnotherThread"/>
    public AuditedStore ForAnotherThread() => this with { Witness = Witness?.ForAnotherThread() };
}

/// <summary>One acceptor of a store.</summary>
/// <param name="Location">The location of the acceptor's votes, as shown in messages to operators.</param>
/// <param name="Votes">Its votes; null if it is lost.</param>
/// <param name="Lost">Why it is lost; null if it is not.</param>
internal sealed record AuditedAcceptor(string Location, ISlotStore? Votes, string? Lost);

/// <summary>
/// Checkpoints and hashes that were stored apart from the votes while a chain grew. The audit checks the blocks against them.
/// </summary>
internal interface IAuditReference
{
    /// <summary>Returns the height of a shard's newest block that this reference knows; 0 for none.</summary>
    ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the signed checkpoint of the block at a height; null if there is none. Callers ask for heights in ascending order.
    /// </summary>
    ValueTask<string?> CheckpointAsync(ShardKey shard, ulong height, CancellationToken cancellationToken);

    /// <summary>Returns the hashes in one tile of a shard's Merkle tree; null if this reference lacks the tile.</summary>
    ValueTask<IReadOnlyList<Hash256>?> TileAsync(ShardKey shard, TileId tile, CancellationToken cancellationToken);

    /// <summary>Returns an independent reader of the same data, with its own read position, for use on another thread.</summary>
    IAuditReference ForAnotherThread();
}

/// <summary>
/// An <see cref="IAuditReference"/> that reads from the store's index, which has a checkpoint for each block, and the tiles of the Merkle
/// tree.
/// </summary>
internal sealed class IndexReference(IShardIndex index) : IAuditReference
{
    private const int RowsAtOnce = 256;

    // The last range of the index's block rows, and the last tile of the Merkle tree, that were read. They are cached because consecutive
    // small blocks need the same ones.
    private (ShardKey Shard, ulong First, IReadOnlyList<BlockRow> Rows) _range = (default, 0, []);
    private (ShardKey Shard, TileId Id, IReadOnlyList<Hash256>? Hashes) _tile;

    public ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken) => index.HeightAsync(shard, cancellationToken);

    public IAuditReference ForAnotherThread() => new IndexReference(index);

    // A block has no checkpoint if the key that signed it was no longer available when the index was rebuilt.
    public async ValueTask<string?> CheckpointAsync(ShardKey shard, ulong height, CancellationToken cancellationToken)
    {
        if (_range.Shard != shard || height < _range.First || height >= _range.First + RowsAtOnce)
        {
            _range = (shard, height, await index.BlocksAsync(shard, height, RowsAtOnce, cancellationToken));
        }

        var row = _range.Rows.ElementAtOrDefault((int)(height - _range.First)) ?? await index.BlockAsync(shard, height, cancellationToken);
        return row is { Checkpoint: { Length: > 0 } note } ? note : null;
    }

    public async ValueTask<IReadOnlyList<Hash256>?> TileAsync(ShardKey shard, TileId tile, CancellationToken cancellationToken)
    {
        if ((_tile.Shard, _tile.Id) != (shard, tile))
        {
            _tile = (shard, tile, await index.TileAsync(shard, tile, cancellationToken));
        }

        return _tile.Hashes;
    }
}

/// <summary>Reads a signed checkpoint without verifying its signature.</summary>
internal static class SignedCheckpoint
{
    /// <summary>Parses the text of a signed checkpoint; returns null if the text is malformed.</summary>
    public static Checkpoint? Read(string note)
    {
        try
        {
            return Checkpoint.Parse(SignedNote.Parse(note).Text);
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
