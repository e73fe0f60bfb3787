namespace Synod.Hosting;

/// <summary>Tells where a path's files are kept, and whether they last. The path need not exist.</summary>
public static class Volumes
{
    // Microsoft's images set the first variable. Those with an SDK are for builds and development.
    private static bool IsInRuntimeImage =>
        Environment.GetEnvironmentVariable("DOTNET_RUNNING_IN_CONTAINER") == "true"
        && Environment.GetEnvironmentVariable("DOTNET_SDK_VERSION") is null;

    /// <summary>True if a full path is a folder, or is in it at any depth.</summary>
    public static bool IsWithin(string folder, string path) =>
        Path.GetRelativePath(folder, path) is var rest && !Path.IsPathRooted(rest) && rest.Split(Path.DirectorySeparatorChar)[0] != "..";

    /// <summary>True for a path in the temporary folder.</summary>
    public static bool IsTemporary(string path) => IsWithin(Path.GetTempPath(), path);

    /// <summary>The highest folder of a full path that is on the same file system; null on systems other than Linux.</summary>
    public static string? MountPointOf(string path)
    {
        var point = NearestExisting(path);
        if (DeviceOf(point) is not { } device)
        {
            return null;
        }

        while (Path.GetDirectoryName(point) is { } parent && DeviceOf(parent) == device)
        {
            point = parent;
        }

        return point;
    }

    /// <summary>True if a full path is on no volume of a deployed container, so that its files are lost with that container.</summary>
    public static bool IsLostWithContainer(string path) =>
        IsInRuntimeImage && MountPointOf(path) == "/"
        && !Environment.GetLogicalDrives().Any(mounted => mounted != "/" && IsWithin(mounted, path));

    /// <summary>True if this process can create files in a folder, or can create the folder.</summary>
    public static bool IsWritable(string folder)
    {
        try
        {
            var probe = Path.Combine(NearestExisting(folder), ".synod-" + Path.GetRandomFileName());
            File.OpenHandle(probe, FileMode.CreateNew, FileAccess.Write, FileShare.None, FileOptions.DeleteOnClose).Dispose();
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>True if this process can write files to a folder that later processes will find.</summary>
    public static bool KeepsFiles(string folder) => !IsLostWithContainer(folder) && IsWritable(folder);

    private static string NearestExisting(string path) =>
        Path.Exists(path) || Path.GetDirectoryName(path) is not { } parent ? path : NearestExisting(parent);

    private static string? DeviceOf(string path) => FileNode.Of(path)?.Id is { } id ? id[..id.LastIndexOf(':')] : null;
}
