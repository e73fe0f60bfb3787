using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Writes a shard's snapshots in the background. The state is copied at once, and the copy is written while the loop makes the next blocks.
/// </summary>
/// <remarks>
/// At most one snapshot is written at a time. Only the shard's loop may call this class. An unexpected exception surfaces at the loop's
/// next call. Copying and encoding do not modify the state, so running out of memory there only loses that snapshot.
/// </remarks>
internal sealed partial class TrailingSnapshots(ShardKey shard, ILogger log)
{
    private const string NoMemory = "The process has too little free memory for it.";

    private Task _newest = Task.CompletedTask;

    // The previous copy of the state. The next snapshot reuses its memory, since old copies would otherwise pile up until a full garbage
    // collection. The reference is weak, so that the copy does not keep pending transactions and expiring credits in memory after they have
    // ended.
    private WeakReference<StateCopy>? _copy;

    private volatile string? _warning;
    private long _bytes;

    /// <summary>The size of the last snapshot that was written or loaded; 0 if it is not known.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Why the last snapshot was not saved; null if it was. Any thread may ask.</summary>
    public string? Warning => _warning;

    /// <summary>True while a snapshot is being written.</summary>
    public bool IsRunning => !_newest.IsCompleted;

    /// <summary>
    /// Begins a snapshot of the current state, after the previous one has ended. A failed snapshot is logged and dropped.
    /// </summary>
    /// <param name="state">The state to save. It must have applied at least one block.</param>
    /// <param name="index">Saves the snapshot, once it has all blocks of the state.</param>
    /// <param name="cancellationToken">Ends the writing.</param>
    public async ValueTask BeginAsync(ShardState state, TrailingIndex index, CancellationToken cancellationToken)
    {
        await DrainAsync();
        StateCopy? used = null;
        _copy?.TryGetTarget(out used);
        StateCopy copy;
        try
        {
            copy = state.Copy(used);
        }
        catch (OutOfMemoryException)
        {
            _copy = null;
            NoteFailure(state.Height, NoMemory);
            return;
        }

        _copy = new WeakReference<StateCopy>(copy);
        _newest = RunAsync(copy, index, cancellationToken);
    }

    /// <summary>
    /// Drops the reference to the last copy of the state, so that the next snapshot does not reuse it. A write in progress keeps the copy
    /// alive until it ends.
    /// </summary>
    public void ForgetCopy() => _copy = null;

    /// <summary>Sets <see cref="Bytes"/> to the length of a complete snapshot's stream, or to 0 if that length is unknown.</summary>
    public void NoteSize(Stream snapshot) => Volatile.Write(ref _bytes, snapshot.CanSeek ? snapshot.Length : 0);

    /// <summary>Waits until no snapshot is being written.</summary>
    public async ValueTask DrainAsync() => await _newest;

    /// <summary>Waits until no snapshot is being written, and ignores a failure.</summary>
    public async ValueTask EndAsync() => await _newest.ContinueWith(
        static task => _ = task.Exception,
        CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Current);

    private async Task RunAsync(StateCopy state, TrailingIndex index, CancellationToken cancellationToken)
    {
        // Continues in the background.
        await Task.Yield();
        try
        {
            await index.SaveSnapshotAsync(shard, state.Height, Write, cancellationToken);
            _warning = null;
        }
        catch (StoreException e)
        {
            NoteFailure(state.Height, e.Message);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The shard is ending. The state can be replayed from the chain.
        }

        void Write(Stream destination)
        {
            try
            {
                SnapshotCodec.Encode(state, destination);
            }
            catch (OutOfMemoryException)
            {
                // The OutOfMemoryException is not attached, because it would then be taken as the index itself running out of memory.
                throw new StoreException(NoMemory);
            }

            NoteSize(destination);
        }
    }

    private void NoteFailure(ulong height, string reason)
    {
        _warning = $"No snapshot of {shard} was saved, so its next start takes longer. {reason}";
        LogNotSaved(log, shard, height, reason);
    }

    /// <seealso href="docs/operate/runbooks.md#a-snapshot-checkpoint-or-index-was-not-saved"/>
    [LoggerMessage(EventId = 2216, Level = LogLevel.Warning, Message = "No snapshot of {Shard} at block {Height}: {Reason}")]
    private static partial void LogNotSaved(ILogger log, ShardKey shard, ulong height, string reason);
}
