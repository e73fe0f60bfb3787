using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>Settles the decided slots of one chain for the next set of acceptors (docs/internals/acceptors.md).</summary>
/// <remarks>
/// A slot is settled when a majority of the next set has voted on a ballot on which the value was chosen, or on a higher one. All that was
/// ever proposed there is the same value, so every later attempt and every late message ends with it. A copy on a lower ballot would not
/// do: an old vote for another value could outbid it.
/// </remarks>
/// <param name="store">The store's acceptors.</param>
/// <param name="plan">The change.</param>
/// <param name="timeout">How long one acceptor may take for one request.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for the timeout.</param>
internal sealed class SlotSettler(
    ShardKey chain, IStoreAcceptors store, AcceptorPlan plan, TimeSpan timeout, IEntropy entropy, TimeProvider time)
{
    /// <summary>So many slots are copied side by side, with a request each. A store ends a read of large blocks early.</summary>
    public const int SlotsAtOnce = 128;

    // Small values are copied in ranges, with one request and one flush each. A range grows to about this size, and no further, since its
    // read shares the connections with new votes.
    private const int RangeBytes = 1 << 20;
    private const int MaxRangeSlots = 4_096;
    private const int MaxSmallBytes = 16 << 10;

    private const int MaxAttempts = 10;

    // An attempt costs a dozen requests.
    private const int MaxAttemptsAtOnce = 32;

    private readonly int[] _old = [.. plan.Acceptors.Select(place => place.Number)];
    private readonly int[] _next = [.. plan.Next.Select(place => place.Number)];

    // The leaving acceptors without which the old set has lacked a majority. The next pass asks them again.
    private volatile int[] _lost = [];

    // It doubles with each step in a gap, so that one missing vote costs one attempt.
    private int _attemptsAtOnce = 1;

    private int _readLimit = SlotsAtOnce;

    // The read that ran while the last range was written. To Paxos its votes are only requests that arrive later.
    private (ulong First, ulong Last, IReadOnlyList<IReadOnlyList<SlotState>?> Answers)? _ahead;

    // The record that kept the last read from a majority; null for none.
    private CorruptRecordException? _damage;

    /// <summary>All slots up to this one are settled.</summary>
    public ulong Settled { get; set; }

    private IEnumerable<int> Both => _old.Union(_next);

    // Until the change is binding, each new acceptor has to take every slot. One that cannot must not become part of a majority.
    private IEnumerable<int> Required => store.Plan.Stage == ChangeStage.Binding ? [] : _next.Except(_old);

    /// <summary>Skips the slots that an earlier process has settled, if the next set still has its votes in the last of them.</summary>
    /// <remarks>Votes alone prove nothing: they may be on a lower ballot, and an erasure writes single slots ahead of the copy.</remarks>
    public async Task ResumeAsync(ulong noted, CancellationToken cancellationToken)
    {
        var votes = await Task.WhenAll(_next.Select(async number =>
        {
            try
            {
                return await Open([number]).ReadAsync(new Slot(noted), 1, cancellationToken) is [[{ Vote: not null }]];
            }
            catch (NoQuorumException)
            {
                return false;
            }
        }));
        if (IsSettledBy(_next.Where((_, i) => votes[i])))
        {
            Settled = noted;
        }
    }

    /// <summary>Settles at least the slot after <see cref="Settled"/>.</summary>
    /// <param name="last">The last slot that the old set is known to have decided, and the hash of its block if it has one.</param>
    /// <param name="cancellationToken">Stops at any point.</param>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    /// <exception cref="CorruptRecordException">No acceptor has the value of a slot.</exception>
    public async Task SettleSomeAsync((ulong Slot, Hash256? Hash) last, CancellationToken cancellationToken) =>
        Settled += await CopySomeAsync(last.Slot, slot => AttemptAsync(slot, last, cancellationToken), cancellationToken);

    /// <summary>As <see cref="SettleSomeAsync"/>, up to a slot that may be undecided, or decided by the next set.</summary>
    /// <remarks>It only repeats requests that a majority has taken. An attempt in such a slot could settle a value that loses.</remarks>
    /// <returns>False if that is not enough for a slot. Nothing counts as settled then.</returns>
    public async Task<bool> TryCopySomeAsync(ulong last, CancellationToken cancellationToken)
    {
        var isWhole = true;
        var count = await CopySomeAsync(last, NoteGap, cancellationToken);
        Settled += isWhole ? count : 0;
        return isWhole;

        Task NoteGap(Slot slot)
        {
            isWhole = false;
            return Task.CompletedTask;
        }
    }

    /// <returns>How many slots after <see cref="Settled"/> were copied, or else passed to the function.</returns>
    private async Task<ulong> CopySomeAsync(ulong last, Func<Slot, Task> otherwiseAsync, CancellationToken cancellationToken)
    {
        var first = Settled + 1;
        var answers = _ahead is { } read && (read.First, read.Last) == (first, last)
            ? read.Answers
            : await ReadAsync(first, last, cancellationToken);
        _ahead = null;
        if (await CopyRangeAsync(first, last, answers, cancellationToken) is > 0 and var copied)
        {
            _attemptsAtOnce = 1;
            return (ulong)copied;
        }

        // Each acceptor's answer ends at its first missing slot.
        var shortest = Math.Min(answers.Min(states => states?.Count) ?? 0, SlotsAtOnce);
        var count = shortest > 0 ? shortest : Math.Clamp(answers.Max(states => states?.Count) ?? 0, 1, _attemptsAtOnce);
        _attemptsAtOnce = shortest > 0 ? 1 : Math.Min(2 * _attemptsAtOnce, MaxAttemptsAtOnce);
        var settling = Enumerable.Range(0, count).Select(async i =>
        {
            var slot = new Slot(first + (ulong)i);
            if (!await TryCopyAsync(slot, [.. answers.Select(states => states?.ElementAtOrDefault(i))], cancellationToken))
            {
                await otherwiseAsync(slot);
            }
        });
        await Task.WhenAll(settling);
        return (ulong)count;
    }

    // Returns no answers if no majority responds. A Paxos attempt may then still find the value by its hash.
    private async Task<IReadOnlyList<IReadOnlyList<SlotState>?>> ReadAsync(ulong first, ulong last, CancellationToken cancellationToken)
    {
        try
        {
            _damage = null;
            return await Open(_old).ReadAsync(new Slot(first), (int)Math.Min(last - first + 1, (ulong)_readLimit), cancellationToken);
        }
        catch (NoQuorumException e)
        {
            _damage = e.Damage;
            return [];
        }
    }

    /// <summary>Does what <see cref="TryCopyAsync"/> does, for the leading slots that need only the new acceptors' votes.</summary>
    /// <returns>How many slots are settled.</returns>
    private async Task<int> CopyRangeAsync(
        ulong first, ulong last, IReadOnlyList<IReadOnlyList<SlotState>?> answers, CancellationToken cancellationToken)
    {
        var incoming = _next.Except(_old);
        var votes = FindPlainVotes([.. answers.OfType<IReadOnlyList<SlotState>>()]);
        if (votes.Length == 0 || !IsSettledBy(_old.Where((_, i) => answers[i] is not null).Concat(incoming)))
        {
            _readLimit = SlotsAtOnce;
            return 0;
        }

        // The limit has grown only if the new acceptors take ranges. Otherwise a read ahead would be wasted.
        var next = first + (ulong)votes.Length;
        var mayReadAhead = _readLimit > SlotsAtOnce;
        var fitting = (long)RangeBytes * votes.Length / (votes.Sum(vote => vote.Value.Length) + 1);

        // Without a new acceptor the store may be on Azure, where a read of a thousand slots would not end at large blocks.
        _readLimit = incoming.Any() ? (int)Math.Clamp(Math.Min(2 * votes.Length, fitting), SlotsAtOnce, MaxRangeSlots) : SlotsAtOnce;
        var reading = mayReadAhead && next <= last ? ReadAsync(next, last, cancellationToken) : null;
        var count = await Open(incoming).AcceptRangeAsync(new Slot(first), votes, cancellationToken);
        _ahead = reading is null ? null : (next, last, await reading);
        if (count < votes.Length)
        {
            _readLimit = SlotsAtOnce;
        }

        return count;
    }

    // The leading small votes that all of a majority have cast. A higher promise ends them: an erasure may have rewritten that vote.
    private static Vote[] FindPlainVotes(IReadOnlyList<SlotState>[] majority)
    {
        return majority is [var one, ..] ? [.. one.TakeWhile(IsPlain).Select(state => state.Vote!)] : [];

        bool IsPlain(SlotState state, int i) => state.Vote is { Ballot: var ballot, Value.Length: <= MaxSmallBytes }
            && Array.TrueForAll(majority, states => i < states.Count && states[i].Vote?.Ballot == ballot && states[i].Promised == ballot);
    }

    // Delivers the request that chose the value once more, which Paxos allows at any time.
    private async Task<bool> TryCopyAsync(Slot slot, SlotState?[] states, CancellationToken cancellationToken)
    {
        if (Quorum.FindChosen(states) is not { } chosen)
        {
            return false;
        }

        // This may be a retired acceptor's vote that an erasure has rewritten. No request of its ballot had that value.
        if (states.Any(state => state?.Vote == chosen && state.Promised > chosen.Ballot))
        {
            await RequireUnfinishedAsync(cancellationToken);
        }

        var voters = _old.Where((_, i) => states[i]?.Vote?.Ballot >= chosen.Ballot).ToList();
        var request = new AcceptRequest(slot, chosen.Ballot, chosen.Value);
        voters.AddRange(await AcceptAsync(_next.Except(_old), request, cancellationToken));
        if (!IsSettledBy(voters))
        {
            // Acceptors that stay are asked last. One that has shown no vote is usually slow or down, and the new ones are usually enough.
            voters.AddRange(await AcceptAsync(_next.Intersect(_old).Except(voters), request, cancellationToken));
        }

        return IsSettledBy(voters);
    }

    private async Task AttemptAsync(Slot slot, (ulong Slot, Hash256? Hash) last, CancellationToken cancellationToken)
    {
        var proposer = new SlotProposer(slot, Shard.DrawProposerId(entropy), _old.Length);
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var (answers, _) = await Open(Both).OfferAsync(proposer.Prepare(), _next.Except(_old), AreEnough, cancellationToken);
            var promises = answers.Where(one => one.Value is Promise).ToDictionary(one => one.Key, one => ((Promise)one.Value).Vote);
            var ofOld = _old.Where(promises.ContainsKey).Select(number => promises[number]).ToArray();
            var hasMajority = ofOld.Length >= Quorum.Majority(_old.Length);
            if (answers.Values.OfType<Rejected>().MaxBy(rejected => rejected.Promised) is { } highest)
            {
                proposer.Observe(highest.Promised);
                continue;
            }

            if (!IsSettledBy(promises.Keys) || (!hasMajority && last.Hash is null))
            {
                throw new NoQuorumException([Silent(Both.Except(promises.Keys))]) { Damage = _damage };
            }

            if (!hasMajority && _damage is null)
            {
                _lost = [.. _old.Except(_next).Except(answers.Keys)];
            }

            // Without a majority of the old set, the ballot that chose the block is unknown. So the copy uses a round above all others.
            if (!hasMajority && proposer.Ballot.Round < Ballot.AboveAllRounds)
            {
                proposer.Observe(proposer.Ballot with { Round = Ballot.AboveAllRounds });
                continue;
            }

            await RequireUnfinishedAsync(cancellationToken);
            var votes = hasMajority ? ofOld.OfType<Vote>() : await WithNamedHashAsync(promises.Values, slot, last, cancellationToken);
            var value = votes.MaxBy(vote => vote.Ballot)?.Value
                ?? throw new CorruptRecordException($"Slot {slot} of {chain} is decided, and no acceptor that answers has its value.");

            // A slow acceptor that stays gets the vote too. Its promise alone would look like a sound record.
            var request = new AcceptRequest(slot, proposer.Ballot, value);
            if (IsSettledBy(await AcceptAsync(promises.Keys.Union(_next), request, cancellationToken, awaited: promises.Keys)))
            {
                return;
            }
        }

        throw new NoQuorumException([new StoreException($"Slot {slot} of {chain} was not copied in {MaxAttempts} attempts.")]);
    }

    // No block is proposed before the one that it names is chosen, so any vote in the next slot says which block that is.
    private async Task<IEnumerable<Vote>> WithNamedHashAsync(
        IEnumerable<Vote?> votes, Slot slot, (ulong Slot, Hash256? Hash) last, CancellationToken cancellationToken)
    {
        var named = slot.Number == last.Slot ? last.Hash
            : await Open(Both).FindVoteAsync(slot.Next, _ => true, cancellationToken) is { } above
                && BlockCodec.TryReadPrevious(above.Value, out var previous) ? previous
            : null;
        return votes.OfType<Vote>().Where(vote => BlockCodec.TryReadHash(vote.Value, out var hash) && hash == named);
    }

    // Once the change is over, the rounds of erasures skip the acceptors that have left. Copying from those could restore erased metadata.
    // An erasure that begins after this read meets the promises of the next set, and outbids the copy.
    private async Task RequireUnfinishedAsync(CancellationToken cancellationToken)
    {
        await store.RefreshAsync(cancellationToken);
        if (store.Plan.Set != plan.Set)
        {
            throw new RetiredSetException();
        }
    }

    private bool AreEnough(ICollection<int> answered) =>
        IsSettledBy(answered) && _old.Count(answered.Contains) >= Quorum.Majority(_old.Length);

    private bool IsSettledBy(IEnumerable<int> voters) => voters.Intersect(_next).Count() >= Quorum.Majority(_next.Length)
        && !Required.Except(voters).Any();

    private static StoreException Silent(IEnumerable<int> numbers) => new($"Acceptor {string.Join(", ", numbers)} does not vote.");

    private async Task<int[]> AcceptAsync(
        IEnumerable<int> numbers, AcceptRequest request, CancellationToken cancellationToken, IEnumerable<int>? awaited = null)
    {
        var set = Open(numbers);
        var (answers, _) = await set.OfferAsync(request, awaited ?? set.Numbers, _ => true, cancellationToken);
        return [.. answers.Where(one => one.Value is Accepted).Select(one => one.Key)];
    }

    // Opens new acceptor objects for each request, since a shared object would write its slots one at a time.
    private AcceptorSet Open(IEnumerable<int> numbers)
    {
        int[] all = [.. numbers];
        return new AcceptorSet([.. all.Select(number => _lost.Contains(number) ? null : store.Open(number, chain))], timeout, time)
        {
            Numbers = all,
        };
    }
}
