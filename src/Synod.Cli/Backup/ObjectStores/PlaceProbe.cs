namespace Synod.Cli;

/// <summary>Checks before the first upload that a place does what a backup relies on.</summary>
/// <remarks>It writes an existing object with the bytes that it has, so a server that ignores a condition does no harm.</remarks>
internal static class PlaceProbe
{
    private const string WrongTag = "\"0x8D0000000000000\"";

    /// <summary>Refuses a place that fails a check.</summary>
    /// <param name="name">An object that is there, and never changes.</param>
    /// <param name="bytes">Its content.</param>
    /// <param name="isNew">True if no run has committed here. A commit has shown that a matching write succeeds.</param>
    public static void Check(IObjectStore place, string name, byte[] bytes, bool isNew)
    {
        // Tried twice, since a concurrent run's probe can make one attempt fail.
        if (isNew && RejectsOwnTag(place, name, bytes) && RejectsOwnTag(place, name, bytes))
        {
            throw Refusal(place, "rejects valid conditional writes (If-Match), so a backup cannot be committed there");
        }

        if ((place.Write(name, bytes, null) ?? place.Write(name, bytes, WrongTag)) is not null)
        {
            throw Refusal(place, "ignores conditional writes, so two runs could destroy a backup there");
        }

        if (isNew)
        {
            CheckList(place, name);
        }
    }

    private static void CheckList(IObjectStore place, string name)
    {
        var versions = place.List(name).Where(one => one.Name == name).ToArray();
        if (versions.Length == 0)
        {
            throw Refusal(place, "does not list its objects, so erased data would stay there");
        }

        try
        {
            // The id "null" of an S3 version can pass to a later write.
            Array.ForEach(Array.FindAll(versions, one => one is { IsCurrent: false, IsRetained: false, Id: not "null" }), place.Delete);
        }
        catch (CliException)
        {
            // Object lock retains the version that the probe has replaced, which is harmless.
        }
    }

    private static bool RejectsOwnTag(IObjectStore place, string name, byte[] bytes)
    {
        var tag = place.Read(name)?.Tag;
        return place.Write(name, bytes, tag) is null && place.Read(name)?.Tag == tag;
    }

    private static CliException Refusal(IObjectStore place, string fault) =>
        new(ExitCode.Refused, $"'{place.Location}' {fault}. Use another server.");
}
