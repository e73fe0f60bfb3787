namespace Synod.Cli;

/// <summary>Reads a backup's list of ledgers, and makes a list that reveals only some of them.</summary>
internal static class LedgerList
{
    /// <summary>The state after the list's last block.</summary>
    public static ShardState Replay(BackupFolder folder)
    {
        var state = new ShardState(ShardKey.Directory);
        try
        {
            foreach (var (block, _) in folder.Read(ShardKey.Directory))
            {
                state.Commit(state.Replay(BlockCodec.Decode(block)));
            }

            return state;
        }
        catch (Exception e) when (e is FormatException or BlockRefusedException)
        {
            throw new CliException(ExitCode.VerificationFailed, $"{ShardKey.Directory}, block {state.Height + 1}: {e.Message}", e);
        }
    }

    /// <summary>The blocks of a new list. As in every chain of a copy, the first start adds the copy's own origin and key.</summary>
    public static List<byte[]> Of(IEnumerable<LedgerName> names, ShardState original)
    {
        var (state, blocks) = (new ShardState(ShardKey.Directory), new List<byte[]>());
        foreach (var ledger in names.Distinct().Select(name => Find(name, original)).OrderBy(ledger => ledger.Timestamp))
        {
            var draft = state.Draft(ledger.Timestamp, original.HeadProposer);
            if (state.Height == 0)
            {
                draft.OpenShard(1, original.Signers[0].Origin, original.Signers[0].Key);
            }

            var create = new CreateLedger(ledger.Name, ledger.Shards) { TimeZone = ledger.TimeZone, Together = ledger.Additions?.Together };
            if (!draft.TryExecute(create, History.Empty, default, out _))
            {
                throw new InvalidOperationException("A new block has no room for one entry.");
            }

            blocks.Add(BlockCodec.Encode(draft.Seal()));
            state.Commit(draft);
        }

        return blocks;
    }

    private static LedgerCreated Find(LedgerName name, ShardState list) => list.Ledgers.GetValueOrDefault(name) switch
    {
        null => throw new CliException(ExitCode.Refused, $"The backup has no ledger '{name}'."),
        { Additions.Members: not null } => throw new CliException(ExitCode.Refused, $"--ledger cannot copy '{name}', a consortium ledger."),
        var ledger => ledger,
    };
}
