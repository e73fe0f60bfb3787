using System.Collections.Concurrent;
using System.Text.Json;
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

public interface IBatchWatcher : ISynodBatchSubscriber;

/// <summary>A second interface of the same grains.</summary>
public interface IBatchAuditor : ISynodBatchSubscriber;

/// <summary>The interface of the same grains in a deployment from before they took batches.</summary>
public interface IGrowingWatcher : ISynodSubscriber;

public sealed class BatchWatcherGrain : Grain, IBatchWatcher, IBatchAuditor, IGrowingWatcher
{
    public Task OnEventsAsync(IReadOnlyList<LedgerEvent> events) =>
        ServiceProvider.GetRequiredService<Subscribers>().ReceiveAsync(this.GetPrimaryKeyString(), events);
}

/// <summary>The application around a subscription: what its grains have received, and its grain storage.</summary>
internal sealed class Subscribers : IGrainStorage
{
    private readonly Dictionary<GrainId, (string Json, string ETag)> _positions = [];

    /// <summary>Each call that a grain has accepted, with the names in its request context.</summary>
    public ConcurrentQueue<(string Key, string Subject, string[] Context)> Calls { get; } = [];

    /// <summary>Each batch that a grain has accepted.</summary>
    public ConcurrentQueue<(string Key, IReadOnlyList<LedgerEvent> Events)> Batches { get; } = [];

    /// <summary>Runs in the grain before it accepts a batch.</summary>
    public Func<string, IReadOnlyList<LedgerEvent>, Task> BeforeBatch { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>The silo that has last called a grain.</summary>
    public SiloAddress? Sender { get; private set; }

    /// <summary>Runs in the sender before each call.</summary>
    public Func<Task> BeforeCall { get; set; } = () => Task.CompletedTask;

    /// <summary>The subject at which grains throw.</summary>
    public string? Poison { get; set; }

    /// <summary>The beginning of the keys whose grains throw at every event.</summary>
    public string? BrokenKeys { get; set; }

    public bool IsStorageDown { get; set; }

    /// <summary>The key of each request to the storage.</summary>
    public ConcurrentQueue<string> StorageRequests { get; } = [];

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

    /// <summary>The stored record with a key; null if there is none.</summary>
    public T? FindStored<T>(string key)
        where T : class
    {
        lock (_positions)
        {
            var json = _positions.FirstOrDefault(one => one.Key.Key.ToString() == key).Value.Json;
            return json is null ? null : JsonSerializer.Deserialize<T>(json);
        }
    }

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
        if (happened.Subject == Poison || (BrokenKeys is { } broken && key.StartsWith(broken, StringComparison.Ordinal)))
        {
            throw new InvalidOperationException("Out of order.");
        }

        Calls.Enqueue((key, happened.Subject, [.. RequestContext.Keys]));
        return Task.CompletedTask;
    }

    public async Task ReceiveAsync(string key, IReadOnlyList<LedgerEvent> events)
    {
        await BeforeBatch(key, events);
        Batches.Enqueue((key, events));
    }

    /// <summary>The events that a grain has accepted in batches.</summary>
    public LedgerEvent[] EventsOf(string key) => [.. Batches.Where(batch => batch.Key == key).SelectMany(batch => batch.Events)];

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        StorageRequests.Enqueue(grainId.Key.ToString());
        lock (_positions)
        {
            var (json, tag) = _positions.GetValueOrDefault(grainId);
            grainState.State = JsonSerializer.Deserialize<T>(json ?? "{}")!;
            grainState.ETag = tag;
            return Task.CompletedTask;
        }
    }

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        lock (_positions)
        {
            BeginWrite(grainId, grainState.ETag);
            grainState.ETag = Guid.NewGuid().ToString();
            _positions[grainId] = (JsonSerializer.Serialize(grainState.State), grainState.ETag);
            return Task.CompletedTask;
        }
    }

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        lock (_positions)
        {
            BeginWrite(grainId, grainState.ETag);
            _positions.Remove(grainId);
            return Task.CompletedTask;
        }
    }

    private void BeginWrite(GrainId grainId, string? tag)
    {
        StorageRequests.Enqueue(grainId.Key.ToString());
        if (IsStorageDown)
        {
            throw new IOException("The storage is down.");
        }

        if (_positions.GetValueOrDefault(grainId).ETag != tag)
        {
            throw new InconsistentStateException("Another ETag.");
        }
    }
}
