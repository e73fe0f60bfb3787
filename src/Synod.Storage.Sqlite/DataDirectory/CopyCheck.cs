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
        var now = Directory.EnumerateFiles(files.Root, "acceptor-*.db").Order(StringComparer.Ordinal)
            .Select(path => (Name: Path.GetFileName(path), Time: CreationTime(path))).Where(file => file.Time is not null)
            .Select(file => string.Create(CultureInfo.InvariantCulture, $"{file.Name} {file.Time:O}")).ToArray();
        var noted = File.Exists(files.Creation) ? File.ReadAllLines(files.Creation) : [];

        // One acceptor's file may have been restored: the others are still the original's.
        if (now.Length > 0 && noted.Length > 0 && !now.Intersect(noted).Any())
        {
            return $"'{files.Root}' is a copy, with the name and the signing key of its original. If both serve, they sign two histories "
                + "with one key. For a ledger beside the original use 'synod backup' and 'synod restore', which make a new store. If the "
                + $"original is gone, stop this one and type 'synod promote --data {files.Root} --after-loss', or --nothing-lost if the "
                + "original had stopped before it was copied.";
        }

        if (!now.SequenceEqual(noted))
        {
            DurableFile.WriteAllText(files.Creation, string.Concat(now.Select(line => line + "\n")));
        }

        return null;
    }

    // On Linux, .NET returns the time of the last change instead. Null if the file system does not record creation times.
    private static DateTime? CreationTime(string path) =>
        OperatingSystem.IsLinux() ? FileNode.Of(path)?.CreatedAt : File.GetCreationTimeUtc(path);
}
