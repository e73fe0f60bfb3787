using System.Buffers.Binary;
using Microsoft.Extensions.Logging;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// One shard in one process: a single loop that recovers the chain up to its tip, then makes blocks of the waiting commands. All state
/// belongs to the loop; callers submit work and wait.
/// </summary>
/// <remarks>
/// Safety rests on the acceptors alone. A second loop for the same shard, in this process or another, slows both down and
/// harms neither.
/// </remarks>
public sealed partial class Shard : IShard, ILeadership
{
    private const long NoTurn = long.MinValue;

    private readonly ShardPorts _ports;
    private readonly ShardOptions _options;
    private readonly ShardIdentity _identity;

    // Null if this machine does not know the ledger's time zone. It cannot tell the days apart then, and takes a refund of any date.
    private readonly LedgerCalendar? _calendar;
    private readonly ILogger _log;
    private readonly Mailbox _mailbox;
    private readonly SubmitDeadline _deadline;
    private readonly ShardAcceptors _acceptors;
    private readonly ShardChain _chain;
    private readonly bool _isWarm;
    private readonly ShardProposer _proposer;
    private readonly ChosenBlocks _blocks;
    private readonly EarlierTransactions _earlier;
    private readonly ShardReads _reads;
    private readonly WitnessCollector? _witnesses;
    private readonly TaskCompletionSource<ShardRecovery> _recovered = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Written by the loop, read by any thread.
    private volatile UnavailableException? _unavailable =
        new(UnavailableReason.Starting, "The shard is catching up with its chain.");

    // Used by the loop only.
    private PendingBlock? _inDoubt;
    private LookAhead? _ahead;

    // The next block, executed on top of the one that was decided last.
    private PendingBlock? _prepared;

    // False after a block with known transactions, such as a repeated batch. Executing the next one as new would probably be wasted.
    private bool _expectsNew = true;
    private bool _hasLed;

    // A lower bound of the store's declared format. Stores begin with 1.
    private int _storeFormat = StoreFormats.First;
    private int _failures;

    private volatile bool _draining;

    // Written by the loop, read by any thread: the timestamp at which its turn began.
    private long _turnStart = NoTurn;

    /// <summary>A shard that does nothing until <see cref="RunAsync"/> is called.</summary>
    public Shard(ShardKey key, ShardIdentity identity, ShardPorts ports, ShardOptions options, ILogger log)
        : this(key, identity, ports, options, log, follower: null)
    {
    }

    /// <summary>A shard that continues from the chain of a stopped follower.</summary>
    public Shard(
        ShardKey key, ShardIdentity identity, ShardPorts ports, ShardOptions options, ILogger log, ShardFollower? follower)
    {
        ArgumentNullException.ThrowIfNull(identity);
        ArgumentNullException.ThrowIfNull(ports);
        ArgumentNullException.ThrowIfNull(options);
        Key = key;
        _identity = identity;
        _calendar = LedgerCalendar.TryFind(identity.TimeZone, out var calendar) ? calendar : null;
        _ports = ports;
        _options = options;
        _log = log;
        _mailbox = new Mailbox(options.MaxWaitingCommands);
        _deadline = new SubmitDeadline(options.SubmitTimeout, ports.Time, GiveUp);
        _acceptors = new ShardAcceptors(key, ports, options);
        _isWarm = follower is { IsSound: true };
        _chain = _isWarm ? follower!.Chain : new ShardChain(
            key, _acceptors, ports.Index, ports.Signer, options, ports.Time, log,
            IsOfConsortium ? height => _member?.Given.Journal.FindDecision(height) : ports.CopiedSignature);
        _member = OpenMember();
        _proposer = new ShardProposer(DrawProposerId(ports.Entropy), _acceptors, _chain);
        _blocks = new ChosenBlocks(key, _acceptors, _chain.Index, ports.Cache, ports.Time);
        _earlier = new EarlierTransactions(key, _chain.Index, _blocks);
        _pauses = new ShardPauses(ports.Time);
        _reads = new ShardReads(key, _chain, _blocks, _earlier, this, _pauses, ports.Time);
        _witnesses = ports.Witnesses is { } witnesses && !IsOfConsortium ? new WitnessCollector(_reads, witnesses, log) : null;
    }

    /// <inheritdoc/>
    public ShardKey Key { get; }

    /// <summary>Completes when the shard first answers; faults if it never will.</summary>
    public Task<ShardRecovery> Recovered => _recovered.StayOnScheduler();

    /// <summary>Null while the shard answers; otherwise why it does not. A shard that only fails to write still answers reads.</summary>
    public UnavailableException? Unavailable => _unavailable;

    /// <summary>The failure that keeps the shard from answering, if another process may not have it; otherwise null.</summary>
    public string? Failure =>
        _unavailable is { InnerException: NoQuorumException or (StoreException and not CorruptRecordException) } why
            ? $"{Key} failed there: {why.Message}"
            : null;

    /// <summary>For how long the loop has worked on its current block or confirmation; zero while it waits for work.</summary>
    public TimeSpan TurnTime =>
        Volatile.Read(ref _turnStart) is not NoTurn and var start ? _ports.Time.GetElapsedTime(start) : TimeSpan.Zero;

    /// <summary>How many commands are not answered yet.</summary>
    internal int Waiting => _mailbox.Waiting;

    /// <inheritdoc cref="AcceptorSet.Requests"/>
    internal WorkCount AcceptorRequests => _acceptors.Requests;

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(IReadOnlyList<Command> commands, CancellationToken cancellationToken) =>
        SubmitAsync(commands, default, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(commands);
        if (commands.Count == 0)
        {
            return new([]);
        }

        // Checked here, so that an unfit command fails only its caller. In the loop it would fail all callers.
        if (commands is not (TransactionBatch or StepBatch) || Key.Ledger == LedgerName.Directory)
        {
            for (var i = 0; i < commands.Count; i++)
            {
                ThrowIfUnfit(commands[i]);
            }
        }

        if (IsOfConsortium && RefusalOfConsortium(commands, validity) is { } result)
        {
            return new([.. commands.Select(_ => result)]);
        }

        return IsOfConsortium && NeedsCheck(commands)
            ? CheckAndEnqueueAsync(commands, validity, cancellationToken)
            : EnqueueAsync(commands, validity, cancellationToken);
    }

    private ValueTask<IReadOnlyList<CommandResult>> EnqueueAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken)
    {
        var submission = new WaitingCommands(commands, validity);
        if (((IsCopy ? OnlyFollows : _unavailable) ?? FindClockDoubt() ?? _mailbox.TryAdd(submission)) is { } refusal)
        {
            return new([.. commands.Select(_ => new CommandResult.Failed(refusal))]);
        }

        // The loop may have failed all waiting commands between the check and the addition.
        if (_unavailable is { } since)
        {
            submission.GiveUp(new CommandResult.Failed(since), Unknown(since.Message));
        }

        _deadline.Watch(submission);
        _member?.Given.Signal.Wake();
        return new(submission.Done.WaitAsync(cancellationToken));
    }

    /// <inheritdoc/>
    public ValueTask ConfirmAsync(CancellationToken cancellationToken) => ConfirmAsync(default, cancellationToken);

    private async ValueTask ConfirmAsync(Timestamp time, CancellationToken cancellationToken)
    {
        try
        {
            await ConfirmByLoopAsync(time, cancellationToken);
        }
        catch (UnavailableException)
        {
            if (!await ConfirmReadOnlyAsync(time, cancellationToken))
            {
                throw;
            }
        }
    }

    private async ValueTask ConfirmByLoopAsync(Timestamp time, CancellationToken cancellationToken)
    {
        ThrowIfUnavailable();
        if (IsCopy)
        {
            RequireCopied(time);
            return;
        }

        try
        {
            var confirmed = _mailbox.AddConfirmation(time);
            _pauses.Wake();
            _member?.Given.Signal.Wake();
            await confirmed.WaitAsync(_options.SubmitTimeout, _ports.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new UnavailableException(UnavailableReason.NoQuorum, $"The {Deciders} did not confirm in time.");
        }
    }

    /// <summary>Reads something of the state between two blocks.</summary>
    internal T Read<T>(Func<ShardState, T> read) => _chain.Read(read);

    /// <summary>Ends the loop after all waiting commands are answered, with a snapshot for a quick start.</summary>
    public void Drain()
    {
        // The flag first: closing wakes the loop, and it must then see that it is to end.
        _draining = true;
        _mailbox.Close(Draining);
        _pauses.Wake();
        _member?.Given.Signal.Wake();
    }

    private void ThrowIfUnfit(Command command)
    {
        if (CommandSyntax.Problem(command) is { } problem)
        {
            throw new ArgumentException(problem, nameof(command));
        }

        if (command is PrepareTransaction prepare && Legs.Misfit(prepare, _identity.Layout, Key.Number) is { } misfit)
        {
            throw new ArgumentException(misfit, nameof(command));
        }

        AccountId? account = (command as OpenAccount)?.Id ?? (command as ChangeAccount)?.Id ?? (command as StateBalance)?.Id;
        var isElsewhere = account is { } id && _identity.Layout.ShardOf(id) != Key.Number;
        if ((command is CreateLedger or ChangeLedgerState) != (Key.Ledger == LedgerName.Directory) || isElsewhere)
        {
            throw new ArgumentException($"{command.GetType().Name} is not for shard {Key}.", nameof(command));
        }
    }

    private void GiveUp(WaitingCommands submission)
    {
        var late = $"The {Deciders} did not decide in time.";
        submission.GiveUp(new CommandResult.Failed(new UnavailableException(UnavailableReason.NoQuorum, late)), Unknown(late));
    }

    private UnavailableException Draining =>
        Read(state => state.Stage.HasEnded) ? UnavailableException.Deleted(Key.Ledger)
        : new(UnavailableReason.Draining, "The server is shutting down.");

    private static CommandResult.Failed Unknown(string why) => new(new OutcomeUnknownException(
        why + " The command may still take effect: repeat it with the same id to learn."));

    // A fresh id for every incarnation: without it a restarted process could reuse a ballot for another value.
    internal static ProposerId DrawProposerId(IEntropy entropy)
    {
        Span<byte> bytes = stackalloc byte[16];
        ProposerId id;
        do
        {
            entropy.Fill(bytes);
            id = new ProposerId(BinaryPrimitives.ReadUInt128BigEndian(bytes));
        }
        while (id == ProposerId.Nobody);

        return id;
    }

    private void ThrowIfUnavailable()
    {
        if (_unavailable is { } unavailable)
        {
            // A fresh exception for each caller: an exception object is not to be thrown twice at once.
            throw new UnavailableException(unavailable.Reason, unavailable.Message, unavailable);
        }
    }
}
