using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>The acceptors of a store that can change them, and its plan. Each kind of store is a subclass. Any thread may use it.</summary>
/// <param name="store">The store's id: 32 hex digits.</param>
/// <param name="plan">The plan that was read when the store was opened.</param>
public abstract partial class StoreAcceptors(string store, AcceptorPlan plan) : IStoreAcceptors
{
    private readonly Lock _lock = new();

    // Written under _lock.
    private volatile AcceptorPlan _plan = plan;

    /// <inheritdoc/>
    public UInt128 Store { get; } = UInt128.Parse(store, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    /// <inheritdoc/>
    public AcceptorPlan Plan => _plan;

    /// <inheritdoc/>
    public virtual bool KeepsAlarms => false;

    /// <inheritdoc/>
    public virtual bool OutlivesHome => false;

    AcceptorPresence IStoreAcceptors.Presence { get; } = new();

    /// <summary>How often a service reads the plan.</summary>
    public virtual TimeSpan PollInterval { get; } = TimeSpan.FromSeconds(0.5);

    /// <summary>A longer interval for the time between changes, where a read takes messages; null for none.</summary>
    public TimeSpan? QuietPollInterval { get; set; }

    /// <summary>The interval that applies now.</summary>
    internal TimeSpan NextPollInterval => Plan.Stage == ChangeStage.None ? QuietPollInterval ?? PollInterval : PollInterval;

    /// <summary>How a command names this store, and a place for an acceptor of it: <c>--data ./data</c> and <c>DIR</c>.</summary>
    /// <value>Null if no command changes the acceptors.</value>
    public abstract (string Store, string Place)? CommandArguments { get; }

    /// <summary>The chains beside those of the shards.</summary>
    public virtual IReadOnlyList<IMovingChain> Texts => [];

    /// <summary>The acceptors that are known to be lost, why a change is stalled, and retired ones out of reach.</summary>
    public IEnumerable<string> Warnings =>
        Plan.All.Select(place => LossProblem(place.Number)).Append(Trouble).OfType<string>().Concat(Unreached);

    /// <summary>The memory for the blocks of all shards that wait for a slow acceptor.</summary>
    internal ByteQuota QueuedVotes { get; } = new(HeapPlan.OfProcess.QueuedVotes);

    /// <summary>Why the change that this process carries out is stalled; null if it is not.</summary>
    internal string? Trouble { get; set; }

    /// <summary>The last slot of the key log that this process has read, up to which the votes are repaired; 0 for none.</summary>
    internal ulong KeyLogEnd { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>How long an acceptor may take to answer before a change, or once it is retired.</summary>
    protected static TimeSpan AnswerTimeout { get; } = Timeouts.Acceptor;

    /// <summary>The clock for <see cref="AnswerTimeout"/>.</summary>
    [SuppressMessage("ApiDesign", "RS0030", Justification = "The stores that are simulated override it.")]
    protected virtual TimeProvider Time => TimeProvider.System;

    /// <summary>Acceptors that are numbered from 1 and cannot be changed.</summary>
    /// <param name="votes">The votes of each; null for one that is lost.</param>
    public static StoreAcceptors Fixed(IReadOnlyList<ISlotStore?> votes) => new FixedVotes(votes);

    /// <summary>The votes of an acceptor; null if it is lost, or not in the plan.</summary>
    public abstract ISlotStore? VotesOf(int number);

    /// <inheritdoc/>
    public virtual IAlarmStore? AlarmsOf(int number) => VotesOf(number)?.Alarms;

    /// <summary>Why an acceptor of the plan is known to be lost, for an operator; null if it is not. It asks no network.</summary>
    public virtual string? LossProblem(int number) => null;

    /// <summary>Where an acceptor is, for an operator. Acceptors with the same text are lost together.</summary>
    public abstract string Describe(AcceptorPlace place);

    /// <inheritdoc/>
    public virtual IAcceptor? Open(int number, ShardKey shard) =>
        VotesOf(number) is { } votes ? new StoredAcceptor(shard, votes) { Queue = QueuedVotes } : null;

    /// <inheritdoc/>
    public async ValueTask RefreshAsync(CancellationToken cancellationToken) => await AdoptAsync(await ReadPlanAsync(cancellationToken));

    /// <summary>Makes the new acceptors of a change, and writes the requested plan. A service carries it out.</summary>
    /// <param name="removed">The numbers of the acceptors that go.</param>
    /// <param name="added">The places of the new ones, as a person typed them; null for the place of the one that goes.</param>
    /// <param name="cancellationToken">Cancels the call. The plan may be written all the same.</param>
    /// <returns>The requested plan.</returns>
    /// <exception cref="AcceptorChangeException">The change is refused.</exception>
    /// <exception cref="StoreException">The plan cannot be read or written.</exception>
    /// <exception cref="NoQuorumException">The same, for a plan that is kept by acceptors.</exception>
    public async Task<AcceptorPlan> RequestChangeAsync(
        IReadOnlyList<int> removed, IReadOnlyList<string?> added, CancellationToken cancellationToken)
    {
        await RefreshAsync(cancellationToken);
        var before = Plan;
        var requested = before.RequestChange(removed, [.. added.Select(PlaceOfAdded)]);
        await RequireMajoritiesAsync(requested, cancellationToken);
        await CreateAsync(requested, cancellationToken);
        return await ReplaceAsync(requested, cancellationToken);

        string PlaceOfAdded(string? typed, int i)
        {
            if (typed is not null)
            {
                return ReadPlace(typed);
            }

            var replaced = before.Acceptors.FirstOrDefault(place => place.Number == removed[i]);
            return replaced is null ? "" : PlaceBeside(replaced);
        }
    }

    /// <summary>Cancels the change that is under way.</summary>
    /// <returns>The acceptors that were made for it.</returns>
    /// <inheritdoc cref="RequestChangeAsync" path="/exception"/>
    public async Task<IReadOnlyList<AcceptorPlace>> CancelAsync(CancellationToken cancellationToken)
    {
        await RefreshAsync(cancellationToken);
        var before = Plan;
        await ReplaceAsync(before.Cancel(), cancellationToken);
        return before.Incoming;
    }

    /// <summary>Writes a plan, if the stored one has the revision before it.</summary>
    internal async ValueTask<bool> TryReplaceAsync(AcceptorPlan next, CancellationToken cancellationToken)
    {
        if (!await TryWritePlanAsync(next, cancellationToken))
        {
            return false;
        }

        await AdoptAsync(next);
        return true;
    }

    /// <summary>Takes a plan that may be only proposed. Another one of the same revision may replace it.</summary>
    internal void Assume(AcceptorPlan read)
    {
        lock (_lock)
        {
            if (read.Revision >= _plan.Revision)
            {
                _plan = read;
            }
        }
    }

    /// <summary>Takes a plan that is known to be written, unless a newer one is known.</summary>
    protected internal async ValueTask AdoptAsync(AcceptorPlan read)
    {
        lock (_lock)
        {
            if (read.Revision <= _plan.Revision)
            {
                return;
            }

            _plan = read;
        }

        await AdoptedAsync();
    }

    /// <summary>Called when <see cref="Plan"/> has changed.</summary>
    protected virtual ValueTask AdoptedAsync() => default;

    /// <summary>Reads the newest plan.</summary>
    protected abstract ValueTask<AcceptorPlan> ReadPlanAsync(CancellationToken cancellationToken);

    /// <summary>Durably writes a plan, if the stored one has the revision before it. After an exception it may have been written.</summary>
    protected abstract ValueTask<bool> TryWritePlanAsync(AcceptorPlan plan, CancellationToken cancellationToken);

    /// <summary>Reads a place that a person typed, and returns it as a plan has it.</summary>
    /// <exception cref="AcceptorChangeException">The text is not a place.</exception>
    protected abstract string ReadPlace(string typed);

    /// <summary>The place of a new acceptor that is to be where another one is.</summary>
    protected virtual string PlaceBeside(AcceptorPlace place)
    {
        return place.At;
    }

    /// <summary>
    /// Makes the incoming acceptors of a requested plan that is not written yet. A number that a written plan has used is refused.
    /// </summary>
    /// <exception cref="AcceptorChangeException">One cannot be made.</exception>
    protected abstract Task CreateAsync(AcceptorPlan requested, CancellationToken cancellationToken);

    // Refuses a change that cannot be carried out now. It would otherwise take effect unattended, whenever the silent acceptors return.
    private async Task RequireMajoritiesAsync(AcceptorPlan requested, CancellationToken cancellationToken)
    {
        // Those that go are often lost, so they are asked only if a majority needs them.
        AcceptorPlace[] staying = [.. requested.Acceptors.Intersect(requested.Next)];
        var silent = await FindSilentAsync(staying);
        if (staying.Length - silent.Length < Quorum.Majority(requested.Acceptors.Count))
        {
            var leaving = await FindSilentAsync([.. requested.Acceptors.Except(staying)]);
            silent = [.. silent.Concat(leaving).OrderBy(one => one.Place.Number)];
        }

        Require(requested.Acceptors, "has", "Bring them back, or restore a backup.");

        // The new acceptors count as answering: if one does not answer, its creation fails anyway.
        Require(requested.Next, "would have", "Bring them back, or name them among those that go.");

        async Task<(AcceptorPlace Place, string? Why)[]> FindSilentAsync(AcceptorPlace[] places)
        {
            var problems = await new QuorumCheck(this, places, AnswerTimeout, Time).FindProblemsAsync(cancellationToken);
            return [.. places.Zip(problems, (place, why) => (Place: place, Why: LossProblem(place.Number) ?? why))
                .Where(one => one.Why is not null)];
        }

        void Require(IReadOnlyList<AcceptorPlace> set, string has, string advice)
        {
            var missing = silent.Where(one => set.Contains(one.Place)).ToArray();
            if (set.Count - missing.Length < Quorum.Majority(set.Count))
            {
                throw new AcceptorChangeException(
                    $"The store {has} the acceptors {AcceptorPlan.NumbersOf(set)}, and no majority of them answers. "
                    + $"Silent: {AcceptorPlan.NumbersOf(missing.Select(one => one.Place))}. {advice} "
                    + string.Join(' ', missing.Select(one => one.Why)));
            }
        }
    }

    private protected async Task<AcceptorPlan> ReplaceAsync(AcceptorPlan next, CancellationToken cancellationToken) =>
        await TryReplaceAsync(next, cancellationToken) ? next : throw Overtaken();

    /// <summary>The exception for a change that is refused because another change was written first.</summary>
    protected static AcceptorChangeException Overtaken() => new(
        "The acceptors were changed in the meantime. Check them with 'synod acceptors', and try again.");

    private sealed class FixedVotes(IReadOnlyList<ISlotStore?> votes) : StoreAcceptors("0", AcceptorPlan.First(votes.Count))
    {
        public override (string Store, string Place)? CommandArguments => null;

        public override bool KeepsAlarms { get; } = votes.All(one => one is null || one.Alarms is not null);

        public override ISlotStore? VotesOf(int number) => votes[number - 1];

        public override string Describe(AcceptorPlace place) => place.At;

        protected override ValueTask<AcceptorPlan> ReadPlanAsync(CancellationToken cancellationToken) => new(Plan);

        protected override ValueTask<bool> TryWritePlanAsync(AcceptorPlan plan, CancellationToken cancellationToken) => new(false);

        protected override string ReadPlace(string typed) => typed;

        protected override Task CreateAsync(AcceptorPlan requested, CancellationToken cancellationToken) =>
            throw new AcceptorChangeException("The acceptors of this store cannot be changed.");
    }
}
