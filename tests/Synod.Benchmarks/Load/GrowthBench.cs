using System.Diagnostics;
using System.Globalization;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>
/// One client sends single payments and notes its waits. A second one first opens accounts, and then posts as many transfers in batches of
/// the same size: both phases write as many entries, and so both save snapshots.
/// </summary>
/// <param name="from">How many accounts the shard has at first. All payments are between these.</param>
/// <param name="to">How many it has in the end.</param>
internal sealed class GrowthBench(int from, int to)
{
    private const int Batch = 4_000;

    // Transfers have numbers below those of the single payments.
    private long _nextPayment = to;

    /// <summary>The waits in both phases.</summary>
    /// <exception cref="BenchmarkException">Something was refused.</exception>
    public async Task<(PaymentWaits Growing, PaymentWaits Steady)> RunAsync(string? directory, CancellationToken cancellationToken)
    {
        var mix = new LoadPlan { Accounts = from }.Mix();
        await using var target = await ProcessTarget.StartAsync(mix, directory, acceptors: 1, cancellationToken);
        await target.PrepareAsync(cancellationToken);
        using var batches = target.Connect();
        await SendAsync(batches, 0, 1, cancellationToken);
        return (
            await MeasureAsync(
                target, (first, count) => target.OpenAsync(Enumerable.Range(first, count).Select(NameOf), cancellationToken),
                cancellationToken),
            await MeasureAsync(target, (first, count) => SendAsync(batches, first, count, cancellationToken), cancellationToken));
    }

    private static AccountId NameOf(int number) => AccountId.Parse(string.Create(CultureInfo.InvariantCulture, $"accounts:{number}"));

    private static async Task SendAsync(ILoadConnection connection, long first, int count, CancellationToken cancellationToken)
    {
        connection.Make(first, count);
        await connection.SendAsync(cancellationToken);
        if (connection.Check() is { Refused: > 0 } tally)
        {
            throw new BenchmarkException($"A transaction was not created: {tally.Example}");
        }
    }

    private async Task<PaymentWaits> MeasureAsync(ProcessTarget target, Func<int, int, Task> send, CancellationToken cancellationToken)
    {
        using var payer = target.Connect();
        var (waits, started) = (new LatencyHistogram(), Stopwatch.GetTimestamp());
        var load = Task.Run(
            async () =>
            {
                for (var first = from; first < to; first += Math.Min(Batch, to - first))
                {
                    await send(first, Math.Min(Batch, to - first));
                }
            },
            cancellationToken);
        do
        {
            var sent = Stopwatch.GetTimestamp();
            await SendAsync(payer, _nextPayment++, 1, cancellationToken);
            waits.Add(Stopwatch.GetElapsedTime(sent));
        }
        while (!load.IsCompleted);

        await load;
        return PaymentWaits.Of(Stopwatch.GetElapsedTime(started), waits);
    }
}

/// <summary>The waits of single payments during a phase.</summary>
/// <param name="Seconds">How long the phase took.</param>
/// <param name="MedianMs">The median wait.</param>
/// <param name="P999Ms">The wait that 999 of 1,000 stay below.</param>
/// <param name="LongestMs">The longest wait.</param>
internal sealed record PaymentWaits(double Seconds, double MedianMs, double P999Ms, double LongestMs)
{
    public static PaymentWaits Of(TimeSpan phase, LatencyHistogram waits) =>
        new(phase.TotalSeconds, waits.At(0.5).TotalMilliseconds, waits.At(0.999).TotalMilliseconds, waits.Max.TotalMilliseconds);

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"{Seconds:0.0} s; waits: median {MedianMs:0.0} ms, p99.9 {P999Ms:0} ms, longest {LongestMs:0} ms");
}
