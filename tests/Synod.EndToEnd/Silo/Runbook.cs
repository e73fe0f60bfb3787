using System.Text.RegularExpressions;
using Synod.Cli;

namespace Synod.Silo.Tests;

/// <summary>Runs the command lines under a heading of the docs, in order. Only paths, hosts and ports are replaced.</summary>
internal sealed partial class Runbook : IAsyncDisposable
{
    private readonly Queue<string> _lines;
    private readonly List<ServerProcess> _started = [];

    public Runbook(string heading, string page = "runbooks.md") =>
        _lines = new(SectionsOf(page).Single(section => section.Heading == heading).Lines);

    /// <summary>Words of the lines, and what stands for each here.</summary>
    public Dictionary<string, string> Places { get; } = [];

    /// <summary>The environment of the terminal.</summary>
    public Dictionary<string, string> Environment { get; } = [];

    /// <summary>The headings of a page, each with the command lines under it.</summary>
    public static IEnumerable<(string Heading, string[] Lines)> SectionsOf(string page) =>
        Section().Matches(File.ReadAllText(Checkout.PathOf($"docs/operate/{page}"))).Select(section => (
            section.Groups[1].Value,
            Block().Matches(section.Groups[2].Value).SelectMany(block => block.Groups[1].Value.TrimEnd().Split('\n')).ToArray()));

    /// <summary>Types the next line, which must succeed.</summary>
    /// <returns>What it printed.</returns>
    public async Task<string> TypeAsync(ExitCode expected = ExitCode.Ok)
    {
        switch (Next())
        {
            case ["mkdir", var directory]:
                Directory.CreateDirectory(directory);
                return "";
            case ["cp", var from, var to]:
                File.Copy(from, to);
                return "";
            case ["mv", var from, var to]:
                Directory.Move(from, to);
                return "";
            case var words:
                Assert.Equal("synod", words[0]);
                var run = await CliRun.Of(words[1..], environment: Environment);
                Assert.True(run.Code == expected, $"{string.Join(' ', words)}\n{run.Out}{run.Error}");
                return run.Out + run.Error;
        }
    }

    /// <summary>Types the next line, which starts a service, and waits until that listens.</summary>
    /// <param name="options">Its addresses and ports.</param>
    public async Task<ServerProcess> ServeAsync(params string[] options)
    {
        var words = Next();
        Assert.Equal(["synod", "serve"], words[..2]);
        string[] command = [.. words[1..], .. options.Length > 0 ? options : ["--urls", "http://127.0.0.1:0"]];
        _started.Add(await ServerProcess.StartProgramAsync("synod.dll", "Listening on ", command));
        Environment["SYNOD_SERVER"] = _started[^1].Url;
        return _started[^1];
    }

    /// <summary>Types the last line, <c>synod status</c>, until it says this.</summary>
    public async Task EndAsync(string words)
    {
        Assert.Equal(["synod", "status"], Next());
        Assert.Empty(_lines);
        await Eventually.ReadAsync(
            () => CliRun.Of(["status"], environment: Environment),
            status => status.Code == ExitCode.Ok && status.Out.Contains(words, StringComparison.Ordinal), $"a status with '{words}'");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _started)
        {
            await process.DisposeAsync();
        }
    }

    // The longest word first, so that a path wins over its beginning.
    private string[] Next() => [.. _lines.Dequeue().Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word =>
        Places.Where(place => word.StartsWith(place.Key, StringComparison.Ordinal)).OrderByDescending(place => place.Key.Length)
            .Select(place => place.Value + word[place.Key.Length..]).FirstOrDefault(word))];

    [GeneratedRegex(@"^#{2,} ([^\n]+)\n(.*?)(?=^#{2,} |\z)", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Section();

    [GeneratedRegex("```sh\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();
}
