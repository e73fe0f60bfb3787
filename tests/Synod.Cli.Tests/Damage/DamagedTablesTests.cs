using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>
/// A store on tables, with one acceptor and its index in blobs, loses or garbles one row or blob of each kind. Null expects a repair.
/// </summary>
[Trait("Tier", "Long")]
public sealed class DamagedTablesTests(DamagedTablesTests.Original original) : IClassFixture<DamagedTablesTests.Original>, IDisposable
{
    private const string Store = "SynodStore";
    private const string Alarms = "SynodAlarms";

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [TheoryIf(Has.Azurite)]
    [Trait("Store", "Any")]
    [InlineData("bank/0", 3, "bank/0")]
    [InlineData("bank/0", 10, "Votes were lost")]
    [InlineData("synod/104", 3, "Slot 3 of the key log is lost")]
    [InlineData("synod/104", 4, "Slot 4 of the key log is lost")]
    public async Task A_lost_or_garbled_vote_is_named(string chain, int slot, string ifLost)
    {
        await CheckAsync($"lost-{slot}", ifLost, () => original.Tables.DeleteVoteAsync(new(chain, slot)));
        await CheckAsync($"garbled-{slot}", $"slot {slot} of shard {chain}", () => original.Tables.WipeVoteAsync(new(chain, slot)));
    }

    [TheoryIf(Has.Azurite)]
    [Trait("Store", "Any")]
    [InlineData("SynodCheckpoints", "small_0/newest", "Checkpoint", null, null)]
    [InlineData("SynodCheckpoints", "small_0/newest", "Height", null, null)]
    [InlineData(Store, "store/acceptor-1", "StoreId", "has no row that describes their store", "'StoreId'")]
    [InlineData(Store, "backup/last", "Began", null, null)]
    [InlineData(Store, "servers/", "Ended", null, null)]
    [InlineData(Alarms, "_small/", "Due", null, null)]
    [InlineData(Alarms, "head_1/small", "Height", null, null)]
    [InlineData(Alarms, "note_1/sweep", "Text", null, null)]
    public Task A_lost_or_garbled_row_is_repaired_or_named(string table, string key, string property, string? ifLost, string? ifGarbled) =>
        original.CheckRowAsync(table, key, property, ifLost, ifGarbled);

    // Each version of the document is a vote. The second one has the key that was revoked later.
    [FactIf(Has.Azurite)]
    [Trait("Store", "Any")]
    public async Task A_lost_or_garbled_key_document_is_named()
    {
        await A_lost_or_garbled_vote_is_named("synod/102", 1, "Slot 1 of the key document is lost");
        await A_lost_or_garbled_vote_is_named("synod/102", 3, "Slot 3 of the key document is lost");
    }

    [TheoryIf(Has.Azurite)]
    [Trait("Store", "Any")]
    [InlineData("small/0", 4)]
    [InlineData("synod/0", 3)]
    public Task A_lost_newest_vote_of_a_shard_without_blobs_is_named(string chain, int slot) =>
        CheckAsync("lost", $"The stored checkpoint of {chain} signs block {slot}", () => original.Tables.DeleteVoteAsync(new(chain, slot)));

    [FactIf(Has.Azurite)]
    [Trait("Store", "Any")]
    public async Task Each_lost_or_garbled_blob_is_repaired_or_named()
    {
        Assert.Contains(original.Blobs.Keys, name => name.EndsWith("/manifest", StringComparison.Ordinal));
        var blobs = original.IndexServer.Blobs;
        foreach (var (number, (name, bytes)) in original.Blobs.Index())
        {
            var isManifest = name.EndsWith("/manifest", StringComparison.Ordinal);
            await CheckAsync($"lost-{number}", isManifest ? null : KnownBooks.DamagedBlob, () => blobs.DeleteAsync(name, default));
            await CheckAsync($"garbled-{number}", KnownBooks.DamagedBlob, () => blobs.WriteAsync(name, KnownBooks.Garble(bytes), default));
        }
    }

    // Every version restores into the tables of votes and of the store only, and leaves checkpoints and alarms as they are.
    [TheoryIf(Has.Azurite)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Higher_checkpoints_that_are_left_from_before_a_restore_halt_no_ledger(bool replaces)
    {
        await original.ResetAsync();
        var options = original.OptionsIn(_scratch["original"]);
        await using (var server = await RunningServer.StartAsync(options))
        {
            server.Key = original.Books.Admin;
            await PayAsync(server, "lost-1", "lost-2", "lost-3", "lost-4");
            await server.StopAsync();
        }

        await original.Tables.Service.Table(Store).DropAsync(default);
        await original.Tables.Service.Table("SynodVotes").DropAsync(default);
        options = original.OptionsIn(_scratch["restored"]) with { Key = replaces ? options.Key : _scratch["new.key"] };
        string[] mode = replaces ? ["--replace", "--after-loss"] : [];
        var restore = await CliRun.Of(["restore", original.Backup, "--store", options.Stores[0], "--key", options.Key!, .. mode]);
        Assert.True(restore.Code == ExitCode.Ok, restore.ToString());

        var rescue = await CliRun.Of(["key", "create", "rescue", "--may", "administer", "--json", "--store", options.Stores[0]]);
        await using var restored = await RunningServer.StartAsync(options);
        restored.Key = rescue.Json.GetProperty("secret").GetString()!;
        await PayAsync(restored, "new");
        await restored.StopAsync();

        var audit = await CliRun.Of(["audit", "--store", options.Stores[0]]);
        Assert.True(audit.Code == ExitCode.Ok, audit.ToString());

        static async Task PayAsync(RunningServer server, params string[] ids)
        {
            foreach (var id in ids)
            {
                var run = await server.RunAsync($"transfer --ledger small --debit a --credit b --amount 1 --minor-units --id {id}");
                Assert.True(run.Code == ExitCode.Ok, run.ToString());
            }
        }
    }

    private Task CheckAsync(string name, string? report, Func<Task> damage) => original.CheckAsync(_scratch[name], report, damage);

    /// <summary>The servers, and the sound rows and blobs.</summary>
    public sealed class Original : IAsyncLifetime, IDisposable
    {
        private readonly Scratch _scratch = new();
        private Func<Task>? _putBack;
        private TableServer? _tables;
        private TableServer? _blobs;

        internal bool HasHome { get; init; }

        internal KnownBooks Books { get; } = new();

        internal string Backup => _scratch["backup"];

        internal Dictionary<string, byte[]> Blobs { get; } = [];

        internal TableServer Tables => _tables!;

        internal TableServer IndexServer => _blobs!;

        public async Task InitializeAsync()
        {
            _tables = await TableServer.StartAsync();
            _blobs = await TableServer.StartForIndexAsync();
            if (HasHome)
            {
                await HomeStore.CreateAsync([_tables.ConnectionString], _scratch["signing.key"]);
            }

            await Books.FillAsync(OptionsIn(_scratch.Data), ["--store", _tables.ConnectionString], Backup);
            _putBack = await _tables.SaveAsync();
            foreach (var (name, blob) in await _blobs.ReadBlobsAsync())
            {
                Blobs[name] = blob!.Bytes.ToArray();
            }
        }

        public async Task DisposeAsync()
        {
            // xUnit creates the fixture for skipped tests too. Its start then fails, so these may be null.
            await (_tables?.DisposeAsync() ?? default);
            await (_blobs?.DisposeAsync() ?? default);
        }

        public void Dispose() => _scratch.Dispose();

        internal ServerOptions OptionsIn(string cache) => new(cache, "http://127.0.0.1:0")
        {
            Stores = [_tables!.ConnectionString],
            Key = _scratch["signing.key"],
            IndexBlobs = _blobs!.ConnectionString,
        };

        internal async Task CheckAsync(string cache, string? report, Func<Task> damage)
        {
            await ResetAsync();
            await damage();
            var options = OptionsIn(cache);
            await Books.CheckAsync(options, ["--store", options.Stores[0]], report);
        }

        internal async Task CheckRowAsync(string table, string key, string property, string? ifLost, string? ifGarbled)
        {
            using var caches = new Scratch();
            await ResetAsync();
            var rows = Tables.Service.Table(table);
            var row = (await Tables.ReadRowsAsync(table))
                .Last(one => $"{one.PartitionKey}/{one.RowKey}".Contains(key, StringComparison.Ordinal));
            await CheckAsync(caches["lost"], ifLost, () => rows.DeleteAsync(row, default).AsTask());

            // No property is negative. Azurite fails a query that compares a number with a value of another type.
            row[property] = -1L;
            await CheckAsync(caches["garbled"], ifGarbled, () => rows.PutAsync(row, default).AsTask());
        }

        internal async Task ResetAsync()
        {
            await _putBack!();

            // On PostgreSQL, the key would remember the store that an earlier case has restored.
            Array.ForEach(Directory.GetDirectories(_scratch.Root, "*.memory"), folder => Directory.Delete(folder, recursive: true));
            await Task.WhenAll((await IndexServer.ReadBlobsAsync()).Select(one => IndexServer.Blobs.DeleteAsync(one.Name, default)));
            await Task.WhenAll(Blobs.Select(blob => IndexServer.Blobs.WriteAsync(blob.Key, blob.Value, default)));
        }
    }
}
