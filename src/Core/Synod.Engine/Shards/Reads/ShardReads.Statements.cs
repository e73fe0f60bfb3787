using System.Runtime.CompilerServices;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>Statements of accounts, in either direction, with the details of their lines' transactions.</content>
internal sealed partial class ShardReads
{
    /// <summary>The starting point for reading an account's statement; null if there is no such account.</summary>
    /// <param name="height">The height of the newest block to include; null for all blocks.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    public async ValueTask<StatementHead?> FindStatementAsync(AccountId id, ulong? height, CancellationToken cancellationToken)
    {
        var head = _chain.Read(s => s.TryGetAccount(id, out var account)
            ? new StatementHead(
                account, new AccountRef(id, s.PlaceOf(id)), SeenIn(s), s.TreeSize, s.Legs.Of(id, AccountView.MaxPendingLegs))
            : null);
        if (head is null || height is null)
        {
            return head;
        }

        var (seen, size) = await ListedAsync(height, cancellationToken);
        return head with { Seen = seen, Size = size };
    }

    /// <summary>Reads a page of an account's statement, newest first, with the entries before a position of the tree.</summary>
    public async ValueTask<StatementPage> ReadStatementBeforeAsync(
        StatementHead head, ulong before, int limit, CancellationToken cancellationToken)
    {
        // The index may have blocks newer than this read's, whose lines are left out. One extra line is read: it has the totals before the
        // page's oldest entry, and shows whether there is more.
        var end = Math.Min(before, head.Size);
        var lines = await _chain.Index.StatementAsync(Key, head.Named, end, limit + 1, cancellationToken);
        var entries = await EntriesOfAsync(head.Account.Id, lines, Enumerable.Range(0, Math.Min(limit, lines.Count)), cancellationToken);
        return head.Page(entries, lines.Count > entries.Count ? entries[^1].Place.Index : null);
    }

    /// <summary>Reads a page of an account's statement, oldest first, with the entries from a position of the tree on.</summary>
    public async ValueTask<StatementPage> ReadStatementFromAsync(
        StatementHead head, ulong from, int limit, CancellationToken cancellationToken)
    {
        // Reads the page backwards, with two extra lines. The line after it shows whether there is more, and the line before it has its
        // starting totals.
        var end = Math.Min(await _chain.Index.StatementEndAsync(Key, head.Named, from, limit + 1, cancellationToken), head.Size);
        var lines = await _chain.Index.StatementAsync(Key, head.Named, end, limit + 2, cancellationToken);
        var count = lines.Count(line => line.Index >= from);
        var entries = await EntriesOfAsync(head.Account.Id, lines, Enumerable.Range(0, count).Reverse().Take(limit), cancellationToken);
        return head.Page(entries, count > entries.Count ? lines[count - 1 - entries.Count].Index : null);
    }

    /// <summary>
    /// Reads the entries for the wanted lines of an account's statement, and stops when the page has reached its size limit.
    /// </summary>
    /// <param name="lines">The statement lines from the index, newest first, followed by the next older line if there is one.</param>
    /// <param name="wanted">The indexes into <paramref name="lines"/> of the lines to return, in the order of the page.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    private async ValueTask<List<StatementEntry>> EntriesOfAsync(
        AccountId account, IReadOnlyList<StatementLine> lines, IEnumerable<int> wanted, CancellationToken cancellationToken)
    {
        var entries = new List<StatementEntry>();
        var size = 0L;
        await foreach (var line in LinesAsync(lines, wanted, cancellationToken))
        {
            entries.Add(line);
            size += PageSize.Of(line);
            if (size >= PageSize.Max)
            {
                break;
            }
        }

        return await DescribeAsync(account, entries, cancellationToken);
    }

    private async IAsyncEnumerable<StatementEntry> LinesAsync(
        IReadOnlyList<StatementLine> lines, IEnumerable<int> wanted, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var i in _blocks.ReadAheadAsync(wanted, i => lines[i].Index, cancellationToken))
        {
            // The next line in the list is the older one, and has the totals before this entry.
            var (index, after) = lines[i];
            var block = await _blocks.OfEntryAsync(index, cancellationToken);
            yield return new StatementEntry(
                block.Place(Key.Number, index), block.Entry(index), i + 1 < lines.Count ? lines[i + 1].Totals : default, after);
        }
    }

    /// <summary>
    /// Adds each transaction's reference and counterparties to an account's statement lines. Lines that no longer fit within the page's
    /// size limit are dropped.
    /// </summary>
    private async ValueTask<List<StatementEntry>> DescribeAsync(
        AccountId account, List<StatementEntry> entries, CancellationToken cancellationToken)
    {
        await _blocks.PrefetchAsync(
            [.. entries.Select(line => line.Entry).OfType<HoldCommitted>().Select(leg => leg.Position)], cancellationToken);
        for (var i = 0; i < entries.Count; i++)
        {
            if (entries[i].Entry is HoldCommitted committed)
            {
                entries[i] = entries[i] with { Home = await HomeOfAsync(committed, cancellationToken) };
            }
        }

        var described = new List<StatementEntry>(entries.Count);
        var size = 0L;
        foreach (var some in entries.Chunk(ChosenBlocks.ReadAhead))
        {
            // An entry that ends a pending transaction does not repeat its details, so read the entry that created the transaction.
            var creations = await CreationsOfAsync(
                [.. some.Select(line => line.Entry).OfType<ResolutionEntry>().Select(end => end.Id)], cancellationToken);
            var references = await new OriginalReferences(this).ForLinesAsync(
                [.. some.Select(line => line.Entry).OfType<TransactionEntry>(), .. creations.Values], cancellationToken);
            foreach (var line in some)
            {
                described.Add(line.Entry switch
                {
                    TransactionEntry creation => Describe(line, account, creation.Transfers, references[creation.Id]),
                    ResolutionEntry { Id: var id } => Describe(line, account, creations[id].Transfers, references[id]) with
                    {
                        DroppedAccounts = await DroppedAccountsAsync(creations[id], line.Entry, line.Place.Index, cancellationToken),
                    },
                    HoldCommitted committed => Describe(line, account, committed.Transfers, default),
                    _ => line,
                });
                size += PageSize.Of(described[^1]);
                if (size >= PageSize.Max)
                {
                    return described;
                }
            }
        }

        return described;
    }

    private static StatementEntry Describe(StatementEntry entry, AccountId account, TransferList transfers, Reference reference) =>
        entry with
        {
            Reference = reference,
            OtherSide =
            [
                .. transfers.Where(t => t.Debit == account || t.Credit == account).Select(t => t.Debit == account ? t.Credit : t.Debit)
                    .Distinct(),
            ],
        };

    private async ValueTask<int> HomeOfAsync(HoldCommitted committed, CancellationToken cancellationToken) =>
        ((TransactionPrepared)(await _blocks.OfEntryAsync(committed.Position, cancellationToken)).Entry(committed.Position)).Home;

    /// <summary>Reads the entry that created each of the given transactions. Unknown ids are left out.</summary>
    public async ValueTask<Dictionary<TransactionId, TransactionEntry>> CreationsOfAsync(
        IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken)
    {
        var creations = new Dictionary<TransactionId, TransactionEntry>();
        if (ids.Count > 0)
        {
            var places = await _chain.Index.FindTransactionsAsync(Key, ids, cancellationToken);
            await foreach (var (id, place) in _blocks.ReadAheadAsync(
                places.OrderBy(place => place.Value.Creation), place => place.Value.Creation, cancellationToken))
            {
                creations[id] = (TransactionEntry)(await _blocks.OfEntryAsync(place.Creation, cancellationToken)).Entry(place.Creation);
            }
        }

        return creations;
    }
}

/// <summary>An account whose statement is read, as it was when the reading began.</summary>
/// <param name="Named">The account's id and number, by which the index finds it.</param>
/// <param name="Seen">The newest block.</param>
/// <param name="Size">How many entries the tree had.</param>
/// <param name="Legs">The account's parts of cross-shard transactions that are set aside until the decision.</param>
internal sealed record StatementHead(
    Account Account, AccountRef Named, Seen Seen, ulong Size, (IReadOnlyList<Hold> Holds, LegSummary? Summary) Legs)
{
    /// <summary>Builds a page of this account's statement from the given lines.</summary>
    public StatementPage Page(IReadOnlyList<StatementEntry> lines, ulong? next) =>
        new(Account, lines, next, Seen) { Holds = Legs.Holds, Legs = Legs.Summary };
}
