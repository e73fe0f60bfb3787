namespace Synod.Import;

/// <summary>Columns that may be the amount of a statement.</summary>
/// <param name="Column">The amount; of two columns the one for money that came in.</param>
/// <param name="Out">The column of money that left, if it has one of its own.</param>
/// <param name="Net">The amount less the fee, where another column proves the difference; else null.</param>
internal sealed record AmountSource(ColumnStudy Column, ColumnStudy? Out = null, ColumnStudy? Net = null)
{
    /// <summary>The columns of fees that no net amount explains.</summary>
    public IReadOnlyList<ColumnStudy> Fees { get; init; } = [];

    /// <summary>True for two columns whose names say which is which.</summary>
    public bool IsNamed { get; init; }

    /// <summary>True if no other column can move money: the amount is a net amount, has one, or is the sum of the others.</summary>
    public bool IsComplete { get; init; }

    /// <summary>All its columns.</summary>
    public IEnumerable<ColumnStudy> Columns => new[] { Column, Out, Net }.OfType<ColumnStudy>().Concat(Fees);

    /// <summary>True for another column that has money only in rows whose amount is zero.</summary>
    public bool IsReplacedBy(ColumnStudy other, IEnumerable<TableRow> rows) => other.HasDecimals && !other.Says.IsBesideTheMoney
        && rows.Where(row => other.NumberIn(row) != 0).ToArray() is [_, ..] filled
        && filled.All(row => Columns.All(amount => amount.NumberIn(row) == 0));
}

/// <summary>Finds the columns that may be the amount. Where several remain, the balances or a person decide.</summary>
internal sealed class AmountGuess(StatementColumns columns)
{
    private const int MaxSources = 6;
    private const int MaxParts = 40;

    private IReadOnlyList<TableRow> Sample => columns.Table.Sample;

    private IEnumerable<ColumnStudy> Numbers => columns.All.Where(c => c.IsMoney && c != columns.Balance);

    private ColumnStudy[] Fees => [.. Numbers.Where(c => c.Says.Is(ColumnRole.Fee) && !c.Says.Is(ColumnRole.Net))];

    // The fees, or only their total if the file has it beside its parts.
    private ColumnStudy[] Charged => field ??= Fees is [_, _, ..] all
        && all.OrderByDescending(fee => fee.Says.IsTotal).FirstOrDefault(fee => IsTotalFee(fee, [.. all.Except([fee])])) is { } total
        ? [total]
        : Fees;

    /// <summary>The columns for money that came in and money that left, if their names say so; else null.</summary>
    public AmountSource? Sides() => SidesAmong(c => c.Says.Is(ColumnRole.Charged)) ?? SidesAmong(_ => true);

    /// <summary>The sources, the likeliest first.</summary>
    /// <param name="answer">The column that a person has named; null for none.</param>
    /// <exception cref="FormatException">No column can be the amount.</exception>
    public IReadOnlyList<AmountSource> Find(string? answer)
    {
        var sides = AllSides();
        if (answer is not null)
        {
            var at = TableColumns.Find(columns.Table.Header, [answer], out var missing);
            var column = missing.Count == 0
                ? columns.All[at[answer]]
                : throw columns.Lacks(Wording.Of(cli: $"'{answer}' of --amount", form: $"amount '{answer}'"), "");
            return [sides.FirstOrDefault(pair => sides.Length > 1 && (pair.Column == column || pair.Out == column)) ?? SourceOf(column)];
        }

        if (sides.Length > 0)
        {
            return sides;
        }

        var named = Named();
        if (named.Select(SourceOf).FirstOrDefault(source => source.Net is not null) is { } proved)
        {
            return [proved];
        }

        var found = named.Length > 0 ? named.Select(SourceOf).ToArray() : Unnamed();
        var advice = Wording.Of(cli: ". Name it with --amount", form: ". Name it in a mapping of your own");
        return found.Length > 0 ? [.. found.Take(MaxSources)] : throw columns.Lacks("amount", advice);
    }

    /// <summary>Sources whatever their names, for the balances to choose from.</summary>
    public IEnumerable<AmountSource> Any() =>
        Unnamed().Where(source => source.Out is not null || columns.Table.IsFull(source.Column)).Take(MaxSources);

    // A settlement has debit and credit twice: gross and net.
    private AmountSource[] AllSides() =>
        SidesAmong(c => c.Says.Is(ColumnRole.Net)) is { } net && SidesAmong(c => !c.Says.Is(ColumnRole.Net)) is { } gross
            ? [net with { Fees = [], IsComplete = true }, gross]
        : Sides() is { } only ? [only]
        : [];

    private AmountSource? SidesAmong(Func<ColumnStudy, bool> isWanted)
    {
        // A column may be empty, as in a month without income. Columns of debit and credit account numbers differ: both are always filled.
        static bool Fits(ColumnStudy c) => (c.IsNumber || c.Filled == 0) && !c.IsCode && !c.Says.Is(ColumnRole.Foreign)
            && !c.Says.Is(ColumnRole.Balance) && !c.Says.Is(ColumnRole.Fee) && !c.Says.Is(ColumnRole.Tax);
        static bool IsLarge(ColumnStudy c) => c.IsNumber && !c.Says.Is(ColumnRole.Number);
        IEnumerable<ColumnStudy> Of(ColumnRole side) => columns.Named(side)
            .Where(c => isWanted(c) && (Fits(c) || IsLarge(c)) && !c.Says.Is(ColumnRole.Measure)).OrderBy(c => c.IsNumber && !c.IsMoney);
        var received = Of(ColumnRole.In).FirstOrDefault();
        var spent = Of(ColumnRole.Out).FirstOrDefault(c => c != received);
        return received is not null && spent is not null && received.Filled + spent.Filled > 0
            && (received.HasDecimals || spent.HasDecimals || received.NonZero + spent.NonZero <= columns.Table.Lines)
            ? new AmountSource(received, spent) { IsNamed = true, Fees = Charged }
            : null;
    }

    private ColumnStudy? NetOf(ColumnStudy? gross) => Numbers.LastOrDefault(c => c != gross && c.Says.Is(ColumnRole.Net));

    private ColumnStudy[] Named()
    {
        var all = columns.Named(ColumnRole.Amount)
            .Where(c => Numbers.Contains(c) && !Fees.Contains(c) && c != NetOf(null) && !c.Says.Is(ColumnRole.Balance))
            .ToArray();
        all = Prefer(Prefer(Prefer(all, c => !c.Says.Is(ColumnRole.Tax)), c => c.NonZero > 0), c => !c.Says.Is(ColumnRole.Foreign));
        all = Prefer(all, c => c.NonZero * 2 > all.Max(other => other.NonZero));

        // Prefers the amount in the account's currency, which is the same in all lines. The payments' own currencies may vary.
        all = Prefer(all, c => c.Says.Is(ColumnRole.Charged));
        all = Prefer(all, c => columns.Currency.Of(c)?.Words?.Count is null or 1);

        // The net amount is a candidate too, unless it differs from the gross amount by tax.
        var isTaxed = all.Any(gross => NetOf(gross) is { } net && Explains(gross, net, Numbers.Where(c => c.Says.Is(ColumnRole.Tax))));
        return [.. columns.Table.Different(NetOf(null) is { } rest && !isTaxed ? [.. all, rest] : all)];
    }

    private static ColumnStudy[] Prefer(ColumnStudy[] all, Func<ColumnStudy, bool> isBetter) =>
        all.Any(isBetter) ? [.. all.Where(isBetter)] : all;

    private AmountSource[] Unnamed()
    {
        var all = Numbers.Where(c => !c.IsRowNumber && !Fees.Contains(c) && c.NonZero > 0).ToArray();
        all = Prefer(all, c => (c.Numbers + c.Remarked) * 10 >= c.Filled * 9 && !c.Says.Is(ColumnRole.Text));
        all = [.. all.Where(c => !c.IsCode || c.Says.Is(ColumnRole.In) || c.Says.Is(ColumnRole.Out))];

        // Cheque numbers stand in the same lines as the money that left, and have no decimals.
        var pair = all.SelectMany(one => all.Where(other => other.Index > one.Index), (one, other) => (One: one, Other: other))
            .OrderBy(p => (p.One.HasDecimals ? 0 : 1) + (p.Other.HasDecimals ? 0 : 1))
            .FirstOrDefault(p => p.One.NonZero + p.Other.NonZero == columns.Table.Lines
                && Sample.All(row => p.One.NumberIn(row) == 0 || p.Other.NumberIn(row) == 0));
        return pair.One is not null
            ? [new AmountSource(pair.One, pair.Other) { Fees = Charged }]
            : [.. columns.Table.Different(Prefer(all, columns.Table.IsFull)).OrderByDescending(c => c.HasDecimals).Select(SourceOf)];
    }

    private AmountSource SourceOf(ColumnStudy amount)
    {
        if (amount == NetOf(null) || IsTotal(amount))
        {
            return new AmountSource(amount) { IsComplete = true };
        }

        var others = Numbers.Where(c => c != amount && c != NetOf(amount)).ToArray();
        var isProved = NetOf(amount) is { } net && (Explains(amount, net, Fees) || Explains(amount, net, [])
            || others.Any(c => !c.Says.Is(ColumnRole.Tax) && Explains(amount, net, [c]))
            || (Fees.Length > 0 && Explains(amount, net, Charged.Union(others.Where(c => c.Says.Is(ColumnRole.Tax))))));
        var isTaxed = Fees.Length == 0 && others.Any(c => c.Says.Is(ColumnRole.Tax) && Explains(amount, NetOf(amount) ?? amount, [c]));
        return isProved && !isTaxed
            ? new AmountSource(amount, Net: NetOf(amount)) { IsComplete = true }
            : new AmountSource(amount) { Fees = [.. Charged.Where(c => c != amount)] };
    }

    // True if in every line the amount is the sum of the other columns of money, or of the last ones, with all fees among them.
    // A fee above zero proves nothing: the total may be what a customer paid. Nor does a withheld part.
    private bool IsTotal(ColumnStudy amount)
    {
        var parts = Numbers.Where(c => c != amount && c.NonZero > 0 && !c.IsCode).TakeLast(MaxParts).ToArray();
        var fees = Fees.Union(parts.Where(c => c.Says.Words.Any(word => word is "withheld" or "withholding")))
            .Where(fee => fee.NonZero > 0).ToArray();
        return NetOf(amount) is null && fees.All(fee => fee.Negative > 0)
            && Enumerable.Range(0, Math.Max(0, parts.Length - 1)).Select(first => parts[first..]).Any(
                summed => !fees.Except(summed).Any() && Sample.All(row => summed.Sum(c => c.NumberIn(row)) == amount.NumberIn(row)));
    }

    // A total that is named so may include charges without a column. Any other must be the sum of several parts in every line.
    private bool IsTotalFee(ColumnStudy total, ColumnStudy[] parts)
    {
        var rests = Sample.Select(row => Math.Abs(total.NumberIn(row)) - Math.Abs(parts.Sum(part => part.NumberIn(row))));
        return total.Says.IsTotal && !parts.Any(part => part.Says.IsTotal)
            ? rests.All(rest => rest >= 0)
            : parts.Count(part => part.NonZero > 0) > 1 && Sample.DistinctBy(total.NumberIn).Count() > 1 && rests.All(rest => rest == 0);
    }

    // True if in every line the difference between two columns is the sum of others.
    private bool Explains(ColumnStudy gross, ColumnStudy net, IEnumerable<ColumnStudy> by)
    {
        var parts = by.ToArray();
        return Sample.Where(row => !WrittenNumber.IsEmpty(net.In(row)))
            .All(row => Math.Abs(gross.NumberIn(row) - net.NumberIn(row)) == Math.Abs(parts.Sum(part => part.NumberIn(row))));
    }
}
