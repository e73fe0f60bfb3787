using System.Runtime.InteropServices;

namespace Synod.Runtime;

/// <summary>The claims of one term of a register. Not thread-safe.</summary>
/// <remarks>
/// An id that a command of this term has brought into a chain, or still may, is either claimed for that shard or in one of its blocks up to
/// <see cref="IdClaim.Heights"/>.
/// </remarks>
/// <param name="heights">For each shard, the block that has the term's entry. No older term brings an id into a later block.</param>
internal sealed class TermClaims(long term, ulong[] heights)
{
    private const int MaxIdleCapacity = 256;

    // One id may be claimed several times for its home: by a command and its repeats.
    private readonly Dictionary<Key, (byte Home, int Claims)> _ids = [];
    private readonly Dictionary<long, LinkedListNode<Claimed>> _unreleased = [];

    // Claims that still have an id, the oldest first.
    private readonly LinkedList<Claimed> _byAge = [];
    private long _lastNumber;

    /// <summary>The term.</summary>
    public long Term => term;

    /// <summary>When the oldest claim was made that still has an id; null if no id is claimed.</summary>
    public long? OldestSince => _byAge.First?.Value.Since;

    /// <inheritdoc cref="IIdRegister.ClaimAsync"/>
    /// <param name="now">The steady clock.</param>
    public IdClaim Claim(IdsAndHomes ids, long now)
    {
        var hashes = ids.Hashes.Span;
        var homes = ids.Homes.Span;
        var denied = new List<int>();
        for (var row = 0; row < hashes.Length; row++)
        {
            ref var id = ref CollectionsMarshal.GetValueRefOrAddDefault(_ids, new Key(hashes[row]), out var isClaimed);
            if (isClaimed && id.Home != homes[row])
            {
                denied.Add(row);
            }
            else
            {
                id = (homes[row], id.Claims + 1);
            }
        }

        _unreleased.Add(++_lastNumber, _byAge.AddLast(new Claimed(ids.Hashes, denied, now)));
        return new IdClaim(term, _lastNumber, heights.ToArray(), denied.ToArray());
    }

    /// <summary>Ends a claim of this term, unless it has ended.</summary>
    public void Release(IdRelease release)
    {
        if (!_unreleased.Remove(release.Number, out var claim))
        {
            return;
        }

        for (var shard = 0; shard < heights.Length; shard++)
        {
            heights[shard] = Math.Max(heights[shard], release.Heights[shard]);
        }

        var hashes = claim.Value.Hashes.Span;
        HashSet<int> skipped = [.. claim.Value.Denied, .. release.Unknown];
        for (var row = 0; row < hashes.Length; row++)
        {
            if (!skipped.Contains(row) && _ids.Remove(new Key(hashes[row]), out var id) && id.Claims > 1)
            {
                _ids.Add(new Key(hashes[row]), (id.Home, id.Claims - 1));
            }
        }

        if (release.Unknown.Count == 0)
        {
            _byAge.Remove(claim);
        }

        // An idle ledger must not keep the room that a large batch needed.
        if (_unreleased.Count == 0 && _ids.EnsureCapacity(0) > MaxIdleCapacity)
        {
            _ids.TrimExcess();
            _unreleased.TrimExcess();
        }
    }

    private sealed record Claimed(ReadOnlyMemory<ulong> Hashes, IReadOnlyList<int> Denied, long Since);

    // Clients choose ids, and so their hashes. HashCode has a random seed in each process, which keeps them from filling one bucket.
    private readonly record struct Key(ulong Hash)
    {
        public override int GetHashCode() => HashCode.Combine((uint)Hash, (uint)(Hash >> 32));
    }
}
