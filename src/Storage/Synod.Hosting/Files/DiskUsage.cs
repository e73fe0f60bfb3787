using Synod.Engine.Ports;

namespace Synod.Hosting;

/// <summary>The space on the disk of a directory.</summary>
/// <param name="Use">What the directory holds: <c>index</c> or <c>acceptor</c>.</param>
/// <param name="Path">The directory.</param>
/// <param name="FreeBytes">The bytes that this process can still write.</param>
/// <param name="SizeBytes">The used and the free bytes. Reserved blocks do not count, as in the percentage of <c>df</c>.</param>
public sealed record DiskUsage(string Use, string Path, long FreeBytes, long SizeBytes)
{
    /// <summary>Measures the disks of an index and of local acceptors, leaving out directories that cannot be reached.</summary>
    public static IReadOnlyList<DiskUsage> Measure(IShardIndex index, IEnumerable<string> acceptorDirectories)
    {
        var ofIndex = index.Disk is { } disk ? Find("index", disk.Path) : null;
        return [.. acceptorDirectories.Distinct().Select(path => Find("acceptor", path)).Prepend(ofIndex).OfType<DiskUsage>()];
    }

    private static DiskUsage? Find(string use, string path)
    {
        try
        {
            var drive = new DriveInfo(path);
            var free = drive.AvailableFreeSpace;
            return new DiskUsage(use, path, free, drive.TotalSize - drive.TotalFreeSpace + free);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }
}
