using Synod.Client;

namespace Synod.Cli;

/// <summary>
/// Finds the ledgers of a pattern that have grown or were purged, without a request to any of them. It compares the lists of heads
/// (docs/reference/api/blocks.md) with the mirror's progress.
/// </summary>
internal sealed class PatternWatch(SynodClient client, MirrorScope scope, MirrorProgress progress) : ILedgerWatch
{
    private const int PollsInMinute = 60;

    // A block has its time before it is chosen. The list of changes, each minute, finds the blocks that took longer.
    private static readonly TimeSpan Overlap = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan OverlapOfChanges = TimeSpan.FromMinutes(1);

    // A store without change rows shows a delayed block only among all heads.
    private static readonly TimeSpan MaxIncomplete = TimeSpan.FromHours(1);

    private static readonly ShardKey Directory = new(LedgerName.Directory, 0);

    private long _polls;

    // The heads of the last poll that were lower than the mirror's.
    private HashSet<HeadSummary> _lowerHeads = [];

    // Null until the first scan. A poll moves it only when all its requests have succeeded, so a failed poll loses nothing.
    private Position? _position;

    /// <summary>Checks that the service lists its heads for this caller.</summary>
    /// <exception cref="CliException">It does not.</exception>
    public static async Task CheckAsync(SynodClient client, MirrorScope scope, TimeProvider clock, CancellationToken cancellationToken)
    {
        try
        {
            await client.ReadHeadsAsync(Timestamp.Max, cancellationToken);
        }
        catch (SynodProblemException exception) when (exception.Status is 403 or 404)
        {
            var remedy = exception.Status == 403
                ? "Use a key that may read all ledgers"
                : "An embedded ledger has no such route. Use a server or a silo";
            var message = $"The pattern '{scope}' needs GET /v1/heads. {remedy}, or mirror each ledger by its name.\n{exception.Message}";
            throw new CliException(ExitCode.Refused, message, exception);
        }

        // A list of heads can be a second old. After this pause, the first scan has every block from before the mirror's start.
        await Task.Delay(TimeSpan.FromSeconds(1), clock, cancellationToken);
    }

    public async Task<LedgerChanges> PollAsync(CancellationToken cancellationToken)
    {
        if (_position is not { } last || last.CompleteAt < Before(last.ReadAt, MaxIncomplete))
        {
            return await ScanAsync(cancellationToken);
        }

        var readsChanges = ++_polls % PollsInMinute == 0;
        var list = readsChanges
            ? await client.ReadChangedHeadsAsync(Before(last.CompleteAt, OverlapOfChanges), cancellationToken)
            : await client.ReadHeadsAsync(Before(last.ReadAt, Overlap), cancellationToken);
        var directoryHeight = list.Heads.FirstOrDefault(head => head.Ledger == Directory.Ledger)?.Height ?? last.DirectoryHeight;
        var purged = await ReadTombstonesAsync(last.DirectoryHeight + 1, directoryHeight, cancellationToken);

        // A service that is starting may not let ledgers sleep yet. Its list then lacks the sleeping ones, although it is complete.
        var isComplete = readsChanges && list is { Complete: true, Sleeps: true };
        _position = new Position(list.Now, isComplete ? list.Now : last.CompleteAt, directoryHeight);
        return new LedgerChanges(FindChanged(list), purged);
    }

    private static Timestamp Before(Timestamp time, TimeSpan span) => new(Math.Max(0, time.Microseconds - (long)span.TotalMicroseconds));

    // A lower head is usually that of a list that lags. But a recovery with data loss lowers a head too, and the mirror must report that.
    // So it causes one read of its ledger, and not one for each poll that repeats it.
    private LedgerName[] FindChanged(HeadList list)
    {
        var differing = list.Heads.Where(head => scope.Covers(head.Ledger) && !progress.IsAt(head)).ToArray();
        LedgerName[] changed = [.. differing.Except(_lowerHeads).Select(head => head.Ledger).Distinct()];
        _lowerHeads = [.. differing.Where(progress.IsPast)];
        return changed;
    }

    // A ledger is due unless the heads of all its shards prove that it is up to date: the lists omit a shard without a leader.
    private async Task<LedgerChanges> ScanAsync(CancellationToken cancellationToken)
    {
        var directory = await client.ReadLedgerAsync(Directory.Ledger, cancellationToken);
        var query = new LedgerQuery { Prefix = scope.Prefix.Length > 0 ? scope.Prefix : null, IncludesDeleted = true };
        var listed = await client.FindLedgersAsync(query, cancellationToken: cancellationToken)
            .Where(ledger => scope.Covers(ledger.Name))
            .ToListAsync(cancellationToken);
        var (now, upToDate) = await CountUpToDateShardsAsync(cancellationToken);
        _position = new Position(now, now, _position?.DirectoryHeight ?? directory.Heads[0].Height);

        var byDeletion = listed.ToLookup(ledger => ledger.State is LedgerState.Deleted or LedgerState.Purged);
        var changed = byDeletion[false].Where(ledger => upToDate.GetValueOrDefault(ledger.Name) < ledger.Shards);

        // A mirrored ledger that the service no longer knows is due too, so that its failure shows.
        var mirrored = progress.Ledgers.Where(scope.Covers).ToArray();
        var unknown = mirrored.Except(listed.Select(ledger => ledger.Name));
        var purged = mirrored.Intersect(byDeletion[true].Select(ledger => ledger.Name));
        return new LedgerChanges([.. changed.Select(ledger => ledger.Name), .. unknown], [.. purged]);
    }

    /// <returns>The service's time of the first page, and for each ledger the number of its shards that the mirror has whole.</returns>
    private async Task<(Timestamp Now, Dictionary<LedgerName, int> Shards)> CountUpToDateShardsAsync(CancellationToken cancellationToken)
    {
        // A page begins after a name, and the prefix may itself be one.
        var page = await client.ReadHeadPageAsync(scope.Prefix.Length == 0 ? "" : scope.Prefix[..^1], cancellationToken);
        var now = page.Now;
        var shards = new Dictionary<LedgerName, int>();
        while (true)
        {
            foreach (var head in page.Heads.Where(head => scope.Covers(head.Ledger) && progress.IsAt(head)))
            {
                shards[head.Ledger] = shards.GetValueOrDefault(head.Ledger) + 1;
            }

            if (page.Next is not { } next || IsPastPrefix(next))
            {
                return (now, shards);
            }

            page = await client.ReadHeadPageAsync(next, cancellationToken);
        }
    }

    private bool IsPastPrefix(string name) =>
        string.CompareOrdinal(name, scope.Prefix) > 0 && !name.StartsWith(scope.Prefix, StringComparison.Ordinal);

    // No list of heads has a purged ledger. The chain of the list of ledgers has its tombstone.
    private async Task<List<LedgerName>> ReadTombstonesAsync(ulong first, ulong last, CancellationToken cancellationToken)
    {
        var purged = new List<LedgerName>();
        var height = first;
        await foreach (var block in new ChainReader(client, cancellationToken).BlocksAsync(Directory, first, last))
        {
            purged.AddRange(ShardFeed.Decode(block, Directory, height++).Entries.OfType<LedgerStateChanged>()
                .Where(change => change.State == LedgerState.Deleted && scope.Covers(change.Name))
                .Select(change => change.Name));
        }

        return purged;
    }

    /// <param name="ReadAt">The service's time of the last list.</param>
    /// <param name="CompleteAt">The service's time of the last list that has missed no block.</param>
    /// <param name="DirectoryHeight">The newest block of the list of ledgers that was searched for tombstones.</param>
    private sealed record Position(Timestamp ReadAt, Timestamp CompleteAt, ulong DirectoryHeight);
}
