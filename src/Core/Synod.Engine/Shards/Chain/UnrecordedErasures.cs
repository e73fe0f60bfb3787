using System.Buffers.Binary;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <summary>
/// Handles erased metadata whose erasure records were lost because a restore cut off the end of the chain. Read replicas and mirrors learn
/// of an erasure only from its record, so the first leader after the restore writes those records again.
/// </summary>
/// <remarks>
/// The restore cannot write the erasure records itself, since its blocks would fork the history from before the restore. It stores the
/// positions of the erased entries in slot 0, which never holds a block (docs/reference/formats.md, "Slot record").
/// </remarks>
internal static class UnrecordedErasures
{
    /// <summary>The most positions of erased entries that fit into one slot.</summary>
    public const int MaxEntries = 100_000;

    private static readonly Slot Place = new(0);

    /// <summary>
    /// Returns the positions of the entries whose metadata is missing, although no erasure record in these blocks lists them.
    /// </summary>
    public static ulong[] FindIn(IEnumerable<Block> chain)
    {
        var found = new SortedSet<ulong>();
        foreach (var block in chain)
        {
            var first = block.Header.TreeSize - (ulong)block.Entries.Count;
            var attached = block.Attachments.Select(attachment => attachment.Position).ToHashSet();
            foreach (var i in Enumerable.Range(0, block.Entries.Count).Where(i => !block.IsPosting(i) && !attached.Contains(i)))
            {
                if (MetadataCommitment.In(block.Entries[i]) is not null)
                {
                    found.Add(first + (ulong)i);
                }

                found.ExceptWith(MetadataErased.In(block.Entries[i])?.Entries ?? []);
            }
        }

        return [.. found];
    }

    /// <summary>Creates the record for slot 0 in which a restore stores these entry positions on an acceptor.</summary>
    public static NewSlot ToSlot(ShardKey shard, ReadOnlySpan<ulong> positions)
    {
        var value = new byte[positions.Length * sizeof(ulong)];
        for (var i = 0; i < positions.Length; i++)
        {
            BinaryPrimitives.WriteUInt64BigEndian(value.AsSpan(i * sizeof(ulong)), positions[i]);
        }

        var ballot = new Ballot(0, new ProposerId(1));
        return new NewSlot(shard, Place, new SlotState(ballot, new Vote(ballot, value)));
    }

    /// <summary>
    /// True if a restore may have lost erasure records that are not all written again yet. That is so if the chain was restored, and its
    /// last entry is one of two kinds: the change of origin (log name) that follows a restore, or an erasure record, after which more may
    /// be missing.
    /// </summary>
    public static bool MayBeDue(ShardState state)
    {
        if (state.Key == ShardKey.Directory || state.Signers.Newest is not { } newest || newest.Origin == state.Signers[0].Origin)
        {
            return false;
        }

        var last = state.TreeSize - 1;
        return newest.Position == last || state.Settings.GetValueOrDefault(MetadataErased.SettingName)?.Position == last;
    }

    /// <summary>
    /// Reads the entry positions that a restore stored in slot 0, and returns the erasure records to write for them; empty if there are
    /// none.
    /// </summary>
    /// <exception cref="NoQuorumException">No majority answers.</exception>
    public static async ValueTask<Queue<MetadataErased>> ReadAsync(
        AcceptorSet acceptors, ChosenBlocks blocks, CancellationToken cancellationToken)
    {
        var answers = await acceptors.ReadAsync(Place, 1, cancellationToken);
        var value = answers.SelectMany(states => states ?? []).FirstOrDefault()?.Vote?.Value ?? default;
        var entries = new List<(MetadataOwner Owner, ulong Position)>();
        for (; !value.IsEmpty; value = value[sizeof(ulong)..])
        {
            var position = BinaryPrimitives.ReadUInt64BigEndian(value.Span);
            var block = await blocks.OfEntryAsync(position, cancellationToken);
            entries.Add((MetadataOwner.Of(block.Entry(position))!.Value, position));
        }

        return new(entries.GroupBy(entry => entry.Owner, entry => entry.Position)
            .SelectMany(owned => owned.Chunk(MetadataErased.MaxEntries), (owned, some) => new MetadataErased(owned.Key, some)));
    }
}
