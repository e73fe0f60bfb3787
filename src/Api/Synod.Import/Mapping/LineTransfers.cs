using System.Numerics;

namespace Synod.Import;

/// <summary>How a mapping makes the transfers of a line.</summary>
internal interface ILineTransfers
{
    /// <summary>The columns that it needs.</summary>
    IEnumerable<string> Columns { get; }

    /// <summary>The columns among them that give the amount.</summary>
    IEnumerable<string> AmountColumns { get; }

    /// <summary>The line's transfers; null, with the reason, if it cannot have any.</summary>
    LineMove? Of(LineValues line, Asset asset, out string problem);
}

/// <summary>The transfers and amounts of a line.</summary>
/// <param name="Transfers">Its transfers; none if its amount is zero.</param>
/// <param name="Account">The account whose statement it is.</param>
/// <param name="Amount">The incoming amount in minor units; negative for an outgoing one.</param>
/// <param name="Change">The amount less the fee, which is the change of the account's balance.</param>
internal sealed record LineMove(IReadOnlyList<Transfer> Transfers, AccountId Account, BigInteger Amount, BigInteger Change)
{
    /// <summary>True if the line's amount may be in a column that the mapping does not read.</summary>
    public bool LacksAmount { get; init; } = Transfers.Count == 0;
}

/// <summary>Transfers of version 1: rules name the account that is debited and the one that is credited. Amounts have no sign.</summary>
internal sealed class DebitAndCredit(
    string amountColumn, DecimalText amounts, AccountPatterns accounts,
    IReadOnlyList<(IReadOnlyList<ColumnCondition> When, Template Debit, Template Credit)> rules) : ILineTransfers
{
    public IEnumerable<string> Columns => rules
        .SelectMany(r => r.When.Select(w => w.Column).Concat(r.Debit.Columns).Concat(r.Credit.Columns))
        .Prepend(amountColumn);

    public IEnumerable<string> AmountColumns => [amountColumn];

    public LineMove? Of(LineValues line, Asset asset, out string problem)
    {
        if (!amounts.TryParse(line[amountColumn], out var amount, out problem))
        {
            problem = $"{amountColumn}: {problem}";
            return null;
        }

        foreach (var (when, debit, credit) in rules)
        {
            if (when.Match(line))
            {
                return accounts.TryName(debit, line, out var from, out problem) && accounts.TryName(credit, line, out var to, out problem)
                    ? new LineMove([new Transfer(from, to, amount)], from, BigInteger.Zero, BigInteger.Zero)
                    : null;
            }
        }

        problem = "no rule of the mapping matches it";
        return null;
    }
}

/// <summary>The account on the other side of some lines.</summary>
/// <param name="When">Which lines.</param>
/// <param name="From">The source of incoming money; null if the rule is for outgoing money.</param>
/// <param name="To">The destination of outgoing money; null if the rule is for incoming money.</param>
internal sealed record OtherSide(IReadOnlyList<ColumnCondition> When, Template? From, Template? To);

/// <summary>A fee, or other money that moves beside the amount.</summary>
/// <param name="Document">The fee's columns.</param>
/// <param name="Net">The amount less the fee, if the fee is the difference; else null.</param>
/// <param name="To">The account that gets it.</param>
internal sealed record LineFee(FeeDocument Document, LineAmount? Net, Template To)
{
    /// <summary>The columns whose sum is the fee, or the column of the net amount.</summary>
    public IReadOnlyList<string> Columns { get; } = Document.Columns();

    /// <summary>The column with the currency of each of the <see cref="Columns"/> that has one.</summary>
    public Dictionary<string, string> Currencies { get; } = Document.Currencies ?? [];
}

/// <summary>
/// Transfers of version 2: a line is about one account, and money comes in or leaves. Money that comes in raises the account's balance, on
/// its normal side, and a fee lowers it.
/// </summary>
internal sealed class StatementTransfers(
    Template account, LineAmount amount, NumberText numbers, LineFee[] fees, AccountPatterns accounts, IReadOnlyList<OtherSide> rules)
    : ILineTransfers
{
    public IEnumerable<string> Columns =>
    [
        .. account.Columns,
        .. amount.Columns,
        .. Kinds.Select(kinds => kinds.Column),
        .. fees.SelectMany(fee => fee.To.Columns.Concat(fee.Columns).Concat(fee.Currencies.Values)),
        .. rules.SelectMany(r => r.When.Select(w => w.Column).Concat(r.From?.Columns ?? []).Concat(r.To?.Columns ?? [])),
    ];

    public IEnumerable<string> AmountColumns => amount.Columns;

    /// <summary>The account whose statement it is.</summary>
    public Template Account => account;

    /// <summary>True if outgoing amounts are positive, as on credit card statements.</summary>
    public bool IsPositiveOut => amount is SignedAmount { IsPositiveOut: true };

    /// <summary>True if only a sign gives the direction, and incoming amounts are positive.</summary>
    public bool IsPositiveIn => amount is SignedAmount { IsPositiveOut: false };

    /// <summary>The fees and extras.</summary>
    public IReadOnlyList<LineFee> Fees => fees;

    /// <summary>The contra accounts that rules with a condition name literally.</summary>
    public IEnumerable<string> Categories =>
        rules.Where(rule => rule.When.Count > 0).SelectMany(rule => new[] { rule.From?.Literal, rule.To?.Literal }).OfType<string>();

    /// <summary>The columns that say what kind of line it is.</summary>
    public IReadOnlyList<KindColumn> Kinds { get; init; } = [];

    /// <summary>The names of those columns, and of the one that gives the direction.</summary>
    public IEnumerable<string> KindColumns =>
        (amount is FlaggedAmount ? amount.Columns.Skip(1) : []).Concat(Kinds.Select(kinds => kinds.Column));

    /// <summary>True if the kinds list a value of a column, or a rule has a condition that it meets.</summary>
    public bool Explains(string column, string value) => Kinds.Any(kinds => kinds.Column == column && kinds.Lists(value))
        || rules.Any(rule => rule.When.Any(condition => condition.Column == column && condition.Matches(value)));

    public LineMove? Of(LineValues line, Asset asset, out string problem)
    {
        if (!TryOwnSide(line, asset, out var own, out var change, out problem))
        {
            return null;
        }

        var gross = change;
        change = WithoutIncludedFee(line, asset, gross);
        var transfers = new List<Transfer>(1);
        if (!change.IsZero)
        {
            if (OtherOf(line, change) is not { } template)
            {
                problem = $"no rule of the mapping matches it, and it is {(change.Sign > 0 ? "incoming" : "outgoing")} money";
                return null;
            }

            if (!accounts.TryName(template, line, out var other, out problem))
            {
                return null;
            }

            transfers.Add(Move(own, other, change));
        }

        var net = change;
        foreach (var fee in fees)
        {
            if (!TryFee(fee, line, asset, gross, out var taken, out problem))
            {
                return null;
            }

            if (fee.Net is not null && change != gross)
            {
                taken = -taken;
            }

            if (!taken.IsZero)
            {
                if (!accounts.TryName(fee.To, line, out var collector, out problem))
                {
                    return null;
                }

                transfers.Add(Move(own, collector, -taken));
                net -= taken;
            }
        }

        return new LineMove(transfers, own, change, net)
        {
            LacksAmount = transfers.Count == 0 || (amount.IsMissingIn(line) && fees.All(fee => fee.Net is null)),
        };
    }

    /// <summary>Reads the account whose statement it is, and the incoming amount, which a line with a fee may omit.</summary>
    public bool TryOwnSide(LineValues line, Asset asset, out AccountId own, out BigInteger incoming, out string problem)
    {
        incoming = default;
        if (!accounts.TryName(account, line, out own, out problem))
        {
            return false;
        }

        if (!amount.IsMissingIn(line) || !HasFee(line))
        {
            return TryRead(amount, line, asset, out incoming, out problem);
        }

        // A net amount alone proves no fee: the line may be a payout.
        var net = fees.Select(fee => fee.Net).FirstOrDefault(one => one?.IsMissingIn(line) == false);
        return net is null || TryRead(net, line, asset, out incoming, out problem);
    }

    private static bool HasMoney(string cell) => cell.AsSpan().ContainsAnyInRange('1', '9');

    private bool TryRead(LineAmount source, LineValues line, Asset asset, out BigInteger incoming, out string problem)
    {
        var isRead = source.TryRead(line, asset, out incoming, out problem);
        for (var i = 0; i < Kinds.Count; i++)
        {
            incoming = Kinds[i].Direct(line, incoming);
        }

        return isRead;
    }

    // Where an outgoing line costs its gross amount, the other side gets only the net amount.
    private BigInteger WithoutIncludedFee(LineValues line, Asset asset, BigInteger gross) =>
        fees is [{ Net: { } net, Document.Outgoing: FeeDocument.Gross }, ..] && gross.Sign < 0
        && TryRead(net, line, asset, out var paid, out _) && paid.Sign < 0 && paid > gross
            ? paid
            : gross;

    private bool HasFee(LineValues line) => fees.SelectMany(fee => fee.Columns).Any(column => HasMoney(line[column]));

    private Template? OtherOf(LineValues line, BigInteger change)
    {
        for (var i = 0; i < rules.Count; i++)
        {
            var rule = rules[i];
            if ((change.Sign > 0 ? rule.From : rule.To) is { } other && rule.When.Match(line))
            {
                return other;
            }
        }

        return null;
    }

    private bool TryFee(LineFee fee, LineValues line, Asset asset, BigInteger gross, out BigInteger taken, out string problem)
    {
        taken = BigInteger.Zero;
        problem = "";
        for (var i = 0; i < fee.Columns.Count; i++)
        {
            var column = fee.Columns[i];
            var part = BigInteger.Zero;
            if (WrittenNumber.IsEmpty(line[column]))
            {
                continue;
            }

            if (fee.Currencies.TryGetValue(column, out var currency) && HasMoney(line[column])
                && !WrittenNumber.IsEmpty(line[currency]) && !Currencies.IsWrittenAs(asset, line[currency]))
            {
                problem = $"{column}: '{line[column]}' is in {line[currency]}, but the line is in {Currencies.CodeOf(asset)}: "
                    + "move it to a line of its own";
                return false;
            }

            var isRead = fee.Net is { } net
                ? TryRead(net, line, asset, out part, out problem)
                : numbers.TryRead(line, column, asset, out part, out problem);
            if (!isRead)
            {
                return false;
            }

            if (fee.Document.Taken == FeeDocument.Unknown && !part.IsZero)
            {
                problem = $"{column}: the mapping does not say whether '{line[column]}' moves money in addition to the amount: "
                    + Wording.SuggestAgain;
                return false;
            }

            taken += fee.Net is not null ? gross - part : fee.Document.Negative ? -part : part;
        }

        return true;
    }

    private Transfer Move(AccountId own, AccountId other, BigInteger change)
    {
        var moved = new Amount((UInt128)BigInteger.Abs(change));
        return accounts.Of(own)!.NormalSide == NormalSide.Debit == change.Sign > 0
            ? new Transfer(own, other, moved)
            : new Transfer(other, own, moved);
    }
}
