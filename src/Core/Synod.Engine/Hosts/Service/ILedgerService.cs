using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>
/// All operations that a gateway can call on the ledgers. It is implemented by the embedded runtime, which runs the ledgers in this
/// process, and by the grains of a cluster.
/// </summary>
/// <remarks>
/// A refusal by the ledger's rules is returned as a value. Exceptions are for failures that are not the client's fault:
/// <see cref="LedgerNotFoundException"/>, <see cref="UnavailableException"/> (nothing happened; try again later) and
/// <see cref="OutcomeUnknownException"/> (the command may have taken effect; repeat it with the same id to find out). A cancelled token
/// stops the wait, but not the submitted commands.
/// </remarks>
public interface ILedgerService
{
    /// <summary>
    /// Null while this service answers and at least one ledger, if any exists, accepts writes. Otherwise the reason: not ready yet,
    /// replaced by another process (fenced), shutting down, or a wrong clock.
    /// </summary>
    UnavailableException? Unavailable { get; }

    /// <summary>
    /// The largest difference between the ledger time of a shard in this process and this machine's clock. It is negative if that shard's
    /// time is behind the clock.
    /// </summary>
    TimeSpan AheadOfClock => TimeSpan.Zero;

    /// <summary>
    /// Probes the acceptors, and then returns <see cref="Unavailable"/>. Without the probe, an idle service would not notice that the
    /// acceptors are gone, or that another process has taken over.
    /// </summary>
    ValueTask<UnavailableException?> CheckAsync(CancellationToken cancellationToken) => new(Unavailable);

    /// <summary>
    /// Like <see cref="CheckAsync"/>, but a silo also reports reduced redundancy: a demoted silo (one that may lead no shard), a silent
    /// acceptor, missing votes, or a standby that lags behind its shard. No silo should be stopped while it reports one of these.
    /// </summary>
    ValueTask<UnavailableException?> CheckWholeAsync(CancellationToken cancellationToken) => CheckAsync(cancellationToken);

    /// <summary>
    /// Why this node (a silo with an acceptor on its own disk) is not fully voting yet: it has no acceptor, or has not fetched the votes
    /// that it missed while it was down. Null if it is voting, or if this process is not a node.
    /// </summary>
    UnavailableException? WhyNotVoting => null;

    /// <summary>
    /// Returns the result of <see cref="CheckAsync"/>, or else <see cref="WhyNotVoting"/>. A newly started silo also fails this check until
    /// the shards' standbys have caught up.
    /// </summary>
    async ValueTask<UnavailableException?> CheckVotingAsync(CancellationToken cancellationToken) =>
        await CheckAsync(cancellationToken) ?? WhyNotVoting;

    /// <summary>The status of the service, for operators. It is available in every state.</summary>
    ValueTask<ServiceStatus> StatusAsync(CancellationToken cancellationToken) =>
        new(new ServiceStatus([new ProcessStatus(ProcessStatus.Server, Unavailable) { Warnings = Warnings }]));

    /// <summary>Warnings about this process's storage, for operators, in whole sentences.</summary>
    IReadOnlyList<string> Warnings => [];

    /// <summary>
    /// The health warnings of this process's background tasks that are failing now. <see cref="Warnings"/> includes their texts.
    /// </summary>
    IReadOnlyList<Trouble> Troubles => [];

    /// <summary>The webhooks of the service's ledgers; null if the service has no webhooks, or is not ready yet.</summary>
    Webhooks? Webhooks => null;

    /// <summary>The operations for deleting the service's ledgers.</summary>
    LedgerDeletions Deletions => throw new NotSupportedException("This service does not support deleting ledgers.");

    /// <summary>
    /// Whether this process is a service or a read replica, with its origin and signing key. Any caller may see it. Null until the process
    /// has read the list of ledgers.
    /// </summary>
    ServiceRole? Role => null;

    /// <summary>The latest responses of the registered read replicas, which <see cref="Fencing"/> polls.</summary>
    IReadOnlyList<ReplicaReport> Followers => [];

    /// <summary>
    /// For a read replica, true if it has a source for every ledger that it copies. Null if this process is not a read replica.
    /// </summary>
    bool? IsFollowing => null;

    /// <summary>The timeline in which this process reads a ledger now. Each recovery with data loss begins a new timeline.</summary>
    Proofs.Timeline TimelineOf(LedgerName ledger) => Proofs.Timeline.First;

    /// <summary>False if the ledger is known to have one shard. Writes to other ledgers need more memory.</summary>
    bool MaySpanShards(LedgerName ledger) => true;

    /// <summary>The opaque name of this silo, for clients; null if the process is not a silo.</summary>
    string? SiloAlias => null;

    /// <summary>
    /// The opaque name (<see cref="SiloAlias"/>) of the silo that leads a ledger's first shard; null unless this process is using the
    /// ledger.
    /// </summary>
    string? FindLeaderAlias(LedgerName ledger) => null;

    /// <summary>
    /// Raises the store format permanently to <paramref name="format"/>, provided that every running process can read that format. A
    /// repeat checks the processes even if the store already has the format, because an earlier call may have failed after raising it.
    /// </summary>
    /// <exception cref="UpgradeIncompleteException">Some processes are not known to read the format, or do not allow it.</exception>
    ValueTask RequireFormatAsync(int format, string cause, CancellationToken cancellationToken) => default;

    /// <summary>
    /// Raises the store format to the newest one that this version supports, at an operator's request. A read replica raises the format of
    /// its own data directory.
    /// </summary>
    /// <exception cref="UpgradeIncompleteException">Some processes are not known to read the format, or do not allow it.</exception>
    ValueTask RaiseFormatAsync(CancellationToken cancellationToken) =>
        RequireFormatAsync(FormatGate.OnRequest.Format, FormatGate.OnRequest.Name, cancellationToken);

    /// <summary>Creates a ledger. Repeating the call is harmless.</summary>
    ValueTask<LedgerCreation> CreateLedgerAsync(CreateLedger ledger, CancellationToken cancellationToken);

    /// <summary>Joins a consortium, and creates its ledger here (docs/operate/consortium.md). Repeating the call is harmless.</summary>
    /// <param name="membership">The consortium's member list, and the name of the member that this service is.</param>
    /// <exception cref="FormatException">The member list names no ledger, or the key history does not match the list.</exception>
    /// <exception cref="RefusedException">This service cannot be that member.</exception>
    ValueTask<LedgerCreation> JoinAsync(Membership membership, CancellationToken cancellationToken) =>
        throw LedgerService.NoMember;

    /// <summary>Joins a consortium as the member named <paramref name="member"/>, given the consortium's first member list.</summary>
    ValueTask<LedgerCreation> JoinAsync(Proofs.MemberList list, string member, CancellationToken cancellationToken) =>
        JoinAsync(new Membership(member, list), cancellationToken);

    /// <summary>Returns all ledgers that are not deleted, sorted by name.</summary>
    ValueTask<IReadOnlyList<LedgerInfo>> ListLedgersAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Returns the ledgers that match a query, sorted by name. It reads only the list of ledgers, and none of their shards.
    /// </summary>
    async ValueTask<IReadOnlyList<LedgerInfo>> FindLedgersAsync(ListLedgers query, CancellationToken cancellationToken) =>
        query.SelectFrom(await (query.States is null ? ListLedgersAsync(cancellationToken) : Deletions.ListAsync(cancellationToken)));

    /// <summary>Returns a ledger with the newest block of each of its shards; null if no ledger has that name.</summary>
    ValueTask<LedgerView?> FindLedgerAsync(LedgerName name, CancellationToken cancellationToken);

    /// <summary>Returns a ledger's calendar (see <see cref="LedgerCalendars.Of"/>), without calling any of the ledger's shards.</summary>
    async ValueTask<LedgerCalendar> ReadCalendarAsync(LedgerName name, CancellationToken cancellationToken) =>
        LedgerCalendars.Of(name, await ListLedgersAsync(cancellationToken));

    /// <summary>Returns a ledger's stamp, without calling any of its shards; the default value if no ledger has that name.</summary>
    ValueTask<LedgerStamp> ReadStampAsync(LedgerName name, CancellationToken cancellationToken) => default;

    /// <summary>
    /// Returns the head (the newest block's height and hash) of every shard. An awake shard's head comes from its leader's memory, and a
    /// sleeping shard's head from the row that was stored when it fell asleep.
    /// </summary>
    ValueTask<ShardHeads> ReadHeadsAsync(CancellationToken cancellationToken) =>
        throw new NotSupportedException("This service does not support listing heads.");

    /// <summary>
    /// Returns the shards' newest blocks like <see cref="ReadHeadsAsync"/>, but without reading the store. So the result may lack sleeping
    /// shards: see <see cref="ShardHeads.Covers"/>.
    /// </summary>
    ValueTask<ShardHeads> ReadRecentHeadsAsync(CancellationToken cancellationToken) => ReadHeadsAsync(cancellationToken);

    /// <summary>
    /// Adds to <paramref name="recent"/> the heads (newest blocks) of the sleeping shards that have changed since a time, so that the
    /// result has every change since then.
    /// </summary>
    /// <param name="recent">An earlier result of <see cref="ReadRecentHeadsAsync"/>.</param>
    /// <param name="since">A time of the service's clock.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    ValueTask<ShardHeads> AddChangedHeadsAsync(ShardHeads recent, Timestamp since, CancellationToken cancellationToken) =>
        ReadHeadsAsync(cancellationToken);

    /// <summary>
    /// Adds the newest blocks of changed sleeping shards like <see cref="AddChangedHeadsAsync"/>, but reads far fewer rows. It is for a
    /// caller that polls frequently, and uses the result only through <see cref="ShardHeads.Since"/>.
    /// </summary>
    ValueTask<ShardHeads> AddNewHeadsAsync(ShardHeads recent, Timestamp since, CancellationToken cancellationToken) =>
        AddChangedHeadsAsync(recent, since, cancellationToken);

    /// <summary>
    /// Adds the head (newest block) of one ledger, if it sleeps, to an earlier result of <see cref="ReadRecentHeadsAsync"/>.
    /// </summary>
    ValueTask<ShardHeads> AddStoredHeadAsync(ShardHeads recent, LedgerName ledger, CancellationToken cancellationToken) =>
        ReadHeadsAsync(cancellationToken);

    /// <summary>
    /// Returns the shards' newest blocks like <see cref="ReadHeadsAsync"/>, but the result is only sure to contain one page of ledgers: the
    /// first <paramref name="ledgers"/> whose names follow <paramref name="after"/>. If that is null, the page starts with the first
    /// ledger.
    /// </summary>
    ValueTask<ShardHeads> ReadHeadPageAsync(LedgerName? after, int ledgers, CancellationToken cancellationToken) =>
        ReadHeadsAsync(cancellationToken);

    /// <summary>The stored votes of a slot; null if it has none. This needs no majority, and wakes no ledger.</summary>
    ValueTask<BlockVotes?> ReadVotesAsync(ShardKey shard, ulong height, CancellationToken cancellationToken) =>
        throw new NotSupportedException("This service does not support reading votes.");

    /// <summary>Registers a read replica that requests a ledger's blocks. Returns false if the replica cannot be registered now.</summary>
    /// <param name="note">The read replica.</param>
    /// <param name="readsAll">
    /// True if the caller may read all ledgers. If idle ledgers sleep, the replica is then registered once for all ledgers.
    /// </param>
    ValueTask<bool> NoteFollowerAsync(LedgerName ledger, NoteFollower note, bool readsAll, CancellationToken cancellationToken) =>
        AskAsync(ledger, note, cancellationToken);

    /// <summary>Returns the read replicas that are registered for a ledger, including those that are registered for all ledgers.</summary>
    ValueTask<IReadOnlyList<KnownFollower>> ListFollowersAsync(
        LedgerName ledger, ListReplicas list, CancellationToken cancellationToken) => AskAsync(ledger, list, cancellationToken);

    /// <summary>
    /// Accepts a jump of the clock: advances the ledger time of every shard to its host's clock, however far ahead that clock is.
    /// </summary>
    /// <returns>The largest advance of any shard's time.</returns>
    ValueTask<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Permanently closes a ledger's books for the time before a date: later postings cannot be effective before it. Repeating the call is
    /// harmless, and completes a closing that a failure interrupted.
    /// </summary>
    /// <param name="before">The date, not in the future.</param>
    ValueTask<CommandResult> CloseBooksAsync(LedgerName ledger, Timestamp before, CancellationToken cancellationToken);

    /// <summary>
    /// Executes independent commands, and returns a result for each. Commands for the same shard run in the caller's order. There is no
    /// order between commands for different shards.
    /// </summary>
    ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, CancellationToken cancellationToken);

    /// <summary>
    /// Executes a batch of commands that open accounts, or submit, post, void or reverse transactions (docs/reference/api/batches.md). If
    /// the batch is refused as a whole, every result is that refusal, with its <see cref="Refusal.Item"/>.
    /// </summary>
    /// <param name="commands">
    /// The items of the batch. They are independent of each other unless <paramref name="atomic"/> or <paramref name="preview"/> is set.
    /// </param>
    /// <param name="atomic">True if all take effect, or none.</param>
    /// <param name="preview">True to change nothing: an accepted item is <see cref="CommandResult.Previewed"/>.</param>
    ValueTask<IReadOnlyList<CommandResult>> SubmitBatchAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken) =>
        atomic || preview
            ? throw new NotSupportedException("This service does not support atomic batches or previews.")
            : SubmitAsync(ledger, commands, cancellationToken);

    /// <summary>
    /// Erases the metadata of an account or a transaction permanently (docs/operate/erasure.md); null if there is none of that id.
    /// Repeating the call completes an erasure that a failure interrupted.
    /// </summary>
    ValueTask<MetadataErasure?> EraseMetadataAsync(LedgerName ledger, MetadataOwner owner, CancellationToken cancellationToken) =>
        throw new NotSupportedException("This service does not support erasure.");

    /// <summary>
    /// Runs a query on a ledger. The available queries are the records that implement <see cref="ILedgerQuestion{T}"/>.
    /// </summary>
    ValueTask<T> AskAsync<T>(LedgerName ledger, ILedgerQuestion<T> question, CancellationToken cancellationToken) =>
        throw new NotSupportedException("This service does not support queries.");
}

/// <summary>Shorthands for frequent calls.</summary>
public static class LedgerServiceExtensions
{
    /// <summary>Creates a ledger with the time zone UTC. Repeating the call is harmless.</summary>
    public static ValueTask<LedgerCreation> CreateLedgerAsync(
        this ILedgerService service, LedgerName name, int shards, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(service);
        return service.CreateLedgerAsync(new CreateLedger(name, shards), cancellationToken);
    }
}
