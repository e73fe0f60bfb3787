using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <content>
/// Detects two faults that an idle or sleeping shard would not notice: the loss of a majority of the acceptors, and another leader.
/// </content>
internal sealed partial class SiloShards
{
    private const int ConfirmationsAtOnce = 16;

    private static readonly TimeSpan MajorityPeriod = TimeSpan.FromSeconds(5);

    // After this long, all silos agree on the placement: a silo that has missed a change of the membership table reads it within a minute.
    private static readonly TimeSpan TimeToAgree = TimeSpan.FromSeconds(70);

    private readonly AcceptorCheck _majority;
    private volatile bool _lacksMajority;
    private volatile bool _hasHeardOthers;

    // All used only by the periodic check. _movedAt is when the placement last changed. It is reset to null when this silo's leaders are
    // told to confirm their leadership after that change.
    private (Task Done, long At)? _majorityRead;
    private object? _layout;
    private long? _movedAt;
    private Task _confirming = Task.CompletedTask;

    /// <summary>
    /// Records that another silo has sent a heartbeat, and so exists. A silo that cannot read the membership table has no other way to
    /// learn that a silo has joined.
    /// </summary>
    public void NoteHeartbeat() => _hasHeardOthers = true;

    private static async Task<bool> TryConfirmAsync(Shard shard)
    {
        try
        {
            await shard.RunAsync(ConfirmLeadership.Instance, CancellationToken.None);
            return true;
        }
        catch (Exception e) when (BackgroundFailures.IsOutage(e))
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
            _movedAt = Time.GetTimestamp();
            _layout = layout;
            Alarms?.NoteMove();
            _rivals.NoteMove();
        }
    }

    // Makes each leader here confirm its leadership once the placement has settled. While the silos disagreed, another silo may have added
    // blocks. An idle leader would not find those blocks, or the expiry times that they set, until its next call.
    private void ConfirmAfterMove()
    {
        if (_movedAt is not { } at || Time.GetElapsedTime(at) < TimeToAgree || !_confirming.IsCompleted)
        {
            return;
        }

        _movedAt = null;
        _confirming = _parts.Background.TryRoundAsync(
            BackgroundWork.Cluster, "The silo could not confirm that it leads its shards.",
            () => Workers.RunAsync(LedHere, ConfirmationsAtOnce, TryConfirmAsync, CancellationToken.None));
    }

    private void LookForRivals()
    {
        var led = LedHere;

        // A leader without a majority may have failed to confirm its leadership, and so may not have read all blocks that other silos made
        // while shards last moved.
        var isCurrent = _movedAt is null && _confirming.IsCompleted
            && !led.Any(shard => shard.Unavailable is { Reason: UnavailableReason.NoQuorum });
        _rivals.Check(isCurrent, [.. led.Where(shard => shard.Role.TakeSignOfRival()).Select(shard => shard.Key)]);
    }

    private void LookAtMajority()
    {
        if (_majorityRead is var (done, at) && (!done.IsCompleted || Time.GetElapsedTime(at) < MajorityPeriod))
        {
            return;
        }

        _majorityRead = (
            _parts.Background.TryRoundAsync(BackgroundWork.Cluster, "The silo could not check its acceptors.", ReadMajorityAsync),
            Time.GetTimestamp());
    }

    private async Task ReadMajorityAsync()
    {
        var hasOthers = _hasHeardOthers || _cluster.HasOthers;
        _hasHeardOthers = false;

        // Skip the read of the acceptors if this silo's standby of the ledger list is up to date, which shows that they respond. So in a
        // healthy cluster only the ledger list's leader, which has no such standby, makes this read.
        var mustAsk = (hasOthers || _lacksMajority) && FindFollowed(ShardKey.Directory)?.Standby.HasJustCaughtUp != true;
        _lacksMajority = mustAsk && await _majority.FindProblemAsync(CancellationToken.None) is not null;
    }
}
