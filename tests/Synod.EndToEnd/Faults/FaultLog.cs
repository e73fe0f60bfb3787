using System.Globalization;
using Xunit.Abstractions;

namespace Synod.Silo.Tests;

/// <summary>Writes a run's progress to the test's output, and at once to <c>artifacts/faults/NAME/progress.log</c>.</summary>
internal sealed class FaultLog
{
    private readonly Lock _lock = new();
    private readonly ITestOutputHelper _output;

    public FaultLog(string name, ITestOutputHelper output)
    {
        _output = output;
        Folder = Directory.CreateDirectory(Path.Combine(Checkout.Root, "artifacts", "faults", name)).FullName;
        Array.ForEach(Directory.GetFiles(Folder), File.Delete);
    }

    /// <summary>The folder, which also has the silos' logs.</summary>
    public string Folder { get; }

    /// <summary>Writes a result.</summary>
    public void Report(string line)
    {
        _output.WriteLine(line);
        Note(line);
    }

    /// <summary>Writes a detail, only to the file.</summary>
    public void Note(string line)
    {
        lock (_lock)
        {
            var time = DateTime.UtcNow.ToString("HH:mm:ss.f", CultureInfo.InvariantCulture);
            File.AppendAllText(Path.Combine(Folder, "progress.log"), $"{time} {line}\n");
        }
    }
}
