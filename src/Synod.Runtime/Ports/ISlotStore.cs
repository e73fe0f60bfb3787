using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// The durable votes of one acceptor, for all shards: one record for each slot, written only on condition that it is
/// still the version that was read.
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
    /// <summary>The acceptor's alarms; null if it keeps none, so that its ledgers cannot sleep.</summary>
    IAlarmStore? Alarms => null;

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
    /// Writes a slot's record if its version is still <paramref name="expected"/>; <see cref="SlotVersion.None"/> says
    /// that there must be no record yet, and the write is an insert.
    /// </summary>
    /// <exception cref="StoreException">The outcome is unknown, or the store is full or gone.</exception>
    ValueTask<SlotWrite> WriteAsync(
        ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken);

    /// <summary>
    /// Writes new records in their order, up to the first slot that has one. A failure or a loss of power leaves a prefix of them.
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
    /// Writes new records into consecutive slots with one request. It ends at the first slot that has one, and may end early for its own
    /// reasons. A store that has no such request writes none: parallel single writes are faster there.
    /// </summary>
    /// <returns>How many were written. They are durable.</returns>
    /// <exception cref="StoreException">The outcome is unknown, or the store is full or gone.</exception>
    ValueTask<int> InsertRangeAsync(ShardKey shard, Slot first, IReadOnlyList<SlotState> states, CancellationToken cancellationToken) =>
        new(0);

    /// <summary>
    /// Destroys the remains of replaced values, so that they cannot be recovered from the store's files. A store that keeps no such remains
    /// does nothing.
    /// </summary>
    /// <exception cref="StoreException">Some may be left.</exception>
    ValueTask DestroyReplacedAsync(CancellationToken cancellationToken) => default;

    /// <summary>
    /// Counts the records from <paramref name="first"/> on, up to the first slot that was never written, without reading them if the store
    /// can. It may end early, but not before its first record unless that is damaged.
    /// </summary>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    async ValueTask<int> CountAsync(ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) =>
        (await VoteDigests.ReadSoundAsync(this, shard, first, limit, cancellationToken)).Count;

    /// <summary>The <see cref="VoteDigests"/> of a span of slots. A store on another node has them computed there.</summary>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    ValueTask<byte[]> DigestsAsync(ShardKey shard, Slot first, int span, CancellationToken cancellationToken) =>
        VoteDigests.ReadAsync(this, shard, first, span, cancellationToken);

    /// <summary>The damaged records that any read has found since the last call.</summary>
    IReadOnlyList<DamagedRecord> TakeDamaged() => [];
}

/// <summary>The first record of a slot.</summary>
/// <param name="Shard">The slot's shard.</param>
/// <param name="State">The acceptor's promise and vote.</param>
public readonly record struct NewSlot(ShardKey Shard, Slot Slot, SlotState State);

/// <summary>A slot's record as a store holds it.</summary>
/// <param name="State">The acceptor's promise and vote.</param>
/// <param name="Version">The version to name in the next write.</param>
public sealed record StoredSlot(SlotState State, SlotVersion Version);

/// <summary>The version of a record, like the opaque ETag of an HTTP resource: it changes with every write.</summary>
/// <param name="Value">The store's own text; null for "no record".</param>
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

    /// <summary>True if the home of an <see cref="ISharedIndex"/> has failed. Another process would fare no better.</summary>
    public bool IsOfBlobs { get; init; }
}

/// <summary>A stored record is there and its bytes are wrong. Nothing repairs it silently (docs/operate/repair.md).</summary>
public sealed class CorruptRecordException(string message, Exception? inner = null) : StoreException(message, inner)
{
    /// <summary>The damaged record of a slot; null if the damage is elsewhere, such as in the structure of a file.</summary>
    public DamagedRecord? Record { get; init; }

    /// <summary>True if the damage says nothing about the store's other shards, so that a server starts without this one.</summary>
    internal bool IsOfOneShard { get; init; }

    /// <summary>An acceptor's damaged record, if that is why a block was not found; otherwise null.</summary>
    internal CorruptRecordException? DamagedVote { get; init; }
}

/// <summary>Is told of a vote that an acceptor has stored. It must return at once.</summary>
/// <param name="shard">The chain.</param>
/// <param name="slot">The slot's number.</param>
/// <param name="value">The value, which may never be chosen.</param>
public delegate void VoteListener(ShardKey shard, ulong slot, ReadOnlyMemory<byte> value);
