using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <content>A standby that runs out of memory drops its chain and loads another, as a leader does.</content>
public sealed partial class ShardStandby
{
    // Used by the loop only. Null until the first shortage.
    private ReopeningSchedule? _reopening;

    private volatile bool _isOutOfMemory;

    /// <summary>True from a shortage of memory until it has read the chain again.</summary>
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

    /// <summary>Frees the chain after a shortage was noted. It may be repeated.</summary>
    private async Task DropAsync()
    {
        _isOutOfMemory = true;
        _hasReadOnce = false;
        _isResting = false;
        _isPatient = false;
        _caughtUp = null;
        Forget();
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

    /// <summary>Waits for room, and replaces the chain with one that has loaded nothing; false if the standby is stopped first.</summary>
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
