using System.Text.RegularExpressions;
using System.Xml.Linq;
using Synod.Azurite;

namespace Synod.EndToEnd;

/// <summary>Follows the tutorial as a reader does: its commands and its files, from packages, in a folder without a checkout.</summary>
[Collection(nameof(PackageFeed))]
[Trait("Tier", "Long")]
public sealed partial class TutorialTests(PackedPackages packages) : IClassFixture<PackedPackages>
{
    private static readonly string Page = File.ReadAllText(Path.Combine(Checkout.Root, "docs", "guides", "orleans-tutorial.md"));

    [FactIf(Has.Azurite)]
    public async Task The_program_prints_what_the_page_says_and_its_test_passes()
    {
        UseTestPackagesOfCheckout();
        await packages.RunAsync("sh", "-ec", FirstBlock("sh"));
        foreach (Match file in Files().Matches(Page))
        {
            await File.WriteAllTextAsync(packages[file.Groups["path"].Value], file.Groups["code"].Value);
        }

        Assert.Matches("Failed: +0, Passed: +1,", await packages.RunAsync("dotnet", "test", "Shop.Tests"));

        await using var azurite = await AzuriteServer.StartAsync();
        await using var first = await StartSiloAsync(azurite);
        await using var second = await StartSiloAsync(azurite);
        await AssertOutputAsync();
        Assert.Equal(0, await first.StopAsync());
        await AssertOutputAsync("--no-build");

        // A slow machine adds warnings of Orleans, which are no part of the program's output.
        async Task AssertOutputAsync(params string[] options)
        {
            string[] run = ["run", "--project", "Shop.Client", .. options, "--", "--Tables", azurite.ConnectionString];
            Assert.Equal(FirstBlock("text"), Warnings().Replace(await packages.RunAsync("dotnet", run), ""));
        }
    }

    private static string FirstBlock(string language) =>
        Regex.Match(Page, $"```{language}\n(.*?)```", RegexOptions.Singleline).Groups[1].Value;

    [GeneratedRegex("`(?<path>[^`\n]+)`:\n\n```csharp\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Files();

    [GeneratedRegex("^warn: .*\n( .*\n)*", RegexOptions.Multiline)]
    private static partial Regex Warnings();

    // The folder's only source has Synod's packages. The template of xunit names versions that the checkout has not restored.
    private void UseTestPackagesOfCheckout() => new XElement("Project", new XElement(
        "ItemGroup",
        new XElement("PackageReference", new XAttribute("Remove", "coverlet.collector")),
        from package in XDocument.Load(Path.Combine(Checkout.Root, "Directory.Packages.props")).Descendants("PackageVersion")
        let name = package.Attribute("Include")?.Value
        where name is "Microsoft.NET.Test.Sdk" or "xunit" or "xunit.runner.visualstudio"
        select new XElement("PackageReference", new XAttribute("Update", name), package.Attribute("Version"))))
        .Save(packages["Directory.Build.targets"]);

    private async Task<ServerProcess> StartSiloAsync(AzuriteServer azurite)
    {
        var start = ServerProcess.Program(
            packages["Shop.Silo/bin/Debug/net10.0/Shop.Silo.dll"],
            ["--Tables", azurite.ConnectionString, "--SiloPort", Ports.Free(), "--GatewayPort", Ports.Free()]);
        (start.WorkingDirectory, start.Environment["TMPDIR"]) = (packages[""], packages[""]);
        var silo = ServerProcess.Start(start);
        await Eventually.TrueAsync(() => silo.HasEnded || silo.Output.Contains("The silo is ready.", StringComparison.Ordinal));
        Assert.False(silo.HasEnded, silo.Output);
        return silo;
    }
}
