using Microsoft.Extensions.Logging;
using Synod.Engine.Consortium;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>
/// Everything that a <see cref="Shard"/> has in memory, from one loading of its state until it ends or runs out of memory: its chain, the
/// mailbox in which callers queue work, and the code for reads. Its <see cref="IShardRole"/> adds blocks to the chain. A call stays with
/// the instance that it began on, so it never mixes the states of two loadings.
/// </summary>
internal sealed partial class LoadedShard : IShard, ILeadership
{
    private readonly ShardIdentity _identity;
    private readonly ShardPorts _ports;
    private readonly ShardOptions _options;
    private readonly ShardLife _life;
    private readonly Mailbox _mailbox;
    private readonly ShardAcceptors _acceptors;
    private readonly ShardChain _chain;
    private readonly ShardChain? _unusedStandbyChain;
    private readonly ChosenBlocks _blocks;
    private readonly ShardReads _reads;
    private readonly SubmitDeadline _deadline;
    private readonly ShardAlarm? _alarm;
    private readonly BackgroundFailures _failures;

    // The shard's main loop, which its role runs; null until it is started.
    private Task? _loop;
    private bool _hasEndedRole;

    /// <summary>Creates a loaded shard, which does nothing until <see cref="RunLoopAsync"/> is called.</summary>
    /// <param name="standby">A stopped standby, whose chain it continues; null for none.</param>
    /// <param name="sleep">
    /// The previous loaded shard's <see cref="ShardSleep"/>, which this one keeps using; null for the first loaded shard.
    /// </param>
    public LoadedShard(
        ShardKey key, ShardIdentity identity, ShardPorts ports, ShardOptions options, ILogger log, ShardLineage lineage,
        ShardStandby? standby, ShardSleep? sleep)
    {
        Key = key;
        _identity = identity;
        _ports = ports;
        _options = options;
        _failures = new BackgroundFailures(log, key);
        _mailbox = new Mailbox(options.MaxWaitingCommands, onAnswered: () => _deadline!.ForgetAnswered());
        var timeouts = new TimeoutQueue(ports.Time);
        _acceptors = new ShardAcceptors(key, ports, options) { TimeoutQueue = timeouts };

        // Where the signatures of checkpoints come from, if this process does not sign them. A read replica gets them from its source, and
        // a consortium member from the members' decisions. A leader signs its own checkpoints, so for a leader this is null.
        var signatureOf = identity.Members is null ? ports.CopiedSignature : FindMembersDecision;
        var isWarm = standby is { IsSound: true };
        if (isWarm)
        {
            _chain = standby!.Chain;
        }
        else
        {
            _chain = new ShardChain(key, _acceptors, ports.Index, ports.Signer, options, ports.Time, log, signatureOf)
            {
                Counted = ports.CountStateOf(key),
            };
            _unusedStandbyChain = standby?.Chain;
        }

        _life = new ShardLife(key, _chain, isWarm, _mailbox, lineage, ports, options, log);
        _blocks = new ChosenBlocks(key, _acceptors, _chain.Index, ports.Cache, ports.Time);
        var earlier = new EarlierTransactions(key, _chain.Index, _blocks);
        var pauses = new ShardPauses(ports.Time);
        _reads = new ShardReads(key, _chain, _blocks, earlier, this, pauses, ports.Time)
        {
            EntriesPerSearch = options.EntriesPerSearch,
            Calendar = LedgerCalendar.TryFind(identity.TimeZone, out var calendar) ? calendar : null,
        };

        var parts = new ShardParts(identity, ports, options, log, _life, _mailbox, _acceptors, _chain, _blocks, earlier, _reads, timeouts);
        Eraser = new ShardEraser(this, parts);
        _alarm = NewAlarm();
        if (_alarm is not null && options.SleepAfter is { } after)
        {
            Sleep = sleep ?? new ShardSleep(after, ports.Time, isFromStandby: standby is not null);
        }

        var proposer = new ShardProposer(lineage.NextProposer(), _acceptors, _chain, _alarm) { Earlier = lineage.Leadership };
        Role = NewRole(parts, proposer, pauses);
        _deadline = new SubmitDeadline(options.SubmitTimeout, ports.Time, Role.Deciders);
        _chain.Shortage.Wake = WakeLoop;
    }

    /// <inheritdoc/>
    public ShardKey Key { get; }

    /// <summary>Tracks whether this loaded shard is starting, serving, suspended or ended.</summary>
    public ShardLife Life => _life;

    /// <summary>
    /// Why the shard refuses requests; null while it serves them. If only its writes fail, this is set but reads still work.
    /// </summary>
    public UnavailableException? Unavailable => _life.Unavailable;

    /// <summary>
    /// Describes why the shard is unavailable, if moving it to another silo might help, as when this silo cannot reach the acceptors. Null
    /// if the shard is available, or if the cause would be the same on any silo, such as damaged data.
    /// </summary>
    public string? Failure =>
        _life.Unavailable
            is { InnerException: NoQuorumException or (StoreException { IsOfBlobs: false } and not CorruptRecordException) } why
            && VoteDamage.Find(Key, why.InnerException) is null
            ? $"{Key} failed there: {why.Message}"
            : null;

    /// <summary>For how long the loop has worked on its current block or confirmation; zero while it waits for work.</summary>
    /// <remarks>Waiting for the index's blobs does not count, since another process would wait as long.</remarks>
    public TimeSpan TurnTime => TimeSpan.FromTicks(Math.Min(_life.TurnTime.Ticks, _chain.TimeSinceIndexWait.Ticks));

    /// <summary>
    /// The consortium's members as this process sees them; null if the ledger has no consortium, or block 1 is not read yet.
    /// </summary>
    public ConsortiumView? Consortium
    {
        get
        {
            if (Role.Consortium is { } view)
            {
                return view;
            }

            return _chain.Observe(state => state.Signers.Members) is { } list
                ? new ConsortiumView(list, null, [.. list.Members.Select(member => new MemberView(member))])
                : null;
        }
    }

    /// <summary>A health warning for each of the shard's background tasks that is failing now.</summary>
    public IEnumerable<Trouble> Troubles =>
    [
        .. _failures.Troubles,
        .. Trouble.Of(BackgroundWork.Snapshots, _chain.SnapshotWarning),
        .. Role.Troubles,
    ];

    /// <summary>How the shard gets its blocks.</summary>
    internal IShardRole Role { get; }

    /// <summary>
    /// The shard's chain. Only the shard's loop adds blocks to it, except on a read replica, where the replication code does.
    /// </summary>
    internal ShardChain Chain => _chain;

    internal ShardIdentity Identity => _identity;

    internal Mailbox Mailbox => _mailbox;

    internal ShardReads Reads => _reads;

    internal ShardEraser Eraser { get; }

    /// <inheritdoc cref="ShardPorts.Memory"/>
    internal StateMemory? Memory => _ports.Memory;

    /// <summary>How many commands are not answered yet.</summary>
    internal int Waiting => _mailbox.Waiting;

    /// <inheritdoc cref="AcceptorSet.Requests"/>
    internal WorkCount AcceptorRequests => _acceptors.Requests;

    /// <inheritdoc cref="VerifiedVotes"/>
    internal VerifiedVotes Verified => _acceptors.Verified;

    /// <inheritdoc cref="WitnessCollector.Unwitnessed"/>
    internal TimeSpan Unwitnessed => Role.Witnesses?.Unwitnessed ?? TimeSpan.Zero;

    /// <summary>
    /// Runs the shard's main loop until it ends. It throws only if the heap is full. A repeated call waits for the same loop.
    /// </summary>
    public async Task RunLoopAsync(CancellationToken cancellationToken)
    {
        var isFirstCall = _loop is null;
        _loop ??= _life.RunAsync(Role, cancellationToken);
        if (isFirstCall && Role.Witnesses is { } witnesses)
        {
            // The collection of cosignatures runs until the shard's loop has ended.
            await witnesses.RunAsync(_loop);
        }

        // The loop throws only if it runs out of memory while it shuts down. That shutdown is then repeated below.
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (_loop.Exception is { } failure)
        {
            _chain.Shortage.Note(failure);
        }

        if (_life.NeedsSuccessor)
        {
            _life.EndOutOfMemory();
        }
    }

    /// <summary>Closes the chain once the loop has ended. It throws only if the heap is full, and is safe to call again.</summary>
    public async Task CloseAsync()
    {
        // Wait for all background writes, since the host closes the stores next. Whether they succeed no longer matters.
        if (_alarm is not null)
        {
            await _alarm.EndAsync()
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        await _chain.CloseAsync();
        if (_unusedStandbyChain is not null)
        {
            await _unusedStandbyChain.CloseAsync();
        }

        _blocks.Forget();
        _deadline.ForgetAnswered();
        if (!_hasEndedRole)
        {
            _hasEndedRole = true;
            Role.OnEnded();
        }

        Sleep?.EndOffer();
    }

    /// <summary>
    /// Begins a graceful shutdown: the shard answers all waiting commands, saves a snapshot for a quick restart, and ends.
    /// </summary>
    public void Drain()
    {
        _life.Drain();
        Role.Wake();
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken)
    {
        if (commands.Count == 0)
        {
            return new([]);
        }

        // Checked here, so that an invalid command fails only its caller. In the loop it would fail all callers.
        if (commands is not (TransactionBatch or StepBatch) || Key.Ledger == LedgerName.Directory)
        {
            for (var i = 0; i < commands.Count; i++)
            {
                ThrowIfInvalid(commands[i]);
            }
        }

        return Role.AdmitAsync(commands, submitOptions, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<T> RunAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken) => operation.ReportsStoreFailure
        ? operation.ExecuteAsync(this, cancellationToken)
        : WithShardFailure(operation.ExecuteAsync(this, cancellationToken));

    /// <summary>Queues commands that the role has admitted, and waits for their results.</summary>
    internal ValueTask<IReadOnlyList<CommandResult>> EnqueueAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken)
    {
        var submission = new WaitingCommands(commands, submitOptions);
        var refusal = _life.Unavailable ?? Role.FindClockDoubt();
        if (refusal is null && submitOptions.BorrowedTime is { } borrowed && ReadTime()?.Confirms(borrowed) != true)
        {
            refusal = new UnavailableException(UnavailableReason.TooLate, "The command's expiry is not in this shard's time. Try again.");
        }

        refusal ??= _mailbox.TryAdd(submission);
        if (refusal is not null)
        {
            return Shard.AnswerAll(commands, new CommandResult.Failed(refusal));
        }

        // The shard may have become unavailable after the check above, and failed its waiting commands just before this submission was
        // added. Fail this submission too.
        if (_life.Unavailable is { } since)
        {
            submission.GiveUp(new CommandResult.Failed(since), ShardLife.Unknown(since.Message));
        }

        _deadline.Watch(submission);
        Role.OnQueued();
        return cancellationToken.CanBeCanceled
            ? _mailbox.AwaitResultsAsync(submission, _deadline, cancellationToken)
            : new(submission.Done);
    }

    private void WakeLoop()
    {
        _mailbox.Wake();
        Role.Wake();
    }

    private IShardRole NewRole(ShardParts parts, ShardProposer proposer, ShardPauses pauses)
    {
        if (_identity.Members is not null)
        {
            return new MemberRole(this, parts, proposer);
        }

        if (_ports.CopiedSignature is not null)
        {
            return new ReplicaRole(this, parts);
        }

        _chain.Index.Appends.Groups = new AppendGroups(parts.Timeouts, _ports.HeldAppends, _options.BlocksBeforeHolding);
        return new PaxosRole(this, parts, proposer, pauses);
    }

    private byte[]? FindMembersDecision(ulong height) => Role.FindDecision(height);

    private void ThrowIfInvalid(Command command)
    {
        if (CommandSyntax.Problem(command) is { } problem)
        {
            throw new ArgumentException(problem, nameof(command));
        }

        if (command is PrepareTransaction prepare && Legs.Problem(prepare, _identity.Layout, Key.Number) is { } misfit)
        {
            throw new ArgumentException(misfit, nameof(command));
        }

        AccountId? account = (command as OpenAccount)?.Id ?? (command as ChangeAccount)?.Id ?? (command as StateBalance)?.Id;
        var isElsewhere = account is { } id && _identity.Layout.ShardOf(id) != Key.Number;
        var isForLedgerList = command is CreateLedger or ChangeLedgerState;
        if (isForLedgerList != (Key.Ledger == LedgerName.Directory) || isElsewhere)
        {
            throw new ArgumentException($"{command.GetType().Name} is not for shard {Key}.", nameof(command));
        }
    }

    /// <summary>
    /// Takes part in a change of the store's acceptors: moves the shard to the next set of acceptors, by recording that set in its chain.
    /// It does so only once the change can no longer be cancelled. The store's plan, its record of the change, is reloaded first if this
    /// process has a revision older than <paramref name="revision"/>.
    /// </summary>
    /// <returns>
    /// The height and hash of the last block that a set of acceptors older than <paramref name="set"/> decided; height 0 if there is none.
    /// </returns>
    internal async ValueTask<(ulong Slot, Hash256 Hash)> MoveAsync(int revision, int set, CancellationToken cancellationToken)
    {
        _life.ThrowIfUnavailable();
        if (_acceptors.Store.Plan.Revision < revision)
        {
            await _acceptors.Store.RefreshAsync(cancellationToken);
        }

        await Role.AwaitMoveAsync(cancellationToken);
        var (named, change, head) = Read(state => (_acceptors.NamedIn(state), state.AcceptorChange, (state.Height, state.HeadHash)));
        if (named < set)
        {
            return head;
        }

        if (change is not var (entry, position) || entry.Set != new AcceptorSetId(_acceptors.Store.Store, set))
        {
            return default;
        }

        var row = await _chain.Index.BlockOfEntryAsync(Key, position, cancellationToken);
        return (row!.Height, row.Hash);
    }

    /// <summary>Records whether the latest run of a background task has failed. Only the first of consecutive failures is logged.</summary>
    /// <param name="failure">What went wrong; null if the run succeeded.</param>
    /// <param name="cause">The exception, if there was one.</param>
    internal void NoteRound(BackgroundWork work, string? failure, Exception? cause = null)
    {
        if (failure is null)
        {
            _failures.Clear(work);
            return;
        }

        _failures.Report(work, new Trouble(work, failure), cause);
    }
}
