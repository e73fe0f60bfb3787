namespace Synod.Storage.Tables;

/// <summary>Repeats the steps of a process's start while its store has an outage. Any thread may use it.</summary>
/// <param name="onWait">Is told each new cause of a wait.</param>
public sealed class StartRetries(Action<string>? onWait)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // The numbers of outages so far: of all, and of those without a limit.
    private long _outages;
    private long _endless;

    /// <summary>True if any failure of the store counts as an outage, since nothing calls <see cref="NoteOutage"/>.</summary>
    public bool AssumesOutage { get; init; }

    internal TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Notes that a request has failed for a cause that may pass.</summary>
    /// <param name="hasLimit">False if the start waits for other processes, however long those take.</param>
    public void NoteOutage(bool hasLimit = true)
    {
        Interlocked.Increment(ref _outages);
        Interlocked.Add(ref _endless, hasLimit ? 0 : 1);
    }

    /// <summary>Runs a step, and repeats it for <see cref="Timeouts.DatabaseStart"/> from its first failure in an outage.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> step, CancellationToken cancellationToken)
    {
        var failedAt = default(long?);
        var said = "";
        while (true)
        {
            var outages = Volatile.Read(ref _outages);
            var endless = Volatile.Read(ref _endless);
            try
            {
                return await step();
            }
            catch (Exception error) when (IsOutage(error, outages))
            {
                if (failedAt is null || Volatile.Read(ref _endless) > endless)
                {
                    failedAt = Time.GetTimestamp();
                }

                if (Time.GetElapsedTime(failedAt.Value) >= Timeouts.DatabaseStart)
                {
                    throw;
                }

                if (error.Message != said)
                {
                    said = error.Message;
                    onWait?.Invoke("Waiting for the store. " + said);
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

        // An open store may still fail just after an outage: its shards back off, and a request can time out in the guard's pause.
        (StoreException and not CorruptRecordException) or UnavailableException { Reason: UnavailableReason.NoQuorum } =>
            AssumesOutage || Volatile.Read(ref _outages) > 0,
        _ => false,
    };
}
