namespace Synod.Gateway;

/// <summary>
/// The ledgers of a host, which are not always open: the host listens before it opens them, and gives them up to a newer process. While
/// they are closed, every call is refused with the reason.
/// </summary>
/// <remarks>
/// A host binds its addresses before it touches its store. So a second start fails at the address in use, and the first process keeps
/// running.
/// </remarks>
public sealed class StartingLedgers : ILedgerService
{
    private static readonly UnavailableException Starting = new(UnavailableReason.Starting, "The server is starting.");

    private volatile ILedgerService? _opened;
    private volatile ILedgerService? _watched;
    private volatile UnavailableException _why = Starting;

    /// <inheritdoc/>
    public UnavailableException? Unavailable => _opened is { } ledgers ? ledgers.Unavailable : Closed;

    /// <inheritdoc/>
    public TimeSpan AheadOfClock => _opened?.AheadOfClock ?? TimeSpan.Zero;

    /// <inheritdoc/>
    public IReadOnlyList<string> Warnings => (_opened ?? _watched)?.Warnings ?? [];

    /// <inheritdoc/>
    public IReadOnlyList<Trouble> Troubles => (_opened ?? _watched)?.Troubles ?? [];

    /// <inheritdoc/>
    public ValueTask<UnavailableException?> CheckAsync(CancellationToken cancellationToken) =>
        _opened?.CheckAsync(cancellationToken) ?? new(Closed);

    /// <inheritdoc/>
    public ValueTask<ServiceStatus> StatusAsync(CancellationToken cancellationToken) =>
        (_opened ?? _watched)?.StatusAsync(cancellationToken) ?? new(new ServiceStatus(Closed));

    /// <inheritdoc/>
    public Webhooks? Webhooks => _opened?.Webhooks;

    /// <inheritdoc/>
    public LedgerDeletions Deletions => Ledgers.Deletions;

    /// <inheritdoc/>
    public ServiceRole? Role => (_opened ?? _watched)?.Role;

    /// <inheritdoc/>
    public IReadOnlyList<ReplicaReport> Followers => _opened?.Followers ?? [];

    /// <inheritdoc/>
    public bool? IsFollowing => _opened?.IsFollowing;

    /// <inheritdoc/>
    public Proofs.Timeline TimelineOf(LedgerName ledger) => Ledgers.TimelineOf(ledger);

    /// <inheritdoc/>
    public bool MaySpanShards(LedgerName ledger) => _opened?.MaySpanShards(ledger) ?? true;

    /// <inheritdoc/>
    public string? SiloAlias => _opened?.SiloAlias;

    /// <inheritdoc/>
    public string? FindLeaderAlias(LedgerName ledger) => _opened?.FindLeaderAlias(ledger);

    // A fresh exception for each caller: an exception object is not to be thrown twice at once.
    private UnavailableException Closed => new(_why.Reason, _why.Message, _why);

    private ILedgerService Ledgers => _opened ?? throw Closed;

    /// <summary>Reports the progress of ledgers that are being opened.</summary>
    public void Watch(ILedgerService ledgers)
    {
        var why = Starting;
        _watched = ledgers;
        _why = why;
    }

    /// <summary>Hands all further calls to the ledgers.</summary>
    public void Open(ILedgerService ledgers) => _opened = ledgers;

    /// <summary>Refuses all further calls, until ledgers are opened again.</summary>
    public void Close(UnavailableException why)
    {
        _why = why;
        _watched = null;
        _opened = null;
    }

    /// <inheritdoc/>
    public ValueTask RaiseFormatAsync(CancellationToken cancellationToken) => Ledgers.RaiseFormatAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask RequireFormatAsync(int format, string cause, CancellationToken cancellationToken) =>
        Ledgers.RequireFormatAsync(format, cause, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<LedgerCreation> CreateLedgerAsync(CreateLedger ledger, CancellationToken cancellationToken) =>
        Ledgers.CreateLedgerAsync(ledger, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<LedgerCreation> JoinAsync(Proofs.MemberList list, string member, CancellationToken cancellationToken) =>
        Ledgers.JoinAsync(list, member, cancellationToken);

    /// <inheritdoc/>
    ValueTask<LedgerCreation> ILedgerService.JoinAsync(Membership membership, CancellationToken cancellationToken) =>
        Ledgers.JoinAsync(membership, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<LedgerInfo>> ListLedgersAsync(CancellationToken cancellationToken) =>
        Ledgers.ListLedgersAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<LedgerInfo>> FindLedgersAsync(ListLedgers query, CancellationToken cancellationToken) =>
        Ledgers.FindLedgersAsync(query, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<LedgerView?> FindLedgerAsync(LedgerName name, CancellationToken cancellationToken) =>
        Ledgers.FindLedgerAsync(name, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<LedgerCalendar> ReadCalendarAsync(LedgerName name, CancellationToken cancellationToken) =>
        Ledgers.ReadCalendarAsync(name, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<LedgerStamp> ReadStampAsync(LedgerName name, CancellationToken cancellationToken) =>
        Ledgers.ReadStampAsync(name, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ShardHeads> ReadHeadsAsync(CancellationToken cancellationToken) => Ledgers.ReadHeadsAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ShardHeads> ReadRecentHeadsAsync(CancellationToken cancellationToken) =>
        Ledgers.ReadRecentHeadsAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ShardHeads> AddChangedHeadsAsync(ShardHeads recent, Timestamp since, CancellationToken cancellationToken) =>
        Ledgers.AddChangedHeadsAsync(recent, since, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ShardHeads> AddNewHeadsAsync(ShardHeads recent, Timestamp since, CancellationToken cancellationToken) =>
        Ledgers.AddNewHeadsAsync(recent, since, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ShardHeads> AddStoredHeadAsync(ShardHeads recent, LedgerName ledger, CancellationToken cancellationToken) =>
        Ledgers.AddStoredHeadAsync(recent, ledger, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ShardHeads> ReadHeadPageAsync(LedgerName? after, int ledgers, CancellationToken cancellationToken) =>
        Ledgers.ReadHeadPageAsync(after, ledgers, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<BlockVotes?> ReadVotesAsync(ShardKey shard, ulong height, CancellationToken cancellationToken) =>
        Ledgers.ReadVotesAsync(shard, height, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<bool> NoteFollowerAsync(LedgerName ledger, NoteFollower note, bool readsAll, CancellationToken cancellationToken) =>
        Ledgers.NoteFollowerAsync(ledger, note, readsAll, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<KnownFollower>> ListFollowersAsync(
        LedgerName ledger, ListReplicas list, CancellationToken cancellationToken) =>
        Ledgers.ListFollowersAsync(ledger, list, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken) => Ledgers.AcceptClockAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask<CommandResult> CloseBooksAsync(LedgerName ledger, Timestamp before, CancellationToken cancellationToken) =>
        Ledgers.CloseBooksAsync(ledger, before, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, CancellationToken cancellationToken) =>
        Ledgers.SubmitAsync(ledger, commands, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<CommandResult>> SubmitBatchAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken) =>
        Ledgers.SubmitBatchAsync(ledger, commands, atomic, preview, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<T> AskAsync<T>(LedgerName ledger, ILedgerQuestion<T> question, CancellationToken cancellationToken) =>
        Ledgers.AskAsync(ledger, question, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<MetadataErasure?> EraseMetadataAsync(LedgerName ledger, MetadataOwner owner, CancellationToken cancellationToken) =>
        Ledgers.EraseMetadataAsync(ledger, owner, cancellationToken);
}
