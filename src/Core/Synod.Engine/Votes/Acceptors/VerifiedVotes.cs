namespace Synod.Engine.Votes;

/// <summary>
/// Tracks, for one chain, the slots in which each acceptor is known to have stored its vote, so that repair needs to read only the other
/// slots (docs/internals/acceptors.md, "Missed votes"). A leader adds slots from the responses to its proposals, and repair adds those that
/// it has read. An acceptor's <em>verified height</em> is the slot up to which it has every vote. The class is thread-safe.
/// </summary>
internal sealed class VerifiedVotes
{
    // The most ranges of verified slots that are kept per acceptor. Beyond that, the lowest range after the first gap is dropped, and
    // repair has to read those slots.
    private const int MaxRuns = 16;

    private readonly Lock _lock = new();

    // For each acceptor number, the ranges of slots ("runs") in which that acceptor is known to have its votes. The ranges are sorted and
    // have gaps between them, and the first begins at slot 0. Guarded by _lock.
    private readonly Dictionary<int, List<(ulong First, ulong Last)>> _runs = [];
    private Dictionary<int, ulong>? _stored;
    private ulong _inDoubt;

    /// <summary>
    /// True once <see cref="AddStored"/> has been given the heights saved in the store, which say up to which slot each acceptor has every
    /// vote.
    /// </summary>
    public bool IsLoaded => Read(() => _stored is not null);

    /// <summary>The slot up to which an acceptor has every vote.</summary>
    public ulong HeightOf(int acceptor) => Read(() => RunsOf(acceptor)[0].Last);

    /// <summary>
    /// Counts the slots up to <paramref name="last"/> in which the acceptor's vote is not verified, and so may be missing.
    /// </summary>
    public long CountUnverified(int acceptor, ulong last) => Read(() =>
        (long)last + 1 - RunsOf(acceptor).Where(run => run.First <= last).Sum(run => (long)(Math.Min(run.Last, last) - run.First + 1)));

    /// <summary>
    /// Returns how many slots of progress are not saved yet. For each acceptor, it compares the slot up to which the acceptor has every
    /// vote with the slot saved in the store, and it returns the largest difference.
    /// </summary>
    /// <param name="decided">
    /// A slot that is known to be decided. Heights are capped at it, because a vote in a later slot may be for a block that is never
    /// chosen.
    /// </param>
    public ulong CountUnstored(ulong decided) =>
        Read(() => HeightsUpTo(decided).Select(one => one.Value - StoredOf(one.Key)).DefaultIfEmpty().Max());

    /// <summary>Returns the heights to save in the store: by acceptor number, the slot up to which each acceptor has every vote.</summary>
    /// <inheritdoc cref="CountUnstored" path="/param"/>
    public Dictionary<int, ulong> HeightsUpTo(ulong decided) =>
        Read(() => _runs.ToDictionary(one => one.Key, one => Math.Max(StoredOf(one.Key), Math.Min(one.Value[0].Last, decided))));

    /// <summary>
    /// Merges in heights that were loaded from the store or have just been saved there. Each gives, by acceptor number, the slot up to
    /// which that acceptor has every vote.
    /// </summary>
    public void AddStored(IEnumerable<KeyValuePair<int, ulong>> heights)
    {
        lock (_lock)
        {
            _stored ??= [];
            foreach (var (acceptor, height) in heights)
            {
                _stored[acceptor] = Math.Max(StoredOf(acceptor), height);
                Add(acceptor, 0, height);
            }
        }
    }

    /// <summary>
    /// Records that an acceptor has accepted this leader's proposal for a slot. Does nothing if <see cref="Doubt"/> has said that a
    /// different block may be chosen there.
    /// </summary>
    public void AddAccepted(int acceptor, ulong slot)
    {
        lock (_lock)
        {
            if (slot != _inDoubt)
            {
                Add(acceptor, slot, slot);
            }
        }
    }

    /// <summary>
    /// Forgets the votes for this leader's newest proposal, and ignores those that still arrive, because a different block may be chosen in
    /// that slot.
    /// </summary>
    public void Doubt(ulong slot)
    {
        lock (_lock)
        {
            _inDoubt = slot;
            foreach (var runs in _runs.Values)
            {
                runs.RemoveAll(run => run.First >= slot);
                runs[^1] = (runs[^1].First, Math.Min(runs[^1].Last, slot - 1));
            }
        }
    }

    /// <summary>Records that an acceptor has its votes in all slots from <paramref name="first"/> to <paramref name="last"/>.</summary>
    public void Add(int acceptor, ulong first, ulong last)
    {
        lock (_lock)
        {
            var runs = RunsOf(acceptor);
            var at = runs.Count;
            while (runs[at - 1].First > last + 1)
            {
                at--;
            }

            for (; at > 0 && runs[at - 1].Last + 1 >= first; at--)
            {
                first = Math.Min(first, runs[at - 1].First);
                last = Math.Max(last, runs[at - 1].Last);
                runs.RemoveAt(at - 1);
            }

            runs.Insert(at, (first, last));
            if (runs.Count > MaxRuns)
            {
                runs.RemoveAt(1);
            }
        }
    }

    private List<(ulong First, ulong Last)> RunsOf(int acceptor) =>
        _runs.TryGetValue(acceptor, out var runs) ? runs : _runs[acceptor] = [(0, 0)];

    private ulong StoredOf(int acceptor) => _stored?.GetValueOrDefault(acceptor) ?? 0;

    private T Read<T>(Func<T> read)
    {
        lock (_lock)
        {
            return read();
        }
    }
}
