using System.Globalization;

namespace Synod.Benchmarks;

/// <summary>Gives each machine a time of day of its own, through libfaketime. Steady clocks stay right.</summary>
internal sealed class FakeClocks : IDisposable
{
    /// <summary>How long a process may take to notice a change.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(2);

    private readonly string _library = FindLibrary();
    private readonly BenchDirectory _directory;

    /// <exception cref="BenchmarkException">The library is not installed.</exception>
    public FakeClocks(string? parent, int machines)
    {
        _directory = BenchDirectory.Create(parent);
        for (var machine = 0; machine < machines; machine++)
        {
            Set(machine, TimeSpan.Zero);
        }
    }

    /// <summary>The words that run a command line with a machine's clock.</summary>
    public string[] LauncherOf(int machine) =>
    [
        "env", $"LD_PRELOAD={_library}", $"FAKETIME_TIMESTAMP_FILE={FileOf(machine)}", "FAKETIME_CACHE_DURATION=1",
        "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0", "NO_FAKE_STAT=1",
    ];

    /// <summary>Sets how far a machine's clock is ahead.</summary>
    public void Set(int machine, TimeSpan ahead)
    {
        // Renamed, so that the library never reads an empty file.
        var draft = FileOf(machine) + ".new";
        File.WriteAllText(draft, ahead.TotalSeconds.ToString("+0;-0", CultureInfo.InvariantCulture));
        File.Move(draft, FileOf(machine), overwrite: true);
    }

    public void Dispose() => _directory.Dispose();

    private static string FindLibrary() =>
        Directory.EnumerateDirectories("/usr/lib").Concat(["/usr/lib", "/usr/lib64", "/usr/local/lib"])
            .Select(folder => Path.Combine(folder, "faketime", "libfaketimeMT.so.1")).FirstOrDefault(File.Exists)
        ?? throw new BenchmarkException("The library libfaketime is not installed.", ExitCode.Missing);

    private string FileOf(int machine) => Path.Combine(_directory.Root, $"clock-{machine + 1}");
}
