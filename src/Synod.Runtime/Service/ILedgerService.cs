namespace Synod.Runtime;

/// <summary>
/// Everything that a gateway asks of the ledgers. Two runtimes answer it: the embedded one in this process, and the
/// cluster's grains.
/// </summary>
/// <remarks>
/// Refusals by the ledger's rules are values. Exceptions are for failures that are not the client's fault:
/// <see cref="LedgerNotFoundException"/>, <see cref="UnavailableException"/> (nothing happened; ask again later) and
/// <see cref="OutcomeUnknownException"/> (it may have happened; repeat with the same id to learn). A cancelled token stops the wait, but
/// not the submitted commands.
/// </remarks>
public partial interface ILedgerService
{
    /// <summary>
    /// Null while this service answers and at least one ledger, if any exists, accepts writes. Otherwise the reason: not ready yet, fenced,
    /// draining, or a wrong clock.
    /// </summary>
    UnavailableException? Unavailable { get; }

    /// <summary>
    /// The largest offset of a local shard's time from this machine's clock; less than 0 if that shard is behind.
    /// </summary>
    TimeSpan AheadOfClock => TimeSpan.Zero;

    /// <summary>
    /// <see cref="Unavailable"/>, after probing the acceptors. An idle service would not otherwise notice that they are gone, or that
    /// another process has taken over.
    /// </summary>
    ValueTask<UnavailableException?> CheckAsync(CancellationToken cancellationToken) => new(Unavailable);

    /// <summary>
    /// As <see cref="CheckAsync"/>. A silo also reports a demoted silo, a silent acceptor, missing votes and a shard's standby that
    /// is behind: no silo should be stopped then.
    /// </summary>
    ValueTask<UnavailableException?> CheckWholeAsync(CancellationToken cancellationToken) => CheckAsync(cancellationToken);

    /// <summary>Why this node has no acceptor with the votes that it missed before its start; null also if it is not a node.</summary>
    UnavailableException? WhyNotVoting => null;

    /// <summary>As <see cref="CheckAsync"/> and <see cref="WhyNotVoting"/>. A new silo also waits for the shards' standbys.</summary>
    async ValueTask<UnavailableException?> CheckVotingAsync(CancellationToken cancellationToken) =>
        await CheckAsync(cancellationToken) ?? WhyNotVoting;

    /// <summary>The status of the service, for operators. It is available in every state.</summary>
    ValueTask<ServiceStatus> StatusAsync(CancellationToken cancellationToken) =>
        new(new ServiceStatus([new ProcessStatus(ProcessStatus.Server, Unavailable) { Warnings = Warnings }]));

    /// <summary>Warnings about this process's storage, for operators, in whole sentences.</summary>
    IReadOnlyList<string> Warnings => [];

    /// <summary>This process's work in the background that fails now. <see cref="Warnings"/> has these texts too.</summary>
    IReadOnlyList<Trouble> Troubles => [];

    /// <summary>The webhooks of its ledgers; null for a service that has none, or does not answer yet.</summary>
    Webhooks? Webhooks => null;

    /// <summary>Deletes its ledgers.</summary>
    LedgerDeletions Deletions => throw new NotSupportedException("This service does not support deleting ledgers.");

    /// <summary>What this process tells every caller about itself; null until it has read the list of ledgers.</summary>
    ServiceRole? Role => null;

    /// <summary>The last answers of the read replicas that the ledgers have noted.</summary>
    IReadOnlyList<FollowerAnswer> Followers => [];

    /// <summary>For a read replica, false while it has no source to copy some ledger from; null for a service.</summary>
    bool? IsFollowing => null;

    /// <summary>
    /// Checks a <see cref="PostPending"/> or <see cref="CapturePending"/> that came with an idempotency key which is not its id. Returns
    /// the refusal of a strict service, or null if the command may be submitted.
    /// </summary>
    ValueTask<Refusal?> CheckIgnoredKeyAsync(LedgerName ledger, Command posting, CancellationToken cancellationToken) => default;

    /// <summary>The timeline in which this process reads a ledger now.</summary>
    Proofs.Timeline TimelineOf(LedgerName ledger) => Proofs.Timeline.First;

    /// <summary>False if the ledger is known to have one shard. Writes to other ledgers need more memory.</summary>
    bool MaySpanShards(LedgerName ledger) => true;

    /// <summary>The opaque name of this silo, for clients; null if the process is not a silo.</summary>
    string? SiloAlias => null;

    /// <summary>The <see cref="SiloAlias"/> of the leader of a ledger's first shard; null unless the ledger is in use here.</summary>
    string? FindLeaderAlias(LedgerName ledger) => null;

    /// <summary>
    /// Raises the store's format permanently, if every running process reads the new one. A feature calls this before its first use. The
    /// processes are checked even if the store has the format, since an earlier call may have failed after raising it.
    /// </summary>
    /// <exception cref="UpgradeIncompleteException">Some processes are not known to read the format, or do not allow it.</exception>
    ValueTask RequireFormatAsync(int format, CancellationToken cancellationToken) => default;

    /// <summary>The same, with the cause that the log gives for the raise.</summary>
    ValueTask RequireFormatAsync(int format, string cause, CancellationToken cancellationToken) =>
        RequireFormatAsync(format, cancellationToken);

    /// <summary>Raises the format to this version's, as an operator does. A read replica raises that of its own directory.</summary>
    /// <exception cref="UpgradeIncompleteException">Some processes are not known to read the format, or do not allow it.</exception>
    ValueTask RaiseFormatAsync(CancellationToken cancellationToken) =>
        RequireFormatAsync(FormatGate.OnRequest.Format, FormatGate.OnRequest.Name, cancellationToken);

    /// <summary>Creates a ledger. Repeating the call is harmless.</summary>
    ValueTask<LedgerCreation> CreateLedgerAsync(CreateLedger ledger, CancellationToken cancellationToken);

    /// <summary>Joins a consortium, and creates its ledger here (docs/operate/consortium.md). Repeating the call is harmless.</summary>
    /// <param name="membership">The list, and the name of this service's member.</param>
    /// <exception cref="FormatException">The list names no ledger, or the key history does not fit it.</exception>
    /// <exception cref="RefusedException">This service cannot be that member.</exception>
    ValueTask<LedgerCreation> JoinAsync(Membership membership, CancellationToken cancellationToken) =>
        throw LedgerService.NoMember;

    /// <summary>Joins a consortium under its first list, as the member of that name.</summary>
    ValueTask<LedgerCreation> JoinAsync(Proofs.MemberList list, string member, CancellationToken cancellationToken) =>
        JoinAsync(new Membership(member, list), cancellationToken);

    /// <summary>All ledgers that are not deleted, by name.</summary>
    ValueTask<IReadOnlyList<LedgerInfo>> ListLedgersAsync(CancellationToken cancellationToken);

    /// <summary>Some ledgers, by name. That needs none of their shards.</summary>
    async ValueTask<IReadOnlyList<LedgerInfo>> FindLedgersAsync(ListLedgers query, CancellationToken cancellationToken) =>
        query.SelectFrom(await (query.States is null ? ListLedgersAsync(cancellationToken) : Deletions.ListAsync(cancellationToken)));

    /// <summary>A ledger with the heads of its shards; null if there is none of that name.</summary>
    ValueTask<LedgerView?> FindLedgerAsync(LedgerName name, CancellationToken cancellationToken);

    /// <summary>A ledger's calendar, as in <see cref="LedgerCalendars.Of"/>. That needs none of the ledger's shards.</summary>
    async ValueTask<LedgerCalendar> ReadCalendarAsync(LedgerName name, CancellationToken cancellationToken) =>
        LedgerCalendars.Of(name, await ListLedgersAsync(cancellationToken));

    /// <summary>The newest blocks of all shards, as their leaders have them in memory, or as they were when they fell asleep.</summary>
    ValueTask<ShardHeads> ReadHeadsAsync(CancellationToken cancellationToken) =>
        throw new NotSupportedException("This service does not support listing heads.");

    /// <summary>The same without reading the store. It may lack shards that sleep: see <see cref="ShardHeads.Covers"/>.</summary>
    ValueTask<ShardHeads> ReadRecentHeadsAsync(CancellationToken cancellationToken) => ReadHeadsAsync(cancellationToken);

    /// <summary>Adds the sleeping shards that have changed since a time, so that the heads cover it.</summary>
    /// <param name="recent">An earlier result of <see cref="ReadRecentHeadsAsync"/>.</param>
    /// <param name="since">A time of the service's clock.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    ValueTask<ShardHeads> AddChangedHeadsAsync(ShardHeads recent, Timestamp since, CancellationToken cancellationToken) =>
        ReadHeadsAsync(cancellationToken);

    /// <summary>The same for a reader that polls, and uses only <see cref="ShardHeads.Since"/>. It reads far fewer rows.</summary>
    ValueTask<ShardHeads> AddNewHeadsAsync(ShardHeads recent, Timestamp since, CancellationToken cancellationToken) =>
        AddChangedHeadsAsync(recent, since, cancellationToken);

    /// <summary>Adds the head of one ledger, if it sleeps, to an earlier result of <see cref="ReadRecentHeadsAsync"/>.</summary>
    ValueTask<ShardHeads> AddStoredHeadAsync(ShardHeads recent, LedgerName ledger, CancellationToken cancellationToken) =>
        ReadHeadsAsync(cancellationToken);

    /// <summary>As <see cref="ReadHeadsAsync"/>, but complete only for so many ledgers after a name, or from the first on.</summary>
    ValueTask<ShardHeads> ReadHeadPageAsync(LedgerName? after, int ledgers, CancellationToken cancellationToken) =>
        ReadHeadsAsync(cancellationToken);

    /// <summary>The stored votes of a slot; null if it has none. This needs no majority, and wakes no ledger.</summary>
    ValueTask<BlockVotes?> ReadVotesAsync(ShardKey shard, ulong height, CancellationToken cancellationToken) =>
        throw new NotSupportedException("This service does not support reading votes.");

    /// <summary>Notes a read replica that asks for a ledger's blocks; false if it cannot be noted now.</summary>
    /// <param name="note">The read replica.</param>
    /// <param name="readsAll">True if the caller may read all ledgers. Where they sleep, one note then stands for all.</param>
    ValueTask<bool> NoteFollowerAsync(LedgerName ledger, NoteFollower note, bool readsAll, CancellationToken cancellationToken) =>
        AskAsync(ledger, note, cancellationToken);

    /// <summary>The read replicas of a ledger, including those that are noted for all ledgers.</summary>
    ValueTask<IReadOnlyList<KnownFollower>> ListFollowersAsync(
        LedgerName ledger, ListFollowers list, CancellationToken cancellationToken) => AskAsync(ledger, list, cancellationToken);

    /// <summary>Advances the time of all ledgers to their nodes' clocks, however far ahead these are.</summary>
    /// <returns>The largest advance of any shard's time.</returns>
    ValueTask<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Permanently closes a ledger's books for the time before a date: later postings cannot be effective before it. Repeating the call is
    /// harmless, and completes a closing that a failure interrupted.
    /// </summary>
    /// <param name="before">The date, not in the future.</param>
    ValueTask<CommandResult> CloseBooksAsync(LedgerName ledger, Timestamp before, CancellationToken cancellationToken);

    /// <summary>
    /// Executes independent commands, each with its own result, in an order of the shard's choosing that keeps the
    /// caller's order among commands of one shard.
    /// </summary>
    ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, CancellationToken cancellationToken);

    /// <summary>
    /// Executes commands that open, submit, post, void or reverse (docs/reference/api/batches.md). If the batch is refused as a
    /// whole, every result is that refusal, with its <see cref="Refusal.Item"/>.
    /// </summary>
    /// <param name="commands">The items. Without a switch they are independent.</param>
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
    /// Asks a ledger a question. The available questions are the records that implement <see cref="ILedgerQuestion{T}"/>.
    /// </summary>
    ValueTask<T> AskAsync<T>(LedgerName ledger, ILedgerQuestion<T> question, CancellationToken cancellationToken) =>
        throw new NotSupportedException("This service does not support queries.");
}

/// <summary>Shorthands for frequent calls.</summary>
public static class LedgerServiceExtensions
{
    /// <summary>Creates a ledger whose days are those of UTC. Repeating the call is harmless.</summary>
    public static ValueTask<LedgerCreation> CreateLedgerAsync(
        this ILedgerService service, LedgerName name, int shards, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(service);
        return service.CreateLedgerAsync(new CreateLedger(name, shards), cancellationToken);
    }
}
