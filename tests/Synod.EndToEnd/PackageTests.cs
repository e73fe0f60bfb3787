namespace Synod.EndToEnd;

/// <summary>The packages as a team uses them in its own product: in a folder without a checkout.</summary>
[Collection(nameof(PackageFeed))]
[Trait("Tier", "Long")]
public sealed class PackageTests(PackedPackages packages) : IClassFixture<PackedPackages>
{
    [Fact]
    public async Task They_are_all_that_the_terminal_and_an_application_need()
    {
        await packages.RunAsync("dotnet", "tool", "install", "Synod.Cli", "--tool-path", "tools");
        Assert.Contains("serve", await packages.RunAsync(packages[Path.Combine("tools", "synod")], "--help"), StringComparison.Ordinal);
        var notices = Assert.Single(Directory.GetFiles(packages["tools"], "THIRD-PARTY-NOTICES.txt", SearchOption.AllDirectories));
        Assert.Matches(@"ExcelDataReader .*\n.*\n  Licence: MIT\n  Source: https://", await File.ReadAllTextAsync(notices));

        packages.CopySample("marketplace");
        Assert.Contains(
            "Ada owes after the refund: 95.00", await packages.RunAsync("dotnet", "run", "--project", "marketplace"),
            StringComparison.Ordinal);

        packages.CopySample("assistant");
        await packages.RunAsync("dotnet", "build", "assistant");

        packages.CopySample("web-shop");
        Assert.Matches("Failed: +0, Passed: +[1-9]", await packages.RunAsync("dotnet", "test", Path.Combine("web-shop", "WebShop.Tests")));
    }
}
