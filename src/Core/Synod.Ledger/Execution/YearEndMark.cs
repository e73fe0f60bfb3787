using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// The metadata <c>year-end=true</c>, by which reports leave a transaction out of its period's result (docs/guides/month-end.md). It is the
/// only metadata that changes figures. So it cannot change in closed books, and an erasure keeps it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class YearEndMark
{
    /// <summary>The key and its value.</summary>
    public static KeyValuePair<string, string> Pair { get; } = new("year-end", "true");

    /// <summary>The metadata that has the mark and no other pair. An erasure leaves such a version in place.</summary>
    public static Metadata Alone { get; } = Metadata.Of((Pair.Key, Pair.Value));

    /// <summary>The change that removes all pairs but the mark; null if the metadata lacks the mark, or has no other pair.</summary>
    /// <param name="id">The transaction.</param>
    /// <param name="metadata">Its newest metadata; null if that was erased.</param>
    /// <param name="revision">The revision of that metadata.</param>
    public static ChangeMetadata? Isolate(TransactionId id, Metadata? metadata, int revision)
    {
        if (metadata is null || !IsIn(metadata) || Alone.Equals(metadata))
        {
            return null;
        }

        var others = metadata.Pairs.Select(pair => pair.Key).Where(key => key != Pair.Key);
        return new ChangeMetadata(id, Metadata.None) { Remove = new([.. others]), Revision = revision };
    }

    /// <summary>The refusal of new metadata that adds or removes the mark in closed books; null if it is allowed.</summary>
    /// <remarks>No replay checks this rule, because older chains have such changes, and the metadata may be erased.</remarks>
    internal static Refusal? RefusalOf(Metadata metadata, KnownTransaction known, Closing closing)
    {
        var date = (known.Resolution ?? (Entry)known.Creation).EffectiveAt;
        var isClosed = date < closing.Before && Reversal.PostedBy(known.Creation, known.Resolution) is not null;
        return isClosed && IsIn(metadata) != IsIn(known.NewestMetadata)
            ? Refusals.YearEndClosed(known.Creation.Id, date, closing.Before)
            : null;
    }

    private static bool IsIn(Metadata? metadata) => metadata?.GetValueOrDefault(Pair.Key) == Pair.Value;
}
