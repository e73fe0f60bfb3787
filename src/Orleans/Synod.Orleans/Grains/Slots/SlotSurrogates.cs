using Riok.Mapperly.Abstractions;
using Synod.Consensus;

namespace Synod.Grains.Surrogates;

// The messages between proposers and acceptors. As in Synod.Grains.Abstractions, a field's id is its position.

[GenerateSerializer, Immutable, Alias("synod.Ballot")]
internal record struct BallotSurrogate(uint Round, UInt128 Proposer);

[GenerateSerializer, Immutable, Alias("synod.Vote")]
internal record struct VoteSurrogate(Ballot Ballot, ReadOnlyMemory<byte> Value);

[GenerateSerializer, Immutable, Alias("synod.SlotState")]
internal record struct SlotStateSurrogate(Ballot Promised, Vote? Vote);

[GenerateSerializer, Immutable, Alias("synod.Prepare")]
internal record struct PrepareSurrogate(ulong Slot, Ballot Ballot);

[GenerateSerializer, Immutable, Alias("synod.Accept")]
internal record struct AcceptSurrogate(ulong Slot, Ballot Ballot, ReadOnlyMemory<byte> Value);

[GenerateSerializer, Immutable, Alias("synod.Promise")]
internal record struct PromiseSurrogate(Ballot Ballot, Vote? Vote);

[GenerateSerializer, Immutable, Alias("synod.Accepted")]
internal record struct AcceptedSurrogate(Ballot Ballot);

[GenerateSerializer, Immutable, Alias("synod.Rejected")]
internal record struct RejectedSurrogate(Ballot Ballot, Ballot Promised);

[GenerateSerializer, Immutable, Alias("synod.StoreFailure")]
internal record struct StoreFailureSurrogate(string Message);

[GenerateSerializer, Immutable, Alias("synod.CorruptRecord")]
internal record struct CorruptRecordSurrogate(string Message);

[RegisterConverter, Mapper]
internal sealed partial class SlotConverters :
    IGeneratedConverter<Ballot, BallotSurrogate>,
    IGeneratedConverter<Vote, VoteSurrogate>,
    IGeneratedConverter<SlotState, SlotStateSurrogate>,
    IGeneratedConverter<PrepareRequest, PrepareSurrogate>,
    IGeneratedConverter<AcceptRequest, AcceptSurrogate>,
    IGeneratedConverter<Promise, PromiseSurrogate>,
    IGeneratedConverter<Accepted, AcceptedSurrogate>,
    IGeneratedConverter<Rejected, RejectedSurrogate>,
    IConverter<StoreException, StoreFailureSurrogate>,
    IConverter<CorruptRecordException, CorruptRecordSurrogate>
{
    public partial Ballot FromSurrogate(BallotSurrogate surrogate);
    public partial BallotSurrogate ToSurrogate(Ballot value);

    public partial Vote FromSurrogate(VoteSurrogate surrogate);
    public partial VoteSurrogate ToSurrogate(Vote value);

    public partial SlotState FromSurrogate(SlotStateSurrogate surrogate);
    public partial SlotStateSurrogate ToSurrogate(SlotState value);

    public partial PrepareRequest FromSurrogate(PrepareSurrogate surrogate);
    public partial PrepareSurrogate ToSurrogate(PrepareRequest value);

    public partial AcceptRequest FromSurrogate(AcceptSurrogate surrogate);
    public partial AcceptSurrogate ToSurrogate(AcceptRequest value);

    public partial Promise FromSurrogate(PromiseSurrogate surrogate);
    public partial PromiseSurrogate ToSurrogate(Promise value);

    public partial Accepted FromSurrogate(AcceptedSurrogate surrogate);
    public partial AcceptedSurrogate ToSurrogate(Accepted value);

    public partial Rejected FromSurrogate(RejectedSurrogate surrogate);
    public partial RejectedSurrogate ToSurrogate(Rejected value);

    public StoreException ConvertFromSurrogate(in StoreFailureSurrogate surrogate) => new(surrogate.Message);

    public StoreFailureSurrogate ConvertToSurrogate(in StoreException value) => new(value.Message);

    public CorruptRecordException ConvertFromSurrogate(in CorruptRecordSurrogate surrogate) => new(surrogate.Message);

    public CorruptRecordSurrogate ConvertToSurrogate(in CorruptRecordException value) => new(value.Message);

    private static ProposerId ToProposer(UInt128 number) => new(number);
    private static UInt128 ToNumber(ProposerId proposer) => proposer.Value;

    private static Slot ToSlot(ulong number) => new(number);
    private static ulong ToNumber(Slot slot) => slot.Number;
}
