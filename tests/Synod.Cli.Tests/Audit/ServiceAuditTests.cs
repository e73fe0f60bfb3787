using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>Audits of a service that goes on.</summary>
public sealed class ServiceAuditTests : IAsyncLifetime, IDisposable
{
    private static readonly string Ada = On(0, "ada"), Bob = On(1, "bob");

    private readonly Scratch _directory = new();
    private RunningServer _server = null!;

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(_directory["data"]);
        await DoAsync("ledger create bank --shards 2");
        await DoAsync($"account open {Ada} --asset USD/2 --overdraft unlimited");
        await DoAsync($"account open {Bob} --asset USD/2 --overdraft unlimited");
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task All_blocks_that_were_read_are_signed_though_the_shards_go_on()
    {
        // Between the reads of shards 0 and 1, shard 0 decides a transaction that shard 1 then names, and adds more blocks.
        var handler = new BeforeRequest("/shards/1/checkpoint", async () =>
        {
            await DoAsync($"transfer --debit {Ada} --credit {Bob} --amount 1 --minor-units --id across");
            await DoAsync($"transfer --debit {Bob} --credit {Ada} --amount 1 --minor-units --id back");
            await DoAsync($"account open {On(0, "eve")} --asset USD/2");
        });

        var run = await CliRun.Of(["audit", _server.Url, "--ledger", "bank", "--json"], () => handler);

        Assert.True(run.Code == ExitCode.Ok, run.Out + run.Error);
        Assert.True(run.Json.GetProperty("ledgers")[0].GetProperty("complete").GetBoolean());
        Assert.All(
            run.Json.GetProperty("shards").EnumerateArray(),
            shard => Assert.Equal(shard.GetProperty("blocks").GetInt32(), shard.GetProperty("signedHeight").GetInt32()));
    }

    private async Task DoAsync(string line)
    {
        var run = await _server.RunAsync(line);
        Assert.True(run.Code == ExitCode.Ok, run.Error);
    }

    private static string On(int shard, string name) => Enumerable.Range(0, 100).Select(i => $"{name}{i}")
        .First(id => Placement.ShardOf(AccountId.Parse(id), 2) == shard);
}
