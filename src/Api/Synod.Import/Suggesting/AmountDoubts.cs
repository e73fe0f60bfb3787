using static Synod.Import.MapChanges;

namespace Synod.Import;

/// <summary>The doubts about an amount: which way its money went, and whether a fee comes on top.</summary>
internal sealed class AmountDoubts(StatementColumns columns, AmountSource source, SuggestAnswers answers)
{
    private const int MaxWords = 8;

    private IReadOnlyList<TableRow> Sample => columns.Table.Sample;

    private ColumnStudy Column => source.Column;

    /// <summary>The column that says in a word whether an amount without a sign came in; null for none.</summary>
    public ColumnStudy? Direction { get; } = source.Out is null && source.Column is { Negative: 0, Sides: (0, 0) }
        && answers.Of(AnswerOption.Positive) is null
            ? DirectionAmong(columns, mustBeKnown: HasSignedNet(columns, source)) ?? FindKinds(columns, source, answers)
            : null;

    /// <summary>The column whose words say a direction, or may say one; null for none.</summary>
    public static ColumnStudy? DirectionAmong(StatementColumns columns, bool mustBeKnown)
    {
        var all = columns.All.Where(c => c is { Words.Count: > 0 and <= MaxWords, IsDate: false, Numbers: 0 })
            .Where(c => !c.Says.Is(ColumnRole.Currency) && !columns.Statuses.Contains(c) && !c.Says.IsOtherStatus)
            .Where(c => c.Says.Is(ColumnRole.Direction) || !IsDescribing(c) || c.Words!.All(word => word.Length > 2))
            .OrderBy(c => c.Says.RankAs(ColumnRole.Direction))
            .ToArray();
        return all.FirstOrDefault(c => UnknownOf(c).Length == 0 && SaysDirection(c))
            ?? all.FirstOrDefault(c => HasBothWays(c) && !c.Says.Is(ColumnRole.Text))
            ?? all.FirstOrDefault(c => !mustBeKnown && c.Words!.Count > 1 && columns.Table.IsFull(c)
                && (c.Says.IsWholly(ColumnRole.Direction) || c.Words.All(word => word.Length == 1)));
    }

    /// <summary>The amount of the mapping, before any doubt is settled.</summary>
    public AmountDocument2 Document(AmountDocument2 written)
    {
        if (source.Out is { } spent)
        {
            return written with { In = Column.Name, Out = spent.Name };
        }

        var (received, left) = KnownOf(Direction);

        // Cards mark only their credits, and some accounts only their debits.
        if (Direction is not null && IsLoneMark(Direction) && Direction.Filled < columns.Table.Lines)
        {
            var isCredit = received.Any(Direction.Words!.Contains);
            if (!isCredit)
            {
                received = [.. received, ""];
            }

            if (isCredit)
            {
                left = [.. left, ""];
            }
        }

        return written with { Column = Column.Name, Direction = Direction is null ? null : new(Direction.Name, received, left) };
    }

    /// <summary>The doubts.</summary>
    /// <param name="fees">The account that gets fees.</param>
    public IEnumerable<Doubt> All(string fees)
    {
        IEnumerable<Doubt> ways = source.Out is not null ? OfTwoColumns(source.Out)
            : Direction is not null ? UnknownOf(Direction).Where(word => !StatusWords.IsNotBooked(word)).Select(OfWord)
            : [OfSign()];
        if (!columns.IsOfStatementFormat)
        {
            ways = ways.Append(OfDebt());
        }

        return source.Net is not null || source.Fees.Count > 0 ? [.. ways, OfFee(fees), .. OfOutgoing()] : ways;
    }

    // Amounts without signs may go both ways, by a column of kinds in any language. A net amount shows the direction of sales itself.
    private static ColumnStudy? FindKinds(StatementColumns columns, AmountSource source, SuggestAnswers answers) => columns.All
        .Where(c => source.Net is null && !columns.IsOfStatementFormat && c.Words?.Count is > 1 and <= MaxWords && columns.Table.IsFull(c))
        .Where(c => !c.Says.IsKnown && KindDoubts.HasKinds(c, columns))
        .MaxBy(c => (c.Words!.Any(word => answers.Has(AnswerOption.In, word) || answers.Has(AnswerOption.Out, word)), c.Words!.Count));

    // A line that is only a fee shows by its net amount that the file has signs, although no amount has one.
    private static bool HasSignedNet(StatementColumns columns, AmountSource source) =>
        source.Net is { } net && columns.Table.Sample.Any(row => source.Column.NumberIn(row) == 0 && net.NumberIn(row) < 0);

    private static (IReadOnlyList<string> In, IReadOnlyList<string> Out) KnownOf(ColumnStudy? column) => DirectionWords.Of(
        column is null ? [] : SaysDirection(column) ? column.Words! : [.. column.Words!.Where(word => word.Length > 1)]);

    private static string[] UnknownOf(ColumnStudy column)
    {
        var (received, spent) = KnownOf(column);
        return [.. column.Words!.Except(received.Concat(spent))];
    }

    private static bool IsDescribing(ColumnStudy column) =>
        column.Says.Is(ColumnRole.Text) || column.Says.Is(ColumnRole.Category) || column.Says.Is(ColumnRole.Account);

    // A and B mean credit and debit in Turkish, but anything elsewhere. So Latin letters other than C and D count only if the column's name
    // suggests a direction.
    private static bool HasBothWays(ColumnStudy column)
    {
        var words = column.Words!;
        var (received, spent) = DirectionWords.Of(words);
        var areLetters = words.Any(word => word is [var letter] && char.IsAsciiLetter(letter));
        var isNamed = column.Says.Is(ColumnRole.Direction) || DirectionWords.Of(column.Says.Words).In.Count > 0;
        return received.Any(words.Contains) && spent.Any(words.Contains)
            && (!areLetters || isNamed || words.All(word => word is "C" or "D"));
    }

    // A lone letter or dash may be anything, unless the name of the column spells it: D in "D/K".
    private static bool SaysDirection(ColumnStudy column) => HasBothWays(column) || (!column.Says.IsKnown && IsLoneMark(column))
        || (column.Says.Is(ColumnRole.Direction) && column.Words!.All(word => word.Length > 1))
        || (!column.Says.IsKnown && column.Words!.All(word => word.Length > 2))
        || (DirectionWords.Of(column.Says.Words).In.Count > 0 && column.Filled > 0)
        || (column.Says.Words is ["sign"] or ["direction"]);

    private static bool IsLoneMark(ColumnStudy column) => column.Words!.ToArray() is ["CR" or "Cr" or "DR" or "Dr"];

    private static bool IsMostlyNegative(ColumnStudy column) => column.Negative * 2 > column.NonZero;

    private Doubt OfSign()
    {
        var isIn = PositiveIsIn();
        Choice Way(string way) =>
            new(AnswerOption.Positive, way, Amount(a => a with { Positive = way == "in" && isIn == true ? null : way }));
        return new Doubt(
            isIn is null ? Asking.UnlessProved : Asking.IfRefuted,
            $"Is a positive amount in '{Column.Name}' incoming or outgoing money?",
            isIn == false ? [Way("out"), Way("in")] : [Way("in"), Way("out")],
            Amount(a => a with { Positive = MapVersion2.Open }));
    }

    // Each file that fits as funds also fits as a debt with in and out swapped. So a debt is tried only if a person has given the
    // direction, and at least half of the lines then go out, as on a card.
    private Doubt OfDebt()
    {
        var positive = source.Out is null && Direction is null ? answers.Of(AnswerOption.Positive) : null;
        var outgoingLead = source.Out is { } other ? LeadOfOutgoingColumn(other) : positive switch
        {
            "in" => (2 * Column.Negative) - Column.NonZero,
            "out" => Column.NonZero - (2 * Column.Negative),
            _ => -1,
        };
        var funds = new Choice(AnswerOption.Balances, "funds", same => same);
        var debt = new Choice(AnswerOption.Balances, "debt", Debt);

        // A single balance fits both. It is then taken to have the sign of the amounts.
        var isDebtLikely = positive == "out" && outgoingLead >= 0 && (columns.Balance is not null || columns.Table.Summaries.Count > 0);
        return new Doubt(Asking.Never, "", isDebtLikely ? [debt, funds] : [funds, debt], same => same)
        {
            Tried = outgoingLead >= 0 ? 2 : 1,
        };
    }

    private long LeadOfOutgoingColumn(ColumnStudy other) => answers.Has(AnswerOption.In, Column.Name) ? other.NonZero - Column.NonZero
        : answers.Has(AnswerOption.In, other.Name) ? Column.NonZero - other.NonZero
        : -1;

    // Null if the direction follows neither from the format, nor from words, a net amount or the signs.
    private bool? PositiveIsIn()
    {
        if (columns.IsOfStatementFormat || Column.Sides != (0, 0))
        {
            return Column.Sides is not ( > 0, 0);
        }

        if (DirectionAmong(columns, mustBeKnown: true) is { } words)
        {
            var (received, spent) = DirectionWords.Of(words.Words!);
            var agree = Sample
                .Select(row => Math.Sign(Column.NumberIn(row)) * (Has(received, words.In(row)) ? 1 : Has(spent, words.In(row)) ? -1 : 0))
                .Where(sign => sign != 0).Distinct().ToArray();
            if (agree is [var only])
            {
                return only > 0;
            }
        }

        // A net amount that is positive and below the amount shows incoming money: the fee was deducted from it.
        var isLessened = source.Net is { } net && Sample.Any(row => net.NumberIn(row) > 0 && net.NumberIn(row) < Column.NumberIn(row));

        // Most lines of a statement are spending. With fewer negative ones, it may be a card's, whose purchases are positive.
        return Column.Negative * 2 >= Column.NonZero || isLessened ? true : null;

        static bool Has(IEnumerable<string> words, string word) => words.Contains(word, StringComparer.OrdinalIgnoreCase);
    }

    private Doubt OfWord(string word)
    {
        static MapChange Add(string[] received, string[] spent) =>
            Amount(a =>
                a with { Direction = a.Direction! with { In = [.. a.Direction.In, .. received], Out = [.. a.Direction.Out, .. spent] } });
        return new Doubt(
            Asking.UnlessProved,
            $"Does '{word}' in '{Direction!.Name}' mean incoming or outgoing money?",
            [
                new(AnswerOption.In, word, Add([word], [])),
                new(AnswerOption.Out, word, Add([], [word])),
                new(AnswerOption.NotBooked, word, Ignore(Condition(Direction.Name, [word]))),
            ],
            Add([MapVersion2.Open], []));
    }

    private IEnumerable<Doubt> OfTwoColumns(ColumnStudy other)
    {
        Choice Way(ColumnStudy received, ColumnStudy spent) => new(
            AnswerOption.In, received.Name,
            Amount(a => a with { In = received.Name, Out = spent.Name, Positive = SignsOf(received, spent) }));

        // If the names do not decide, a negative column that covers at least half of the lines is taken as outgoing money.
        var (first, second) = !source.IsNamed && IsMostlyNegative(Column) ? (other, Column) : (Column, other);
        var isSigned = second.Negative * 2 >= first.NonZero + second.NonZero && first.Negative == 0;
        yield return new Doubt(
            source.IsNamed || isSigned ? Asking.IfRefuted : Asking.UnlessProved,
            $"Which column is incoming money, '{first.Name}' or '{second.Name}'?",
            [Way(first, second), Way(second, first)],
            Amount(a => a with { In = MapVersion2.Open, Out = MapVersion2.Open }));
    }

    // A column's less frequent sign marks corrections. An empty column does not show which sign next month's file will use.
    private static string? SignsOf(ColumnStudy received, ColumnStudy spent) => (IsMostlyNegative(received), IsMostlyNegative(spent)) switch
    {
        (true, true) => MapVersion2.Either,
        (false, true) => "in",
        (true, false) => "out",
        _ => spent.NonZero == 0 && received.Negative == 0 ? MapVersion2.Either : null,
    };

    // Without signs, a net amount below the gross amount of an outgoing line is a fee that comes back, or one that the line includes.
    private IEnumerable<Doubt> OfOutgoing()
    {
        var received = KnownOf(Direction).In;
        bool MayLeave(TableRow row) => Direction is null
            ? columns.All.Any(column => answers.Has(AnswerOption.Out, column.In(row)))
            : !received.Contains(Direction.In(row), StringComparer.OrdinalIgnoreCase) && !answers.Has(AnswerOption.In, Direction.In(row));
        if (source.Net is not { } net
            || !Sample.Any(row => net.NumberIn(row) > 0 && net.NumberIn(row) < Column.NumberIn(row) && MayLeave(row)))
        {
            yield break;
        }

        var gross = Transaction(t => t with { Fee = t.Fee is null ? null : t.Fee with { Outgoing = FeeDocument.Gross } });
        yield return new Doubt(
            Asking.UnlessFitting,
            $"Does an outgoing line cost '{Column.Name}', of which a part is the fee, or '{net.Name}', since the fee comes back?",
            [new(AnswerOption.Outgoing, FeeDocument.Gross, gross), new(AnswerOption.Outgoing, "net", same => same)],
            Ignore(Word(MapVersion2.Open)));
    }

    private Doubt OfFee(string account)
    {
        var fee = source.Net is { } net ? new FeeDocument(account, Net: net.Name) : new FeeDocument(
            account, source.Fees[0].Name, source.Fees.Count > 1 ? [.. source.Fees.Skip(1).Select(c => c.Name)] : null,
            Negative: source.Fees.Sum(c => c.Negative) * 2 > source.Fees.Sum(c => c.NonZero));
        fee = columns.Currency.AddTo(fee, source);
        var hasFees = source.Fees.Any(c => c.NonZero > 0);

        // A file without fees does not show how later files state them. So later fees are refused, unless balances can check them.
        var extra = source.Net is null && !hasFees && columns.Balance is null && !answers.Has(AnswerOption.Fee, "extra")
            ? fee with { Taken = FeeDocument.Unknown }
            : fee;
        return new Doubt(
            hasFees ? Asking.UnlessProved : Asking.Never,
            $"Is the fee in '{fee.Column}' charged on top of the amount, or included in it?",
            [
                new(AnswerOption.Fee, "extra", Transaction(t => t with { Fee = extra })),
                new(AnswerOption.Fee, "included", document => document),
            ],
            Transaction(t => t with { Fee = fee with { Taken = MapVersion2.Open } }));
    }
}
