using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>Read replicas that lack the record of an erasure, or the end of a purge.</summary>
[Trait("Tier", "Thorough")]
public sealed class MissedDeletionTests : BackedUpBank
{
    private string Copy => Files["copy"];

    [Fact]
    public async Task An_erasure_that_a_restore_cuts_off_is_recorded_again_and_reaches_a_replica_and_a_mirror()
    {
        var mirror = $"mirror --once --to {Files["mirror/bank.db"]}";
        Directory.CreateDirectory(Files["mirror"]);
        await DoAsync("transfer --debit a0 --credit a1 --amount 1 --minor-units --id named --metadata payer=Lovelace");
        await DoAsync("erase account a1");
        await DoAsync("signing-key history --ledger synod -o " + Files["trust"]);
        await (await FollowAsync(Server)).DisposeAsync();
        await DoAsync(mirror);
        var time = Now;
        await DoAsync("erase account a0");
        await DoAsync("erase transaction named");
        await DoAsync("account open later --asset USD/2 --metadata name=Lovelace");
        await DoAsync("erase account later");
        await DoAsync($"backup --data {Data} -o {Files["backup"]} --key-kept-elsewhere");
        await DoAsync($"restore {Files["backup"]} --data {Files["new"]} --replace --after-loss --until {time} --key {Data}/signing.key");
        Assert.True(Holds(Copy, Secret.ToArray()));

        // The second start must not repeat the records.
        await (await RunningServer.StartCopyAsync(Files["new"])).DisposeAsync();
        await using var restored = await RunningServer.StartCopyAsync(Files["new"]);
        Expect(await restored.RunAsync("transfer --debit a0 --credit a1 --amount 1 --minor-units --id after"));
        await using var replica = await FollowAsync(restored);
        Expect(await restored.RunAsync(mirror));

        Assert.All([Files["new"], Copy, Files["mirror"]], place => Assert.False(Holds(place, Secret.ToArray()), place));
        Assert.Contains("Babbage", Expect(await replica.RunAsync("account show a2")).Out, StringComparison.Ordinal);
        await PlainBackup.MakeAsync(Files["new"], Files["again"]);
        var again = new BackupFolder(Files["again"]);
        Assert.Equal(
            ["account a0", "account a1", "transaction named"],
            again.Shards.SelectMany(again.EntriesOf).Select(Ledger.MetadataErased.In).Select(one => one?.Owner.ToString()).OfType<string>()
                .Order(StringComparer.Ordinal));
        await DoAsync($"audit {Files["new"]}");
    }

    [Fact]
    public async Task A_kept_copy_warns_of_missed_erasures_and_takes_them_itself()
    {
        await DoAsync("transfer --debit a0 --credit a1 --amount 1 --minor-units --id named --metadata payer=Lovelace");
        await DoAsync("signing-key history --ledger synod -o " + Files["trust"]);
        await using (var early = await FollowAsync(Server, keeps: true))
        {
            Expect(await early.RunAsync("erase account a0"), ExitCode.Unavailable);
        }

        await DoAsync("erase account a0");
        await PurgeAsync(Server);
        await using var auditor = await FollowAsync(Server, keeps: true);
        await Following.StatusWithAsync(auditor.Url, "Erasures may be among them");
        Assert.Contains("Lovelace", Expect(await auditor.RunAsync("account show a0")).Out, StringComparison.Ordinal);

        Expect(await auditor.RunAsync("erase account a0"));
        Expect(await auditor.RunAsync("erase transaction named"));

        Assert.DoesNotContain("Lovelace", Expect(await auditor.RunAsync("account show a0")).Out, StringComparison.Ordinal);
        Assert.Equal(0, Expect(await auditor.RunAsync("transaction list --metadata payer=Lovelace --json")).Json.GetArrayLength());
        Assert.False(Holds(Copy, Secret.ToArray()));
        Expect(await auditor.RunAsync($"export -o {Files["export"]}"));
        await DoAsync($"audit {Files["export"]}");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_kept_copy_whose_purge_has_begun_is_promoted_only_by_force()
    {
        await DoAsync("signing-key history --ledger synod -o " + Files["trust"]);
        await using (var auditor = await FollowAsync(Server, keeps: true))
        {
            await PurgeAsync(Server);
            await Following.CaughtUpAsync(auditor.Url, Server.Url);
        }

        // The replica loses the last two steps: the tombstone, and the end of the purge.
        using (var votes = DamagedStore.Connect(Copy, 1))
        {
            using var command = votes.CreateCommand();
            command.CommandText =
                "DELETE FROM slot WHERE ledger = 'synod' AND number > (SELECT max(number) - 2 FROM slot WHERE ledger = 'synod')";
            Assert.Equal(2, command.ExecuteNonQuery());
        }

        DamagedStore.ForgetIndex(Copy);

        Expect(await CliRun.Of($"promote --data {Copy} --lost --after-loss"), ExitCode.Refused, "copies of deleted ledgers: bank.");
    }

    /// <summary>Starts the replica, and waits until it has caught up.</summary>
    private async Task<RunningServer> FollowAsync(RunningServer source, bool keeps = false)
    {
        var replica = await RunningServer.StartAsync(
            WithoutGrace(Copy) with { Follows = [new FollowedService(new Uri(source.Url))], Trust = Files["trust"], KeepsDeleted = keeps });
        await Following.CaughtUpAsync(replica.Url, source.Url);
        return replica;
    }
}
