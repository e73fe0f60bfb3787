using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Tracks the retries of one command that a shard refused while an account had prepared legs (<see cref="Hold"/>s), which are amounts set
/// aside for cross-shard transactions. Those legs may yet free or bring the missing funds. So the refusal is final only once it is certain
/// that no prepared leg made a difference (docs/internals/cross-shard.md).
/// </summary>
/// <param name="reconciler">Asks the coordinator shards for the outcome of prepared legs.</param>
/// <param name="timeout">How long to try.</param>
internal sealed class Contention(LegReconciler reconciler, TimeSpan timeout, TimeProvider time)
{
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(80);
    private readonly long _start = time.GetTimestamp();
    private readonly Dictionary<AccountId, ulong> _checked = [];
    private TimeSpan _pause = TimeSpan.FromMilliseconds(5);

    /// <summary>
    /// The accounts whose prepared legs (parts of cross-shard transactions) were all found to belong to open pending transactions, each
    /// with its newest leg at that time. A command does not wait for those legs.
    /// </summary>
    public ValueList<NewestLeg> CheckedLegs => new([.. _checked.Select(one => new NewestLeg(one.Key, one.Value))]);

    /// <summary>True once there is no more time to try.</summary>
    public bool IsOver => time.GetElapsedTime(_start) > timeout;

    /// <summary>
    /// Returns the "overloaded" result for a command that unfinished cross-shard transactions have blocked until its timeout.
    /// </summary>
    public static CommandResult.Failed GivenUp(Refusal? why) => new(new UnavailableException(
        UnavailableReason.Overloaded, $"Cross-shard transactions in progress block this request. Try again. {why?.Detail}".TrimEnd()));

    /// <summary>
    /// Examines a refused account's prepared legs (amounts set aside for cross-shard transactions), and commits or releases those that are
    /// already decided.
    /// </summary>
    /// <returns>
    /// The undecided legs to wait for; an empty list if the command should be retried at once; null if the refusal is final.
    /// </returns>
    public async ValueTask<IReadOnlyList<Hold>?> FindBlockersAsync(IShard shard, Refusal why, CancellationToken cancellationToken)
    {
        if (why.Held is not { } account)
        {
            return null;
        }

        var (listed, open) = await reconciler.ReconcileAsync(shard, [account], cancellationToken);
        if (open.Settled > 0 || open.Undecided.Count > 0)
        {
            return open.Settled > 0 ? [] : open.Undecided;
        }

        if (listed.Newest is not { } newest)
        {
            return [];
        }

        // All amounts that are still set aside on the account (its legs) belong to pending cross-shard transactions. The refusal is final
        // only if every such leg was already seen at the previous try. A new leg may have been created after the refusal, and then does not
        // explain it.
        if (_checked.TryGetValue(account, out var known) && newest <= known)
        {
            return null;
        }

        _checked[account] = newest;
        return [];
    }

    /// <summary>Waits until the cross-shard transactions that may have caused a refusal are decided, or the timeout has passed.</summary>
    public async ValueTask WaitAsync(IShard shard, Refusal why, CancellationToken cancellationToken)
    {
        while (!IsOver && await FindBlockersAsync(shard, why, cancellationToken) is { Count: > 0 })
        {
            await PauseAsync(cancellationToken);
        }
    }

    /// <summary>Pauses with exponential backoff, so that other transactions can proceed.</summary>
    public async ValueTask PauseAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(_pause, time, cancellationToken);
        _pause = _pause * 2 < MaxPause ? _pause * 2 : MaxPause;
    }
}
