namespace Synod.Cli.Tests;

/// <summary>A backup without segments, which versions before 2.0 wrote, is still restored, verified and erased.</summary>
public sealed class PlainBackupTests : BackedUpBank
{
    private string Folder => Files["backup"];

    private string BackUp => $"backup --data {Data} -o {Folder} --key-kept-elsewhere";

    [Fact]
    public async Task It_gets_the_erasures_and_no_new_blocks_and_is_still_restored()
    {
        await PlainBackup.MakeAsync(Data, Folder);
        await PayAsync(1);
        await DoAsync("erase account a0");
        Assert.True(Holds(Folder, Secret.ToArray()));

        await DoAsync(BackUp, ExitCode.Refused, $"'synod backup --data {Data} -o NEW-FOLDER'");

        Assert.Equal((false, true), (Holds(Folder, Secret.ToArray()), Holds(Folder, [.. "Babbage"u8])));
        await DoAsync($"backup verify {Folder}");
        await DoAsync($"restore {Folder} --data {Files["copy"]}", words: "admits nobody");
        PlainBackup.Unlock(Files["copy"]);
        await AssertEndsWithAsync(Files["copy"], 3);
    }

    [Fact]
    public async Task The_erasures_of_another_store_do_not_reach_it()
    {
        await PlainBackup.MakeAsync(Data, Folder);
        await using var other = await RunningServer.StartAsync(Files["other"]);
        Expect(await other.RunAsync("ledger create bank --shards 4"));
        Expect(await other.RunAsync("account open a0 --asset USD/2 --metadata name=Lovelace"));
        for (var i = 0; i < 10; i++)
        {
            Expect(await other.RunAsync($"account change a0 --metadata name=Augusta-{i}"));
        }

        Expect(await other.RunAsync("erase account a0"));

        await DoAsync($"backup --data {other.Data} -o {Folder}", ExitCode.Refused, "without segments");

        Assert.True(Holds(Folder, Secret.ToArray()));
    }

    [Fact]
    public async Task The_erasures_of_a_test_copy_do_not_reach_it()
    {
        await PlainBackup.MakeAsync(Data, Folder);
        await DoAsync($"restore {Folder} --data {Files["copy"]}");
        PlainBackup.Unlock(Files["copy"]);
        await using var copy = await RunningServer.StartCopyAsync(Files["copy"]);
        Expect(await copy.RunAsync("erase account a0"));

        await DoAsync($"backup --data {copy.Data} -o {Folder}", ExitCode.Refused, "without segments");

        Assert.True(Holds(Folder, Secret.ToArray()));
    }

    [Fact]
    public async Task A_new_folder_gets_segments()
    {
        await DoAsync(BackUp);

        Assert.True(File.Exists(Path.Combine(Folder, Manifest.Name)));
    }
}
