using System.Buffers;
using System.Buffers.Binary;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Reads the first <paramref name="Width"/> hashes of a tile of a shard's Merkle tree (C2SP tlog-tiles). Null if the tree does not have
/// that many yet, or there is no such shard.
/// </summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="Level">The tile's level.</param>
/// <param name="Number">Its number within the level.</param>
/// <param name="Width">How many hashes, 1 to 256.</param>
/// <param name="Log">
/// The timeline (branch of history) whose log is read. A recovery with data loss ends a timeline. If that timeline ended before the
/// requested hashes, the query throws a <see cref="HistoryLostException"/>.
/// </param>
[WireName("find-tile")]
public sealed record FindTile(
    [Field(1)] int Shard, [Field(2)] int Level, [Field(3)] ulong Number, [Field(4)] int Width, [Field(5)] Timeline Log = default)
    : ShardOperation<ReadOnlyMemory<byte>?>, ILedgerQuery<ReadOnlyMemory<byte>?>
{
    /// <inheritdoc/>
    public string Kind => "find-tile";

    async ValueTask<ReadOnlyMemory<byte>?> ILedgerQuery<ReadOnlyMemory<byte>?>.ExecuteAsync(
        LedgerShards ledger, CancellationToken cancellationToken) =>
        ledger.FindShard(Shard) is { } shard ? await shard.RunAsync(this, cancellationToken) : null;

    internal override async ValueTask<ReadOnlyMemory<byte>?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var tile = new TileId(Level, Number);
        shard.Reads.RequireInLog(Log, size => Width <= tile.WidthIn(size));
        if (Width < 1 || Width > tile.WidthIn(shard.Read(state => state.TreeSize)))
        {
            return null;
        }

        var hashes = (await shard.Reads.TilesAsync([tile], cancellationToken))(tile);
        if (hashes is null || hashes.Count < Width)
        {
            throw new CorruptRecordException($"The index of {shard.Key} lacks hashes of tile {Number} at level {Level}.");
        }

        var bytes = new byte[Width * Hash256.Size];
        for (var i = 0; i < Width; i++)
        {
            hashes[i].CopyTo(bytes.AsSpan(i * Hash256.Size));
        }

        return bytes;
    }
}

/// <summary>
/// Reads an entry bundle (C2SP tlog-tiles): the entries behind the first <paramref name="Width"/> hashes of a level-0 tile, each preceded
/// by its length as a <c>u16</c>. Null if the tree does not have that many entries yet, or there is no such shard. Empty if an entry is too
/// long for a <c>u16</c>.
/// </summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="Number">The tile's number.</param>
/// <param name="Width">How many entries, 1 to 256.</param>
/// <param name="Log">
/// The timeline (branch of history) whose log is read. A recovery with data loss ends a timeline. If that timeline ended before the
/// requested entries, the query throws a <see cref="HistoryLostException"/>.
/// </param>
[WireName("find-entry-bundle")]
public sealed record FindEntryBundle([Field(1)] int Shard, [Field(2)] ulong Number, [Field(3)] int Width, [Field(4)] Timeline Log = default)
    : ShardOperation<ReadOnlyMemory<byte>?>, ILedgerQuery<ReadOnlyMemory<byte>?>
{
    /// <inheritdoc/>
    public string Kind => "find-entry-bundle";

    /// <inheritdoc/>
    public override bool ReadsHistory => true;

    async ValueTask<ReadOnlyMemory<byte>?> ILedgerQuery<ReadOnlyMemory<byte>?>.ExecuteAsync(
        LedgerShards ledger, CancellationToken cancellationToken) =>
        ledger.FindShard(Shard) is { } shard ? await shard.RunAsync(this, cancellationToken) : null;

    internal override async ValueTask<ReadOnlyMemory<byte>?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var tile = new TileId(0, Number);
        shard.Reads.RequireInLog(Log, size => Width <= tile.WidthIn(size));
        if (Width < 1 || Width > tile.WidthIn(shard.Read(state => state.TreeSize)))
        {
            return null;
        }

        var bundle = new ArrayBufferWriter<byte>();
        ulong[] positions = [.. Enumerable.Range(0, Width).Select(i => (Number * TileId.Width) + (ulong)i)];
        await foreach (var position in shard.Reads.Blocks.ReadAheadAsync(positions, position => position, cancellationToken))
        {
            var entry = (await shard.Reads.Blocks.OfEntryAsync(position, cancellationToken)).BytesOf(position);
            if (entry.Length > ushort.MaxValue)
            {
                return ReadOnlyMemory<byte>.Empty;
            }

            BinaryPrimitives.WriteUInt16BigEndian(bundle.GetSpan(sizeof(ushort)), (ushort)entry.Length);
            bundle.Advance(sizeof(ushort));
            bundle.Write(entry.Span);
        }

        return bundle.WrittenMemory;
    }
}
