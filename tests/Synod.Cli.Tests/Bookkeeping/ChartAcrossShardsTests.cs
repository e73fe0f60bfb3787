using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary>A chart in a ledger whose shards each know only their own accounts.</summary>
public sealed class ChartAcrossShardsTests : IAsyncLifetime, IDisposable
{
    private readonly Scratch _scratch = new();
    private RunningServer _server = null!;

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(_scratch.Data);
        await OpenBankAsync(_server.Url, shards: 2, _scratch["trust"]);
        _scratch.Write("chart", """{"rules": [{"accounts": "new:*", "asset": "USD/2"}, {"accounts": "*", "asset": "JPY/0"}]}""");
        await RunAsync(_server.Url, "chart set " + _scratch["chart"]);
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task The_event_of_a_leg_has_the_asset_of_its_account()
    {
        await PayAsync(_server.Url, "t", 8);
        await RunAsync(_server.Url, "balances");

        var page = await JsonAsync(_server.Url + "/v1/ledgers/bank/events?wait=0&kind=pending-voided&balances=true");

        var assets = page.GetProperty("events").EnumerateArray()
            .Select(one => one.GetProperty("data").GetProperty("transaction").GetProperty("assets")[0].GetString());
        Assert.Equal("USD/2", Assert.Single(assets.Distinct()));
    }

    [Fact]
    public async Task No_shard_can_pay_to_a_new_account_without_a_name()
    {
        for (var i = 0; i < 8; i++)
        {
            var run = await TryAsync(_server.Url, $"transfer --id t-{i} --debit a{i} --credit new: --amount 1 --minor-units");
            Assert.Contains("empty part", run.Error, StringComparison.Ordinal);
        }
    }
}
