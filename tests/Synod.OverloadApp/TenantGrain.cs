using Orleans.Placement;

namespace Synod.OverloadApp;

/// <summary>One caller of a <see cref="TenantRun"/>, in the silo that has the offer. Its key names the process and the caller.</summary>
internal interface ITenantGrain : IGrainWithStringKey
{
    /// <summary>Pays until the silo's current run is over.</summary>
    [ResponseTimeout("02:00:00")]
    Task PayAsync();
}

/// <summary>The run that a silo's grains share. It has counters, so it cannot be an argument of their calls.</summary>
internal sealed class CurrentRun
{
    public TenantRun? Value { get; set; }
}

[PreferLocalPlacement]
internal sealed class TenantGrain(CurrentRun run) : Grain, ITenantGrain
{
    public Task PayAsync() => run.Value!.PayUntilEndAsync();
}
