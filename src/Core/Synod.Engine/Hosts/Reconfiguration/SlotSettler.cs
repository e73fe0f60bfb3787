using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Proofs;

namespace Synod.Engine.Hosts;

/// <summary>
/// Copies the decided slots of one chain to the next set of acceptors, in such a way that the next set can never decide them differently
/// (docs/internals/acceptors.md). A slot that is copied in this way is called <em>settled</em>.
/// </summary>
/// <remarks>
/// A slot counts as safely copied ("settled") when a majority of the next set of acceptors has voted on the ballot that chose the value, or
/// on a higher one. Every proposal at or above that ballot has the same value, so no later attempt or delayed message can change it.
/// Copying the value with a lower ballot would be unsafe, because an old vote for another value could outrank it.
/// </remarks>
/// <param name="store">The store's acceptors.</param>
/// <param name="plan">The store's record of its acceptors, which names the old and the next set.</param>
/// <param name="timeout">How long one acceptor may take for one request.</param>
/// <param name="entropy">Randomness.</param>
/// <param name="time">The clock for the timeout.</param>
internal sealed class SlotSettler(
    ShardKey chain, IStoreAcceptors store, AcceptorPlan plan, TimeSpan timeout, IEntropy entropy, TimeProvider time)
{
    /// <summary>
    /// The most slots that are copied in parallel, with one request each. A read returns fewer slots if the blocks are large.
    /// </summary>
    public const int SlotsAtOnce = 128;

    // Small values are copied in ranges of slots, with one request and one disk flush per range. Ranges are limited to about this size,
    // because reading them shares the connections with live votes.
    private const int RangeBytes = 1 << 20;
    private const int MaxRangeSlots = 4_096;
    private const int MaxSmallBytes = 16 << 10;

    private const int MaxAttempts = 10;

    // The most slots in which a full Paxos round runs in parallel. Each round costs about a dozen requests.
    private const int MaxAttemptsAtOnce = 32;

    private readonly int[] _old = [.. plan.Acceptors.Select(place => place.Number)];
    private readonly int[] _next = [.. plan.Next.Select(place => place.Number)];

    // Acceptors that are being removed and did not answer, which left the old set without a majority. To avoid further timeouts, they are
    // treated as lost until the next pass creates a new instance of this class.
    private volatile int[] _lost = [];

    // Slots in which an old acceptor lacks its vote need a full Paxos round. This is how many slots get one in the next step. It starts at
    // 1 and doubles while votes keep being missing, so that a single missing vote costs only one round.
    private int _attemptsAtOnce = 1;

    private int _readLimit = SlotsAtOnce;

    // The next range of votes, prefetched while the last range was written. They are safe to copy even if they are stale by now: to Paxos
    // they are just delayed requests.
    private (ulong First, ulong Last, IReadOnlyList<IReadOnlyList<SlotState>?> Answers)? _ahead;

    // The damaged record that prevented the last read from reaching a majority; null for none.
    private CorruptRecordException? _damage;

    /// <summary>The slot up to which the chain is safely copied to the next set of acceptors.</summary>
    public ulong Settled { get; set; }

    private IEnumerable<int> Both => _old.Union(_next);

    // The acceptors that must store every copied slot. Until chains begin to switch to the next set (the binding stage), these are all new
    // acceptors. So a new acceptor that cannot store the chain stalls the change before any majority depends on that acceptor.
    private IEnumerable<int> Required => store.Plan.Stage == ChangeStage.Binding ? [] : _next.Except(_old);

    /// <summary>
    /// Resumes after the slot that an earlier process saved as its progress, provided that the next set still has its votes in that slot.
    /// </summary>
    /// <remarks>
    /// The progress cannot be inferred from the votes alone. A vote may have too low a ballot, and an erasure writes single slots that the
    /// copying has not reached yet.
    /// </remarks>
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

    /// <summary>
    /// Copies one or more slots after <see cref="Settled"/> to the next set of acceptors, and advances <see cref="Settled"/>.
    /// </summary>
    /// <param name="last">The last slot that the old set is known to have decided, and the hash of its block if it has one.</param>
    /// <param name="cancellationToken">Stops at any point.</param>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    /// <exception cref="CorruptRecordException">No acceptor has the value of a slot.</exception>
    public async Task SettleSomeAsync((ulong Slot, Hash256? Hash) last, CancellationToken cancellationToken) =>
        Settled += await CopySomeAsync(last.Slot, slot => AttemptAsync(slot, last, cancellationToken), cancellationToken);

    /// <summary>
    /// Copies slots to the next set of acceptors like <see cref="SettleSomeAsync"/>, when <paramref name="last"/> is uncertain: that slot
    /// may be undecided, or decided by the next set.
    /// </summary>
    /// <remarks>
    /// It only resends accept requests that a majority has already accepted. It runs no Paxos round, because in a slot that the old set may
    /// not have decided, a round could fix a value that is not the chosen one.
    /// </remarks>
    /// <returns>False if some slot would need a Paxos round. <see cref="Settled"/> is then unchanged.</returns>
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

    /// <returns>
    /// How many slots after <see cref="Settled"/> were handled. Each was either copied or passed to <paramref name="otherwiseAsync"/>.
    /// </returns>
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

    /// <summary>
    /// The bulk form of <see cref="TryCopyAsync"/>: sends the votes of consecutive slots to the new acceptors in one request. It covers the
    /// slots from <paramref name="first"/> on, for as long as the new acceptors' votes are all that a safe copy still needs.
    /// </summary>
    /// <returns>How many slots are now safely copied.</returns>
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

        // Prefetch the next range only if the read limit has grown, which shows that the new acceptors can store a range of slots in one
        // request. Otherwise the prefetch would be wasted.
        var next = first + (ulong)votes.Length;
        var mayReadAhead = _readLimit > SlotsAtOnce;
        var fitting = (long)RangeBytes * votes.Length / (votes.Sum(vote => vote.Value.Length) + 1);

        // Read more slots at once only if there is a new acceptor: by accepting a range of slots, it shows that this kind of store supports
        // ranges. Without that evidence the store may be on Azure, where a read of a thousand slots does not stop early at large blocks.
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

    // Returns the votes from the first slot on, for as long as each is small and all given acceptors have cast it on the same ballot. It
    // also stops at a slot whose promise is above its vote's ballot, because an erasure may have rewritten that vote.
    private static Vote[] FindPlainVotes(IReadOnlyList<SlotState>[] majority)
    {
        return majority is [var one, ..] ? [.. one.TakeWhile(IsPlain).Select(state => state.Vote!)] : [];

        bool IsPlain(SlotState state, int i) => state.Vote is { Ballot: var ballot, Value.Length: <= MaxSmallBytes }
            && Array.TrueForAll(majority, states => i < states.Count && states[i].Vote?.Ballot == ballot && states[i].Promised == ballot);
    }

    // Copies a slot by resending the accept request that chose its value, which Paxos allows at any time. Returns true if the slot is now
    // safely copied to the next set of acceptors.
    private async Task<bool> TryCopyAsync(Slot slot, SlotState?[] states, CancellationToken cancellationToken)
    {
        if (Quorum.FindChosen(states) is not { } chosen)
        {
            return false;
        }

        // Check that the old set of acceptors is still in use if a promise is above the vote's ballot. Such a promise may mean that the
        // acceptor is retired, and that an erasure has rewritten its vote in place. A rewritten vote must not be resent, because no request
        // with that ballot ever had that value.
        if (states.Any(state => state?.Vote == chosen && state.Promised > chosen.Ballot))
        {
            await RequireUnfinishedAsync(cancellationToken);
        }

        var voters = _old.Where((_, i) => states[i]?.Vote?.Ballot >= chosen.Ballot).ToList();
        var request = new AcceptRequest(slot, chosen.Ballot, chosen.Value);
        voters.AddRange(await AcceptAsync(_next.Except(_old), request, cancellationToken));
        if (!IsSettledBy(voters))
        {
            // Only now ask the acceptors that are in both the old and the next set but have shown no vote. Such an acceptor is usually slow
            // or down, and the new acceptors usually suffice.
            voters.AddRange(await AcceptAsync(_next.Intersect(_old).Except(voters), request, cancellationToken));
        }

        return IsSettledBy(voters);
    }

    private async Task AttemptAsync(Slot slot, (ulong Slot, Hash256? Hash) last, CancellationToken cancellationToken)
    {
        var proposer = new SlotProposer(slot, ProposerIds.Draw(entropy), _old.Length);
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

            // Send the vote to the whole next set, even to a slow acceptor whose promise has not arrived. If that acceptor stored only the
            // promise, its record would look intact although it has no block.
            var request = new AcceptRequest(slot, proposer.Ballot, value);
            if (IsSettledBy(await AcceptAsync(promises.Keys.Union(_next), request, cancellationToken, awaited: promises.Keys)))
            {
                return;
            }
        }

        throw new NoQuorumException([new StoreException($"Slot {slot} of {chain} was not copied in {MaxAttempts} attempts.")]);
    }

    // Keeps only the votes for the chosen block, identified by its hash. A block is proposed only after its predecessor is chosen, so any
    // vote in the next slot gives that hash.
    private async Task<IEnumerable<Vote>> WithNamedHashAsync(
        IEnumerable<Vote?> votes, Slot slot, (ulong Slot, Hash256? Hash) last, CancellationToken cancellationToken)
    {
        var named = slot.Number == last.Slot ? last.Hash
            : await Open(Both).FindVoteAsync(slot.Next, _ => true, cancellationToken) is { } above
                && BlockCodec.TryReadPrevious(above.Value, out var previous) ? previous
            : null;
        return votes.OfType<Vote>().Where(vote => BlockCodec.TryReadHash(vote.Value, out var hash) && hash == named);
    }

    // Throws if the change of the acceptors has been completed. After that, erasures run Paxos without the removed acceptors, so copying
    // from those acceptors could restore erased metadata. An erasure that begins after this check is safe: it sees our promises in the next
    // set, and so uses a higher ballot than the copy.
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
