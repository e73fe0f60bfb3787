using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>The CLI hides no default from the check for ambiguous requests.</summary>
public sealed class StrictTests
{
    [Fact]
    public async Task A_share_of_a_debit_normal_account_needs_of()
    {
        using var directory = new Scratch();
        await using var server = await RunningServer.StartAsync(new ServerOptions(directory.Data, "http://127.0.0.1:0"));
        await server.OpenBankAsync();
        await server.RunAsync("account open loan --asset USD/2 --normal-side debit");
        await server.RunAsync("transfer --id lent --debit loan --credit customers:42 --amount 100.00");
        const string Interest = "transfer --id interest --debit loan --credit customers:42 --share 1/100";

        Assert.Contains("ambiguous-request", (await server.RunAsync(Interest)).Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Ok, (await server.RunAsync(Interest + " --of loan")).Code);
    }

    [Fact]
    public async Task Neither_a_missing_share_nor_a_released_reservation_is_a_success()
    {
        using var directory = new Scratch();
        await using var server = await RunningServer.StartAsync(new ServerOptions(directory.Data, "http://127.0.0.1:0"));
        await server.OpenBankAsync();
        const string Transfer = "transfer --id order --debit cash --credit customers:42";
        Assert.Equal(ExitCode.Usage, (await server.RunAsync(Transfer + " --of cash")).Code);
        Assert.Equal(ExitCode.Ok, (await server.RunAsync(Transfer + " --amount 1.00 --pending 1d")).Code);
        await server.RunAsync("transaction void order");

        var retry = await server.RunAsync(Transfer + " --amount 1.00 --pending 1d");

        Assert.Equal(ExitCode.Refused, retry.Code);
        Assert.Contains("already-voided", retry.Error, StringComparison.Ordinal);
    }
}
