using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <content>
/// Runs the transactions that leave the batch. Idempotent retries, and transactions with a missing account or mixed assets, are still
/// answered together. Each of the others becomes a <see cref="CrossShardTransaction"/>.
/// </content>
internal sealed partial class CrossShardBatch
{
    private Task RunAloneAsync(int[] rows, SubmitOptions submitOptions) =>
        rows is [] ? Task.CompletedTask : RunAloneAsync(rows, submitOptions, confirmed: []);

    // A deposed leader may not know an account. So an account counts as missing only after its shard has confirmed its leadership. Only the
    // transactions that need a confirmation wait for it, and stay without a result if it throws.
    private async Task RunAloneAsync(int[] rows, SubmitOptions submitOptions, int[] confirmed)
    {
        var transactions = Array.ConvertAll(rows, row => (IdOf(row), _rows[row].Home, new TransferList(TransactionOf(row).Transfers)));
        var (lastAborts, assets) = await _ledger.PriorFactsAsync(transactions, CancellationToken.None);
        await Task.WhenAll(rows.GroupBy(ShardToConfirm).Select(async group =>
        {
            if (group.Key is not { } shard)
            {
                await RunWithFactsAsync([.. group], lastAborts, assets, submitOptions);
                return;
            }

            await _ledger.Shards[shard].RunAsync(ConfirmLeadership.Instance, CancellationToken.None);
            await RunAloneAsync([.. group], submitOptions, [.. confirmed, shard]);
        }));

        // A refusal names the first missing account.
        int? ShardToConfirm(int row) => AccountsOf(row)
            .Where(account => !assets.ContainsKey(account))
            .Take(1)
            .Select(account => (int?)_ledger.Layout.ShardOf(account))
            .FirstOrDefault(shard => !confirmed.Contains(shard!.Value));
    }

    private async Task RunWithFactsAsync(
        int[] rows, Dictionary<TransactionId, int> lastAborts, Dictionary<AccountId, Asset> assets, SubmitOptions submitOptions)
    {
        var steps = new StepSender(submitOptions);
        await Task.WhenAll(rows.GroupBy(HomeToAsk).Select(async group =>
        {
            int[] open = group.Key is { } home
                ? await AnswerDecidedOrRefusedAsync(_ledger.Shards[home], [.. group], RefusalOf, submitOptions)
                : [.. group];
            var results = await TransactionRounds.RunAsync(steps, Array.ConvertAll(open, Create));
            foreach (var (row, result) in open.Zip(results))
            {
                _results.TryAnswer(_rows[row].Number, new Answer(result));
            }
        }));

        Refusal? RefusalOf(int row) => CrossShardTransaction.RefusalOfAssets(TransactionOf(row).Transfers, assets);

        int? HomeToAsk(int row) => _batch.IsKnown(_rows[row].Number) || RefusalOf(row) is not null ? _rows[row].Home : null;

        CrossShardTransaction Create(int row)
        {
            // A transaction that leaves the batch to run individually keeps its attempt number. If that attempt was aborted meanwhile,
            // another client may already have received a refusal, so a newer attempt must not start silently.
            var command = TransactionOf(row);
            var before = new PriorFacts(IsKnown: false, _rows[row].Attempt > 0 ? _rows[row].Attempt - 1 : lastAborts[command.Id], assets);
            return new CrossShardTransaction(
                _ledger, command, command.Id, _ledger.Shards[_rows[row].Home], new TransferList(command.Transfers), before, steps);
        }
    }
}
