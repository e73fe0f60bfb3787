namespace Synod.Hosting;

/// <summary>
/// The limits of this process: open files, sockets among them (<c>ulimit -n</c>), and memory. A process that can open no more files cannot
/// load its own code either, and ends.
/// </summary>
public static class ProcessLimits
{
    // .NET keeps two files open for each assembly, 260 in a server. SQLite keeps several for each database.
    private const int OwnFiles = 352;

    private const int MinIndexFiles = 16;
    private const int MaxIndexFiles = 16 << 10;

    private const int MinConnections = 16;

    // An idle connection takes 40 KB. Connections may take a third of the memory.
    private const int BytesPerConnection = 128 << 10;

    /// <summary>How many files may be open. The runtime raises the soft limit to the hard one when it starts.</summary>
    public static int Files { get; } = ReadFiles();

    /// <summary>How many files of an index may be open.</summary>
    public static int IndexFiles { get; } = Math.Clamp((Files - OwnFiles) / 8, MinIndexFiles, MaxIndexFiles);

    /// <summary>How many connections may be open.</summary>
    public static int Connections { get; } = (int)Math.Max(
        Math.Min(Files - OwnFiles - IndexFiles, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / BytesPerConnection), MinConnections);

    private static int ReadFiles()
    {
        // RLIMIT_NOFILE. Windows has no such limit.
        const int Linux = 7;
        const int MacOS = 8;
        return !OperatingSystem.IsWindows() && Libc.GetLimit(OperatingSystem.IsLinux() ? Linux : MacOS, out var limit) == 0
            ? (int)Math.Min(limit.Soft, int.MaxValue)
            : int.MaxValue;
    }
}
