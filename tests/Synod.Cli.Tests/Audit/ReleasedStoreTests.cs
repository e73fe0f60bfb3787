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

        Assert.Equal(12, ReadFormat());
        await CliRun.AssertAuditAsync(_scratch.Data);
    }

    [Fact]
    public async Task A_backup_of_format_11_is_restored_in_format_12()
    {
        Unpack("format-11.tar.gz");
        await OkAsync(CliRun.Of(["backup", "--data", _scratch.Data, "-o", _scratch["backup"], "--key-kept-elsewhere"]));

        await OkAsync(CliRun.Of(["restore", _scratch["backup"], "--data", _scratch["restored"], "--max-format", "12"]));

        Assert.Equal((11, 12), (ReadFormat(), ReadFormat("restored")));
        await CliRun.AssertAuditAsync(_scratch["restored"]);
    }

    [Fact]
    public async Task Only_ledgers_that_are_created_after_format_11_have_marked_event_ids_and_restores_keep_them()
    {
        Unpack("format-11.tar.gz");
        await using var server = await RunningServer.StartCopyAsync(_scratch.Data);
        await OkAsync(server.RunAsync("clock accept"));
        await OkAsync(CliRun.Of($"ledger create new --server {server.Url}"));
        await OkAsync(CliRun.Of($"account open holder --asset USD/2 --ledger new --server {server.Url}"));
        await OkAsync(CliRun.Of(["backup", "--data", _scratch.Data, "-o", _scratch["backup"], "--key-kept-elsewhere"]));
        await OkAsync(CliRun.Of(["restore", _scratch["backup"], "--data", _scratch["restored"], "--ledger", "new"]));
        await using var restored = await RunningServer.StartCopyAsync(_scratch["restored"]);

        Assert.Matches(@"^[01]\.\d+$", await ReadFirstEventIdAsync(server.Url, "bank"));
        Assert.Matches(@"^0\.\d+\.[0-9a-f]{8}$", await ReadFirstEventIdAsync(server.Url, "new"));
        Assert.Equal(await ReadFirstEventIdAsync(server.Url, "new"), await ReadFirstEventIdAsync(restored.Url, "new"));
    }

    [Theory]
    [InlineData("call")]
    [InlineData("bank/call")]
    [InlineData("follow")]
    [InlineData("manage")]
    public async Task A_key_with_a_permission_of_format_12_is_not_stored_before_a_start_has_raised_the_format(string permission)
    {
        Unpack("format-11.tar.gz");

        var refused = await CreateKeyAsync("app", permission);
        await OkAsync(CreateKeyAsync("admin", "administer"));

        Assert.Equal((ExitCode.Refused, 11), (refused.Code, ReadFormat()));
        Assert.Matches(@"need\s+format\s+12", refused.Error);
        await (await RunningServer.StartCopyAsync(_scratch.Data)).DisposeAsync();
        await OkAsync(CreateKeyAsync("app", permission));

        Task<CliRun> CreateKeyAsync(string name, string may) => CliRun.Of(["key", "create", name, "--may", may, "--data", _scratch.Data]);
    }

    private static async Task<string?> ReadFirstEventIdAsync(string url, string ledger)
    {
        using var http = new HttpClient();
        using var page = JsonDocument.Parse(await http.GetStringAsync($"{url}/v1/ledgers/{ledger}/events?wait=0"));
        return page.RootElement.GetProperty("events")[0].GetProperty("id").GetString();
    }

    private int ReadFormat(string directory = "data") =>
        Read<JsonElement>($"{directory}/synod.json").GetProperty("format").GetInt32();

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
