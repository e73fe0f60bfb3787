using Riok.Mapperly.Abstractions;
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

[RegisterConverter, Mapper, UseStaticMapper(typeof(FieldConversions))]
internal sealed partial class CrossShardConverters :
    IGeneratedConverter<EntryReference, EntryReferenceSurrogate>,
    IGeneratedConverter<LegVote, LegVoteSurrogate>,
    IGeneratedConverter<Agreement, AgreementSurrogate>,
    IGeneratedConverter<PrepareTransaction, PrepareTransactionSurrogate>,
    IGeneratedConverter<DecideTransaction, DecideTransactionSurrogate>,
    IGeneratedConverter<AbortTransaction, AbortTransactionSurrogate>,
    IGeneratedConverter<CommitHold, CommitHoldSurrogate>,
    IGeneratedConverter<ReleaseHold, ReleaseHoldSurrogate>,
    IGeneratedConverter<CloseBooks, CloseBooksSurrogate>
{
    public partial EntryReference FromSurrogate(EntryReferenceSurrogate surrogate);
    public partial EntryReferenceSurrogate ToSurrogate(EntryReference value);

    public partial LegVote FromSurrogate(LegVoteSurrogate surrogate);
    public partial LegVoteSurrogate ToSurrogate(LegVote value);

    public partial Agreement FromSurrogate(AgreementSurrogate surrogate);
    public partial AgreementSurrogate ToSurrogate(Agreement value);

    public partial PrepareTransaction FromSurrogate(PrepareTransactionSurrogate surrogate);

    [MapperIgnoreSource(nameof(PrepareTransaction.NotBefore))]
    public partial PrepareTransactionSurrogate ToSurrogate(PrepareTransaction value);

    public partial DecideTransaction FromSurrogate(DecideTransactionSurrogate surrogate);

    [MapperIgnoreSource(nameof(DecideTransaction.NotBefore))]
    public partial DecideTransactionSurrogate ToSurrogate(DecideTransaction value);

    public partial AbortTransaction FromSurrogate(AbortTransactionSurrogate surrogate);

    [MapperIgnoreSource(nameof(AbortTransaction.NotBefore))]
    public partial AbortTransactionSurrogate ToSurrogate(AbortTransaction value);

    public partial CommitHold FromSurrogate(CommitHoldSurrogate surrogate);

    [MapperIgnoreSource(nameof(CommitHold.NotBefore))]
    public partial CommitHoldSurrogate ToSurrogate(CommitHold value);

    public partial ReleaseHold FromSurrogate(ReleaseHoldSurrogate surrogate);

    [MapperIgnoreSource(nameof(ReleaseHold.NotBefore))]
    public partial ReleaseHoldSurrogate ToSurrogate(ReleaseHold value);

    public partial CloseBooks FromSurrogate(CloseBooksSurrogate surrogate);

    [MapperIgnoreSource(nameof(CloseBooks.NotBefore))]
    public partial CloseBooksSurrogate ToSurrogate(CloseBooks value);
}
