using Riok.Mapperly.Abstractions;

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

[RegisterConverter, Mapper]
internal sealed partial class GrantConverters :
    IGeneratedConverter<TransferExpiry, TransferExpirySurrogate>,
    IGeneratedConverter<Grant, GrantSurrogate>,
    IGeneratedConverter<GrantChange, GrantChangeSurrogate>,
    IGeneratedConverter<ChangeGrant, ChangeGrantSurrogate>,
    IGeneratedConverter<GrantFilter, GrantFilterSurrogate>,
    IGeneratedConverter<GrantPlace, GrantPlaceSurrogate>,
    IGeneratedConverter<ListedGrant, ListedGrantSurrogate>,
    IGeneratedConverter<GrantList, GrantListSurrogate>
{
    public partial TransferExpiry FromSurrogate(TransferExpirySurrogate surrogate);
    public partial TransferExpirySurrogate ToSurrogate(TransferExpiry value);

    public partial Grant FromSurrogate(GrantSurrogate surrogate);
    public partial GrantSurrogate ToSurrogate(Grant value);

    public partial GrantChange FromSurrogate(GrantChangeSurrogate surrogate);
    public partial GrantChangeSurrogate ToSurrogate(GrantChange value);

    public partial ChangeGrant FromSurrogate(ChangeGrantSurrogate surrogate);
    public partial ChangeGrantSurrogate ToSurrogate(ChangeGrant value);

    public partial GrantFilter FromSurrogate(GrantFilterSurrogate surrogate);
    public partial GrantFilterSurrogate ToSurrogate(GrantFilter value);

    public partial GrantPlace FromSurrogate(GrantPlaceSurrogate surrogate);
    public partial GrantPlaceSurrogate ToSurrogate(GrantPlace value);

    public partial ListedGrant FromSurrogate(ListedGrantSurrogate surrogate);
    public partial ListedGrantSurrogate ToSurrogate(ListedGrant value);

    public partial GrantList FromSurrogate(GrantListSurrogate surrogate);
    public partial GrantListSurrogate ToSurrogate(GrantList value);
}
