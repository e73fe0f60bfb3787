using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Hosts;

/// <summary>
/// The base of the implementations of <see cref="ILedgerService"/>. It finds a request's ledger, routes the request to the ledger's local
/// or remote shards, and translates failures into the service's exceptions. It looks ledgers up in the ledger directory: the list of all
/// ledgers, which is itself a ledger named <c>synod</c>.
/// </summary>
public abstract partial class LedgerService : ILedgerService
{
    /// <inheritdoc/>
    public abstract UnavailableException? Unavailable { get; }

    /// <inheritdoc/>
    public virtual TimeSpan AheadOfClock => TimeSpan.Zero;

    /// <inheritdoc/>
    public virtual IReadOnlyList<string> Warnings => [];

    /// <inheritdoc/>
    public virtual IReadOnlyList<Trouble> Troubles => [];

    /// <inheritdoc/>
    public virtual ServiceRole? Role => null;

    /// <inheritdoc/>
    public virtual IReadOnlyList<ReplicaReport> Followers => [];

    /// <inheritdoc/>
    public virtual bool? IsFollowing => null;

    /// <inheritdoc/>
    public virtual Timeline TimelineOf(LedgerName ledger) => Timeline.First;

    /// <inheritdoc/>
    public bool MaySpanShards(LedgerName ledger) => FindOpen(ledger) is not { Shards.Count: 1 };

    /// <inheritdoc/>
    public virtual string? SiloAlias => null;

    /// <inheritdoc/>
    public virtual string? FindLeaderAlias(LedgerName ledger) => null;

    /// <inheritdoc/>
    public virtual ValueTask<UnavailableException?> CheckAsync(CancellationToken cancellationToken) => new(Unavailable);

    /// <inheritdoc/>
    public virtual ValueTask<UnavailableException?> CheckWholeAsync(CancellationToken cancellationToken) => CheckAsync(cancellationToken);

    /// <inheritdoc/>
    public virtual UnavailableException? WhyNotVoting => null;

    /// <inheritdoc/>
    public virtual async ValueTask<UnavailableException?> CheckVotingAsync(CancellationToken cancellationToken) =>
        await CheckAsync(cancellationToken) ?? WhyNotVoting;

    /// <inheritdoc/>
    public virtual ValueTask<ServiceStatus> StatusAsync(CancellationToken cancellationToken) => new(new ServiceStatus(Unavailable));

    /// <inheritdoc/>
    public virtual ValueTask RequireFormatAsync(int format, string cause, CancellationToken cancellationToken)
    {
        ThrowIfUnavailable();
        return Format?.RequireAsync(new StoreFeature(format, cause), cancellationToken) ?? default;
    }

    /// <inheritdoc/>
    public Webhooks Webhooks => field ??= new Webhooks(
        (name, cancellationToken) =>
        {
            ThrowIfUnavailable();
            return FindBooksAsync(name, cancellationToken);
        },
        cancellationToken =>
        {
            ThrowIfUnavailable();
            return Directory.RunAsync(ListAllLedgers.Instance, cancellationToken);
        },
        () => LedHere,
        SendsEventsOf,
        Signer);

    internal static RefusedException NoMember => new(new Refusal(
        RefusalCode.LedgerConflict,
        "This service cannot be a member of a consortium: start a server on a data directory with --member-port."));

    /// <summary>The signer of checkpoints.</summary>
    protected abstract ICheckpointSigner Signer { get; }

    /// <summary>The shard whose chain lists the ledgers.</summary>
    protected abstract IShard Directory { get; }

    /// <summary>The shards that this process leads, in any order.</summary>
    protected virtual IEnumerable<Shard> LedHere => [];

    /// <summary>The ledger directory, presented as a ledger of one shard.</summary>
    protected abstract LedgerShards DirectoryShards { get; }

    /// <inheritdoc/>
    public ValueTask<LedgerCreation> CreateLedgerAsync(CreateLedger ledger, CancellationToken cancellationToken) =>
        AnswerAsync(async () =>
        {
            ArgumentNullException.ThrowIfNull(ledger);
            if (ledger.Name == LedgerName.Directory)
            {
                return new LedgerCreation(null, new CommandResult.Refused(new Refusal(
                    RefusalCode.LedgerConflict,
                    $"The name '{ledger.Name}' is reserved for the service's list of ledgers. Choose another name.")));
            }

            // Checked here, since a ledger's time zone can never be changed.
            if (!LedgerCalendar.TryFindName(ledger.TimeZone, out var zone))
            {
                throw new ArgumentException(
                    $"Unknown time zone '{ledger.TimeZone}'. Use an IANA name, such as Europe/Prague.", nameof(ledger));
            }

            // Event ids get a mark in every store that outlasts its process.
            var marksEventIds = Format is { HasFormat: true };

            // Cancellation only stops the wait: a ledger that was created must still be opened.
            return await CreateAndOpenAsync(ledger with { TimeZone = zone, MarksEventIds = marksEventIds }).WaitAsync(cancellationToken);
        });

    /// <inheritdoc/>
    public virtual ValueTask<LedgerCreation> JoinAsync(Membership membership, CancellationToken cancellationToken) =>
        throw NoMember;

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<LedgerInfo>> ListLedgersAsync(CancellationToken cancellationToken) =>
        FindLedgersAsync(new ListLedgers(int.MaxValue), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<LedgerInfo>> FindLedgersAsync(ListLedgers query, CancellationToken cancellationToken) =>
        AnswerAsync(async () =>
        {
            await Directory.RunAsync(ConfirmLeadership.Instance, cancellationToken);
            var found = await Directory.RunAsync(query, cancellationToken);
            if (query.States is not null || Kept is not { Count: > 0 } kept)
            {
                return found;
            }

            var ofKept = query with { States = ListLedgers.AllStates, Among = [.. kept.Intersect(query.Among ?? kept)] };
            return found.UnionBy(await Directory.RunAsync(ofKept, cancellationToken), one => one.Name)
                .OrderBy(one => one.Name.Value, StringComparer.Ordinal).Take(query.Limit).ToArray();
        });

    /// <inheritdoc/>
    public ValueTask<LedgerView?> FindLedgerAsync(LedgerName name, CancellationToken cancellationToken) =>
        AnswerAsync(async () =>
        {
            if (await TryFindAsync(name, cancellationToken) is not { } ledger)
            {
                return null;
            }

            await ledger.ConfirmAsync(cancellationToken);
            return await ledger.ViewAsync(cancellationToken);
        });

    /// <inheritdoc/>
    public ValueTask<LedgerCalendar> ReadCalendarAsync(LedgerName name, CancellationToken cancellationToken) =>
        AnswerAsync(async () => LedgerCalendars.Of(name, await ListNamedAsync(name, cancellationToken)));

    /// <inheritdoc/>
    public ValueTask<LedgerStamp> ReadStampAsync(LedgerName name, CancellationToken cancellationToken) =>
        AnswerAsync(async () => await ListNamedAsync(name, cancellationToken) is [var ledger] ? LedgerStamp.Of(ledger) : default);

    /// <inheritdoc/>
    public ValueTask<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken) => AnswerAsync(async () =>
    {
        // Measure how far every shard's time is behind the clock, before any shard accepts the clock's jump. Once one shard has accepted
        // it, all shards of that process trust the clock, and the size of the jump could no longer be measured.
        var ledgers = await ListAwakeAsync(cancellationToken);
        var read = await Task.WhenAll(ledgers.Where(one => !one.IsDeleted).Select(ReadClocksAsync)).WaitAsync(cancellationToken);
        var clocks = read.SelectMany(shards => shards).Prepend(await ReadClockAsync(Directory)).ToArray();
        var steps = await Task.WhenAll(clocks.Select(clock => clock.Shard.RunAsync(AcceptClock.Instance, cancellationToken).AsTask()));
        return clocks.Select(clock => clock.Behind).Where(behind => behind > ShardClock.Tolerance).Concat(steps).Max();

        async Task<(IShard Shard, TimeSpan Behind)[]> ReadClocksAsync(LedgerInfo ledger)
        {
            try
            {
                // OpenAsync waits if the ledger is still being created. Otherwise its shards would refuse, and fail the request for all
                // ledgers.
                return await Task.WhenAll((await OpenAsync(ledger)).Shards.Select(ReadClockAsync));
            }
            catch (UnavailableException e) when (e.Reason == UnavailableReason.Stopped)
            {
                // A ledger that needs an operator must not hold up the others.
                return [];
            }
        }

        async Task<(IShard Shard, TimeSpan Behind)> ReadClockAsync(IShard shard) =>
            (shard, -(await shard.RunAsync(ReadHead.Instance, cancellationToken)).AheadOfClock);
    });

    /// <inheritdoc/>
    public ValueTask<CommandResult> CloseBooksAsync(LedgerName ledger, Timestamp before, CancellationToken cancellationToken) =>
        AnswerAsync(async () => await (await FindBooksAsync(ledger, cancellationToken)).CloseBooksAsync(before, cancellationToken));

    /// <inheritdoc/>
    public virtual ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, CancellationToken cancellationToken) =>
        AnswerAsync(() => ledger != LedgerName.Directory && FindOpen(ledger) is { } open && !AmbiguityGuard.Concerns(commands)
            ? open.SubmitAsync(commands, cancellationToken)
            : FindAndSubmitAsync(ledger, commands, atomic: false, preview: false, cancellationToken));

    /// <inheritdoc/>
    public virtual ValueTask<IReadOnlyList<CommandResult>> SubmitBatchAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken) =>
        AnswerAsync(() => FindAndSubmitAsync(ledger, commands, atomic, preview, cancellationToken));

    /// <inheritdoc/>
    public virtual ValueTask<MetadataErasure?> EraseMetadataAsync(
        LedgerName ledger, MetadataOwner owner, CancellationToken cancellationToken) =>
        AnswerAsync(async () => await (await FindBooksAsync(ledger, cancellationToken)).EraseMetadataAsync(owner, cancellationToken));

    /// <inheritdoc/>
    public virtual ValueTask<T> AskAsync<T>(LedgerName ledger, ILedgerQuestion<T> question, CancellationToken cancellationToken) =>
        AnswerAsync(async () => await (await FindAsync(ledger, cancellationToken)).AskAsync(question, cancellationToken));

    /// <summary>Checks and raises the store format; null for a service that never raises it.</summary>
    protected virtual FormatGate? Format => null;

    /// <summary>Returns a ledger that this process has already opened. Null does not mean that the ledger does not exist.</summary>
    protected abstract LedgerShards? FindOpen(LedgerName name);

    /// <summary>
    /// Looks a ledger up in this process's cached ledger directory, which may be out of date. Null means that the caller must ask the
    /// directory's leader.
    /// </summary>
    protected virtual LedgerInfo? FindInCopy(LedgerName name) => null;

    /// <summary>Opens a ledger that the directory lists; completes when its shards answer.</summary>
    protected abstract Task<LedgerShards> OpenAsync(LedgerInfo info);

    /// <summary>The status of every shard whose leader answers.</summary>
    protected virtual Task<LedShard[]> ListLedAsync() => Task.FromResult<LedShard[]>([]);

    /// <summary>True if this process leads a shard. It always does, unless the shards are spread over several processes.</summary>
    protected virtual bool Leads(ShardKey shard) => true;

    /// <summary>
    /// Throws if the service as a whole cannot serve requests. The default, for a service without shards of its own, never throws.
    /// </summary>
    /// <exception cref="UnavailableException">It is starting, or shutting down.</exception>
    protected virtual void ThrowIfUnavailable()
    {
    }

    private ValueTask<T> AnswerAsync<T>(Func<ValueTask<T>> answer) => ServiceAnswer.OfAsync(() =>
    {
        ThrowIfUnavailable();
        return answer();
    });

    // Returns a ledger's record, if it exists, without opening the ledger. The record may be stale, so read only what never changes.
    private async ValueTask<IReadOnlyList<LedgerInfo>> ListNamedAsync(LedgerName name, CancellationToken cancellationToken) =>
        (FindOpen(name)?.Info ?? FindInCopy(name)) is { } known
            ? [known]
            : await FindLedgersAsync(ListLedgers.Named(name), cancellationToken);

    private async Task<LedgerCreation> CreateAndOpenAsync(CreateLedger ledger)
    {
        var results = await Directory.SubmitAsync([ledger], default, CancellationToken.None);
        if (results[0] is not CommandResult.Done)
        {
            return new LedgerCreation(null, results[0]);
        }

        try
        {
            var info = await ReadCreatedAsync(ledger.Name);
            if (!info.IsDeleted)
            {
                await OpenAsync(info);
            }

            return new LedgerCreation(info, results[0]);
        }
        catch (UnavailableException e)
        {
            throw new OutcomeUnknownException($"The ledger '{ledger.Name}' was created, but does not answer yet. {e.Message}", e);
        }
    }

    // Since the write, the directory's shard may have moved to a former leader that does not have the new ledger yet. That leader catches
    // up only when it is asked to confirm its leadership.
    private async ValueTask<LedgerInfo> ReadCreatedAsync(LedgerName name)
    {
        if (await Directory.RunAsync(new FindLedger(name), CancellationToken.None) is { } listed)
        {
            return listed;
        }

        await Directory.RunAsync(ConfirmLeadership.Instance, CancellationToken.None);
        return await Directory.RunAsync(new FindLedger(name), CancellationToken.None)
            ?? throw new UnavailableException(UnavailableReason.Starting, "The list of ledgers does not have it yet.");
    }

    private async ValueTask<IReadOnlyList<CommandResult>> FindAndSubmitAsync(
        LedgerName name, IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken)
    {
        var ledger = await FindBooksAsync(name, cancellationToken);
        return AmbiguityGuard.Concerns(commands)
            ? await AmbiguityGuard.SubmitAsync(ledger, commands, atomic, preview, cancellationToken)
            : await ledger.SubmitBatchAsync(commands, atomic, preview, cancellationToken);
    }

    // Like FindAsync, but treats the ledger directory as not found, because it has no accounts or transactions.
    private ValueTask<LedgerShards> FindBooksAsync(LedgerName name, CancellationToken cancellationToken) =>
        name == LedgerName.Directory ? throw new LedgerNotFoundException(name.Value) : FindAsync(name, cancellationToken);

    /// <summary>Finds a ledger, and opens it if need be.</summary>
    internal async ValueTask<LedgerShards> FindAsync(LedgerName name, CancellationToken cancellationToken) =>
        await TryFindAsync(name, cancellationToken) ?? throw new LedgerNotFoundException(name.Value);

    private async ValueTask<LedgerShards?> TryFindAsync(LedgerName name, CancellationToken cancellationToken)
    {
        if (name == LedgerName.Directory)
        {
            return DirectoryShards;
        }

        ThrowIfDeleted(name);
        if ((FindForDelivery(name) ?? FindOpen(name)) is { } ledger)
        {
            return ledger;
        }

        // The cached directory is safe to use even if it is out of date. A name is never reused, a ledger's layout never changes, and the
        // shards themselves refuse requests if the ledger has since been sealed or deleted.
        if (FindInCopy(name) is { State: LedgerState.Open } copied)
        {
            return await OpenAsync(copied);
        }

        // Another process may have created it, so "no such ledger" counts only after leadership is confirmed.
        await Directory.RunAsync(ConfirmLeadership.Instance, cancellationToken);
        return await Directory.RunAsync(new FindLedger(name), cancellationToken) is not { } info ? null
            : info.IsDeleted ? throw new LedgerNotFoundException(name.Value, isDeleted: true)
            : await OpenAsync(info);
    }
}
