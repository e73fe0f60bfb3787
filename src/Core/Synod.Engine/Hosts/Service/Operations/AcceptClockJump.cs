using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>
/// Advances the ledger time of every shard to its host's clock, however far ahead that clock is. The result is the largest advance.
/// </summary>
public sealed record AcceptClockJump() : Operation<TimeSpan>("accept-clock")
{
    /// <inheritdoc/>
    public override bool IsRefusedByReplica => true;

    internal override async ValueTask<TimeSpan> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        // Measure how far every shard's time is behind the clock, before any shard accepts the clock's jump. Once one shard has accepted
        // it, all shards of that process trust the clock, and the size of the jump could no longer be measured.
        var ledgers = await service.ListAwakeAsync(cancellationToken);
        var read = await Task.WhenAll(ledgers.Where(one => !one.IsDeleted).Select(ReadClocksAsync)).WaitAsync(cancellationToken);
        var clocks = read.SelectMany(shards => shards).Prepend(await ReadClockAsync(service.LedgerList)).ToArray();
        var steps = await Task.WhenAll(clocks.Select(clock => clock.Shard.RunAsync(AcceptClock.Instance, cancellationToken).AsTask()));
        return clocks.Select(clock => clock.Behind).Where(behind => behind > ShardClock.Tolerance).Concat(steps).Max();

        async Task<(IShard Shard, TimeSpan Behind)[]> ReadClocksAsync(LedgerInfo ledger)
        {
            try
            {
                // OpenAsync waits if the ledger is still being created. Otherwise its shards would refuse, and fail the request for all
                // ledgers.
                return await Task.WhenAll((await service.OpenAsync(ledger)).Shards.Select(ReadClockAsync));
            }
            catch (UnavailableException e) when (e.Reason == UnavailableReason.Stopped)
            {
                // A ledger that needs an operator must not hold up the others.
                return [];
            }
        }

        async Task<(IShard Shard, TimeSpan Behind)> ReadClockAsync(IShard shard) =>
            (shard, -(await shard.RunAsync(ReadHead.Instance, cancellationToken)).AheadOfClock);
    }
}
