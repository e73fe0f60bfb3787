using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>A data directory with one acceptor loses, or garbles, one row or file of each kind. Null expects a repair.</summary>
[Trait("Tier", "Thorough")]
public sealed class DamagedDirectoryTests(DamagedDirectoryTests.Original original)
    : IClassFixture<DamagedDirectoryTests.Original>, IDisposable
{
    private const string Votes = "acceptor-1.db";
    private const string Index = "index.db";
    private const string Zeros = "record = zeroblob(length(record))";
    private const string OfBank = "shard = (SELECT id FROM shard WHERE ledger = 'bank')";

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData("synod.json", "has no synod.json", "synod.json")]
    [InlineData("signing.key", "signing.key", "signing.key")]
    [InlineData("access.json", "marker that names its first slot is missing", "The keys cannot be read")]
    [InlineData("access.locked", null, null)]
    [InlineData("synod.files", null, null)]
    [InlineData("synod.backup", null, null)]
    [InlineData("synod.creator", null, null)]
    [InlineData("checked.json", null, null)]
    [InlineData("*.lock", null, null)]
    [InlineData(Votes, Votes, Votes)]
    [InlineData("acceptor-1/*.values", ".values", ".values")]
    [InlineData(Index, null, Index)]
    [InlineData("index/*.run", ".run", ".run")]
    [InlineData("index/*.lines", ".lines", ".lines")]
    [InlineData("index/*.heads", ".heads", ".heads")]
    [InlineData("index/*.corrections", ".corrections", ".corrections")]
    [InlineData("index/*.hashes", ".hashes", ".hashes")]
    [InlineData("index/*.snapshot", ".snapshot", null)]
    public async Task A_lost_or_garbled_file_is_repaired_or_named(string pattern, string? ifLost, string? ifGarbled)
    {
        await CheckAsync("lost", ifLost, data => File.Delete(Find(data)));
        await CheckAsync("garbled", ifGarbled, data => File.WriteAllBytes(Find(data), KnownBooks.Garble(File.ReadAllBytes(Find(data)))));

        string Find(string data) => Directory.GetFiles(data, pattern).Order(StringComparer.Ordinal).First();
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(Votes, "slot", "ledger = 'bank' AND number = 3", Zeros, "bank/0", "slot 3 of shard bank/0")]
    [InlineData(Votes, "slot", "ledger = 'bank' AND number = 10", Zeros, "Votes were lost", "slot 10 of shard bank/0")]
    [InlineData(Votes, "slot", "shard = 104 AND number = 3", Zeros, "Slot 3 of the key log is lost", "slot 3 of shard synod/104")]
    [InlineData(Votes, "slot", "shard = 104 AND number = 4", Zeros, "Slot 4 of the key log is lost", "slot 4 of shard synod/104")]
    [InlineData(Votes, "slot", "shard = 104 AND number = 5", Zeros, null, "slot 5 of shard synod/104")]
    [InlineData(Votes, "value_file", "number = 1", "number = 99", null, "99.values")]
    [InlineData(Votes, "meta", "name = 'store'", "value = '?'", Votes, Votes)]
    [InlineData(Votes, "timer", "ledger = 'small'", "proposer = '?'", null, null)]
    [InlineData(Votes, "head", "ledger = 'small'", "height = -1", null, null)]
    [InlineData(Votes, "note", "name = 'sweep'", "text = '?'", null, null)]
    [InlineData(Index, "meta", "name = 'key'", "value = '?'", Index, Index)]
    [InlineData(Index, "shard", "ledger = 'bank'", "epoch = 0", null, Index)]
    [InlineData(Index, "manifest", OfBank, "content = zeroblob(length(content))", null, Index)]
    [InlineData(Index, "block", OfBank + " AND height = 3", "timestamp = 1", "block 3 of bank/0 is lost", "contradict each other")]
    [InlineData(Index, "block", OfBank + " AND height = 10", "hash = zeroblob(32)", "block 10 of bank/0 is lost", "bank/0")]
    public async Task A_lost_or_garbled_row_is_repaired_or_named(
        string file, string table, string row, string garble, string? ifLost, string? ifGarbled)
    {
        await CheckAsync("lost", ifLost, data => DamagedStore.Run(Path.Combine(data, file), $"DELETE FROM {table} WHERE {row}"));
        await CheckAsync(
            "garbled", ifGarbled, data => DamagedStore.Run(Path.Combine(data, file), $"UPDATE {table} SET {garble} WHERE {row}"));
    }

    [Theory]
    [InlineData("small", 4)]
    [InlineData("synod", 3)]
    public Task A_lost_newest_vote_of_a_shard_without_a_snapshot_is_named(string ledger, int slot) => CheckAsync(
        "lost", "Votes were lost", data => DamagedStore.Run(
            Path.Combine(data, Votes), $"DELETE FROM slot WHERE ledger = '{ledger}' AND shard = 0 AND number = {slot}"));

    [Fact]
    public async Task A_store_that_has_lost_the_only_document_of_its_keys_stays_locked_until_a_new_key()
    {
        var options = new ServerOptions(_scratch.Data, "http://127.0.0.1:0") { FirstKey = Engine.Access.AccessKey.HashOf("first") };
        await (await RunningServer.StartAsync(options)).DisposeAsync();
        File.Delete(Path.Combine(_scratch.Data, "access.json"));

        foreach (var key in (string[])["", "first"])
        {
            await using var server = await RunningServer.StartAsync(key.Length == 0 ? options with { FirstKey = null } : options);
            using var http = new HttpClient { DefaultRequestHeaders = { Authorization = key.Length == 0 ? null : new("Bearer", key) } };
            Assert.False((await http.GetAsync($"{server.Url}/v1/ledgers")).IsSuccessStatusCode);
        }

        Assert.Contains("their document is missing", (await CliRun.Of(["audit", _scratch.Data])).Out, StringComparison.Ordinal);
        var rescue = await CliRun.Of($"key create rescue --may administer --data {_scratch.Data} --json");
        await using var rescued = await RunningServer.StartAsync(options);
        rescued.Key = rescue.Json.GetProperty("secret").GetString()!;
        Assert.Equal(ExitCode.Ok, (await rescued.RunAsync("ledger list")).Code);
    }

    private Task CheckAsync(string name, string? report, Action<string> damage)
    {
        var data = _scratch[name];
        foreach (var file in Directory.GetFiles(original.Data, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(data, Path.GetRelativePath(original.Data, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        Storage.Sqlite.SqliteStoreDirectory.Promote(data, Proofs.Timeline.First);
        damage(data);
        return original.Books.CheckAsync(new ServerOptions(data, "http://127.0.0.1:0"), [data], report);
    }

    /// <summary>The sound directory.</summary>
    public sealed class Original : IAsyncLifetime, IDisposable
    {
        private readonly Scratch _scratch = new();

        internal string Data => _scratch.Data;

        internal KnownBooks Books { get; } = new();

        public async Task InitializeAsync()
        {
            await Books.FillAsync(new ServerOptions(Data, "http://127.0.0.1:0"), ["--data", Data], _scratch["backup"]);

            // The server has stopped before its first weekly check.
            await File.WriteAllTextAsync(Path.Combine(Data, "checked.json"), "{}");
        }

        public Task DisposeAsync() => Task.CompletedTask;

        public void Dispose() => _scratch.Dispose();
    }
}
