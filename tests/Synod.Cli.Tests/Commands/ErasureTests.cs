using System.Text;
using System.Text.Json;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Sqlite;

namespace Synod.Cli.Tests;

/// <summary>Metadata that was erased is in no byte of the data directory, and everything else goes on.</summary>
public sealed class ErasureTests : IDisposable
{
    private const int Many = 1_000;

    private readonly Scratch _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task No_byte_of_it_is_left_while_the_server_runs(int acceptors)
    {
        var (receipt, key) = (_directory["many-7.receipt"], _directory["bank.vkey"]);
        await using (var server = await RunningServer.StartAsync(_directory.Data, acceptors))
        {
            await FillAsync(server);
            await RunAsync(server, "receipt get many-7 -o", receipt);
            using var http = new HttpClient();
            await File.WriteAllTextAsync(key, await http.GetStringAsync(server.Url + "/v1/ledgers/bank/key"));
            Assert.Equal(["Lovelace", "flowers-007", "flowers-008"], Found("Lovelace", "flowers-007", "flowers-008"));

            Assert.Equal(2, (await RunAsync(server, "erase account ada --json")).Json.GetProperty("entries").GetInt32());
            Assert.Equal(1, (await RunAsync(server, "erase transaction many-7 --json")).Json.GetProperty("entries").GetInt32());

            Assert.Equal(["flowers-008"], Found("Lovelace", "flowers-007", "flowers-008"));
            await RequireErasedAsync(server);
            await CliRun.AssertAuditAsync(_directory.Data);
            await server.StopAsync();
        }

        Assert.Equal(["flowers-008"], Found("Lovelace", "flowers-007", "flowers-008"));
        await using (var server = await RunningServer.StartAsync(_directory.Data, acceptors))
        {
            await RequireErasedAsync(server);
            await RunAsync(server, "transfer --debit cash --credit ada --amount 1 --minor-units --id many-7 --metadata note=flowers-007");
            Assert.Empty(Found("flowers-007"));
            await CliRun.AssertAuditAsync(server.Url);
            await server.StopAsync();
        }

        await CliRun.AssertAuditAsync(_directory.Data);
        Assert.Equal(ExitCode.Ok, (await CliRun.Of(["receipt", "verify", receipt, "--key", key])).Code);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_server_that_is_killed_while_it_erases_ends_it_after_its_next_start()
    {
        const int Erased = 12;
        await using (var server = await ServerProcess.StartAsync(_directory.Data, "--acceptors", "3", "--origin", "synod/test"))
        {
            using var http = new HttpClient { BaseAddress = new Uri(server.Url + "/v1/ledgers/bank/") };
            await SendAsync(http, HttpMethod.Put, "", "{}");
            await SendAsync(http, HttpMethod.Post, "accounts", """
                [{"id":"cash","asset":"USD/2","overdraft":"unlimited"},{"id":"ada","asset":"USD/2"}]
                """);
            await SendAsync(http, HttpMethod.Post, "transactions", Transactions());

            // The server is killed as soon as the first erasure is done.
            var erasures = Enumerable.Range(0, Erased).Select(i => http.DeleteAsync($"transactions/many-{i}/metadata")).ToArray();
            Assert.True((await await Task.WhenAny(erasures)).IsSuccessStatusCode);
            await server.KillAsync();
            await Task.WhenAll(erasures).ContinueWith(_ => { }, TaskScheduler.Default);
        }

        var words = Enumerable.Range(0, Erased + 1).Select(i => $"flowers-{i:000}").ToArray();
        Assert.NotEmpty(Found(words));
        await using var again = await RunningServer.StartAsync(_directory.Data, acceptors: 3);
        for (var i = 0; i < Erased; i++)
        {
            Assert.Equal(1, (await RunAsync(again, $"erase transaction many-{i} --json")).Json.GetProperty("entries").GetInt32());
        }

        Assert.Equal([words[^1]], Found(words));
        await CliRun.AssertAuditAsync(_directory.Data);
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    [Trait("Store", "Any")]
    public async Task No_row_of_a_table_has_it_any_more()
    {
        await using var tables = await TableServer.StartAsync();
        await using var server = await RunningServer.StartOnTablesAsync(tables.ConnectionString, _directory["signing.key"], acceptors: 3);
        await FillAsync(server);
        Assert.Equal(["Lovelace", "flowers-007"], Found(await tables.ReadVotesAsync(), "Lovelace", "flowers-007"));

        await RunAsync(server, "erase account ada");
        await RunAsync(server, "erase transaction many-7");

        Assert.Empty(Found(await tables.ReadVotesAsync(), "Lovelace", "flowers-007"));
        await RequireErasedAsync(server);
        Assert.Equal(ExitCode.Ok, (await CliRun.Of(["audit", "--store", tables.ConnectionString])).Code);
    }

    [Fact]
    public async Task The_next_backup_erases_it_from_its_folder()
    {
        var folder = _directory["backup"];
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await FillAsync(server);
        await BackUpAsync();
        Assert.Equal(["Lovelace", "flowers-007"], Found([.. FilesIn(folder)], "Lovelace", "flowers-007"));

        await RunAsync(server, "erase account ada");
        await RunAsync(server, "erase transaction many-7");
        await RunAsync(server, "account change ada --metadata name=Augusta");
        await BackUpAsync();

        Assert.Equal(["Augusta", "flowers-008"], Found([.. FilesIn(folder)], "Lovelace", "flowers-007", "Augusta", "flowers-008"));
        await BackUpAsync();
        var key = Path.Combine(_directory.Data, "signing.key");
        var restored = await CliRun.Of(["restore", folder, "--data", _directory["restored"], "--key", key, "--replace", "--nothing-lost"]);
        Assert.True(restored.Code == ExitCode.Ok, restored.Error);

        async Task BackUpAsync()
        {
            var run = await CliRun.Of(["backup", "--data", _directory.Data, "-o", folder, "--key-kept-elsewhere"]);
            Assert.True(run.Code == ExitCode.Ok, run.Error);
        }
    }

    // The state that a crash leaves after the first of three votes.
    [Fact]
    public async Task A_store_in_which_an_erasure_was_cut_off_is_sound()
    {
        await using (var server = await RunningServer.StartAsync(_directory.Data, acceptors: 3))
        {
            await FillAsync(server);
            await server.StopAsync();
        }

        var shard = new ShardKey(LedgerName.Parse("bank"), 0);
        await using (var store = SqliteStoreDirectory.OpenOrCreate(_directory.Data, null, null, TimeProvider.System))
        {
            var votes = store.Acceptors[0].Store!;
            var all = Enumerable.Range(0, Many).ToHashSet();
            for (var slot = new Slot(1); await votes.ReadAsync(shard, slot, default) is { State.Vote: { } vote } found; slot = slot.Next)
            {
                var ballot = new Ballot(vote.Ballot.Round + 1, new ProposerId(1));
                var erased = new SlotState(ballot, new Vote(ballot, BlockErasure.Without(vote.Value, all)));
                Assert.True((await votes.WriteAsync(shard, slot, erased, found.Version, default)).Written);
            }
        }

        await CliRun.AssertAuditAsync(_directory.Data);
        await using var again = await RunningServer.StartAsync(_directory.Data, acceptors: 3);
        Assert.Equal(2, (await RunAsync(again, "erase account ada --json")).Json.GetProperty("entries").GetInt32());
        Assert.Empty(Found("Lovelace"));
        await CliRun.AssertAuditAsync(_directory.Data);
    }

    [Fact]
    public async Task It_says_what_it_does_not_reach_and_what_there_is_not()
    {
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await server.OpenBankAsync();
        await RunAsync(server, "webhook create orders --url https://shop.example/hook --kind reserved");

        var erased = await RunAsync(server, "erase account customers:42");

        Assert.Contains("account customers:42", erased.Out, StringComparison.Ordinal);
        Assert.Contains("https://shop.example/hook", erased.Out, StringComparison.Ordinal);
        Assert.Contains("backups", erased.Out, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync(server, "erase account cash --json")).Json.GetProperty("entries").GetInt32());
        Assert.Equal(ExitCode.Refused, (await server.RunAsync("erase account nobody")).Code);
        Assert.Equal(ExitCode.Refused, (await server.RunAsync("erase transaction nothing")).Code);
        Assert.Equal(ExitCode.Usage, (await server.RunAsync("erase account ??")).Code);
    }

    // A thousand transactions make one block that is too large for a row of SQLite.
    private static async Task FillAsync(RunningServer server)
    {
        await server.OpenBankAsync();
        await RunAsync(server, "account open ada --asset USD/2 --metadata name=Lovelace");
        await RunAsync(server, "account change ada --metadata name=Lady_Lovelace");
        using var http = new HttpClient();
        await SendAsync(http, HttpMethod.Post, server.Url + "/v1/ledgers/bank/transactions", Transactions());
    }

    // All notes are equally long, so that the search for one finds no other.
    private static string Transactions() => JsonSerializer.Serialize(Enumerable.Range(0, Many).Select(i => new
    {
        id = $"many-{i}",
        transfers = new[] { new { debit = "cash", credit = "ada", amount = "1" } },
        metadata = new { note = $"flowers-{i:000}" },
    }));

    private static async Task SendAsync(HttpClient http, HttpMethod method, string address, string body)
    {
        using var request = new HttpRequestMessage(method, address);
        request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        (await http.SendAsync(request)).EnsureSuccessStatusCode();
    }

    private static async Task RequireErasedAsync(RunningServer server)
    {
        foreach (var thing in new[] { "account show ada --json", "transaction show many-7 --json" })
        {
            var shown = (await RunAsync(server, thing)).Json;
            Assert.Equal(JsonValueKind.Null, shown.GetProperty("metadata").ValueKind);
        }

        Assert.Empty((await RunAsync(server, "transaction list --metadata note=flowers-007 --json")).Json.EnumerateArray());
        Assert.Single((await RunAsync(server, "transaction list --metadata note=flowers-008 --json")).Json.EnumerateArray());
    }

    private static async Task<CliRun> RunAsync(RunningServer server, string line, params string[] more)
    {
        var run = await server.RunAsync([.. CliRun.Split(line), .. more]);
        Assert.True(run.Code == ExitCode.Ok, line + "\n" + run.Out + run.Error);
        return run;
    }

    /// <summary>Those of the words that are in some file of the data directory.</summary>
    private IEnumerable<string> Found(params string[] words) => Found([.. FilesIn(_directory.Data)], words);

    // Empty files are not opened: they may be locks.
    internal static IEnumerable<byte[]> FilesIn(string folder) =>
        Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Where(path => new FileInfo(path).Length > 0).Select(path =>
        {
            using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var bytes = new byte[stream.Length];
            stream.ReadExactly(bytes);
            return bytes;
        });

    private static IEnumerable<string> Found(IReadOnlyList<byte[]> files, params string[] words) =>
        words.Where(word => files.Any(bytes => bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(word)) >= 0));
}
