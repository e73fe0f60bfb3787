using Synod.Proofs;

namespace Synod.Grains.Surrogates;

// The steps of a transaction across shards (docs/internals/cross-shard.md), which only shards and coordinators exchange. (The alias
// synod.Vote is that of an acceptor's vote.)

[GenerateSerializer, Immutable, Alias("synod.EntryReference")]
internal record struct EntryReferenceSurrogate(ulong Position, Hash256 Leaf);

[GenerateSerializer, Immutable, Alias("synod.LegVote")]
internal record struct LegVoteSurrogate(int Shard, EntryReference Prepared);

[GenerateSerializer, Immutable, Alias("synod.Agreement")]
internal record struct AgreementSurrogate(int Attempt, Asset[] Assets, LegVote[] Votes);

[GenerateSerializer, Immutable, Alias("synod.PrepareTransaction")]
internal record struct PrepareTransactionSurrogate(
    TransactionId Id, int Home, int Attempt, bool IsPending, Transfer[] Transfers, Asset[] Assets, bool PastOverdraft,
    bool SkipsEmptySource, bool PastFreeze, bool AddsReservation, bool PastLimits, bool IsReversal);

[GenerateSerializer, Immutable, Alias("synod.DecideTransaction")]
internal record struct DecideTransactionSurrogate(Command Transaction, Agreement Agreement, Amount[]? Estimates);

[GenerateSerializer, Immutable, Alias("synod.AbortTransaction")]
internal record struct AbortTransactionSurrogate(TransactionId Id, int Attempt);

[GenerateSerializer, Immutable, Alias("synod.CommitHold")]
internal record struct CommitHoldSurrogate(
    TransactionId Id, ulong Position, EntryReference Decision, Transfer[] Transfers, Timestamp? EffectiveAt,
    CapturedPart? Part);

[GenerateSerializer, Immutable, Alias("synod.ReleaseHold")]
internal record struct ReleaseHoldSurrogate(TransactionId Id, ulong Position, EntryReference Decision);

[GenerateSerializer, Immutable, Alias("synod.CloseBooks")]
internal record struct CloseBooksSurrogate(Timestamp Before, bool IsSettled);

[RegisterConverter]
internal sealed class CrossShardConverters :
    IConverter<EntryReference, EntryReferenceSurrogate>,
    IConverter<LegVote, LegVoteSurrogate>,
    IConverter<Agreement, AgreementSurrogate>,
    IConverter<PrepareTransaction, PrepareTransactionSurrogate>,
    IConverter<DecideTransaction, DecideTransactionSurrogate>,
    IConverter<AbortTransaction, AbortTransactionSurrogate>,
    IConverter<CommitHold, CommitHoldSurrogate>,
    IConverter<ReleaseHold, ReleaseHoldSurrogate>,
    IConverter<CloseBooks, CloseBooksSurrogate>
{
    public EntryReference ConvertFromSurrogate(in EntryReferenceSurrogate surrogate) => new(surrogate.Position, surrogate.Leaf);

    public EntryReferenceSurrogate ConvertToSurrogate(in EntryReference value) => new(value.Position, value.Leaf);

    public LegVote ConvertFromSurrogate(in LegVoteSurrogate surrogate) => new(surrogate.Shard, surrogate.Prepared);

    public LegVoteSurrogate ConvertToSurrogate(in LegVote value) => new(value.Shard, value.Prepared);

    public Agreement ConvertFromSurrogate(in AgreementSurrogate surrogate) =>
        new(surrogate.Attempt, new ValueList<Asset>(surrogate.Assets), new ValueList<LegVote>(surrogate.Votes));

    public AgreementSurrogate ConvertToSurrogate(in Agreement value) => new(value.Attempt, [.. value.Assets], [.. value.Votes]);

    public PrepareTransaction ConvertFromSurrogate(in PrepareTransactionSurrogate surrogate) => new(
        surrogate.Id, surrogate.Home, surrogate.Attempt, surrogate.IsPending,
        new TransferList(surrogate.Transfers), new ValueList<Asset>(surrogate.Assets))
    {
        PastOverdraft = surrogate.PastOverdraft,
        SkipsEmptySource = surrogate.SkipsEmptySource,
        PastFreeze = surrogate.PastFreeze,
        PastLimits = surrogate.PastLimits,
        AddsReservation = surrogate.AddsReservation,
        IsReversal = surrogate.IsReversal,
    };

    public PrepareTransactionSurrogate ConvertToSurrogate(in PrepareTransaction value) => new(
        value.Id, value.Home, value.Attempt, value.IsPending, [.. value.Transfers], [.. value.Assets], value.PastOverdraft,
        value.SkipsEmptySource, value.PastFreeze, value.AddsReservation, value.PastLimits, value.IsReversal);

    public DecideTransaction ConvertFromSurrogate(in DecideTransactionSurrogate surrogate) =>
        new(surrogate.Transaction, surrogate.Agreement)
        {
            Estimates = surrogate.Estimates is { } estimates ? new ValueList<Amount>(estimates) : null,
        };

    public DecideTransactionSurrogate ConvertToSurrogate(in DecideTransaction value) =>
        new(value.Transaction, value.Agreement, value.Estimates?.ToArray());

    public AbortTransaction ConvertFromSurrogate(in AbortTransactionSurrogate surrogate) => new(surrogate.Id, surrogate.Attempt);

    public AbortTransactionSurrogate ConvertToSurrogate(in AbortTransaction value) => new(value.Id, value.Attempt);

    public CommitHold ConvertFromSurrogate(in CommitHoldSurrogate surrogate) =>
        new(surrogate.Id, surrogate.Position, surrogate.Decision, new TransferList(surrogate.Transfers))
        {
            EffectiveAt = surrogate.EffectiveAt,
            Part = surrogate.Part,
        };

    public CommitHoldSurrogate ConvertToSurrogate(in CommitHold value) =>
        new(value.Id, value.Position, value.Decision, [.. value.Transfers], value.EffectiveAt, value.Part);

    public ReleaseHold ConvertFromSurrogate(in ReleaseHoldSurrogate surrogate) =>
        new(surrogate.Id, surrogate.Position, surrogate.Decision);

    public ReleaseHoldSurrogate ConvertToSurrogate(in ReleaseHold value) => new(value.Id, value.Position, value.Decision);

    public CloseBooks ConvertFromSurrogate(in CloseBooksSurrogate surrogate) => new(surrogate.Before, surrogate.IsSettled);

    public CloseBooksSurrogate ConvertToSurrogate(in CloseBooks value) => new(value.Before, value.IsSettled);
}
