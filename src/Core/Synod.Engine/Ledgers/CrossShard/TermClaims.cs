using System.Runtime.InteropServices;

namespace Synod.Engine.Ledgers;

/// <summary>
/// The transaction ids that an <see cref="IdRegister"/> has reserved (claimed) during one term, that is, under one fencing number. Not
/// thread-safe.
/// </summary>
/// <remarks>
/// The invariant: if a command of this term has written an id to a shard, or still may, then either the id is claimed for that shard, or it
/// is in one of that shard's blocks up to <see cref="IdClaim.Heights"/>.
/// </remarks>
/// <param name="heights">
/// For each shard, the height of the block that recorded this term. No later block can contain an id from an older term.
/// </param>
internal sealed class TermClaims(long term, ulong[] heights)
{
    private const int MaxIdleCapacity = 256;

    // The reserved ids. Reservations are counted, since a command and its retries may reserve one id several times for the same shard.
    private readonly Dictionary<Key, (byte Home, int Claims)> _ids = [];
    private readonly Dictionary<long, LinkedListNode<Claimed>> _unreleased = [];

    // The reservations that still hold at least one id, the oldest first.
    private readonly LinkedList<Claimed> _byAge = [];
    private long _lastNumber;

    /// <summary>The term's number.</summary>
    public long Term => term;

    /// <summary>The timestamp of the oldest reservation that still holds an id; null if no id is reserved.</summary>
    public long? OldestSince => _byAge.First?.Value.Since;

    /// <inheritdoc cref="IIdRegister.ClaimAsync"/>
    /// <param name="now">The current timestamp of the monotonic clock.</param>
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

    /// <summary>
    /// Releases a claim (a reservation of ids) that was made in this term. Does nothing if the claim was already released.
    /// </summary>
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

        // Shrink the dictionaries, so that an idle ledger does not keep the memory that a large batch needed.
        if (_unreleased.Count == 0 && _ids.EnsureCapacity(0) > MaxIdleCapacity)
        {
            _ids.TrimExcess();
            _unreleased.TrimExcess();
        }
    }

    private sealed record Claimed(ReadOnlyMemory<ulong> Hashes, IReadOnlyList<int> Denied, long Since);

    // Clients choose the ids, so they could pick hashes that all fall into one bucket of the dictionary. HashCode prevents that, since it
    // has a random seed in each process.
    private readonly record struct Key(ulong Hash)
    {
        public override int GetHashCode() => HashCode.Combine((uint)Hash, (uint)(Hash >> 32));
    }
}
