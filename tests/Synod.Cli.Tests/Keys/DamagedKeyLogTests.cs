using System.Text;
using Microsoft.Data.Sqlite;

namespace Synod.Cli.Tests;

/// <summary>The only copy of a record of the key log rots.</summary>
[Trait("Tier", "Thorough")]
public sealed class DamagedKeyLogTests : IAsyncLifetime, IDisposable
{
    private readonly Scratch _scratch = new();
    private RunningServer _server = null!;

    private string Data => $"--data {_scratch.Data}";

    private string BackUp => $"backup {Data} -o {_scratch["backup"]} --key-kept-elsewhere";

    private string Mend => $"mend {Data} --from {_scratch["backup"]}";

    private string Audit => $"audit {_scratch.Data}";

    public async Task InitializeAsync()
    {
        await RunningServer.CreateStoreAsync(_scratch.Data);
        var admin = await CliRun.Of($"key create admin --may administer {Data} --json");
        _server = await RunningServer.StartAsync(_scratch.Data);
        _server.Key = admin.Json.GetProperty("secret").GetString()!;
        await RunAsync("key upgrade", "key create ann --may read", "key create bob --may read", "key revoke ann", "key revoke bob", BackUp);
    }

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
    }

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task An_audit_finds_it_and_a_backup_repairs_it_without_a_name_that_was_erased_since()
    {
        await RunAsync("erase author bob", "key create later --may read");
        var history = (await RunAsync($"key history {Data} --json")).Out;

        // The import with its neighbour, a slot with an erased name, and the last slot that the backup has.
        foreach (var slots in (int[][])[[2, 3], [4], [6]])
        {
            Array.ForEach(slots, Damage);
            var audit = await _server.RunAsync(Audit);
            Assert.True(audit.Code == ExitCode.VerificationFailed && audit.Out.Contains("API keys", StringComparison.Ordinal), $"{audit}");

            await RunAsync(Mend, Audit);

            Assert.Equal(history, (await RunAsync($"key history {Data} --json")).Out);
            Assert.All(slots, slot => Assert.DoesNotContain("bob", Encoding.Latin1.GetString(Read(slot)), StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData(5)]
    [InlineData(6)]
    public async Task An_audit_finds_a_lost_revocation_and_a_backup_puts_it_back(int slot)
    {
        var history = (await RunAsync($"key history {Data} --json")).Out;
        DamagedStore.Run(Path.Combine(_scratch.Data, "acceptor-1.db"), $"DELETE FROM slot WHERE shard = 104 AND number = {slot}");

        var audit = await _server.RunAsync(Audit);

        Assert.Equal(ExitCode.VerificationFailed, audit.Code);
        Assert.Contains($"Slot {slot} of the key log is lost", audit.Out, StringComparison.Ordinal);
        await RunAsync(Mend, Audit);
        Assert.Equal(history, (await RunAsync($"key history {Data} --json")).Out);
    }

    [Fact]
    public async Task A_change_after_the_backup_is_not_guessed_and_the_documented_way_out_works()
    {
        await RunAsync("key create later --may read");
        Damage(7);
        var damaged = Read(7);

        var refused = await _server.RunAsync(Mend);

        Assert.Equal(ExitCode.VerificationFailed, refused.Code);
        Assert.Contains("slot 7", refused.Error, StringComparison.Ordinal);
        Assert.Equal(damaged, Read(7));
        await _server.DisposeAsync();
        var rescue = await CliRun.Of($"key create rescue --may administer --start-over {Data} --json");
        _server = await RunningServer.StartAsync(_scratch.Data);
        _server.Key = rescue.Json.GetProperty("secret").GetString()!;
        await RunAsync(Mend, $"key import {_scratch["backup"]} --accept-revocations-lost", "erase author ann", Audit, BackUp);
        var valid = (await RunAsync("key list --json")).Json.EnumerateArray().Select(key => key.GetProperty("name").GetString());
        Assert.Equal(["admin", "rescue"], valid);
    }

    private async Task<CliRun> RunAsync(params string[] lines)
    {
        CliRun run = null!;
        foreach (var line in lines)
        {
            run = await _server.RunAsync(line);
            Assert.True(run.Code == ExitCode.Ok, $"{line}: {run}");
        }

        return run;
    }

    private byte[] Read(int slot)
    {
        using var file = DamagedStore.Connect(_scratch.Data, acceptor: 1);
        using var command = new SqliteCommand("SELECT record FROM slot WHERE ledger = 'synod' AND shard = 104 AND number = $slot", file);
        command.Parameters.AddWithValue("$slot", slot);
        return (byte[])command.ExecuteScalar()!;
    }

    private void Damage(int slot)
    {
        var record = Read(slot);
        record[record.Length / 2] ^= 0xff;
        using var file = DamagedStore.Connect(_scratch.Data, acceptor: 1);
        using var command = new SqliteCommand(
            "UPDATE slot SET record = $bytes WHERE ledger = 'synod' AND shard = 104 AND number = $slot", file);
        command.Parameters.AddWithValue("$slot", slot);
        command.Parameters.AddWithValue("$bytes", record);
        Assert.Equal(1, command.ExecuteNonQuery());
    }
}
