using System.Collections.Concurrent;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Repair;

/// <summary>
/// Copies to each acceptor the votes that it missed while it was down, in stores where a process can write to all acceptors itself
/// (docs/internals/acceptors.md, "Missed votes"). For each chain, <see cref="VerifiedVotes"/> tells up to which slot each acceptor has
/// every vote, and <see cref="RangeRepair"/> checks and fills the slots above that. The loop of <see cref="VoteRepair"/> calls this class.
/// An acceptor that is down gets only a probe every few seconds, however many votes it misses.
/// </summary>
/// <param name="store">
/// The store's acceptors. They must have tables for small rows besides the votes (<see cref="StoreAcceptors.KeepsAlarms"/>), since the
/// progress is saved there.
/// </param>
/// <param name="led">Returns the shards that the process leads.</param>
/// <param name="mendSlot">Runs <see cref="SlotRepair"/> for one acceptor and slot. This class never calls it concurrently.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock.</param>
internal sealed partial class GapRepair(
    StoreAcceptors store, Func<IEnumerable<Shard>> led, Func<int, ShardKey, Slot, CancellationToken, Task> mendSlot,
    IEntropy entropy, TimeProvider time)
{
    private const int ChainsAtOnce = 8;

    // The progress of verifying a chain's votes is saved after this many slots, or after SavePeriod. This limits how many slots a new
    // leader has to verify again.
    private const int MaxUnstored = 1024;
    private static readonly TimeSpan SavePeriod = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan TimeToVote = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ProbePeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxRound = TimeSpan.FromSeconds(1);

    private readonly GapNotes _notes = new(store, new StoreAlarms(store, Timeouts.Acceptor, time));
    private readonly ConcurrentDictionary<int, long> _filled = new();

    // Used by the repair loop only. _led is keyed by each shard's VerifiedVotes and not by the shard, so that it does not keep a sleeping
    // ledger in memory.
    private readonly Dictionary<int, Task<StoredSlot?>> _probes = [];
    private Dictionary<VerifiedVotes, TrackedChain> _led = [];
    private LeaderlessChains? _leaderless;
    private int[] _absent = [];
    private long? _seenAt;
    private long? _probedAt;

    /// <summary>True if an acceptor has not answered its last probe.</summary>
    public bool IsAnyAbsent => _absent.Length > 0;

    private IEnumerable<TrackedChain> Chains => _led.Values.Concat(_leaderless?.All ?? []);

    /// <summary>Returns how many missed votes this process has copied to an acceptor.</summary>
    public long CountFilled(int acceptor) => _filled.GetValueOrDefault(acceptor);

    /// <summary>Verifies and copies votes for up to about one second.</summary>
    /// <returns>The cost of the work in bytes, by which the caller throttles; 0 if there is nothing to do right now.</returns>
    public async Task<long> RoundAsync(CancellationToken stop)
    {
        var plan = store.Plan;
        if (plan.Acceptors.Count == 1 || plan.Stage == ChangeStage.Binding)
        {
            return 0;
        }

        TrackLed();
        RepairedAcceptor[] all = [.. plan.Acceptors.Select(place => new RepairedAcceptor(place.Number, store.VotesOf(place.Number)))];
        if (HasPassed(_probedAt, ProbePeriod) && (IsAnyAbsent || _leaderless?.IsDue == true || Chains.Any(IsUnfinished)))
        {
            await ProbeAsync(all, stop);
        }

        var present = Array.FindAll(all, one => !_absent.Contains(one.Number));
        var cost = present.Length < Quorum.Majority(all.Length) ? 0 : await WorkAsync(plan, present, stop);
        Report(plan);
        return cost;
    }

    private static bool IsDeleted(Shard shard) => shard.Unavailable?.Reason == UnavailableReason.Deleted;

    private void TrackLed()
    {
        Shard[] shards = [.. led().Where(shard => shard.IsRecovered && !IsDeleted(shard))];
        var left = new Dictionary<VerifiedVotes, TrackedChain>(_led);
        var looks = HasPassed(_seenAt, TimeToVote);
        if (looks)
        {
            _seenAt = time.GetTimestamp();
        }

        _led = [];
        foreach (var shard in shards)
        {
            var status = shard.Status;
            var isKnown = left.Remove(shard.Verified, out var chain);
            _led[shard.Verified] = chain ??= new TrackedChain(shard.Key, shard.Verified, (status.Term?.FirstSlot ?? 1) - 1);
            if (looks || !isKnown)
            {
                chain.See(status.Height);
            }
        }

        if (left.Values.Any(IsUnfinished))
        {
            _handedOverAt = time.GetTimestamp();
        }

        var ledgerList = Array.Find(shards, shard => shard.Key == ShardKey.Directory);
        if (ledgerList is null || _leaderless?.IsFor(ledgerList) != true)
        {
            _leaderless = ledgerList is null ? null : new LeaderlessChains(store, ledgerList, entropy, time);
        }
    }

    private async Task ProbeAsync(RepairedAcceptor[] all, CancellationToken stop)
    {
        var answers = await Task.WhenAll(all.Select(one => AnswersAsync(one, stop)));
        var before = _absent;
        _absent = [.. all.Where((_, i) => !answers[i]).Select(one => one.Number)];
        _probedAt = time.GetTimestamp();
        if (before.Except(_absent).Any())
        {
            _leaderless?.Expire();
        }
    }

    private async Task<bool> AnswersAsync(RepairedAcceptor acceptor, CancellationToken stop)
    {
        // Send no new probe while the last one is still running, so that probes do not pile up behind a hanging disk.
        if (_probes.GetValueOrDefault(acceptor.Number) is { IsCompleted: false })
        {
            return false;
        }

        try
        {
            await RangeRepair.AskAsync(acceptor, ReadAsync, time, stop);
            return true;
        }
        catch (StoreException)
        {
            return false;
        }

        // Probe with slot 0, which never has a record and so cannot be damaged.
        ValueTask<StoredSlot?> ReadAsync(ISlotStore votes, CancellationToken token) =>
            new(_probes[acceptor.Number] = votes.ReadAsync(ShardKey.Directory, default, token).AsTask());
    }

    private async Task<long> WorkAsync(AcceptorPlan plan, RepairedAcceptor[] present, CancellationToken stop)
    {
        var range = new RangeRepair(store, plan, present, number => _filled.AddOrUpdate(number, 1, (_, count) => count + 1), time);

        // If only a bare majority is up, one pass over the chains without a leader is enough. Each new block needs the votes of all these
        // acceptors, so they cannot miss any more. The reminders of missing votes (GapNote) remain, but only for the acceptors that are
        // down.
        var isBareMajority = present.Length == Quorum.Majority(plan.Acceptors.Count);
        var leaderless = isBareMajority && _leaderless?.HasPassedAll == true ? null : _leaderless;
        var walked = leaderless is { IsDue: true } ? await leaderless.SurveyAsync(IsBusy, stop) : 0;
        var round = new Round(range, time);
        round.Spend((long)walked * present.Length * VoteRepair.RecordCost);
        TrackedChain[] due = [.. Chains.Where(chain => IsDue(chain, range)).OrderBy(chain => chain.TurnAt)];
        var stuck = await Workers.RunAsync(due, ChainsAtOnce, chain => TryRepairChainAsync(chain, round, stop), stop);
        foreach (var (chain, slot) in due.Zip(stuck).Where(one => one.Second is not null))
        {
            await EscalateAsync(chain, slot!.Value, present, stop);
        }

        var hasMore = !round.HasFailed && (leaderless?.IsDue == true || Chains.Any(IsBusy));
        return Math.Max(round.Cost, hasMore ? 1 : 0);

        bool IsBusy(TrackedChain chain) => chain.Failure is null && IsDue(chain, range);
    }

    private bool IsUnfinished(TrackedChain chain) => !_notes.IsWhole(chain.Votes, chain.Last);

    private bool IsDue(TrackedChain chain, RangeRepair range)
    {
        if (chain.Failure is not null)
        {
            return HasPassed(chain.TurnAt, RetryPause);
        }

        var unstored = chain.Votes.CountUnstored(chain.Last);
        return !chain.Votes.IsLoaded || range.FindGap(chain) is not null
            || unstored >= MaxUnstored || (unstored > 0 && HasPassed(chain.TurnAt, SavePeriod));
    }

    /// <summary>
    /// Gives one chain its share of a round of repair: loads how far each acceptor has every vote, copies missing votes, and saves the new
    /// progress.
    /// </summary>
    /// <returns>A slot that plain copying cannot fill, and that needs <see cref="SlotRepair"/>; null for none.</returns>
    private async Task<Slot?> TryRepairChainAsync(TrackedChain chain, Round round, CancellationToken stop)
    {
        if (round.IsOver)
        {
            return null;
        }

        chain.TurnAt = time.GetTimestamp();
        chain.Failure = null;
        try
        {
            await _notes.LoadAsync(chain.Key, chain.Votes, stop);
            var stuck = await FillAsync(chain, round, stop);
            await _notes.SaveAsync(chain.Key, chain.Votes, chain.Last, stop);
            while (chain.Gaps.TryPeek(out var gap) && !IsUnfinished(chain))
            {
                await _notes.DeleteAsync(gap, stop);
                chain.Gaps.Dequeue();
            }

            return stuck;
        }
        catch (Exception e) when (e is StoreException or NoQuorumException)
        {
            chain.Failure = $"{chain.Key}: {e.Message}";
            round.HasFailed = true;
            return null;
        }
    }

    // Copies a chain's missing votes. It always takes one step before it checks the round's budget of time and bytes, so that a slow store
    // still makes progress.
    private static async Task<Slot?> FillAsync(TrackedChain chain, Round round, CancellationToken stop)
    {
        while (round.Range.FindGap(chain) is { } first)
        {
            if (await round.Range.StepAsync(chain, first, stop) is not { } cost)
            {
                return first;
            }

            round.Spend(cost);
            if (round.IsOver)
            {
                break;
            }
        }

        return null;
    }

    // Hands a slot that plain copying cannot fill to SlotRepair. The result is verified the next time that the chain is processed.
    private async Task EscalateAsync(TrackedChain chain, Slot slot, RepairedAcceptor[] present, CancellationToken stop)
    {
        if (chain.Escalated == slot.Number)
        {
            chain.Failure = $"No majority of the other acceptors shows the block in slot {slot} of {chain.Key}.";
        }

        chain.Escalated = slot.Number;
        foreach (var acceptor in present.Where(one => chain.Votes.HeightOf(one.Number) < slot.Number))
        {
            if (chain.Key == DecidedPlans.Chain)
            {
                // Skip this slot of the chain that decides the plan (the store's record of its acceptors). An earlier set of acceptors may
                // have decided the slot, so the current set must not run a Paxos round there. The plan is not at risk, since each
                // acceptor's description of the store has a copy.
                chain.Votes.Add(acceptor.Number, slot.Number, slot.Number);
            }
            else
            {
                await mendSlot(acceptor.Number, chain.Key, slot, stop);
            }
        }
    }

    private bool HasPassed(long? since, TimeSpan period) => since is not { } start || time.GetElapsedTime(start) >= period;

    /// <summary>
    /// The budget of time and bytes that all chains share in one round of repair. A failure also ends the round, since the next chain would
    /// fail too.
    /// </summary>
    private sealed class Round(RangeRepair range, TimeProvider time)
    {
        private readonly long _start = time.GetTimestamp();
        private long _cost;

        public RangeRepair Range => range;

        public long Cost => Interlocked.Read(ref _cost);

        public bool HasFailed { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public bool IsOver => HasFailed || Cost >= VoteRepair.BytesPerSecond || time.GetElapsedTime(_start) >= MaxRound;

        public void Spend(long bytes) => Interlocked.Add(ref _cost, bytes);
    }
}
