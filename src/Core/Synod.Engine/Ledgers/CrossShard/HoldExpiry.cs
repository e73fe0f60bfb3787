using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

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
    // The longest interval, in rounds, between two checks of a coordinator shard's changes, or of a refused leg. Pending
    // transactions may last for years, so the interval doubles after each check that finds no change, up to this limit.
    private const int MaxRoundsBetweenChecks = 16;

    // The shard's unmarked legs (its parts of cross-shard transactions), keyed by their entries' positions. A leg's age is measured with
    // the local clock, since its block's time may come from another clock that is ahead.
    private Dictionary<ulong, Watch> _watched = [];

    // The coordinator shards of the marked legs, by their numbers.
    private Dictionary<int, Watch> _homes = [];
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
            _failure ??= _watched.Values.Select(watch => watch.Warning).FirstOrDefault(trouble => trouble is not null);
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
        var (holds, cursors, _, _) = await shard.RunAsync(new ListLegs(null, ulong.MaxValue, int.MaxValue), cancellationToken);
        _homes = cursors.ToDictionary(cursor => cursor.Home, cursor => _homes.GetValueOrDefault(cursor.Home) ?? NewWatch());
        _watched = holds.ToDictionary(h => h.Position, h => _watched.GetValueOrDefault(h.Position) ?? NewWatch());

        // Legs (parts of cross-shard transactions) that are new since the last round are not checked yet, since they are probably still
        // being decided.
        var due = holds.Where(h => _watched[h.Position].IsDue()).ToArray();

        // Each coordinator shard is asked separately, so that the failure of one does not keep the others from being asked.
        foreach (var home in due.GroupBy(h => h.Home))
        {
            await TryAsync(() => ResolveAsync([.. home], cancellationToken), cancellationToken);
        }

        foreach (var cursor in cursors.Where(cursor => _homes[cursor.Home].IsDue()))
        {
            await TryAsync(() => AdvanceAsync(cursor, cancellationToken), cancellationToken);
        }
    }

    private Watch NewWatch() => new(time.GetTimestamp());

    // The legs that this unmarks are resolved in a later round.
    private async Task AdvanceAsync(HomeCursor cursor, CancellationToken cancellationToken)
    {
        if ((await ledger.Reconciler.AdvanceAsync(shard, cursor, accounts: null, cancellationToken)).AffectsRead)
        {
            _homes[cursor.Home].Hurry();
        }
        else
        {
            _homes[cursor.Home].WaitLonger();
        }
    }

    private async Task ResolveAsync(IReadOnlyList<Hold> holds, CancellationToken cancellationToken)
    {
        var open = await ledger.Resolver.ResolveAsync(
            shard, holds, h => time.GetElapsedTime(_watched[h.Position].Since) > options.HoldTimeout, cancellationToken);
        if (open.Reserved is [var reserved, ..])
        {
            // A new pending transaction may expire soon.
            _homes.GetValueOrDefault(reserved.Home)?.Hurry();
        }

        foreach (var hold in holds.Where(hold => open.Refused.ContainsKey(hold.Position)))
        {
            _watched[hold.Position].WaitLonger();
            _watched[hold.Position].Warning = $"{shard.Key} refuses its leg of '{hold.Id}', which shard {hold.Home} has posted. "
                + $"{open.Refused[hold.Position].Detail} See docs/reference/compatibility.md, \"A store from an inconsistent copy\".";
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
        public string? Warning { get; set; }

        /// <summary>Counts down one round, and returns true if the coordinator shard should be asked in this round.</summary>
        public bool IsDue() => --_left <= 0;

        public void Hurry()
        {
            _wait = 1;
            _left = 1;
        }

        public void WaitLonger()
        {
            _wait = Math.Min(2 * _wait, MaxRoundsBetweenChecks);
            _left = _wait;
        }
    }
}
