using System.Globalization;

namespace Synod.Storage.Sqlite;

/// <summary>
/// Notices that a data directory was copied: <c>synod.files</c> says when the acceptors' files were created, and those of a copy were
/// created later. A rename, a reboot, or use from another mount, node or container leaves that time unchanged.
/// </summary>
/// <remarks>
/// Each file has its own time in its table <c>meta</c> too, which counts if <c>synod.files</c> is lost or garbled. A copy onto the existing
/// files keeps their times, and is noticed by their <see cref="VoteStamps"/>.
/// </remarks>
internal static class CopyCheck
{
    /// <summary>True for a copy. It writes nothing.</summary>
    public static bool IsCopy(StoreFiles files) => AreCopies(files, files.OwnVotes);

    /// <summary>True if these files of acceptors are copies. If only some are, those were put back beside the original's others.</summary>
    public static bool AreCopies(StoreFiles files, string[] votes)
    {
        var lines = File.Exists(files.Creation) ? SharedFile.ReadAllLines(files.Creation) : [];
        var known = (
            from path in votes
            let now = LineOf(path)
            where now is not null
            let listed = Array.Find(lines, line => line.StartsWith(Path.GetFileName(path) + ' ', StringComparison.Ordinal))
            let noted = listed == now ? listed : ReadRow(path) ?? listed
            where noted is not null
            select now == noted).ToArray();
        return (known.Length > 0 && !known.Contains(true)) || VoteStamps.AreOlder(files, votes);
    }

    /// <summary>Notes and stamps acceptors' files that are no copies. The caller has checked that they belong to the store.</summary>
    public static void Record(StoreFiles files, string[] votes)
    {
        if (!AreCopies(files, votes))
        {
            Accept(files, votes);
        }
    }

    /// <summary>Makes these files of acceptors the originals.</summary>
    public static void Accept(StoreFiles files, string[] votes)
    {
        var text = string.Concat(votes.Select(LineOf).OfType<string>().Select(line => line + "\n"));
        if (text != (File.Exists(files.Creation) ? SharedFile.ReadAllText(files.Creation) : ""))
        {
            DurableFile.WriteAllText(files.Creation, text);
        }

        Array.ForEach(votes, RenewRow);
        VoteStamps.Renew(files, votes);
    }

    /// <summary>The refusal of a server's directory that is a copy.</summary>
    public static string Explain(StoreFiles files) =>
        $"'{files.Root}' is a copy, so it may lack blocks that its original has signed. If the original is gone, run "
        + $"'synod promote {files.Option} --after-loss', or the same with --nothing-lost if the original had stopped before it was copied. "
        + "For a ledger beside the original, use 'synod backup' and 'synod restore', which make a new store.";

    /// <summary>Refuses a copy whose acceptors in use are not all in its own directory.</summary>
    /// <exception cref="StoreDirectoryException">It is such a copy.</exception>
    public static void RequireOwnVotes(StoreFiles files, AcceptorPlan plan) =>
        StoreDirectoryException.ThrowIf(plan.All.Any(place => place.At.Length > 0) && IsCopy(files)
            ? $"{Explain(files)} It is not opened, since it would vote with the acceptors that the original has in other directories."
            : null);

    /// <summary>A file's name and creation time; null if the file system does not record that.</summary>
    /// <remarks>On Linux, .NET would return the time of the last change.</remarks>
    public static string? LineOf(string path) =>
        (OperatingSystem.IsLinux() ? FileNode.Of(path)?.CreatedAt : File.GetCreationTimeUtc(path)) is { } time
            ? string.Create(CultureInfo.InvariantCulture, $"{Path.GetFileName(path)} {time:O}")
            : null;

    private static string? ReadRow(string path) => VoteMeta.Read(path, FileIdentity.CreationOf);

    private static void RenewRow(string path)
    {
        if (LineOf(path) is { } line && line != ReadRow(path))
        {
            _ = VoteMeta.TryWrite(path, session => FileIdentity.SetCreation(session, line));
        }
    }
}
