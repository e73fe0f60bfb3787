namespace Synod.Grains;

/// <summary>Says how a silo treats the callers of the application's grains.</summary>
internal sealed class GrainAccessOptions
{
    /// <summary>True if silos identify the callers of the application's grains, and pass them on from grain to grain.</summary>
    public bool KnowsCallers { get; set; }

    /// <summary>With <see cref="KnowsCallers"/>: true if a client app needs the permission <c>call</c>, once the store has a key.</summary>
    public bool RequiresKey { get; set; } = true;
}
