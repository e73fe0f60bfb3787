using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Synod.Runtime;

/// <summary>A filter for grants (credits that expire). A grant must match all conditions that are set.</summary>
/// <param name="Prefix">Only grants of accounts whose ids begin with this; empty for any account.</param>
/// <param name="Asset">Its asset; null for any.</param>
/// <param name="ExpiresFrom">Only grants that expire at this time or later; null for no lower bound.</param>
/// <param name="ExpiresBefore">Only grants that expire before this time; null for no upper bound.</param>
public sealed record GrantFilter(string Prefix = "", Asset? Asset = null, Timestamp? ExpiresFrom = null, Timestamp? ExpiresBefore = null);

/// <summary>A grant (a credit that expires) in a list.</summary>
/// <param name="Account">The account that holds it.</param>
/// <param name="Asset">That account's asset.</param>
/// <param name="Grant">The grant.</param>
public sealed record ListedGrant(AccountId Account, Asset Asset, Grant Grant);

/// <summary>A page of a list of grants (credits that expire).</summary>
/// <param name="Grants">The grants, by expiry and then by account.</param>
/// <param name="Next">The place after which the next page begins; null at the end.</param>
public sealed record GrantList(IReadOnlyList<ListedGrant> Grants, GrantPlace? Next);

/// <summary>
/// A position in a list of grants (credits that expire). Clients receive it as a cursor, so it must not reveal which account gave a grant,
/// or any account outside the filter.
/// </summary>
/// <param name="ExpiresAt">The expiry.</param>
/// <param name="Account">The account that holds the grant; null for the position after all grants with that expiry.</param>
/// <param name="Transaction">
/// The transaction that gave the grant; null for the position after all grants with that expiry and account.
/// </param>
/// <param name="Rank">
/// A hash of the giving account and the original expiry. It breaks ties between grants that are equal in the other fields.
/// </param>
public readonly record struct GrantPlace(Timestamp ExpiresAt, AccountId? Account = null, TransactionId? Transaction = null, ulong Rank = 0)
{
    internal static Comparer<GrantPlace> Order { get; } = Comparer<GrantPlace>.Create(Compare);

    internal static GrantPlace Of(ListedGrant listed)
    {
        var grant = listed.Grant;
        var original = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(original, (grant.OriginalExpiresAt ?? grant.ExpiresAt).Microseconds);
        var rank = BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData([.. original, .. grant.Giver.AsSpan()]));
        return new GrantPlace(grant.ExpiresAt, listed.Account, grant.Transaction, rank);
    }

    private static int Compare(GrantPlace one, GrantPlace other)
    {
        var order = one.ExpiresAt.CompareTo(other.ExpiresAt);
        if (order == 0)
        {
            order = CompareIds(one.Account?.Value, other.Account?.Value);
        }

        if (order == 0)
        {
            order = CompareIds(one.Transaction?.Value, other.Transaction?.Value);
        }

        return order != 0 ? order : one.Rank.CompareTo(other.Rank);
    }

    // Null comes after every id.
    private static int CompareIds(string? one, string? other) =>
        one is null || other is null ? (one is null).CompareTo(other is null) : string.CompareOrdinal(one, other);
}
