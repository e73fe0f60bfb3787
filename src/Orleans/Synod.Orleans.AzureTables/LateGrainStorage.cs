using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Storage;

namespace Synod.Orleans.AzureTables;

/// <summary>
/// Orleans' table provider for one acceptor. It starts apart from its silo, which would fail with it in an outage. After a failed start,
/// the next vote tries again. It also starts anew when the plan gives its acceptor another address.
/// </summary>
internal sealed class LateGrainStorage : IGrainStorage, ILifecycleParticipant<ISiloLifecycle>
{
    private readonly Func<Task<AzureTableGrainStorage>> _create;
    private readonly Func<string?> _address;
    private readonly CachedCall<Exception?> _start;
    private volatile Started? _started;

    public LateGrainStorage(Func<Task<AzureTableGrainStorage>> create, Func<string?> address, TimeProvider clock)
    {
        _create = create;
        _address = address;
        _start = new CachedCall<Exception?>(TryStartAsync, clock);
    }

    // The provider, unless it must be started first. A retired acceptor has no address, and keeps its provider for late votes.
    private AzureTableGrainStorage? Current =>
        _started is { } started && (_address() ?? started.Address) == started.Address ? started.Provider : null;

    // Begins with the silo, so that the first vote after a failover need not wait.
    public void Participate(ISiloLifecycle observer) => observer.Subscribe(
        nameof(LateGrainStorage), ServiceLifecycleStage.ApplicationServices,
        _ =>
        {
            _start.Ask();
            return Task.CompletedTask;
        });

    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var provider = await RequireStartedAsync();
        await provider.ReadStateAsync(stateName, grainId, grainState);
    }

    // Not async: each continuation of a vote is one more turn of its grain's scheduler.
    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) => Current is { } provider
        ? provider.WriteStateAsync(stateName, grainId, grainState)
        : StartAndWriteAsync(stateName, grainId, grainState);

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        throw new NotSupportedException("Votes are never cleared.");

    private async Task StartAndWriteAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var provider = await RequireStartedAsync();
        await provider.WriteStateAsync(stateName, grainId, grainState);
    }

    private async ValueTask<AzureTableGrainStorage> RequireStartedAsync()
    {
        if (Current is null && await _start.Ask().Answer is { } failure)
        {
            throw new StoreException(failure.Message, failure);
        }

        return _started!.Provider;
    }

    private async Task<Exception?> TryStartAsync()
    {
        try
        {
            var address = _address();
            var provider = await _create();

            // It is never stopped, since the provider has nothing to release.
            var lifecycle = new SiloLifecycleSubject(NullLogger<SiloLifecycleSubject>.Instance);
            provider.Participate(lifecycle);
            await lifecycle.OnStart(CancellationToken.None);
            _started = new Started(provider, address);
            return null;
        }
        catch (Exception e)
        {
            // Orleans passes on any exception of the SDK. Each counts as an acceptor that does not answer.
            return e;
        }
    }

    private sealed record Started(AzureTableGrainStorage Provider, string? Address);
}
