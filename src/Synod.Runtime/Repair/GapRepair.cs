using System.Collections.Concurrent;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// Gives the acceptors of a shared store the votes that they have missed (docs/internals/acceptors.md, "Missed votes"). The loop of
/// <see cref="VoteRepair"/> calls it. An absent acceptor only gets a probe every few seconds, however much it misses.
/// </summary>
/// <param name="store">The acceptors, which keep alarms.</param>
/// <param name="led">Returns the shards that the process leads.</param>
/// <param name="mendSlot">Runs <see cref="SlotRepair"/> for one acceptor. Its calls do not overlap.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock.</param>
internal sealed partial class GapRepair(
    StoreAcceptors store, Func<IEnumerable<Shard>> led, Func<int, ShardKey, Slot, CancellationToken, Task> mendSlot,
    IEntropy entropy, TimeProvider time)
{
    private const int ChainsAtOnce = 8;

    // A new leader reads the slots above the stored heights again. These two limit how many that are.
    private const int MaxUnstored = 1024;
    private static readonly TimeSpan SavePeriod = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan TimeToVote = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ProbePeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxRound = TimeSpan.FromSeconds(1);

    private readonly GapNotes _notes = new(store, new StoreAlarms(store, Timeouts.Acceptor, time));
    private readonly ConcurrentDictionary<int, long> _filled = new();

    // Used by the loop only. A shard is known by its votes, so that no reference keeps a sleeping ledger in memory.
    private readonly Dictionary<int, Task<StoredSlot?>> _probes = [];
    private Dictionary<VerifiedVotes, TrackedChain> _led = [];
    private LeaderlessChains? _leaderless;
    private int[] _absent = [];
    private long? _seenAt;
    private long? _probedAt;

    /// <summary>True if an acceptor has not answered its last probe.</summary>
    public bool IsAnyAbsent => _absent.Length > 0;

    private IEnumerable<TrackedChain> Chains => _led.Values.Concat(_leaderless?.All ?? []);

    /// <summary>How many votes it has copied to an acceptor.</summary>
    public long CountFilled(int acceptor) => _filled.GetValueOrDefault(acceptor);

    /// <summary>Works for about a second at most.</summary>
    /// <returns>The cost in bytes; 0 if no work can follow at once.</returns>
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

        var directory = Array.Find(shards, shard => shard.Key == ShardKey.Directory);
        if (directory is null || _leaderless?.IsFor(directory) != true)
        {
            _leaderless = directory is null ? null : new LeaderlessChains(store, directory, entropy, time);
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
        // No queue must form before a disk that hangs.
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

        // Slot 0 never has a record, so it cannot be damaged.
        ValueTask<StoredSlot?> ReadAsync(ISlotStore votes, CancellationToken token) =>
            new(_probes[acceptor.Number] = votes.ReadAsync(ShardKey.Directory, default, token).AsTask());
    }

    private async Task<long> WorkAsync(AcceptorPlan plan, RepairedAcceptor[] present, CancellationToken stop)
    {
        var range = new RangeRepair(store, plan, present, number => _filled.AddOrUpdate(number, 1, (_, count) => count + 1), time);

        // All of a bare majority vote for each new block. So one pass is enough, although the notes stay for the absent acceptors.
        var isBare = present.Length == Quorum.Majority(plan.Acceptors.Count);
        var leaderless = isBare && _leaderless?.HasPassedAll == true ? null : _leaderless;
        var walked = leaderless is { IsDue: true } ? await leaderless.SurveyAsync(IsBusy, stop) : 0;
        var round = new Round(range, time);
        round.Spend((long)walked * present.Length * VoteRepair.RecordCost);
        TrackedChain[] due = [.. Chains.Where(chain => IsDue(chain, range)).OrderBy(chain => chain.TurnAt)];
        var stuck = await Workers.RunAsync(due, ChainsAtOnce, chain => TryTurnAsync(chain, round, stop), stop);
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

    /// <returns>A slot that needs <see cref="SlotRepair"/>; null for none.</returns>
    private async Task<Slot?> TryTurnAsync(TrackedChain chain, Round round, CancellationToken stop)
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

    // It takes at least one step, so that a slow store still makes progress.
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

    // The chain's next turn verifies the result.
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
                // An earlier set may have decided this plan, so this one must make no attempt there. Each description has a copy.
                chain.Votes.Add(acceptor.Number, slot.Number, slot.Number);
            }
            else
            {
                await mendSlot(acceptor.Number, chain.Key, slot, stop);
            }
        }
    }

    private bool HasPassed(long? since, TimeSpan period) => since is not { } start || time.GetElapsedTime(start) >= period;

    /// <summary>The budget that the chains of one round share. A failure ends it, since the next chain would fail too.</summary>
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
