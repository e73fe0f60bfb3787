using System.Diagnostics.Metrics;

namespace Synod.Index;

/// <summary>Sends the requests of one process to the blobs: a limited number at once, each with a deadline.</summary>
/// <remarks>
/// After a failed read all requests fail at once, until <see cref="ProbeAsync"/> succeeds. An outage thus delays a shard only once. A
/// transfer that is late gets a second, longer try if a small read shows that the service answers.
/// </remarks>
internal sealed class BlobRequests : IDisposable
{
    private const int MaxAtOnce = 64;

    // The first try of a transfer expects this rate.
    private const int MinBytesPerSecond = 256 << 10;

    private readonly IIndexBlobs _blobs;
    private readonly string _probe;
    private readonly TimeProvider _time;
    private readonly Counter<long> _sent;

    // Payments wait for pages, and a waking shard for its downloads. So neither waits behind uploads that hang.
    private readonly Pool _pages = new(new(MaxAtOnce), Timeouts.IndexPage, TriesTwice: false);
    private readonly Pool _downloads = new(new(MaxAtOnce), Timeouts.IndexPage, TriesTwice: true);
    private readonly Pool _changes = new(new(MaxAtOnce), Timeouts.IndexChange, TriesTwice: true);

    private readonly CancellationTokenSource _ending = new();
    private volatile string? _readFailure;
    private volatile string? _writeFailure;

    public BlobRequests(IIndexBlobs blobs, string root, TimeProvider time, Meter meter)
    {
        _blobs = blobs;
        _probe = root + "probe";
        _time = time;
        _sent = meter.CreateCounter<long>("synod.index.requests", "{request}", "The requests for the index's blobs.");
    }

    public string Location => _blobs.Location;

    /// <summary>True while requests fail at once.</summary>
    public bool AreAway => _readFailure is not null;

    /// <summary>Why reads or writes fail now; null if they do not.</summary>
    public string? Failure => _readFailure ?? _writeFailure;

    /// <summary>Reads a blob or a range of it.</summary>
    /// <param name="name">The blob.</param>
    /// <param name="range">The range; null for all.</param>
    /// <param name="isLarge">True for more than a page, which may take longer.</param>
    public Task<StoredBlob?> ReadAsync(string name, (int Offset, int Length)? range, bool isLarge = false) => isLarge
        ? SendAsync("read", _downloads, range?.Length ?? 0, stop => _blobs.ReadAsync(name, range, stop))
        : SendAsync("read", _pages, 0, stop => _blobs.ReadAsync(name, range, stop));

    public Task WriteAsync(string name, byte[] bytes) => ChangeAsync("write", bytes.Length, stop => _blobs.WriteAsync(name, bytes, stop));

    public Task<string?> WriteIfAsync(string name, byte[] bytes, string? version) =>
        SendAsync("write", _changes, bytes.Length, stop => _blobs.WriteIfAsync(name, bytes, version, stop));

    public Task<IReadOnlyList<string>> ListAsync(string folder) => SendAsync("list", _changes, 0, stop => _blobs.ListAsync(folder, stop));

    public Task DeleteAsync(string name) => ChangeAsync("delete", 0, stop => _blobs.DeleteAsync(name, stop));

    /// <summary>Finds out whether reads succeed, and writes too if one has failed.</summary>
    /// <exception cref="StoreException">They do not.</exception>
    public async Task ProbeAsync()
    {
        await RecordAsync("read", TryAsync(Timeouts.IndexTransfer, stop => _blobs.ReadAsync(_probe, null, stop)));
        _readFailure = null;
        await RequireWritableAsync();
    }

    /// <summary>Checks that writes succeed again, if one has failed.</summary>
    /// <exception cref="StoreException">They do not.</exception>
    public async Task RequireWritableAsync()
    {
        if (_writeFailure is not null)
        {
            await WriteAsync(_probe, []);
            await DeleteAsync(_probe);
            await ListAsync(_probe + "/");
            _writeFailure = null;
        }
    }

    /// <summary>Ends the running requests, and fails later ones.</summary>
    public void Dispose() => _ending.Cancel();

    private static StoreException Away(string message, Exception? inner = null) => new(message, inner) { IsOfBlobs = true };

    private Task<bool> ChangeAsync(string operation, int bytes, Func<CancellationToken, Task> send) =>
        SendAsync(operation, _changes, bytes, async stop =>
        {
            await send(stop);
            return true;
        });

    private async Task<T> SendAsync<T>(string operation, Pool pool, int bytes, Func<CancellationToken, Task<T>> send)
    {
        await pool.Slots.WaitAsync();
        try
        {
            if (_readFailure is { } failure)
            {
                throw Away(failure);
            }

            var limit = pool.Limit + TimeSpan.FromSeconds((double)bytes / MinBytesPerSecond);
            return await RecordAsync(operation, pool.TriesTwice ? TryTwiceAsync(limit, send) : TryAsync(limit, send));
        }
        finally
        {
            pool.Slots.Release();
        }
    }

    private async Task<T> TryTwiceAsync<T>(TimeSpan firstLimit, Func<CancellationToken, Task<T>> send)
    {
        try
        {
            return await TryAsync(firstLimit, send);
        }
        catch (OperationCanceledException) when (!_ending.IsCancellationRequested)
        {
            // In an outage this read fails soon. If it succeeds, the response was lost or the link is slow.
            await ReadAsync(_probe, null);
            return await TryAsync(Timeouts.IndexTransfer, send);
        }
    }

    private async Task<T> TryAsync<T>(TimeSpan limit, Func<CancellationToken, Task<T>> send)
    {
        using var deadline = new CancellationTokenSource(limit, _time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, _ending.Token);
        return await send(stop.Token);
    }

    // Counts a request, and notes its failure.
    private async Task<T> RecordAsync<T>(string operation, Task<T> request)
    {
        var outcome = "failed";
        try
        {
            var answer = await request;
            outcome = "answered";
            return answer;
        }
        catch (Exception e) when (e is StoreException { IsOfBlobs: false } or OperationCanceledException)
        {
            var why = $"The index's blobs in '{Location}' cannot be {(operation == "read" ? "read" : "changed")}: "
                + (e is StoreException ? e.Message : "they do not answer in time.");
            if (operation == "read")
            {
                _readFailure = why;
            }
            else
            {
                _writeFailure = why;
            }

            throw Away(why, e);
        }
        finally
        {
            _sent.Add(1, new KeyValuePair<string, object?>("operation", operation), new KeyValuePair<string, object?>("outcome", outcome));
        }
    }

    /// <summary>The slots of one kind of request, and the time that its first try may take, without that for its bytes.</summary>
    private sealed record Pool(SemaphoreSlim Slots, TimeSpan Limit, bool TriesTwice);
}
