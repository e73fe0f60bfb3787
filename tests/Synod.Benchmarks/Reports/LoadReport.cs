using System.Text.Json;
using System.Text.Json.Serialization;

namespace Synod.Benchmarks;

/// <summary>A measurement in readable units, with the load and the machine.</summary>
internal sealed record LoadReport(
    MachineReport Machine, string Target, int? Acceptors, LoadPlan Plan, long Transactions, long CrossShardTransactions, double Seconds,
    double TransactionsPerSecond, LatencyReport LatencyMs, double? CpuSeconds, double? CpuMicrosecondsPerTransaction,
    double ClientCpuSeconds, double? PeakMemoryMiB, double? DiskBytesPerTransaction,
    double? RestartSeconds, IReadOnlyList<LapReport> Laps, LatencyReport? SumsMs = null)
{
    public static LoadReport Of(MachineReport machine, string target, int? acceptors, LoadPlan plan, LoadMeasurement measured) => new(
        machine,
        target,
        acceptors,
        plan,
        measured.Transactions,
        measured.CrossShard,
        measured.Took.TotalSeconds,
        measured.PerSecond,
        LatencyReport.Of(measured.Latencies),
        measured.Cpu?.TotalSeconds,
        measured.Cpu?.TotalMicroseconds / measured.Transactions,
        measured.ClientCpu.TotalSeconds,
        measured.PeakMemory / Math.Pow(1024, 2),
        measured.DiskBytesPerTransaction,
        measured.Restart?.TotalSeconds,
        [.. measured.Laps.Select(LapReport.Of)],
        measured.Sums is { } sums ? LatencyReport.Of(sums) : null);

    /// <summary>Prints it as a table.</summary>
    public void WriteTo(TextWriter output)
    {
        var loop = Plan.Rate is { } rate ? $"open loop, {rate:0.##} requests/s, at most" : "closed loop,";
        (string, string)[] rows =
        [
            ("machine", Machine.ToString()),
            ("target", $"{Target}, {Plan.Ledgers} ledger(s) of {Plan.Shards} shard(s), {Acceptors?.ToString() ?? "?"} acceptor(s)"),
            ("load", $"{loop} {Plan.Connections} at a time, batch {Plan.Batch}, {(Plan.IsReal ? "real payments" : "plain transfers")}"),
            ("accounts", $"{Plan.Accounts}, {Plan.Distribution}"
                + (Plan.Distribution == Distribution.Zipf ? $" {Plan.Exponent}" : "")),
            ("transactions", $"{Transactions:N0} in {Seconds:0.00} s, {CrossShardTransactions:N0} between shards"),
            ("throughput", $"{TransactionsPerSecond:N0} transactions/s"),
            ("latency ms", $"p50 {LatencyMs.P50:0.00}  p90 {LatencyMs.P90:0.00}  p99 {LatencyMs.P99:0.00}  "
                + $"p99.9 {LatencyMs.P999:0.00}  max {LatencyMs.Max:0.00}  ({LatencyMs.Requests:N0} requests)"),
            ("cpu", $"{Known(CpuSeconds, "0.00", " s")}, {Known(CpuMicrosecondsPerTransaction, "0.0", " us a transaction")}"
                + $"; this process {ClientCpuSeconds:0.00} s"),
            ("peak memory", Known(PeakMemoryMiB, "0", " MiB")),
            ("on disk", Known(DiskBytesPerTransaction, "0", " bytes a transaction")),
            ("restart", Known(RestartSeconds, "0.00", " s from the start of the process to the first balance read")),
        ];
        foreach (var (name, value) in rows)
        {
            output.WriteLine($"{name,-13} {value}");
        }

        if (SumsMs is { } sums)
        {
            output.WriteLine(
                $"{"sums ms",-13} p50 {sums.P50:0.00}  p90 {sums.P90:0.00}  p99 {sums.P99:0.00}  max {sums.Max:0.00}  "
                + $"({sums.Requests:N0} sums, {sums.Requests / Seconds:0.0} a second)");
        }

        if (Laps.Count > 1)
        {
            WriteLaps(output);
        }
    }

    private void WriteLaps(TextWriter output)
    {
        output.WriteLine();
        output.WriteLine($"{"lap",5} {"transactions",13} {"a second",10} {"p99 ms",8} {"us cpu",7} {"MiB",6}");
        for (var i = 0; i < Laps.Count; i++)
        {
            var lap = Laps[i];
            output.WriteLine(
                $"{i + 1,5} {lap.Transactions,13:N0} {lap.TransactionsPerSecond,10:N0} {lap.P99Ms,8:0.0} "
                + $"{Known(lap.CpuMicrosecondsPerTransaction, "0.00", ""),7} {Known(lap.MemoryMiB, "0", ""),6}");
        }
    }

    private static string Known(double? value, string format, string unit) =>
        value is { } known ? known.ToString(format, provider: null) + unit : "-";
}

/// <summary>A part of a load that was measured separately. Laps show whether transactions get slower as the store grows.</summary>
internal sealed record LapReport(
    long Transactions, double TransactionsPerSecond, double P99Ms, double? CpuMicrosecondsPerTransaction, double? MemoryMiB)
{
    public static LapReport Of(LoadMeasurement lap) => new(
        lap.Transactions,
        lap.PerSecond,
        lap.Latencies.At(0.99).TotalMilliseconds,
        lap.Cpu?.TotalMicroseconds / lap.Transactions,
        lap.Memory / Math.Pow(1024, 2));
}

/// <summary>Latencies of requests, in milliseconds.</summary>
internal sealed record LatencyReport(long Requests, double P50, double P90, double P99, double P999, double Max)
{
    public static LatencyReport Of(LatencyHistogram latencies) => new(
        latencies.Count,
        latencies.At(0.5).TotalMilliseconds,
        latencies.At(0.9).TotalMilliseconds,
        latencies.At(0.99).TotalMilliseconds,
        latencies.At(0.999).TotalMilliseconds,
        latencies.Max.TotalMilliseconds);
}

/// <summary>Writes reports to files.</summary>
internal static class JsonFile
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower) },
    };

    /// <summary>Writes a report to a file, if one is named.</summary>
    public static async Task WriteAsync<T>(string? file, T report, CancellationToken cancellationToken)
    {
        if (file is not null)
        {
            await File.WriteAllTextAsync(file, JsonSerializer.Serialize(report, Options) + "\n", cancellationToken);
        }
    }
}
