using System.Numerics;

namespace Synod.Import;

/// <summary>A mapped line: a transaction, a line that is left out on purpose, or one that is refused.</summary>
/// <param name="Transaction">The transaction; null if there is none.</param>
/// <param name="Problem">Why it is refused, or why it is left out; empty if it is a transaction.</param>
internal sealed record MappedRow(TableRow Line, SubmitTransaction? Transaction, string Problem)
{
    /// <summary>True if the mapping leaves it out on purpose.</summary>
    public bool IsIgnored { get; init; }

    /// <summary>True if it is left out only because it moves nothing.</summary>
    public bool IsZero { get; init; }

    /// <summary>The further lines of a journal's entry. They share the fate of the first.</summary>
    public IReadOnlyList<TableRow> OtherLines { get; init; } = [];

    /// <summary>The transaction that a left-out line was before the bank took it back; null for other lines.</summary>
    public MappedRow? Withdrawn { get; init; }

    /// <summary>The asset of the transaction's accounts.</summary>
    public Asset Asset { get; init; }

    /// <summary>The account whose statement it is; of a journal's entry the first.</summary>
    public AccountId Account { get; init; }

    /// <summary>The change of that account's balance, in minor units.</summary>
    public BigInteger Change { get; init; }

    /// <summary>The balance that the file gives after it, negative for a debt; null for none.</summary>
    public BigInteger? Balance { get; init; }

    /// <summary>The balance that a left-out row states; null for other rows.</summary>
    public StatedBalance? Stated { get; init; }

    /// <summary>The values of the mapping's <c>texts</c> that are not empty.</summary>
    public string[] Texts { get; init; } = [];

    /// <summary>The other account of its first transfer.</summary>
    public AccountId Contra => Transaction!.Transfers[0] is var first && first.Debit == Account ? first.Credit : first.Debit;

    /// <summary>A copy whose transaction has another id.</summary>
    public MappedRow Under(TransactionId id) => this with { Transaction = Transaction! with { Id = id } };
}

/// <summary>A line whose values are read, and that has no id yet.</summary>
/// <param name="Row">The line.</param>
/// <param name="Values">Its values, with dates as ISO 8601.</param>
/// <param name="Move">Its transfers; null if it is left out or refused.</param>
/// <param name="Problem">Why it is left out or refused.</param>
internal sealed record ReadLine(TableRow Row, LineValues Values, LineMove? Move, string Problem)
{
    public bool IsIgnored { get; init; }

    public Asset Asset { get; init; }

    public Timestamp? EffectiveAt { get; init; }

    /// <inheritdoc cref="MappedRow.Texts"/>
    public string[] Texts { get; init; } = [];
}

/// <summary>An opening or closing balance in a row of a table, in minor units.</summary>
internal sealed record StatedBalance(Summary Kind, BigInteger Balance)
{
    /// <summary>True for a figure inside a title's text, where a debt often has no sign.</summary>
    public bool MayLackSign { get; init; }
}

/// <summary>An account's balance at the end of a day, as a statement gives it: in minor units, signed like a line's change.</summary>
internal sealed record ClosingBalance(AccountId Account, Asset Asset, DateOnly Date, BigInteger Balance)
{
    /// <summary>The first day of the statement; null if the file does not say it.</summary>
    public DateOnly? From { get; init; }

    /// <summary>The last day whose lines the statement has, which may differ from the balance's.</summary>
    public DateOnly Until { get; init; } = Date;
}
