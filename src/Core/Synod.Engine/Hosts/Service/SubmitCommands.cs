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

    /// <inheritdoc/>
    protected internal override ValueTask<IReadOnlyList<CommandResult>> SendAsync(
        ILedgerService ledgers, CancellationToken cancellationToken) => AdvisesOnRefunds
            ? new RefundAdvice(ledgers, Ledger).AddAsync(Commands, SubmitAsync(ledgers, cancellationToken), cancellationToken)
            : SubmitAsync(ledgers, cancellationToken);

    private ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(ILedgerService ledgers, CancellationToken cancellationToken)
    {
        var submission = ledgers.SubmitAsync(Ledger, Commands, Batch, cancellationToken);
        return IsReadBack
            ? submission
            : ReleasedRetries.RefuseAsync(ledgers, Ledger, Commands, Batch is { IsAtomic: true }, submission, cancellationToken);
    }
}
