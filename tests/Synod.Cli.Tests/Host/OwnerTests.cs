using System.Diagnostics;
using Synod.Hosting;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>Root runs commands for a service that has a user of its own.</summary>
[Trait("Tier", "Thorough")]
public sealed class OwnerTests : IDisposable
{
    private const uint Service = 12345;
    private const int ManyAccounts = 2_000;

    private readonly Scratch _directory = new();

    public void Dispose() => _directory.Dispose();

    [FactIf(Has.Linux | Has.Root)]
    public async Task All_that_root_writes_in_a_services_directories_belongs_to_the_service()
    {
        using (var giving = Process.Start("chown", [$"{Service}:{Service}", _directory.Root]))
        {
            await giving.WaitForExitAsync();
        }

        await using (var server = await RunningServer.StartAsync(_directory.Data))
        {
            await server.OpenBankAsync();

            // A block so large that it has a file of its own.
            using var http = new HttpClient { BaseAddress = new Uri(server.Url) };
            await Patient.Client(http).OpenAccountsAsync(LedgerName.Parse("bank"), [.. Enumerable.Range(0, ManyAccounts).Select(i =>
                new OpenAccount(AccountId.Parse($"customers:of:the:bank:{i}"), Asset.Parse("USD/2")))]);
            await RunAsync("backup", "--data", _directory.Data, "-o", _directory["backup"], "--key-kept-elsewhere");
            await RunAsync("signing-key", "change", "--data", _directory.Data);
            AssertAllBelongToTheService();
            await server.StopAsync();
        }

        await RunAsync("restore", _directory["backup"], "--data", _directory["copy"]);
        await RunAsync("key", "create", "ops", "--may", "administer", "--data", _directory["copy"]);
        await RunAsync("key", "revoke", "ops", "--data", _directory["copy"]);
        await RunAsync("audit", _directory["copy"]);
        AssertAllBelongToTheService();
    }

    private static async Task RunAsync(params string[] args)
    {
        var run = await CliRun.Of(args);
        Assert.True(run.Code == ExitCode.Ok, run.Error);
        Assert.DoesNotContain("Warning", run.Error, StringComparison.Ordinal);
    }

    private void AssertAllBelongToTheService()
    {
        var paths = Directory.GetFileSystemEntries(_directory.Root, "*", SearchOption.AllDirectories);
        Assert.Contains(paths, path => path.EndsWith(".values", StringComparison.Ordinal));
        Assert.Equal([], paths.Where(path => FileNode.Of(path) is { User: not Service }));
    }
}
