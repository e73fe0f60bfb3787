using System.Globalization;

namespace Synod.Runtime;

/// <summary>
/// The chains that the directory's leader repairs because they have no leader: those of keys, silos, servers and plans, and one page of the
/// sleeping ledgers that have a gap.
/// </summary>
internal sealed class LeaderlessChains
{
    /// <summary>How often the ends of the chains and the list of gaps are read.</summary>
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

    // True if the list of gaps has been begun again since the last step of the walk.
    private bool _hasStartedOver;

    // False only after the walk has caught up, and the list of gaps was then found empty.
    private bool _mayHaveGaps = true;

    // Since the last Expire: whether a pass through the list of gaps has begun after the walk caught up, and whether it has ended.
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

    /// <summary>Why the last survey has failed; null if it has not.</summary>
    public string? Failure { get; private set; }

    /// <summary>The work that <see cref="All"/> does not show, in a sentence; null for none.</summary>
    public string? Unfinished => (_mayHaveGaps, _page.Count(chain => chain.Gaps.Count > 0)) switch
    {
        (false, _) => null,
        (_, > 0 and var count) => string.Create(CultureInfo.InvariantCulture, $"Sleeping ledgers to verify: at least {count:N0}."),
        _ => "The search for sleeping ledgers with missing votes has not ended.",
    };

    /// <summary>True if <see cref="SurveyAsync"/> has work.</summary>
    public bool IsDue => IsPeriodOver || (Failure is null && (_walk.HasMore || HasClosedGaps));

    /// <summary>True if every chain has had a turn since the last <see cref="Expire"/>.</summary>
    public bool HasPassedAll => _hasEndedPass && Failure is null;

    private bool IsPeriodOver => _surveyedAt is not { } last || _time.GetElapsedTime(last) >= SurveyPeriod;

    private bool HasClosedGaps => _page.Any(chain => chain.Gaps.Count == 0);

    /// <summary>True if this is still the work of a leader of the directory.</summary>
    public bool IsFor(Shard directory) => directory == _directory && _store.Plan.Set == _set;

    /// <summary>Makes a survey due, as after an acceptor's return.</summary>
    public void Expire()
    {
        _surveyedAt = null;
        _mayHaveGaps = true;
        _hasBegunPass = false;
        _hasEndedPass = false;
    }

    /// <summary>Reads the ends of the chains, takes a step of the walk, and turns the page, each if it is due.</summary>
    /// <param name="isBusy">True for a chain that can make progress. The page stays while it has one.</param>
    /// <param name="stop">Cancels at any point.</param>
    /// <returns>How many ledgers the walk has looked at.</returns>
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
                await TurnPageAsync(stop);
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
        // Only a store that decides its texts also decides its plans.
        _plans.Last = _store.Texts.Count > 0 ? (ulong)_store.Plan.Revision : 0;
        foreach (var (value, chain) in _values)
        {
            _ends[chain.Key] = _ends.TryGetValue(chain.Key, out var end)
                ? await value.ReadAfterAsync(end, _ => { }, stop)
                : await value.ReadAsync(stop);
            chain.Last = _ends[chain.Key].Number;
        }
    }

    private async Task TurnPageAsync(CancellationToken stop)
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
                // An acceptor that refuses writes keeps showing the deleted notes, so a further pass waits for the next period.
                _page = [];
                _lastGap = null;
                return;
            }

            _hasStartedOver = true;
        }

        // A purge gives each acceptor its stubs by itself.
        var areVoid = gaps.ToLookup(gap => gap.Ledger is not { } ledger || _directory.FindListed(ledger) is { IsDeleted: true });
        foreach (var gap in areVoid[true])
        {
            await _notes.DeleteAsync(gap, stop);
        }

        _lastGap = gaps.LastOrDefault()?.Name;
        _mayHaveGaps = gaps.Length > 0 || !_walk.HasCaughtUp;
        _page = [.. areVoid[false].GroupBy(gap => new ShardKey(gap.Ledger!.Value, 0))
            .Select(same => new TrackedChain(same.Key, new VerifiedVotes(), same.Max(gap => gap.Height)) { Gaps = new(same) })];
    }
}
