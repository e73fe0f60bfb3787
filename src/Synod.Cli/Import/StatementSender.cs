using System.CommandLine;
using Synod.Client;
using Synod.Server.Previews;

namespace Synod.Cli;

/// <summary>
/// Sends the transactions of a bank's statement, and their reversals. They record money that has already moved, so they pass debit limits.
/// It sets <c>pastLimits</c> only once it has met a limited account, because the binary format lacks that field.
/// </summary>
/// <param name="countsLimits">True to send nothing past limits.</param>
internal sealed class StatementSender(SynodClient client, ImportLedger ledger, bool countsLimits, CancellationToken cancellationToken)
{
    // A transaction with all its metadata has about 5 KiB in JSON, and a request at most 16 MiB.
    private const int MaxJsonBatch = 1_000;

    private readonly LedgerLines _source = new(client, ledger.Name, cancellationToken);
    private readonly HashSet<AccountId> _unlimited = [];
    private bool _hasMetLimit;
    private bool _wasRefusedByLimit;

    /// <summary>A warning if a limit has refused lines; else null.</summary>
    public string? Warning =>
        countsLimits && _wasRefusedByLimit ? "a debit limit has refused lines. Leave out --count-limits to book them" : null;

    /// <summary><c>--count-limits</c></summary>
    public static Option<bool> CountLimitsOption() => new("--count-limits")
    {
        Description = "Count the booked lines against debit limits, as today's spending. Default: they pass limits.",
    };

    /// <summary>Submits independent transactions in order, each with its own result.</summary>
    public async Task<ItemResult[]> SubmitAllAsync(SubmitTransaction[] transactions)
    {
        var results = new List<ItemResult>(transactions.Length);
        if (await PassesLimitsAsync(transactions.SelectMany(DebitedBy)))
        {
            foreach (var some in transactions.Chunk(MaxJsonBatch))
            {
                results.AddRange(await SendPastLimitsAsync(() => SubmitFlaggedAsync(some)));
            }
        }
        else
        {
            results.AddRange(await client.SubmitBulkAsync(ledger.Name, transactions, cancellationToken).IncludingFailures());
        }

        _wasRefusedByLimit |= results.Exists(result => result.Problem?.Code == ProblemCodes.DebitLimitExceeded);
        return [.. results];
    }

    /// <summary>Sends independent reversals in one batch, each with its own result.</summary>
    /// <param name="reversals">The reversals.</param>
    /// <param name="originals">The transactions that they reverse.</param>
    public async Task<IReadOnlyList<ItemResult>> ReverseAllAsync(ReverseTransaction[] reversals, IEnumerable<TransactionDetails> originals)
    {
        return await PassesLimitsAsync(originals.SelectMany(CreditedBy))
            ? await SendPastLimitsAsync(() => SendBatchAsync(reversals.Select(one => one with { PastLimits = true })))
            : await SendBatchAsync(reversals);

        Task<IReadOnlyList<ItemResult>> SendBatchAsync(IEnumerable<ReverseTransaction> all) =>
            client.SubmitBatchAsync(ledger.Name, [.. all], cancellationToken: cancellationToken).IncludingFailures();
    }

    /// <exception cref="SynodProblemException">The ledger refuses it.</exception>
    public Task SubmitAsync(SubmitTransaction transaction) => SendAsync(
        DebitedBy(transaction),
        pastLimits => client.SubmitAsync(ledger.Name, transaction with { PastLimits = pastLimits }, cancellationToken));

    /// <param name="reversal">The reversal.</param>
    /// <param name="original">The transaction that it reverses.</param>
    /// <exception cref="SynodProblemException">The ledger refuses it.</exception>
    public Task ReverseAsync(ReverseTransaction reversal, TransactionDetails original) => SendAsync(
        CreditedBy(original),
        pastLimits => client.ReverseAsync(ledger.Name, reversal with { PastLimits = pastLimits }, cancellationToken));

    private static IEnumerable<AccountId> DebitedBy(SubmitTransaction transaction) =>
        transaction.Transfers.Select(transfer => transfer.Debit);

    private static IEnumerable<AccountId> CreditedBy(TransactionDetails original) => original.Transfers.Select(transfer => transfer.Credit);

    private static CliException MayNotPass(Problem refusal) => new(
        ExitCode.Refused,
        $"{refusal.Detail} The lines meet a debit limit. Use a key that may write to pass it, "
        + "or add --count-limits to count them as today's spending.");

    private static async Task<IReadOnlyList<ItemResult>> SendPastLimitsAsync(Func<Task<IReadOnlyList<ItemResult>>> send)
    {
        try
        {
            // The service refuses either the request or single items.
            var results = await send();
            var refusal = results.Select(result => result.Problem).FirstOrDefault(problem => problem?.Code == ProblemCodes.Forbidden);
            return refusal is null ? results : throw MayNotPass(refusal);
        }
        catch (SynodProblemException refusal) when (refusal.Problem.Code == ProblemCodes.Forbidden)
        {
            throw MayNotPass(refusal.Problem);
        }
    }

    private async Task SendAsync(IEnumerable<AccountId> debited, Func<bool, Task> send)
    {
        var pastLimits = await PassesLimitsAsync(debited);
        try
        {
            await send(pastLimits);
        }
        catch (SynodProblemException refusal) when (pastLimits && refusal.Problem.Code == ProblemCodes.Forbidden)
        {
            throw MayNotPass(refusal.Problem);
        }
        catch (SynodProblemException refusal) when (refusal.Problem.Code == ProblemCodes.DebitLimitExceeded)
        {
            _wasRefusedByLimit = true;
            throw;
        }
    }

    private Task<IReadOnlyList<ItemResult>> SubmitFlaggedAsync(SubmitTransaction[] transactions) => client
        .SubmitManyAsync(ledger.Name, Array.ConvertAll(transactions, one => one with { PastLimits = true }), cancellationToken)
        .IncludingFailures();

    private async Task<bool> PassesLimitsAsync(IEnumerable<AccountId> debited)
    {
        if (countsLimits)
        {
            return false;
        }

        if (!_hasMetLimit && await HaveLimitAsync(debited))
        {
            _hasMetLimit = true;
        }

        return _hasMetLimit;
    }

    private async Task<bool> HaveLimitAsync(IEnumerable<AccountId> accounts)
    {
        // Each request stays within one shard. A read across shards waits until no account changes, which may be never.
        var byShard = accounts.Where(id => !_unlimited.Contains(id)).Distinct().GroupBy(id => ledger.Layout.ShardOf(id));
        foreach (var some in byShard.SelectMany(ids => ids.Chunk(SynodClient.MaxAccounts)))
        {
            if (await HaveLimitOnShardAsync(some))
            {
                return true;
            }

            _unlimited.UnionWith(some);
        }

        return false;
    }

    private async Task<bool> HaveLimitOnShardAsync(AccountId[] accounts)
    {
        try
        {
            var read = await client.ReadAccountsAsync(ledger.Name, accounts, cancellationToken);
            return read.Any(account => account.DebitLimits is [_, ..]);
        }
        catch (SynodProblemException problem) when (problem.Problem.Code == ProblemCodes.AccountNotFound)
        {
            // The chart may open a missing account with limits.
            return await accounts.ToAsyncEnumerable().AnyAsync(async (id, _) => await _source.IsLimitedAsync(id), cancellationToken);
        }
        catch (SynodProblemException problem) when (problem.Problem.Code == ProblemCodes.Forbidden)
        {
            throw new CliException(
                ExitCode.Refused,
                $"This key cannot see whether the debited accounts have debit limits. {problem.Problem.Detail} "
                + "Use a key that may read them, or add --count-limits to count the lines against any limits.");
        }
    }
}
