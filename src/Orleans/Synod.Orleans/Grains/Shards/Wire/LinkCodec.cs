using Orleans.Serialization;

namespace Synod.Grains;

/// <summary>
/// Encodes the bodies of a link's frames. A call has the same bytes as in a message of its own, so <see cref="ShardCallCodec"/> refuses
/// what this version does not know.
/// </summary>
internal sealed class LinkCodec(Serializer serializer)
{
    private readonly Serializer<IShardCall> _calls = serializer.GetSerializer<IShardCall>();
    private readonly Serializer<CallOutcome> _outcomes = serializer.GetSerializer<CallOutcome>();

    public byte[] Encode(IShardCall call) => _calls.SerializeToArray(call);

    public IShardCall DecodeCall(ReadOnlyMemory<byte> body) => _calls.Deserialize(body)!;

    public byte[] Encode(CallOutcome outcome) => _outcomes.SerializeToArray(
        outcome.Answer is Submitted submitted && PackedResults.TryPack(submitted) is { } packed ? new CallOutcome(packed) : outcome);

    public CallOutcome DecodeOutcome(ReadOnlyMemory<byte> body)
    {
        var outcome = _outcomes.Deserialize(body);
        return outcome.Answer is PackedResults packed ? new CallOutcome(packed.Unpack()) : outcome;
    }
}
