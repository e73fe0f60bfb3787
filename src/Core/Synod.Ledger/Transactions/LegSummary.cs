using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// The prepared legs of an account that a result adds up instead of listing them. Its size does not depend on their number
/// (docs/internals/cross-shard.md, "Legs of pending transactions").
/// </summary>
/// <param name="Unlisted">The sum of the legs that are neither listed in the result nor counted in the account's totals.</param>
public sealed record LegSummary(Held Unlisted)
{
    /// <summary>
    /// The sum of the marked legs, whose transactions are known to be pending. A strong read counts them in the account's pending totals.
    /// Any other result has them in <see cref="Unlisted"/>.
    /// </summary>
    public Held Marked { get; init; }

    /// <summary>How many legs are marked.</summary>
    public int MarkedCount { get; init; }

    /// <summary>The position of the account's newest leg.</summary>
    public ulong Newest { get; init; }

    /// <summary>True if the result lists only some of the legs that are not marked.</summary>
    public bool HasMore { get; init; }

    /// <summary>The cursor of each shard that decides a marked leg; null for none.</summary>
    public ValueList<HomeCursor>? Cursors { get; init; }

    /// <summary>
    /// The sum of the decided legs that a strong read counts in the account's posted totals, although the account's shard has not posted
    /// them. It is zero unless that shard cannot write.
    /// </summary>
    public Held Unposted { get; init; }

    /// <summary>The sum of an account's prepared legs that its totals do not include.</summary>
    /// <param name="account">The account.</param>
    /// <param name="listed">The legs that a result lists.</param>
    /// <param name="summary">The result's other legs; null for none.</param>
    public static Held Sum(AccountId account, IEnumerable<Hold> listed, LegSummary? summary) =>
        listed.Aggregate(summary?.Unlisted ?? default, (sum, hold) => sum + Held.Of(hold, account));
}

/// <summary>How far a participant has followed the changes of a coordinator shard's pending transactions.</summary>
/// <param name="Home">The number of the coordinator shard.</param>
/// <param name="Position">
/// A size of that shard's tree. The participant has recorded every earlier capture of its marked legs, and none of them had ended by then.
/// </param>
public readonly record struct HomeCursor(int Home, ulong Position);

/// <summary>The newest prepared leg of an account, at a moment when all its legs belonged to pending transactions.</summary>
/// <param name="Account">The account.</param>
/// <param name="Position">The position of the leg's entry.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct NewestLeg(AccountId Account, ulong Position);

/// <summary>A participant's prepared legs at one moment.</summary>
/// <param name="Holds">The legs to ask their coordinator shards about.</param>
/// <param name="Cursors">The cursor of each shard that decides a marked leg.</param>
/// <param name="HasMore">True if legs were left out because of a limit.</param>
/// <param name="Newest">The position of the newest leg that was asked for, even if it is marked or left out; null if there is none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record OpenLegs(IReadOnlyList<Hold> Holds, IReadOnlyList<HomeCursor> Cursors, bool HasMore, ulong? Newest);
