namespace Synod.Hosting;

/// <summary>The status of a file or directory on Linux (statx(2)), following links.</summary>
/// <param name="Id">The same for every path of one file, and for no other file.</param>
/// <param name="User">The id of its owner.</param>
/// <param name="Group">The id of its group.</param>
/// <param name="IsPlain">False for a directory, a device, a pipe and a socket.</param>
/// <param name="Mode">Its permissions.</param>
/// <param name="CreatedAt">When it was created, in UTC; null if the file system does not keep that.</param>
public sealed record FileNode(string Id, uint User, uint Group, bool IsPlain, UnixFileMode Mode, DateTime? CreatedAt)
{
    private const int CurrentDirectory = -100;
    private const uint BasicStats = 0x7ff;
    private const uint CreationTime = 0x800;
    private const int TypeMask = 0xf000;
    private const int PlainFile = 0x8000;

    /// <summary>The status of a path; null if it does not exist, and on systems without <c>statx</c>.</summary>
    public static FileNode? Of(string path)
    {
        if (!OperatingSystem.IsLinux())
        {
            return null;
        }

        try
        {
            return Libc.StatX(CurrentDirectory, path, 0, BasicStats | CreationTime, out var status) == 0 ? From(status) : null;
        }
        catch (EntryPointNotFoundException)
        {
            // An old C library.
            return null;
        }
    }

    private static FileNode From(in Libc.StatXResult status) => new(
        $"{status.DeviceMajor}:{status.DeviceMinor}:{status.Inode}",
        status.User,
        status.Group,
        (status.Mode & TypeMask) == PlainFile,
        (UnixFileMode)(status.Mode & ~TypeMask),
        (status.Mask & CreationTime) == 0 ? null
            : DateTime.UnixEpoch.AddSeconds(status.CreationSeconds).AddTicks(status.CreationNanoseconds / TimeSpan.NanosecondsPerTick));
}
