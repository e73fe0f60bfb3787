using System.CommandLine;
using Synod.Client;

namespace Synod.Cli;

/// <summary>
/// Sends the transactions of a bank's statement, and their reversals. They record money that has already moved, so they pass debit limits.
/// It sets <c>pastLimits</c> only once it has met a limited account, because the binary format lacks that field.
/// </summary>
/// <param name="countsLimits">True to send nothing past limits.</param>
internal sealed class StatementSender(SynodClient client, ImportLedger ledger, bool countsLimits, CancellationToken cancellationToken)
{
    private const string Field = "pastLimits";

    // A transaction with all its metadata has about 5 KiB in JSON, and a request at most 16 MiB.
    private const int MaxJsonBatch = 1_000;

    private readonly HashSet<AccountId> _unlimited = [];
    private bool _hasMetLimit;
    private bool _wasRefusedByLimit;
    private Problem? _refusalOfField;

    /// <summary>A warning about lines that were counted against limits; null for none.</summary>
    public string? Warning
    {
        get
        {
            if (_refusalOfField is { } refusal)
            {
                return $"the service refused {Field}, so these transactions count against debit limits. {refusal.Detail?.TrimEnd('.')}";
            }

            return countsLimits && _wasRefusedByLimit ? "a debit limit has refused lines. Leave out --count-limits to book them" : null;
        }
    }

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
                results.AddRange(await SendPastLimitsAsync(some, SubmitFlaggedAsync, SubmitBulkAsync));
            }
        }
        else
        {
            results.AddRange(await SubmitBulkAsync(transactions));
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
            ? await SendPastLimitsAsync(reversals, all => SendBatchAsync(all.Select(one => one with { PastLimits = true })), SendBatchAsync)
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

    // A consortium ledger refuses the field, as does a service of 1.10 with --max-format 10. A key may lack the permission.
    private static bool RefusesField(Problem? problem) => problem?.Code switch
    {
        ProblemCodes.UpgradeIncomplete or ProblemCodes.LedgerConflict =>
            problem.Detail?.Contains(Field, StringComparison.Ordinal) == true,
        ProblemCodes.Forbidden => true,
        _ => false,
    };

    private async Task SendAsync(IEnumerable<AccountId> debited, Func<bool, Task> send)
    {
        var pastLimits = await PassesLimitsAsync(debited);
        try
        {
            await send(pastLimits);
        }
        catch (SynodProblemException refusal) when (pastLimits && RefusesField(refusal.Problem))
        {
            _refusalOfField = refusal.Problem;
            await send(false);
        }
        catch (SynodProblemException refusal) when (refusal.Problem.Code == ProblemCodes.DebitLimitExceeded)
        {
            _wasRefusedByLimit = true;
            throw;
        }
    }

    private async Task<IReadOnlyList<ItemResult>> SendPastLimitsAsync<T>(
        T[] items, Func<T[], Task<IReadOnlyList<ItemResult>>> sendFlagged, Func<T[], Task<IReadOnlyList<ItemResult>>> sendPlain)
    {
        ItemResult[] results;
        try
        {
            results = [.. await sendFlagged(items)];
        }
        catch (SynodProblemException refusal) when (RefusesField(refusal.Problem))
        {
            _refusalOfField = refusal.Problem;
            return await sendPlain(items);
        }

        // The service may refuse single items, and not the request.
        var refused = Enumerable.Range(0, results.Length).Where(i => RefusesField(results[i].Problem)).ToArray();
        if (refused.Length > 0)
        {
            _refusalOfField = results[refused[0]].Problem;
            var again = await sendPlain([.. refused.Select(i => items[i])]);
            foreach (var (i, result) in refused.Zip(again))
            {
                results[i] = result;
            }
        }

        return results;
    }

    private Task<IReadOnlyList<ItemResult>> SubmitFlaggedAsync(SubmitTransaction[] transactions) => client
        .SubmitManyAsync(ledger.Name, Array.ConvertAll(transactions, one => one with { PastLimits = true }), cancellationToken)
        .IncludingFailures();

    private Task<IReadOnlyList<ItemResult>> SubmitBulkAsync(SubmitTransaction[] transactions) =>
        client.SubmitBulkAsync(ledger.Name, transactions, cancellationToken).IncludingFailures();

    private async Task<bool> PassesLimitsAsync(IEnumerable<AccountId> debited)
    {
        if (countsLimits || _refusalOfField is not null)
        {
            return false;
        }

        if (!_hasMetLimit && await MayHaveLimitAsync(debited))
        {
            _hasMetLimit = true;
        }

        return _hasMetLimit;
    }

    private async Task<bool> MayHaveLimitAsync(IEnumerable<AccountId> accounts)
    {
        try
        {
            // Each request stays within one shard. A read across shards waits until no account changes, which may be never.
            var byShard = accounts.Where(id => !_unlimited.Contains(id)).Distinct().GroupBy(id => ledger.Layout.ShardOf(id));
            foreach (var some in byShard.SelectMany(ids => ids.Chunk(SynodClient.MaxAccounts)))
            {
                var read = await client.ReadAccountsAsync(ledger.Name, some, cancellationToken);
                if (read.Any(account => account.DebitLimits is [_, ..]))
                {
                    return true;
                }

                _unlimited.UnionWith(some);
            }

            return false;
        }
        catch (SynodProblemException problem) when (problem.Problem.Code is ProblemCodes.AccountNotFound or ProblemCodes.Forbidden)
        {
            // The chart may open a missing account with limits, and an account that the key may not read may have some.
            return true;
        }
    }
}
