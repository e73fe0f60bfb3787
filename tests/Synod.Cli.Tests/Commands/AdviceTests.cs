using System.Net;
using System.Net.Http.Json;
using System.Text.RegularExpressions;
using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>Provokes messages that advise a command, runs each command as it is printed, and checks its effect.</summary>
public sealed partial class AdviceTests : IAsyncLifetime, IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new() { Timeout = Timeout.InfiniteTimeSpan };
    private RunningServer _server = null!;
    private string? _connection;

    // A space in the path must not split a printed command.
    private string _name = "my data";

    private string Data => _scratch[_name];

    private string SigningKey => _scratch[_name + ".key"];

    private string[] Location => _connection is null ? ["--data", Data] : ["--store", _connection];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => StopAsync();

    public void Dispose()
    {
        _http.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    [Trait("Tier", "Long")]
    public Task Advice_works_on_a_data_directory() => FollowAllAsync(null, null);

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task Advice_works_on_tables()
    {
        var azurite = await Azurite.SharedAzurite.NewTablesAsync();
        var empty = await Azurite.SharedAzurite.NewTablesAsync();
        await FollowAllAsync(azurite.ConnectionString, empty.ConnectionString);
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task Advice_works_on_PostgreSQL()
    {
        var postgres = await SharedPostgresServer.NewDatabaseAsync();
        await FollowAllAsync(postgres.NewUrl(), postgres.NewUrl());
    }

    [Theory]
    [InlineData("index.db")]
    [InlineData("store.json")]
    [InlineData("cache/0/owner.lock")]
    public async Task An_index_is_refused_also_with_a_key_that_an_older_version_left_there(string file)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(Data, file))!);
        File.WriteAllText(Path.Combine(Data, "access.json"), Engine.Access.AccessKeys.None.ToString());
        File.WriteAllText(Path.Combine(Data, file), "");

        await AssertIndexIsRefusedAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_key_for_a_directory_without_a_store_is_refused(bool exists)
    {
        if (exists)
        {
            Directory.CreateDirectory(Data);
        }

        var refused = await CliRun.Of(["key", "create", "ops", "--may", "administer", .. Location]);

        Assert.Equal(ExitCode.Usage, refused.Code);
        Assert.Matches("^There is no store in .* --first-key", refused.Error);
        Assert.False(File.Exists(Path.Combine(Data, "access.json")));
    }

    private async Task FollowAllAsync(string? connection, string? empty)
    {
        _connection = connection;
        await StartAsync();
        await _server.OpenBankAsync();
        await CreateFirstKeyAsync();
        if (connection is not null)
        {
            await AssertIndexIsRefusedAsync();
        }

        await ListKeysAsync();
        await UpgradeKeysAsync();
        await AddAcceptorsAsync();
        await RestoreAsync(empty);
        await StopAsync();
    }

    private async Task CreateFirstKeyAsync()
    {
        using var refusal = await _http.PutAsJsonAsync(_server.Url + "/v1/keys/ops", new { may = (string[])["administer"] });
        Assert.Equal(HttpStatusCode.Forbidden, refusal.StatusCode);
        var problem = await refusal.Content.ReadFromJsonAsync<Client.Problem>();

        await AssertLockedByAsync(await FollowAsync(problem!.Detail!, "key create", "--json"));
    }

    private async Task ListKeysAsync()
    {
        var refusal = await CliRun.Of(["key", "revoke", "unknown", .. Location]);
        var key = _server.Key;

        // The operator on the host has no key.
        _server.Key = "";
        var keys = await FollowAsync(refusal.Error, "key list", "--json");
        _server.Key = key;

        Assert.Equal("ops", Assert.Single(keys.Json.EnumerateArray()).GetProperty("name").GetString());
    }

    private async Task UpgradeKeysAsync()
    {
        string[] create = ["key", "create", "shop", "--may", "read", "--rate", "5", .. Location];
        var refusal = await CliRun.Of(create);

        await FollowAsync(refusal.Error, "key upgrade");

        Ok(await CliRun.Of(create));
    }

    private async Task AddAcceptorsAsync()
    {
        var advice = await CopiesAsync();
        if (_connection is null)
        {
            advice = advice.Replace("--at DIR --at DIR", $"--at \"{_scratch["2"]}\" --at \"{_scratch["3"]}\"", StringComparison.Ordinal);
        }

        await FollowAsync(advice, "acceptors add");

        Assert.StartsWith("The ledger would survive the loss of one more copy", await CopiesAsync(), StringComparison.Ordinal);
    }

    private async Task<string> CopiesAsync() =>
        Ok(await CliRun.Of(["acceptors", "--json", .. Location])).Json.GetProperty("verdict").GetString()!;

    private async Task RestoreAsync(string? empty)
    {
        Ok(await CliRun.Of(["backup", "-o", _scratch["backup"], "--key-kept-elsewhere", .. Location]));
        await StopAsync();
        (_name, _connection) = ("my copy", empty);
        string[] key = empty is null ? [] : ["--key", SigningKey];
        var restored = Ok(await CliRun.Of(["restore", _scratch["backup"], .. key, .. Location]));

        var created = await FollowAsync(restored.Error, "key create", "--json");

        await StartAsync();
        await AssertLockedByAsync(created);
    }

    private async Task AssertIndexIsRefusedAsync()
    {
        string[] lines =
        [
            "key create other --may read", "key list", "key history", "key revoke ops", "acceptors", "signing-key list",
            $"backup -o {_scratch["refused"]}",
        ];
        foreach (var line in lines.Select(line => line + " --data").Append("audit"))
        {
            var run = await CliRun.Of([.. CliRun.Split(line), Data]);
            Assert.Equal(ExitCode.Usage, run.Code);
            Assert.Contains("Name that store with --store", run.Error, StringComparison.Ordinal);
        }
    }

    private async Task AssertLockedByAsync(CliRun created)
    {
        await Eventually.TrueAsync(async () =>
        {
            using var answer = await _http.GetAsync(_server.Url + "/v1/ledgers");
            return answer.StatusCode == HttpStatusCode.Unauthorized;
        });
        _server.Key = created.Json.GetProperty("secret").GetString()!;
        Ok(await _server.RunAsync("ledger list"));
    }

    /// <summary>Runs the command of a message that begins with these words, and requires its success.</summary>
    private async Task<CliRun> FollowAsync(string message, string beginning, params string[] more)
    {
        var line = Advised().Matches(message).Select(match => match.Groups["line"].Value)
            .FirstOrDefault(line => line.StartsWith(beginning, StringComparison.Ordinal));
        Assert.True(line is not null, $"'synod {beginning}' is not advised in: {message}");

        // Only placeholders are filled in. The environment names no ledger, so the message has to.
        var words = Word().Matches(line).Select(word => word.Value.Trim('"') switch
        {
            "NAME" => "ops",
            "LEDGER" => "bank",
            "ID" => "payout",
            "ROLE" or "SCHEMA" => "app",
            "DIR" => Data,
            "FILE" => _connection is null ? _scratch["file"] : SigningKey,
            "CONNECTION" or "URL" => _connection!,
            var other => other,
        });
        return Ok(await CliRun.Of(
            [.. words, .. more], _server is null ? CliRun.NoNetwork : null,
            _server is null ? null : new Dictionary<string, string> { ["SYNOD_SERVER"] = _server.Url, ["SYNOD_API_KEY"] = _server.Key }));
    }

    private async Task StartAsync(Func<ServerOptions, ServerOptions>? change = null)
    {
        var options = new ServerOptions(Data, "http://127.0.0.1:0")
        {
            Stores = _connection is null ? [] : [_connection],
            Key = _connection is null ? null : SigningKey,
        };
        _server = await RunningServer.StartAsync(change?.Invoke(options) ?? options);
    }

    private async Task StopAsync() => await (Interlocked.Exchange(ref _server!, null)?.DisposeAsync() ?? default);

    private static CliRun Ok(CliRun run)
    {
        Assert.True(run.Code == ExitCode.Ok, run.ToString());
        return run;
    }

    [GeneratedRegex("['`]synod (?<line>[^'`]+)['`]|: synod (?<line>[^\r\n]+)")]
    private static partial Regex Advised();

    [GeneratedRegex("\"[^\"]*\"|[^ ]+")]
    private static partial Regex Word();
}
