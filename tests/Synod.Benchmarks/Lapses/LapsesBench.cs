using System.Diagnostics;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Benchmarks;

/// <summary>
/// One run of <c>lapses</c>. Every account of a load gets a grant from one giver, and single payments run through the common expiry. The
/// giver must get back exactly the credit that payments before the expiry have left, so no later payment has drawn any.
/// </summary>
internal sealed class LapsesBench(ProcessTarget target, TransferMix mix, CancellationToken stop)
{
    // Some payments take more, so that some grants are used up.
    private const uint Credit = 9_000;

    private static readonly AccountId Giver = AccountId.Parse("promotions");
    private static readonly TimeSpan PayingBefore = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);

    // The lapses have stopped if the giver gets nothing for this long.
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();

    // All guarded by _lock. A payment counts as before the expiry by the time of its block.
    private readonly uint[] _drawn = new uint[mix.Accounts.Names.Length];
    private readonly LatencyHistogram _before = new();
    private readonly LatencyHistogram _during = new();
    private long _allDrawn;

    private long _payments;
    private volatile bool _isOver;

    /// <exception cref="BenchmarkException">Something was refused, the grants came too late, or the lapses do not add up.</exception>
    public async Task<LapsesResult> RunAsync(TimeSpan expireAfter, int payers)
    {
        await target.PrepareAsync(stop);
        await target.OpenAsync([Giver], stop);
        var (memory, start) = (GC.GetTotalMemory(forceFullCollection: true), DateTimeOffset.UtcNow);
        var expiry = start + expireAfter;
        await GiveAsync(Timestamp.From(expiry));
        var giving = DateTimeOffset.UtcNow - start;
        var bytes = (GC.GetTotalMemory(forceFullCollection: true) - memory) / _drawn.Length;
        await Pause.ForAsync(
            expiry - PayingBefore - DateTimeOffset.UtcNow is { TotalMilliseconds: >= 1 } rest
                ? rest
                : throw new BenchmarkException($"Giving the grants took {giving.TotalSeconds:0} s. Raise --expire-after.", ExitCode.Usage),
            stop);

        var paying = Task.WhenAll(Enumerable.Range(0, payers).Select(_ => Task.Run(() => PayAsync(Timestamp.From(expiry)), stop)));
        await Pause.ForAsync(PayingBefore, stop);
        await AwaitLapsesAsync(paying);
        var lapsing = DateTimeOffset.UtcNow - expiry;
        _isOver = true;
        await paying;
        return await ReadMissingAsync() is not 0 and var missing
            ? throw new BenchmarkException($"The lapses differ by {missing} from the credit that was left at the expiry.")
            : new LapsesResult(
                giving.TotalSeconds, bytes, _before.Count, PaymentWaits.Of(PayingBefore, _before), _during.Count,
                PaymentWaits.Of(lapsing, _during));
    }

    private static CommandResult.Done Require(CommandResult result) =>
        result as CommandResult.Done ?? throw new BenchmarkException($"A transaction was not created: {result}");

    private async Task GiveAsync(Timestamp expiry)
    {
        TransferExpiry[] expiries = [new(0, expiry)];
        foreach (var holders in mix.Accounts.Names.Chunk(LoadPlan.MaxBatch))
        {
            var grants = holders.Select(holder => new SubmitTransaction(
                TransactionId.Parse(Guid.NewGuid().ToString("N")), new Transfer(Giver, holder, new Amount(Credit)))
            {
                Expiries = expiries,
            });
            foreach (var result in await target.SubmitAsync([.. grants], stop))
            {
                Require(result);
            }
        }
    }

    private async Task PayAsync(Timestamp expiry)
    {
        while (!_isOver)
        {
            var number = Interlocked.Increment(ref _payments);
            var (payment, sent) = (BenchTransaction.Of(mix, number, new uint[1]), Stopwatch.GetTimestamp());
            var isBefore = Require((await target.SubmitAsync(payment, stop))[0]).Place.Timestamp < expiry;
            var (wait, (payer, _, amount)) = (Stopwatch.GetElapsedTime(sent), mix.At(number));
            lock (_lock)
            {
                var drawn = isBefore ? Math.Min(amount, Credit - _drawn[payer]) : 0;
                (_drawn[payer], _allDrawn) = (_drawn[payer] + drawn, _allDrawn + drawn);
                (isBefore ? _before : _during).Add(wait);
            }
        }
    }

    private async Task AwaitLapsesAsync(Task paying)
    {
        var (last, since) = (long.MaxValue, Stopwatch.GetTimestamp());
        while (!paying.IsCompleted && await ReadMissingAsync() is > 0 and var missing && Stopwatch.GetElapsedTime(since) < Stall)
        {
            (last, since) = (missing, missing == last ? since : Stopwatch.GetTimestamp());
            await Pause.ForAsync(Poll, stop);
        }
    }

    /// <returns>The credit that was left at the expiry and that the giver has not got back.</returns>
    private async Task<long> ReadMissingAsync()
    {
        var returned = (long)(await target.ReadTotalsAsync(Giver, stop)).CreditsPosted.Value;
        lock (_lock)
        {
            return (Credit * _drawn.LongLength) - _allDrawn - returned;
        }
    }
}
