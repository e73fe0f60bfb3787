using Synod.Consensus;

namespace Synod.Engine.Ports;

/// <summary>
/// Stores the votes of one acceptor, for all shards, as one record for each slot. Every write is a compare-and-swap: it succeeds only if
/// the record still has the version that the caller read.
/// </summary>
/// <remarks>
/// <para>
/// A write that returns <see cref="SlotWrite.Written"/> is durable: it survives an immediate loss of power.
/// </para>
/// <para>
/// Any exception out of <see cref="WriteAsync"/> is an <em>unknown outcome</em>: the record may have been written, may be written later, or
/// never. The caller must drop its cached state of the slot, and read it again.
/// </para>
/// <para>
/// A store never repairs what it reads: a record whose checksum is wrong is reported by
/// <see cref="CorruptRecordException"/>, never as an empty slot, since an acceptor that forgets a vote breaks Paxos.
/// </para>
/// </remarks>
public interface ISlotStore
{
    /// <summary>
    /// The store for the rows that say when to reopen ledgers that were closed as idle (that sleep). It is null if this acceptor has no
    /// such store, in which case ledgers cannot sleep.
    /// </summary>
    IAlarmStore? Alarms => null;

    /// <summary>The acceptor's notes; null if it keeps none. A cluster node's acceptor has notes, but no <see cref="Alarms"/>.</summary>
    INoteStore? Notes => Alarms;

    /// <summary>True if <see cref="ReadRangeAsync"/> ends a range after a few megabytes, so that a high limit is safe.</summary>
    bool HasBoundedRanges => false;

    /// <summary>Reads a slot's record; null if the slot was never written.</summary>
    /// <exception cref="CorruptRecordException">The record is there and its bytes are wrong.</exception>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken);

    /// <summary>
    /// Reads the records from <paramref name="first"/> on, in order and without gaps, at most <paramref name="limit"/> of
    /// them; it ends early at the first slot that was never written, and may end early for its own reasons.
    /// </summary>
    /// <exception cref="CorruptRecordException">A record is there and its bytes are wrong.</exception>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
        ShardKey shard, Slot first, int limit, CancellationToken cancellationToken);

    /// <inheritdoc cref="IAcceptor.ReadPartsAsync"/>
    ValueTask<IReadOnlyList<byte[]>> ReadPartsAsync(
        ShardKey shard, IReadOnlyList<ValueParts> parts, CancellationToken cancellationToken) => new(Array.Empty<byte[]>());

    /// <summary>
    /// Writes a slot's record if its version is still <paramref name="expected"/>. To insert a record, pass <see cref="SlotVersion.None"/>:
    /// the write then succeeds only if the slot has no record yet.
    /// </summary>
    /// <exception cref="StoreException">The outcome is unknown, or the store is full or gone.</exception>
    ValueTask<SlotWrite> WriteAsync(
        ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken);

    /// <summary>
    /// Inserts records in order, and stops at the first slot that already has a record. After a failure or a power loss, some prefix of the
    /// records is stored.
    /// </summary>
    /// <returns>How many were written. They are durable.</returns>
    /// <exception cref="StoreException">The outcome is unknown, or the store is full or gone.</exception>
    async ValueTask<int> InsertAsync(IReadOnlyList<NewSlot> slots, CancellationToken cancellationToken)
    {
        var count = 0;
        while (count < slots.Count && slots[count] is var (shard, slot, state)
            && (await WriteAsync(shard, slot, state, SlotVersion.None, cancellationToken)).Written)
        {
            count++;
        }

        return count;
    }

    /// <summary>
    /// Inserts records into consecutive slots with one request. It stops at the first slot that already has a record, and may stop earlier.
    /// A store without such a bulk request writes nothing and returns 0, because parallel single writes are faster there.
    /// </summary>
    /// <returns>How many were written. They are durable.</returns>
    /// <exception cref="StoreException">The outcome is unknown, or the store is full or gone.</exception>
    ValueTask<int> InsertRangeAsync(ShardKey shard, Slot first, IReadOnlyList<SlotState> states, CancellationToken cancellationToken) =>
        new(0);

    /// <summary>
    /// Destroys the remains of replaced values, so that they cannot be recovered from the store's files. A store that keeps no such remains
    /// does nothing.
    /// </summary>
    /// <exception cref="StoreException">Some replaced values may remain.</exception>
    ValueTask DestroyReplacedAsync(CancellationToken cancellationToken) => default;

    /// <summary>
    /// Counts the consecutive records from <paramref name="first"/> on, without reading their contents if the store can avoid it. Counting
    /// may stop before the first unwritten slot, but the result is 0 only if the first record is missing or damaged.
    /// </summary>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    async ValueTask<int> CountAsync(ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) =>
        (await VoteDigests.ReadSoundAsync(this, shard, first, limit, cancellationToken)).Count;

    /// <summary>
    /// Computes hashes of the votes in a span of slots, by which acceptors are compared (see <see cref="VoteDigests"/>). If the store is on
    /// another node, that node computes the hashes, so the votes are not transferred.
    /// </summary>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    ValueTask<byte[]> DigestsAsync(ShardKey shard, Slot first, int span, CancellationToken cancellationToken) =>
        VoteDigests.ReadAsync(this, shard, first, span, cancellationToken);

    /// <summary>Returns the damaged records that any read has found since the previous call.</summary>
    IReadOnlyList<DamagedRecord> TakeDamaged() => [];
}

/// <summary>A record to insert into a slot that has none yet.</summary>
/// <param name="Shard">The slot's shard.</param>
/// <param name="State">The acceptor's promise and vote.</param>
public readonly record struct NewSlot(ShardKey Shard, Slot Slot, SlotState State);

/// <summary>A slot's record as a store holds it.</summary>
/// <param name="State">The acceptor's promise and vote.</param>
/// <param name="Version">The record's version, to pass as the expected version in the next write.</param>
public sealed record StoredSlot(SlotState State, SlotVersion Version);

/// <summary>The version of a record, like the opaque ETag of an HTTP resource: it changes with every write.</summary>
/// <param name="Value">An opaque value that the store chooses; null if there is no record.</param>
public readonly record struct SlotVersion(string? Value)
{
    /// <summary>The version of a record that is not there.</summary>
    public static SlotVersion None => default;
}

/// <summary>The result of a conditional write.</summary>
/// <param name="Written">True if the record is durable; false if another version was found and nothing was written.</param>
/// <param name="Version">The new version if written.</param>
public readonly record struct SlotWrite(bool Written, SlotVersion Version)
{
    /// <summary>Another version was found; nothing was written.</summary>
    public static SlotWrite Conflict => default;
}

/// <summary>
/// An operation of a store failed. For a write, the outcome is unknown. The message is for an operator: it names the store and says what is
/// wrong in words (full, read-only, gone, locked).
/// </summary>
public class StoreException : Exception
{
    /// <summary>A failure with its cause.</summary>
    public StoreException(string message, Exception? inner = null)
        : base(message, inner)
    {
    }

    /// <summary>
    /// True if the blob storage behind an <see cref="ISharedIndex"/> has failed. All processes use that storage, so a failover would not
    /// help.
    /// </summary>
    public bool IsOfBlobs { get; init; }
}

/// <summary>A stored record is there and its bytes are wrong. Nothing repairs it silently (docs/operate/repair.md).</summary>
public sealed class CorruptRecordException(string message, Exception? inner = null) : StoreException(message, inner)
{
    /// <summary>The damaged record of a slot; null if the damage is elsewhere, such as in the structure of a file.</summary>
    public DamagedRecord? Record { get; init; }

    /// <summary>True if the damage affects only one shard. A server can then start without that shard, and serve the others.</summary>
    internal bool IsOfOneShard { get; init; }

    /// <summary>If a block could not be found because an acceptor's record is damaged: the error for that record. Otherwise null.</summary>
    internal CorruptRecordException? DamagedVote { get; init; }
}

/// <summary>A callback for each vote that an acceptor has stored. It must not block.</summary>
/// <param name="shard">The chain.</param>
/// <param name="slot">The slot's number.</param>
/// <param name="value">The value, which may never be chosen.</param>
public delegate void VoteListener(ShardKey shard, ulong slot, ReadOnlyMemory<byte> value);
