namespace Synod.Grains;

/// <summary>
/// Says whether the silo hosts only Synod's grains, so that API keys also guard Orleans' management grain. It is set by
/// <see cref="SynodGrains.GuardManagementGrain"/>.
/// </summary>
internal sealed class DedicatedSiloOptions
{
    public bool IsDedicated { get; set; }
}
