namespace Synod.Simulation;

/// <summary>The names of the checks that every <see cref="World"/> makes.</summary>
public static class WorldCheckers
{
    public const string Progress = "progress";
    public const string NoCrash = "no crash of the code";
    public const string Deterministic = "deterministic";
}
