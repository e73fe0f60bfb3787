namespace Synod.Benchmarks;

/// <summary>A temporary directory for one store, on a disk.</summary>
internal sealed class BenchDirectory : IDisposable
{
    // The path of a Unix domain socket has at most 107 characters, including the file name.
    private const int MaxSocketFolder = 85;

    private BenchDirectory(string root) => Root = root;

    public string Root { get; }

    /// <summary>The directory, for a Unix domain socket.</summary>
    /// <exception cref="BenchmarkException">The path is too long.</exception>
    public string SocketFolder => Root.Length <= MaxSocketFolder
        ? Root
        : throw new BenchmarkException($"{Root} is too long for a socket: give a shorter --directory.", ExitCode.Usage);

    /// <summary>The size of all files.</summary>
    public long Bytes => new DirectoryInfo(Root).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);

    /// <summary>Creates a directory.</summary>
    /// <param name="parent">The parent directory; null for the system's temporary directory.</param>
    /// <param name="mayBeInMemory">True for a store whose speed is not measured.</param>
    /// <exception cref="BenchmarkException">The parent directory is in memory, where nothing is durable.</exception>
    public static BenchDirectory Create(string? parent, bool mayBeInMemory = false)
    {
        var place = Path.GetFullPath(parent ?? Path.GetTempPath());
        Directory.CreateDirectory(place);
        var format = FileSystemOf(place);
        return format is "tmpfs" or "ramfs" && !mayBeInMemory
            ? throw new BenchmarkException($"{place} is in memory ({format}): give a directory on a disk with --directory.")
            : new BenchDirectory(Directory.CreateDirectory(Path.Combine(place, "synod-bench-" + Guid.NewGuid().ToString("N"))).FullName);
    }

    /// <summary>The name of the file system that a directory is on.</summary>
    public static string FileSystemOf(string place) => DriveInfo.GetDrives()
        .Where(drive => place.StartsWith(drive.RootDirectory.FullName, StringComparison.Ordinal))
        .MaxBy(drive => drive.RootDirectory.FullName.Length)?.DriveFormat ?? "unknown";

    public void Dispose() => Directory.Delete(Root, recursive: true);
}
