namespace Synod.Embedded;

/// <summary>The ledgers of an application that a build tool runs. They never open, which would take them over from a deployment.</summary>
internal sealed class HostInBuild(BuildTool build) : ILedgerHost
{
    public ILedgerService Ledgers { get; } = new StartingLedgers();

    public async ValueTask<ILedgerService> OpenedAsync(CancellationToken cancellationToken) =>
        throw await build.RefuseAsync(cancellationToken);
}
