using System.Globalization;

namespace Synod.Storage.Sqlite;

/// <summary>
/// Notices older files of acceptors that were copied over the present ones. A rising number is written to their table <c>meta</c>, and
/// then into the name of a file <c>synod.stamp-N</c>, which lists them. A copy overwrites the rows, and leaves the newer name.
/// </summary>
internal static class VoteStamps
{
    private const string Prefix = "synod.stamp-";

    /// <summary>The highest number in the name of a stamp; 0 if there is none.</summary>
    public static long Newest(StoreFiles files) => List(files).Select(NumberOf).DefaultIfEmpty().Max();

    /// <summary>True if all of these files that were stamped, and can be read, lack the newest stamp.</summary>
    public static bool AreOlder(StoreFiles files, string[] votes)
    {
        // The reads are in the opposite order of the writes, since another process may be stamping.
        var newest = Newest(files);
        var names = ReadNames(PathOf(files, newest));
        var stamps = votes.Where(path => names.Contains(Path.GetFileName(path)))
            .Select(path => VoteMeta.Read<long?>(path, session => FileIdentity.StampOf(session))).OfType<long>().ToArray();
        return stamps.Length > 0 && stamps.Max() < newest;
    }

    /// <summary>Stamps these files. A failure of the disk leaves the former stamp, so that a full disk does not stop a start.</summary>
    public static void Renew(StoreFiles files, string[] votes)
    {
        // With the time, the number also exceeds those of other copies of the directory.
        var next = Math.Max(Newest(files) + 1, TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds());
        var stamped = Array.FindAll(votes, path => VoteMeta.TryWrite(path, session => FileIdentity.SetStamp(session, next)));
        if (stamped.Length == 0)
        {
            return;
        }

        try
        {
            var former = List(files);
            DurableFile.WriteAllText(PathOf(files, next), string.Concat(stamped.Select(path => Path.GetFileName(path) + "\n")));
            Array.ForEach(former, File.Delete);
        }
        catch (Exception error) when (NoteFile.IsOfTheDisk(error))
        {
            // The rows are ahead of the name, which raises no alarm.
        }
    }

    private static string[] List(StoreFiles files) => Directory.GetFiles(files.Root, Prefix + "*");

    private static string PathOf(StoreFiles files, long number) =>
        Path.Combine(files.Root, Prefix + number.ToString(CultureInfo.InvariantCulture));

    private static long NumberOf(string path) =>
        long.TryParse(Path.GetFileName(path).AsSpan(Prefix.Length), CultureInfo.InvariantCulture, out var number) ? number : 0;

    private static string[] ReadNames(string path)
    {
        try
        {
            return File.Exists(path) ? SharedFile.ReadAllLines(path) : [];
        }
        catch (FileNotFoundException)
        {
            // Another process has just renewed it, so the votes are the newest.
            return [];
        }
    }
}
