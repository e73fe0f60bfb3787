using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// Overwrites every slot of a deleted ledger on one acceptor, whatever the slot holds, with a stub: a fixed value that rejects every
/// proposal (<see cref="SlotStub"/>). After a failure, the next call resumes where the last one stopped.
/// </summary>
/// <param name="deletion">The ledger's deletion. Its tombstone, the entry that makes the deletion final, must already be committed.</param>
/// <param name="timeout">How long the acceptor may take for one batch of slots.</param>
/// <param name="time">The clock for the time-out.</param>
internal sealed class StubWriter(LedgerDeletion deletion, TimeSpan timeout, TimeProvider time)
{
    // Slots are written in batches so that they share one disk flush. The batch is limited because all its old blocks are in memory at
    // once.
    private const int MaxSlotsAtOnce = 64;

    private readonly ulong[] _written = new ulong[deletion.Ends.Count];

    /// <summary>
    /// Writes the stubs, which replace a deleted ledger's votes, that are still missing, in the order of shards and slots. The first stub
    /// is durable before any other.
    /// </summary>
    /// <param name="open">
    /// Creates a new <see cref="IAcceptor"/> instance. Each slot gets its own, because one instance would write the slots one at a time.
    /// </param>
    /// <param name="cancellationToken">Stops at any point.</param>
    /// <exception cref="StoreException">The acceptor fails, or does not answer.</exception>
    public async Task WriteAsync(Func<ShardKey, IAcceptor> open, CancellationToken cancellationToken)
    {
        // Batches start small and double, so that a store that would time out on the largest batch still makes progress.
        var stepSize = 1;
        foreach (var (shard, height) in deletion.Ends.Select(end => (end.Header.Shard, end.Header.Height)))
        {
            while (_written[shard.Number] < height)
            {
                var done = _written[shard.Number];
                var count = (int)Math.Min(height - done, (ulong)stepSize);
                await WriteSomeAsync(() => open(shard), new Slot(done + 1), count, cancellationToken);
                _written[shard.Number] += (ulong)count;
                stepSize = Math.Min(2 * stepSize, MaxSlotsAtOnce);
            }
        }
    }

    private async Task WriteSomeAsync(Func<IAcceptor> open, Slot first, int count, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(timeout, time);
        using var caller = cancellationToken.Register(limit.Cancel);
        var token = limit.Token;
        try
        {
            var writes = Enumerable.Range(0, count)
                .Select(async i => await open().HandleAsync(SlotStub.For(new Slot(first.Number + (ulong)i)), token));
            await Task.WhenAll(writes).WaitAsync(token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw NoAnswer.From("It", timeout, e);
        }
    }
}
