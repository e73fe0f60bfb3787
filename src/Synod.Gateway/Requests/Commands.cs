using MediatR;

namespace Synod.Gateway;

/// <summary>Creates a ledger.</summary>
internal sealed record CreateLedgerCommand(CreateLedger Command) : LedgerCommand("create-ledger", Command.Name), IRequest<LedgerCreation>
{
    public override void Check(InputErrors errors)
    {
        base.Check(errors);
        if (Command.Shards is < 1 or > ShardKey.MaxShards)
        {
            errors.AddAt("$.shards", FieldRules.Shards + ".");
        }
    }
}

/// <summary>Joins a consortium.</summary>
internal sealed record JoinCommand(LedgerName Name, Membership Membership)
    : LedgerCommand("join-consortium", Name), IRequest<LedgerCreation>;

/// <summary>Advances the ledgers' time to the machines' clocks.</summary>
internal sealed record AcceptClockCommand() : GatewayRequest("accept-clock"), IRequest<TimeSpan>;

/// <summary>Closes the books for the time before a date.</summary>
internal sealed record CloseBooksCommand(LedgerName Name, Timestamp Before) : LedgerCommand("close-books", Name), IRequest<CommandResult>;

/// <summary>Submits commands, each independently.</summary>
internal sealed record SubmitMany(string Kind, LedgerName Name, IReadOnlyList<Command> Commands)
    : LedgerCommand(Kind, Name), IRequest<IReadOnlyList<CommandResult>>;

/// <summary>Submits one command.</summary>
internal sealed record SubmitOne(string Kind, LedgerName Name, Command Command) : LedgerCommand(Kind, Name), IRequest<CommandResult>
{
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
        CapturePending part when part.Id == part.Reservation => "This is the id of the new transaction, not that of the reservation.",
        ReverseTransaction undo when undo.Id == undo.Reverses => "A transaction cannot reverse itself: this is the id of the new one.",
        _ => null,
    };
}

/// <summary>Changes the chart of accounts.</summary>
internal sealed record SetChartCommand(LedgerName Name, ChangeChart Change) : LedgerCommand(Change.Kind, Name), IRequest<ChartView>;

/// <summary>Erases metadata; null if there is no such account or transaction.</summary>
internal sealed record EraseMetadata(LedgerName Name, MetadataOwner Owner)
    : LedgerCommand("erase-metadata", Name), IRequest<MetadataErasure?>;

/// <summary>Hands commands to the ledger.</summary>
internal sealed class CommandHandler(ILedgerService ledgers) :
    IRequestHandler<CreateLedgerCommand, LedgerCreation>,
    IRequestHandler<JoinCommand, LedgerCreation>,
    IRequestHandler<AcceptClockCommand, TimeSpan>,
    IRequestHandler<CloseBooksCommand, CommandResult>,
    IRequestHandler<SubmitMany, IReadOnlyList<CommandResult>>,
    IRequestHandler<SubmitOne, CommandResult>,
    IRequestHandler<SubmitBatch, IReadOnlyList<CommandResult>>,
    IRequestHandler<SetChartCommand, ChartView>,
    IRequestHandler<ProveMonth, ClosedBalanceProof>,
    IRequestHandler<EraseMetadata, MetadataErasure?>
{
    public Task<LedgerCreation> Handle(CreateLedgerCommand request, CancellationToken cancellationToken) =>
        ledgers.CreateLedgerAsync(request.Command, cancellationToken).AsTask();

    public Task<LedgerCreation> Handle(JoinCommand request, CancellationToken cancellationToken) =>
        ledgers.JoinAsync(request.Membership, cancellationToken).AsTask();

    public Task<TimeSpan> Handle(AcceptClockCommand request, CancellationToken cancellationToken) =>
        ledgers.AcceptClockAsync(cancellationToken).AsTask();

    public Task<CommandResult> Handle(CloseBooksCommand request, CancellationToken cancellationToken) =>
        ledgers.CloseBooksAsync(request.Name, request.Before, cancellationToken).AsTask();

    public Task<IReadOnlyList<CommandResult>> Handle(SubmitMany request, CancellationToken cancellationToken) =>
        ledgers.SubmitAsync(request.Name, request.Commands, cancellationToken).AsTask();

    public async Task<CommandResult> Handle(SubmitOne request, CancellationToken cancellationToken)
    {
        var results = await ledgers.SubmitAsync(request.Name, [request.Command], cancellationToken);
        return await RefundAdvice.AddAsync(ledgers, request.Name, request.Command, results[0], cancellationToken);
    }

    public Task<IReadOnlyList<CommandResult>> Handle(SubmitBatch request, CancellationToken cancellationToken) =>
        request.RunAsync(ledgers, cancellationToken);

    public Task<ChartView> Handle(SetChartCommand request, CancellationToken cancellationToken) =>
        ledgers.AskAsync(request.Name, request.Change, cancellationToken).AsTask();

    public Task<ClosedBalanceProof> Handle(ProveMonth request, CancellationToken cancellationToken) =>
        request.RunAsync(ledgers, cancellationToken);

    public Task<MetadataErasure?> Handle(EraseMetadata request, CancellationToken cancellationToken) =>
        ledgers.EraseMetadataAsync(request.Name, request.Owner, cancellationToken).AsTask();
}
