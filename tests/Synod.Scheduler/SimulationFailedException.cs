namespace Synod.Simulation;

/// <summary>A checker found a violation. It ends the run.</summary>
/// <param name="checker">Which checker.</param>
/// <param name="message">What it found.</param>
/// <param name="inner">The exception of the code under test; null for none.</param>
public sealed class SimulationFailedException(string checker, string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Which checker.</summary>
    public string Checker { get; } = checker;
}
