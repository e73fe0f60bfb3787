using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Storage;

namespace Synod.Orleans.AzureTables;

/// <summary>
/// Orleans' table provider for one of several accounts. It starts apart from its silo, which would fail with it. After a failed start, the
/// next vote tries again.
/// </summary>
internal sealed class LateGrainStorage : IGrainStorage, ILifecycleParticipant<ISiloLifecycle>
{
    private readonly AzureTableGrainStorage _provider;
    private readonly Func<Task> _verify;
    private readonly CachedCall<Exception?> _start;
    private volatile bool _isStarted;

    public LateGrainStorage(AzureTableGrainStorage provider, Func<Task> verify, TimeProvider clock)
    {
        _provider = provider;
        _verify = verify;
        _start = new CachedCall<Exception?>(TryStartAsync, clock);
    }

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
        await RequireStartedAsync();
        await _provider.ReadStateAsync(stateName, grainId, grainState);
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        await RequireStartedAsync();
        await _provider.WriteStateAsync(stateName, grainId, grainState);
    }

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        throw new NotSupportedException("Votes are never cleared.");

    private async ValueTask RequireStartedAsync()
    {
        if (!_isStarted && await _start.Ask().Answer is { } failure)
        {
            throw new StoreException(failure.Message, failure);
        }
    }

    private async Task<Exception?> TryStartAsync()
    {
        try
        {
            // The provider's start creates a missing table, in which lost votes would read as empty slots.
            await _verify();

            // It is never stopped, since the provider has nothing to release.
            var lifecycle = new SiloLifecycleSubject(NullLogger<SiloLifecycleSubject>.Instance);
            _provider.Participate(lifecycle);
            await lifecycle.OnStart(CancellationToken.None);
            _isStarted = true;
            return null;
        }
        catch (Exception e)
        {
            // Orleans passes on any exception of the SDK. Each counts as an acceptor that does not answer.
            return e;
        }
    }
}
