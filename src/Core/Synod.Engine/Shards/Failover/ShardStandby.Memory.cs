using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <content>
/// Recovers from a lack of memory as a leader does: the standby drops the shard's state, and reloads it once there is room.
/// </content>
public sealed partial class ShardStandby
{
    // Schedules the attempts to reload the shard after the standby has run out of memory; null until that first happens. Only the standby's
    // loop uses it.
    private ReopeningSchedule? _reopening;

    private volatile bool _isOutOfMemory;

    /// <summary>True from the moment that the standby runs out of memory until it has read the chain again.</summary>
    internal bool IsOutOfMemory => _isOutOfMemory;

    /// <summary>A standby has run out of memory, and has dropped its state.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-ledger-ran-out-of-memory"/>
    [LoggerMessage(EventId = 2114, Level = LogLevel.Error, Message = "{Trouble}")]
    private static partial void LogDropped(ILogger log, Exception? cause, string trouble, ShardKey Shard);

    private ShardChain NewChain() =>
        new(Key, new ShardAcceptors(Key, _ports, _options), _ports.Index, _ports.Signer, _options, _time, _log)
        {
            Counted = _ports.CountStateOf(Key),
            IsStandby = true,
        };

    /// <summary>Frees the shard's state after the standby has run out of memory. It is safe to call again.</summary>
    private async Task DropAsync()
    {
        _isOutOfMemory = true;
        _hasReadOnce = false;
        _isResting = false;
        _expectsGroups = false;
        _caughtUp = null;
        DropPushed();
        var isFirstCall = Chain.TryDrop();
        _reopening ??= new ReopeningSchedule(_ports.Memory, _time, _ports.Entropy);
        if (isFirstCall)
        {
            _reopening.NoteFailure(Chain.Counted?.NeededBytes ?? 0);
            _trouble = $"The standby of {Key} has dropped its state, so a failover would fail. {StateMemory.DoesNotFit(Key.Ledger)}";
            LogDropped(_log, Chain.Shortage.Cause, _trouble, Key);
        }

        await Chain.CloseAsync();
    }

    /// <summary>
    /// Waits until memory is available, and replaces the dropped chain with a new one that is not loaded yet. Returns false if the standby
    /// is stopped first.
    /// </summary>
    private async Task<bool> TryReopenAsync(CancellationToken stop)
    {
        await DropAsync();
        while (!stop.IsCancellationRequested && !_reopening!.TryBeginLoad())
        {
            await Task.Delay(_reopening.Wait, _time, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        if (stop.IsCancellationRequested)
        {
            return false;
        }

        var next = NewChain();
        _isLoaded = false;
        next.Replace(Chain, () => _chain = next);
        return true;
    }
}
