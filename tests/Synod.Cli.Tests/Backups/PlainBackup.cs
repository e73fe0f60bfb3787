using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>Makes backups without segments, as versions before 2.0 wrote them (docs/reference/formats.md, "Backup").</summary>
internal static class PlainBackup
{
    /// <summary>Backs up a data directory into a new folder.</summary>
    public static async Task MakeAsync(string data, string folder)
    {
        using var scratch = new Scratch();
        var run = await CliRun.Of(["backup", "--data", data, "-o", scratch["segments"], "--key-kept-elsewhere"]);
        Assert.True(run.Code == ExitCode.Ok, run.ToString());
        await ConvertAsync(scratch["segments"], folder);
    }

    /// <summary>Removes the lock of a store that was restored without a manifest, for tests whose subject is its ledgers.</summary>
    public static void Unlock(string restored) =>
        Array.ForEach(Directory.GetFiles(restored, "access.*", SearchOption.AllDirectories), File.Delete);

    /// <summary>Copies a backup with segments into a new folder.</summary>
    public static async Task ConvertAsync(string segments, string folder)
    {
        using var place = new FolderObjectStore(segments, default);
        using var source = new RestoreSource(place, [], salvage: null);
        var plain = new BackupFolder(Directory.CreateDirectory(folder).FullName);
        foreach (var shard in source.Folder.Shards)
        {
            File.Copy(source.Folder.BlocksOf(shard), plain.BlocksOf(shard));
            byte[] state = [.. "synod state 1\n"u8, .. new byte[sizeof(long)], .. SnapshotCodec.Encode(plain.Replay(shard))];
            await File.WriteAllBytesAsync(plain.StateOf(shard), state);
            if (File.Exists(source.Folder.InDoubtOf(shard)))
            {
                File.Copy(source.Folder.InDoubtOf(shard), plain.InDoubtOf(shard));
            }
        }
    }
}
