using System.CommandLine;

namespace Synod.Benchmarks;

/// <summary><c>tenants</c>: measures a server with many sleeping ledgers.</summary>
internal static class TenantsCommand
{
    public static Command Build()
    {
        var ledgers = LoadOptions.Of("--ledgers", "How many ledgers have a payment.", 100_000);
        var listed = LoadOptions.Of("--listed", "Fills the list up to this many, quickly: the added ledgers have no blocks.", 0);
        var inUse = LoadOptions.Of("--in-use", "How many ledgers get payments during the rounds, each on one connection.", 100);
        var rounds = LoadOptions.Of("--rounds", "How often they are measured, among the others and alone.", 5);
        var seconds = LoadOptions.Of("--duration", "The seconds of one measurement.", 5);
        var keep = LoadOptions.Of<string?>("--keep", "A directory that keeps the store, so that a later run goes on filling it.", null);
        var directory = LoadOptions.Of<string?>("--directory", "Where stores are made, on a disk. They are deleted afterwards.", null);
        var json = LoadOptions.Of<string?>("--json", "A file for the result.", null);
        var command = new Command("tenants", "Creation, start, first calls and payments on a server with many sleeping ledgers.")
        {
            ledgers, listed, inUse, rounds, seconds, keep, directory, json,
        };
        command.SetAction(async (parsed, stop) =>
        {
            var plan = new TenantsPlan(
                parsed.GetValue(ledgers), parsed.GetValue(listed), parsed.GetValue(inUse), Rounds.Checked(parsed.GetValue(rounds)),
                TimeSpan.FromSeconds(parsed.GetValue(seconds)));
            if (plan.InUse < 1 || plan.Ledgers <= plan.InUse || plan.Duration <= TimeSpan.Zero)
            {
                throw new BenchmarkException("--in-use and --duration are at least 1, and --ledgers exceeds --in-use.", ExitCode.Usage);
            }

            var parent = parsed.GetValue(directory);
            using var scratch = BenchDirectory.Create(parent);
            var bench = new TenantsBench(plan, parsed.InvocationConfiguration.Output, stop);
            var many = parsed.GetValue(keep) ?? Path.Combine(scratch.Root, "many");
            var result = await bench.RunAsync(many, Path.Combine(scratch.Root, "few"));
            await JsonFile.WriteAsync(parsed.GetValue(json), new TenantsReport(MachineReport.Of(parent), plan, result), stop);
        });
        return command;
    }
}

/// <summary>The options of <c>tenants</c>.</summary>
internal sealed record TenantsPlan(int Ledgers, int Listed, int InUse, int Rounds, TimeSpan Duration);

/// <summary>The file of <c>tenants</c>.</summary>
internal sealed record TenantsReport(MachineReport Machine, TenantsPlan Plan, TenantsResult Result);

/// <summary>The measurements of <c>tenants</c>.</summary>
/// <param name="Creation">Each thousand ledgers that this run has made, with their accounts and their payment.</param>
/// <param name="Start">From the start of the process until it is ready.</param>
/// <param name="FirstCalls">Reads of an account in sleeping ledgers, one at a time.</param>
/// <param name="SecondCalls">The same reads again.</param>
/// <param name="Among">The payments of each round, among the sleeping ledgers.</param>
/// <param name="Alone">The same on a server that has no others.</param>
internal sealed record TenantsResult(
    IReadOnlyList<ServerCost> Creation, ServerCost Start, ServerCost FirstCalls, ServerCost SecondCalls, IReadOnlyList<ServerCost> Among,
    IReadOnlyList<ServerCost> Alone);

/// <summary>The time and the server's CPU time for some operations, and the server's most resident memory since its start.</summary>
internal sealed record ServerCost(long Count, double Seconds, double CpuSeconds, long PeakMiB)
{
    public double PerSecond => Count / Seconds;

    public double CpuMilliseconds => 1_000 * CpuSeconds / Count;

    public override string ToString() =>
        $"{Count,7:N0} in {Seconds,6:N2} s, each {1_000 / PerSecond,9:N3} ms and {CpuMilliseconds,9:N3} ms of CPU, peak {PeakMiB,5:N0} MiB";
}
