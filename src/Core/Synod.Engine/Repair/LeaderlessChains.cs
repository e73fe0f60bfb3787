using System.Globalization;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Repair;

/// <summary>
/// Tells <see cref="GapRepair"/> which chains need repair although they have no leader to do it. These are the chains of API keys, silos,
/// servers and acceptor plans, and the sleeping ledgers that have a <see cref="GapNote"/>, one page at a time. Only the process that leads
/// the ledger list has an instance.
/// </summary>
internal sealed class LeaderlessChains
{
    /// <summary>
    /// How often repair reads the last slots of the chains that have no leader, and the list of sleeping ledgers that may have votes
    /// missing.
    /// </summary>
    public static readonly TimeSpan SurveyPeriod = TimeSpan.FromSeconds(15);

    private readonly StoreAcceptors _store;
    private readonly GapNotes _notes;
    private readonly Shard _ledgerList;
    private readonly TimeProvider _time;
    private readonly int _set;
    private readonly GapWalk _walk;
    private readonly (ReplicatedValue Value, TrackedChain Chain)[] _values;
    private readonly Dictionary<ShardKey, TextVersion> _ends = [];
    private readonly TrackedChain _plans = new(DecidedPlans.Chain, new VerifiedVotes(), 0);

    private TrackedChain[] _page = [];
    private string? _lastGap;
    private long? _surveyedAt;

    // True if, since the last step of _walk, the reading of the reminders of missing votes (GapNote) has started over from the first one.
    private bool _hasStartedOver;

    // True while some sleeping ledger may have votes missing. It is false only once _walk has checked all ledgers, and no reminder of
    // missing votes (GapNote) was found after that.
    private bool _mayHaveGaps = true;

    // Whether a full pass over the reminders of missing votes (GapNote) has begun, and whether it has ended. A pass counts only if it began
    // after _walk had checked all ledgers. Expire resets both.
    private bool _hasBegunPass;
    private bool _hasEndedPass;

    public LeaderlessChains(StoreAcceptors store, Shard ledgerList, IEntropy entropy, TimeProvider time)
    {
        var rows = new StoreAlarms(store, StoreAlarms.ListTimeout, time);
        _store = store;
        _notes = new GapNotes(store, rows);
        _ledgerList = ledgerList;
        _time = time;
        _set = store.Plan.Set;
        _walk = new GapWalk(_set, rows, _notes, ledgerList, time);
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
    /// True if repair has gone once through all sleeping ledgers with missing votes since the last <see cref="Expire"/>, and the last
    /// <see cref="SurveyAsync"/> did not fail.
    /// </summary>
    public bool HasPassedAll => _hasEndedPass && Failure is null;

    private bool IsPeriodOver => _surveyedAt is not { } last || _time.GetElapsedTime(last) >= SurveyPeriod;

    private bool HasClosedGaps => _page.Any(chain => chain.Gaps.Count == 0);

    /// <summary>
    /// True if this instance is still valid: it was created for this same leader of the list of ledgers, and the set of acceptors has not
    /// changed since.
    /// </summary>
    public bool IsFor(Shard ledgerList) => ledgerList == _ledgerList && _store.Plan.Set == _set;

    /// <summary>
    /// Makes repair look for work again at once (<see cref="SurveyAsync"/>), and go through all sleeping ledgers with missing votes anew.
    /// It is called when an acceptor comes back.
    /// </summary>
    public void Expire()
    {
        _surveyedAt = null;
        _mayHaveGaps = true;
        _hasBegunPass = false;
        _hasEndedPass = false;
    }

    /// <summary>
    /// Looks for repair work. It does whichever of three things is due: searches for more sleeping ledgers with missing votes
    /// (<see cref="GapWalk"/>), loads the next page of such ledgers, and reads the last slots of the other chains without a leader.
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
        // The plan (the record of the acceptors) has a chain only in stores that also keep replicated values, such as the API keys, in
        // chains (Texts). There, revision N of the plan is in slot N.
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
                // Do not start another pass until the next periodic search. An acceptor that refuses writes keeps returning reminders of
                // missing votes (GapNote) that were deleted, which would otherwise cause a busy loop.
                _page = [];
                _lastGap = null;
                return;
            }

            _hasStartedOver = true;
        }

        // Delete the reminders of missing votes that are invalid or belong to a deleted ledger. A deleted ledger needs no repair, since its
        // purge overwrites its blocks on every acceptor.
        var areObsolete = gaps.ToLookup(gap => gap.Ledger is not { } ledger || _ledgerList.FindListed(ledger) is { IsDeleted: true });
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
