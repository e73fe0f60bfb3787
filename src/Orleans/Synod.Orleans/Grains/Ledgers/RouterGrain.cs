using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;

namespace Synod.Grains;

/// <summary>
/// The base class of the routers: the grains that client apps and an application's own grains call, and that forward each call to the
/// shards.
/// </summary>
/// <remarks>It is a reentrant stateless worker. A call only forwards and waits, so it need not block other calls.</remarks>
[StatelessWorker]
[Reentrant]
internal abstract class RouterGrain : Grain
{
    // Orleans runs startup tasks and activates grains a moment before Synod is ready on this silo. Delay the activation until then, so that
    // early calls wait instead of failing.
    public override Task OnActivateAsync(CancellationToken cancellationToken) =>
        ServiceProvider.GetRequiredService<SiloReadiness>().Joined.WaitAsync(cancellationToken);
}

/// <summary>The concrete class of <see cref="Grains.LedgerGrain"/>, which a silo registers explicitly.</summary>
/// <remarks>
/// It is private, so that Orleans does not discover it. Orleans would otherwise host it on every silo that has this assembly, even a silo
/// that does not run Synod. Calls made on such a silo would then stay there, since a stateless worker is activated on its caller's silo if
/// possible.
/// </remarks>
internal static class RouterClasses
{
    /// <summary>The grain class. Orleans picks it because it is named like its interface.</summary>
    public static Type Ledger => typeof(LedgerGrain);

    [GrainType(GrainTypes.Ledger)]
    private sealed class LedgerGrain(ILedgerService service) : Grains.LedgerGrain(service);
}
