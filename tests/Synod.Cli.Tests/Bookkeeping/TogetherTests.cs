
namespace Synod.Cli.Tests;

/// <summary>A ledger that keeps neighbours on one shard, from its creation to a restored copy.</summary>
public sealed class TogetherTests : IDisposable
{
    private static readonly string[] Europe = ["eu", "eu:cash", "eu:wallets:7", "eu:wallets:8", "eu:wallets:9"];

    private readonly Scratch _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Neighbours_stay_on_one_shard_through_receipts_export_backup_restore_and_audit()
    {
        var (data, back, folder) = (_directory["data"], _directory["back"], _directory["backup"]);
        var (receipt, export, keys) = (_directory["abroad.receipt"], _directory["bank.synod"], _directory["bank.vkey"]);
        await using (var server = await RunningServer.StartAsync(data))
        {
            var created = await OkAsync(server.RunAsync("ledger create bank --shards 4 --together 1"));
            Assert.Contains("together   accounts whose ids have the same first part\n", created.Out, StringComparison.Ordinal);
            foreach (var account in Europe.Append("uk:cash"))
            {
                await OkAsync(server.RunAsync($"account open {account} --asset USD/2 --overdraft unlimited"));
            }

            await OkAsync(server.RunAsync("transfer --debit eu:cash --credit eu:wallets:7 --amount 1 --minor-units --id near"));
            await OkAsync(server.RunAsync("transfer --debit eu:wallets:7 --credit uk:cash --amount 1 --minor-units --id abroad"));
            await OkAsync(server.RunAsync("receipt", "get", "abroad", "-o", receipt));
            await OkAsync(server.RunAsync("export", "-o", export));
            using var http = new HttpClient();
            await File.WriteAllTextAsync(keys, await http.GetStringAsync(server.Url + "/v1/ledgers/bank/key"));
            await server.StopAsync();
        }

        await OkAsync(CliRun.Of(["receipt", "verify", receipt, "--key", keys]));
        await OkAsync(CliRun.Of(["audit", export, "--key", keys]));
        await OkAsync(CliRun.Of(["backup", "--data", data, "-o", folder, "--key-kept-elsewhere"]));
        await OkAsync(
            CliRun.Of(["restore", folder, "--data", back, "--key", Path.Combine(data, "signing.key"), "--replace", "--nothing-lost"]));

        // The first starts from its snapshots, the second from its blocks.
        foreach (var store in new[] { data, back })
        {
            await using var server = await RunningServer.StartAsync(store);
            await OkAsync(server.RunAsync("account open eu:late --asset USD/2"));
            await OkAsync(server.RunAsync("transfer --debit uk:cash --credit eu:late --amount 1 --minor-units --id back"));
            var shown = (await server.RunAsync("ledger show bank --json")).Json;
            Assert.Equal(1, shown.GetProperty("together").GetInt32());
            Assert.Equal(
                [0, 0, 1, Europe.Length + 1],
                shown.GetProperty("heads").EnumerateArray().Select(head => head.GetProperty("accounts").GetInt32()).Order());
            await server.StopAsync();
            await CliRun.AssertAuditAsync(store);
        }
    }

    [Theory]
    [InlineData("0")]
    [InlineData("2")]
    [InlineData("yes")]
    public async Task Another_value_is_a_mistake_of_usage(string value)
    {
        var run = await CliRun.Of(["ledger", "create", "bank", "--together", value]);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("The only supported value is 1.", run.Error, StringComparison.Ordinal);
    }

    private static async Task<CliRun> OkAsync(Task<CliRun> running)
    {
        var run = await running;
        Assert.True(run.Code == ExitCode.Ok, run.Error + run.Out);
        return run;
    }
}
