using System.Globalization;
using Synod.Hosting;

namespace Synod.Storage.Sqlite;

/// <summary>
/// Notices that a data directory was copied: <c>synod.files</c> says when the acceptors' files were created, and those of a copy were
/// created later. A rename, or use from another mount, node or container, leaves that time unchanged.
/// </summary>
internal static class CopyCheck
{
    /// <summary>
    /// A warning for a copy; null for the original. A store without <c>synod.files</c> gets one, and is an original from then on.
    /// </summary>
    public static string? Warning(StoreFiles files)
    {
        var (now, noted) = Read(files);
        if (AreOfCopy(now, noted))
        {
            return $"'{files.Root}' is a copy, with the name and the signing key of its original. If both serve, they sign two histories "
                + "with one key. For a ledger beside the original use 'synod backup' and 'synod restore', which make a new store. If the "
                + $"original is gone, stop this one and run 'synod promote {files.Option} --after-loss', or --nothing-lost if the "
                + "original had stopped before it was copied.";
        }

        if (!now.SequenceEqual(noted))
        {
            DurableFile.WriteAllText(files.Creation, string.Concat(now.Select(line => line + "\n")));
        }

        return null;
    }

    /// <summary>True for a copy. It writes nothing.</summary>
    public static bool IsCopy(StoreFiles files) => Read(files) is var (now, noted) && AreOfCopy(now, noted);

    /// <summary>Refuses a copy whose acceptors in use are not all in its own directory.</summary>
    /// <exception cref="StoreDirectoryException">It is such a copy.</exception>
    public static void RequireOwnVotes(StoreFiles files, AcceptorPlan plan) =>
        StoreDirectoryException.ThrowIf(plan.All.Any(place => place.At.Length > 0) && IsCopy(files)
            ? $"{Warning(files)} It is not opened, since it would vote with the acceptors that the original has in other directories."
            : null);

    // One acceptor's file may have been restored: the others are still the original's.
    private static bool AreOfCopy(string[] now, string[] noted) => now.Length > 0 && noted.Length > 0 && !now.Intersect(noted).Any();

    private static (string[] Now, string[] Noted) Read(StoreFiles files)
    {
        var now = Directory.EnumerateFiles(files.Root, "acceptor-*.db").Order(StringComparer.Ordinal)
            .Select(path => (Name: Path.GetFileName(path), Time: CreationTime(path))).Where(file => file.Time is not null)
            .Select(file => string.Create(CultureInfo.InvariantCulture, $"{file.Name} {file.Time:O}")).ToArray();
        return (now, File.Exists(files.Creation) ? SharedFile.ReadAllLines(files.Creation) : []);
    }

    // On Linux, .NET returns the time of the last change instead. Null if the file system does not record creation times.
    private static DateTime? CreationTime(string path) =>
        OperatingSystem.IsLinux() ? FileNode.Of(path)?.CreatedAt : File.GetCreationTimeUtc(path);
}
