using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>
/// Periodically asks the coordinator shards about a shard's prepared legs (<see cref="Hold"/>s, its parts of cross-shard transactions), and
/// commits or releases them. A leg that stays undecided for too long has its attempt aborted. Without this, a leg could block funds
/// forever: the process that drove its transaction may have crashed, and no reader may ever come across it.
/// </summary>
/// <param name="ledger">All shards of the ledger, including the legs' coordinator shards.</param>
/// <param name="options">How often it checks.</param>
/// <param name="log">Logs unexpected errors.</param>
internal sealed partial class HoldExpiry(IShard shard, CrossShardLedger ledger, ShardOptions options, TimeProvider time, ILogger log)
{
    // The longest interval, in rounds, between two checks of one leg (this shard's part of a cross-shard transaction). A pending
    // transaction may last for years, so the interval for its leg doubles after each check, up to this limit.
    private const int MaxRoundsBetweenChecks = 16;

    // The shard's prepared legs (its parts of cross-shard transactions), keyed by their entries' positions. A leg's age is measured with
    // the local clock, since its block's time may come from another clock that is ahead.
    private Dictionary<ulong, Watch> _watched = [];
    private string? _failure;

    /// <summary>Runs until it is cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => MemoryShortage.OutlastAsync(() => WatchAsync(cancellationToken), time);

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            // The token is not passed, because a cancelled delay would continue on the thread pool, not on the caller's scheduler.
            await Task.Delay(options.HoldCheckPeriod, time, CancellationToken.None);
            _failure = null;
            await TryAsync(() => CheckHoldsAsync(cancellationToken), cancellationToken);
            _failure ??= _watched.Values.Select(watch => watch.Trouble).FirstOrDefault(trouble => trouble is not null);
            (shard as Shard)?.NoteRound(BackgroundWork.Holds, _failure);
        }
    }

    private async Task TryAsync(Func<Task> look, CancellationToken cancellationToken)
    {
        try
        {
            await look();
        }
        catch (Exception e) when (
            cancellationToken.IsCancellationRequested || e is UnavailableException or StoreException or NoQuorumException)
        {
            // The next round retries, unless this loop is stopping.
        }
        catch (Exception e)
        {
            // Nothing would restart this loop, and without it funds could stay set aside for cross-shard transactions forever. So the loop
            // survives every exception.
            LogCheckFailed(log, e, shard.Key);
            _failure = $"The prepared cross-shard legs of {shard.Key} cannot be resolved. {e.Message}";
        }
    }

    private async Task CheckHoldsAsync(CancellationToken cancellationToken)
    {
        var holds = await shard.HoldsAsync(cancellationToken);
        _watched = holds.ToDictionary(
            h => h.Position, h => _watched.TryGetValue(h.Position, out var watch) ? watch : new Watch(time.GetTimestamp()));

        // Legs (parts of cross-shard transactions) that are new since the last round are not checked yet, since they are probably still
        // being decided.
        var due = holds.Where(h => _watched[h.Position].IsDue()).ToArray();

        // Each coordinator shard is asked separately, so that the failure of one does not keep the others from being asked.
        foreach (var home in due.GroupBy(h => h.Home))
        {
            await TryAsync(
                async () =>
                {
                    foreach (var holds in home.Chunk(HoldResolver.HoldsAtOnce))
                    {
                        await ResolveAsync(holds, cancellationToken);
                    }
                },
                cancellationToken);
        }
    }

    private async Task ResolveAsync(IReadOnlyList<Hold> holds, CancellationToken cancellationToken)
    {
        var open = await ledger.Resolver.ResolveAsync(
            shard, holds, h => time.GetElapsedTime(_watched[h.Position].Since) > options.HoldTimeout, cancellationToken);
        foreach (var hold in open.Reserved)
        {
            _watched[hold.Position].WaitLonger();
        }

        foreach (var hold in holds.Where(hold => open.Refused.ContainsKey(hold.Position)))
        {
            _watched[hold.Position].WaitLonger();
            _watched[hold.Position].Trouble = $"{shard.Key} refuses its leg of '{hold.Id}', which shard {hold.Home} has posted. "
                + $"{open.Refused[hold.Position].Detail} See docs/operate/repair.md, \"A store from an inconsistent copy\".";
        }
    }

    /// <seealso href="docs/operate/runbooks.md#an-unexpected-error-is-logged"/>
    [LoggerMessage(
        EventId = 2218, Level = LogLevel.Critical,
        Message = "{Shard} could not check its prepared cross-shard legs, and will retry.")]
    private static partial void LogCheckFailed(ILogger log, Exception cause, ShardKey shard);

    private sealed class Watch(long since)
    {
        private int _wait = 1;
        private int _left = 2;

        public long Since => since;

        /// <summary>
        /// A health warning if the shard has refused to commit this leg (its part of a cross-shard transaction); otherwise null.
        /// </summary>
        public string? Trouble { get; set; }

        /// <summary>Counts down one round, and returns true if the leg's coordinator shard should be asked in this round.</summary>
        public bool IsDue() => --_left <= 0;

        public void WaitLonger()
        {
            _wait = Math.Min(2 * _wait, MaxRoundsBetweenChecks);
            _left = _wait;
        }
    }
}
