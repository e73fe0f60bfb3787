using System.Text;
using System.Text.Json;
using Synod.Consensus;
using Synod.Ledger;

namespace Synod.Silo;

/// <summary>
/// The votes on another node. The acceptor's rules run in this process, and conditional writes keep that safe, as on tables.
/// </summary>
/// <param name="link">The connection.</param>
/// <param name="store">The store's id.</param>
/// <param name="acceptor">The acceptor's number.</param>
internal sealed class NodeSlotStore(NodeLink link, string store, int acceptor) : ISlotStore
{
    private readonly VoteBatcher _gathered = new(link, store, acceptor);

    public bool HasBoundedRanges => true;

    public INoteStore Notes { get; } = new NodeNoteStore(link, store, acceptor);

    public async ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken) =>
        await ReadRangeAsync(shard, slot, 1, cancellationToken) is [var only] ? only : null;

    public ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
        ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) => link.SendAsync<IReadOnlyList<StoredSlot>>(
        link.Request(HttpMethod.Get, $"{store}/{shard}/{first}?limit={limit}", acceptor), ReadSlots, cancellationToken);

    public ValueTask<IReadOnlyList<byte[]>> ReadPartsAsync(
        ShardKey shard, IReadOnlyList<ValueParts> parts, CancellationToken cancellationToken)
    {
        var request = link.Request(HttpMethod.Post, $"{store}/{shard}/parts", acceptor);
        request.Content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(parts.Select(WantedParts.Of), NodeJson.Options));
        return link.SendAsync<IReadOnlyList<byte[]>>(
            request, answer => NodeWire.Split(answer.Body).ConvertAll(part => part.ToArray()), cancellationToken);
    }

    public ValueTask<SlotWrite> WriteAsync(
        ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
    {
        var record = SlotRecord.Encode(state);
        if (VoteBatcher.Takes(shard, record))
        {
            return _gathered.WriteAsync(shard, slot, record, expected, cancellationToken);
        }

        var request = link.Request(HttpMethod.Put, $"{store}/{shard}/{slot}", acceptor);
        var (condition, tag) = expected == SlotVersion.None ? ("If-None-Match", "*") : ("If-Match", NodeWire.TagOf(expected));
        request.Headers.TryAddWithoutValidation(condition, tag);
        request.Content = new ByteArrayContent(record);
        return link.SendAsync(
            request, answer => answer.Tag is { } written ? new SlotWrite(true, NodeWire.VersionOf(written)) : SlotWrite.Conflict,
            cancellationToken);
    }

    public ValueTask<int> InsertRangeAsync(
        ShardKey shard, Slot first, IReadOnlyList<SlotState> states, CancellationToken cancellationToken)
    {
        var bytes = 0;
        var records = SlotRecords.Encode(states)
            .TakeWhile(record => (bytes += sizeof(int) + record.Length) <= NodeRoutes.MaxBodyBytes);
        var request = link.Request(HttpMethod.Post, $"{store}/{shard}/{first}/range", acceptor);
        request.Content = new ByteArrayContent(NodeWire.Join([.. records]));
        return link.SendAsync(request, answer => JsonSerializer.Deserialize<int>(answer.Body), cancellationToken);
    }

    public async ValueTask DestroyReplacedAsync(CancellationToken cancellationToken) =>
        await link.SendAsync(link.Request(HttpMethod.Post, $"{store}/destroy", acceptor), answer => answer, cancellationToken);

    public ValueTask<byte[]> DigestsAsync(ShardKey shard, Slot first, int span, CancellationToken cancellationToken) => link.SendAsync(
        link.Request(HttpMethod.Get, $"{store}/{shard}/{first}/digests?span={span}", acceptor),
        answer => answer.Body.Length == VoteDigests.LengthOf(span) ? answer.Body : throw new FormatException("It has no digests."),
        cancellationToken);

    // Each slot's version precedes its record.
    private static StoredSlot[] ReadSlots(NodeReply answer)
    {
        var pairs = NodeWire.Split(answer.Body).Chunk(2).ToArray();
        var states = SlotRecords.DecodeAll([.. pairs.Select(pair => pair[^1])]);
        return [.. pairs.Zip(states, (pair, state) => new StoredSlot(state, new SlotVersion(Encoding.UTF8.GetString(pair[0].Span))))];
    }
}
