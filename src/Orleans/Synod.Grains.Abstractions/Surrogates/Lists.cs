using System.Numerics;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.AccountFilter")]
internal record struct AccountFilterSurrogate(
    string Prefix, Asset? Asset, ulong[]? Heights, string? Search, string? Text, Metadata? Metadata);

[GenerateSerializer, Immutable, Alias("synod.SumFilter")]
internal record struct SumFilterSurrogate(
    string Prefix, int Parts, Timestamp? At, Timestamp? EffectiveBefore, int? MostSums, Timestamp? EffectiveFrom, string[]? Under);

[GenerateSerializer, Immutable, Alias("synod.AccountList")]
internal record struct AccountListSurrogate(ListedAccount[] Accounts, AccountId? Next, ulong[]? Heights);

[GenerateSerializer, Immutable, Alias("synod.ListedAccount")]
internal record struct ListedAccountSurrogate(
    int Shard, Account Account, Hold[]? Holds, Metadata? Metadata, DebitLimitUsage[]? DebitLimits, LegSummary? Legs);

[GenerateSerializer, Immutable, Alias("synod.AccountSum")]
internal record struct AccountSumSurrogate(string Group, Asset Asset, long Accounts, byte[] Debits, byte[] Credits, byte[]? Opening);

[GenerateSerializer, Immutable, Alias("synod.ShardSize")]
internal record struct ShardSizeSurrogate(ulong Entries, ulong Pause);

[GenerateSerializer, Immutable, Alias("synod.ShardSums")]
internal record struct ShardSumsSurrogate(ulong Size, AccountSum[] Sums);

[GenerateSerializer, Immutable, Alias("synod.PostedLeg")]
internal record struct PostedLegSurrogate(
    ulong Position, int Home, ulong Decision, Transfer[] Transfers, Asset[] Assets, Timestamp EffectiveAt);

[GenerateSerializer, Immutable, Alias("synod.TransactionFilter")]
internal record struct TransactionFilterSurrogate(
    Reference Reference, Metadata? Metadata, TransactionStatus? Status, AccountId? Account, Asset? Asset, Amount? MinAmount,
    Amount? MaxAmount, DateRange? Dates, ulong[]? Heights, UInt128[]? Authors, string[]? Without, Reference OriginalReference,
    TransactionId[]? Ids, string? Search, bool? Reversed, Amount? Sum);

[GenerateSerializer, Immutable, Alias("synod.TransactionList")]
internal record struct TransactionListSurrogate(TransactionView[] Transactions, ChainPlace? Next, ulong[]? Heights);

[GenerateSerializer, Immutable, Alias("synod.ChainPlace")]
internal record struct ChainPlaceSurrogate(Timestamp Time, int Shard, ulong Index);

[GenerateSerializer, Immutable, Alias("synod.DateRange")]
internal record struct DateRangeSurrogate(Timestamp? From, Timestamp? Before);

[RegisterConverter]
internal sealed class ListConverters :
    IConverter<AccountFilter, AccountFilterSurrogate>,
    IConverter<SumFilter, SumFilterSurrogate>,
    IConverter<AccountList, AccountListSurrogate>,
    IConverter<ListedAccount, ListedAccountSurrogate>,
    IConverter<AccountSum, AccountSumSurrogate>,
    IConverter<ShardSize, ShardSizeSurrogate>,
    IConverter<ShardSums, ShardSumsSurrogate>,
    IConverter<PostedLeg, PostedLegSurrogate>,
    IConverter<TransactionFilter, TransactionFilterSurrogate>,
    IConverter<TransactionList, TransactionListSurrogate>,
    IConverter<ChainPlace, ChainPlaceSurrogate>,
    IConverter<DateRange, DateRangeSurrogate>
{
    public AccountFilter ConvertFromSurrogate(in AccountFilterSurrogate surrogate) => new(surrogate.Prefix, surrogate.Asset)
    {
        Heights = Heights.Of(surrogate.Heights),
        Search = surrogate.Search ?? "",
        Text = surrogate.Text ?? "",
        Metadata = surrogate.Metadata ?? Metadata.None,
    };

    public AccountFilterSurrogate ConvertToSurrogate(in AccountFilter value) =>
        new(value.Prefix, value.Asset, value.Heights?.ToArray(), value.Search, value.Text, value.Metadata.IsEmpty ? null : value.Metadata);

    public SumFilter ConvertFromSurrogate(in SumFilterSurrogate surrogate) =>
        new(surrogate.Prefix, surrogate.Parts, surrogate.At, surrogate.EffectiveBefore)
        {
            MostSums = surrogate.MostSums,
            EffectiveFrom = surrogate.EffectiveFrom,
            Under = surrogate.Under is { } under ? new(under) : null,
        };

    public SumFilterSurrogate ConvertToSurrogate(in SumFilter value) =>
        new(value.Prefix, value.Parts, value.At, value.EffectiveBefore, value.MostSums, value.EffectiveFrom, value.Under?.ToArray());

    public AccountList ConvertFromSurrogate(in AccountListSurrogate surrogate) =>
        new(surrogate.Accounts, surrogate.Next) { Heights = Heights.Of(surrogate.Heights) };

    public AccountListSurrogate ConvertToSurrogate(in AccountList value) =>
        new([.. value.Accounts], value.Next, value.Heights?.ToArray());

    public ListedAccount ConvertFromSurrogate(in ListedAccountSurrogate surrogate) =>
        new(surrogate.Shard, surrogate.Account, surrogate.Holds ?? [])
        {
            Metadata = surrogate.Metadata,
            DebitLimits = surrogate.DebitLimits,
            Legs = surrogate.Legs,
        };

    public ListedAccountSurrogate ConvertToSurrogate(in ListedAccount value) =>
        new(value.Shard, value.Account, HoldConverters.Sent(value.Holds), value.Metadata, value.DebitLimits?.ToArray(), value.Legs);

    public AccountSum ConvertFromSurrogate(in AccountSumSurrogate surrogate) => new(
        surrogate.Group, surrogate.Asset, surrogate.Accounts, new BigInteger(surrogate.Debits), new BigInteger(surrogate.Credits))
    {
        Opening = new BigInteger(surrogate.Opening ?? []),
    };

    public AccountSumSurrogate ConvertToSurrogate(in AccountSum value) =>
        new(value.Group, value.Asset, value.Accounts, value.Debits.ToByteArray(), value.Credits.ToByteArray(), value.Opening.ToByteArray());

    public ShardSize ConvertFromSurrogate(in ShardSizeSurrogate surrogate) => new(surrogate.Entries, surrogate.Pause);

    public ShardSizeSurrogate ConvertToSurrogate(in ShardSize value) => new(value.Entries, value.Pause);

    public ShardSums ConvertFromSurrogate(in ShardSumsSurrogate surrogate) => new(surrogate.Size, surrogate.Sums);

    public ShardSumsSurrogate ConvertToSurrogate(in ShardSums value) => new(value.Size, [.. value.Sums]);

    public PostedLeg ConvertFromSurrogate(in PostedLegSurrogate surrogate) => new(
        surrogate.Position, surrogate.Home, surrogate.Decision, new TransferList(surrogate.Transfers),
        new ValueList<Asset>(surrogate.Assets), surrogate.EffectiveAt);

    public PostedLegSurrogate ConvertToSurrogate(in PostedLeg value) =>
        new(value.Position, value.Home, value.Decision, [.. value.Transfers], [.. value.Assets], value.EffectiveAt);

    public TransactionFilter ConvertFromSurrogate(in TransactionFilterSurrogate surrogate) => new()
    {
        Ids = surrogate.Ids is { } ids ? new(ids) : null,
        Search = surrogate.Search ?? "",
        Reference = surrogate.Reference,
        OriginalReference = surrogate.OriginalReference,
        Metadata = surrogate.Metadata ?? Metadata.None,
        Authors = surrogate.Authors is { } authors ? new([.. authors.Select(author => new AuthorId(author))]) : null,
        Without = new(surrogate.Without ?? []),
        Status = surrogate.Status,
        Reversed = surrogate.Reversed,
        Account = surrogate.Account,
        Asset = surrogate.Asset,
        MinAmount = surrogate.MinAmount,
        MaxAmount = surrogate.MaxAmount,
        Sum = surrogate.Sum,
        Dates = surrogate.Dates,
        Heights = Heights.Of(surrogate.Heights),
    };

    public TransactionFilterSurrogate ConvertToSurrogate(in TransactionFilter value) => new(
        value.Reference, value.Metadata.IsEmpty ? null : value.Metadata, value.Status, value.Account, value.Asset, value.MinAmount,
        value.MaxAmount, value.Dates, value.Heights?.ToArray(), value.Authors?.Select(author => author.Value).ToArray(),
        [.. value.Without], value.OriginalReference, value.Ids?.ToArray(), value.Search, value.Reversed, value.Sum);

    public TransactionList ConvertFromSurrogate(in TransactionListSurrogate surrogate) =>
        new(surrogate.Transactions, surrogate.Next) { Heights = Heights.Of(surrogate.Heights) };

    public TransactionListSurrogate ConvertToSurrogate(in TransactionList value) =>
        new([.. value.Transactions], value.Next, value.Heights?.ToArray());

    public ChainPlace ConvertFromSurrogate(in ChainPlaceSurrogate surrogate) => new(surrogate.Time, surrogate.Shard, surrogate.Index);

    public ChainPlaceSurrogate ConvertToSurrogate(in ChainPlace value) => new(value.Time, value.Shard, value.Index);

    public DateRange ConvertFromSurrogate(in DateRangeSurrogate surrogate) => new(surrogate.From, surrogate.Before);

    public DateRangeSurrogate ConvertToSurrogate(in DateRange value) => new(value.From, value.Before);
}

/// <summary>The heights of a list as they were sent; a filter for the first page has none.</summary>
internal static class Heights
{
    public static ValueList<ulong>? Of(ulong[]? sent) => sent is null ? null : new ValueList<ulong>(sent);
}
