using System.Numerics;
using Riok.Mapperly.Abstractions;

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

[RegisterConverter, Mapper, UseStaticMapper(typeof(FieldConversions))]
internal sealed partial class ListConverters :
    IGeneratedConverter<AccountFilter, AccountFilterSurrogate>,
    IGeneratedConverter<SumFilter, SumFilterSurrogate>,
    IGeneratedConverter<AccountList, AccountListSurrogate>,
    IGeneratedConverter<ListedAccount, ListedAccountSurrogate>,
    IGeneratedConverter<AccountSum, AccountSumSurrogate>,
    IGeneratedConverter<ShardSize, ShardSizeSurrogate>,
    IGeneratedConverter<ShardSums, ShardSumsSurrogate>,
    IGeneratedConverter<PostedLeg, PostedLegSurrogate>,
    IGeneratedConverter<TransactionFilter, TransactionFilterSurrogate>,
    IGeneratedConverter<TransactionList, TransactionListSurrogate>,
    IGeneratedConverter<ChainPlace, ChainPlaceSurrogate>,
    IGeneratedConverter<DateRange, DateRangeSurrogate>
{
    public partial AccountFilter FromSurrogate(AccountFilterSurrogate surrogate);
    public partial AccountFilterSurrogate ToSurrogate(AccountFilter value);

    public partial SumFilter FromSurrogate(SumFilterSurrogate surrogate);
    public partial SumFilterSurrogate ToSurrogate(SumFilter value);

    public partial AccountList FromSurrogate(AccountListSurrogate surrogate);
    public partial AccountListSurrogate ToSurrogate(AccountList value);

    public partial ListedAccount FromSurrogate(ListedAccountSurrogate surrogate);

    [MapperIgnoreSource(nameof(ListedAccount.Available))]
    public partial ListedAccountSurrogate ToSurrogate(ListedAccount value);

    public partial AccountSum FromSurrogate(AccountSumSurrogate surrogate);

    [MapperIgnoreSource(nameof(AccountSum.Balance))]
    [MapperIgnoreSource(nameof(AccountSum.Closing))]
    public partial AccountSumSurrogate ToSurrogate(AccountSum value);

    public partial ShardSize FromSurrogate(ShardSizeSurrogate surrogate);
    public partial ShardSizeSurrogate ToSurrogate(ShardSize value);

    public partial ShardSums FromSurrogate(ShardSumsSurrogate surrogate);
    public partial ShardSumsSurrogate ToSurrogate(ShardSums value);

    public partial PostedLeg FromSurrogate(PostedLegSurrogate surrogate);
    public partial PostedLegSurrogate ToSurrogate(PostedLeg value);

    public partial TransactionFilter FromSurrogate(TransactionFilterSurrogate surrogate);
    public partial TransactionFilterSurrogate ToSurrogate(TransactionFilter value);

    public partial TransactionList FromSurrogate(TransactionListSurrogate surrogate);
    public partial TransactionListSurrogate ToSurrogate(TransactionList value);

    public partial ChainPlace FromSurrogate(ChainPlaceSurrogate surrogate);
    public partial ChainPlaceSurrogate ToSurrogate(ChainPlace value);

    public partial DateRange FromSurrogate(DateRangeSurrogate surrogate);
    public partial DateRangeSurrogate ToSurrogate(DateRange value);

    // A value that an earlier version stored may lack these.
    private static string OrEmpty(string? text) => text ?? "";
    private static ValueList<string> OrEmpty(string[]? keys) => new(keys ?? []);
    private static BigInteger OrZero(byte[]? bytes) => new(bytes ?? []);

    private static Metadata OrNone(Metadata? metadata) => metadata ?? Metadata.None;
    private static Metadata? NullIfEmpty(Metadata metadata) => metadata.IsEmpty ? null : metadata;

    private static ValueList<AuthorId> ToAuthors(UInt128[] numbers) => new([.. numbers.Select(FieldConversions.ToAuthor)]);
}
