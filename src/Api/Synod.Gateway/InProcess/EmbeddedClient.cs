using Synod.Client;
using Synod.Gateway;

namespace Synod.Embedded;

/// <summary>The calls of a client, answered by the ledgers of this process: without HTTP, and without JSON.</summary>
/// <remarks>
/// It differs from the client over HTTP in a few errors. Changing an unknown account is a 422 and not a 404. The key changes of an unknown
/// ledger are an error and not empty. A malformed item does not fail a bulk call. A malformed request's detail names the argument and not
/// the JSON field.
/// </remarks>
/// <param name="host">The ledgers.</param>
/// <param name="options">When to give up, and which keys to trust.</param>
/// <param name="gateway">Where webhooks may be sent.</param>
internal sealed partial class EmbeddedClient(ILedgerHost host, SynodClientOptions options, GatewayOptions gateway)
    : ISynodClient, IEventPages
{
    // The client does not tell ledgers apart: its limit is far above what one shard needs.
    private const string AnyLedger = "";

    private readonly CallLimiter _limiter = new(CallLimits.OfClient(options, CallLimits.OfEmbeddedClient), options.Clock);

    /// <summary>The memory for writes, which a host shares with its gateway.</summary>
    public MemoryBudget Memory { get; init; } = MemoryBudget.ForWrites(gateway.Memory, options.Clock);

    /// <summary>The application's declarations; null for none.</summary>
    public ClientDeclarations? Declarations { get; init; }

    public Task<Written<LedgerSummary>> CreateLedgerAsync(LedgerName name, int shards, CancellationToken cancellationToken) =>
        CreateLedgerAsync(new CreateLedger(name, shards), cancellationToken);

    public Task<Written<LedgerSummary>> CreateLedgerAsync(CreateLedger ledger, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        return Declarations?.Prefixes.CreateAsync(ledger, CreateAsync, new ClientCharts(this), cancellationToken) ?? CreateAsync(ledger);

        Task<Written<LedgerSummary>> CreateAsync(CreateLedger exact)
        {
            ClientExceptions.ThrowIfMalformed(CommandSyntax.Problem(exact)
                ?? (LedgerCalendar.TryFindName(exact.TimeZone, out _) ? null : $"Unknown time zone '{exact.TimeZone}'. Use an IANA name."));
            return AskAsync(
                async call =>
                {
                    var creation = await call.SendAsync(new CreateLedgerCommand(exact));
                    return new Written<LedgerSummary>(!ProblemMapper.Done(creation.Result).IsRepeat, ResponseMapper.Of(creation.Ledger!));
                },
                cancellationToken);
        }
    }

    public Task<LedgerDetails> ReadLedgerAsync(LedgerName name, CancellationToken cancellationToken) =>
        AskAsync(call => call.ReadLedgerAsync(name), cancellationToken);

    public Task<DeletionDetails> DeleteLedgerAsync(LedgerName name, CancellationToken cancellationToken) =>
        AskAsync(async call => ResponseMapper.Of(await call.DeleteLedgerAsync(name), keys: null), cancellationToken);

    public Task<DeletionDetails> UndeleteLedgerAsync(LedgerName name, CancellationToken cancellationToken) =>
        AskAsync(async call => ResponseMapper.Of(await call.UndeleteLedgerAsync(name), keys: null), cancellationToken);

    public Task<DeletionDetails> PurgeLedgerAsync(LedgerName name, CancellationToken cancellationToken) =>
        PurgeLedgerAsync(name, force: false, cancellationToken);

    public Task<DeletionDetails> PurgeLedgerAsync(LedgerName name, bool force, CancellationToken cancellationToken) =>
        AskAsync(async call => ResponseMapper.Of(await call.PurgeLedgerAsync(name, force), keys: null), cancellationToken);

    public Task<DeletionDetails> ReadDeletionAsync(LedgerName name, CancellationToken cancellationToken) =>
        AskAsync(async call => ResponseMapper.Of(await call.ReadDeletionAsync(name), keys: null), cancellationToken);

    public Task<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken) =>
        AskAsync(call => call.SendAsync(new AcceptClockCommand()), cancellationToken);

    public Task<int> RaiseFormatAsync(CancellationToken cancellationToken) =>
        AskAsync(call => call.SendAsync(new RaiseFormatCommand()), cancellationToken);

    public Task<LedgerDetails> CloseBooksAsync(LedgerName name, Timestamp before, CancellationToken cancellationToken) =>
        AskAsync(call => call.CloseBooksAsync(name, before), cancellationToken);

    public Task<ChartDetails> SetChartAsync(
        LedgerName ledger, IReadOnlyList<ChartRule> rules, int? revision, CancellationToken cancellationToken) =>
        ChangeChartAsync(ledger, new ChangeChart(rules, revision), cancellationToken);

    public Task<ChartDetails> DeclareChartAsync(
        LedgerName ledger, IReadOnlyList<ChartRule> rules, int revision, ChartDeclaration? declaration, CancellationToken cancellationToken)
    {
        var change = new ChangeChart(rules, revision) { Declaration = declaration, Releases = declaration is null };
        return ChangeChartAsync(ledger, change, cancellationToken);
    }

    public Task<ChartDetails> ReadChartAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        AskAsync(async call => ResponseMapper.Of(await call.AskAsync(ledger, new ReadChart())), cancellationToken);

    public Task<ErasureDetails> EraseMetadataAsync(LedgerName ledger, MetadataOwner owner, CancellationToken cancellationToken) =>
        AskAsync(call => call.EraseMetadataAsync(ledger, owner), cancellationToken);

    public Task<HeadList> ReadHeadsAsync(Timestamp? since, CancellationToken cancellationToken) =>
        AskAsync(
            async call => ResponseMapper.Of((await HeadsAsync(call.Ledgers, since, cancellationToken)).Since(since)), cancellationToken);

    public Task<HeadList> ReadChangedHeadsAsync(Timestamp since, CancellationToken cancellationToken) =>
        AskAsync(
            async call => ResponseMapper.Of((await HeadsAsync(call.Ledgers, since, cancellationToken)).AsChanges()), cancellationToken);

    public async Task<string?> WhyNotReadyAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await (await host.OpenedAsync(cancellationToken)).CheckAsync(cancellationToken))?.Message;
        }
        catch (Exception e) when (ClientExceptions.Of(e) is { } failure)
        {
            return failure.Message;
        }
    }

    private Task<ChartDetails> ChangeChartAsync(LedgerName ledger, ChangeChart change, CancellationToken cancellationToken)
    {
        ClientExceptions.ThrowIfMalformed(change.Revision < 0
            ? FieldRules.Revision + "."
            : change.Rules.Select(rule => rule.Problem()).OfType<string>().FirstOrDefault() ?? change.Declaration?.Problem());
        return AskAsync(call => call.SetChartAsync(ledger, change), cancellationToken);
    }

    private static async Task<ShardHeads> HeadsAsync(ILedgerService ledgers, Timestamp? since, CancellationToken cancellationToken) =>
        since is { } time
            ? await ledgers.AddChangedHeadsAsync(await ledgers.ReadRecentHeadsAsync(cancellationToken), time, cancellationToken)
            : await ledgers.ReadHeadsAsync(cancellationToken);

    /// <summary>Asks until there is an answer, within the bounds of the <see cref="RetryPolicy"/>, as a client over HTTP does.</summary>
    private Task<T> AskAsync<T>(Func<DirectCall, Task<T>> ask, CancellationToken cancellationToken) =>
        AskAsync(CallKind.Ordinary, ask, cancellationToken);

    private async Task<T> AskAsync<T>(CallKind kind, Func<DirectCall, Task<T>> ask, CancellationToken cancellationToken)
    {
        // A call may start work that other callers wait for, such as a group of payments. That must not depend on this caller's thread.
        // The caller gets its context back when this method returns its task.
        SynchronizationContext.SetSynchronizationContext(null);
        if (Declarations is not null)
        {
            await Declarations.WaitAsync(options, cancellationToken);
        }

        RetrySchedule? schedule = null;
        SynodOutcomeUnknownException? unknown = null;
        SynodException? failure = null;
        while (true)
        {
            if (kind != CallKind.Unlimited && !_limiter.TryEnter(AnyLedger))
            {
                schedule ??= Begin();
                var isUrgent = kind == CallKind.Urgent || unknown is not null;
                var waiting = new WaitingCall(AnyLedger, isUrgent, ContentBytes: 0, schedule.Patience);
                if (!await _limiter.WaitAsync(waiting, cancellationToken))
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    throw unknown ?? failure ?? _limiter.Limits.NotSent();
                }
            }

            try
            {
                var ledgers = await host.OpenedAsync(cancellationToken);
                return await ask(new DirectCall(ledgers, Memory, Declarations?.Prefixes, cancellationToken));
            }
            catch (Exception e) when (ClientExceptions.Of(e) is { } known)
            {
                failure = known;
            }
            finally
            {
                if (kind != CallKind.Unlimited)
                {
                    _limiter.Leave(AnyLedger);
                }
            }

            unknown = failure as SynodOutcomeUnknownException ?? unknown;
            schedule ??= Begin();
            if (!ClientExceptions.IsPassing(failure) || !await schedule.WaitAsync(null, cancellationToken))
            {
                throw unknown is null ? failure : AfterUnknown(unknown, failure);
            }
        }
    }

    /// <summary>The failure of a call whose earlier attempt may have been applied.</summary>
    private static SynodException AfterUnknown(SynodOutcomeUnknownException unknown, SynodException last) => last switch
    {
        SynodProblemException { Status: >= 429 } => unknown,

        // A refusal by the ledger's rules is final for this id. A change has no id, so it must not begin again with a newer revision.
        SynodProblemException refusal => new SynodProblemException(refusal.Status, refusal.Problem) { FollowsUnknown = true },
        _ => last,
    };

    private RetrySchedule Begin() => new(options.Retry, options.Clock, options.Jitter);

    /// <summary>One attempt. Its requests bypass the mediator.</summary>
    private sealed class DirectCall(
        ILedgerService ledgers, MemoryBudget memory, PrefixDeclarations? declared, CancellationToken cancellationToken) : LedgerCall
    {
        public ILedgerService Ledgers => ledgers;

        public override ValueTask<LedgerStamp> ReadStampAsync(LedgerName ledger) => ledgers.ReadStampAsync(ledger, cancellationToken);

        public override async Task<T> SendAsync<T>(IRunnable<T> request)
        {
            if (request is not LedgerCommand command)
            {
                return await request.RunAsync(ledgers, cancellationToken);
            }

            await ServiceCharts.BeforeAsync(command, declared, ledgers, cancellationToken);
            using var lease = memory.Lease(command.Name);
            await lease.GrowToAsync(command.MemoryIn(ledgers), cancellationToken);
            return await request.RunAsync(ledgers, cancellationToken);
        }
    }
}
