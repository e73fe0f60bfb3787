using Synod.Ledger;
using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>The values of <c>synod mirror --ledger</c>, and the services and keys with which a pattern works.</summary>
public sealed class MirrorScopeTests
{
    [Theory]
    [InlineData("tenant-*", "tenant-1", true)]
    [InlineData("tenant-*", "tenant-", true)]
    [InlineData("tenant-*", "tenants", false)]
    [InlineData("tenant-", "tenant-1", false)]
    [InlineData("bank", "bank", true)]
    [InlineData("*", "bank", true)]
    [InlineData("*", "synod", false)]
    public void A_pattern_matches_by_the_beginning_of_the_name(string scope, string ledger, bool isCovered) =>
        Assert.Equal(isCovered, MirrorScope.Parse(scope).Covers(LedgerName.Parse(ledger)));

    [Theory]
    [InlineData("*-eu")]
    [InlineData("a*b*")]
    [InlineData("tenant-**")]
    [InlineData("Tenant-*")]
    [InlineData("a\";--*")]
    public async Task Any_other_pattern_is_refused_before_a_request(string pattern)
    {
        var run = await CliRun.Of(["mirror", "--ledger", pattern, "--to", "tenants.db"], CliRun.NoNetwork);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("such as 'tenant-*'", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_ledger_it_names_the_option()
    {
        var run = await CliRun.Of(["mirror", "--to", "tenants.db"], CliRun.NoNetwork);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("--ledger or $SYNOD_LEDGER", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_for_one_ledger_mirrors_it_only_by_its_name()
    {
        using var files = new Scratch();
        await RunningServer.CreateStoreAsync(files.Data);
        var admin = await CliRun.Of(["key", "create", "ops", "--may", "administer", "--json", "--data", files.Data]);
        await using var server = await RunningServer.StartAsync(files.Data);
        server.Key = admin.Json.GetProperty("secret").GetString()!;
        await server.OpenBankAsync();
        server.Key = (await server.RunAsync("key create reports --may bank/read --json")).Json.GetProperty("secret").GetString()!;

        var run = await server.RunAsync("mirror", "--once", "--ledger", "b*", "--to", files["bank.db"]);

        Assert.Equal(ExitCode.Refused, run.Code);
        Assert.Contains("Use a key that may read all ledgers", run.Error, StringComparison.Ordinal);
        await server.MirrorAsync("bank", files["bank.db"]);
    }

    [Fact]
    public async Task A_read_replica_serves_a_pattern()
    {
        using var files = new Scratch();
        await using var source = await RunningServer.StartAsync(files.Data);
        await Following.OpenBankAsync(source.Url, shards: 2, files["trust"]);
        await using var replica = await RunningServer.StartFollowerAsync(
            files["copy"], files["trust"], new FollowedService(new Uri(source.Url)));
        await Following.CaughtUpAsync(replica.Url, source.Url);

        await source.MirrorAsync("bank", files["bank.db"]);
        await replica.MirrorAsync("*", files["all.db"]);

        const string Balances = "select ledger, account, balance from balances order by account";
        var expected = await MirroredTables.ReadAsync(files["bank.db"], Balances);
        Assert.NotEmpty(expected);
        Assert.Equal(expected, await MirroredTables.ReadAsync(files["all.db"], Balances));
    }

    [Fact]
    public async Task An_embedded_ledger_refuses_a_pattern_by_name()
    {
        await using var bank = await ClockedBank.StartAsync();

        var run = await CliRun.Of(["mirror", "--ledger", "b*", "--server", bank.Url, "--to", bank.PathOf("all.db")]);

        Assert.Equal(ExitCode.Refused, run.Code);
        Assert.Contains("An embedded ledger has no such route", run.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(bank.PathOf("all.db")));
    }
}
