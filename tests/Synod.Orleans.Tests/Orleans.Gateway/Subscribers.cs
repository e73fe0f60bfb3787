using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Orleans.Runtime.Hosting;
using Orleans.Storage;
using Synod.Client;
using Synod.Grains;

namespace Synod.Orleans.Tests;

public interface IWatcher : ISynodSubscriber;

public sealed class WatcherGrain : Grain, IWatcher
{
    public Task OnEventAsync(LedgerEvent happened) =>
        ServiceProvider.GetRequiredService<Subscribers>().Receive(this.GetPrimaryKeyString(), happened);
}

/// <summary>The application around a subscription: what its grains have received, and its grain storage.</summary>
internal sealed class Subscribers : IGrainStorage
{
    private readonly Dictionary<GrainId, (string? Cursor, string ETag)> _positions = [];

    /// <summary>Each call that a grain has accepted, with the names in its request context.</summary>
    public ConcurrentQueue<(string Key, string Subject, string[] Context)> Calls { get; } = [];

    /// <summary>The silo that has last called a grain.</summary>
    public SiloAddress? Sender { get; private set; }

    /// <summary>Runs in the sender before each call.</summary>
    public Func<Task> BeforeCall { get; set; } = () => Task.CompletedTask;

    /// <summary>The subject at which grains throw.</summary>
    public string? Poison { get; set; }

    public bool IsStorageDown { get; set; }

    public bool HasPosition
    {
        get
        {
            lock (_positions)
            {
                return _positions.Count > 0;
            }
        }
    }

    public static async Task<HealthReportEntry> HealthAsync(IServiceProvider silo, string subscription) =>
        (await silo.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries[$"synod-subscription:{subscription}"];

    public string[] SubjectsOf(string key) => [.. Calls.Where(call => call.Key == key).Select(call => call.Subject)];

    /// <summary>Adds all that a subscription needs but the client.</summary>
    /// <param name="silo">The silo.</param>
    /// <param name="restsAtOnce">True to let the subscription rest as soon as it has delivered everything.</param>
    public ISiloBuilder AddTo(ISiloBuilder silo, bool restsAtOnce = false)
    {
        var (period, rest) = (TimeSpan.FromMilliseconds(50), restsAtOnce ? TimeSpan.Zero : SubscriptionPace.Default.RestAfter);
        silo.Services.AddSingleton(this).AddGrainStorage("Default", (_, _) => this);
        silo.Services.AddSingleton(new SubscriptionPace(period, rest, new RetryPolicy { FirstDelay = period, MaxDelay = period }));
        return silo.AddOutgoingGrainCallFilter(async call =>
        {
            if (call.InterfaceMethod.DeclaringType == typeof(ISynodSubscriber))
            {
                Sender = call.SourceContext!.Address.SiloAddress;
                await BeforeCall();
            }

            await call.Invoke();
        });
    }

    public Task Receive(string key, LedgerEvent happened)
    {
        if (happened.Subject == Poison)
        {
            throw new InvalidOperationException("Out of order.");
        }

        Calls.Enqueue((key, happened.Subject, [.. RequestContext.Keys]));
        return Task.CompletedTask;
    }

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        lock (_positions)
        {
            var (cursor, tag) = _positions.GetValueOrDefault(grainId);
            (grainState.State, grainState.ETag) = ((T)(object)new SubscriptionPosition { Cursor = cursor }, tag);
            return Task.CompletedTask;
        }
    }

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        lock (_positions)
        {
            if (IsStorageDown || _positions.GetValueOrDefault(grainId).ETag != grainState.ETag)
            {
                throw IsStorageDown ? new IOException("The storage is down.") : new InconsistentStateException("Another ETag.");
            }

            _positions[grainId] = ((grainState.State as SubscriptionPosition)!.Cursor, grainState.ETag = Guid.NewGuid().ToString());
            return Task.CompletedTask;
        }
    }

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) => throw new NotSupportedException();
}
