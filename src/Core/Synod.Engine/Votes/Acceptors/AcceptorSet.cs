using System.Runtime.CompilerServices;
using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// A set of Paxos acceptors for one shard. A request goes to all of them in parallel, and most calls return as soon as a majority agrees or
/// can no longer agree.
/// </summary>
/// <param name="acceptors">The acceptors, in the order of their numbers; null for one whose store is lost.</param>
/// <param name="timeout">How long one acceptor may take for one request.</param>
/// <param name="time">The clock for the time-out.</param>
internal sealed partial class AcceptorSet(IReadOnlyList<IAcceptor?> acceptors, TimeSpan timeout, TimeProvider time)
{
    /// <summary>How many acceptors there are, lost ones included.</summary>
    public int Count => acceptors.Count;

    /// <inheritdoc cref="ISlotStore.HasBoundedRanges"/>
    internal bool HasBoundedRanges => acceptors.All(acceptor => acceptor?.HasBoundedRanges != false);

    /// <summary>The sequence number of this set among the store's sets of acceptors. It rises with each change of the acceptors.</summary>
    internal int Number { get; init; }

    /// <summary>The store-wide number of each acceptor, in the order of their positions in this set.</summary>
    internal IReadOnlyList<int> Numbers { get; init; } = [.. Enumerable.Range(1, acceptors.Count)];

    /// <summary>
    /// The new acceptors that a change in progress is adding; null if there is no change. They receive copies of this set's blocks, but do
    /// not count towards its majority.
    /// </summary>
    internal AcceptorSet? Incoming { get; init; }

    /// <summary>
    /// Reloads the store's <see cref="AcceptorPlan"/>, and returns false if a completed change has replaced this set. Null if the set needs
    /// no such check.
    /// </summary>
    internal Func<CancellationToken, ValueTask<bool>>? IsInUse { get; init; }

    /// <summary>
    /// Decides whether one acceptor's rejection ends a Paxos attempt. If true, the attempt ends at once as preempted, which suits proposers
    /// that retry in a higher round. If false, it waits for the other acceptors. For example, if one of three rejects and one is silent, it
    /// then times out and fails for lack of a quorum.
    /// </summary>
    internal bool YieldsAtOnce { get; init; }

    /// <summary>
    /// Counts the requests in flight, including those that still run after a majority has answered and the call has returned.
    /// </summary>
    internal WorkCount? Requests { get; init; }

    /// <summary>Records each vote that an acceptor confirms, even if the confirmation arrives after a majority has answered.</summary>
    internal VerifiedVotes? Verified { get; init; }

    /// <summary>
    /// Sends a proposer's request to the acceptors, and passes the answers to the proposer until its phase is decided.
    /// </summary>
    /// <returns>The proposer's new phase.</returns>
    /// <exception cref="NoQuorumException">Too few acceptors answered to decide the phase: the outcome is unknown.</exception>
    public async ValueTask<ProposerPhase> RunAsync(
        SlotProposer proposer, SlotRequest request, CancellationToken cancellationToken)
    {
        var failures = new List<Exception>();
        var pending = AskPresent((acceptor, token) => acceptor.HandleAsync(request, token), cancellationToken, request);
        while (proposer.Phase is ProposerPhase.Preparing or ProposerPhase.Accepting && pending.Count > 0)
        {
            var (position, answer) = await NextAsync(pending, failures);
            if (answer is not null)
            {
                proposer.Receive(position, answer);
            }

            if (YieldsAtOnce && answer is Rejected)
            {
                return ProposerPhase.Preempted;
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (proposer.Phase is ProposerPhase.Preparing or ProposerPhase.Accepting)
        {
            throw NoQuorum(failures);
        }

        return proposer.Phase;
    }

    /// <summary>Sends a request to every acceptor and waits for all of them.</summary>
    /// <returns>Their answers in the order of their numbers; null for one that gave none. At least a majority answered.</returns>
    /// <exception cref="NoQuorumException">No majority answered: the outcome is unknown.</exception>
    public ValueTask<IReadOnlyList<SlotAnswer?>> AskEachAsync(SlotRequest request, CancellationToken cancellationToken) =>
        AskEachAsync(request, missing: [], cancellationToken);

    /// <summary>
    /// Sends a request to every acceptor and waits for their answers. The acceptors in <paramref name="missing"/> failed to answer earlier,
    /// so they are waited for only if there is no majority without them.
    /// </summary>
    /// <exception cref="NoQuorumException">No majority answered: the outcome is unknown.</exception>
    internal async ValueTask<IReadOnlyList<SlotAnswer?>> AskEachAsync(
        SlotRequest request, IEnumerable<int> missing, CancellationToken cancellationToken)
    {
        var (answers, failures) = await OfferAsync(request, Numbers.Except(missing), IsMajority, cancellationToken);
        return IsMajority(answers.Keys) ? [.. Numbers.Select(number => answers.GetValueOrDefault(number))] : throw NoQuorum(failures);

        bool IsMajority(ICollection<int> answered) => answered.Count >= Quorum.Majority(Count);
    }

    /// <summary>
    /// Sends a request to every acceptor, and returns the answers by acceptor number, together with the failures. It does not require a
    /// majority.
    /// </summary>
    /// <param name="awaited">The numbers of the acceptors that are always waited for.</param>
    /// <param name="areEnough">
    /// Given the numbers of the acceptors that have answered, returns true if there is no need to wait for those outside
    /// <paramref name="awaited"/>.
    /// </param>
    internal async ValueTask<(Dictionary<int, SlotAnswer> Answers, List<Exception> Failures)> OfferAsync(
        SlotRequest request, IEnumerable<int> awaited, Func<ICollection<int>, bool> areEnough, CancellationToken cancellationToken)
    {
        var answers = new Dictionary<int, SlotAnswer>();
        var failures = new List<Exception>();
        var left = awaited.ToHashSet();
        var call = AskAll((acceptor, token) => acceptor.HandleAsync(request, token), cancellationToken, request);
        while (call.Count > 0 && (left.Count > 0 || !areEnough(answers.Keys)))
        {
            var (position, answer) = await NextAsync(call, failures);
            left.Remove(Numbers[position]);
            if (answer is not null)
            {
                answers[Numbers[position]] = answer;
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        return (answers, failures);
    }

    /// <summary>
    /// Asks every acceptor to store these votes in consecutive slots (<see cref="IAcceptor.AcceptRangeAsync"/>). Returns how many of the
    /// votes, counted from the first, all acceptors have stored. That is 0 if any acceptor fails.
    /// </summary>
    internal async ValueTask<int> AcceptRangeAsync(Slot first, IReadOnlyList<Vote> votes, CancellationToken cancellationToken)
    {
        var count = votes.Count;
        var call = AskAll<StrongBox<int>>(
            async (acceptor, token) => new(await acceptor.AcceptRangeAsync(first, votes, token)), cancellationToken);
        while (call.Count > 0)
        {
            var (_, accepted) = await NextAsync(call, []);
            count = Math.Min(count, accepted?.Value ?? 0);
        }

        cancellationToken.ThrowIfCancellationRequested();
        return count;
    }

    /// <summary>
    /// Sends an accept request for an already decided value to every acceptor of this set, and to any new acceptors that are being added
    /// (<see cref="Incoming"/>). The ballots of any rejections are reported to the proposer, so that its next attempt uses a higher ballot.
    /// </summary>
    /// <param name="missing">
    /// The numbers of the acceptors that failed to answer earlier calls. Acceptors that do not answer this call are added, so that a series
    /// of calls waits for each of them only once.
    /// </param>
    /// <returns>The answers by the acceptors' numbers. At least a majority of this set answered.</returns>
    /// <exception cref="RetiredSetException">A completed change has replaced this set. The value was sent to no acceptor.</exception>
    /// <exception cref="NoQuorumException">No majority answered: the outcome is unknown.</exception>
    internal async ValueTask<Dictionary<int, SlotAnswer>> AcceptEverywhereAsync(
        SlotProposer proposer, AcceptRequest request, ISet<int> missing, CancellationToken cancellationToken)
    {
        // Check that this set of acceptors is still in use. Erasures of metadata skip a replaced set, so a value from such a set could
        // bring erased metadata back. The check comes after the new acceptors' promises: an erasure that begins after the check then uses a
        // higher ballot than ours.
        var promises = await OfferToIncomingAsync(new PrepareRequest(request.Slot, request.Ballot), _ => true);
        if (IsInUse is not null && !await IsInUse(cancellationToken))
        {
            throw new RetiredSetException();
        }

        var own = await AskEachAsync(request, missing, cancellationToken);
        var answers = await OfferToIncomingAsync(request, promises.ContainsKey);
        foreach (var (number, answer) in Numbers.Zip(own).Where(one => one.Second is not null))
        {
            answers[number] = answer!;
        }

        foreach (var rejected in answers.Values.OfType<Rejected>())
        {
            proposer.Observe(rejected.Promised);
        }

        missing.UnionWith(Numbers.Concat(Incoming?.Numbers ?? []).Except(answers.Keys));
        return answers;

        async Task<Dictionary<int, SlotAnswer>> OfferToIncomingAsync(SlotRequest sent, Func<int, bool> isAsked) => Incoming is null
            ? []
            : (await Incoming.Only(isAsked).OfferAsync(sent, Incoming.Numbers.Except(missing), _ => true, cancellationToken)).Answers;
    }

    /// <summary>
    /// Makes each acceptor physically destroy the old values that later writes have replaced, such as blocks with erased metadata. There is
    /// no timeout.
    /// </summary>
    /// <returns>The numbers, from 1, of the acceptors that failed.</returns>
    public async ValueTask<IReadOnlyList<int>> DestroyReplacedAsync(CancellationToken cancellationToken)
    {
        var failed = new List<int>();
        for (var i = 0; i < acceptors.Count; i++)
        {
            try
            {
                var acceptor = acceptors[i] ?? throw Lost(i);
                await acceptor.DestroyReplacedAsync(cancellationToken);
            }
            catch (StoreException)
            {
                failed.Add(Numbers[i]);
            }
        }

        return failed;
    }

    /// <summary>
    /// Reads the acceptors' votes from a slot on. Each list is one acceptor's answer, null where there was none; at least a majority
    /// answered.
    /// </summary>
    /// <exception cref="NoQuorumException">No majority answered.</exception>
    public async ValueTask<IReadOnlyList<IReadOnlyList<SlotState>?>> ReadAsync(
        Slot first, int limit, CancellationToken cancellationToken)
    {
        var failures = new List<Exception>();
        var answers = new IReadOnlyList<SlotState>?[Count];
        var pending = AskPresent((acceptor, token) => acceptor.ReadAsync(first, limit, token), cancellationToken);
        while (answers.Count(a => a is not null) < Quorum.Majority(Count) && pending.Count > 0)
        {
            var (position, answer) = await NextAsync(pending, failures);
            answers[position] = answer;
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (answers.Count(a => a is not null) < Quorum.Majority(Count))
        {
            throw NoQuorum(failures, isOfRead: true);
        }

        return answers;
    }

    /// <summary>True if a majority has no vote in a slot, so that nothing was chosen there before this call. Writes nothing.</summary>
    internal async ValueTask<bool> IsUndecidedAsync(Slot slot, CancellationToken cancellationToken)
    {
        var missing = Quorum.Majority(Count);
        var pending = AskPresent((acceptor, token) => acceptor.ReadAsync(slot, 1, token), cancellationToken);
        while (missing > 0 && pending.Count >= missing)
        {
            var (_, states) = await NextAsync(pending, []);
            if (states is [] or [{ Vote: null }])
            {
                missing--;
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        return missing == 0;
    }

    /// <summary>
    /// Looks on all acceptors for a vote that matches a predicate; null if none has it. No majority is required, since one acceptor's vote
    /// is enough if the caller checks the block's hash.
    /// </summary>
    /// <exception cref="NoQuorumException">The vote was not found, and at least one acceptor did not answer.</exception>
    /// <exception cref="CorruptRecordException">The vote was not found, and an acceptor has a damaged record in its slot.</exception>
    public async ValueTask<Vote?> FindVoteAsync(Slot slot, Func<Vote, bool> isWanted, CancellationToken cancellationToken)
    {
        var failures = new List<Exception>();
        var states = await FindAsync(
            (acceptor, token) => acceptor.ReadAsync(slot, 1, token), states => states is [{ Vote: { } vote }, ..] && isWanted(vote),
            failures, cancellationToken);
        if (states is not null || failures.Count == 0)
        {
            return states?[0].Vote;
        }

        // Damage is final: a retry would not find the vote either.
        if (failures.TrueForAll(failure => failure is CorruptRecordException))
        {
            throw new CorruptRecordException(string.Join(" ", failures.Select(failure => failure.Message)), failures[0])
            {
                DamagedVote = (CorruptRecordException)failures[0],
            };
        }

        throw NoQuorum(failures);
    }

    /// <summary>
    /// Reads the votes of consecutive slots from any one acceptor. <paramref name="isWanted"/> tests each vote, given its offset from
    /// <paramref name="first"/>. The first answer whose first vote passes the test is returned, cut off before the first vote that fails.
    /// The result is empty if there is no such answer.
    /// </summary>
    internal async ValueTask<Vote[]> FindVotesAsync(Slot first, int limit, Func<Vote, int, bool> isWanted)
    {
        var states = await FindAsync(
            (acceptor, token) => acceptor.ReadAsync(first, limit, token), states => states.TakeWhile(Matches).Any(), [],
            CancellationToken.None);
        return [.. (states ?? []).TakeWhile(Matches).Select(state => state.Vote!)];

        bool Matches(SlotState state, int offset) => state.Vote is { } vote && isWanted(vote, offset);
    }

    /// <summary>
    /// Reads byte ranges of stored blocks from any one acceptor whose bytes pass the test <paramref name="areWanted"/>. Returns null if no
    /// acceptor has all the ranges, or if reading ranges is no cheaper than reading whole blocks.
    /// </summary>
    public ValueTask<IReadOnlyList<byte[]>?> FindPartsAsync(
        IReadOnlyList<ValueParts> parts, Func<IReadOnlyList<byte[]>, bool> areWanted, CancellationToken cancellationToken) =>
        FindAsync((acceptor, token) => acceptor.ReadPartsAsync(parts, token), areWanted, [], cancellationToken);

    private NoQuorumException NoQuorum(List<Exception> failures, bool isOfRead = false)
    {
        var spare = Count - Quorum.Majority(Count);
        var damaged = failures.OfType<CorruptRecordException>().ToArray();
        var isDueToDamage = failures.Count > spare && failures.Count - damaged.Length <= spare;
        return new NoQuorumException(failures) { IsOfRead = isOfRead, Damage = isDueToDamage ? damaged[0] : null };
    }

    // Returns the same set, but only the selected acceptors get requests. The others are treated as lost.
    private AcceptorSet Only(Func<int, bool> isAsked) =>
        new([.. acceptors.Select((acceptor, i) => isAsked(Numbers[i]) ? acceptor : null)], timeout, time)
        {
            Numbers = Numbers,
            Verified = Verified,
            Requests = Requests,
            Presence = Presence,
        };

    private StoreException Lost(int position) => new($"Acceptor {Numbers[position]} is lost.");

    private async ValueTask<T?> FindAsync<T>(
        Func<IAcceptor, CancellationToken, ValueTask<T>> ask, Func<T, bool> isWanted, List<Exception> failures,
        CancellationToken cancellationToken)
        where T : class
    {
        var pending = AskPresent(ask, cancellationToken);
        while (pending.Count > 0)
        {
            var (_, answer) = await NextAsync(pending, failures);
            if (answer is not null && isWanted(answer))
            {
                return answer;
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        return null;
    }
}
