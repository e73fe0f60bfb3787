namespace Synod.Runtime;

/// <summary>
/// Tracks the retries of one command that a shard refused while an account had prepared legs (<see cref="Hold"/>s), which are amounts set
/// aside for cross-shard transactions. Those legs may yet free or bring the missing funds. So the refusal is final only once it is certain
/// that no prepared leg made a difference (docs/internals/cross-shard.md).
/// </summary>
/// <param name="resolver">Asks the coordinator shards for the outcome of prepared legs.</param>
/// <param name="timeout">How long to try.</param>
internal sealed class Contention(HoldResolver resolver, TimeSpan timeout, TimeProvider time)
{
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(80);
    private readonly long _start = time.GetTimestamp();
    private readonly HashSet<(int Shard, ulong Position)> _reserved = [];
    private TimeSpan _pause = TimeSpan.FromMilliseconds(5);

    /// <summary>
    /// Returns the entry positions of the shard's prepared legs (its parts of cross-shard transactions) that are known to belong to open
    /// pending transactions. A command does not wait for those legs.
    /// </summary>
    public ValueList<ulong> ReservedOn(IShard shard) =>
        new([.. _reserved.Where(hold => hold.Shard == shard.Key.Number).Select(hold => hold.Position).Order()]);

    /// <summary>True once there is no more time to try.</summary>
    public bool IsOver => time.GetElapsedTime(_start) > timeout;

    /// <summary>
    /// Returns the "overloaded" result for a command that unfinished cross-shard transactions have blocked until its timeout.
    /// </summary>
    public static CommandResult.Failed GivenUp(Refusal why) => new(new UnavailableException(
        UnavailableReason.Overloaded, $"Cross-shard transactions in progress block this request. Try again. {why.Detail}"));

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

        var holds = await shard.HoldsOfAsync([account], cancellationToken);
        var open = await resolver.ResolveAsync(shard, holds, cancellationToken);
        if (open.Settled > 0 || open.Undecided.Count > 0)
        {
            return open.Settled > 0 ? [] : open.Undecided;
        }

        // All amounts that are still set aside on the account (its legs) belong to pending cross-shard transactions. The refusal is final
        // only if every such leg was already seen at the previous try. A new leg may have been created after the refusal, and then does not
        // explain it.
        var areNew = open.Reserved.Count(h => _reserved.Add((shard.Key.Number, h.Position)));
        return areNew > 0 || holds.Count == 0 ? [] : null;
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
