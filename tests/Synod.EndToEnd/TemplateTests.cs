using System.Diagnostics;
using System.Net;
using System.Text.RegularExpressions;

namespace Synod.EndToEnd;

/// <summary>Follows the tutorial as a reader does: <c>dotnet new synod</c>, from packages, in an empty folder without a checkout.</summary>
[Collection(nameof(PackageFeed))]
[Trait("Tier", "Long")]
public sealed class TemplateTests(PackageFeed feed) : IDisposable
{
    private const string Ready = "The console is at ";

    private static readonly string Page = File.ReadAllText(Path.Combine(Checkout.Root, "docs", "guides", "orleans-tutorial.md"));

    private readonly Scratch _home = new();
    private readonly string[] _commands = FirstBlock("sh").Replace("/path/to/packages", feed.Folder).Split('\n');

    public void Dispose() => _home.Dispose();

    [FactIf(Has.Azurite | Has.Chromium)]
    public async Task Three_commands_run_it_and_one_its_tests_and_a_refund_by_staff_has_its_author()
    {
        Assert.Equal(3, _commands.Length);
        await CreateAsync(_commands[1]);

        await WhileItRunsAsync(_commands[2], (url, password) =>
            Tool.RunAsync("node", Path.Combine(Checkout.Root, "clients", "console", "tests", "template.js"), url, password));

        Assert.Matches("Failed: +0, Passed: +2,", await RunAsync("dotnet test"));
    }

    [FactIf(Has.Linux | Has.Postgres)]
    public async Task It_runs_on_PostgreSQL_under_another_name_and_its_deployed_silo_lets_no_user_in()
    {
        await using var postgres = await PostgresServer.CreateAsync();
        var store = $"Host=127.0.0.1;Port={postgres.Port};Database=books;Username=synod;Password={PostgresServer.Password}";
        await CreateAsync(_commands[1].Replace("Shop", "my-bank") + " --store postgres");
        await RunAsync($"dotnet user-secrets set ConnectionStrings:store '{store}' --project my-bank.AppHost");
        await WhileItRunsAsync("dotnet run --project my-bank.AppHost", (_, _) => Task.CompletedTask);

        await RunAsync("dotnet publish my-bank.Silo --no-build -c Debug -o published");
        var (url, password) = ($"http://127.0.0.1:{Ports.Free()}", new string('p', 32));
        await using var silo = ServerProcess.Start(
            Shell($"cd published && exec dotnet my-bank.Silo.dll --urls {url} --ConnectionStrings:store '{store}' --Synod:MustExist true "
                + $"--SigningKey ../my-bank.AppHost/signing.key --StaffPassword {password} --Orleans:Endpoints:SiloPort {Ports.Free()} "
                + "--Orleans:Endpoints:GatewayPort 0 --Orleans:Endpoints:AdvertisedIPAddress 127.0.0.1"),
            awaited: "      Application started.");
        await silo.Heard;

        using var http = new HttpClient { BaseAddress = new Uri(url) };
        using var form = new FormUrlEncodedContent([new("name", "ada"), new("password", password)]);
        using var login = await http.PostAsync("/login", form);
        Assert.False(login.IsSuccessStatusCode || login.Headers.Contains("Set-Cookie"));
        Assert.Equal(HttpStatusCode.Forbidden, (await http.GetAsync("/synod/")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("/v1/ledgers/books/accounts")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/health/live")).StatusCode);
    }

    private static string FirstBlock(string language) =>
        Regex.Match(Page, $"```{language}\n(.*?)\n```", RegexOptions.Singleline).Groups[1].Value;

    // Synod's packages, user secrets and Aspire's logs stay in the test's folder. Other packages come from the machine's sources.
    private ProcessStartInfo Shell(string command) => new("sh", ["-c", command])
    {
        WorkingDirectory = Directory.CreateDirectory(_home["app"]).FullName,
        Environment =
        {
            ["NUGET_PACKAGES"] = _home["restored"],
            ["NUGET_FALLBACK_PACKAGES"] = Checkout.PackageFolder,
            ["APPDATA"] = _home.Root,
            ["TMPDIR"] = Directory.CreateDirectory(_home["tmp"]).FullName,
        },
    };

    // The template is installed for a new user without package sources.
    private async Task CreateAsync(string command)
    {
        Directory.CreateDirectory(_home[".nuget/NuGet"]);
        _home.Write(".nuget/NuGet/NuGet.Config", "<configuration><packageSources><clear /></packageSources></configuration>");
        var start = Shell($"{_commands[0]} && {command}");
        start.Environment["DOTNET_CLI_HOME"] = _home.Root;
        await Tool.RunAsync(start);
    }

    private Task<string> RunAsync(string command) => Tool.RunAsync(Shell(command));

    private async Task WhileItRunsAsync(string command, Func<string, string, Task> useConsole)
    {
        await using var host = ServerProcess.Start(Shell("exec " + command), awaited: Ready);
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
    }

    // Aspire keeps the output of each program in a file, with a number and a time before each line. Orleans may add warnings.
    private string? ReadClientOutput() => Directory.EnumerateFiles(_home["tmp"], "*_out*", SearchOption.AllDirectories)
        .Select(file => Regex.Replace(File.ReadAllText(file), @"^\d+ \S+ ", "", RegexOptions.Multiline))
        .Where(text => text.Contains("Balance ", StringComparison.Ordinal))
        .Select(text => Regex.Replace(text, "^.*warn.*: .*\n( .*\n)*", "", RegexOptions.Multiline).Trim()).FirstOrDefault();
}
