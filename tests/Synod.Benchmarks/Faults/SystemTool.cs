using System.Diagnostics;

namespace Synod.Benchmarks;

/// <summary>Runs programs of the operating system.</summary>
internal static class SystemTool
{
    /// <summary>The path of a program. An ordinary user's <c>PATH</c> may lack <c>sbin</c>, so that is searched too.</summary>
    /// <exception cref="BenchmarkException">It is not installed.</exception>
    public static string PathOf(string name) =>
        $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin".Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists)
        ?? throw new BenchmarkException($"The program {name} is not installed.", ExitCode.Missing);

    /// <summary>Starts a command line, with pipes for its input and output.</summary>
    public static Process Start(params string[] words) => Process.Start(
        new ProcessStartInfo(words[0], words[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;

    /// <summary>Runs a command line that prints nothing but errors.</summary>
    /// <exception cref="BenchmarkException">It fails.</exception>
    public static async Task RunAsync(params string[] words)
    {
        using var process = Start(words);
        var errors = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
        {
            throw new BenchmarkException($"`{string.Join(' ', words)}` has failed: {errors.Trim()}");
        }
    }
}
