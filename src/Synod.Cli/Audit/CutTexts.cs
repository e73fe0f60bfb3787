namespace Synod.Cli;

/// <summary>Describes chains that are not a consistent cut.</summary>
internal static class CutTexts
{
    private const string Manual = "See docs/reference/compatibility.md, \"A store from an inconsistent copy\".";

    /// <summary>For a chain that may only have been read too early.</summary>
    public static string OfUnread(MissingEntries missing) =>
        $"{Lack(missing)}: it was read while the ledger went on, or was cut off."
        + (missing.ClosedBefore is null ? " The sums over all shards were not checked." : "");

    /// <summary>For a chain that lacks the entries in the store itself.</summary>
    public static string OfLost(MissingEntries missing) => missing.ClosedBefore is null
        ? $"{Lack(missing)}: a transaction is half done. {Manual}"
        : $"{Lack(missing)}. Close the books for that date again, before a transaction with an earlier date is posted. {Manual}";

    public static string Of(RefusedCommit commit) =>
        $"Shard {commit.Shard} refuses its leg of '{commit.Id}': its books are settled for {commit.EffectiveAt}. {Manual}";

    private static string Lack(MissingEntries missing) =>
        (missing.ClosedBefore is { } date
            ? $"Shard {missing.Shard} has not closed the books before {date}, which shard {missing.NamedBy} has settled"
            : $"Shard {missing.Shard} ends before entry {missing.TreeSize - 1} of its tree, which shard {missing.NamedBy} names")
        + $" (block {missing.Height}, entry {missing.EntryPosition})";
}
