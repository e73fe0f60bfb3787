using System.Runtime.InteropServices;

namespace Synod.Benchmarks;

/// <summary>Imitates a full disk by a limit of 0 on the size of a process's files.</summary>
internal static partial class FullDisk
{
    // Linux's values of SIGXFSZ, RLIMIT_FSIZE and SIG_IGN.
    private const int FileSizeSignal = 25;
    private const int FileSizeLimit = 1;
    private const nint IgnoreSignal = 1;

    /// <summary>Must be called before the processes start, because they inherit its settings.</summary>
    public static void Prepare()
    {
        // With the signal ignored, a write past the limit fails as on a full disk.
        SetSignal(FileSizeSignal, IgnoreSignal);

        // With W^X off, the runtime maps no code through a file, which the limit would break.
        Environment.SetEnvironmentVariable("DOTNET_EnableWriteXorExecute", "0");
    }

    /// <summary>Makes every write of a process to a file fail, or lets them succeed again.</summary>
    public static void Set(ChildProgram program, bool isFull)
    {
        if (!program.HasEnded)
        {
            _ = SetLimit(program.Id, FileSizeLimit, [isFull ? 0 : ulong.MaxValue, ulong.MaxValue], 0);
        }
    }

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetSignal(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "prlimit")]
    private static partial int SetLimit(int process, int resource, [In] ulong[] softAndHard, nint before);
}
