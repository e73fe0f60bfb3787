using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Hosting;

namespace Synod.Embedded;

/// <summary>Opens the ledgers when the host has started, unless a call has done so before.</summary>
/// <remarks>
/// Opening the ledgers takes them over from the process that led them before. So they open only after the host has bound its addresses: a
/// second start of the same application fails at the address, and the first process keeps its ledgers.
/// </remarks>
internal sealed class LedgerOpening(ILedgerHost host) : IHostedLifecycleService
{
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await host.OpenedAsync(cancellationToken);
        }
        catch (SynodUnavailableException e) when (e.InnerException is { } cause)
        {
            // Throws the cause: the client's exception means "try again later", which does not apply to a start.
            ExceptionDispatchInfo.Throw(cause);
        }
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
