using System.Numerics;

namespace Synod.Import;

/// <summary>The postings of one account up to some days after a file. They are signed like the lines of the mapping.</summary>
internal sealed class AccountPostings(ILedgerLines source, ImportLedger ledger, ImportMap map, AccountId account, Asset asset)
{
    public const int DaysAfter = 30;
    public const int DaysBefore = 90;

    private const int Batch = 1_000;

    private readonly Dictionary<TransactionId, Posting> _standing = [];
    private readonly Dictionary<TransactionId, Posting> _undone = [];
    private readonly Dictionary<TransactionId, DateOnly> _undos = [];
    private readonly Lazy<string?> _postingDay = new(map.FindPostingDay);
    private int _older;

    public AccountId Account => account;

    public Asset Asset => asset;

    public string MarkKey { get; } = Marks.KeyOf(account);

    /// <summary>1 if a debit is money that comes in, else -1.</summary>
    public int Sign { get; } = map.Accounts.Of(account)!.NormalSide == NormalSide.Debit ? 1 : -1;

    /// <summary>The postings, without undone imports and their reversals.</summary>
    public IReadOnlyCollection<Posting> All => _standing.Values;

    /// <summary>The day from which all postings were read. Of the older ones, only a limited number is.</summary>
    public DateOnly RecentFrom { get; private set; }

    /// <summary>A warning if that limit was reached; else null.</summary>
    public string? Warning { get; private set; }

    public Posting? Find(TransactionId id) => _standing.GetValueOrDefault(id);

    /// <summary>The id that a line or a fee has in the ledger, or gets there.</summary>
    public TransactionId CurrentId(TransactionId id) => _undone.Count == 0 ? id : ImportedLine.CurrentId(id, _undone.ContainsKey);

    /// <summary>The undone postings that are in the balance of a day, since their reversals have a later date.</summary>
    public IEnumerable<Posting> UndoneAfter(DateOnly day) =>
        _undone.Values.Where(p => p.Day <= day && _undos.GetValueOrDefault(ImportedLine.UndoOf(p.Id), DateOnly.MaxValue) > day);

    /// <summary>
    /// True if a posting is marked, or was not imported from this account's statements. The file's own ids need no lookup, nor do older
    /// postings whose amount no line has. It keeps no posting in memory, so it reads a history of any length.
    /// </summary>
    public async Task<bool> HasOthersAsync(
        DateOnly first, DateOnly last, Func<TransactionId, bool> isOfFile, Func<BigInteger, bool> hasAmount)
    {
        var candidates = UpTo(first, last, null, int.MaxValue)
            .Where(line => !isOfFile(line.Id) && (hasAmount(line.Debit * Sign) || ledger.Calendar.DayOf(line.EffectiveAt) >= RecentFrom));
        await foreach (var ids in candidates.Select(line => line.Id).Chunk(Batch))
        {
            var found = await source.FindAsync(ids);
            if (found.Values.Any(t => !t.IsUndo && (!t.Metadata.Has(ImportedLine.FileKey) || t.Metadata.Has(MarkKey) || IsTransfer(t))))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Reads the postings around some days, the older ones, and those further away that belong to the lines.</summary>
    /// <exception cref="TooManyItemsException">There are more than <paramref name="most"/> around these days.</exception>
    public async Task ReadAsync(IReadOnlyList<BankLine> lines, DateOnly first, DateOnly last, DateOnly? since, int most, int maxOlder)
    {
        await foreach (var batch in UpTo(first, last, since, maxOlder).Chunk(Batch))
        {
            var found = await source.FindAsync(batch.Select(line => line.Id));
            foreach (var line in batch)
            {
                // A read replica may have one shard's leg before it has the transaction.
                Add(found.GetValueOrDefault(line.Id) ?? new(line.Id, [], "", Metadata.None, null), line.EffectiveAt, line.Debit);
            }

            TooManyItemsException.ThrowIfOver(_standing.Count - _older, most, $"{account} has, around the file's days,", "postings");
        }

        // A line of a closed period may have been booked on any later date.
        var closed = lines.Where(line => ledger.ClosedBefore is { } end && line.Day <= ledger.Calendar.DayOf(end));
        foreach (var ids in closed.SelectMany(line => new[] { line.Id, line.FeeId }).Where(id => Find(id) is null).Chunk(Batch))
        {
            (await source.FindImportsAsync(ids)).Values.ToList().ForEach(Add);
        }

        // A match that reaches beyond these days must not be taken for an interrupted one.
        var sums = All.Where(p => p.Mark is not null).AggregateBy(p => p.Mark!, BigInteger.Zero, (sum, p) => sum + p.Amount).ToArray();
        foreach (var (mark, sum) in sums)
        {
            if (Marks.Read(mark, asset) is [_, ..] marked && Item.Sum(marked) != sum)
            {
                (await source.FindMarkedAsync(MarkKey, mark).ToListAsync()).ForEach(Add);
            }
        }
    }

    /// <summary>Counts a transaction that is still to be sent.</summary>
    public Posting Plan(SubmitTransaction planned)
    {
        Add(new BookedTransaction(planned.Id, planned.Transfers, planned.Reference.Value, planned.Metadata, planned.EffectiveAt));
        return _standing[planned.Id];
    }

    /// <summary>Counts a posting as undone on a day.</summary>
    public void PlanUndo(Posting posting, DateOnly day)
    {
        _standing.Remove(posting.Id);
        _undone[posting.Id] = posting;
        _undos[ImportedLine.UndoOf(posting.Id)] = day;
    }

    private async IAsyncEnumerable<BookedLine> UpTo(DateOnly first, DateOnly last, DateOnly? since, int maxOlder)
    {
        RecentFrom = since < first.AddDays(-DaysBefore) ? since.Value : first.AddDays(-DaysBefore);
        _older = 0;
        var from = ledger.Calendar.BeginOf(RecentFrom);
        Timestamp? before = last.Year <= LedgerDays.LastYear ? ledger.Calendar.BeginOf(last.AddDays(DaysAfter + 1)) : null;
        await foreach (var line in source.ReadAsync(account, default, before))
        {
            if (line.EffectiveAt < from && ++_older > maxOlder)
            {
                Warning = $"{account} has a long history: its postings up to {ledger.Calendar.DayOf(line.EffectiveAt):O} were not compared";
                yield break;
            }

            yield return line;
        }
    }

    private IEnumerable<AccountId> OtherSideOf(BookedTransaction known) => known.Transfers
        .Where(t => t.Debit == account || t.Credit == account).Select(t => t.Debit == account ? t.Credit : t.Debit).Distinct();

    // Only its id tells whose statement an import came from. If that names neither account, a category of this mapping decides.
    private bool IsTransfer(BookedTransaction import)
    {
        var own = ImportedLine.FitOf(import.Id, account);
        var prefix = map.Id.Template.Beginning;
        var isByPrefix = own == 0 && prefix.Length > 0;
        return !(isByPrefix && import.Id.Value.StartsWith(prefix, StringComparison.Ordinal))
            && OtherSideOf(import).Any(other => ImportedLine.FitOf(import.Id, other) > own
                || (isByPrefix && ((StatementTransfers)map.Transfers).Categories.Contains(other.Value)));
    }

    private void Add(BookedTransaction known)
    {
        if (known.EffectiveAt is { } date)
        {
            Add(known, date, known.Transfers.DebitOf(account));
        }
    }

    private void Add(BookedTransaction known, Timestamp date, BigInteger debit)
    {
        var day = ledger.Calendar.DayOf(date);
        var metadata = known.Metadata;
        if (known.IsUndo)
        {
            _undos[known.Id] = day;
        }
        else if (!debit.IsZero || metadata.Has(ImportedLine.FileKey))
        {
            var isImport = metadata.Has(ImportedLine.FileKey);
            var posted = isImport && _postingDay.Value is { } column ? metadata.ValueOf(column)?.Split('T')[0] : null;
            (known.IsUndone ? _undone : _standing).TryAdd(known.Id, new Posting(known.Id, day, debit * Sign)
            {
                EffectiveAt = date,
                Reference = known.Reference.Length > 0 ? known.Reference : known.OriginalReference ?? "",
                Texts = [.. Marks.TextsOf(metadata)],
                OtherSide = [.. OtherSideOf(known)],
                Mark = metadata.ValueOf(MarkKey) is { } mark && Marks.Read(mark, asset) is not null ? mark : null,
                Revision = known.Revision,
                Reverses = known.Reverses,
                IsTransfer = isImport && IsTransfer(known),
                ImportedPostingDay = LedgerDays.FromIso(posted),
                ImportedDay = isImport ? LedgerDays.FromIso(metadata.ValueOf(ImportedLine.DayKey)) ?? day : null,
            });
        }
    }
}

/// <summary>A reconciliation has more lines or postings than its host holds.</summary>
internal sealed class TooManyItemsException(string message) : Exception(message)
{
    public static void ThrowIfOver(int count, int most, string subject, string items)
    {
        if (count > most)
        {
            throw new TooManyItemsException($"{subject} more than {most.Grouped()} {items}: reconcile a shorter period.");
        }
    }
}
