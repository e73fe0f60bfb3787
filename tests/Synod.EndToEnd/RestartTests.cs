using Synod.Cli;

namespace Synod.EndToEnd;

/// <summary>The one test of the quick tier with a server in a process of its own. <see cref="KillTests"/> kills it under load.</summary>
[Trait("Lane", "Deadlines")]
public class RestartTests
{
    private const string Payment = "transfer --debit world --credit till --amount 25 --minor-units --id t-1";

    [Fact]
    public async Task A_payment_and_its_receipt_outlive_a_kill()
    {
        using var scratch = new Scratch();
        await using var killed = await ServerProcess.StartAsync(scratch.Data, "--acceptors", "3");
        await RunAsync(killed, "ledger create bank");
        await RunAsync(killed, "account open world --asset EUR/0 --overdraft unlimited");
        await RunAsync(killed, "account open till --asset EUR/0");
        await RunAsync(killed, $"signing-key history -o {scratch["bank.keys"]}");
        await RunAsync(killed, Payment);

        await killed.KillAsync();
        await using var restarted = await ServerProcess.StartAsync(scratch.Data);

        await RunAsync(restarted, $"receipt get t-1 -o {scratch["receipt"]}");
        await RunAsync(restarted, $"receipt verify {scratch["receipt"]} --key {scratch["bank.keys"]}");
        await RunAsync(restarted, Payment);
        Assert.Equal("25", (await RunAsync(restarted, "account show till --json")).Json.GetProperty("balance").GetString());
        await CliRun.AssertAuditAsync(scratch.Data);
    }

    private static async Task<CliRun> RunAsync(ServerProcess server, string line)
    {
        var run = await CliRun.Of(
            CliRun.Split(line), environment: new Dictionary<string, string> { ["SYNOD_SERVER"] = server.Url, ["SYNOD_LEDGER"] = "bank" });
        Assert.True(run.Code == ExitCode.Ok, $"{line}\n{run.Out}{run.Error}");
        return run;
    }
}
