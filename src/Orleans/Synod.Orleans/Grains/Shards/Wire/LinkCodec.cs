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

    /// <summary>Encodes a response. If it cannot be serialized, its caller gets that failure, as from a grain call.</summary>
    public byte[] Encode(CallOutcome outcome)
    {
        try
        {
            var packed = outcome.Answer is Submitted submitted ? PackedResults.TryPack(submitted) : null;
            return _outcomes.SerializeToArray(packed is null ? outcome : new CallOutcome(packed));
        }
        catch (Exception e) when (!MemoryShortage.HasCaused(e))
        {
            return _outcomes.SerializeToArray(new CallOutcome(null, e));
        }
    }

    public CallOutcome DecodeOutcome(ReadOnlyMemory<byte> body)
    {
        var outcome = _outcomes.Deserialize(body);
        return outcome.Answer is PackedResults packed ? new CallOutcome(packed.Unpack()) : outcome;
    }
}
