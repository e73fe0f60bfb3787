using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// Finds the set of acceptors that decides a given slot of a chain, since a store's acceptors can change while the chain grows
/// (docs/internals/acceptors.md, "Changing the set"). It is thread-safe.
/// </summary>
/// <remarks>
/// A chain switches to a new set of acceptors with an entry that names the set. So a slot is decided by the newest set that the earlier
/// slots name, or by the store's current set (<see cref="AcceptorPlan.Acceptors"/>) if that is newer. All proposers of an undecided slot
/// use the same set, because each has applied the previous slot first.
/// </remarks>
/// <param name="store">The acceptors of its store.</param>
/// <param name="timeout">How long one acceptor may take for one request.</param>
/// <param name="time">The clock for the time-out.</param>
internal sealed class ShardAcceptors(ShardKey chain, IStoreAcceptors store, TimeSpan timeout, TimeProvider time)
{
    private readonly Lock _lock = new();

    // Written under _lock.
    private volatile Sets? _sets;

    public ShardAcceptors(ShardKey shard, ShardPorts ports, ShardOptions options)
        : this(shard, ports.Store, options.AcceptorTimeout, ports.Time)
    {
        FirstSet = ports.FirstSet;
        YieldsAtOnce = options.WhenDeposed == WhenDeposed.Recover;
    }

    public IStoreAcceptors Store => store;

    /// <inheritdoc cref="AcceptorSet.Requests"/>
    public WorkCount Requests { get; } = new();

    /// <inheritdoc cref="AcceptorSet.Verified"/>
    public VerifiedVotes Verified { get; } = new();

    /// <inheritdoc cref="AcceptorSet.TimeoutQueue"/>
    public TimeoutQueue TimeoutQueue { get; init; } = new(time);

    /// <inheritdoc cref="AcceptorSet.YieldsAtOnce"/>
    public bool YieldsAtOnce { get; init; }

    /// <summary>
    /// All acceptors that may hold a block of the chain, from both the current and the next set. They are not a Paxos quorum, so use them
    /// only to find a block whose hash is known.
    /// </summary>
    public AcceptorSet Holders => Current.Holders;

    /// <summary>
    /// The sets of acceptors that may be deciding slots now: the store's current set, and also the next set once chains have begun to
    /// switch to it (<see cref="ChangeStage.Binding"/>).
    /// </summary>
    public IReadOnlyList<AcceptorSet> InUse => Current.InUse;

    /// <summary>The newest of the sets of acceptors that may be deciding slots now (<see cref="InUse"/>).</summary>
    public AcceptorSet Newest => Current.Newest;

    private AcceptorSetId FirstSet { get; }

    private Sets Current => _sets is { } sets && ReferenceEquals(sets.Plan, store.Plan) ? sets : Rebuild();

    /// <summary>
    /// Returns the number of the newest set of acceptors that the chain has switched to, counting only the entries before the position
    /// <paramref name="before"/>.
    /// </summary>
    public int NamedIn(ShardState state, ulong before = ulong.MaxValue)
    {
        var changed = state.AcceptorChange is { } change && change.Position < before ? NumberOf(change.Entry.Set) : 0;
        return Math.Max(NumberOf(FirstSet), changed);
    }

    /// <summary>Returns the set of acceptors that decides the slot after the newest block of <paramref name="state"/>.</summary>
    /// <inheritdoc cref="Of" path="/exception"/>
    public AcceptorSet After(ShardState state) => Of(NamedIn(state));

    /// <summary>
    /// Returns the set of acceptors that decides a slot, given the number of the newest set that the chain names before that slot.
    /// </summary>
    /// <exception cref="StoreException">That set is not in this process's cached record of the store's acceptors.</exception>
    public AcceptorSet Of(int named) => Find(named) ?? throw new StoreException(
        $"{chain} names set {named} of the acceptors, and the store's description has set {store.Plan.Set}. If the description was "
        + "restored, put its newest copy back.");

    /// <summary>
    /// Returns the set of acceptors that decides a slot, like <see cref="Of"/>. If the cached record of the store's acceptors lacks that
    /// set, it reloads the record first.
    /// </summary>
    public async ValueTask<AcceptorSet> FindAsync(int named, CancellationToken cancellationToken)
    {
        if (Find(named) is null)
        {
            await store.RefreshAsync(cancellationToken);
        }

        return Of(named);
    }

    /// <summary>
    /// Returns the set of acceptors that decides the slot after the state's newest block. If the cached record of the store's acceptors
    /// lacks that set, it reloads the record first.
    /// </summary>
    /// <exception cref="CorruptRecordException">
    /// The chain and the store's record of its acceptors disagree on that set's members.
    /// </exception>
    public async ValueTask<AcceptorSet> FindAsync(ShardState state, CancellationToken cancellationToken)
    {
        var set = await FindAsync(NamedIn(state), cancellationToken);
        if (state.AcceptorChange?.Entry is { } named && named.Set == new AcceptorSetId(store.Store, set.Number)
            && !named.Acceptors.SequenceEqual(set.Numbers))
        {
            throw new CorruptRecordException(
                $"{chain} names the acceptors {string.Join(", ", named.Acceptors)}, and the store's description has others. "
                + "Put its newest copy back.");
        }

        return set;
    }

    /// <summary>
    /// Returns the set of acceptors that decides a slot, like <see cref="Of"/>; null if the cached record of the store's acceptors lacks
    /// that set.
    /// </summary>
    public AcceptorSet? Find(int named)
    {
        var sets = Current;
        if (named <= sets.Base.Number)
        {
            return sets.Base;
        }

        return named == sets.Next?.Number ? sets.Next : null;
    }

    /// <summary>
    /// Calls <paramref name="rewrite"/> with the set of acceptors that holds a decided slot. If a change of the acceptors replaces that set
    /// meanwhile, it calls again with the new set.
    /// </summary>
    public async ValueTask<Ballot> RewriteAsync(int named, Func<AcceptorSet, ValueTask<Ballot>> rewrite, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                return await rewrite(await FindAsync(named, stop));
            }
            catch (RetiredSetException)
            {
                // The record of the store's acceptors was reloaded before this was thrown, so the next iteration uses the new set.
            }
        }
    }

    /// <summary>Looks for a block in any acceptor; null if none has it.</summary>
    /// <exception cref="UnavailableException">The ledger is deleted, and the slot's block has been destroyed.</exception>
    public async ValueTask<Vote?> FindBlockAsync(Slot slot, Func<Vote, bool> isWanted, CancellationToken cancellationToken)
    {
        var vote = await Holders.FindVoteAsync(slot, vote => vote.Ballot == SlotStub.Ballot || isWanted(vote), cancellationToken);
        if (vote?.Ballot == SlotStub.Ballot)
        {
            throw UnavailableException.Deleted(chain.Ledger);
        }

        return vote;
    }

    private async ValueTask<bool> IsInUseAsync(int set, CancellationToken cancellationToken)
    {
        await store.RefreshAsync(cancellationToken);
        return store.Plan.Set <= set;
    }

    private int NumberOf(AcceptorSetId set) => set.Store == store.Store ? set.Number : 0;

    private Sets Rebuild()
    {
        lock (_lock)
        {
            // Reuse the objects of the acceptors that stay. Each object runs its requests in order, which a second object would bypass.
            var plan = store.Plan;
            var open = plan.All.ToDictionary(
                place => place.Number, place => _sets?.Open.GetValueOrDefault(place.Number) ?? store.Open(place.Number, chain));
            var incomingSet = plan.Stage == ChangeStage.None ? null : SetOf(plan.Incoming);
            var baseSet = SetOf(plan.Acceptors, plan.Set, incomingSet);
            var nextSet = plan.Stage == ChangeStage.Binding ? SetOf(plan.Next, plan.Set + 1) : null;
            var sets = new Sets(plan, open, baseSet, nextSet, SetOf(plan.All));
            _sets = sets;
            return sets;

            AcceptorSet SetOf(IReadOnlyList<AcceptorPlace> places, int number = 0, AcceptorSet? incoming = null) =>
                new([.. places.Select(place => open[place.Number])], timeout, time)
                {
                    Number = number,
                    Numbers = [.. places.Select(place => place.Number)],
                    Incoming = incoming,
                    IsInUse = token => IsInUseAsync(number, token),
                    Verified = Verified,
                    YieldsAtOnce = YieldsAtOnce,
                    Requests = Requests,
                    TimeoutQueue = TimeoutQueue,
                    Presence = store.Presence,
                };
        }
    }

    private sealed record Sets(
        AcceptorPlan Plan, Dictionary<int, IAcceptor?> Open, AcceptorSet Base, AcceptorSet? Next, AcceptorSet Holders)
    {
        public IReadOnlyList<AcceptorSet> InUse => Next is null ? [Base] : [Base, Next];

        public AcceptorSet Newest => Next ?? Base;
    }
}
