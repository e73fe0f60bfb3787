using System.Collections.Concurrent;
using System.Numerics;
using Synod.Client;
using Synod.Import;
using Synod.Runtime;

namespace Synod.Server.Previews;

/// <summary>The postings of a ledger behind a client.</summary>
internal sealed class LedgerLines(ISynodClient client, LedgerName ledger, CancellationToken cancellationToken) : ILedgerLines
{
    private static readonly ParallelOptions Lists = new() { MaxDegreeOfParallelism = 4 };

    private Chart? _chart;

    public static BookedTransaction Of(TransactionDetails known) =>
        new(known.Id, known.Resolution?.Transfers ?? known.Transfers, known.Reference, known.Metadata ?? Metadata.None, known.EffectiveAt)
        {
            Revision = known.Revision,
            OriginalReference = known.OriginalReference,
            Reverses = known.Reverses,
            IsUndone = known.IsUndone(),
            IsUndo = known.Reverses is { } original && known.Id == ImportedLine.UndoOf(original),
        };

    public async IAsyncEnumerable<BookedLine> ReadAsync(AccountId account, Timestamp from, Timestamp? before)
    {
        await using var items = client.ReadStatementAsync(ledger, account, from, before, cancellationToken: cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        while (await MoveAsync(items))
        {
            if (items.Current is { EffectiveAt: { } date } item)
            {
                yield return new BookedLine(item.Transaction, date, item.DebitPosted - item.CreditPosted, date != item.Timestamp);
            }
        }
    }

    public async Task<Metadata?> FindStandingAsync(TransactionId id) =>
        await client.FindTransactionAsync(ledger, id, local: true, cancellationToken) is { Reverses: null, ReversedBy: null } known
            ? known.Metadata ?? Metadata.None
            : null;

    public async Task<IReadOnlyDictionary<TransactionId, BookedTransaction>> FindAsync(IEnumerable<TransactionId> ids)
    {
        var found = new ConcurrentDictionary<TransactionId, BookedTransaction>();
        await Parallel.ForEachAsync(ids.Chunk(TransactionFilter.MaxIds), Lists, async (some, _) =>
        {
            await foreach (var known in ListAsync(new TransactionQuery { Ids = some }))
            {
                found[known.Id] = known;
            }
        });
        return found;
    }

    public IAsyncEnumerable<BookedTransaction> FindMarkedAsync(string key, string value) =>
        ListAsync(new TransactionQuery { Metadata = Metadata.None.With(key, value) });

    public async Task<BookedAccount?> FindAccountAsync(AccountId account) =>
        await client.FindAccountAsync(ledger, account, cancellationToken: cancellationToken) is { } known
            ? new(known.Asset, known.NormalSide) { Metadata = known.Metadata ?? Metadata.None, Revision = known.Revision }
            : null;

    public async Task<Asset?> FindChartAssetAsync(AccountId account) => (await ReadChartAsync()).NewAccount(account)?.Asset;

    public async Task<bool> IsLimitedAsync(AccountId account) =>
        await client.FindAccountAsync(ledger, account, cancellationToken: cancellationToken) is { } known
            ? known.DebitLimits is [_, ..]
            : (await ReadChartAsync()).RuleOf(account)?.DebitLimits is [_, ..];

    public async Task<BigInteger> ReadDebitAsync(AccountId account, Timestamp before)
    {
        var period = await client.ReadPeriodStatementAsync(ledger, account, new(default, before), 1, cancellationToken: cancellationToken);
        return period.Debits - period.Credits ?? throw new SynodProtocolException("The statement of a period has no totals.");
    }

    private static async ValueTask<bool> MoveAsync(IAsyncEnumerator<StatementItem> items)
    {
        try
        {
            return await items.MoveNextAsync();
        }
        catch (SynodProblemException problem) when (problem.Problem.Code is ProblemCodes.AccountNotFound or ProblemCodes.LedgerNotFound)
        {
            // An import opens no account and creates no ledger for lines that it leaves out, so either may be missing.
            return false;
        }
    }

    private async Task<Chart> ReadChartAsync()
    {
        if (_chart is null)
        {
            var chart = await client.ReadChartAsync(ledger, cancellationToken);
            _chart = Chart.Create(chart.Revision, chart.Rules)!;
        }

        return _chart;
    }

    private IAsyncEnumerable<BookedTransaction> ListAsync(TransactionQuery query) =>
        client.ListTransactionsAsync(ledger, query, cancellationToken: cancellationToken).Select(Of);
}

/// <summary>The state of an imported transaction.</summary>
internal static class ImportedTransactions
{
    /// <summary>True if <c>synod import undo</c> has reversed it.</summary>
    public static bool IsUndone(this TransactionDetails transaction) =>
        transaction.ReversedBy is { } reversal && reversal == ImportedLine.UndoOf(transaction.Id);
}
