using System.Numerics;

namespace Synod.Import;

/// <summary>Reads a statement again, to find the columns and lines that add up to its difference from a control total.</summary>
/// <param name="missing">The control total less the result of the import.</param>
internal sealed class DifferenceCauses(ImportMap map, MappedFile file, AccountTotal total, BigInteger missing)
{
    private const int MaxNamed = 5;

    // Each column's sum as it is written, and with the direction of each line.
    private readonly (BigInteger Written, BigInteger Directed)[] _columns = new (BigInteger, BigInteger)[file.Header.Count];
    private readonly Dictionary<string, LineGroup> _byReason = [];
    private readonly LineGroup _notBooked = new();
    private string? _leftOutLine;
    private string? _bookedLine;

    /// <summary>A sentence for each possible cause.</summary>
    /// <param name="accounts">All accounts of the file.</param>
    /// <param name="ids">An empty table, to find the lines that the import refuses for a repeated id.</param>
    public async Task<IReadOnlyList<string>> FindAsync(IEnumerable<AccountTotal> accounts, LineIds ids)
    {
        if (map.Transfers is not StatementTransfers)
        {
            return [];
        }

        await using var lines = file.Again();
        while (await lines.ReadAsync() is { } row)
        {
            if (row.Transaction is null || (!map.Id.NumbersEqualLines && ids.Count(row.Transaction.Id) > 1))
            {
                TakeLeftOut(row);
            }
            else if (row.Account == total.Account)
            {
                TakeBooked(row);
            }
        }

        var others = accounts.Where(other => other != total && other.Change == missing)
            .Select(other => $"The lines of '{other.Account}' add up to {other.Money(missing)}.");
        string[] causes = [.. OfColumns().Prepend(OfLeftOut()).OfType<string>().Concat(others).Take(MaxNamed)];
        return causes.Length == 0 && _bookedLine is not null ? [_bookedLine] : causes;
    }

    private bool IsDifference(BigInteger amount) => amount == missing || amount == -missing;

    private void TakeBooked(MappedRow row)
    {
        _bookedLine ??= IsDifference(row.Change) ? $"Line {row.Line.Number.Grouped()} has that amount." : null;
        foreach (var (i, cell) in row.Line.Fields.Take(_columns.Length).Index())
        {
            if (map.Numbers.TryRead(cell, total.Asset, out var number, out _))
            {
                _columns[i] = (_columns[i].Written + number, _columns[i].Directed + (row.Change.Sign * BigInteger.Abs(number)));
            }
        }
    }

    private void TakeLeftOut(MappedRow row)
    {
        if (file.MoveOf(row.Line, total.Asset) is not { Change.IsZero: false } move || move.Account != total.Account)
        {
            return;
        }

        var reason = row.IsIgnored ? $"left out because {row.Problem}"
            : row.Transaction is null ? "refused"
            : "refused for a repeated id";
        _leftOutLine ??= IsDifference(move.Change) ? $"Line {row.Line.Number.Grouped()} has that amount, and is {reason}." : null;
        _notBooked.Add(row.Line.Number, move.Change);
        if (_byReason.Count < ImportTally.MaxShown)
        {
            _byReason.TryAdd(reason, new LineGroup());
        }

        _byReason.GetValueOrDefault(reason)?.Add(row.Line.Number, move.Change);
    }

    private string? OfLeftOut() => _leftOutLine ?? _byReason.Append(new("not booked", _notBooked))
        .Where(group => IsDifference(group.Value.Sum))
        .Select(group => $"Lines {group.Value.Numbers} add up to the difference, and are {group.Key}.").FirstOrDefault();

    private IEnumerable<string?> OfColumns() => TableColumns.Names(file.Header).Zip(_columns, (name, sum) =>
        total.Change + missing is { IsZero: false } wanted && (sum.Written == wanted || sum.Directed == wanted)
            ? $"The column '{name}' fits as the amount."
        : IsDifference(sum.Written) || IsDifference(sum.Directed) ? $"The column '{name}' adds up to the difference."
        : null);

    private sealed class LineGroup
    {
        private readonly List<string> _first = [];
        private long _count;

        public BigInteger Sum { get; private set; }

        public string Numbers => string.Join(", ", _first) + (_count > MaxNamed ? $" and {(_count - MaxNamed).Grouped()} more" : "");

        public void Add(long line, BigInteger change)
        {
            Sum += change;
            if (++_count <= MaxNamed)
            {
                _first.Add(line.Grouped());
            }
        }
    }
}
