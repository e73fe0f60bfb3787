using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Synod.EndToEnd;

/// <summary>
/// Runs the <c>sh</c> blocks of a newcomer's first pages, except those after a comment "not run". PowerShell runs them too, unless the next
/// block is a <c>powershell</c> one. Each text in backticks after the word "prints" must appear in the output, in order.
/// </summary>
[Trait("Tier", "Thorough")]
[Trait("Lane", "Deadlines")]
public partial class ReadmeTests
{
    private const string Readme = "README.md";
    private const string QuickStart = "docs/quickstart.md docs/concepts/receipts.md";

    [FactIf(Has.Linux)]
    public Task The_README_works_in_bash() => RunAsync(Readme, "sh", "set -e", file => new("bash", [file]));

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public Task The_quick_start_works_in_bash() => RunAsync(QuickStart, "sh", "set -e", file => new("bash", [file]));

    // Only at its prompt does zsh pass a comment to the program. The options turn off what needs a terminal.
    [TheoryIf(Has.Linux | Has.Zsh)]
    [Trait("Tier", "Long")]
    [InlineData(Readme)]
    [InlineData(QuickStart)]
    public Task The_first_pages_work_at_the_prompt_of_zsh(string pages) =>
        RunAsync(pages, "sh", "set -e", file => new("sh", ["-c", "exec zsh -f -i --no-zle --no-monitor <\"$0\"", file]));

    [TheoryIf(Has.PowerShell)]
    [Trait("Tier", "Long")]
    [InlineData(Readme)]
    [InlineData(QuickStart)]
    public Task The_first_pages_work_in_PowerShell(string pages) => RunAsync(
        pages, "powershell", "$ErrorActionPreference = 'Stop'; $PSNativeCommandUseErrorActionPreference = $true",
        file => new("pwsh", ["-NoProfile", "-File", file]) { Environment = { ["POWERSHELL_TELEMETRY_OPTOUT"] = "1" } });

    private static async Task RunAsync(string pages, string language, string stopAtErrors, Func<string, ProcessStartInfo> shell)
    {
        using var scratch = new Scratch();
        await using var server = await ServerProcess.StartAsync(scratch.Data);
        var text = string.Concat(pages.Split(' ').Select(page => File.ReadAllText(Checkout.PathOf(page))));
        var blocks = Block().Matches(text).Select(block => block.Groups[block.Groups[language].Success ? language : "sh"].Value);

        // Unlike a reader, the test uses a free port, builds nothing, and keeps its files out of the checkout.
        var script = PathInCheckout().Replace(string.Concat(blocks), path => $"'{Checkout.PathOf(path.Value)}'")
            .Replace("http://127.0.0.1:5080", server.Url, StringComparison.Ordinal)
            .Replace("dotnet run ", $"dotnet run --no-build -c {Checkout.Configuration} ", StringComparison.Ordinal)
            .Replace("/bin/Debug/", $"/bin/{Checkout.Configuration}/", StringComparison.Ordinal);
        var start = shell(scratch.Write(language == "sh" ? "pages.sh" : "pages.ps1", $"{stopAtErrors}\n{script}"));
        start.WorkingDirectory = scratch.Root;
        start.Environment["SYNOD_SERVER"] = server.Url;
        var output = await Tool.RunAsync(start);

        var expected = Prints().Matches(text).Select(match => Regex.Escape(match.Groups[1].Value)).ToArray();
        Assert.NotEmpty(expected);
        Assert.Matches("(?s)" + string.Join(".*", expected), output);
    }

    [GeneratedRegex(
        "(?<!<!-- not run[^\n]*\n)```sh\n(?<sh>[^`]*)```((?:(?!```).)*```powershell\n(?<powershell>[^`]*)```)?", RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex(@"(?<= )(src|samples)/\S+")]
    private static partial Regex PathInCheckout();

    [GeneratedRegex(@"\bprints\s`([^`]+)`")]
    private static partial Regex Prints();
}
