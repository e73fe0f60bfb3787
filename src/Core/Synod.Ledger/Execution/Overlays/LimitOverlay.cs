namespace Synod.Ledger;

/// <summary>
/// The changes of a block to the counters of debit limits, over those of the state. A block without limited accounts allocates nothing
/// here.
/// </summary>
/// <param name="book">The state's counters.</param>
internal sealed class LimitOverlay(LimitBook book)
{
    private PeriodEnds? _ends;

    // The counters that only captures have changed. They stay out of Touched, since the state digest has no record for a capture.
    private Dictionary<int, LimitCounter[]>? _captured;

    /// <summary>The accounts whose limits the block touched, by place, with their counters after it; null for none.</summary>
    public OrderedDictionary<int, LimitCounter[]>? Touched { get; private set; }

    /// <summary>The effect of the staged entry on debit limits; null for none.</summary>
    public StagedLimits? Staged { get; set; }

    /// <summary>The warnings that the last committed debit has caused, and that have not followed it yet.</summary>
    public List<LimitWarned>? DueWarnings { get; private set; }

    /// <summary>True if the next transaction or leg passes limits: after a <see cref="LimitsPassed"/>, or in a trial.</summary>
    public bool ArePassed { get; set; }

    /// <summary>The ends of the shard's newest day and month.</summary>
    public PeriodEnds Ends => _ends ?? book.Ends;

    /// <summary>True if no account has a limit.</summary>
    public bool AreNone => Touched is null && book.ByPlace.Count == 0;

    /// <summary>True if no committed entry has changed a counter or begun a day.</summary>
    public bool AreUntouched => Touched is null && _captured is null && _ends is null;

    /// <summary>The counters of the account at a place, after the committed entries.</summary>
    public LimitCounter[] CountersAt(int place) =>
        Touched is not null && Touched.TryGetValue(place, out var counters)
            ? counters
            : _captured?.GetValueOrDefault(place) ?? book.Of(place);

    /// <summary>The bytes by which the staged entry grows the counters, as <see cref="StateSize"/> estimates them.</summary>
    public long BytesAdded()
    {
        if (Staged is not { } staged)
        {
            return 0;
        }

        return Math.Max(0, staged.Accounts.Sum(after => StateSize.Of(after.Counters).Bytes - StateSize.Of(CountersAt(after.Place)).Bytes));
    }

    /// <summary>Commits the start of a day.</summary>
    public void Begin(DayBegun day) => _ends = day.Ends;

    /// <summary>Commits the staged entry's effect on limits.</summary>
    public void Commit()
    {
        DueWarnings = Staged?.Warnings;
        if (Staged is not { } staged)
        {
            return;
        }

        foreach (var (place, counters) in staged.Accounts)
        {
            if (staged.IsCapture && Touched?.ContainsKey(place) != true)
            {
                _captured ??= [];
                _captured[place] = counters;
            }
            else
            {
                Touched ??= [];
                Touched[place] = counters;
            }
        }
    }

    /// <summary>Applies the block's changes to the state.</summary>
    public void MergeInto(LimitBook target)
    {
        target.Ends = Ends;
        MergeInto(target, _captured);
        MergeInto(target, Touched);
    }

    private static void MergeInto(LimitBook target, IEnumerable<KeyValuePair<int, LimitCounter[]>>? changed)
    {
        if (changed is null)
        {
            return;
        }

        foreach (var (place, counters) in changed)
        {
            target.Set(place, counters);
        }
    }
}
