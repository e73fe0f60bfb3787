using System.Globalization;

namespace Synod.Runtime;

/// <summary>
/// Tells <see cref="GapRepair"/> which chains need repair although they have no leader to do it. These are the chains of API keys, silos,
/// servers and acceptor plans, and the sleeping ledgers that have a <see cref="GapNote"/>, one page at a time. Only the process that leads
/// the directory (the list of ledgers) has an instance.
/// </summary>
internal sealed class LeaderlessChains
{
    /// <summary>How often the last slots of the leaderless chains and the list of <see cref="GapNote"/> records are read.</summary>
    public static readonly TimeSpan SurveyPeriod = TimeSpan.FromSeconds(15);

    private readonly StoreAcceptors _store;
    private readonly GapNotes _notes;
    private readonly Shard _directory;
    private readonly TimeProvider _time;
    private readonly int _set;
    private readonly GapWalk _walk;
    private readonly (ReplicatedValue Value, TrackedChain Chain)[] _values;
    private readonly Dictionary<ShardKey, TextVersion> _ends = [];
    private readonly TrackedChain _plans = new(DecidedPlans.Chain, new VerifiedVotes(), 0);

    private TrackedChain[] _page = [];
    private string? _lastGap;
    private long? _surveyedAt;

    // True if reading the gap records has wrapped around to their beginning since the last step of _walk.
    private bool _hasStartedOver;

    // False only once _walk has caught up, and no gap record was found after that.
    private bool _mayHaveGaps = true;

    // Whether a full pass over the gap records has begun, and whether it has ended. A pass counts only if it began after _walk caught up.
    // Expire resets both.
    private bool _hasBegunPass;
    private bool _hasEndedPass;

    public LeaderlessChains(StoreAcceptors store, Shard directory, IEntropy entropy, TimeProvider time)
    {
        var rows = new StoreAlarms(store, StoreAlarms.ListTimeout, time);
        _store = store;
        _notes = new GapNotes(store, rows);
        _directory = directory;
        _time = time;
        _set = store.Plan.Set;
        _walk = new GapWalk(_set, rows, _notes, directory, time);
        _values = [.. store.Texts.Select(text => text.Key).Append(ReplicatedValue.KeyLog)
            .Select(key => (new ReplicatedValue(key, store, entropy, time), new TrackedChain(key, new VerifiedVotes(), 0)))];
    }

    public IEnumerable<TrackedChain> All => _values.Select(one => one.Chain).Append(_plans).Concat(_page).Where(chain => chain.Last > 0);

    /// <summary>Why the last call of <see cref="SurveyAsync"/> failed; null if it succeeded.</summary>
    public string? Failure { get; private set; }

    /// <summary>A status message about sleeping ledgers that still have to be found or verified; null if there are none.</summary>
    public string? Unfinished => (_mayHaveGaps, _page.Count(chain => chain.Gaps.Count > 0)) switch
    {
        (false, _) => null,
        (_, > 0 and var count) => string.Create(CultureInfo.InvariantCulture, $"Sleeping ledgers to verify: at least {count:N0}."),
        _ => "The search for sleeping ledgers with missing votes has not ended.",
    };

    /// <summary>True if <see cref="SurveyAsync"/> has work.</summary>
    public bool IsDue => IsPeriodOver || (Failure is null && (_walk.HasMore || HasClosedGaps));

    /// <summary>
    /// True if a full pass over the sleeping ledgers with gaps has ended since the last <see cref="Expire"/>, and the last survey did not
    /// fail.
    /// </summary>
    public bool HasPassedAll => _hasEndedPass && Failure is null;

    private bool IsPeriodOver => _surveyedAt is not { } last || _time.GetElapsedTime(last) >= SurveyPeriod;

    private bool HasClosedGaps => _page.Any(chain => chain.Gaps.Count == 0);

    /// <summary>
    /// True if this instance is still valid: it was created for this same leader of the list of ledgers, and the set of acceptors has not
    /// changed since.
    /// </summary>
    public bool IsFor(Shard directory) => directory == _directory && _store.Plan.Set == _set;

    /// <summary>
    /// Makes <see cref="SurveyAsync"/> due at once, and requires a new full pass. It is called when an acceptor comes back.
    /// </summary>
    public void Expire()
    {
        _surveyedAt = null;
        _mayHaveGaps = true;
        _hasBegunPass = false;
        _hasEndedPass = false;
    }

    /// <summary>
    /// Looks for repair work. As each is due, it takes a step of the <see cref="GapWalk"/>, loads the next page of sleeping ledgers with
    /// gaps, and reads the last slots of the other leaderless chains.
    /// </summary>
    /// <param name="isBusy">
    /// Returns true for a chain whose repair can still make progress. The next page is not loaded while the current one has such a chain.
    /// </param>
    /// <param name="stop">Cancels at any point.</param>
    /// <returns>How many ledgers the <see cref="GapWalk"/> has checked in this call.</returns>
    public async Task<int> SurveyAsync(Func<TrackedChain, bool> isBusy, CancellationToken stop)
    {
        var isPeriodic = IsPeriodOver;
        var walked = 0;
        try
        {
            if (isPeriodic)
            {
                _surveyedAt = _time.GetTimestamp();
            }

            var walks = isPeriodic || _walk.HasMore;
            walked = walks ? await _walk.StepAsync(stop) : 0;
            _hasStartedOver &= !walks;
            if ((walks || HasClosedGaps) && !_page.Any(isBusy))
            {
                await LoadNextPageAsync(stop);
            }

            if (isPeriodic)
            {
                await ReadEndsAsync(stop);
            }

            Failure = null;
        }
        catch (Exception e) when (e is StoreException or NoQuorumException)
        {
            Failure = e.Message;
        }

        return walked;
    }

    private async Task ReadEndsAsync(CancellationToken stop)
    {
        // The plans have a chain only in stores that also keep their replicated values (Texts) in chains. There, revision N is in slot N.
        _plans.Last = _store.Texts.Count > 0 ? (ulong)_store.Plan.Revision : 0;
        foreach (var (value, chain) in _values)
        {
            _ends[chain.Key] = _ends.TryGetValue(chain.Key, out var end)
                ? await value.ReadAfterAsync(end, _ => { }, stop)
                : await value.ReadAsync(stop);
            chain.Last = _ends[chain.Key].Number;
        }
    }

    private async Task LoadNextPageAsync(CancellationToken stop)
    {
        var gaps = await _notes.ReadGapsAsync(_lastGap, stop);
        _hasBegunPass |= _lastGap is null && _walk.HasCaughtUp;
        _hasEndedPass |= gaps.Length == 0 && _hasBegunPass;
        if (gaps.Length == 0 && _lastGap is not null)
        {
            _hasBegunPass = _walk.HasCaughtUp;
            gaps = await _notes.ReadGapsAsync(after: null, stop);
            if (gaps.Length > 0 && _hasStartedOver)
            {
                // Leave a further pass to the next survey period. An acceptor that refuses writes keeps returning gap records that were
                // deleted, which would otherwise cause a busy loop.
                _page = [];
                _lastGap = null;
                return;
            }

            _hasStartedOver = true;
        }

        // Delete the gap records that are invalid or belong to a deleted ledger. Such a ledger needs no repair, since the purge overwrites
        // its blocks on every acceptor.
        var areObsolete = gaps.ToLookup(gap => gap.Ledger is not { } ledger || _directory.FindListed(ledger) is { IsDeleted: true });
        foreach (var gap in areObsolete[true])
        {
            await _notes.DeleteAsync(gap, stop);
        }

        _lastGap = gaps.LastOrDefault()?.Name;
        _mayHaveGaps = gaps.Length > 0 || !_walk.HasCaughtUp;
        _page = [.. areObsolete[false].GroupBy(gap => new ShardKey(gap.Ledger!.Value, 0))
            .Select(same => new TrackedChain(same.Key, new VerifiedVotes(), same.Max(gap => gap.Height)) { Gaps = new(same) })];
    }
}
