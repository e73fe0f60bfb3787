namespace Synod.Ledger.Tests;

/// <summary>Offers hand-made entries to a replay and to the auditor.</summary>
internal static class ForgedBlocks
{
    /// <summary>Why a replay refuses a next block with these entries; null if it accepts it.</summary>
    public static string? ReplayFaultOf(this TestShard shard, Entry[] entries)
    {
        var head = shard.State.Head!;
        var header = head with { Height = head.Height + 1, Previous = head.Hash(), Timestamp = entries[0].Timestamp };
        var bytes = entries.Select(entry => (ReadOnlyMemory<byte>)EntryCodec.Encode(entry)).ToArray();
        var block = BlockCodec.Decode(BlockCodec.Encode(new Block(header, bytes, entries, [])));
        var fault = Record.Exception(() => BlockReplay.HeaderOf(shard.State, block));
        return fault is null ? null : Assert.IsType<BlockRefusedException>(fault).Reason;
    }

    /// <summary>The fault that the auditor's own books find in a next block with these entries; null for none.</summary>
    public static string? AuditFaultOf(this TestShard shard, Entry[] last, AuditBooks? books = null)
    {
        books ??= new AuditBooks(new RememberedTransactions());
        return shard.Blocks.SelectMany(block => BlockCodec.Decode(block).Entries).Concat(last)
            .Select(entry => books.Add(entry, default, EntryCodec.Encode(entry))).FirstOrDefault(fault => fault is not null)
            ?? books.BlockEndProblem();
    }
}
