namespace Synod.Grains;

/// <summary>Set by <see cref="SynodGrains.GuardManagementGrain"/>.</summary>
internal sealed class DedicatedSiloOptions
{
    public bool IsDedicated { get; set; }
}
