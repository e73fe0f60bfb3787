namespace Synod.Storage.Sqlite;

/// <summary>The user's folder for files that must outlast a data directory (docs/reference/formats.md, "Memory of a store").</summary>
internal static class StateFolder
{
    /// <summary>The folder that remembers a data directory or a key file; null if there is none outside it.</summary>
    /// <param name="path">The full path of the directory or the file.</param>
    public static string? For(string path)
    {
        var folder = (Volumes.IsTemporary(path) ? InTemporaryFolder(path) : null) ?? OfUser();
        return folder is null || Volumes.IsWithin(path, folder) ? null : folder;
    }

    // The memory is then deleted with a test's folder, and never shared with another test.
    private static string? InTemporaryFolder(string path)
    {
        var name = Path.GetRelativePath(Path.GetTempPath(), path).Split(Path.DirectorySeparatorChar)[0];
        var top = Path.GetFullPath(Path.Combine(Path.GetTempPath(), name));
        var folder = Path.Combine(top, ".synod-state");
        return Directory.Exists(folder) || Volumes.IsWritable(top) ? folder : null;
    }

    private static string? OfUser()
    {
        string?[] candidates =
        [
            Environment.GetEnvironmentVariable("XDG_STATE_HOME"),
            OperatingSystem.IsLinux()
                ? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".local", "state")
                : Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData),
        ];
        return candidates.OfType<string>().FirstOrDefault(Path.IsPathFullyQualified) is { } state ? Path.Combine(state, "synod") : null;
    }
}
