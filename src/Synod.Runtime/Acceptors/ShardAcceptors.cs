using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// Says which set of acceptors decides a slot of a chain (docs/internals/acceptors.md, "Changing the set"). Any thread may use it.
/// </summary>
/// <remarks>
/// A slot is decided by the newest set that the values below it name, or by the store's base set if that is newer. A proposer asks a slot
/// only after it has applied the one below, so all proposers of an open slot ask the same set.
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
        YieldsAtOnce = options.WhenDeposed == WhenDeposed.WalkAgain;
    }

    public IStoreAcceptors Store => store;

    /// <inheritdoc cref="AcceptorSet.Requests"/>
    public WorkCount Requests { get; } = new();

    /// <inheritdoc cref="AcceptorSet.Verified"/>
    public VerifiedVotes Verified { get; } = new();

    /// <inheritdoc cref="AcceptorSet.YieldsAtOnce"/>
    public bool YieldsAtOnce { get; init; }

    /// <summary>Every acceptor that may have a block. They decide nothing together: use them to find a block by its hash.</summary>
    public AcceptorSet Holders => Current.Holders;

    /// <summary>The base set, and the next one if the change is binding.</summary>
    public IReadOnlyList<AcceptorSet> InUse => Current.InUse;

    /// <summary>The last of the sets <see cref="InUse"/>.</summary>
    public AcceptorSet Newest => Current.Newest;

    private AcceptorSetId FirstSet { get; }

    private Sets Current => _sets is { } sets && ReferenceEquals(sets.Plan, store.Plan) ? sets : Rebuild();

    /// <summary>The number of the newest set that a chain names before a position of its tree.</summary>
    public int NamedIn(ShardState state, ulong before = ulong.MaxValue)
    {
        var changed = state.AcceptorChange is { } change && change.Position < before ? NumberOf(change.Entry.Set) : 0;
        return Math.Max(NumberOf(FirstSet), changed);
    }

    /// <summary>The set of the slot after a state's newest block.</summary>
    /// <inheritdoc cref="Of" path="/exception"/>
    public AcceptorSet After(ShardState state) => Of(NamedIn(state));

    /// <summary>The set of a slot below which the newest named set has this number.</summary>
    /// <exception cref="StoreException">The plan that this process has read does not have that set.</exception>
    public AcceptorSet Of(int named) => Find(named) ?? throw new StoreException(
        $"{chain} names set {named} of the acceptors, and the store's description has set {store.Plan.Set}. If the description was "
        + "restored, put its newest copy back.");

    /// <summary>As <see cref="Of"/>, after reading the plan again if it lacks the set.</summary>
    public async ValueTask<AcceptorSet> FindAsync(int named, CancellationToken cancellationToken)
    {
        if (Find(named) is null)
        {
            await store.RefreshAsync(cancellationToken);
        }

        return Of(named);
    }

    /// <summary>As <see cref="After"/>, after reading the plan again if it lacks the set.</summary>
    /// <exception cref="CorruptRecordException">The chain has other acceptors in that set than the plan.</exception>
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

    /// <summary>As <see cref="Of"/>; null if the plan lacks the set.</summary>
    public AcceptorSet? Find(int named)
    {
        var sets = Current;
        if (named <= sets.Base.Number)
        {
            return sets.Base;
        }

        return named == sets.Next?.Number ? sets.Next : null;
    }

    /// <summary>Rewrites a decided slot in its set, and again in the next one if a change retires that set meanwhile.</summary>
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
                // The plan has been read, so the next turn has the new base set.
            }
        }
    }

    /// <summary>Looks for a block in any acceptor; null if none has it.</summary>
    /// <exception cref="UnavailableException">The slot is purged.</exception>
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
            // An acceptor that stays is the same object in the new sets, since it orders its requests.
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
