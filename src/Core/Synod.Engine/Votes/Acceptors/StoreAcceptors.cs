using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// Gives access to a store's acceptors, and lets an operator add, replace or remove them. It caches the store's <see cref="AcceptorPlan"/>,
/// the record of the current acceptors and of any change in progress. This class only requests a change, and <c>AcceptorChange</c>
/// carries it out. Each kind of store has a subclass. It is thread-safe.
/// </summary>
/// <param name="store">The store's id: 32 hex digits.</param>
/// <param name="plan">The store's record of its acceptors, as read when the store was opened.</param>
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

    bool IStoreAcceptors.KeepsNotes => KeepsNotes;

    /// <inheritdoc cref="IStoreAcceptors.KeepsNotes"/>
    internal virtual bool KeepsNotes => KeepsAlarms;

    /// <summary>How often a running service reloads the <see cref="Plan"/>, to notice a change of the acceptors.</summary>
    public virtual TimeSpan PollInterval { get; } = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// A longer <see cref="PollInterval"/> for use while the acceptors are not being changed. It is for stores where reading the record of
    /// the acceptors costs network messages. Null to always use the normal interval.
    /// </summary>
    public TimeSpan? QuietPollInterval { get; set; }

    /// <summary>
    /// The time until the store's record of its acceptors is next reloaded: <see cref="QuietPollInterval"/> if that is set and no change is
    /// in progress, and otherwise <see cref="PollInterval"/>.
    /// </summary>
    internal TimeSpan NextPollInterval => Plan.Stage == ChangeStage.None ? QuietPollInterval ?? PollInterval : PollInterval;

    /// <summary>
    /// Text for the CLI commands that messages suggest: the option that selects this store, such as <c>--data ./data</c>, and a placeholder
    /// for a new acceptor's location, such as <c>DIR</c>.
    /// </summary>
    /// <value>Null if the acceptors of this store cannot be changed from the CLI.</value>
    public abstract (string Store, string Place)? CommandArguments { get; }

    /// <summary>
    /// The chains of the store's replicated values, such as the membership table and the API keys. A change of the acceptors must copy them
    /// in addition to the shards' chains.
    /// </summary>
    public virtual IReadOnlyList<IMovingChain> Texts => [];

    /// <summary>
    /// Warnings for operators: about acceptors that are known to be lost, a stalled change of the acceptors, and retired acceptors that
    /// cannot be reached.
    /// </summary>
    public IEnumerable<string> Warnings =>
        Plan.All.Select(place => LossProblem(place.Number)).Append(ChangeWarning).OfType<string>().Concat(Unreached);

    /// <summary>The memory quota for blocks that are queued for a slow acceptor. All shards share it.</summary>
    internal ByteQuota QueuedVotes { get; } = new(HeapPlan.OfProcess.QueuedVotes);

    /// <summary>Why the change of the acceptors that this process carries out is stalled; null if it is not.</summary>
    internal string? ChangeWarning { get; set; }

    /// <summary>
    /// How far this process has read the key log, the chain of API key changes: the last slot read, or 0 for none. Repair checks the key
    /// log's votes up to this slot.
    /// </summary>
    internal ulong KeyLogEnd { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The timeout for probing an acceptor before a change, and for requests to a retired acceptor.</summary>
    protected static TimeSpan AnswerTimeout { get; } = Timeouts.Acceptor;

    /// <summary>The clock for <see cref="AnswerTimeout"/>.</summary>
    [SuppressMessage("ApiDesign", "RS0030", Justification = "The stores that are simulated override it.")]
    protected virtual TimeProvider Time => TimeProvider.System;

    /// <summary>Creates a fixed set of acceptors, numbered from 1, that cannot be changed.</summary>
    /// <param name="votes">Each acceptor's vote store; null for an acceptor that is lost.</param>
    public static StoreAcceptors Fixed(IReadOnlyList<ISlotStore?> votes) => new FixedVotes(votes);

    /// <summary>Returns an acceptor's vote store; null if the acceptor is lost, or is not in the <see cref="Plan"/>.</summary>
    public abstract ISlotStore? VotesOf(int number);

    /// <inheritdoc/>
    public virtual IAlarmStore? AlarmsOf(int number) => VotesOf(number)?.Alarms;

    INoteStore? IStoreAcceptors.NotesOf(int number) => KeepsAlarms ? AlarmsOf(number) : VotesOf(number)?.Notes;

    /// <summary>
    /// Returns a message for operators on why an acceptor is known to be lost; null if it is not known to be. It makes no network call.
    /// </summary>
    public virtual string? LossProblem(int number) => null;

    /// <summary>
    /// Describes an acceptor's location for an operator. Acceptors with the same description share a failure domain: they would be lost
    /// together.
    /// </summary>
    public abstract string Describe(AcceptorPlace place);

    /// <inheritdoc/>
    public virtual IAcceptor? Open(int number, ShardKey shard) =>
        VotesOf(number) is { } votes ? new StoredAcceptor(shard, votes) { Queue = QueuedVotes } : null;

    /// <inheritdoc/>
    public async ValueTask RefreshAsync(CancellationToken cancellationToken) => await AdoptAsync(await ReadPlanAsync(cancellationToken));

    /// <summary>
    /// Requests a change of the acceptors: creates the new, empty acceptors, and writes the request into the plan, the store's record of
    /// its acceptors. A running service then carries out the change.
    /// </summary>
    /// <param name="removed">The numbers of the acceptors to remove.</param>
    /// <param name="added">
    /// The location of each new acceptor, as the operator typed it. A null item means the location of the acceptor at the same index in
    /// <paramref name="removed"/>.
    /// </param>
    /// <param name="cancellationToken">Cancels the call. The request may be stored all the same.</param>
    /// <returns>The store's record of its acceptors, with the requested change.</returns>
    /// <exception cref="AcceptorChangeException">The change is refused.</exception>
    /// <exception cref="StoreException">The store's record of its acceptors cannot be read or written.</exception>
    /// <exception cref="NoQuorumException">That record is stored on the acceptors themselves, and too few of them answer.</exception>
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

    /// <summary>Cancels the change of the acceptors that is under way.</summary>
    /// <returns>The new acceptors that had been created for the change.</returns>
    /// <inheritdoc cref="RequestChangeAsync" path="/exception"/>
    public async Task<IReadOnlyList<AcceptorPlace>> CancelAsync(CancellationToken cancellationToken)
    {
        await RefreshAsync(cancellationToken);
        var before = Plan;
        await ReplaceAsync(before.Cancel(), cancellationToken);
        return before.Incoming;
    }

    /// <summary>
    /// Replaces the store's record of its acceptors with <paramref name="next"/>, by compare-and-swap. Returns false unless the stored
    /// record has the immediately preceding revision.
    /// </summary>
    internal async ValueTask<bool> TryReplaceAsync(AcceptorPlan next, CancellationToken cancellationToken)
    {
        if (!await TryWritePlanAsync(next, cancellationToken))
        {
            return false;
        }

        await AdoptAsync(next);
        return true;
    }

    /// <summary>
    /// Caches a plan (the store's record of its acceptors) that may have been only proposed, and not decided. A different plan with the
    /// same revision can therefore replace it later.
    /// </summary>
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

    /// <summary>
    /// Caches a plan (the store's record of its acceptors) that is known to be committed, unless the cached plan is at least as new.
    /// </summary>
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

    /// <summary>Reads the newest version of the store's record of its acceptors.</summary>
    protected abstract ValueTask<AcceptorPlan> ReadPlanAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Durably replaces the store's record of its acceptors with <paramref name="plan"/>, by compare-and-swap. Returns false unless the
    /// stored record has the immediately preceding revision. After an exception, the outcome is unknown.
    /// </summary>
    protected abstract ValueTask<bool> TryWritePlanAsync(AcceptorPlan plan, CancellationToken cancellationToken);

    /// <summary>Parses an acceptor's location as an operator typed it, and returns it in the form in which it is stored.</summary>
    /// <exception cref="AcceptorChangeException">The text is not a valid location.</exception>
    protected abstract string ReadPlace(string typed);

    /// <summary>Returns the location for a new acceptor that replaces <paramref name="place"/> when the operator has given none.</summary>
    protected virtual string PlaceBeside(AcceptorPlace place)
    {
        return place.At;
    }

    /// <summary>
    /// Creates the new, empty acceptors of a requested change, before the request is stored. It refuses an acceptor number that an earlier
    /// stored request has used.
    /// </summary>
    /// <exception cref="AcceptorChangeException">An acceptor cannot be created.</exception>
    protected abstract Task CreateAsync(AcceptorPlan requested, CancellationToken cancellationToken);

    // Refuses a change of the acceptors if too few of them answer to carry it out now. The change would otherwise take effect unattended,
    // whenever the silent acceptors return.
    private async Task RequireMajoritiesAsync(AcceptorPlan requested, CancellationToken cancellationToken)
    {
        // The acceptors to be removed are often dead, so they are probed only if there is no majority without them.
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
