using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Synod.EndToEnd;

/// <summary>Follows the Orleans guide as a reader does: <c>dotnet new synod</c>, from packages, in a folder without a checkout.</summary>
[Collection(nameof(PackageFeed))]
[Trait("Tier", "Long")]
public sealed class TutorialTests(PackageFeed feed) : IDisposable
{
    private const string Ready = "The console is at ";

    private static readonly string Section =
        File.ReadAllText(Checkout.PathOf("docs/guides/orleans.md")).Split("\n## Start from the template\n")[1];

    private static readonly string[] Commands = FirstBlock("sh").Split('\n');

    private readonly GeneratedApp _app = new(feed);

    public void Dispose() => _app.Dispose();

    [FactIf(Has.Azurite | Has.Chromium)]
    public async Task Three_commands_run_it_and_one_its_tests_and_a_refund_by_staff_has_its_author()
    {
        Assert.Equal(3, Commands.Length);
        await _app.CreateAsync($"{Commands[0]} && {Commands[1]}");
        Assert.Equal([_app["Shop"]], Directory.GetFileSystemEntries(_app.Folder));

        await WhileItRunsAsync(Commands[2], (url, password) =>
            Tool.RunAsync("node", Checkout.PathOf("clients/console/tests/template.js"), url, password));

        Assert.Matches("Failed: +0, Passed: +16,", await _app.RunAsync("dotnet test Shop"));
        var runtime = JsonNode.Parse(await File.ReadAllTextAsync(_app["Shop/Shop.Silo/bin/Debug/net10.0/Shop.Silo.runtimeconfig.json"]))!;
        Assert.False((bool)runtime["runtimeOptions"]!["configProperties"]!["System.GC.Server"]!);
    }

    [FactIf(Has.Linux | Has.Postgres)]
    public async Task It_runs_on_PostgreSQL_under_a_name_that_is_no_identifier()
    {
        await using var postgres = await PostgresServer.CreateAsync();
        var store = $"Host=127.0.0.1;Port={postgres.Port};Database=books;Username=synod;Password={PostgresServer.Password}";
        await _app.CreateAsync($"{Commands[0]} && {Commands[1].Replace("Shop", "my-bank")} --store postgres");
        await _app.RunAsync($"dotnet user-secrets set ConnectionStrings:store '{store}' --project my-bank/my-bank.AppHost");

        await WhileItRunsAsync(Commands[2].Replace("Shop", "my-bank"), (_, _) => Task.CompletedTask);

        Assert.Contains("SILO_PROGRAM=/app/silo/my-bank.Silo\n", await File.ReadAllTextAsync(_app["my-bank/Dockerfile"]));
    }

    [TheoryIf(Has.Linux)]
    [InlineData("synod")]
    [InlineData("Books")]
    public async Task It_builds_under_the_name_of_our_packages_or_of_its_ledger(string name)
    {
        await _app.CreateAsync($"{Commands[0]} && {Commands[1].Replace("Shop", name)}");

        Assert.Contains(" 0 Warning(s)", await _app.RunAsync($"dotnet build {name} -p:NuGetAudit=false"), StringComparison.Ordinal);
    }

    [FactIf(Has.Linux)]
    public async Task It_has_the_instructions_for_coding_agents_under_its_own_name()
    {
        var instructions = await File.ReadAllTextAsync(Checkout.PathOf("templates/synod/AGENTS.md"));

        await _app.CreateAsync($"{Commands[0]} && {Commands[1].Replace("Shop", "Bakery")}");

        Assert.Equal(instructions.Replace("Shop", "Bakery"), await File.ReadAllTextAsync(_app["Bakery/AGENTS.md"]));
    }

    private static string FirstBlock(string language) =>
        Regex.Match(Section, $"```{language}\n(.*?)\n```", RegexOptions.Singleline).Groups[1].Value;

    private async Task WhileItRunsAsync(string command, Func<string, string, Task> useConsole)
    {
        await using var host = ServerProcess.Start(_app.Shell("exec " + command), awaited: Ready);
        try
        {
            var words = (await host.Heard).Split(' ');
            await Eventually.ReadAsync(() => Task.FromResult(ReadClientOutput()), printed => printed == FirstBlock("text"));
            await useConsole(words[0], words[^1]);
        }
        finally
        {
            if (host.TrySend(ProcessSignal.Terminate))
            {
                await host.EndAsync();
            }
        }

        // Aspire's host ends before its silos, which write beside their signing key as they stop.
        await Eventually.ReadAsync(ListProgramsAsync, programs => programs.Length == 0);
    }

    private async Task<string> ListProgramsAsync() =>
        (await Tool.TryAsync(new ProcessStartInfo("pgrep", ["-l", "-f", _app.Folder]))).Output;

    // Aspire keeps the output of each program in a file, with a number and a time before each line. Orleans may add warnings.
    private string? ReadClientOutput() => Directory.EnumerateFiles(_app.Temp, "*_out*", SearchOption.AllDirectories)
        .Select(file => Regex.Replace(File.ReadAllText(file), @"^\d+ \S+ ", "", RegexOptions.Multiline))
        .Where(text => text.Contains("Balance ", StringComparison.Ordinal))
        .Select(text => Regex.Replace(text, "^.*warn.*: .*\n( .*\n)*", "", RegexOptions.Multiline).Trim()).FirstOrDefault();
}
