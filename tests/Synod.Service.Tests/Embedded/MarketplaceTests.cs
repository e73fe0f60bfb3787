using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Synod.Embedded.Tests;

/// <summary>samples/marketplace as its readers run it.</summary>
[Trait("Tier", "Thorough")]
public sealed partial class MarketplaceTests : IDisposable
{
    private const string Day = """
        Held for a payout of 200.00: False
        Held for a payout of 113.99: True
        Left for others: 0.00
        Ada owes after the refund: 95.00
        date,transaction,amount,balance
        DATE,order-1,95.00,95.00
        DATE,order-2,18.99,113.99
        DATE,payout-2,-113.99,0.00
        DATE,loan:order-1,95.00,95.00
        DATE,refund:order-1,-95.00,0.00
        Fees of today: 1.00
        wallets:ada: 2 sales

        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("synod-").FullName;

    [Fact]
    public async Task The_ledger_in_its_process_and_one_behind_HTTP_tell_the_same_day()
    {
        Assert.Equal(Day, await RunAsync());
        await using var service = await TestApplication.StartAsync(Path.Combine(_folder, "service"));
        Assert.Equal(Day, await RunAsync(service.Url));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_second_run_changes_nothing()
    {
        await RunAsync();

        Assert.Equal(Day, await RunAsync());
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private async Task<string> RunAsync(params string[] arguments)
    {
        using var program = Process.Start(new ProcessStartInfo(
            "dotnet", [Path.Combine(AppContext.BaseDirectory, "marketplace.dll"), .. arguments])
        {
            WorkingDirectory = _folder,
            Environment = { ["ASPNETCORE_URLS"] = "http://127.0.0.1:0", ["ASPNETCORE_ENVIRONMENT"] = "Development" },
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var errors = program.StandardError.ReadToEndAsync();
        var output = await program.StandardOutput.ReadToEndAsync();
        await program.WaitForExitAsync();
        return Date().Replace(output, "DATE") + await errors;
    }

    [GeneratedRegex(@"^\d{4}-\d\d-\d\d", RegexOptions.Multiline)]
    private static partial Regex Date();
}
