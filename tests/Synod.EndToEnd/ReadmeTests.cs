using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Synod.EndToEnd;

/// <summary>The README's quick start, word for word: a newcomer's first five minutes.</summary>
[Trait("Tier", "Thorough")]
public partial class ReadmeTests
{
    [FactIf(Has.Linux)]
    public async Task The_quick_start_works_as_it_is_written()
    {
        using var scratch = new Scratch();
        await using var server = await ServerProcess.StartAsync(scratch.Data);
        var readme = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "data", "README.md"));

        // Only two things differ from the README: the server has a free port, and "synod" runs the program that is built already.
        var script = $"synod() {{ dotnet '{Path.Combine(AppContext.BaseDirectory, "synod.dll")}' \"$@\"; }}\n"
            + QuickStart().Match(readme).Groups[1].Value.Replace("http://127.0.0.1:5080", server.Url, StringComparison.Ordinal);
        var output = await Tool.RunAsync(new ProcessStartInfo("bash", ["-e", "-c", script]) { WorkingDirectory = scratch.Root });

        Assert.Contains("verified    yes", output, StringComparison.Ordinal);
        Assert.Contains("\"balance\":\"2500\"", output, StringComparison.Ordinal);
    }

    [GeneratedRegex("<!-- quick-start.*?```sh\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex QuickStart();
}
