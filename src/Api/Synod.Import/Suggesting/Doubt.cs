using System.Text.Json;

namespace Synod.Import;

/// <summary>A change of a mapping that is being drafted.</summary>
internal delegate MapDocument2 MapChange(MapDocument2 document);

/// <summary>One way to read a file, with the option that asks for it.</summary>
internal sealed record Choice(AnswerOption? Option, string Value, MapChange Apply);

/// <summary>When a doubt becomes a question. Doubts are settled in this order.</summary>
internal enum Asking
{
    /// <summary>Names, words or signs favour the first choice. The doubt is asked only if the balances contradict it.</summary>
    IfRefuted,

    /// <summary>It is asked unless the balances fit one choice only.</summary>
    UnlessProved,

    /// <summary>Balances cannot decide it.</summary>
    Always,

    /// <summary>No amount depends on the guess, so the first choice that fits the balances is taken.</summary>
    Never,

    /// <summary>As <see cref="UnlessProved"/>, but tried last. If untried, the first choice stands when all balances fit.</summary>
    UnlessFitting,
}

/// <summary>Something that can be read in more than one way.</summary>
/// <param name="Asking">When it is asked.</param>
/// <param name="Choices">The ways.</param>
/// <param name="Open">Marks the place in the mapping as open.</param>
internal sealed record Doubt(Asking Asking, string Question, IReadOnlyList<Choice> Choices, MapChange Open)
{
    /// <summary>How many of the first choices are tried automatically. The others apply only if an answer selects them.</summary>
    public int Tried { get; init; } = int.MaxValue;

    /// <summary>A doubt that is never asked.</summary>
    public static Doubt Silent(IEnumerable<MapChange> changes) =>
        new(Asking.Never, "", [.. changes.Select(change => new Choice(null, "", change))], document => document);
}

/// <summary>A mapping for one choice of the amount's columns, with its remaining doubts.</summary>
/// <param name="Amount">The name of the amount's column.</param>
/// <param name="Document">The mapping.</param>
internal sealed record Draft(string Amount, MapDocument2 Document, IReadOnlyList<Doubt> Doubts);

/// <summary>The changes that doubts make to a mapping.</summary>
internal static class MapChanges
{
    /// <summary>Reads the balances as a debt.</summary>
    public static MapChange Debt { get; } = Transaction(t => t with { BalanceIsDebt = true });

    public static MapChange Transaction(Func<TransactionDocument2, TransactionDocument2> change) =>
        document => document with { Transaction = change(document.Transaction) };

    public static MapChange Amount(Func<AmountDocument2, AmountDocument2> change) => Transaction(t => t with { Amount = change(t.Amount) });

    public static MapChange Ignore(JsonElement item) => document => document with { Ignore = [.. document.Ignore ?? [], item] };

    /// <summary>An item of <c>ignore</c> that is a word.</summary>
    public static JsonElement Word(string word) => JsonSerializer.SerializeToElement(word, MapJson.Default.String);

    /// <summary>An item of <c>ignore</c> for lines with one of some values in a column.</summary>
    public static JsonElement Condition(string column, IEnumerable<string> words) => JsonSerializer.SerializeToElement(
        new Dictionary<string, string[]> { [column] = [.. words] }, MapJson.Default.DictionaryStringStringArray);

    /// <summary>An item of <c>ignore</c> for lines whose columns match regular expressions.</summary>
    public static JsonElement Patterns(Dictionary<string, string> byColumn) => JsonSerializer.SerializeToElement(
        byColumn.ToDictionary(column => column.Key, column => new Dictionary<string, string> { ["pattern"] = column.Value }),
        MapJson.Default.DictionaryStringDictionaryStringString);
}
