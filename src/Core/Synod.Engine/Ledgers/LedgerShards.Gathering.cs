using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <content>
/// Runs the groups of single payments that <see cref="PaymentBatcher"/> forms (docs/internals/cross-shard.md, "Gathered payments").
/// </content>
public sealed partial class LedgerShards
{
    // A race may make a second gatherer, which is harmless.
    private PaymentBatcher Gatherer => field ??= new(shards, SubmitInRoundsAsync, RunGroupAsync, options.MaxLonePayments);

    // Runs a group of payments as one batch. It can throw only before any payment has been sent to a shard.
    private async Task RunGroupAsync(WaitingPayment[] payments)
    {
        // TryRoute cannot fail here: a group has only plain postings, and their ids differ.
        var batch = RoutedBatch.TryRoute(TransactionBatch.Concat(Array.ConvertAll(payments, one => one.Posting)), info.Layout)!;
        var across = batch.HasAcross ? new CrossShardBatch(_across, batch, new CommandResults(payments.Length)) : null;
        if (await TryClaimInTimeAsync(batch, across?.Facts ?? Task.CompletedTask) is not { } ids)
        {
            // Let each payment run alone, since a single id may have made the whole group fail: another shard may have that id, or its
            // index page may be unreadable.
            Array.ForEach(payments, one => one.Result.TrySetResult(null));
            return;
        }

        ShardMetrics.CountGroup(payments.Length);
        var group = new PaymentGroup(payments, _router.Share(batch, ids), ids.SubmitOptions with { IsGathered = true }, _across.Background);
        var calls = Enumerable.Repeat(Task.CompletedTask, shards.Count).ToArray();
        foreach (var (shard, numbers) in batch.Parts())
        {
            calls[shard] = group.RunAsync(numbers, () => SubmitGatheredToAsync(shards[shard], batch.Transactions, numbers, group));
        }

        await Task.WhenAll(
            _across.Late.WaitAsync(calls),
            across is null ? Task.CompletedTask : group.RunAsync(batch.Across(), () => across.RunGatheredAsync(group)));
    }

    /// <summary>
    /// Reserves (claims) the transaction ids of a group of payments, and waits for <paramref name="facts"/>, the lookup of assets and
    /// earlier attempts. Returns null if either fails or is slow, and then releases the claim in the background.
    /// </summary>
    private async Task<ClaimedIds?> TryClaimInTimeAsync(RoutedBatch batch, Task facts)
    {
        var claiming = _router.TryClaimAsync(batch, CancellationToken.None).AsTask();
        var both = Task.WhenAll(claiming, facts);
        await both.WaitAtMostAsync(PaymentBatcher.Patience, time);
        if (both.IsCompletedSuccessfully)
        {
            return await claiming;
        }

        _across.InBackground(async () =>
        {
            if (await claiming is { } unused)
            {
                await unused.ReleaseUnusedAsync();
            }
        });
        return null;
    }

    private async Task SubmitGatheredToAsync(IShard shard, TransactionBatch payments, int[] numbers, PaymentGroup group)
    {
        var results = await shard.SubmitAsync(payments.Select(numbers), group.SubmitOptionsFor(numbers), CancellationToken.None);
        foreach (var (number, result) in numbers.Zip(results))
        {
            if (result is CommandResult.Refused refused)
            {
                _ = group.RunAsync(
                    [number], async () => group.End(number, await ReconsiderAsync(shard, payments[number], group.SubmitOptions, refused)));
            }
            else
            {
                group.End(number, result);
            }
        }
    }
}
