namespace Synod.Engine.Hosts;

/// <summary>A client's commands for one ledger, such as a payment or a batch. The result has an item for each command.</summary>
/// <param name="Batch">The options of a batch; null for commands that are not sent as a batch.</param>
public sealed record SubmitCommands(string Kind, LedgerName Ledger, IReadOnlyList<Command> Commands, BatchOptions? Batch = null)
    : ServiceRequest<IReadOnlyList<CommandResult>>(Kind)
{
    /// <summary>The <see cref="ServiceRequest.Kind"/> of transactions.</summary>
    public const string TransactionsKind = "submit-transactions";

    /// <summary>The <see cref="ServiceRequest.Kind"/> of a batch.</summary>
    public const string BatchKind = "submit-batch";

    /// <summary>
    /// True for one command whose caller reads the transaction for its response. That caller passes it to
    /// <see cref="ReleasedRetries.RefusalOf"/>, which saves a second read here.
    /// </summary>
    public bool IsReadBack { get; init; }

    /// <summary>True to add <see cref="RefundAdvice"/> to the refusal of a refund.</summary>
    public bool AdvisesOnRefunds { get; init; }

    /// <inheritdoc/>
    public override LedgerName? About => Ledger;

    /// <inheritdoc/>
    public override bool IsWrite => true;

    internal override List<RequestFault>? FindFaults()
    {
        var faults = base.FindFaults();
        for (var i = 0; Commands is not TransactionBatch && i < Commands.Count; i++)
        {
            if (ProblemOfId(Commands[i]) is { } problem)
            {
                faults ??= [];
                faults.Add(new RequestFault(Batch is null ? "$.id" : $"$.items[{i}]", problem));
            }
        }

        return faults;
    }

    /// <inheritdoc/>
    protected internal override ValueTask<IReadOnlyList<CommandResult>> SendAsync(
        ILedgerService ledgers, CancellationToken cancellationToken)
    {
        var submission = ledgers.SubmitAsync(Ledger, Commands, Batch, cancellationToken);
        var results = IsReadBack
            ? submission
            : ReleasedRetries.RefuseAsync(ledgers, Ledger, Commands, Batch is { IsAtomic: true }, submission, cancellationToken);
        return AdvisesOnRefunds ? new RefundAdvice(ledgers, Ledger).AddAsync(Commands, results, cancellationToken) : results;
    }

    private static string? ProblemOfId(Command command) => command switch
    {
        CapturePending part when part.Id == part.Reservation =>
            "The id names the new transaction, so it must differ from the id of the pending transaction.",
        ReverseTransaction undo when undo.Id == undo.Reverses =>
            "A transaction cannot reverse itself. The id names the new transaction, so it must differ from the original's.",
        _ => null,
    };
}
