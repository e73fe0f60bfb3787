namespace Synod.Import;

/// <summary>
/// The marks of an imported line in a ledger. Its transaction may have been undone by <c>synod import undo</c>, which reverses it under an
/// id made from its own; the line then goes in again as <c>ID/2</c>, and after another undo as <c>ID/3</c>. A reversal by a person has
/// another id: the line stays where it is.
/// </summary>
internal static class ImportedLine
{
    /// <summary>The key in the metadata whose value is the id of the file.</summary>
    public const string FileKey = "import";

    /// <summary>The key under which a line of a closed period keeps its own day.</summary>
    public const string DayKey = "lineDate";

    /// <summary>True for a key that describes the file: its id, or a note of the console, such as <c>import:file</c>.</summary>
    public static bool DescribesFile(string key) => key == FileKey || key.StartsWith(FileKey + ":", StringComparison.Ordinal);

    /// <summary>The id of a line's transaction after this many undos.</summary>
    public static TransactionId IdAfter(TransactionId id, int undos) => undos == 0 ? id : IdText.Derive(id, $"/{undos + 1}");

    /// <summary>The first of a line's ids that is not undone.</summary>
    public static TransactionId CurrentId(TransactionId id, Func<TransactionId, bool> isUndone) =>
        Enumerable.InfiniteSequence(0, 1).Select(undos => IdAfter(id, undos)).First(next => !isUndone(next));

    /// <summary>The id of the reversal that undoes an import.</summary>
    public static TransactionId UndoOf(TransactionId id) => IdText.Derive(id, "/undo");

    /// <summary>
    /// How well a line's id fits an account's statement, since suggested ids begin with their account: 2 for each leading part that they
    /// share, and 1 more for the whole name.
    /// </summary>
    public static int FitOf(TransactionId id, AccountId account)
    {
        var name = account.Value + ":";
        var shared = name.AsSpan().CommonPrefixLength(id.Value);
        return (2 * name.AsSpan(0, shared).Count(':')) + (shared == name.Length ? 1 : 0);
    }

    /// <summary>The account whose statement brought a line, judged by its id; the default if the id fits both sides alike.</summary>
    public static AccountId AccountOf(TransactionId id, Transfer first) => (FitOf(id, first.Debit) - FitOf(id, first.Credit)) switch
    {
        > 0 => first.Debit,
        < 0 => first.Credit,
        _ => default,
    };

    /// <summary>The id of the file that brought a transaction; null if the metadata does not say it.</summary>
    public static string? FileOf(Metadata? metadata) => metadata?.ValueOf(FileKey);

    /// <summary>The value of a key; null if the metadata lacks it.</summary>
    public static string? ValueOf(this Metadata metadata, string key) => metadata.Pairs.FirstOrDefault(pair => pair.Key == key).Value;

    /// <summary>Metadata with another value of a key, or without the key. Unchanged if there is no room.</summary>
    public static Metadata With(this Metadata metadata, string key, string? value)
    {
        var others = metadata.Pairs.Where(pair => pair.Key != key);
        return Metadata.TryCreate(value is null ? others : others.Append(new(key, value)), out var changed, out _) ? changed : metadata;
    }
}
