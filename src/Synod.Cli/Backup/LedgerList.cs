namespace Synod.Cli;

/// <summary>Makes a list of ledgers that reveals only some of a backup's.</summary>
internal static class LedgerList
{
    /// <summary>The blocks of a new list. As in every chain of a copy, the first start adds the copy's own origin and key.</summary>
    public static List<byte[]> Of(IReadOnlyList<LedgerName> names, BackupFolder folder)
    {
        var original = folder.Replay(ShardKey.Directory);
        if (names.Select(name => CopyProblem(name, original)).OfType<string>().FirstOrDefault() is { } why)
        {
            throw new CliException(ExitCode.Refused, why);
        }

        var state = new ShardState(ShardKey.Directory);
        var blocks = new List<byte[]>();

        // Entries of one block stay together. A further block would get a later time, and cursors name a ledger's time of creation.
        var commandsByTime = from entry in folder.EntriesOf(ShardKey.Directory)
                             let command = CommandOf(entry, names)
                             where command is not null
                             group command by entry.Timestamp;
        foreach (var commands in commandsByTime)
        {
            var draft = state.Draft(commands.Key, original.HeadProposer);
            if (state.Height == 0)
            {
                draft.OpenShard(1, original.Signers[0].Origin, original.Signers[0].Key);
            }

            foreach (var command in commands)
            {
                if (!draft.TryExecute(command, History.Empty, default, out _))
                {
                    throw new InvalidOperationException("A new block has no room for the entries of an original one.");
                }
            }

            blocks.Add(BlockCodec.Encode(draft.Seal()));
            state.Commit(draft);
        }

        return blocks;
    }

    private static Ledger.Command? CommandOf(Entry entry, IReadOnlyList<LedgerName> names) => entry switch
    {
        LedgerCreated ledger when names.Contains(ledger.Name) => new CreateLedger(ledger.Name, ledger.Shards)
        {
            TimeZone = ledger.TimeZone,
            Together = ledger.Additions?.Together,
            MarksEventIds = ledger.MarksEventIds,
        },
        LedgerStateChanged step when names.Contains(step.Name) => new ChangeLedgerState(step.Name, step.State, step.Step)
        {
            By = step.By,
            Grace = step.State == LedgerState.Sealed ? step.PurgeAfter.ToDateTimeOffset() - step.Timestamp.ToDateTimeOffset() : default,
        },
        _ => null,
    };

    private static string? CopyProblem(LedgerName name, ShardState list) => list.Ledgers.GetValueOrDefault(name) switch
    {
        null => $"The backup has no ledger '{name}'.",
        { Additions.Members: not null } => $"'{name}' is a consortium ledger, which --ledger cannot copy. Restore the whole backup.",
        _ => list.DeletionOf(name).State > LedgerState.Sealed ? $"The ledger '{name}' was deleted before this backup." : null,
    };
}
