using System.Diagnostics;

namespace Synod.Benchmarks;

/// <summary>Reads the resources that processes have used.</summary>
internal static class Usage
{
    public static ResourceUsage Own()
    {
        using var self = Process.GetCurrentProcess();
        return Of(self);
    }

    /// <summary>The sum over several programs.</summary>
    public static ResourceUsage Of(IEnumerable<ServerProcess> programs) => programs.Select(program => program.Usage()).Aggregate(
        (sum, one) => new ResourceUsage(sum.Cpu + one.Cpu, sum.Memory + one.Memory, sum.PeakMemory + one.PeakMemory));

    public static ResourceUsage Of(Process process)
    {
        process.Refresh();
        return new ResourceUsage(process.TotalProcessorTime, process.WorkingSet64, process.PeakWorkingSet64);
    }

    /// <summary>The CPU time of a process and of its children, the ended ones too. It needs Linux.</summary>
    public static TimeSpan WithChildren(int process)
    {
        // The fields of proc_pid_stat(5) after the name: the parent is the second, and four times in 1/100 s begin at the twelfth.
        var ticks = 0L;
        foreach (var folder in Directory.EnumerateDirectories("/proc").Where(folder => char.IsAsciiDigit(folder[^1])))
        {
            try
            {
                var fields = File.ReadAllText($"{folder}/stat").Split(") ")[^1].Split(' ');
                if (folder == $"/proc/{process}" || fields[1] == $"{process}")
                {
                    ticks += fields[11..15].Sum(time => long.Parse(time, provider: null));
                }
            }
            catch (IOException)
            {
                // The process has ended.
            }
        }

        return TimeSpan.FromMilliseconds(10 * ticks);
    }
}
