using Synod.Engine.Ports;
using Synod.Index;

namespace Synod.Simulation;

/// <summary>One process's way to the blobs. Requests and answers are late or get lost, and a failed write may arrive later.</summary>
internal sealed class BlobLink(World world, SimProcess process, MemoryBlobs blobs, BlobWeather weather) : IIndexBlobs
{
    private readonly SimRandom _random = world.Random.Fork();

    public string Location => blobs.Location;

    public Task<StoredBlob?> ReadAsync(string name, (int Offset, int Length)? range, CancellationToken cancellationToken) =>
        SendAsync(() => blobs.ReadAsync(name, range, default).Result, cancellationToken);

    public Task WriteAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        SendAsync(() => blobs.Put(name, bytes), cancellationToken, weather.UploadTime);

    public Task<string?> WriteIfAsync(string name, ReadOnlyMemory<byte> bytes, string? version, CancellationToken cancellationToken) =>
        SendAsync(
            () =>
            {
                var written = blobs.WriteIfAsync(name, bytes, version, default).Result;
                world.Log($"{process} writes {name}: {written ?? "conflict"}");
                weather.Changed(name);

                // The SDK repeats a write whose answer was lost, which then conflicts with itself.
                return _random.Chance(weather.Failures) ? null : written;
            },
            cancellationToken);

    public Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken cancellationToken) =>
        SendAsync(() => blobs.ListAsync(folder, default).Result, cancellationToken);

    public Task DeleteAsync(string name, CancellationToken cancellationToken) => SendAsync(
        () =>
        {
            _ = blobs.DeleteAsync(name, default);
            weather.Changed(name);
            return true;
        },
        cancellationToken);

    private Task<T> SendAsync<T>(Func<T> serve, CancellationToken cancellationToken, TimeSpan upload = default)
    {
        var answer = new TaskCompletionSource<T>();
        var waiting = cancellationToken.Register(() => answer.TrySetException(new OperationCanceledException()));
        if (weather.IsAway || _random.Chance(weather.Failures))
        {
            Answer(weather.IsAway && _random.Chance(0.5) ? TimeSpan.FromSeconds(5) : Delay(), default, isLost: true);
            if (!weather.IsAway && _random.Chance(0.5))
            {
                world.Schedule(TimeSpan.FromSeconds(2 * _random.Fraction()), null, () => serve());
            }
        }
        else
        {
            world.Schedule(upload + Delay(), null, () => Answer(Delay(), serve(), _random.Chance(weather.Failures)));
        }

        return answer.Task;

        void Answer(TimeSpan after, T? value, bool isLost) => world.Schedule(after, process, () =>
        {
            waiting.Dispose();
            _ = isLost ? answer.TrySetException(new StoreException("the service cannot be reached.")) : answer.TrySetResult(value!);
        });
    }

    private TimeSpan Delay() => TimeSpan.FromMilliseconds(1 + ((_random.Chance(weather.Stragglers) ? 600 : 10) * _random.Fraction()));
}

/// <summary>The faults of all links at this moment.</summary>
internal sealed class BlobWeather
{
    public bool IsAway { get; set; }

    /// <summary>The share of requests, and of answers, that get lost.</summary>
    public double Failures { get; set; }

    /// <summary>The share of them that are very late.</summary>
    public double Stragglers { get; set; }

    /// <summary>The additional time that the upload of a piece takes.</summary>
    public TimeSpan UploadTime { get; set; }

    /// <summary>Is told the name of each manifest that was written, and of each blob that was deleted.</summary>
    public Action<string> Changed { get; set; } = _ => { };
}
