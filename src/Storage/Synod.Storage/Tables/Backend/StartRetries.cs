namespace Synod.Storage.Tables;

/// <summary>Retries the steps of a process's startup while the store has an outage. It is thread-safe.</summary>
/// <param name="onWait">Called with a message when a step has to wait, and again whenever the cause changes.</param>
public sealed class StartRetries(Action<string>? onWait)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // How many failed requests NoteOutage has counted so far: all of them, and those for which the startup waits without a time limit.
    private long _outages;
    private long _unlimitedOutages;

    /// <summary>
    /// True if an ordinary failure of the store counts as an outage without further evidence. Set it where no backend reports outages
    /// through <see cref="NoteOutage"/>.
    /// </summary>
    public bool AssumesOutage { get; init; }

    internal TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Records that a request has failed for a reason that may be temporary.</summary>
    /// <param name="hasLimit">
    /// False if the request failed because it has to wait for other processes. The startup then keeps retrying, however long they take.
    /// </param>
    public void NoteOutage(bool hasLimit = true)
    {
        Interlocked.Increment(ref _outages);
        Interlocked.Add(ref _unlimitedOutages, hasLimit ? 0 : 1);
    }

    /// <summary>
    /// Runs a step of the startup, and retries it every second while it fails because of an outage. It gives up once
    /// <see cref="Timeouts.DatabaseStart"/> has passed since the first failure. An outage without a time limit restarts that period.
    /// </summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> step, CancellationToken cancellationToken)
    {
        var failedAt = default(long?);
        var lastMessage = "";
        while (true)
        {
            var outages = Volatile.Read(ref _outages);
            var unlimitedOutages = Volatile.Read(ref _unlimitedOutages);
            try
            {
                return await step();
            }
            catch (Exception error) when (IsOutage(error, outages))
            {
                if (failedAt is null || Volatile.Read(ref _unlimitedOutages) > unlimitedOutages)
                {
                    failedAt = Time.GetTimestamp();
                }

                if (Time.GetElapsedTime(failedAt.Value) >= Timeouts.DatabaseStart)
                {
                    throw;
                }

                if (error.Message != lastMessage)
                {
                    lastMessage = error.Message;
                    onWait?.Invoke("Waiting for the store. " + lastMessage);
                }
            }

            await Task.Delay(Pause, Time, cancellationToken);
        }
    }

    /// <inheritdoc cref="RunAsync{T}"/>
    public Task RunAsync(Func<Task> step, CancellationToken cancellationToken) => RunAsync<bool>(
        async () =>
        {
            await step();
            return true;
        },
        cancellationToken);

    private bool IsOutage(Exception error, long outagesBefore) => error switch
    {
        TableStoreException => Volatile.Read(ref _outages) > outagesBefore,

        // Retry these failures if there was any outage earlier in the startup. An open store can still fail shortly after an outage: its
        // shards back off, and a request can time out while the PostgreSQL backend pauses requests to check for lost commits.
        (StoreException and not CorruptRecordException) or UnavailableException { Reason: UnavailableReason.NoQuorum } =>
            AssumesOutage || Volatile.Read(ref _outages) > 0,
        _ => false,
    };
}
