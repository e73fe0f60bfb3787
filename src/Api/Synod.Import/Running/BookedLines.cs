using System.Numerics;

namespace Synod.Import;

/// <summary>
/// The postings that a ledger had before an import, on the accounts and days of its lines, as long as no line has claimed them. A day of an
/// account is read before any of its lines is sent, so the import's own postings are not among them.
/// </summary>
internal sealed class BookedLines(ILedgerLines ledger, LedgerCalendar calendar)
{
    /// <summary>How many reads of the ledger are under way at a time.</summary>
    public static readonly ParallelOptions Reads = new() { MaxDegreeOfParallelism = 32 };

    // With more accounts, each is read once, to its end. A request per account and batch would take longer than the import.
    private const int FewAccounts = 8;

    private readonly Dictionary<AccountId, (DateOnly From, DateOnly Before)> _read = [];
    private readonly Dictionary<(AccountId, TransactionId), LinkedListNode<BookedLine>> _byId = [];
    private readonly Dictionary<(AccountId, DateOnly, BigInteger), LinkedList<BookedLine>> _alike = [];

    // The first id of each line that was undone, by the id under which it went in again.
    private readonly Dictionary<TransactionId, (TransactionId Id, int Undos)> _firstIds = [];

    /// <summary>Notes an account that this import opened, and that therefore has no postings.</summary>
    public void Opened(AccountId account) => _read[account] = (DateOnly.MinValue, DateOnly.MaxValue);

    /// <summary>The day of a line.</summary>
    public DateOnly DayOf(MappedRow row) => calendar.DayOf(row.Transaction!.EffectiveAt!.Value);

    /// <summary>The id that a posting's line has in its file.</summary>
    public TransactionId LineIdOf(BookedLine line) => _firstIds.TryGetValue(line.Id, out var first) ? first.Id : line.Id;

    /// <summary>Reads the days of some lines that are not read yet; false if there is no posting to compare them with.</summary>
    public async Task<bool> ReadAsync(IReadOnlyList<MappedRow> rows)
    {
        var wanted = new List<(AccountId Account, DateOnly From, DateOnly Before)>();
        var accounts = rows.GroupBy(row => row.Account, row => row.Transaction!.EffectiveAt!.Value).ToArray();
        foreach (var dates in accounts)
        {
            var from = calendar.DayOf(dates.Min());
            var before = accounts.Length > FewAccounts ? DateOnly.MaxValue : DayAfter(calendar.DayOf(dates.Max()));
            var read = _read.GetValueOrDefault(dates.Key, (From: from, Before: from));
            wanted.AddRange(from < read.From ? [(dates.Key, from, read.From)] : []);
            wanted.AddRange(before > read.Before ? [(dates.Key, read.Before, before)] : []);
            _read[dates.Key] = (from < read.From ? from : read.From, before > read.Before ? before : read.Before);
        }

        await Parallel.ForEachAsync(wanted, Reads, async (part, cancel) =>
        {
            var before = part.Before == DateOnly.MaxValue ? (Timestamp?)null : calendar.BeginOf(part.Before);
            var lines = await ledger.ReadAsync(part.Account, calendar.BeginOf(part.From), before).Where(l => l.IsDated).ToListAsync(cancel);
            lock (_alike)
            {
                Add(part.Account, lines);
            }
        });
        return _byId.Count > 0;
    }

    /// <summary>Claims the posting that has the id of a line; null if there is none.</summary>
    public BookedLine? Claim(MappedRow row)
    {
        if (!_byId.Remove((row.Account, row.Transaction!.Id), out var node))
        {
            return null;
        }

        Remove(row.Account, node);
        return node.Value;
    }

    /// <summary>The first unclaimed postings with the account, the day and the amount of a line.</summary>
    public BookedLine[] Alike(MappedRow row, int most)
    {
        var debit = row.Transaction!.Transfers.DebitOf(row.Account);
        return _alike.TryGetValue((row.Account, DayOf(row), debit), out var lines) ? [.. lines.Take(most)] : [];
    }

    /// <summary>Takes a posting out of those that are <see cref="Alike"/>. The line with its id can still claim it.</summary>
    public void PassOver(AccountId account, BookedLine line)
    {
        if (_byId.TryGetValue((account, LineIdOf(line)), out var node))
        {
            Remove(account, node);
        }
    }

    private static DateOnly DayAfter(DateOnly day) => day == DateOnly.MaxValue ? day : day.AddDays(1);

    private void Add(AccountId account, List<BookedLine> lines)
    {
        var undos = lines.Select(line => line.Id).Where(id => id.AsSpan().EndsWith("/undo"u8)).ToHashSet();
        lines.Reverse();
        foreach (var line in lines.Where(line => !undos.Contains(line.Id)))
        {
            if (undos.Count > 0 && undos.Contains(ImportedLine.UndoOf(line.Id)))
            {
                var first = _firstIds.GetValueOrDefault(line.Id, (line.Id, Undos: 0));
                _firstIds[ImportedLine.IdAfter(first.Id, first.Undos + 1)] = (first.Id, first.Undos + 1);
                continue;
            }

            var key = (account, calendar.DayOf(line.EffectiveAt), line.Debit);
            if (!_alike.TryGetValue(key, out var alike))
            {
                _alike.Add(key, alike = []);
            }

            var node = new LinkedListNode<BookedLine>(line);
            if (_byId.TryAdd((account, LineIdOf(line)), node))
            {
                alike.AddLast(node);
            }
        }
    }

    private void Remove(AccountId account, LinkedListNode<BookedLine> node)
    {
        if (node.List is { } alike)
        {
            alike.Remove(node);
            if (alike.Count == 0)
            {
                _alike.Remove((account, calendar.DayOf(node.Value.EffectiveAt), node.Value.Debit));
            }
        }
    }
}
