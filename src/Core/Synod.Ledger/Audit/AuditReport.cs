using System.ComponentModel;
using System.Globalization;
using System.Numerics;

namespace Synod.Ledger;

/// <summary>The result of an audit that found no fault: what was checked, and the sums.</summary>
/// <param name="Origin">The first line of its checkpoints.</param>
/// <param name="Blocks">How many blocks it has.</param>
/// <param name="Entries">How many entries its tree has.</param>
/// <param name="Transactions">How many transactions were posted or reserved.</param>
/// <param name="Accounts">How many accounts were opened.</param>
/// <param name="OpenReservations">How many reservations have not ended.</param>
/// <param name="OpenHolds">How many legs of other shards' transactions are held.</param>
/// <param name="ErasedMetadata">How many entries commit to metadata that is not there any more.</param>
/// <param name="CheckpointsVerified">How many signed checkpoints were verified.</param>
/// <param name="SignedHeight">The height that the highest of them signs; 0 for none. Later blocks are consistent, but not signed.</param>
/// <param name="Assets">The sums over all accounts, one item for each asset, in the order of their names.</param>
/// <param name="HeadHash">The hash of the newest block.</param>
/// <param name="TreeRoot">The root of the tree.</param>
/// <param name="FirstTimestamp">The time of the first block.</param>
/// <param name="LastTimestamp">The time of the newest block.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AuditReport(
    ShardKey Shard,
    string Origin,
    ulong Blocks,
    ulong Entries,
    ulong Transactions,
    int Accounts,
    int OpenReservations,
    int OpenHolds,
    ulong ErasedMetadata,
    int CheckpointsVerified,
    ulong SignedHeight,
    IReadOnlyList<AssetTotals> Assets,
    Hash256 HeadHash,
    Hash256 TreeRoot,
    Hash256 StateDigest,
    Timestamp FirstTimestamp,
    Timestamp LastTimestamp)
{
    /// <summary>
    /// The keys that the chain names without a signature of the previous key. A person must confirm that they are legitimate.
    /// </summary>
    public IReadOnlyList<ShardSigner> UnsignedKeys { get; init; } = [];
}

/// <summary>
/// The sums over all accounts of an asset. Over all shards debits equal credits. On one shard, they differ by the transfers to and from
/// other shards.
/// </summary>
/// <param name="Accounts">How many accounts count it.</param>
/// <param name="Posted">The sum of all posted debits, in minor units.</param>
/// <param name="Pending">The sum of all pending debits, in minor units.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AssetTotals(Asset Asset, int Accounts, BigInteger Posted, BigInteger Pending);

/// <summary>An audit found a fault. The message names the shard, the block, the entry where that is known, and the reason.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AuditException : Exception
{
    internal AuditException(ShardKey shard, ulong? height, int? entryPosition, string reason, Exception? inner = null)
        : base(Describe(shard, height, entryPosition) + reason, inner)
    {
        Shard = shard;
        Height = height;
        EntryPosition = entryPosition;
        Reason = reason;
    }

    /// <summary>The shard that was audited.</summary>
    public ShardKey Shard { get; }

    /// <summary>The height of the block that is wrong; null if the fault is in no block.</summary>
    public ulong? Height { get; }

    /// <summary>The position in its block, from 0, of the entry that is wrong; null if no entry can be named.</summary>
    public int? EntryPosition { get; }

    /// <summary>The fault and how certain it is, in sentences.</summary>
    public string Reason { get; }

    private static string Describe(ShardKey shard, ulong? height, int? entryPosition) => string.Create(
        CultureInfo.InvariantCulture,
        $"Shard {shard}{(height is { } h ? $", block {h}" : "")}{(entryPosition is { } p ? $", entry {p}" : "")}: ");
}
