using System.CommandLine;

namespace Synod.Benchmarks;

/// <summary><c>lapses</c>: measures payments while many grants expire at one instant.</summary>
internal static class LapsesCommand
{
    public static Command Build()
    {
        var grants = LoadOptions.Of("--grants", "How many accounts get a grant.", 1_000_000);
        var after = LoadOptions.Of("--expire-after", "Seconds from the first grant to the expiry, which must cover giving them all.", 60);
        var connections = LoadOptions.Of("--connections", "Concurrent single payments.", 8);
        var directory = LoadOptions.Of<string?>("--directory", "Where stores are made, on a disk. They are deleted afterwards.", null);
        var json = LoadOptions.Of<string?>("--json", "A file for the result.", null);
        var command = new Command("lapses", "Waits of single payments from accounts whose grants all expire at one instant.")
        {
            grants, after, connections, directory, json,
        };
        command.SetAction(async (parsed, stop) =>
        {
            var (count, payers, parent) = (parsed.GetValue(grants), parsed.GetValue(connections), parsed.GetValue(directory));
            if (count < 2 || payers < 1)
            {
                throw new BenchmarkException("--grants is at least 2, and --connections at least 1.", ExitCode.Usage);
            }

            var mix = new LoadPlan { Accounts = count }.Mix();
            await using var target = await ProcessTarget.StartAsync(mix, parent, acceptors: 1, stop);
            var result = await new LapsesBench(target, mix, stop).RunAsync(TimeSpan.FromSeconds(parsed.GetValue(after)), payers);
            await parsed.InvocationConfiguration.Output.WriteLineAsync(
                $"{count:N0} grants given in {result.GivingSeconds:0.0} s; memory of each: {result.BytesPerGrant:N0} bytes\n"
                + $"before the expiry: {result.PaymentsBefore:N0} payments in {result.Before}\n"
                + $"until all have lapsed: {result.PaymentsDuring:N0} payments in {result.During}\n"
                + "no expired credit was spent");
            await JsonFile.WriteAsync(parsed.GetValue(json), new LapsesReport(MachineReport.Of(parent), count, result), stop);
        });
        return command;
    }
}

/// <summary>The file of <c>lapses</c>.</summary>
internal sealed record LapsesReport(MachineReport Machine, int Grants, LapsesResult Result);

/// <summary>The measurements of <c>lapses</c>.</summary>
/// <param name="GivingSeconds">How long it took to give the grants, in batches.</param>
/// <param name="BytesPerGrant">How much that added to the managed heap, after a collection.</param>
/// <param name="PaymentsBefore">The number of payments in the last seconds before the expiry.</param>
/// <param name="Before">Their waits.</param>
/// <param name="PaymentsDuring">The number of payments from the expiry until the last lapse.</param>
/// <param name="During">Their waits, and the time that the lapses took.</param>
internal sealed record LapsesResult(
    double GivingSeconds, long BytesPerGrant, long PaymentsBefore, PaymentWaits Before, long PaymentsDuring, PaymentWaits During);
