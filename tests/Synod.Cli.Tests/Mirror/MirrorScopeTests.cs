using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>The values of <c>synod mirror --ledger</c>.</summary>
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
    public async Task An_embedded_ledger_refuses_a_pattern_by_name()
    {
        await using var bank = await ClockedBank.StartAsync();

        var run = await CliRun.Of(["mirror", "--ledger", "b*", "--server", bank.Url, "--to", bank.PathOf("all.db")]);

        Assert.Equal(ExitCode.Refused, run.Code);
        Assert.Contains("An embedded ledger has no such route", run.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(bank.PathOf("all.db")));
    }
}
