using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;

namespace Synod.Cli.Tests;

/// <summary>Data directories that released servers wrote (tests/data/stores).</summary>
public sealed class ReleasedStoreTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(1, 253_140)]
    [InlineData(2, 253_140)]
    [InlineData(3, 253_180)]
    [InlineData(4, 970)]
    [InlineData(5, 970)]
    [InlineData(6, 1_270)]
    [InlineData(7, 770)]
    [InlineData(8, 970)]
    [InlineData(9, 820)]
    [InlineData(10, 910)]
    [InlineData(11, 540)]
    public async Task A_released_store_keeps_its_balances_and_receipts_and_takes_a_payment(int format, int ada)
    {
        Unpack($"format-{format}.tar.gz");
        Assert.Equal(format, ReadFormat());
        var (released, key) = (Read<Dictionary<string, string>>("balances.json"), _scratch["bank.vkey"]);
        Assert.Equal($"{ada}", released["customers:ada"]);
        await OkAsync(CliRun.Of(["receipt", "verify", _scratch["t-several.receipt"], "--key", key]));

        await CliRun.AssertAuditAsync(_scratch.Data);
        await OkAsync(CliRun.Of(["backup", "--data", _scratch.Data, "-o", _scratch["backup"], "--key-kept-elsewhere"]));
        Assert.Equal(format, ReadFormat());

        await using (var server = await RunningServer.StartCopyAsync(_scratch.Data))
        {
            // A store whose newest block is over a year old takes no writes without this.
            await OkAsync(server.RunAsync("clock accept"));
            var shown = await OkAsync(server.RunAsync(["account", "show", .. released.Keys, "--json"]));
            var accounts = shown.Json.GetProperty("accounts").EnumerateArray();
            Assert.Equal(released, accounts.ToDictionary(a => $"{a.GetProperty("id")}", a => $"{a.GetProperty("balance")}"));

            await OkAsync(server.RunAsync("transfer --debit cash --credit customers:ada --amount 7 --minor-units --id today"));
            var paid = await OkAsync(server.RunAsync("account show customers:ada --json"));
            Assert.Equal($"{ada + 7}", paid.Json.GetProperty("balance").GetString());
            foreach (var id in new[] { "t-several", "today" })
            {
                await OkAsync(server.RunAsync("receipt", "get", id, "-o", _scratch[id]));
                await OkAsync(CliRun.Of(["receipt", "verify", _scratch[id], "--key", key]));
            }

            await server.StopAsync();
        }

        Assert.Equal(11, ReadFormat());
        await CliRun.AssertAuditAsync(_scratch.Data);
    }

    private int ReadFormat() => Read<JsonElement>("data/synod.json").GetProperty("format").GetInt32();

    private void Unpack(string name)
    {
        using var file = File.OpenRead(Checkout.PathOf($"tests/data/stores/{name}"));
        using var archive = new GZipStream(file, CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, _scratch.Root, overwriteFiles: false);

        // With this note, the unpacked directory would be a copy. A promotion would raise its format.
        Array.ForEach(Directory.GetFiles(_scratch.Root, "synod.files", SearchOption.AllDirectories), File.Delete);
    }

    private T Read<T>(string name) => JsonSerializer.Deserialize<T>(File.ReadAllText(_scratch[name]))!;

    private static async Task<CliRun> OkAsync(Task<CliRun> running)
    {
        var run = await running;
        Assert.True(run.Code == ExitCode.Ok, run.ToString());
        return run;
    }
}
