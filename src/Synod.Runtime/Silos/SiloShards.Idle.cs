namespace Synod.Runtime;

/// <content>Two faults that shards do not notice while they are idle or asleep: a lost majority, and another leader.</content>
internal sealed partial class SiloShards
{
    private const int ConfirmationsAtOnce = 16;

    private static readonly TimeSpan MajorityPeriod = TimeSpan.FromSeconds(5);

    // A silo that has missed a change of the membership list reads it within a minute.
    private static readonly TimeSpan TimeToAgree = TimeSpan.FromSeconds(70);

    private readonly AcceptorCheck _majority;
    private volatile bool _lacksMajority;
    private volatile bool _hasHeardOthers;

    // All used only by the periodic check. The time of the layout's last change is null once the leaders were confirmed after it.
    private (Task Done, long At)? _majorityRead;
    private object? _layout;
    private long? _movedAt;
    private Task _confirming = Task.CompletedTask;

    /// <summary>Notes a heartbeat. A silo that cannot read the membership table has no other sign of a silo that has joined.</summary>
    public void NoteHeartbeat() => _hasHeardOthers = true;

    private static async Task<bool> TryConfirmAsync(Shard shard)
    {
        try
        {
            await shard.ConfirmAsync(CancellationToken.None);
            return true;
        }
        catch (Exception e) when (RoundFailures.IsOutage(e))
        {
            // The shard has ended, or its loop retries until it has recovered.
            return false;
        }
    }

    private void NoteMoves()
    {
        var layout = _cluster.Layout;
        if (layout != _layout)
        {
            (_layout, _movedAt) = (layout, _ports.SiloTime.GetTimestamp());
            Alarms?.NoteMove();
            _rivals.NoteMove();
        }
    }

    // While the silos disagreed, another one may have led a shard. Its blocks, and their timed work, would wait for the next call.
    private void ConfirmAfterMove()
    {
        if (_movedAt is not { } at || _ports.SiloTime.GetElapsedTime(at) < TimeToAgree || !_confirming.IsCompleted)
        {
            return;
        }

        _movedAt = null;
        _confirming = _background.TryRoundAsync(
            BackgroundWork.Cluster, "The silo could not confirm that it leads its shards.",
            () => Workers.RunAsync(LedHere, ConfirmationsAtOnce, TryConfirmAsync, CancellationToken.None));
    }

    private void LookForRivals()
    {
        var led = LedHere;

        // A leader without a majority may have failed its confirmation.
        var isCurrent = _movedAt is null && _confirming.IsCompleted
            && !led.Any(shard => shard.Unavailable is { Reason: UnavailableReason.NoQuorum });
        _rivals.Check(isCurrent, [.. led.Where(shard => shard.Role.TakeSignOfRival()).Select(shard => shard.Key)]);
    }

    private void LookAtMajority()
    {
        if (_majorityRead is var (done, at) && (!done.IsCompleted || _ports.SiloTime.GetElapsedTime(at) < MajorityPeriod))
        {
            return;
        }

        _majorityRead = (
            _background.TryRoundAsync(BackgroundWork.Cluster, "The silo could not check its acceptors.", ReadMajorityAsync),
            _ports.SiloTime.GetTimestamp());
    }

    private async Task ReadMajorityAsync()
    {
        var hasOthers = _hasHeardOthers || _cluster.HasOthers;
        _hasHeardOthers = false;

        // The directory's standby polls the acceptors anyway, so in a sound cluster only the directory's leader asks.
        var mustAsk = (hasOthers || _lacksMajority) && FindFollowed(ShardKey.Directory)?.Standby.HasJustCaughtUp != true;
        _lacksMajority = mustAsk && await _majority.FindProblemAsync(CancellationToken.None) is not null;
    }
}
