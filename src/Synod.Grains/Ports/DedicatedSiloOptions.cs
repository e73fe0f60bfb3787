namespace Synod.Grains;

/// <summary>Set by <see cref="SynodGrains.DedicateToSynod"/>.</summary>
internal sealed class DedicatedSiloOptions
{
    public bool IsDedicated { get; set; }
}
