using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Decides which blocks must have their checkpoint stored in the index. Storing all would be wasteful: for a block with one payment, the
/// checkpoint is most of the index's data, and it can be signed again from the block's header. If signing is no longer possible, a block is
/// proved by the next stored checkpoint.
/// </summary>
/// <remarks>
/// A checkpoint may be omitted only if <see cref="IsOptional"/> returns true. It is stored after all if the shard stops after that block,
/// or if the next block changes the signing key or begins a new timeline (the history after a recovery with data loss).
/// </remarks>
internal static class KeptCheckpoints
{
    private const ulong Interval = 128;

    // Blocks of at least these sizes keep their checkpoint. The checkpoint is small compared with such a block, and signing it again would
    // mean reading the whole block.
    private const int LargeEntries = 64;
    private const int LargeBytes = 64 << 10;

    /// <summary>Rounds a height up to the next one whose checkpoint is always stored, regardless of the block's content.</summary>
    public static ulong NextFrom(ulong height) => (height + Interval - 1) / Interval * Interval;

    /// <summary>
    /// True if a block's checkpoint need not be stored. False for every 128th block, for a large block, and for the first block under a new
    /// signing key or timeline (the history after a recovery with data loss).
    /// </summary>
    public static bool IsOptional(BlockDraft draft) =>
        draft.Height % Interval != 0 && draft.EntryCount < LargeEntries && !BeginsSigner(draft);

    /// <summary>
    /// True for the first block under a new signing key, or of a new timeline (the history after a recovery with data loss).
    /// </summary>
    public static bool BeginsSigner(BlockDraft draft) => draft.Signers.Newest?.Position >= draft.FirstIndex;

    /// <summary>
    /// True if signing the newest block's optional checkpoint may be deferred. False at every multiple of
    /// <see cref="ILateCheckpoints.SignedEvery"/>, and for the final block of a shard that is being deleted.
    /// </summary>
    public static bool MayWait(BlockDraft draft) => draft.Height % ILateCheckpoints.SignedEvery != 0 && !draft.Stage.HasEnded;

    /// <summary>
    /// True if a block that is not executed yet is small, keeps the signing key, and begins no new timeline (the history after a recovery
    /// with data loss).
    /// </summary>
    public static bool KeepsSigner(ReadOnlyMemory<byte> block)
    {
        try
        {
            return block.Length < LargeBytes && !BlockCodec.ChangesSigner(block.Span);
        }
        catch (FormatException)
        {
            // The malformed block is reported later, when it is executed.
            return false;
        }
    }
}
