using System.Text.Json.Serialization;

namespace Synod.Client;

/// <summary>A grant, which is a credit that expires. Its amounts are in minor units.</summary>
/// <param name="Transaction">The transaction that gave it.</param>
/// <param name="ExpiresAt">When its unspent part lapses.</param>
/// <param name="Left">The unspent amount that no pending transaction needs.</param>
/// <param name="Reserved">The amount that pending transactions would draw if they were posted in full now.</param>
public sealed record GrantDetails(TransactionId Transaction, Timestamp ExpiresAt, Amount Left, Amount Reserved)
{
    /// <summary>The expiry that it was given with; null unless that differs from the present one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Timestamp? OriginalExpiresAt { get; init; }
}

/// <summary>A grant in a list. A grant is a credit that expires, and its amounts are in minor units.</summary>
/// <param name="Account">The account that holds it.</param>
/// <param name="Asset">That account's asset.</param>
/// <param name="Transaction">The transaction that gave it.</param>
/// <param name="ExpiresAt">When its unspent part lapses.</param>
/// <param name="Left">The unspent amount that no pending transaction needs.</param>
/// <param name="Reserved">The amount that pending transactions would draw if they were posted in full now.</param>
public sealed record GrantSummary(
    AccountId Account, Asset Asset, TransactionId Transaction, Timestamp ExpiresAt, Amount Left, Amount Reserved)
{
    /// <summary>The expiry that it was given with; null unless that differs from the present one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Timestamp? OriginalExpiresAt { get; init; }
}

/// <summary>A page of grants.</summary>
/// <param name="Grants">The grants that have an amount left, by expiry and then by account.</param>
/// <param name="Next">The cursor of the next page; null at the end.</param>
internal sealed record GrantPage(IReadOnlyList<GrantSummary> Grants, string? Next) : IPage<GrantSummary>
{
    IReadOnlyList<GrantSummary> IPage<GrantSummary>.Items => Grants;
}

/// <summary>A filter for grants. A grant must match all conditions that are set.</summary>
public sealed record GrantQuery
{
    /// <summary>The beginning of its account's id; empty for any account.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>Its asset; null for any.</summary>
    public Asset? Asset { get; init; }

    /// <summary>Only grants that expire at this time or later; null for all.</summary>
    public Timestamp? ExpiresFrom { get; init; }

    /// <summary>Only grants that expire before this time; null for all.</summary>
    public Timestamp? ExpiresBefore { get; init; }
}

/// <summary>The entry that changed the expiry of grants. All fields are null if nothing changed, as in a retry.</summary>
/// <param name="Shard">The entry's shard.</param>
/// <param name="Height">Its block.</param>
/// <param name="Index">Its position in the shard's tree.</param>
/// <param name="Timestamp">The time of its block.</param>
public sealed record GrantExpiryDetails(int? Shard, ulong? Height, ulong? Index, Timestamp? Timestamp);

/// <summary>A transfer's effect on a grant.</summary>
/// <param name="Transfer">The number of the transfer, from 0.</param>
/// <param name="Kind">Whether the amount was given, drawn by a debit, returned by a refund, or has lapsed.</param>
/// <param name="Transaction">The transaction that gave the grant.</param>
/// <param name="ExpiresAt">The expiry that the grant was given with, even if that was changed since.</param>
/// <param name="Amount">The amount, in minor units.</param>
public sealed record GrantChangeDetails(int Transfer, GrantChangeKind Kind, TransactionId Transaction, Timestamp ExpiresAt, Amount Amount)
{
    /// <summary>True for the change of a pending transaction, which its posting reports again. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Pending { get; init; }
}

/// <summary>An amount that would return to an expired grant, and so go on to its giver at once.</summary>
/// <param name="Account">The account that holds the grant. The lapse debits it.</param>
/// <param name="Giver">The account that the lapse credits.</param>
/// <param name="Asset">The asset of both accounts.</param>
/// <param name="Transaction">The transaction that gave the grant.</param>
/// <param name="Amount">The amount, in minor units.</param>
public sealed record LapseDetails(AccountId Account, AccountId Giver, Asset Asset, TransactionId Transaction, Amount Amount);
