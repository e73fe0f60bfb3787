using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;

namespace Synod.Grains;

/// <summary>A grain that client apps and the other grains of a silo call.</summary>
/// <remarks>A stateless worker, and reentrant: a call only routes and waits, so no call waits for the answer to another.</remarks>
[StatelessWorker]
[Reentrant]
internal abstract class FrontGrain : Grain
{
    // Orleans runs startup tasks and activates grains a moment before the ledger has joined. Their calls wait for it.
    public override Task OnActivateAsync(CancellationToken cancellationToken) =>
        ServiceProvider.GetRequiredService<SiloReadiness>().Joined.WaitAsync(cancellationToken);
}

/// <summary>The grain classes of the fronts.</summary>
/// <remarks>
/// They are private, so that Orleans does not discover them. It would host them on every silo that has this assembly, also on one without
/// the ledger, and a stateless worker is activated on its caller's silo wherever that is possible.
/// </remarks>
internal static class FrontClasses
{
    /// <summary>The classes that new references lead to: Orleans prefers the class that is named like its interface.</summary>
    public static Type[] Current => [typeof(LedgerGrain), typeof(DirectoryGrain)];

    /// <summary>The same grains under the types that they had before version 1.2.</summary>
    public static Type[] Released => [typeof(ReleasedLedgerGrain), typeof(ReleasedDirectoryGrain)];

    [GrainType(GrainTypes.Ledger)]
    private sealed class LedgerGrain(ILedgerService service) : Grains.LedgerGrain(service);

    [GrainType(GrainTypes.Directory)]
    private sealed class DirectoryGrain(ILedgerService service) : Grains.DirectoryGrain(service);

    [GrainType("ledger")]
    private sealed class ReleasedLedgerGrain(ILedgerService service) : Grains.LedgerGrain(service);

    [GrainType("directory")]
    private sealed class ReleasedDirectoryGrain(ILedgerService service) : Grains.DirectoryGrain(service);
}
