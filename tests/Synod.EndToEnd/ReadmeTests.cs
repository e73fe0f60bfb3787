using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Synod.EndToEnd;

/// <summary>
/// Runs the shell blocks of a newcomer's first pages, except those after a comment "not run". The texts after "# prints" must appear in
/// the output, in order.
/// </summary>
[Trait("Tier", "Thorough")]
public partial class ReadmeTests
{
    [FactIf(Has.Linux)]
    public Task The_readme_works_as_it_is_written() => RunAsync("README.md");

    [FactIf(Has.Linux)]
    public Task The_quick_start_works_as_it_is_written() => RunAsync("docs/quickstart.md", "docs/concepts/receipts.md");

    private static async Task RunAsync(params string[] pages)
    {
        using var scratch = new Scratch();
        await using var server = await ServerProcess.StartAsync(scratch.Data);
        var blocks = pages.SelectMany(page => ShellBlock().Matches(File.ReadAllText(Path.Combine(Checkout.Root, page))));

        // Unlike a reader, the test uses a free port, builds nothing, and keeps its files out of the checkout.
        var script = string.Concat(blocks.Select(block => block.Groups[1].Value))
            .Replace("http://127.0.0.1:5080", server.Url, StringComparison.Ordinal)
            .Replace("dotnet run ", $"dotnet run --no-build -c {Checkout.Configuration} ", StringComparison.Ordinal)
            .Replace("/bin/Debug/", $"/bin/{Checkout.Configuration}/", StringComparison.Ordinal)
            .Replace(" samples/", " \"$CHECKOUT\"/samples/", StringComparison.Ordinal)
            .Replace(" src/", " \"$CHECKOUT\"/src/", StringComparison.Ordinal);
        var output = await Tool.RunAsync(new ProcessStartInfo("bash", ["-e", "-c", script])
        {
            WorkingDirectory = scratch.Root,
            Environment = { ["SYNOD_SERVER"] = server.Url, ["CHECKOUT"] = Checkout.Root },
        });

        var expected = Prints().Matches(script).Select(match => Regex.Escape(match.Groups[1].Value)).ToArray();
        Assert.NotEmpty(expected);
        Assert.Matches("(?s)" + string.Join(".*", expected), output);
    }

    [GeneratedRegex("(?<!<!-- not run[^\n]*\n)```sh\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex ShellBlock();

    [GeneratedRegex("# prints (.*)")]
    private static partial Regex Prints();
}
