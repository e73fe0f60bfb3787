namespace Synod.Ledger;

/// <summary>A fault within a block: the entry if it can be named, and the reason including how certain it is.</summary>
internal readonly record struct BlockFault(int? EntryPosition, string Reason);

/// <summary>
/// Locates the change in an inconsistent block, using its bytes, the state before it, and any leaf hashes stored elsewhere.
/// </summary>
/// <param name="before">The state before the block.</param>
/// <param name="frame">The block, taken apart.</param>
internal sealed class BlockExaminer(ShardState before, BlockFrame frame)
{
    private Hash256[] Leaves => field ??= MerkleHash.Leaves([.. frame.EntryBytes]);

    private BlockHeader Header => frame.Header;

    private bool LeadsToHeader => LeadToHeader(Leaves);

    /// <summary>Compares the entries with leaf hashes that were kept apart from the block, if any; null if all agree.</summary>
    public BlockFault? Compare(IReadOnlyList<Hash256>? kept)
    {
        if (kept is null)
        {
            return null;
        }

        if (kept.Count != Leaves.Length)
        {
            return new BlockFault(null, $"There are {kept.Count} kept leaf hashes for its {Leaves.Length} entries.");
        }

        var differing = Enumerable.Range(0, Leaves.Length).Where(i => kept[i] != Leaves[i]).ToArray();
        if (differing.Length == 0)
        {
            return LeadsToHeader
                ? null
                : new BlockFault(
                    null, "Its entries are those whose leaf hashes were kept: the tree size or root in its header was changed.");
        }

        var count = differing.Length == 1 ? "" : $" So are {differing.Length - 1} more.";
        if (LeadsToHeader)
        {
            return new BlockFault(
                differing[0], "The entries lead to the tree root in the header, and the kept leaf hash of this one is another: "
                + $"the kept hash was changed, not the block.{count}");
        }

        return LeadToHeader(kept)
            ? new BlockFault(
                differing[0], "Its bytes were changed: its kept leaf hash, which leads to the tree root in the header, is another."
                + count)
            : new BlockFault(
                differing[0], "Its bytes or its kept leaf hash were changed, for they differ; neither leads to the tree root in the header."
                + count);
    }

    /// <summary>Reads the entries. Returns the fault of an entry, or a contradiction with the header; null for none.</summary>
    public BlockFault? Read(out Block block)
    {
        var entries = new Entry[frame.EntryBytes.Count];
        block = new Block(Header, frame.EntryBytes, entries, frame.Attachments);
        for (var i = 0; i < entries.Length; i++)
        {
            try
            {
                entries[i] = EntryCodec.Decode(frame.EntryBytes[i]);
            }
            catch (FormatException e)
            {
                return new BlockFault(i, e.Message);
            }
        }

        // If all entries agree on a time that differs from the header's, the header is wrong.
        var time = entries[0].Timestamp;
        return time != Header.Timestamp && LeadsToHeader && entries.All(entry => entry.Timestamp == time)
            ? new BlockFault(null, $"The time in its header was changed: its entries, which the tree root confirms, say {time}.")
            : null;
    }

    /// <summary>
    /// The fault of a block whose entries do not lead to the header's tree root, found without stored leaf hashes; null if they do.
    /// </summary>
    public BlockFault? ExamineRoot(Block block)
    {
        if (LeadsToHeader)
        {
            return null;
        }

        const string Mismatch = "The entries do not lead to the tree size and root in the header";
        try
        {
            var made = BlockReplay.HeaderOf(before, block);
            return made.StateDigest == Header.StateDigest
                ? new BlockFault(null, $"{Mismatch}, though they lead to its state digest: the size or root was changed, or an "
                    + "entry where the state does not depend on it (a reference, a commitment). Kept leaf hashes would tell.")
                : new BlockFault(null, $"{Mismatch}, nor to its state digest: an entry was changed. Kept leaf hashes would tell which.");
        }
        catch (BlockRefusedException e)
        {
            return new BlockFault(e.EntryPosition, $"{e.Reason} {Mismatch}: this entry was changed, or one before it.");
        }
    }

    private bool LeadToHeader(IReadOnlyList<Hash256> leaves)
    {
        var frontier = before.Frontier.Clone();
        frontier.Append([.. leaves]);
        return frontier.Size == Header.TreeSize && frontier.Root() == Header.TreeRoot;
    }
}

/// <summary>
/// A broken link: a block's hash of its predecessor does not match, so one of the two was changed. If a later block or a checkpoint
/// confirms the later block's hash, the predecessor is the changed one.
/// </summary>
/// <param name="Height">The later block's height.</param>
/// <param name="Hash">The hash of the later block's header.</param>
/// <param name="Named">The predecessor's hash according to the later block.</param>
/// <param name="Before">The predecessor's actual hash.</param>
internal sealed record LinkDoubt(ulong Height, Hash256 Hash, Hash256 Named, Hash256 Before)
{
    /// <summary>Determines from a witness which block was changed, and gives the reason.</summary>
    /// <param name="isConfirmed">True if the witness names the later block's hash; false if it names another.</param>
    /// <param name="witness">The witness's name, for the message.</param>
    public (ulong Height, string Reason) Resolve(bool isConfirmed, string witness) => isConfirmed
        ? (Height - 1, $"Its header was changed, or the block exchanged: its hash is {Before}, and the next block, whose own hash "
            + $"{witness} confirms, names {Named}.")
        : (Height, $"Its header was changed, or the block exchanged: it names {Named} as the block before, which is {Before}, and "
            + $"{witness} does not bear it out.");

    /// <summary>The verdict if there is no witness.</summary>
    public (ulong Height, string Reason) Leave() => (
        Height, $"It names {Named} as the block before, which is {Before}. One of the two was changed, and nothing was given that "
        + "says which: the next block, or a checkpoint of either, would.");
}
