using Microsoft.Extensions.Logging;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// One opening of a <see cref="Shard"/>: its chain, a mailbox where callers leave work and wait, and the reads. Its
/// <see cref="IShardRole"/> extends the chain. A call stays with the incarnation that it began on, and so never mixes two states.
/// </summary>
internal sealed partial class ShardIncarnation : IShard, ILeadership
{
    private readonly ShardIdentity _identity;
    private readonly ShardPorts _ports;
    private readonly ShardOptions _options;
    private readonly ShardLife _life;
    private readonly Mailbox _mailbox;
    private readonly ShardAcceptors _acceptors;
    private readonly ShardChain _chain;
    private readonly ShardChain? _abandoned;
    private readonly ChosenBlocks _blocks;
    private readonly EarlierTransactions _earlier;
    private readonly ShardReads _reads;
    private readonly SubmitDeadline _deadline;
    private readonly ShardAlarm? _alarm;
    private readonly RoundFailures _failures;
    private readonly Trouble[] _missingTimeZone = [];

    // The loop; null until it is started.
    private Task? _loop;
    private bool _hasEndedRole;

    /// <summary>An incarnation that does nothing until <see cref="RunAsync"/> is called.</summary>
    /// <param name="standby">A stopped standby, whose chain it continues; null for none.</param>
    /// <param name="sleep">That of the incarnation before it; null for the first.</param>
    public ShardIncarnation(
        ShardKey key, ShardIdentity identity, ShardPorts ports, ShardOptions options, ILogger log, ShardLineage lineage,
        ShardStandby? standby, ShardSleep? sleep)
    {
        Key = key;
        _identity = identity;
        _ports = ports;
        _options = options;
        _failures = new RoundFailures(log, key);
        _mailbox = new Mailbox(options.MaxWaitingCommands, onAnswered: () => _deadline!.ForgetAnswered());
        _acceptors = new ShardAcceptors(key, ports, options);

        // A leader's chain signs its checkpoints. The other chains are given the signatures.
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
            _abandoned = standby?.Chain;
        }

        _life = new ShardLife(key, _chain, isWarm, _mailbox, lineage, ports, options, log);
        _blocks = new ChosenBlocks(key, _acceptors, _chain.Index, ports.Cache, ports.Time);
        _earlier = new EarlierTransactions(key, _chain.Index, _blocks);
        if (!LedgerCalendar.TryFind(identity.TimeZone, out var calendar))
        {
            _missingTimeZone = [MissingTimeZone.Report(key.Ledger, identity.TimeZone, log)];
        }

        var pauses = new ShardPauses(ports.Time);
        _reads = new ShardReads(key, _chain, _blocks, _earlier, this, pauses, ports.Time)
        {
            EntriesPerSearch = options.EntriesPerSearch,
            Calendar = calendar,
        };

        var parts = new ShardParts(identity, ports, options, log, _life, _mailbox, _acceptors, _chain, _blocks, _earlier, _reads);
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

    /// <summary>Its life cycle.</summary>
    public ShardLife Life => _life;

    /// <summary>Null while the shard answers; otherwise why it does not. A shard that only fails to write still answers reads.</summary>
    public UnavailableException? Unavailable => _life.Unavailable;

    /// <summary>The failure that keeps the shard from answering, if another process may not have it; otherwise null.</summary>
    public string? Failure =>
        _life.Unavailable
            is { InnerException: NoQuorumException or (StoreException { IsOfBlobs: false } and not CorruptRecordException) } why
            && VoteDamage.Find(Key, why.InnerException) is null
            ? $"{Key} failed there: {why.Message}"
            : null;

    /// <summary>For how long the loop has worked on its current block or confirmation; zero while it waits for work.</summary>
    /// <remarks>Waiting for the index's blobs does not count, since another process would wait as long.</remarks>
    public TimeSpan TurnTime => TimeSpan.FromTicks(Math.Min(_life.TurnTime.Ticks, _chain.TimeSinceIndexWait.Ticks));

    /// <summary>The members as this process sees them; null for a ledger of one organisation, and before block 1 is read.</summary>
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

    /// <summary>The shard's work in the background that fails now.</summary>
    public IEnumerable<Trouble> Troubles =>
    [
        .. _failures.Troubles,
        .. Trouble.Of(BackgroundWork.Snapshots, _chain.SnapshotTrouble),
        .. Role.Troubles,
        .. _missingTimeZone,
    ];

    /// <summary>How the shard gets its blocks.</summary>
    internal IShardRole Role { get; }

    /// <summary>The chain. Outside the loop only a read replica writes it, and only that of a copy.</summary>
    internal ShardChain Chain => _chain;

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

    /// <summary>Runs the loop until it ends. It throws only if the heap is full. A repeated call waits for the same loop.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var isFirstCall = _loop is null;
        _loop ??= _life.RunAsync(Role, cancellationToken);
        if (isFirstCall && Role.Witnesses is { } witnesses)
        {
            // Ends after the shard's loop.
            await witnesses.RunAsync(_loop);
        }

        // The loop throws only if it has no memory for its own end, which is then repeated here.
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

    /// <summary>Closes the chain after the loop. It throws only if the heap is full, and may be repeated.</summary>
    public async Task CloseAsync()
    {
        // Waits for all writes, since the host closes the stores next. They have no outcome that matters any more.
        if (_alarm is not null)
        {
            await _alarm.EndAsync()
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        await _chain.CloseAsync();
        if (_abandoned is not null)
        {
            await _abandoned.CloseAsync();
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

    /// <summary>Ends the loop after all waiting commands are answered, with a snapshot for a quick start.</summary>
    public void Drain()
    {
        _life.Drain();
        Role.Wake();
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(IReadOnlyList<Command> commands, CancellationToken cancellationToken) =>
        SubmitAsync(commands, default, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken)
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

        return Role.AdmitAsync(commands, validity, cancellationToken);
    }

    /// <summary>Queues commands that the role has admitted, and waits for their results.</summary>
    internal ValueTask<IReadOnlyList<CommandResult>> EnqueueAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken)
    {
        var submission = new WaitingCommands(commands, validity);
        var refusal = _life.Unavailable ?? Role.FindClockDoubt();
        if (refusal is null && validity.BorrowedTime is { } borrowed && ReadTime()?.Confirms(borrowed) != true)
        {
            refusal = new UnavailableException(UnavailableReason.TooLate, "The command's expiry is not in this shard's time. Try again.");
        }

        refusal ??= _mailbox.TryAdd(submission);
        if (refusal is not null)
        {
            return Shard.AnswerAll(commands, new CommandResult.Failed(refusal));
        }

        // The loop may have failed all waiting commands between the check and the addition.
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
            return new CopyRole(this, parts);
        }

        return new PaxosRole(this, parts, proposer, pauses);
    }

    private byte[]? FindMembersDecision(ulong height) => ((MemberRole)Role).FindDecision(height);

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
        var isForDirectory = command is CreateLedger or ChangeLedgerState;
        if (isForDirectory != (Key.Ledger == LedgerName.Directory) || isElsewhere)
        {
            throw new ArgumentException($"{command.GetType().Name} is not for shard {Key}.", nameof(command));
        }
    }

    async ValueTask<(ulong Slot, Hash256 Hash)> ILeadership.MoveAsync(int revision, int set, CancellationToken cancellationToken)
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

    /// <summary>Notes how a round of some work has ended, and logs a failure when it begins.</summary>
    /// <param name="failure">What is wrong; null for nothing.</param>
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
