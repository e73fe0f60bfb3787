using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>
/// Handles a shard's running out of memory. It ends the current loaded shard, and makes the next one wait until there is enough memory to
/// load.
/// </content>
internal sealed partial class ShardLife
{
    // Set by a graceful shutdown, to interrupt the wait for free memory before the state is reloaded. Null when the shard loads for the
    // first time, since it does not wait then.
    private readonly TaskCompletionSource? _drainSignal =
        lineage.Refusal is null ? null : new(TaskCreationOptions.RunContinuationsAsynchronously);

    // True while the shard, after running out of memory, waits for free memory or reloads its state. Written by the loop, read by any
    // thread.
    private volatile bool _isReopening = lineage.Refusal is not null;

    /// <inheritdoc cref="Shard.IsOutOfMemory"/>
    public bool IsOutOfMemory => (_isReopening || chain.IsOutOfMemory) && !_hasFinalEnd;

    /// <summary>True if the shard has run out of memory, and is to load its state again.</summary>
    public bool NeedsSuccessor => chain.IsOutOfMemory && !_hasFinalEnd;

    /// <summary>
    /// Frees the state after the shard has run out of memory, and fails all waiting callers. This method allocates, so it can run out of
    /// memory itself. It is then called again.
    /// </summary>
    public void EndOutOfMemory()
    {
        var wasLoaded = _hasRecovered || _unavailable is null;
        var isFirstCall = chain.TryDrop();
        if (_draining)
        {
            EndDrained();
            return;
        }

        if (isFirstCall)
        {
            lineage.Reopening.NoteFailure(chain.Counted?.NeededBytes ?? 0);
        }

        if (_hasRecovered)
        {
            lineage.NoteLedUpTo(chain.Height);
        }

        if (isFirstCall || lineage.Refusal is null)
        {
            lineage.Refusal = wasLoaded ? chain.Shortage.NewRefusal() : NewRefusalOfLoad();
        }

        Close(lineage.Refusal, inDoubt: null);
        lineage.NoteWaiting();
        if (isFirstCall)
        {
            LogDropped(log, chain.Shortage.Cause, key, lineage.Refusal.Message);
        }
    }

    /// <seealso href="docs/operate/runbooks.md#a-ledger-ran-out-of-memory"/>
    [LoggerMessage(EventId = 2200, Level = LogLevel.Error, Message = "{Shard} has dropped its state: {Reason}")]
    private static partial void LogDropped(ILogger log, Exception? cause, ShardKey shard, string reason);

    // The error for a shard that ran out of memory while loading. If it has served requests in this process before, it is expected to come
    // back, so clients retry and the process stays ready. Otherwise it needs an operator.
    private UnavailableException NewRefusalOfLoad() => new(
        lineage.HasAnswered ? UnavailableReason.Starting : UnavailableReason.Stopped, StateMemory.DoesNotFit(key.Ledger),
        chain.Shortage.Cause);

    /// <returns>True when the shard may load; false if it was told to shut down during the wait.</returns>
    private async ValueTask<bool> WaitForRoomAsync(CancellationToken cancellationToken)
    {
        var drained = _drainSignal!.StayOnScheduler();
        while (!_draining && !lineage.Reopening.TryBeginLoad())
        {
            await drained.WaitAsync(lineage.Reopening.Wait, ports.Time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            cancellationToken.ThrowIfCancellationRequested();
        }

        return !_draining;
    }
}
