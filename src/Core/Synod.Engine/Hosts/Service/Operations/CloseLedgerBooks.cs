namespace Synod.Engine.Hosts;

/// <summary>
/// Permanently closes a ledger's books for the time before a date: later postings cannot be effective before it. Repeating it is harmless,
/// and completes a closing that a failure interrupted.
/// </summary>
/// <param name="Before">The date, not in the future.</param>
public sealed record CloseLedgerBooks(LedgerName Ledger, Timestamp Before) : LedgerWrite<CommandResult>("close-books", Ledger)
{
    internal override async ValueTask<CommandResult> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        await (await service.FindBooksAsync(Ledger, cancellationToken)).CloseBooksAsync(Before, cancellationToken);
}
