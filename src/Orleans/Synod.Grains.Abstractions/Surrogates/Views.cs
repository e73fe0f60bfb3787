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

[RegisterConverter]
internal sealed class ViewConverters :
    IConverter<Seen, SeenSurrogate>,
    IConverter<LedgerInfo, LedgerInfoSurrogate>,
    IConverter<LedgerView, LedgerViewSurrogate>,
    IConverter<ShardHead, ShardHeadSurrogate>,
    IConverter<AsOf, AsOfSurrogate>,
    IConverter<Account, AccountSurrogate>,
    IConverter<AccountChange, AccountChangeSurrogate>,
    IConverter<AccountView, AccountViewSurrogate>,
    IConverter<StatementPage, StatementPageSurrogate>,
    IConverter<Past, PastSurrogate>,
    IConverter<PastAccounts, PastAccountsSurrogate>,
    IConverter<ShardCut, ShardCutSurrogate>,
    IConverter<StatementEntry, StatementEntrySurrogate>,
    IConverter<TransactionView, TransactionViewSurrogate>,
    IConverter<Refund, RefundSurrogate>,
    IConverter<BalanceProof, BalanceProofSurrogate>
{
    public Seen ConvertFromSurrogate(in SeenSurrogate surrogate) => new(surrogate.Shard, surrogate.Height, surrogate.Hash);

    public SeenSurrogate ConvertToSurrogate(in Seen value) => new(value.Shard, value.Height, value.Hash);

    public LedgerInfo ConvertFromSurrogate(in LedgerInfoSurrogate surrogate) =>
        new(surrogate.Name, surrogate.Shards, surrogate.CreatedAt)
        {
            TimeZone = surrogate.TimeZone ?? LedgerCalendar.Utc,
            Together = surrogate.Together,
            FirstSet = new AcceptorSetId(surrogate.Store, surrogate.FirstSet),
            Deletion = surrogate.Deletion is { } bytes ? LedgerDeletion.Decode(bytes) : null,
            MarksEventIds = surrogate.MarksEventIds,
        };

    public LedgerInfoSurrogate ConvertToSurrogate(in LedgerInfo value) => new(
        value.Name, value.Shards, value.CreatedAt, value.TimeZone, value.Together, value.FirstSet.Store, value.FirstSet.Number,
        value.Deletion?.Encode(), value.MarksEventIds);

    public LedgerView ConvertFromSurrogate(in LedgerViewSurrogate surrogate) =>
        new(surrogate.Info, surrogate.Heads) { Setbacks = surrogate.Setbacks };

    public LedgerViewSurrogate ConvertToSurrogate(in LedgerView value) => new(value.Info, [.. value.Heads], value.Setbacks?.ToArray());

    public ShardHead ConvertFromSurrogate(in ShardHeadSurrogate surrogate) => new(
        surrogate.Seen, surrogate.Entries, surrogate.Root, surrogate.StateDigest, surrogate.Timestamp, surrogate.Accounts)
    {
        Closing = new Closing(surrogate.ClosedBefore, surrogate.SettledBefore, surrogate.ClosedAt),
        Timeline = new(surrogate.Timeline),
        Now = surrogate.Now,
        AheadOfClock = surrogate.AheadOfClock,
        State = surrogate.State,
    };

    public ShardHeadSurrogate ConvertToSurrogate(in ShardHead value) =>
        new(
            value.Seen, value.Entries, value.Root, value.StateDigest, value.Timestamp, value.Accounts, value.Closing.Before,
            value.Closing.SettledBefore, value.Closing.Index, value.Now, value.AheadOfClock, value.Timeline.Value, value.State);

    public AsOf ConvertFromSurrogate(in AsOfSurrogate surrogate) => new(surrogate.Height, surrogate.Time);

    public AsOfSurrogate ConvertToSurrogate(in AsOf value) => new(value.Height, value.Time);

    public Account ConvertFromSurrogate(in AccountSurrogate surrogate) => new(
        surrogate.Id, surrogate.Asset, surrogate.NormalSide, surrogate.Overdraft, surrogate.OpenedAt, surrogate.Totals)
    {
        Status = surrogate.Status,
        Change = surrogate.Change,
    };

    public AccountSurrogate ConvertToSurrogate(in Account value) =>
        new(value.Id, value.Asset, value.NormalSide, value.Overdraft, value.OpenedAt, value.Totals, value.Status, value.Change);

    public AccountChange ConvertFromSurrogate(in AccountChangeSurrogate surrogate) =>
        new(surrogate.Revision, surrogate.Index, surrogate.MetadataIndex);

    public AccountChangeSurrogate ConvertToSurrogate(in AccountChange value) => new(value.Revision, value.Index, value.MetadataIndex);

    public AccountView ConvertFromSurrogate(in AccountViewSurrogate surrogate) => new(
        surrogate.Account, surrogate.OpenedAt, surrogate.Metadata,
        surrogate.MetadataSalt is { } salt ? salt : default(ReadOnlyMemory<byte>?), surrogate.Seen)
    {
        Holds = surrogate.Holds ?? [],
        Reserved = surrogate.Reserved ?? [],
        Legs = surrogate.Legs,
        Grants = surrogate.Grants ?? [],
        DebitLimits = surrogate.DebitLimits ?? [],
    };

    public AccountViewSurrogate ConvertToSurrogate(in AccountView value) => new(
        value.Account, value.OpenedAt, value.Metadata, value.MetadataSalt?.ToArray(), value.Seen, HoldConverters.Sent(value.Holds),
        HoldConverters.Sent(value.Reserved), value.Grants.Count == 0 ? null : [.. value.Grants],
        value.DebitLimits.Count == 0 ? null : [.. value.DebitLimits], value.Legs);

    public StatementPage ConvertFromSurrogate(in StatementPageSurrogate surrogate) =>
        new(surrogate.Account, surrogate.Lines, surrogate.Next, surrogate.Seen)
        {
            Holds = surrogate.Holds ?? [],
            Legs = surrogate.Legs,
            Period = surrogate is { Opening: { } opening, Closing: { } closing } ? new StatementPeriod(opening, closing) : null,
        };

    public StatementPageSurrogate ConvertToSurrogate(in StatementPage value) => new(
        value.Account, [.. value.Lines], value.Next, value.Seen, HoldConverters.Sent(value.Holds), value.Period?.Opening,
        value.Period?.Closing, value.Legs);

    public Past ConvertFromSurrogate(in PastSurrogate surrogate) => new(surrogate.Before, surrogate.Known);

    public PastSurrogate ConvertToSurrogate(in Past value) => new(value.Before, [.. value.Known]);

    public PastAccounts ConvertFromSurrogate(in PastAccountsSurrogate surrogate) => new(surrogate.Accounts, surrogate.Known);

    public PastAccountsSurrogate ConvertToSurrogate(in PastAccounts value) => new([.. value.Accounts], [.. value.Known]);

    public ShardCut ConvertFromSurrogate(in ShardCutSurrogate surrogate) =>
        new(surrogate.First, surrogate.Size, surrogate.Last) { Timeline = new(surrogate.Timeline) };

    public ShardCutSurrogate ConvertToSurrogate(in ShardCut value) => new(value.First, value.Size, value.Last, value.Timeline.Value);

    public StatementEntry ConvertFromSurrogate(in StatementEntrySurrogate surrogate) =>
        new(surrogate.Place, surrogate.Entry, surrogate.Before, surrogate.After)
        {
            Reference = surrogate.Reference,
            OtherSide = surrogate.OtherSide ?? [],
            Home = surrogate.Home,
            DroppedAccounts = surrogate.DroppedAccounts is { } dropped ? new ValueList<AccountId>(dropped) : null,
        };

    public StatementEntrySurrogate ConvertToSurrogate(in StatementEntry value) =>
        new(
            value.Place, value.Entry, value.Before, value.After, value.Reference,
            value.OtherSide.Count == 0 ? null : [.. value.OtherSide], value.Home, value.DroppedAccounts?.ToArray());

    public TransactionView ConvertFromSurrogate(in TransactionViewSurrogate surrogate) => new(
        surrogate.Creation, surrogate.CreatedIn, surrogate.Resolution, surrogate.ResolvedIn, surrogate.ReversedBy,
        surrogate.Metadata, surrogate.MetadataSalt is { } salt ? salt : default(ReadOnlyMemory<byte>?), surrogate.Seen)
    {
        Accounts = surrogate.Accounts,
        Assets = surrogate.Assets is { } assets ? new ValueList<Asset>(assets) : null,
        Reversals = surrogate.Reversals ?? [],
        OriginalReference = surrogate.OriginalReference,
        Refunded = surrogate.Refunded,
        Remaining = surrogate.Remaining is { } remaining ? new ValueList<Amount>(remaining) : null,
        DroppedAccounts = surrogate.DroppedAccounts is { } dropped ? new ValueList<AccountId>(dropped) : null,
        Revision = surrogate.Revision,
        RefundedAmounts = surrogate.RefundedAmounts is { } refunded ? new ValueList<Amount>(refunded) : null,
    };

    public TransactionViewSurrogate ConvertToSurrogate(in TransactionView value) => new(
        value.Creation, value.CreatedIn, value.Resolution, value.ResolvedIn, value.ReversedBy,
        value.Metadata, value.MetadataSalt?.ToArray(), value.Seen, value.Assets?.ToArray(),
        value.Reversals.Count == 0 ? null : [.. value.Reversals], value.Refunded, value.Accounts?.ToArray(), value.Revision,
        value.RefundedAmounts?.ToArray(), value.OriginalReference, value.Remaining?.ToArray(), value.DroppedAccounts?.ToArray());

    public Refund ConvertFromSurrogate(in RefundSurrogate surrogate) => new(
        new TransferList(surrogate.Original), new ValueList<Amount>(surrogate.Before), new ValueList<Amount>(surrogate.Now),
        surrogate.Previous);

    public RefundSurrogate ConvertToSurrogate(in Refund value) =>
        new([.. value.Original], [.. value.Before], [.. value.Now], value.Previous);

    public BalanceProof ConvertFromSurrogate(in BalanceProofSurrogate surrogate) => new(surrogate.File, surrogate.Problem);

    public BalanceProofSurrogate ConvertToSurrogate(in BalanceProof value) => new(value.File, value.Problem);
}
