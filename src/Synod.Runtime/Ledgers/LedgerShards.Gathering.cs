namespace Synod.Runtime;

/// <content>Single payments that take their steps together (docs/internals/cross-shard.md, "Gathered payments").</content>
public sealed partial class LedgerShards
{
    // A race may make a second gatherer, which is harmless.
    private PaymentGatherer Gatherer => field ??= new(shards, SubmitInSlicesAsync, RunGroupAsync, options.MaxLonePayments);

    // Throws only before any payment is sent.
    private async Task RunGroupAsync(WaitingPayment[] payments)
    {
        // Postings with different ids always have routes.
        var batch = RoutedBatch.TryRoute(TransactionBatch.Concat(Array.ConvertAll(payments, one => one.Posting)), info.Layout)!;
        var across = batch.HasAcross ? new CrossShardBatch(_across, batch, new CommandResults(payments.Length)) : null;
        if (await TryClaimInTimeAsync(batch, across?.Facts ?? Task.CompletedTask) is not { } ids)
        {
            // The cause may be a single id, which another shard has, or whose page of the index cannot be read.
            Array.ForEach(payments, one => one.Result.TrySetResult(null));
            return;
        }

        ShardMetrics.CountGroup(payments.Length);
        var group = new PaymentGroup(payments, _router.Share(batch, ids), ids.Validity with { IsGathered = true }, _across.Background);
        var calls = Enumerable.Repeat(Task.CompletedTask, shards.Count).ToArray();
        foreach (var (shard, numbers) in batch.Parts())
        {
            calls[shard] = group.RunAsync(numbers, () => SubmitToAsync(shards[shard], batch.Transactions, numbers, group));
        }

        await Task.WhenAll(
            _across.Late.WaitAsync(calls),
            across is null ? Task.CompletedTask : group.RunAsync(batch.Across(), () => across.RunGatheredAsync(group)));
    }

    /// <summary>Claims a group's ids, and waits for its facts. Returns null if either fails or is slow.</summary>
    private async Task<ClaimedIds?> TryClaimInTimeAsync(RoutedBatch batch, Task facts)
    {
        var claiming = _router.TryClaimAsync(batch, CancellationToken.None).AsTask();
        var both = Task.WhenAll(claiming, facts);
        await both.WaitAtMostAsync(CallBatcher.Patience, time);
        if (both.IsCompletedSuccessfully)
        {
            return await claiming;
        }

        _across.InBackground(async () => await ((await claiming)?.ReleaseUnusedAsync() ?? Task.CompletedTask));
        return null;
    }

    private async Task SubmitToAsync(IShard shard, TransactionBatch payments, int[] numbers, PaymentGroup group)
    {
        var results = await shard.SubmitAsync(payments.Select(numbers), group.ValidityFor(numbers), CancellationToken.None);
        foreach (var (number, result) in numbers.Zip(results))
        {
            if (result is CommandResult.Refused refused)
            {
                _ = group.RunAsync(
                    [number], async () => group.End(number, await ReconsiderAsync(shard, payments[number], group.Validity, refused)));
            }
            else
            {
                group.End(number, result);
            }
        }
    }
}
