using Synod.Client;

namespace Synod.Gateway;

/// <summary>
/// One call of an endpoint or of the embedded client, with the steps that both have. They take parsed values, check no rights, and throw a
/// <see cref="ProblemException"/> for a refusal.
/// </summary>
internal abstract class LedgerCall
{
    /// <summary>Takes a request to the <see cref="OperationRunner"/>.</summary>
    public abstract Task<T> RunAsync<T>(ServiceRequest<T> request);

    public Task<T> RunAsync<T>(LedgerName ledger, ILedgerQuery<T> query) => RunAsync(new RunQuery<T>(ledger, query));

    /// <summary>Submits one command.</summary>
    /// <param name="ambiguity">The detail of the refusal if the request is ambiguous; otherwise null.</param>
    public async Task<CommandResult> SubmitAsync(string kind, LedgerName ledger, Command command, string? ambiguity = null)
    {
        IReadOnlyList<Command> commands = ambiguity is null
            ? [command]
            : new AmbiguousCommands<Command>([command], new Dictionary<int, string> { [0] = ambiguity });
        var submit = new SubmitCommands(kind, ledger, commands) { IsReadBack = true, AdvisesOnRefunds = command is ReverseTransaction };
        return (await RunAsync(submit))[0];
    }

    public Task<IReadOnlyList<CommandResult>> SubmitBatchAsync(LedgerName ledger, IReadOnlyList<Command> items, BatchOptions batch) =>
        RunAsync(new SubmitCommands(SubmitCommands.BatchKind, ledger, items, batch) { AdvisesOnRefunds = true });

    /// <summary>Returns the result of each transaction of a correction.</summary>
    public async Task<IReadOnlyList<OrderStep>> CorrectAsync(LedgerName ledger, CorrectTransaction correction, bool isPreview)
    {
        var steps = await RunAsync(new CorrectOrder(ledger, correction, isPreview));
        if (steps is [{ Result: CommandResult.Refused or CommandResult.Failed } only])
        {
            _ = ProblemMapper.Done(only.Result);
        }

        return steps;
    }

    // A repeat's place is that of the transaction, and not that of an earlier change.
    public async Task<GrantExpiryDetails> ChangeGrantAsync(LedgerName ledger, ChangeGrant change, string? ambiguity = null)
    {
        var result = await SubmitAsync("change-grant", ledger, change, ambiguity);
        return ProblemMapper.Done(result) is { IsRepeat: false, Place: var place }
            ? new GrantExpiryDetails(place.Shard, place.Height, place.Index, place.Timestamp)
            : new GrantExpiryDetails(null, null, null, null);
    }

    /// <summary>The account after a command about it.</summary>
    public async Task<AccountDetails> ReadBackAsync(LedgerName ledger, AccountId id, CommandResult result) => ResponseMapper.Of(
        await ReadBackAsync<AccountView>(ledger, result, consistency => new FindAccount(id, null, consistency), view => view.Seen));

    /// <summary>The transaction after a command about it.</summary>
    public Task<TransactionView> ReadBackAsync(LedgerName ledger, TransactionId id, CommandResult result) =>
        ReadBackAsync<TransactionView>(ledger, result, consistency => new FindTransaction(id, consistency), view => view.Seen);

    private async Task<T> ReadBackAsync<T>(
        LedgerName ledger, CommandResult result, Func<ReadConsistency, ILedgerQuery<T?>> query, Func<T, Seen> seen)
        where T : class
    {
        var place = ProblemMapper.Done(result).Place;
        try
        {
            var view = await RunAsync(ledger, query(ReadConsistency.Local));
            if (view is null || seen(view).Height < place.Height)
            {
                view = await RunAsync(ledger, query(ReadConsistency.Strong));
            }

            return view ?? throw new InvalidOperationException("The item that was just written cannot be found.");
        }
        catch (UnavailableException e)
        {
            // "Unavailable" would wrongly claim that nothing happened.
            throw new OutcomeUnknownException(
                "The write succeeded, but its result cannot be read now. Repeat the request with the same id to see it.", e);
        }
    }
}
