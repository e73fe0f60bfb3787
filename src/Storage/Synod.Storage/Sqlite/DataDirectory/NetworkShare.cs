namespace Synod.Storage.Sqlite;

/// <summary>Detects directories on network shares, where SQLite's locks and shared memory do not work.</summary>
public static class NetworkShare
{
    /// <summary>The environment variable that, if it is <c>true</c>, turns <see cref="FindRefusal(string)"/> off.</summary>
    public const string AllowVariable = "SYNOD_ALLOW_NETWORK_SHARE";

    // File system types as in Linux's /proc/filesystems. FUSE types end with the name of their program.
    private static readonly HashSet<string> Formats =
    [
        "afs", "beegfs", "ceph", "cifs", "coda", "gfs2", "glusterfs", "lustre", "ncpfs", "nfs", "nfs4", "ocfs2", "smb2", "smb3", "smbfs",
        "fuse.ceph", "fuse.cephfs", "fuse.curlftpfs", "fuse.davfs", "fuse.gcsfuse", "fuse.glusterfs", "fuse.rclone", "fuse.s3fs",
        "fuse.sshfs",
    ];

    // A virtual machine sees its host's disk through these, as in Docker Desktop and WSL.
    private static readonly HashSet<string> HostFolders = ["9p", "virtiofs"];

    /// <summary>Why a directory must not have votes; null if it may.</summary>
    public static string? FindRefusal(string directory) =>
        string.Equals(Environment.GetEnvironmentVariable(AllowVariable), "true", StringComparison.OrdinalIgnoreCase)
            ? null
            : Inspect(directory, drive => FindRefusal(directory, drive.DriveFormat, drive.DriveType, OperatingSystem.IsWindows()));

    /// <summary>A warning for a directory on a network share; null for one on a disk of this machine.</summary>
    /// <param name="isExclusive">True if one process locks it for its whole life. The locks of NFS 4 are good for that.</param>
    public static string? Warning(string directory, bool isExclusive = false) =>
        Inspect(directory, drive => Warning(directory, drive.DriveFormat, drive.DriveType, isExclusive));

    // Only Windows knows a drive's type. Elsewhere .NET guesses it, and also calls some local file systems a network.
    internal static string? FindRefusal(string directory, string format, DriveType type, bool isWindows) =>
        Formats.Contains(format) || (isWindows && type == DriveType.Network)
            ? $"'{directory}' is on a network share ({format}), where votes can be damaged or lost. Move it to a disk of this host. "
                + $"To accept the risk, set the variable {AllowVariable}=true."
            : null;

    // Both versions of NFS have one magic number, so .NET may report version 4 as "nfs".
    internal static string? Warning(string directory, string format, DriveType type, bool isExclusive = false) =>
        (type == DriveType.Network || Formats.Contains(format) || HostFolders.Contains(format))
        && !(isExclusive && format is ("nfs" or "nfs4"))
            ? $"'{directory}' is on a network share ({format}), where the locks of SQLite fail: "
                + "files can be damaged when a second process opens them. Use a disk of this host."
            : null;

    private static string? Inspect(string directory, Func<DriveInfo, string?> judge)
    {
        try
        {
            return judge(new DriveInfo(Path.GetFullPath(directory)));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // Nothing is known about the drive, and that is no reason to object.
            return null;
        }
    }
}
