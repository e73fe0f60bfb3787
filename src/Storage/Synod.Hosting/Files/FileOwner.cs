using Microsoft.Win32.SafeHandles;

namespace Synod.Hosting;

/// <summary>
/// The owner of files that a service reads. Root often runs commands for a service that has its own user, and that user must be able to use
/// the files written.
/// </summary>
/// <remarks>
/// The service's user can change its directories while root works there. So no link is followed: it could lead to a file of root's.
/// </remarks>
public static class FileOwner
{
    private const uint Root = 0;
    private const UnixFileMode ReadByOthers = UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode OfOthers = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Makes the owner of the parent directory the owner of a file or directory that root has just created.</summary>
    public static void Inherit(string path) => Share(path, DirectoryOf(path));

    /// <summary>Gives a file or directory that root has just created the same owner as another path.</summary>
    public static void Share(string path, string like)
    {
        if (Environment.IsPrivilegedProcess && FileNode.Of(like) is { } directory)
        {
            // If root lacks this right, as in some containers, the files stay root's.
            _ = Libc.ChangeOwner(path, directory.User, directory.Group);
        }
    }

    /// <summary>
    /// Removes the rights of users who are neither a path's owner nor in its group. It leaves alone a missing path, a directory that all
    /// users share, such as <c>/tmp</c>, and the access control lists of Windows.
    /// </summary>
    public static void HideFromOthers(string path)
    {
        if (OperatingSystem.IsWindows() || !Path.Exists(path))
        {
            return;
        }

        try
        {
            var mode = File.GetUnixFileMode(path);
            if ((mode & OfOthers) != 0 && !mode.HasFlag(UnixFileMode.StickyBit))
            {
                File.SetUnixFileMode(path, mode & ~OfOthers);
            }
        }
        catch (Exception error) when (error is UnauthorizedAccessException or IOException)
        {
            // Only the owner may change a mode, and a container's volume often belongs to root. Some file systems have no modes.
        }
    }

    /// <summary>A warning for a file that the owner of its directory cannot read; otherwise null.</summary>
    /// <remarks>Only root can give a file away, and not in every container.</remarks>
    public static string? Warning(string path)
    {
        var directory = DirectoryOf(path);
        return FileNode.Of(path) is { } file && FileNode.Of(directory) is { } place
            && place.User != Root && place.User != file.User && (file.Mode & ReadByOthers) == 0
            ? $"A service that runs as the owner of '{directory}' cannot read '{path}', and ignores it. "
                + "Make that user the file's owner, and run such commands as root or as that user."
            : null;
    }

    /// <summary>Gives a new file the owner and the mode of the file that it will replace, or else the owner of its directory.</summary>
    /// <param name="file">The new file.</param>
    /// <param name="path">The file that it will replace, which need not exist.</param>
    internal static void CopyOwner(SafeFileHandle file, string path)
    {
        var replaces = File.Exists(path);
        if (Environment.IsPrivilegedProcess)
        {
            // A file in another user's directory that only root can read was written by an older version, which did not change the owner.
            var old = replaces ? FileNode.Of(path) : null;
            var isForRoot = old is { User: Root } && (old.Mode & ReadByOthers) == 0;
            if ((old is null || isForRoot ? FileNode.Of(DirectoryOf(path)) : old) is { } like)
            {
                _ = Libc.ChangeOwner((int)file.DangerousGetHandle(), like.User, like.Group);
            }
        }

        if (replaces && !OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(file, File.GetUnixFileMode(path));
        }
    }

    private static string DirectoryOf(string path) => Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))!;
}
