using System.Runtime.CompilerServices;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// The acceptors of a shard, asked all at once. A call returns as soon as a majority agrees, or can no longer agree.
/// </summary>
/// <param name="acceptors">The acceptors, in the order of their numbers; null for one whose store is lost.</param>
/// <param name="timeout">How long one acceptor may take for one request.</param>
/// <param name="time">The clock for the time-out.</param>
public sealed partial class AcceptorSet(IReadOnlyList<IAcceptor?> acceptors, TimeSpan timeout, TimeProvider time)
{
    /// <summary>How many acceptors there are, lost ones included.</summary>
    public int Count => acceptors.Count;

    /// <inheritdoc cref="ISlotStore.HasBoundedRanges"/>
    internal bool HasBoundedRanges => acceptors.All(acceptor => acceptor?.HasBoundedRanges != false);

    /// <summary>The number of the set in its store.</summary>
    internal int Number { get; init; }

    /// <summary>The number of each acceptor.</summary>
    internal IReadOnlyList<int> Numbers { get; init; } = [.. Enumerable.Range(1, acceptors.Count)];

    /// <summary>The acceptors to which a change copies this set's blocks; null without a change. They decide nothing here.</summary>
    internal AcceptorSet? Incoming { get; init; }

    /// <summary>Reads the plan, and returns false if a change has retired this set; null if none can.</summary>
    internal Func<CancellationToken, ValueTask<bool>>? IsInUse { get; init; }

    /// <summary>
    /// True if one rejection preempts an attempt, for proposers that try again in a higher round. Otherwise one rejection and one silent
    /// acceptor of three mean a timeout, and then no quorum.
    /// </summary>
    internal bool YieldsAtOnce { get; init; }

    /// <summary>Counts the requests under way, including those that a majority has overtaken.</summary>
    internal WorkCount? Requests { get; init; }

    /// <summary>Gets each vote that an acceptor confirms, including those that a majority has overtaken.</summary>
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
        var pending = AskPresent((acceptor, token) => acceptor.AskAsync(request, token), cancellationToken, request);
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

    /// <summary>Sends a request to every acceptor. It waits for those that were missing before only if a majority needs them.</summary>
    /// <exception cref="NoQuorumException">No majority answered: the outcome is unknown.</exception>
    internal async ValueTask<IReadOnlyList<SlotAnswer?>> AskEachAsync(
        SlotRequest request, IEnumerable<int> missing, CancellationToken cancellationToken)
    {
        var (answers, failures) = await OfferAsync(request, Numbers.Except(missing), IsMajority, cancellationToken);
        return IsMajority(answers.Keys) ? [.. Numbers.Select(number => answers.GetValueOrDefault(number))] : throw NoQuorum(failures);

        bool IsMajority(ICollection<int> answered) => answered.Count >= Quorum.Majority(Count);
    }

    /// <summary>Sends a request to every acceptor, and returns the answers by their numbers, however few.</summary>
    /// <param name="awaited">The acceptors that are always waited for.</param>
    /// <param name="areEnough">True if the acceptors that have answered make it needless to wait for the rest.</param>
    internal async ValueTask<(Dictionary<int, SlotAnswer> Answers, List<Exception> Failures)> OfferAsync(
        SlotRequest request, IEnumerable<int> awaited, Func<ICollection<int>, bool> areEnough, CancellationToken cancellationToken)
    {
        var answers = new Dictionary<int, SlotAnswer>();
        var failures = new List<Exception>();
        var left = awaited.ToHashSet();
        var call = AskAll((acceptor, token) => acceptor.AskAsync(request, token), cancellationToken, request);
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

    /// <summary>Sends <see cref="IAcceptor.AcceptRangeAsync"/> to every acceptor, and returns how many votes all have cast.</summary>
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

    /// <summary>Sends a copy of a decided value to every acceptor, the incoming ones too. The proposer notes higher ballots.</summary>
    /// <param name="missing">Gets the acceptors that do not answer. A series of calls waits for each of them only once.</param>
    /// <returns>The answers by the acceptors' numbers. At least a majority of this set answered.</returns>
    /// <exception cref="RetiredSetException">No acceptor got the value.</exception>
    /// <exception cref="NoQuorumException">No majority answered: the outcome is unknown.</exception>
    internal async ValueTask<Dictionary<int, SlotAnswer>> AcceptEverywhereAsync(
        SlotProposer proposer, AcceptRequest request, ISet<int> missing, CancellationToken cancellationToken)
    {
        // Once a change is over, erasures skip this set, so its value may have erased metadata. The plan is read after the promises:
        // an erasure that begins later then outbids this ballot.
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

    /// <summary>Makes each acceptor destroy its replaced values, without a timeout.</summary>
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
    /// Looks for a vote that matches a predicate; null if no acceptor has it. One acceptor is enough if the caller checks the block's hash.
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
    /// Looks for the votes of consecutive slots that match a predicate, which also gets each slot's offset. Returns the leading matches of
    /// the first acceptor that has any; empty if none has, for whatever reason.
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
    /// Looks for parts of votes' values that match a predicate. Null if no acceptor has all of them, or if reading parts is no cheaper than
    /// reading whole values.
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

    // The others count as lost.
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
