using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>Restores of a part of a backup: up to a time, of one ledger, or of what damage has left.</summary>
[Trait("Tier", "Thorough")]
public sealed class RestoreScopeTests : BackedUpBank
{
    private string Folder => Files["backup"];

    private string Copy => Files["copy"];

    private string BackUp => $"backup --data {Data} -o {Folder} --key-kept-elsewhere";

    private string Restore => $"restore {Folder} --data {Copy}";

    private string Replace => $"{Restore} --replace --key {Path.Combine(Data, "signing.key")}";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Until_drops_later_payments_and_keeps_later_erasures_and_ledgers(bool replaces)
    {
        var time = Now;
        await DoAsync(BackUp);
        await PayAsync(2);
        await DoAsync("erase account a0");
        await DoAsync("ledger create later");
        await DoAsync(BackUp);
        await DoAsync($"{Restore} --until {Now}", ExitCode.Refused, "The backup ends at");
        await DoAsync($"{Restore} --until 2020-06-01T12:00:00Z", ExitCode.Refused, "The ledgers begin at");

        var run = await DoAsync($"{(replaces ? Replace + " --after-loss" : Restore)} --until {time} --json");

        Assert.Equal(5, run.Json.GetProperty("ends").GetArrayLength());
        Assert.Equal((false, true), (Holds(Copy, Secret.ToArray()), Holds(Copy, [.. "Babbage"u8])));
        await AssertEndsWithAsync(Copy, 3);
    }

    [Fact]
    public async Task A_backup_of_a_standby_keeps_its_timeline_only_after_a_run_from_the_primary()
    {
        await DoAsync(BackUp);
        await using (var data = await StoreLocation.OfDirectory(Data).ReadAsync(default))
        {
            using var place = new FolderObjectStore(Folder, default);
            await new SegmentWriter(place, TimeProvider.System) { Losses = ["It is a standby."] }.BackUpAsync(data.Store, Now, default);
        }

        await DoAsync(Replace, ExitCode.Refused, "may lack commits");
        await DoAsync(Replace + " --nothing-lost", ExitCode.Refused, "may lack commits");
        await DoAsync($"restore {Folder} --data {Files["drill"]}");

        await DoAsync(BackUp);
        await DoAsync(Replace + " --nothing-lost");
    }

    [Fact]
    public async Task A_time_within_a_closing_says_how_to_complete_it()
    {
        await DoAsync("ledger close bank --before 2020-01-01");
        await PlainBackup.MakeAsync(Data, Folder);
        var folder = new BackupFolder(Folder);
        var time = folder.Shards.SelectMany(folder.Read).SelectMany(one => BlockCodec.Decode(one.Bytes).Entries).OfType<BooksClosed>()
            .Min(step => step.Timestamp);

        var run = await DoAsync($"{Restore} --until {time}", words: "closed on only some shards");

        PlainBackup.Unlock(Copy);
        await using var copy = await RunningServer.StartCopyAsync(Copy);
        Expect(await copy.RunAsync(run.Error.Split("with: synod ")[1].Split('\n')[0]));
        await CliRun.AssertAuditAsync(Copy);
    }

    [Fact]
    public async Task A_folder_that_takes_no_writes_keeps_its_backup()
    {
        await DoAsync(BackUp);
        await PayAsync(1);
        Directory.CreateDirectory(Path.Combine(Folder, "object.new"));

        await DoAsync(BackUp, ExitCode.Unavailable, "cannot be used");

        await DoAsync(Restore);
        await AssertEndsWithAsync(Copy, 3);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_new_timeline_needs_a_new_place_and_only_a_copy_goes_back_before_it()
    {
        var (time, second) = (Now, Files["second"]);
        await DoAsync(BackUp);
        await DoAsync(Replace + " --after-loss");
        await AssertEndsWithAsync(Copy, 3);
        await DoAsync($"backup --data {Copy} -o {Folder}", ExitCode.Refused, "another origin or timeline");
        await DoAsync($"backup --data {Copy} -o {second} --key-kept-elsewhere");

        var back = $"restore {second} --until {time} --data";
        await DoAsync($"{back} {Files["a"]} --replace --after-loss --key {Data}/signing.key", ExitCode.Refused, "cannot undo");
        await DoAsync($"{back} {Files["a"]}");
        await AssertEndsWithAsync(Files["a"], 3);
        await DoAsync($"restore {second} --data {Files["b"]} --ledger bank");
        await AssertEndsWithAsync(Files["b"], 3);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_change_of_timeline_counts_even_if_the_cut_to_consistency_drops_it()
    {
        var (time, early, late) = (Now, Files["early"], Files["late"]);
        await PayAsync(1);
        await PlainBackup.MakeAsync(Data, early);
        await PayAsync(3);
        await DoAsync(BackUp);
        await DoAsync(Replace + " --after-loss");
        await AssertEndsWithAsync(Copy, 7);
        await PlainBackup.MakeAsync(Copy, late);

        // Only the payer's shard gets the later blocks, so its payments lack their other legs.
        var ahead = Directory.GetFiles(late, "*.blocks").Single(file => File.ReadAllBytes(file).AsSpan().IndexOf(Secret) >= 0);
        File.Copy(ahead, Path.Combine(early, Path.GetFileName(ahead)), overwrite: true);

        await DoAsync(
            $"restore {early} --cut --until {time} --data {Files["a"]} --replace --after-loss --key {Data}/signing.key", ExitCode.Refused,
            "cannot undo");
        var cut = $"restore {early} --cut --data {Files["a"]} --replace --after-loss --key {Data}/signing.key";
        await DoAsync(cut, ExitCode.Refused, "second successor");
        await DoAsync(cut + " --force", words: "second successor");
        PlainBackup.Unlock(Files["a"]);
        await AssertEndsWithAsync(Files["a"], 4);
    }

    [Fact]
    public async Task A_store_that_was_set_back_leaves_the_folder_of_its_original_unchanged()
    {
        var time = Now;
        await DoAsync("account open later --asset USD/2");
        await DoAsync(BackUp);
        var before = Sizes();
        await DoAsync($"{Replace} --after-loss --until {time}");
        await AssertEndsWithAsync(Copy, 3);

        await DoAsync($"backup --data {Copy} -o {Folder}", ExitCode.Refused, "Back up to a new location");

        Assert.Equal(before, Sizes());
        await DoAsync($"backup verify {Folder}");

        Dictionary<string, long> Sizes() => Directory.GetFiles(Folder).ToDictionary(file => file, file => new FileInfo(file).Length);
    }

    [Fact]
    public async Task A_cut_in_the_list_of_ledgers_names_the_ledgers_that_it_omits()
    {
        await DoAsync("ledger create earlier");
        await DoAsync(BackUp);
        await DoAsync("ledger create later");
        await DoAsync(BackUp);
        File.Delete(Directory.GetFiles(Path.Combine(Folder, "chains", "synod", "0"), "*.2-*.blocks").Single());

        var run = await DoAsync(Restore + " --cut", words: "'later' is not restored");

        Assert.DoesNotContain("'earlier'", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Chosen_ledgers_come_without_the_names_of_others()
    {
        await DoAsync("ledger create other-tenant");
        await DoAsync("ledger create shop --time-zone Europe/Prague");
        await DoAsync(BackUp);
        await DoAsync(Restore + " --ledger nobody", ExitCode.Refused, "no ledger 'nobody'");

        await DoAsync(Restore + " --ledger shop --ledger bank");

        await AssertEndsWithAsync(Copy, 3);
        Assert.Equal((false, true), (Holds(Copy, [.. "other-tenant"u8]), Holds(Copy, [.. "Europe/Prague"u8])));
    }

    [Fact]
    public async Task A_damaged_segment_is_named_and_the_blocks_before_it_can_be_restored()
    {
        await PayAsync(15);
        await DoAsync(BackUp);
        await PayAsync(1);
        await DoAsync(BackUp);
        foreach (var file in Directory.GetFiles(Folder, "*.2-*.blocks", SearchOption.AllDirectories))
        {
            await File.WriteAllTextAsync(file, "rot");
        }

        await PayAsync(1);
        foreach (var line in new[] { $"backup verify {Folder}", Restore, BackUp })
        {
            await DoAsync(line, ExitCode.VerificationFailed, "is missing or damaged");
        }

        await DoAsync(Replace + " --cut --nothing-lost", ExitCode.Refused, "is partial");
        await DoAsync(Restore + " --cut", words: "ends before it");
        await AssertEndsWithAsync(Copy, 18);
    }

    [Fact]
    public async Task Segments_outlast_their_states_and_their_manifest()
    {
        await DoAsync(BackUp);
        Array.ForEach(Directory.GetFiles(Folder, "*.state", SearchOption.AllDirectories), File.Delete);
        await DoAsync($"backup verify {Folder}", words: "does not need it");
        await PayAsync(1);
        await DoAsync(BackUp);
        await File.WriteAllTextAsync(Path.Combine(Folder, "manifest"), "rot");
        await DoAsync(BackUp, ExitCode.VerificationFailed, "The manifest");
        File.Delete(Path.Combine(Folder, "manifest"));
        await DoAsync(BackUp, ExitCode.VerificationFailed, "The manifest");

        await DoAsync(Restore + " --cut", words: "admits nobody");

        PlainBackup.Unlock(Copy);
        await AssertEndsWithAsync(Copy, 4);
    }

    [Fact]
    public async Task Another_store_neither_changes_a_backup_nor_verifies_it()
    {
        await DoAsync(BackUp);
        var manifest = await File.ReadAllBytesAsync(Path.Combine(Folder, "manifest"));
        await using var other = await RunningServer.StartAsync(Files["other"]);
        await other.OpenBankAsync();

        await DoAsync($"backup --data {other.Data} -o {Folder}", ExitCode.VerificationFailed, "another store");

        Assert.Equal(manifest, await File.ReadAllBytesAsync(Path.Combine(Folder, "manifest")));
        Expect(await other.RunAsync($"signing-key history -o {Files["theirs"]}"));
        await DoAsync($"signing-key history -o {Files["ours"]}");
        await DoAsync($"backup verify {Folder} --key {Files["theirs"]}", ExitCode.VerificationFailed);
        Assert.Contains("are sound", (await DoAsync($"backup verify {Folder} --key {Files["ours"]}")).Out, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_key_that_signs_nothing_does_not_replace_the_saved_one()
    {
        var (withKey, key) = ($" --with-key {Files.Write("passphrase", "a rather long passphrase")}", Path.Combine(Folder, "signing.key"));
        await DoAsync(BackUp + withKey);
        var first = await File.ReadAllTextAsync(key);
        await DoAsync($"signing-key create {Files["other.key"]}");

        await DoAsync($"{BackUp}{withKey} --key {Files["other.key"]}", words: "in the backup was not replaced");

        Assert.Equal(first, await File.ReadAllTextAsync(key));
    }

    [Fact]
    public async Task Options_that_do_not_fit_are_refused()
    {
        await DoAsync(BackUp);
        await DoAsync(BackUp + " --every 9s", ExitCode.Usage, "from 10s");
        await DoAsync(BackUp + " --blobs x", ExitCode.Usage, "azure://");
        await DoAsync($"backup --data {Data}", ExitCode.Usage, "Missing -o PLACE");
        await DoAsync(Restore + " --until 2026-03-01T10:42:00", ExitCode.Usage, "Use a time with an offset");
        await DoAsync($"{Replace} --until {Now}", ExitCode.Usage, "needs --after-loss");
        await DoAsync(Replace + " --ledger bank", ExitCode.Usage, "makes a copy");
    }
}
