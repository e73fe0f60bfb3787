using System.Runtime.InteropServices;

namespace Synod.Benchmarks.Features;

/// <summary>CPU time on 64-bit Linux. <c>Process.TotalProcessorTime</c> has steps of 10 ms, and most calls take less than one.</summary>
internal static partial class CpuClock
{
    private const int EndedChildren = -1;

    // A struct rusage is 18 longs. It begins with the user time and the system time, each in seconds and microseconds.
    private const int UsageLength = 18;

    public static TimeSpan Of(int process)
    {
        Span<long> time = stackalloc long[2];
        if (FindClock(process, out var clock) != 0 || ReadClock(clock, time) != 0)
        {
            throw new InvalidOperationException($"Process {process} has ended.");
        }

        return TimeSpan.FromSeconds(time[0]) + TimeSpan.FromTicks(time[1] / TimeSpan.NanosecondsPerTick);
    }

    /// <summary>The sum over the children of this process that have ended.</summary>
    public static TimeSpan OfEndedChildren()
    {
        Span<long> usage = stackalloc long[UsageLength];
        _ = ReadUsage(EndedChildren, usage);
        return TimeSpan.FromSeconds(usage[0] + usage[2], microseconds: usage[1] + usage[3]);
    }

    [LibraryImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static partial int FindClock(int process, out int clock);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int ReadClock(int clock, Span<long> time);

    [LibraryImport("libc", EntryPoint = "getrusage")]
    private static partial int ReadUsage(int who, Span<long> usage);
}
