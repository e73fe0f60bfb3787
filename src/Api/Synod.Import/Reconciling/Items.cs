using System.Numerics;

namespace Synod.Import;

/// <summary>A net change of the reconciled account on a day. Money that comes in is above zero.</summary>
internal class Item(DateOnly day, BigInteger amount)
{
    public DateOnly Day { get; } = day;

    /// <summary>The day from which it is in its side's balance. A bank may post a purchase days after it was made.</summary>
    public DateOnly PostedOn { get; init; } = day;

    public BigInteger Amount => amount;

    /// <summary>A posting's reference and id, as far as lines name them. <see cref="Naming"/> sets them.</summary>
    public string[] Names { get; set; } = [];

    /// <summary>The names and the values of the metadata. For a line, both lists have all of these that its text contains.</summary>
    public string[] Keys { get; set; } = [];

    public static BigInteger Sum(IEnumerable<Item> items) => items.Aggregate(BigInteger.Zero, (sum, item) => sum + item.Amount);
}

/// <summary>A line of the bank, from its file or from a mark.</summary>
internal sealed class BankLine(TransactionId id, DateOnly day, BigInteger amount) : Item(day, amount)
{
    public TransactionId Id => id;

    /// <summary>Its number in the file; 0 for a line that is known only from a mark.</summary>
    public long Number { get; init; }

    /// <summary>Its texts, references and values of metadata.</summary>
    public string Text { get; init; } = "";

    /// <inheritdoc cref="TableRow.Details"/>
    public string Details { get; init; } = "";

    /// <summary>The contra account that the mapping gives it; null for a line of a mark.</summary>
    public AccountId? Contra { get; init; }

    public TransactionId FeeId => IdText.Derive(id, "/fee");
}

/// <summary>A posting of the books.</summary>
internal sealed class Posting(TransactionId id, DateOnly day, BigInteger amount) : Item(day, amount)
{
    public TransactionId Id => id;

    public Timestamp EffectiveAt { get; init; }

    public string Reference { get; init; } = "";

    /// <summary>The values of its metadata.</summary>
    public string[] Texts { get; init; } = [];

    public AccountId[] OtherSide { get; init; } = [];

    /// <summary>The value of its mark for this account; null for none.</summary>
    public string? Mark { get; init; }

    public int Revision { get; init; }

    /// <summary>The day of the line that it was imported from; null if no import brought it.</summary>
    public DateOnly? ImportedDay { get; init; }

    /// <summary>The day on which the bank posted that line, if its metadata has it.</summary>
    public DateOnly? ImportedPostingDay { get; init; }

    /// <summary>True if it was imported from the statement of its other side. This account's statement has yet to confirm it.</summary>
    public bool IsTransfer { get; init; }

    /// <inheritdoc cref="BookedTransaction.Reverses"/>
    public TransactionId? Reverses { get; init; }

    /// <summary>Those of some postings that others of them reverse wholly, with these reversals.</summary>
    public static HashSet<Posting> CancelledAmong(IReadOnlyCollection<Posting> postings)
    {
        var reversals = postings.Where(p => p.Reverses is not null).ToLookup(p => p.Reverses!.Value);
        var originals = postings.Where(p => reversals.Contains(p.Id) && Sum(reversals[p.Id]) == -p.Amount);
        return [.. originals.SelectMany(p => reversals[p.Id].Prepend(p))];
    }
}

/// <summary>Lines and postings that stand for the same money.</summary>
internal sealed record Pairing(MatchRule Rule, MatchState State, BankLine[] Lines, Posting[] Postings)
{
    public IEnumerable<Item> Items => Lines.Concat<Item>(Postings);

    public BigInteger Difference => Rule == MatchRule.Cleared ? 0 : Item.Sum(Lines) - Item.Sum(Postings);
}

/// <summary>The origin of a match: a rule (docs/reference/matching.md), a person's choice, or the ledger.</summary>
internal enum MatchRule
{
    Reference,
    Batch,
    Parts,
    Equal,
    Late,
    Transfer,
    Fee,
    Amount,
    Day,
    Hand,
    Booked,
    Cleared,
    Marked,
    Imported,
}

internal enum MatchState
{
    /// <summary>The ledger has it.</summary>
    Saved,

    /// <summary>It is sure or chosen, and is to be written.</summary>
    New,

    /// <summary>It is written only if a person accepts it.</summary>
    Proposed,
}
