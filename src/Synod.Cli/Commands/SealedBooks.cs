using Synod.Client;
using Synod.Hosting;

namespace Synod.Cli;

/// <summary>
/// The changes of a sealed ledger: its scheduled transactions still post, and its pending ones expire. An earlier export lacks these
/// changes, and a purge destroys their only record.
/// </summary>
internal sealed class SealedBooks(CommandSession session, LedgerName ledger)
{
    // Covers the time between the comparison and the shards' last blocks, and a difference between the clocks.
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(10);

    public static CliException Refusal(string why, string advice) => new(ExitCode.Refused, $"{why}. Nothing was purged. {advice}");

    /// <summary>Warns of the scheduled transactions that are still open.</summary>
    public async Task WarnOfScheduledAsync()
    {
        if (await DescribeScheduledAsync() is { } text)
        {
            session.Output.Note($"Warning: {text}.");
        }
    }

    /// <summary>Describes the scheduled transactions that are still open; null for none, or if the caller may not list them.</summary>
    public async Task<string?> DescribeScheduledAsync()
    {
        try
        {
            return await ScheduledAsync() is [_, ..] due
                ? $"Scheduled transactions still post in the sealed ledger '{ledger}'. Open: {Texts.Number(due.Count)}, "
                    + $"the last due at {due.Max()}. An export lacks those that post later, and a purge drops those that are still open"
                : null;
        }
        catch (SynodProblemException e) when (e.Status is 403 or 410)
        {
            // The key may not list transactions, or the purge has begun meanwhile.
            return null;
        }
    }

    /// <summary>Describes the scheduled transactions that have posted since the seal; null for none. An expiry moves no money.</summary>
    public async Task<string?> DescribePostedAsync(Timestamp sealedAt) =>
        await FindLastAsync(await HeadsAsync(), header => header.Timestamp >= sealedAt, entry => entry is PendingPosted) is { } time
            ? $"Scheduled transactions have posted since '{ledger}' was sealed, most recently at {time}. Earlier exports lack them"
            : null;

    /// <summary>Audits an export of the ledger, and returns the report of each shard, by number.</summary>
    /// <exception cref="CliException">The file is damaged, or is not an export of this ledger.</exception>
    public async Task<AuditReport[]> AuditAsync(string path)
    {
        using var scratch = new ScratchFiles(Path.GetTempPath(), AuditCommand.RoomNeeded, session.Cancel);
        await using var file = File.Exists(path) ? SharedFile.OpenRead(path) : throw CliException.Usage($"There is no file '{path}'.");
        var audit = await session.Output.WithProgressAsync("audit", 0, progress =>
        {
            var running = new AuditSession([], scratch) { Progress = progress };
            FileAudit.Run(file, running, ledger, session.Cancel);
            return Task.FromResult(running);
        });
        return audit.IsValid
            ? [.. audit.Verdicts.Select(verdict => verdict.Report!).OrderBy(report => report.Shard.Number)]
            : throw new CliException(ExitCode.VerificationFailed, $"'{path}' fails 'synod audit'. Nothing was purged. Export again.");
    }

    /// <summary>Requires that an audited export has all changes of the books, and that no posting is about to follow.</summary>
    /// <exception cref="CliException">A purge would destroy more than the export has.</exception>
    public async Task RequireExportedAsync(string path, AuditReport[] exported)
    {
        // In this order, a transaction that posts meanwhile shows in the list or in the blocks. One that is long overdue is held back by
        // a freeze, which cannot end in a sealed ledger.
        var now = session.Host.Clock.GetUtcNow();
        if ((await ScheduledAsync()).Where(time => (time.ToDateTimeOffset() - now).Duration() <= Margin).ToArray() is [_, ..] due)
        {
            throw Refusal($"A scheduled transaction posts at {due.Max()}, and '{path}' would lack it", "Export again after that time.");
        }

        var heads = await HeadsAsync();
        if (exported.Length != heads.Count || !await heads.ToAsyncEnumerable().AllAsync(ContinuesAsync, session.Cancel))
        {
            throw Refusal($"'{path}' is not an export of this service's ledger '{ledger}'", "Export again.");
        }

        if (await FindLastAsync(heads, header => header.Height > exported[header.Shard.Number].Blocks, ChangesBooks) is { } last)
        {
            throw Refusal($"The books of '{ledger}' have changed since the export '{path}', most recently at {last}", "Export again.");
        }

        async ValueTask<bool> ContinuesAsync(HeadDetails head, CancellationToken cancel) => exported[head.Shard] is var report
            && report.Blocks <= head.Height && (await BlockAsync(head.Shard, report.Blocks)).Header.Hash() == report.HeadHash;
    }

    private static bool ChangesBooks(Entry entry) => entry is not (TimePassed or SettingChanged or SignerChanged or AcceptorsChanged
        or ShardStateChanged or AuthorsNamed or BalanceStated or ClosedBalanceStated or DayBegun);

    private ValueTask<List<Timestamp>> ScheduledAsync() => session.Client
        .ListTransactionsAsync(ledger, new TransactionQuery { Status = TransactionStatus.Pending }, cancellationToken: session.Cancel)
        .Where(pending => pending.PostAt is not null).Select(pending => pending.PostAt!.Value).ToListAsync(session.Cancel);

    private async Task<IReadOnlyList<HeadDetails>> HeadsAsync() => (await session.Client.ReadLedgerAsync(ledger, session.Cancel)).Heads;

    private async Task<Block> BlockAsync(int shard, ulong height) =>
        BlockCodec.Decode(await session.Client.ReadBlockAsync(ledger, shard, height, session.Cancel));

    // Reads each shard backwards from its head, as long as the blocks are recent.
    private async Task<Timestamp?> FindLastAsync(
        IReadOnlyList<HeadDetails> heads, Func<BlockHeader, bool> isRecent, Func<Entry, bool> counts)
    {
        var times = new List<Timestamp?>();
        foreach (var head in heads)
        {
            for (var at = head.Height; at > 0 && await BlockAsync(head.Shard, at) is var block && isRecent(block.Header); at--)
            {
                if (block.Entries.Any(counts))
                {
                    times.Add(block.Header.Timestamp);
                    break;
                }
            }
        }

        return times.Max();
    }
}
