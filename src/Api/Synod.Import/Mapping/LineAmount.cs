using System.Numerics;

namespace Synod.Import;

/// <summary>Reads a line's amount and direction.</summary>
internal abstract class LineAmount
{
    /// <summary>The columns that it needs.</summary>
    public abstract IEnumerable<string> Columns { get; }

    /// <summary>True if the line lacks a number that it needs.</summary>
    public virtual bool IsMissingIn(LineValues line) => false;

    /// <summary>Reads the incoming amount in minor units, which is negative for an outgoing one.</summary>
    public abstract bool TryRead(LineValues line, Asset asset, out BigInteger change, out string problem);
}

/// <summary>One column, whose sign says the direction.</summary>
/// <param name="isPositiveOut">True if outgoing amounts are positive, as on credit card statements.</param>
/// <param name="numbers">How it writes numbers.</param>
internal sealed class SignedAmount(string column, bool isPositiveOut, NumberText numbers) : LineAmount
{
    public override IEnumerable<string> Columns => [column];

    public bool IsPositiveOut => isPositiveOut;

    public override bool IsMissingIn(LineValues line) => WrittenNumber.IsEmpty(line[column]);

    public override bool TryRead(LineValues line, Asset asset, out BigInteger change, out string problem)
    {
        var isRead = numbers.TryRead(line, column, asset, out change, out problem);
        if (isPositiveOut && WrittenNumber.Of(line[column])?.HasSide != true)
        {
            change = -change;
        }

        return isRead;
    }
}

/// <summary>One column for the amount, and another that says in a word whether it came in or left.</summary>
internal sealed class FlaggedAmount(
    string column, string directionColumn, IReadOnlyList<string> inWords, IReadOnlyList<string> outWords, NumberText numbers) : LineAmount
{
    public override IEnumerable<string> Columns => [column, directionColumn];

    /// <summary>True for a net amount. It is negative if a fee exceeds the amount, and then outgoing whatever the word.</summary>
    public bool IsNet { get; init; }

    public override bool IsMissingIn(LineValues line) => WrittenNumber.IsEmpty(line[column]);

    public override bool TryRead(LineValues line, Asset asset, out BigInteger change, out string problem)
    {
        if (!numbers.TryRead(line, column, asset, out change, out problem))
        {
            return false;
        }

        if (IsNet && change.Sign < 0)
        {
            return true;
        }

        var word = line[directionColumn];
        var isIn = inWords.Contains(word, StringComparer.OrdinalIgnoreCase);
        problem = !isIn && !outWords.Contains(word, StringComparer.OrdinalIgnoreCase)
                ? $"{directionColumn}: '{word}' is not listed in the mapping as a word for incoming or outgoing money"
            : change.Sign < 0 ? $"{column}: '{line[column]}' has a sign, but {directionColumn} already gives the direction"
            : "";
        if (!isIn)
        {
            change = -change;
        }

        return problem.Length == 0;
    }
}

/// <summary>Two columns, one for incoming and one for outgoing amounts.</summary>
/// <param name="inColumn">The incoming amounts.</param>
/// <param name="outColumn">The outgoing amounts.</param>
/// <param name="positive">The mapping's meaning of a positive number in both columns; null if each column has its own.</param>
/// <param name="numbers">How they write numbers.</param>
internal sealed class TwoAmounts(string inColumn, string outColumn, string? positive, NumberText numbers) : LineAmount
{
    public override IEnumerable<string> Columns => [inColumn, outColumn];

    public override bool TryRead(LineValues line, Asset asset, out BigInteger change, out string problem)
    {
        change = BigInteger.Zero;
        if (!TryOne(line, inColumn, asset, out var received, out problem) || !TryOne(line, outColumn, asset, out var spent, out problem))
        {
            return false;
        }

        // A line with neither amount moves no money, for example a balance carried forward.
        problem = !received.IsZero && !spent.IsZero ? $"{inColumn} and {outColumn} both have an amount" : "";
        change = positive switch
        {
            "in" => received + spent,
            "out" => -received - spent,
            MapVersion2.Either => BigInteger.Abs(received) - BigInteger.Abs(spent),
            _ => received - spent,
        };
        return problem.Length == 0;
    }

    private bool TryOne(LineValues line, string column, Asset asset, out BigInteger amount, out string problem)
    {
        amount = BigInteger.Zero;
        problem = "";
        return WrittenNumber.IsEmpty(line[column]) || numbers.TryRead(line, column, asset, out amount, out problem);
    }
}
