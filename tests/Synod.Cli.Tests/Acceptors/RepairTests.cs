using System.Net.Http.Json;
using System.Text;

namespace Synod.Cli.Tests;

/// <summary>Votes that rot, or go missing, under a running server.</summary>
[Trait("Tier", "Thorough")]
public sealed class RepairTests : IDisposable
{
    // The block that opens customers:42 with the name Ada, and the block of the large batch.
    private const int Named = 3;
    private const int Large = 5;

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Ten_flipped_bytes_in_old_blocks_are_mended_and_told_without_a_restart()
    {
        await using var server = await StartAsync(acceptors: 3);
        Rot.Value(_scratch.Data, 2);
        foreach (var slot in Enumerable.Range(Large + 1, 9))
        {
            await Rot.RowAsync(_scratch.Data, 2, slot);
        }

        // One read meets one of them, and is answered by the others. It is the newest, flipped last: the first weekly check may mend
        // it before the read, and has then seen the others too.
        await ReadAsync(server, Large + 9);
        var status = await Rot.UntilStatusSaysAsync(server.Url, "acceptor 2: 10 votes damaged, mended");

        Assert.DoesNotContain("warning", status, StringComparison.Ordinal);
        await CliRun.AssertAuditAsync(_scratch.Data);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_start_that_needs_blocks_which_are_damaged_in_turn_waits_for_their_mending()
    {
        await using (var first = await StartAsync(acceptors: 3))
        {
            await first.StopAsync();
        }

        DamagedStore.ForgetIndex(_scratch.Data);
        File.Delete(Path.Combine(_scratch.Data, "checked.json"));
        await Task.WhenAll(Enumerable.Range(1, 3).Select(acceptor => Rot.RowAsync(_scratch.Data, acceptor, Large + acceptor)));
        DamagedStore.ForgetSlot(_scratch.Data, 3, Named);

        await using var server = await RunningServer.StartCopyAsync(_scratch.Data);
        await Rot.UntilStatusSaysAsync(
            server.Url, "acceptor 1: 1 vote damaged, mended", "acceptor 2: 1 vote damaged, mended",
            "acceptor 3: 1 vote missing, 1 damaged, mended");
        await CliRun.AssertAuditAsync(_scratch.Data);
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    [Trait("Store", "Any")]
    public async Task Gaps_in_tables_are_filled_and_told()
    {
        await using var tables = await TableServer.StartAsync();
        await using (var first = await RunningServer.StartOnTablesAsync(tables.ConnectionString, _scratch["key"], acceptors: 3))
        {
            await first.OpenBankAsync();
            await PayAsync(first, 10);
            await AllVotes.InTablesAsync(first, tables, slot: 11);
            await first.StopAsync();
        }

        foreach (var slot in Enumerable.Range(2, 10))
        {
            await tables.DeleteVoteAsync(new("bank/0", slot, Acceptor: 2));
        }

        // With a new directory, the server has no notes of an earlier search.
        await using var server = await RunningServer.StartOnTablesAsync(
            tables.ConnectionString, _scratch["key"], acceptors: 3, data: _scratch["index"]);
        await Rot.UntilStatusSaysAsync(server.Url, "acceptor 2: 10 votes missing, mended");

        Assert.NotNull(await tables.ReadVoteAsync(new("bank/0", 7, Acceptor: 2)));
        Assert.Equal(ExitCode.Ok, (await CliRun.Of(["audit", "--store", tables.ConnectionString])).Code);
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_only_acceptor_is_mended_from_a_copy_that_has_missed_an_erasure(bool isServed)
    {
        await using var server = await StartAsync(acceptors: 1);
        const int Gift = Large + 11;
        await server.RunAsync("transfer --debit cash --credit customers:42 --amount 1 --minor-units --id gift --metadata note=flowers");
        await OkAsync("backup", "--data", _scratch.Data, "-o", _scratch["backup"], "--key-kept-elsewhere");
        await OkAsync("restore", _scratch["backup"], "--data", _scratch["copy"]);
        await using var copy = await RunningServer.StartCopyAsync(_scratch["copy"]);
        Assert.Equal(ExitCode.Ok, (await server.RunAsync("erase account customers:42")).Code);
        Assert.Equal(ExitCode.Ok, (await server.RunAsync("erase transaction gift")).Code);
        await Rot.RowAsync(_scratch.Data, 1, Gift);
        Rot.Value(_scratch.Data, 1);
        await Rot.RowAsync(_scratch.Data, 1, Named);
        await Assert.ThrowsAsync<HttpRequestException>(() => ReadAsync(server, Named));
        await Rot.UntilStatusSaysAsync(server.Url, "acceptor 1: 3 votes damaged, 3 not mended", "'synod mend'");

        var mend = await OkAsync("mend", "--data", _scratch.Data, "--from", isServed ? copy.Url : _scratch["backup"], "--json");

        Assert.Equal(3, mend.Json.GetProperty("mended").GetInt32());
        var status = await Rot.UntilStatusSaysAsync(server.Url, "acceptor 1: 3 votes damaged, mended");
        Assert.DoesNotContain("warning", status, StringComparison.Ordinal);
        Assert.Contains("Ada", await ReadAsync(copy, Named), StringComparison.Ordinal);
        Assert.DoesNotContain("Ada", await ReadAsync(server, Named), StringComparison.Ordinal);
        Assert.Contains("flowers", await ReadAsync(copy, Gift), StringComparison.Ordinal);
        Assert.DoesNotContain("flowers", await ReadAsync(server, Gift), StringComparison.Ordinal);
        await PayAsync(server, 1, "after");
        await CliRun.AssertAuditAsync(_scratch.Data);
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData("2026/0001", Large - 1, "bank/0, block 4: ")]
    [InlineData(null, Large + 11, "bank/0, block 16: No acceptor has it, and neither has the copy.")]
    public async Task A_copy_that_is_changed_or_too_old_mends_nothing(string? changed, int slot, string fault)
    {
        await using var server = await StartAsync(acceptors: 1);
        await PlainBackup.MakeAsync(_scratch.Data, _scratch["backup"]);
        await PayAsync(server, 2, "after");
        await Rot.RowAsync(_scratch.Data, 1, slot);
        if (changed is not null)
        {
            var blocks = await File.ReadAllBytesAsync(_scratch["backup/bank-0.blocks"]);
            blocks[blocks.AsSpan().IndexOf(Encoding.ASCII.GetBytes(changed))]++;
            await File.WriteAllBytesAsync(_scratch["backup/bank-0.blocks"], blocks);
        }

        var mend = await CliRun.Of(["mend", "--data", _scratch.Data, "--from", _scratch["backup"]]);

        Assert.Equal(ExitCode.VerificationFailed, mend.Code);
        Assert.Contains(fault, mend.Error, StringComparison.Ordinal);
        await Assert.ThrowsAsync<HttpRequestException>(() => ReadAsync(server, slot));
    }

    [Fact]
    public async Task Alarms_are_mended_without_a_copy_and_blocks_are_not()
    {
        await using var server = await RunningServer.StartAsync(_scratch.Data);
        await server.OpenBankAsync();
        await MirroredTables.ReadAsync(Path.Combine(_scratch.Data, "acceptor-1.db"), "insert into alarm values ('Bad!', 1, 1, 'x', 0)");

        Assert.Equal(1, (await OkAsync("mend", "--data", _scratch.Data, "--json")).Json.GetProperty("recreatedTables").GetInt32());
        Assert.Equal(0, (await OkAsync("mend", "--data", _scratch.Data, "--json")).Json.GetProperty("recreatedTables").GetInt32());
        await PayAsync(server, 1, "after");

        await Rot.RowAsync(_scratch.Data, 1, Named);
        var mend = await CliRun.Of(["mend", "--data", _scratch.Data]);
        Assert.Equal(ExitCode.Usage, mend.Code);
        Assert.Contains("block 3 of bank/0. Name a backup or a read replica with --from.", mend.Error, StringComparison.Ordinal);

        await OkAsync("mend", "--data", _scratch.Data, "--ledger", "synod");
        var unknown = await CliRun.Of(["mend", "--data", _scratch.Data, "--ledger", "bnak"]);
        Assert.Equal(ExitCode.Usage, unknown.Code);
        Assert.Contains("There is no ledger 'bnak'.", unknown.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lost_acceptor_is_named_as_not_mended()
    {
        await using (var server = await RunningServer.StartAsync(_scratch.Data, 3))
        {
            await server.StopAsync();
        }

        Array.ForEach(Directory.GetFiles(_scratch.Data, "acceptor-1.db*"), File.Delete);

        var mend = await OkAsync("mend", "--data", _scratch.Data);

        Assert.Contains("Warning: Acceptor 1", mend.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nothing", "has no backup")]
    [InlineData("http://127.0.0.1:1", "is not a data directory")]
    public async Task Wrong_places_are_named_and_nothing_is_made(string from, string words)
    {
        var mend = await CliRun.Of(["mend", "--data", _scratch["none"], "--from", from], CliRun.NoNetwork);

        Assert.Equal(ExitCode.Usage, mend.Code);
        Assert.Contains(words, mend.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_scratch["none"]));
    }

    [Theory]
    [InlineData("mend --from backup")]
    [InlineData("mend --data data --store connection")]
    public async Task Exactly_one_store_must_be_named(string line)
    {
        var mend = await CliRun.Of(CliRun.Split(line), CliRun.NoNetwork);

        Assert.Equal(ExitCode.Usage, mend.Code);
        Assert.Contains("either --data", mend.Error, StringComparison.Ordinal);
    }

    private static async Task<CliRun> OkAsync(params string[] line)
    {
        var run = await CliRun.Of(line);
        Assert.True(run.Code == ExitCode.Ok, run.Out + run.Error);
        return run;
    }

    private static async Task<string> ReadAsync(RunningServer server, int height)
    {
        using var http = new HttpClient();
        return await http.GetStringAsync($"{server.Url}/v1/ledgers/bank/shards/0/blocks/{height}");
    }

    private static async Task PayAsync(RunningServer server, int count, string name = "small")
    {
        for (var i = 0; i < count; i++)
        {
            var payment = await server.RunAsync($"transfer --debit cash --credit customers:42 --amount 1 --minor-units --id {name}-{i}");
            Assert.Equal(ExitCode.Ok, payment.Code);
        }
    }

    // Four small blocks, one in a file of values, and ten more small ones.
    private async Task<RunningServer> StartAsync(int acceptors)
    {
        var server = await RunningServer.StartAsync(_scratch.Data, acceptors);
        await server.OpenBankAsync();
        var transfers = new[] { new { debit = "cash", credit = "customers:42", amount = "1" } };
        using var http = new HttpClient();
        using var batch = await http.PostAsJsonAsync(
            $"{server.Url}/v1/ledgers/bank/transactions",
            Enumerable.Range(0, 1_000).Select(i => new { id = $"large-{i:D40}", transfers }));
        Assert.True(batch.IsSuccessStatusCode, await batch.Content.ReadAsStringAsync());
        await PayAsync(server, 10);
        await AllVotes.InFilesAsync(server, acceptors);
        return server;
    }
}
