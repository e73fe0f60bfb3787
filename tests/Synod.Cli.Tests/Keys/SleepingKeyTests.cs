using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>The signing key is changed while a ledger sleeps.</summary>
public sealed class SleepingKeyTests : IDisposable
{
    private readonly Scratch _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_old_key_is_forgotten_only_after_the_sweep_has_changed_it_in_sleeping_ledgers()
    {
        var options = new ServerOptions(_directory.Data, "http://127.0.0.1:0") { SleepAfter = TimeSpan.FromMilliseconds(5) };
        await using var server = await RunningServer.StartAsync(options);
        await RunAsync("ledger create oldest");
        await server.OpenBankAsync();
        await RunAsync($"signing-key history -o {_directory["keys"]}");
        await Eventually.ReadAsync(() => RunAsync("status"), run => run.Out.Contains("1 awake, 1 asleep", StringComparison.Ordinal));

        var old = (await RunAsync($"signing-key change --data {_directory.Data} --json")).Json[1].GetProperty("id").GetString();
        await Eventually.ReadAsync(
            () => server.RunAsync($"signing-key forget {old} --data {_directory.Data}"), run => run.Code == ExitCode.Ok);

        // Without the old key, the ledger could no longer sign the change that lets these keys trust the new one.
        await RunAsync("transfer --debit cash --credit customers:42 --amount 1 --minor-units --id t-2");
        await RunAsync($"receipt get t-2 -o {_directory["receipt"]} --key {_directory["keys"]}");

        async Task<CliRun> RunAsync(string line)
        {
            var run = await server.RunAsync(line);
            Assert.True(run.Code == ExitCode.Ok, line + "\n" + run.Out + run.Error);
            return run;
        }
    }
}
