using Synod.Hosting;
using Synod.Ledger;
using Synod.Server;
using Synod.Storage.Sqlite.Tests;
using Synod.Storage.Tables;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary>A restore or a follower's catch-up that is cut off leaves a consistent copy, or one that is refused by name.</summary>
[Collection(BrokenDiskTests.Name)]
[Trait("Tier", "Long")]
public sealed class InterruptedCopyTests : IDisposable
{
    private const string Unfinished = "has not finished. If it was interrupted";

    private readonly Scratch _scratch = new();

    private string Copy => _scratch["copy"];

    public void Dispose() => _scratch.Dispose();

    [BrokenDiskTheory]
    [InlineData(DiskCall.Flush, "copy/acceptor-1.db.new")]
    [InlineData(DiskCall.Write, "copy/acceptor-3.db")]
    [InlineData(DiskCall.Flush, "copy/acceptor-3.db")]
    [InlineData(DiskCall.Flush, "copy/acceptor-1/1.values")]
    public async Task A_directory_whose_restore_was_cut_off_is_refused(DiskCall call, string file)
    {
        await using var server = await RunningServer.StartAsync(_scratch.Data);
        await OpenBankAsync(server.Url, 1, _scratch["trust"]);
        await PayAsync(server.Url, new string('p', 50), 1000, batch: 1000);
        await RunAsync("", $"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
        var restore = $"restore {_scratch["backup"]} --data {Copy} --acceptors 3";
        using (new BrokenDisk(_scratch.Root, call, file))
        {
            Assert.NotEqual(ExitCode.Ok, (await TryAsync("", restore)).Code);
        }

        await AssertRefusedAsync($"serve --data {Copy} --urls http://127.0.0.1:0", Unfinished);
        await AssertRefusedAsync($"backup --data {Copy} -o {_scratch["other"]} --key-kept-elsewhere", Unfinished);
        await AssertRefusedAsync($"audit {Copy}", Unfinished);
        await AssertRefusedAsync(restore, Unfinished);

        Directory.Delete(Copy, recursive: true);
        await RunAsync("", restore);
        await AssertSameBlocksAsync(_scratch.Data, Copy);
    }

    [FactIf(Has.Azurite)]
    [Trait("Store", "Any")]
    public async Task Tables_are_refused_until_their_restore_has_ended()
    {
        await using var server = await TableServer.StartAsync();
        using var signer = PemCheckpointSigner.Create(_scratch["key"]);
        string[] tables = [server.ConnectionString];
        var store = await OpenAsync(isRestore: true);
        await store.Format.RaiseAsync(StoreFormats.Newest, default);

        var refusal = await Assert.ThrowsAsync<TableStoreException>(() => OpenAsync(isRestore: false));
        Assert.Contains(Unfinished, refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<TableStoreException>(() => SharedTables.ReadAsync(server.Backend, tables, null, default));

        await store.EndRestoreAsync(default);
        Assert.Equal(store.StoreId, (await OpenAsync(isRestore: false)).StoreId);

        Task<SharedTables> OpenAsync(bool isRestore) =>
            SharedTables.OpenOrCreateAsync(server.Backend, tables, 3, null, null, _ => signer, TimeProvider.System, default, isRestore);
    }

    // The index's disk works all along, so only the order of the writes keeps the index behind the votes.
    [BrokenDiskTheory]
    [InlineData(1, 20)]
    [InlineData(1, 150)]
    [InlineData(3, 60)]
    public async Task A_follower_that_loses_its_buffered_blocks_fetches_them_again(int shards, int payments)
    {
        await using var server = await RunningServer.StartAsync(_scratch.Data);
        await OpenBankAsync(server.Url, shards, _scratch["trust"]);
        await CatchUpAsync();
        await PayAsync(server.Url, "p", payments);
        await server.WhenIdleAsync();
        using (new BrokenDisk(_scratch.Root, DiskCall.Write, "copy/acceptor-1.db-wal"))
        {
            await using var follower = await FollowAsync();
            await StatusWithAsync(follower.Url, "The copy cannot be written now.");
        }

        await CliRun.AssertAuditAsync(Copy);
        await CatchUpAsync();
        await AssertSameBlocksAsync(_scratch.Data, Copy);

        Task<RunningServer> FollowAsync() =>
            RunningServer.StartFollowerAsync(Copy, _scratch["trust"], new FollowedService(new(server.Url)));

        async Task CatchUpAsync()
        {
            await using var follower = await FollowAsync();
            await CaughtUpAsync(follower.Url, server.Url);
        }
    }
}
