using static Synod.Cli.Tests.LockedBank;

namespace Synod.Cli.Tests;

/// <summary>The index in blobs has hashes of metadata, and erasures do not reach that of a replaced store.</summary>
[Trait("Tier", "Thorough")]
public sealed class FormerIndexTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [FactIf(Has.Azurite)]
    [Trait("Store", "Any")]
    public async Task A_replacement_deletes_the_index_of_its_original_and_of_no_other_store()
    {
        await using var original = await TableServer.StartAsync();
        await using var replacement = await TableServer.StartAsync();
        await using var index = await TableServer.StartForIndexAsync();
        var key = _scratch["signing.key"];
        var options = Options(_scratch.Data) with { Stores = [original.ConnectionString], Key = key, IndexBlobs = index.ConnectionString };
        await (await RunningServer.StartAsync(options)).DisposeAsync();
        await OkAsync("backup", "--store", original.ConnectionString, "-o", _scratch["backup"], "--key-kept-elsewhere");
        var store = await Storage.Tables.SharedTables.ReadAsync(original.Backend, [original.ConnectionString], null, default);
        var (former, other) = (store.StoreId + "/", new string('0', 32) + "/");
        await index.Blobs.WriteAsync(former + "key/bank/0/manifest", new byte[1], default);
        await index.Blobs.WriteAsync(other + "key/bank/0/manifest", new byte[1], default);

        await OkAsync("restore", _scratch["backup"], "--store", replacement.ConnectionString, "--key", key, "--replace", "--after-loss");
        await using var server = await RunningServer.StartAsync(
            options with { Stores = [replacement.ConnectionString], Data = _scratch["cache"] });

        await Eventually.TrueAsync(async () => await index.Blobs.ListAsync(former, default) is []);
        Assert.Single(await index.ReadBlobsAsync(other));
    }

    private static async Task OkAsync(params string[] arguments)
    {
        var run = await CliRun.Of(arguments);
        Assert.True(run.Code == ExitCode.Ok, run.ToString());
    }
}
