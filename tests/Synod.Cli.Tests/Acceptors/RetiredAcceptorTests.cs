using Synod.Storage.Sqlite;

namespace Synod.Cli.Tests;

/// <summary>What is left of acceptors that were replaced, in a data directory.</summary>
public sealed class RetiredAcceptorTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task An_erasure_reaches_retired_files_here_and_on_other_disks_and_the_log_of_a_deleted_one()
    {
        await using var server = await RunningServer.StartAsync(_scratch.Data);
        await server.OpenBankAsync();
        await server.RunAsync("account open eve --asset USD/2 --metadata name=Eve-Secret");
        await ChangeAsync($"replace 1 --at {_scratch["disk2"]}");
        await ChangeAsync($"replace 2 --at {_scratch["disk3"]}");
        await ChangeAsync($"replace 3 --at {_scratch["disk4"]}");

        // An erasure waits until the service has closed the retired files.
        await server.RunAsync("erase account customers:42");
        File.Move(_scratch["disk3/acceptor-3.db"], _scratch["disk3/acceptor-3.db-wal"], overwrite: true);
        Assert.Equal(4, FilesWith("Eve-Secret").Select(Path.GetDirectoryName).Distinct().Count());

        var erased = await server.RunAsync("erase account eve");

        Assert.Equal(ExitCode.Ok, erased.Code);
        Assert.DoesNotMatch("Acceptor [12] is retired", erased.Out);
        Assert.Empty(FilesWith("Eve-Secret"));
        Assert.Contains("still exists", (await ChangeAsync("forget 1", ExitCode.Refused)).Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task Erasures_name_a_retired_disk_that_is_not_mounted_and_complete_when_it_is_back()
    {
        await using (var first = await RunningServer.StartAsync(_scratch.Data))
        {
            await first.OpenBankAsync();
            await first.RunAsync("account open eve --asset USD/2 --metadata name=Eve-Secret");
            await ChangeAsync($"replace 1 --at {_scratch["disk2"]}");
            await ChangeAsync($"replace 2 --at {_scratch["disk3"]}");
        }

        Directory.Move(_scratch["disk2"], _scratch["unmounted"]);
        Directory.CreateDirectory(_scratch["disk2"]);
        await using var server = await RunningServer.StartCopyAsync(_scratch.Data);

        Assert.Contains("Acceptor 2 is retired", (await server.RunAsync("erase account eve")).Out, StringComparison.Ordinal);
        await Rot.UntilStatusSaysAsync(server.Url, "Acceptor 2 is retired");
        Assert.Equal([_scratch["unmounted"]], FilesWith("Eve-Secret").Select(Path.GetDirectoryName).Distinct());
        Directory.Delete(_scratch["disk2"]);
        Directory.Move(_scratch["unmounted"], _scratch["disk2"]);

        await Eventually.TrueAsync(() => FilesWith("Eve-Secret").Length == 0);
    }

    [Fact]
    public async Task A_deleted_file_on_another_disk_is_named_until_it_is_forgotten()
    {
        await using (await RunningServer.StartAsync(_scratch.Data))
        {
            await ChangeAsync($"replace 1 --at {_scratch["disk2"]}");
            Assert.Contains("acceptors forget 2", (await ChangeAsync($"replace 2 --at {_scratch.Data}")).Error, StringComparison.Ordinal);
        }

        Directory.Delete(_scratch["disk2"], recursive: true);
        await using var server = await RunningServer.StartCopyAsync(_scratch.Data);

        await Rot.UntilStatusSaysAsync(server.Url, "Acceptor 2 is retired");
        await ChangeAsync("forget 2");
        await Rot.UntilStatusSaysAsync(server.Url, "^(?![\\s\\S]*retired)");
    }

    [Fact]
    public async Task A_retired_file_that_cannot_be_erased_is_named_until_it_is_deleted()
    {
        var file = Path.Combine(_scratch.Data, "acceptor-1.db");
        await using (var first = await RunningServer.StartAsync(_scratch.Data))
        {
            await first.OpenBankAsync();
            Assert.Contains($"Delete '{file}' with", (await ChangeAsync("replace 1")).Error, StringComparison.Ordinal);
        }

        await File.WriteAllTextAsync(file, "A damaged file, with Ada in it.");
        await using var server = await RunningServer.StartCopyAsync(_scratch.Data);

        await Rot.UntilStatusSaysAsync(server.Url, "Acceptor 1 is retired");
        Assert.Contains("Acceptor 1 is retired", (await server.RunAsync("erase account customers:42")).Out, StringComparison.Ordinal);
        File.Delete(file);
        Assert.DoesNotContain("retired", (await server.RunAsync("erase account customers:42")).Out, StringComparison.Ordinal);
        await ChangeAsync("forget 1");
        await Rot.UntilStatusSaysAsync(server.Url, "^(?![\\s\\S]*retired)");
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task A_copied_directory_leaves_the_outside_acceptors_of_its_original_alone()
    {
        var (copy, early) = (_scratch["copy"], _scratch["early"]);
        await using (var original = await RunningServer.StartAsync(_scratch.Data))
        {
            await original.OpenBankAsync();
            await original.RunAsync("account open eve --asset USD/2 --metadata name=Eve-Secret");
            await ChangeAsync($"replace 1 --at {_scratch["disk2"]}");
            CopyTo(early);
            await ChangeAsync($"replace 2 --at {_scratch.Data}");
        }

        CopyTo(copy);
        var refused = await CliRun.Of($"key create ops --may administer --data {early}");
        Assert.Contains("would vote with the acceptors that the original has", refused.Error, StringComparison.Ordinal);

        // No server starts on the copy, but commands open its acceptors.
        await using (var acceptors = DirectoryAcceptors.TryOpen(copy)!)
        {
            var unreached = await acceptors.EraseRetiredAsync(Ledger.ShardKey.Directory, []);
            Assert.Contains("belongs to its original. Leave it to the original", unreached[2], StringComparison.Ordinal);
        }

        Assert.Equal(ExitCode.Ok, (await CliRun.Of($"acceptors forget 2 --data {copy}")).Code);
        Assert.Contains(_scratch["disk2"], FilesWith("Eve-Secret").Select(Path.GetDirectoryName));

        void CopyTo(string folder)
        {
            Directory.CreateDirectory(folder);
            string[] names = ["synod.json", "synod.files", "signing.key", "acceptor-*.db"];
            foreach (var file in names.SelectMany(name => Directory.GetFiles(_scratch.Data, name)))
            {
                LiveFile.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
            }
        }
    }

    // A link to itself fails each look at the file, for root too.
    [FactIf(Has.Unix)]
    public async Task A_retired_file_that_cannot_be_looked_for_does_not_count_as_deleted()
    {
        await using var server = await RunningServer.StartAsync(_scratch.Data);
        await server.OpenBankAsync();
        await ChangeAsync($"replace 1 --at {_scratch["disk2"]}");
        await ChangeAsync($"replace 2 --at {_scratch["disk3"]}");
        Directory.Move(_scratch["disk2"], _scratch["elsewhere"]);
        File.CreateSymbolicLink(_scratch["disk2"], _scratch["disk2"]);

        await Rot.UntilStatusSaysAsync(server.Url, "Acceptor 2 is retired");

        Assert.Contains("Acceptor 2 is retired", (await server.RunAsync("erase account customers:42")).Out, StringComparison.Ordinal);
    }

    [FactIf(Has.Unix)]
    public async Task A_lost_acceptor_is_not_counted_among_fewer_than_its_number()
    {
        await using var server = await RunningServer.StartAsync(_scratch.Data, acceptors: 3);
        await ChangeAsync("replace 1");
        File.Delete(Path.Combine(_scratch.Data, "acceptor-4.db"));

        var refused = await ChangeAsync("remove 2 3", ExitCode.Refused);

        Assert.Contains("no majority of them answers", refused.Error, StringComparison.Ordinal);
        Assert.Contains("Acceptor 4 is lost.", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_of_a_follower_says_that_it_waits_for_the_promotion()
    {
        await (await ReplicaDirectory.OpenOrCreateAsync(_scratch.Data, TimeProvider.System)).DisposeAsync();

        var added = await ChangeAsync($"add --at {_scratch["disk2"]} --at {_scratch["disk3"]}");

        Assert.Contains("starts after you run 'synod promote'", added.Error, StringComparison.Ordinal);
    }

    private string[] FilesWith(string text) => [.. Directory.EnumerateFiles(_scratch.Root, "acceptor-*", SearchOption.AllDirectories)
        .Where(path => !path.EndsWith("-shm", StringComparison.Ordinal)).Where(path =>
        {
            try
            {
                using var reader = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
                return reader.ReadToEnd().Contains(text, StringComparison.Ordinal);
            }
            catch (FileNotFoundException) when (path.EndsWith("-wal", StringComparison.Ordinal))
            {
                // A retired file has a log only while the server looks at it, in the background.
                return false;
            }
        })];

    private async Task<CliRun> ChangeAsync(string line, ExitCode expected = ExitCode.Ok)
    {
        var run = await CliRun.Of($"acceptors {line} --data {_scratch.Data}");
        Assert.True(run.Code == expected, run.Out + run.Error);
        return run;
    }
}
