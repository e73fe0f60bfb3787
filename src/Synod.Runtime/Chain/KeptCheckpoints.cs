namespace Synod.Runtime;

/// <summary>
/// Says which checkpoints an index always has. For a block of one payment, the checkpoint is most of the index's data, and it can
/// be signed again from the block's header. The kept ones prove the other blocks when that is not possible.
/// </summary>
/// <remarks>
/// A block's checkpoint is left out only if it is optional. If the next block then has another signer, or the shard stops, it is added.
/// </remarks>
internal static class KeptCheckpoints
{
    private const ulong Interval = 128;

    // Beside a larger block a checkpoint costs little, and signing it again would mean reading the whole block.
    private const int LargeEntries = 64;
    private const int LargeBytes = 64 << 10;

    /// <summary>The first height from this one on whose checkpoint is kept whatever its block has.</summary>
    public static ulong NextFrom(ulong height) => (height + Interval - 1) / Interval * Interval;

    /// <summary>False at each interval, for a large block, and for the first block of a key or a timeline.</summary>
    public static bool IsOptional(BlockDraft draft) =>
        draft.Height % Interval != 0 && draft.EntryCount < LargeEntries && !BeginsSigner(draft);

    /// <summary>True for the first block of a key or a timeline.</summary>
    public static bool BeginsSigner(BlockDraft draft) => draft.Signers.Newest?.Position >= draft.FirstIndex;

    /// <summary>True if the newest block's optional checkpoint may be deferred. That of a shard's last block may not.</summary>
    public static bool MayWait(BlockDraft draft) => draft.Height % ILateCheckpoints.SignedEvery != 0 && !draft.Stage.HasEnded;

    /// <summary>True if a block that is not executed yet is small, and changes neither key nor timeline.</summary>
    public static bool KeepsSigner(ReadOnlyMemory<byte> block)
    {
        try
        {
            return block.Length < LargeBytes && !BlockCodec.ChangesSigner(block.Span);
        }
        catch (FormatException)
        {
            // Executing the block reports it.
            return false;
        }
    }
}
