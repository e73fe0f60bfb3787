namespace Synod.Gateway;

/// <summary>Creates a ledger.</summary>
internal sealed record CreateLedgerCommand(CreateLedger Command) : LedgerCommand("create-ledger", Command.Name), IRunnable<LedgerCreation>
{
    public ValueTask<LedgerCreation> RunAsync(ILedgerService ledgers, CancellationToken cancellationToken) =>
        ledgers.CreateLedgerAsync(Command, cancellationToken);

    public override void Check(InputErrors errors)
    {
        base.Check(errors);
        if (Command.Shards is < 1 or > ShardKey.MaxShards)
        {
            errors.AddAt("$.shards", FieldRules.Shards + ".");
        }
    }
}

/// <summary>A write that has no rules beyond those of all writes.</summary>
internal sealed record PlainWrite<T>(string Kind, LedgerName Name, Func<ILedgerService, CancellationToken, ValueTask<T>> Run)
    : LedgerCommand(Kind, Name), IRunnable<T>
{
    public ValueTask<T> RunAsync(ILedgerService ledgers, CancellationToken cancellationToken) => Run(ledgers, cancellationToken);
}

/// <summary>Advances the ledgers' time to the nodes' clocks.</summary>
internal sealed record AcceptClockCommand() : GatewayRequest("accept-clock"), IRunnable<TimeSpan>
{
    public ValueTask<TimeSpan> RunAsync(ILedgerService ledgers, CancellationToken cancellationToken) =>
        ledgers.AcceptClockAsync(cancellationToken);
}

/// <summary>Raises the store's format to that of this version, and returns it.</summary>
internal sealed record RaiseFormatCommand() : GatewayRequest("raise-format"), IRunnable<int>
{
    public async ValueTask<int> RunAsync(ILedgerService ledgers, CancellationToken cancellationToken)
    {
        await ledgers.RaiseFormatAsync(cancellationToken);
        return StoreFormats.Newest;
    }
}

/// <summary>Submits commands, each independently.</summary>
internal sealed record SubmitMany(string Kind, LedgerName Name, IReadOnlyList<Command> Commands)
    : LedgerCommand(Kind, Name), IRunnable<IReadOnlyList<CommandResult>>
{
    public override int Charged => Commands.Count;

    /// <summary>True if the response has the transaction with its current status, as that of a single one does.</summary>
    public bool ShowsStatus { get; init; }

    public override long MemoryIn(ILedgerService ledgers) => MemoryCosts.Of(Commands, ledgers.MaySpanShards(Name));

    public ValueTask<IReadOnlyList<CommandResult>> RunAsync(ILedgerService ledgers, CancellationToken cancellationToken)
    {
        var results = ledgers.SubmitAsync(Name, Commands, cancellationToken);
        return ShowsStatus ? results : ReleasedRetries.RefuseAsync(ledgers, Name, Commands, isAtomic: false, results, cancellationToken);
    }
}

/// <summary>Submits one command.</summary>
internal sealed record SubmitOne(string Kind, LedgerName Name, Command Command) : LedgerCommand(Kind, Name), IRunnable<CommandResult>
{
    public override int Charged => 1;

    /// <summary>The detail of the refusal if the request is ambiguous; otherwise null.</summary>
    public string? Ambiguity { get; init; }

    public override long MemoryIn(ILedgerService ledgers) => MemoryCosts.Of([Command], ledgers.MaySpanShards(Name));

    public async ValueTask<CommandResult> RunAsync(ILedgerService ledgers, CancellationToken cancellationToken)
    {
        IReadOnlyList<Command> commands = Ambiguity is null
            ? [Command]
            : new AmbiguousCommands<Command>([Command], new Dictionary<int, string> { [0] = Ambiguity });
        var results = await ledgers.SubmitAsync(Name, commands, cancellationToken);
        return await new RefundAdvice(ledgers, Name).AddAsync(Command, results[0], cancellationToken);
    }

    public override void Check(InputErrors errors)
    {
        base.Check(errors);
        if (ProblemOfId(Command) is { } problem)
        {
            errors.AddAt("$.id", problem);
        }
    }

    /// <summary>An error message if a new transaction has the id of the one that it comes from; otherwise null.</summary>
    public static string? ProblemOfId(Command command) => command switch
    {
        CapturePending part when part.Id == part.Reservation =>
            "The id names the new transaction, so it must differ from the id of the pending transaction.",
        ReverseTransaction undo when undo.Id == undo.Reverses =>
            "A transaction cannot reverse itself. The id names the new transaction, so it must differ from the original's.",
        _ => null,
    };
}
