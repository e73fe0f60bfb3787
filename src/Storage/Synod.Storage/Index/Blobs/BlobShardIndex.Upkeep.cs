namespace Synod.Index;

/// <content>The work in the background: polling manifests, keeping the cache within its limit, and reporting.</content>
public sealed partial class BlobShardIndex
{
    private static readonly TimeSpan TickPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RoomPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AppendPause = TimeSpan.FromMilliseconds(5);

    // Guarded by _lock. At most one of each runs.
    private Task _polling = Task.CompletedTask;
    private Task _makingRoom = Task.CompletedTask;
    private Task _flushing = Task.CompletedTask;

    /// <inheritdoc/>
    public IReadOnlyList<string> Warnings =>
    [
        .. new[]
        {
            _requests.Failure is { } failure
                ? $"{failure} New payments go on, but reads of history and retries of old payments may fail."
                : null,
            _parts.Cache.UnpublishedBytes > _options.CacheBytes
                ? $"The index takes more than its {_options.CacheBytes >> 20} MiB of the disk, since blocks could not be uploaded. "
                    + "It grows until the blobs can be written."
                : null,
            _shards.Values.Any(held => held.LacksBlocks) ? "Blobs of the index have vanished. It is being rebuilt from the chain." : null,
            _shards.Values.Select(held => held.FlushFailure).FirstOrDefault(failure => failure is not null),
        }.OfType<string>(),
        .. _shards.Values.Select(held => held.Damage).OfType<string>().Order(StringComparer.Ordinal).Take(10),
    ];

    /// <summary>Checks that the blobs can be read. The first request may also need a token, which takes longer than a page may.</summary>
    /// <exception cref="StoreException">They cannot.</exception>
    public Task ProbeAsync() => _requests.ProbeAsync();

    private void AddGauges()
    {
        _meter.CreateObservableGauge("synod.index.cache.size", () => _parts.Cache.Bytes, "By", "The index's pages on the local disk.");
        _meter.CreateObservableGauge(
            "synod.index.cache.unpublished", () => _parts.Cache.UnpublishedBytes, "By", "Those of them that are not in blobs yet.");
        _meter.CreateObservableGauge(
            "synod.index.failing", () => _requests.Failure is null ? 0 : 1, null, "1 while the index's blobs cannot be read or written.");
    }

    private async Task TickAsync()
    {
        ShardTracing.BeginBackground();
        while (!_isDisposed)
        {
            try
            {
                await Task.Delay(TickPeriod, _options.Time);
                BeginUpkeep();
            }
            catch (OutOfMemoryException)
            {
                // The next tick begins the same work.
            }
        }
    }

    private void BeginUpkeep()
    {
        Begin(ref _polling, PollAsync);
        if (_parts.Room.NeedsRoom)
        {
            Begin(ref _makingRoom, MakeRoomAsync);
        }

        // Memtables also grow without an append, when a shard adopts a manifest.
        if (_options.Segments.Memtables.IsExceeded)
        {
            Begin(ref _flushing, _options.Segments.Memtables.FlushAsync);
        }
    }

    private void Begin(ref Task running, Func<Task> work)
    {
        lock (_lock)
        {
            if (running.IsCompleted && !_isDisposed)
            {
                running = _options.RunAsync(work);
            }
        }
    }

    private async Task PollAsync()
    {
        try
        {
            if (_requests.Failure is not null)
            {
                await _requests.ProbeAsync();
            }
        }
        catch (StoreException)
        {
            // The status shows the failure.
        }

        await ShardBlobs.EachAsync(_requests.AreAway ? [] : _shards.Values.Where(held => held.IsPollDue), held => held.PollAsync());
    }

    // The shards with the most unpublished pages go first.
    private async Task MakeRoomAsync()
    {
        foreach (var held in _requests.Failure is null ? _shards.Values.OrderByDescending(held => held.UnpublishedBytes).ToArray() : [])
        {
            try
            {
                await held.MakeRoomAsync(() => _parts.Room.NeedsRoom && held.UnpublishedBytes > 0);
            }
            catch (StoreException)
            {
                // The status shows the failure, and the pages stay on the disk.
            }
        }

        // A standby's pages may stay until its leader has published.
        if (_parts.Room.NeedsRoom)
        {
            await Task.Delay(RoomPause, _options.Time);
        }
    }

    private async Task AwaitRoomAsync(CancellationToken cancellationToken)
    {
        for (Begin(ref _makingRoom, MakeRoomAsync); _parts.Room.MustWait; Begin(ref _makingRoom, MakeRoomAsync))
        {
            await Task.Delay(AppendPause, _options.Time, cancellationToken);
        }
    }
}
