using Synod.Index;

namespace Synod.Simulation.Tests;

/// <summary>Blobs for a <see cref="Simulated"/> test. Each request takes the same virtual time, so time counts round trips.</summary>
internal sealed class CountedBlobs : IIndexBlobs
{
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(1);

    private ulong _opened;
    private int _uploads;

    public MemoryBlobs Stored { get; } = new();

    public string Location => Stored.Location;

    /// <summary>The options of all its indexes: the real sizes, unless a test changes them.</summary>
    public BlobIndexOptions Options { get; set; } = new("store", new byte[32]);

    /// <summary>Lets requests fail: at once if false, and by never answering if true. Null lets them succeed.</summary>
    public bool? HangsWhileAway { get; set; }

    /// <summary>True to leave only the next request without an answer.</summary>
    public bool LosesNextRequest { get; set; }

    /// <summary>Gets the name of each blob that was read, and delays the answer.</summary>
    public Func<string, Task> AfterRead { get; set; } = _ => Task.CompletedTask;

    public List<(string Operation, string Name, int Bytes)> Requests { get; } = [];

    /// <summary>The most pieces that were under way at once.</summary>
    public int MostUploads { get; private set; }

    /// <summary>The index of a new process.</summary>
    public BlobShardIndex Open(MemoryPages? disk = null, string? draft = null) => new(this, disk ?? new MemoryPages(), OfProcess(), draft);

    public BlobIndexOptions OfProcess() => Options with
    {
        Time = Simulated.Time,
        Scheduler = TaskScheduler.FromCurrentSynchronizationContext(),
        Entropy = new SimEntropy(new SimRandom(++_opened)),
    };

    /// <summary>Runs a call, and returns its round trips, its requests and the bytes that it has read.</summary>
    public async Task<(int Trips, int Requests, long Bytes)> CostOfAsync(Func<Task> call)
    {
        var (start, before) = (Simulated.Time.GetTimestamp(), Requests.Count);
        await call();
        return (
            (int)(Simulated.Time.GetElapsedTime(start) / RoundTrip), Requests.Count - before,
            Requests.Skip(before).Sum(request => (long)request.Bytes));
    }

    public async Task<StoredBlob?> ReadAsync(string name, (int Offset, int Length)? range, CancellationToken cancellationToken)
    {
        await TravelAsync(cancellationToken);
        var blob = await Stored.ReadAsync(name, range, cancellationToken);
        Requests.Add(("read", name, blob?.Bytes.Length ?? 0));
        await AfterRead(name);
        return blob;
    }

    public async Task WriteAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        MostUploads = Math.Max(MostUploads, ++_uploads);
        try
        {
            await SendAsync("write", name, () => Task.FromResult(Stored.Put(name, bytes)), cancellationToken);
        }
        finally
        {
            _uploads--;
        }
    }

    public Task<string?> WriteIfAsync(string name, ReadOnlyMemory<byte> bytes, string? version, CancellationToken cancellationToken) =>
        SendAsync("write", name, () => Stored.WriteIfAsync(name, bytes, version, cancellationToken), cancellationToken);

    public Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken cancellationToken) =>
        SendAsync("list", folder, () => Stored.ListAsync(folder, cancellationToken), cancellationToken);

    public Task DeleteAsync(string name, CancellationToken cancellationToken) =>
        SendAsync("delete", name, () => Task.FromResult(Stored.DeleteAsync(name, cancellationToken)), cancellationToken);

    private async Task<T> SendAsync<T>(string operation, string name, Func<Task<T>> serve, CancellationToken cancellationToken)
    {
        await TravelAsync(cancellationToken);
        Requests.Add((operation, name, 0));
        return await serve();
    }

    private async Task TravelAsync(CancellationToken cancellationToken)
    {
        var isLost = LosesNextRequest;
        LosesNextRequest = false;
        await Simulated.PassAsync(RoundTrip);
        for (; isLost || HangsWhileAway == true; cancellationToken.ThrowIfCancellationRequested())
        {
            await Simulated.PassAsync(TimeSpan.FromMilliseconds(100));
        }

        if (HangsWhileAway == false)
        {
            throw new StoreException("the service cannot be reached.");
        }
    }
}
