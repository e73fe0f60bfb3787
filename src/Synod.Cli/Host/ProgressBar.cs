using Spectre.Console;
using Synod.Engine.Shards;

namespace Synod.Cli;

/// <summary>The progress of a command, in units of its own choice. The total may become known during the work.</summary>
/// <param name="task">The bar on the terminal; null to show nothing.</param>
internal sealed class ProgressBar(ProgressTask? task = null) : IProgress<double>
{
    // The terminal's bar keeps a sample of each change, which costs more than a small block does.
    private const int Steps = 10_000;

    private readonly Lock _lock = new();
    private double _total;
    private double _done;

    /// <summary>Writes the progress as lines, in place of a bar; null for none.</summary>
    public ProgressLog? Lines { get; init; }

    /// <summary>False if the total is not worth a request.</summary>
    public bool IsShown => task is not null;

    /// <summary>Adds to the total, or subtracts work that is skipped.</summary>
    public void Expect(double more)
    {
        using var held = _lock.EnterScope();
        _total += more;
        if (task is not null)
        {
            task.MaxValue = Math.Max(_total, 1);
            task.IsIndeterminate = _total <= 0;
        }
    }

    public void Advance(double more = 1)
    {
        using var held = _lock.EnterScope();
        Report(_done + more);
    }

    public void Report(double value)
    {
        _done = value;
        if (Lines?.IsDue((ulong)value) == true)
        {
            Lines.Write((ulong)value, (ulong)_total);
        }

        if (task is not null && _total > 0 && Math.Abs(Math.Min(value, _total) - task.Value) >= _total / Steps)
        {
            task.Value = value;
        }
    }
}
