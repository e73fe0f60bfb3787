using Riok.Mapperly.Abstractions;
using Synod.Proofs;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.Seen")]
internal record struct SeenSurrogate(int Shard, ulong Height, Hash256 Hash);

[GenerateSerializer, Immutable, Alias("synod.LedgerInfo")]
internal record struct LedgerInfoSurrogate(
    LedgerName Name, int Shards, Timestamp CreatedAt, string? TimeZone, int? Together, UInt128 Store, int FirstSet, byte[]? Deletion,
    bool MarksEventIds);

[GenerateSerializer, Immutable, Alias("synod.LedgerView")]
internal record struct LedgerViewSurrogate(LedgerInfo Info, ShardHead[] Heads, Setback[]? Setbacks);

[GenerateSerializer, Immutable, Alias("synod.ShardHead")]
internal record struct ShardHeadSurrogate(
    Seen Seen, ulong Entries, Hash256 Root, Hash256 StateDigest, Timestamp Timestamp, int Accounts, Timestamp ClosedBefore,
    Timestamp SettledBefore, ulong ClosedAt, Timestamp Now, TimeSpan AheadOfClock, uint Timeline, LedgerState State);

[GenerateSerializer, Immutable, Alias("synod.AsOf")]
internal record struct AsOfSurrogate(ulong? Height, Timestamp? Time);

[GenerateSerializer, Immutable, Alias("synod.Account")]
internal record struct AccountSurrogate(
    AccountId Id, Asset Asset, NormalSide NormalSide, Overdraft Overdraft, ulong OpenedAt, Totals Totals, AccountStatus Status,
    AccountChange? Change);

[GenerateSerializer, Immutable, Alias("synod.AccountChange")]
internal record struct AccountChangeSurrogate(int Revision, ulong Index, ulong MetadataIndex);

[GenerateSerializer, Immutable, Alias("synod.AccountView")]
internal record struct AccountViewSurrogate(
    Account Account, Timestamp OpenedAt, Metadata? Metadata, byte[]? MetadataSalt, Seen Seen, Hold[]? Holds,
    Hold[]? Reserved, Grant[]? Grants, DebitLimitUsage[]? DebitLimits, LegSummary? Legs);

[GenerateSerializer, Immutable, Alias("synod.StatementPage")]
internal record struct StatementPageSurrogate(
    Account Account, StatementEntry[] Lines, ulong? Next, Seen Seen, Hold[]? Holds, Totals? Opening, Totals? Closing, LegSummary? Legs);

[GenerateSerializer, Immutable, Alias("synod.Past")]
internal record struct PastSurrogate(Timestamp Before, ShardCut[] Known);

[GenerateSerializer, Immutable, Alias("synod.PastAccounts")]
internal record struct PastAccountsSurrogate(AccountView?[] Accounts, ShardCut[] Known);

[GenerateSerializer, Immutable, Alias("synod.ShardCut")]
internal record struct ShardCutSurrogate(ulong First, ulong Size, ulong Last, uint Timeline);

[GenerateSerializer, Immutable, Alias("synod.StatementEntry")]
internal record struct StatementEntrySurrogate(
    EntryPlace Place, Entry Entry, Totals Before, Totals After, Reference Reference, AccountId[]? OtherSide, int? Home,
    AccountId[]? DroppedAccounts);

[GenerateSerializer, Immutable, Alias("synod.TransactionView")]
internal record struct TransactionViewSurrogate(
    TransactionEntry Creation,
    EntryPlace CreatedIn,
    ResolutionEntry? Resolution,
    EntryPlace? ResolvedIn,
    TransactionId? ReversedBy,
    Metadata? Metadata,
    byte[]? MetadataSalt,
    Seen Seen,
    Asset[]? Assets,
    TransactionId[]? Reversals,
    Refund? Refunded,
    ListedAccount[]? Accounts,
    int Revision,
    Amount[]? RefundedAmounts,
    Reference? OriginalReference,
    Amount[]? Remaining,
    AccountId[]? DroppedAccounts);

[GenerateSerializer, Immutable, Alias("synod.Refund")]
internal record struct RefundSurrogate(Transfer[] Original, Amount[] Before, Amount[] Now, ulong? Previous);

[GenerateSerializer, Immutable, Alias("synod.BalanceProof")]
internal record struct BalanceProofSurrogate(string? File, string? Problem);

[RegisterConverter, Mapper, UseStaticMapper(typeof(FieldConversions))]
internal sealed partial class ViewConverters :
    IGeneratedConverter<Seen, SeenSurrogate>,
    IGeneratedConverter<LedgerInfo, LedgerInfoSurrogate>,
    IGeneratedConverter<LedgerView, LedgerViewSurrogate>,
    IGeneratedConverter<ShardHead, ShardHeadSurrogate>,
    IGeneratedConverter<AsOf, AsOfSurrogate>,
    IGeneratedConverter<Account, AccountSurrogate>,
    IGeneratedConverter<AccountChange, AccountChangeSurrogate>,
    IGeneratedConverter<AccountView, AccountViewSurrogate>,
    IGeneratedConverter<StatementPage, StatementPageSurrogate>,
    IGeneratedConverter<Past, PastSurrogate>,
    IGeneratedConverter<PastAccounts, PastAccountsSurrogate>,
    IGeneratedConverter<ShardCut, ShardCutSurrogate>,
    IGeneratedConverter<StatementEntry, StatementEntrySurrogate>,
    IGeneratedConverter<TransactionView, TransactionViewSurrogate>,
    IGeneratedConverter<Refund, RefundSurrogate>,
    IGeneratedConverter<BalanceProof, BalanceProofSurrogate>
{
    public partial Seen FromSurrogate(SeenSurrogate surrogate);
    public partial SeenSurrogate ToSurrogate(Seen value);

    // Only a consortium's own process sets the members, so no grain call carries them.
    [MapperIgnoreTarget(nameof(LedgerInfo.Members))]
    [MapProperty(nameof(LedgerInfoSurrogate.TimeZone), nameof(LedgerInfo.TimeZone), Use = nameof(OrUtc))]
    [MapPropertyFromSource(nameof(LedgerInfo.FirstSet), Use = nameof(FirstSetOf))]
    public partial LedgerInfo FromSurrogate(LedgerInfoSurrogate surrogate);

    public LedgerInfoSurrogate ToSurrogate(LedgerInfo value) => new(
        value.Name, value.Shards, value.CreatedAt, value.TimeZone, value.Together, value.FirstSet.Store, value.FirstSet.Number,
        value.Deletion?.Encode(), value.MarksEventIds);

    public partial LedgerView FromSurrogate(LedgerViewSurrogate surrogate);

    [MapperIgnoreSource(nameof(LedgerView.ClosedBefore))]
    public partial LedgerViewSurrogate ToSurrogate(LedgerView value);

    [MapPropertyFromSource(nameof(ShardHead.Closing), Use = nameof(ClosingOf))]
    public partial ShardHead FromSurrogate(ShardHeadSurrogate surrogate);

    public ShardHeadSurrogate ToSurrogate(ShardHead value) => new(
        value.Seen, value.Entries, value.Root, value.StateDigest, value.Timestamp, value.Accounts, value.Closing.Before,
        value.Closing.SettledBefore, value.Closing.Index, value.Now, value.AheadOfClock, value.Timeline.Value, value.State);

    public partial AsOf FromSurrogate(AsOfSurrogate surrogate);
    public partial AsOfSurrogate ToSurrogate(AsOf value);

    public partial Account FromSurrogate(AccountSurrogate surrogate);

    [MapperIgnoreSource(nameof(Account.Revision))]
    [MapperIgnoreSource(nameof(Account.IsWithinOverdraft))]
    public partial AccountSurrogate ToSurrogate(Account value);

    public partial AccountChange FromSurrogate(AccountChangeSurrogate surrogate);
    public partial AccountChangeSurrogate ToSurrogate(AccountChange value);

    public partial AccountView FromSurrogate(AccountViewSurrogate surrogate);

    [MapperIgnoreSource(nameof(AccountView.Balance))]
    public partial AccountViewSurrogate ToSurrogate(AccountView value);

    [MapPropertyFromSource(nameof(StatementPage.Period), Use = nameof(PeriodOf))]
    public partial StatementPage FromSurrogate(StatementPageSurrogate surrogate);

    [MapNestedProperties(nameof(StatementPage.Period))]
    public partial StatementPageSurrogate ToSurrogate(StatementPage value);

    public partial Past FromSurrogate(PastSurrogate surrogate);
    public partial PastSurrogate ToSurrogate(Past value);

    public partial PastAccounts FromSurrogate(PastAccountsSurrogate surrogate);
    public partial PastAccountsSurrogate ToSurrogate(PastAccounts value);

    public partial ShardCut FromSurrogate(ShardCutSurrogate surrogate);
    public partial ShardCutSurrogate ToSurrogate(ShardCut value);

    public partial StatementEntry FromSurrogate(StatementEntrySurrogate surrogate);
    public partial StatementEntrySurrogate ToSurrogate(StatementEntry value);

    public partial TransactionView FromSurrogate(TransactionViewSurrogate surrogate);

    [MapperIgnoreSource(nameof(TransactionView.Status))]
    public partial TransactionViewSurrogate ToSurrogate(TransactionView value);

    public partial Refund FromSurrogate(RefundSurrogate surrogate);

    [MapperIgnoreSource(nameof(Refund.SoFar))]
    [MapperIgnoreSource(nameof(Refund.Left))]
    [MapperIgnoreSource(nameof(Refund.IsLast))]
    [MapperIgnoreSource(nameof(Refund.Transfers))]
    public partial RefundSurrogate ToSurrogate(Refund value);

    public partial BalanceProof FromSurrogate(BalanceProofSurrogate surrogate);
    public partial BalanceProofSurrogate ToSurrogate(BalanceProof value);

    [UserMapping(Default = false)]
    private static string OrUtc(string? timeZone) => timeZone ?? LedgerCalendar.Utc;

    private static AcceptorSetId FirstSetOf(in LedgerInfoSurrogate surrogate) => new(surrogate.Store, surrogate.FirstSet);

    // Mapperly would copy an array whose items may be null.
    internal static IReadOnlyList<AccountView?> AsList(AccountView?[] accounts) => accounts;

    private static LedgerDeletion ToDeletion(byte[] bytes) => LedgerDeletion.Decode(bytes);

    private static Closing ClosingOf(in ShardHeadSurrogate surrogate) =>
        new(surrogate.ClosedBefore, surrogate.SettledBefore, surrogate.ClosedAt);

    private static StatementPeriod? PeriodOf(in StatementPageSurrogate surrogate) =>
        surrogate is { Opening: { } opening, Closing: { } closing } ? new StatementPeriod(opening, closing) : null;
}
