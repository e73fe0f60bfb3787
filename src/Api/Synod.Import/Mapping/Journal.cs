using System.Numerics;

namespace Synod.Import;

/// <summary>
/// Reads the lines of another program's journal. A line debits or credits the account that it names: an incoming amount is a debit.
/// </summary>
/// <param name="account">The line's account.</param>
/// <param name="against">The account that is credited, where each line names both; else null.</param>
/// <param name="amount">The line's amount.</param>
/// <param name="accounts">The accounts that may be used.</param>
internal sealed class JournalTransfers(Template account, Template? against, LineAmount amount, AccountPatterns accounts) : ILineTransfers
{
    public IEnumerable<string> Columns => [.. account.Columns, .. against?.Columns ?? [], .. amount.Columns];

    public IEnumerable<string> AmountColumns => amount.Columns;

    public LineMove? Of(LineValues line, Asset asset, out string problem)
    {
        var other = default(AccountId);
        if (!amount.TryRead(line, asset, out var debit, out problem))
        {
            return null;
        }

        if (debit.IsZero)
        {
            return new LineMove([], default, debit, debit);
        }

        if (!accounts.TryName(account, line, out var own, out problem)
            || (against is not null && !accounts.TryName(against, line, out other, out problem)))
        {
            return null;
        }

        var moved = new Amount((UInt128)BigInteger.Abs(debit));
        return new LineMove(
            against is null ? [] : [debit.Sign > 0 ? new Transfer(own, other, moved) : new Transfer(other, own, moved)], own, debit, debit);
    }
}

/// <summary>
/// Gathers the lines of a journal that belong together. They mostly follow each other; lines that do not add up to zero wait for later
/// ones of their entry, as in a report that is sorted by account.
/// </summary>
/// <param name="by">
/// The columns that the lines of an entry share, beside the date. With none, each line with a date begins an entry.
/// </param>
/// <param name="map">The mapping.</param>
/// <param name="mapper">Maps the lines.</param>
internal sealed class JournalEntries(IReadOnlyList<string> by, ImportMap map, RowMapper mapper)
{
    private const int MaxWaiting = 100_000;

    private readonly Dictionary<string, List<ReadLine>> _waiting = [];
    private readonly Queue<MappedRow> _done = [];
    private List<ReadLine> _entry = [];
    private string _key = "";
    private int _waitingLines;

    /// <summary>The next entry, or the next line that is left out; null if more lines are needed first.</summary>
    public MappedRow? Next() => _done.TryDequeue(out var row) ? row : null;

    /// <summary>Takes the next line of the file.</summary>
    /// <exception cref="FormatException">Too many lines wait for the rest of their entries.</exception>
    public void Take(TableRow row)
    {
        // Programs write the date and the text in the first line of an entry only.
        var isContinued = _entry.Count > 0 && mapper.ValuesOf(row)[map.EffectiveAt!].Length == 0;
        var line = mapper.Read(row, isContinued ? _entry[0] : null);
        if (line.IsIgnored)
        {
            _done.Enqueue(mapper.Build(line));
            return;
        }

        var key = isContinued ? _key
            : by.Count == 0 ? $"{row.Number}"
            : string.Join('\n', by.Append(map.EffectiveAt!).Select(column => line.Values[column]));
        if (key != _key)
        {
            Close();
            _key = key;
            _entry = _waiting.Remove(key, out var earlier) ? earlier : [];
            _waitingLines -= _entry.Count;
        }

        _entry.Add(line);
        if (_waitingLines + _entry.Count > MaxWaiting)
        {
            throw new FormatException(
                $"line {row.Number.Grouped()}: over {MaxWaiting.Grouped()} lines before it belong to entries that do not add up");
        }
    }

    /// <summary>The file has ended: the entries that still wait are refused.</summary>
    public void End()
    {
        Close();
        foreach (var entry in _waiting.Values.OrderBy(entry => entry[0].Row.Number))
        {
            _done.Enqueue(Build(entry));
        }

        _waiting.Clear();
    }

    private static BigInteger SumOf(IEnumerable<ReadLine> lines) => lines.Aggregate(BigInteger.Zero, (sum, l) => sum + l.Move!.Amount);

    // Matches each debit against the credits in order, so that n accounts need fewer than n transfers.
    private static List<Transfer> TransfersOf((AccountId Account, BigInteger Debit)[] sums)
    {
        var transfers = new List<Transfer>();
        var credits = sums.Where(sum => sum.Debit.Sign < 0).ToArray();
        var next = 0;
        foreach (var (account, debit) in sums.Where(sum => sum.Debit.Sign > 0))
        {
            for (var rest = debit; !rest.IsZero; next += credits[next].Debit.IsZero ? 1 : 0)
            {
                var moved = BigInteger.Min(BigInteger.Min(rest, -credits[next].Debit), UInt128.MaxValue);
                transfers.Add(new Transfer(account, credits[next].Account, new Amount((UInt128)moved)));
                rest -= moved;
                credits[next].Debit += moved;
            }
        }

        return transfers;
    }

    private void Close()
    {
        if (_entry.Count > 0 && by.Count > 0 && (_entry[0].Move is null || !SumOf(_entry.Where(l => l.Move is not null)).IsZero))
        {
            _waiting.Add(_key, _entry);
            _waitingLines += _entry.Count;
        }
        else if (_entry.Count > 0)
        {
            _done.Enqueue(Build(_entry));
        }

        _entry = [];
    }

    private MappedRow Build(List<ReadLine> entry)
    {
        var first = entry[0];
        var lines = $"the entry of line {first.Row.Number.Grouped()}";
        var problem = entry.Find(line => line.Move is null) is { } bad ? $"line {bad.Row.Number.Grouped()}: {bad.Problem}"
            : entry.Exists(line => line.Asset != first.Asset) ? $"{lines} has several currencies"
            : SumOf(entry) is { IsZero: false } rest
                ? $"{lines} does not add up to zero: "
                    + $"its {(rest.Sign > 0 ? "debits" : "credits")} are too high by {first.Asset.ToMajor(BigInteger.Abs(rest))}"
            : "";
        if (problem.Length == 0)
        {
            var sums = entry.GroupBy(l => l.Move!.Account).Select(g => (Account: g.Key, Debit: SumOf(g))).Where(s => !s.Debit.IsZero)
                .ToArray();
            var transfers = TransfersOf(sums);
            var own = sums.FirstOrDefault();
            problem = transfers.Count > Transfer.MaxPerTransaction
                ? $"{lines} needs over {Transfer.MaxPerTransaction.Grouped()} transfers"
                : "";
            first = first with { Move = new LineMove(transfers, own.Account, own.Debit, own.Debit) };
        }

        var row = problem.Length > 0 ? new MappedRow(first.Row, null, problem) : mapper.Build(first);
        return row with { OtherLines = [.. entry.Skip(1).Select(line => line.Row)] };
    }
}
