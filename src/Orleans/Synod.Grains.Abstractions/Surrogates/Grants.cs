namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.TransferExpiry")]
internal record struct TransferExpirySurrogate(int Transfer, Timestamp ExpiresAt);

/// <summary>The transfers of a transaction that gives grants, with their expiries.</summary>
[GenerateSerializer, Immutable, Alias("synod.GrantingTransfers")]
internal sealed record GrantingTransfers(Transfer[] Transfers, TransferExpiry[] Expiries);

[GenerateSerializer, Immutable, Alias("synod.Grant")]
internal record struct GrantSurrogate(
    TransactionId Transaction, Timestamp ExpiresAt, AccountId Giver, Amount Left, Amount Reserved, Timestamp? OriginalExpiresAt);

[GenerateSerializer, Immutable, Alias("synod.GrantChange")]
internal record struct GrantChangeSurrogate(
    int Transfer, GrantChangeKind Kind, TransactionId Transaction, Timestamp ExpiresAt, AccountId Giver, Amount Amount);

[GenerateSerializer, Immutable, Alias("synod.ChangeGrant")]
internal record struct ChangeGrantSurrogate(TransactionId Id, Timestamp ExpiresAt, AccountId? Account, bool EndsNow);

[GenerateSerializer, Immutable, Alias("synod.GrantFilter")]
internal record struct GrantFilterSurrogate(string Prefix, Asset? Asset, Timestamp? ExpiresFrom, Timestamp? ExpiresBefore);

[GenerateSerializer, Immutable, Alias("synod.GrantPlace")]
internal record struct GrantPlaceSurrogate(Timestamp ExpiresAt, AccountId? Account, TransactionId? Transaction, ulong Rank);

[GenerateSerializer, Immutable, Alias("synod.ListedGrant")]
internal record struct ListedGrantSurrogate(AccountId Account, Asset Asset, Grant Grant);

[GenerateSerializer, Immutable, Alias("synod.GrantList")]
internal record struct GrantListSurrogate(ListedGrant[] Grants, GrantPlace? Next);

[RegisterConverter]
internal sealed class GrantConverters :
    IConverter<TransferExpiry, TransferExpirySurrogate>,
    IConverter<Grant, GrantSurrogate>,
    IConverter<GrantChange, GrantChangeSurrogate>,
    IConverter<ChangeGrant, ChangeGrantSurrogate>,
    IConverter<GrantFilter, GrantFilterSurrogate>,
    IConverter<GrantPlace, GrantPlaceSurrogate>,
    IConverter<ListedGrant, ListedGrantSurrogate>,
    IConverter<GrantList, GrantListSurrogate>
{
    public TransferExpiry ConvertFromSurrogate(in TransferExpirySurrogate surrogate) => new(surrogate.Transfer, surrogate.ExpiresAt);

    public TransferExpirySurrogate ConvertToSurrogate(in TransferExpiry value) => new(value.Transfer, value.ExpiresAt);

    public Grant ConvertFromSurrogate(in GrantSurrogate surrogate) =>
        new(surrogate.Transaction, surrogate.ExpiresAt, surrogate.Giver, surrogate.Left, surrogate.Reserved)
        {
            OriginalExpiresAt = surrogate.OriginalExpiresAt,
        };

    public GrantSurrogate ConvertToSurrogate(in Grant value) =>
        new(value.Transaction, value.ExpiresAt, value.Giver, value.Left, value.Reserved, value.OriginalExpiresAt);

    public GrantChange ConvertFromSurrogate(in GrantChangeSurrogate surrogate) =>
        new(surrogate.Transfer, surrogate.Kind, surrogate.Transaction, surrogate.ExpiresAt, surrogate.Giver, surrogate.Amount);

    public GrantChangeSurrogate ConvertToSurrogate(in GrantChange value) =>
        new(value.Transfer, value.Kind, value.Transaction, value.ExpiresAt, value.Giver, value.Amount);

    public ChangeGrant ConvertFromSurrogate(in ChangeGrantSurrogate surrogate) =>
        new(surrogate.Id, surrogate.ExpiresAt) { Account = surrogate.Account, EndsNow = surrogate.EndsNow };

    public ChangeGrantSurrogate ConvertToSurrogate(in ChangeGrant value) => new(value.Id, value.ExpiresAt, value.Account, value.EndsNow);

    public GrantFilter ConvertFromSurrogate(in GrantFilterSurrogate surrogate) =>
        new(surrogate.Prefix, surrogate.Asset, surrogate.ExpiresFrom, surrogate.ExpiresBefore);

    public GrantFilterSurrogate ConvertToSurrogate(in GrantFilter value) =>
        new(value.Prefix, value.Asset, value.ExpiresFrom, value.ExpiresBefore);

    public GrantPlace ConvertFromSurrogate(in GrantPlaceSurrogate surrogate) =>
        new(surrogate.ExpiresAt, surrogate.Account, surrogate.Transaction, surrogate.Rank);

    public GrantPlaceSurrogate ConvertToSurrogate(in GrantPlace value) =>
        new(value.ExpiresAt, value.Account, value.Transaction, value.Rank);

    public ListedGrant ConvertFromSurrogate(in ListedGrantSurrogate surrogate) => new(surrogate.Account, surrogate.Asset, surrogate.Grant);

    public ListedGrantSurrogate ConvertToSurrogate(in ListedGrant value) => new(value.Account, value.Asset, value.Grant);

    public GrantList ConvertFromSurrogate(in GrantListSurrogate surrogate) => new(surrogate.Grants, surrogate.Next);

    public GrantListSurrogate ConvertToSurrogate(in GrantList value) => new([.. value.Grants], value.Next);
}
