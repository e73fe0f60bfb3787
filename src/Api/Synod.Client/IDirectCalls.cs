using System.Runtime.CompilerServices;

namespace Synod.Client;

/// <summary>
/// The calls that a <see cref="SynodClient"/> hands straight to an embedded ledger, mostly for speed. It sends all others to the routes of
/// the API, so a new call needs no member here.
/// </summary>
/// <remarks>Each member does what the method of its name in <see cref="ISynodClient"/> does.</remarks>
internal interface IDirectCalls
{
    /// <summary>Creates a ledger exactly as given, without the values of a declaration.</summary>
    Task<Written<LedgerSummary>> CreateLedgerAsync(CreateLedger ledger, CancellationToken cancellationToken);

    Task<string?> WhyNotReadyAsync(CancellationToken cancellationToken);

    Task<Written<AccountDetails>> OpenAccountAsync(LedgerName ledger, OpenAccount account, CancellationToken cancellationToken);

    Task<IReadOnlyList<ItemResult>> OpenAccountsAsync(
        LedgerName ledger, IReadOnlyList<OpenAccount> accounts, CancellationToken cancellationToken);

    Task<AccountDetails> ChangeAccountAsync(LedgerName ledger, ChangeAccount change, CancellationToken cancellationToken);

    Task<AccountDetails> ReadAccountAsync(LedgerName ledger, AccountId id, ReadPoint? at, bool local, CancellationToken cancellationToken);

    /// <summary>Submits, posts, captures, voids or reverses a transaction.</summary>
    /// <param name="id">The transaction to return.</param>
    /// <param name="method">The client's method, which names the span.</param>
    Task<Written<TransactionDetails>> WriteAsync(
        LedgerName ledger, Command command, TransactionId id, CancellationToken cancellationToken, [CallerMemberName] string method = "");

    Task<IReadOnlyList<ItemResult>> SubmitManyAsync(
        LedgerName ledger, IReadOnlyList<SubmitTransaction> transactions, CancellationToken cancellationToken);

    Task<IReadOnlyList<ItemResult>> SubmitBatchAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken);

    Task<Written<TransactionDetails>> SettleAsync(LedgerName ledger, SettlePending settlement, CancellationToken cancellationToken);

    Task<IReadOnlyList<ItemResult>> CorrectAsync(
        LedgerName ledger, CorrectTransaction correction, bool preview, CancellationToken cancellationToken);

    Task<TransactionDetails> ChangeMetadataAsync(LedgerName ledger, ChangeMetadata change, CancellationToken cancellationToken);

    Task<GrantExpiryDetails> ChangeGrantAsync(LedgerName ledger, ChangeGrant change, CancellationToken cancellationToken);

    Task<TransactionDetails> ReadTransactionAsync(LedgerName ledger, TransactionId id, bool local, CancellationToken cancellationToken);
}
