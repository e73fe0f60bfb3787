using System.Collections.Concurrent;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Votes;

/// <summary>
/// Destroys the blocks of a deleted ledger, by overwriting each vote on each acceptor with a stub: a fixed value that rejects every
/// proposal (<see cref="SlotStub"/>; docs/internals/deletion.md, "Stubs"). Simply removing the votes would let a stale leader commit new
/// blocks in the emptied slots. Calls on one instance must not overlap.
/// </summary>
/// <remarks>
/// Several processes may purge at once. The progress is in memory only, so after a restart the overwritten slots are read again.
/// </remarks>
/// <param name="deletion">The ledger's deletion. Its tombstone, the entry that makes the deletion final, must already be committed.</param>
/// <param name="store">The store's acceptors.</param>
/// <param name="timeout">How long one acceptor may take for one request.</param>
/// <param name="time">The clock for the time-out.</param>
internal sealed class LedgerPurge(LedgerDeletion deletion, IStoreAcceptors store, TimeSpan timeout, TimeProvider time) : IMovingChain
{
    // Both are keyed by acceptor number. Numbers are never reused, so the entries stay valid when the acceptors change.
    private readonly ConcurrentDictionary<int, StubWriter> _writers = new();
    private readonly ConcurrentDictionary<int, bool> _confirmed = new();

    public ShardKey Key => new(deletion.Name, 0);

    /// <summary>
    /// Destroys the deleted ledger's blocks on all acceptors. That includes new acceptors that are being added, and retired ones that were
    /// removed from the store.
    /// </summary>
    /// <exception cref="StoreException">Some acceptors have not confirmed the purge. The others are purged.</exception>
    /// <exception cref="NoQuorumException">The store's list of acceptors cannot be read.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        AcceptorPlan plan;
        do
        {
            plan = store.Plan;
            var failures = await TryEachAsync(plan.All.Concat(plan.Retired), place => PurgeAsync(place, cancellationToken));
            if (failures.Count > 0)
            {
                throw new StoreException(string.Join(' ', failures.Values));
            }

            // Repeat if the acceptors have changed meanwhile, since the change may have copied blocks to a new acceptor. A change that
            // begins later sees that the ledger is deleted, and copies no blocks.
            await store.RefreshAsync(cancellationToken);
        }
        while (store.Plan.Revision != plan.Revision);
    }

    /// <summary>
    /// Handles the deleted ledger when the store's acceptors change: writes the stubs, which replace the ledger's votes, to the next set of
    /// acceptors. Returns slot 0, since there are no blocks to copy.
    /// </summary>
    public async ValueTask<(ulong Slot, Hash256? Hash)> MoveAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        // Write the stubs that replace the votes to the acceptors that stay as well as to the new ones. In a restored store, even the
        // acceptors that stay have no stubs.
        var failures = await TryEachAsync(plan.Next, place => WriterOf(place).WriteAsync(shard => Open(place, shard), cancellationToken));

        // As when blocks are copied, a majority of the next set of acceptors must succeed. Until the chains begin to switch to that set
        // (the binding stage), every new acceptor must succeed too.
        var lacksMajority = plan.Next.Count - failures.Count < Quorum.Majority(plan.Next.Count);
        if (lacksMajority || (plan.Stage != ChangeStage.Binding && plan.Incoming.Any(place => failures.ContainsKey(place.Number))))
        {
            throw new StoreException($"The deleted ledger '{deletion.Name}' lacks stubs. {string.Join(' ', failures.Values)}");
        }

        return default;
    }

    /// <summary>
    /// Returns the numbers of the acceptors in use that may not be purged yet: in the deleted ledger's last slot, they do not show the stub
    /// that replaces the vote. It writes nothing.
    /// </summary>
    public async Task<int[]> FindMissingAsync(CancellationToken cancellationToken)
    {
        var last = deletion.Ends[^1].Header;
        var places = store.Plan.All;
        var lacksStub = await Task.WhenAll(places.Select(async place =>
        {
            var one = new AcceptorSet([store.Open(place.Number, last.Shard)], timeout, time) { Numbers = [place.Number] };
            return await one.FindVotesAsync(new Slot(last.Height), 1, (vote, _) => vote.Ballot == SlotStub.Ballot) is [];
        })).WaitAsync(cancellationToken);
        return [.. places.Where((_, i) => lacksStub[i]).Select(place => place.Number)];
    }

    /// <returns>An error message for each acceptor on which the work failed, by acceptor number.</returns>
    private static async Task<Dictionary<int, string>> TryEachAsync(IEnumerable<AcceptorPlace> places, Func<AcceptorPlace, Task> work)
    {
        var results = await Task.WhenAll(places.Select(async place =>
        {
            try
            {
                await work(place);
                return (place.Number, Failure: default(string));
            }
            catch (StoreException e)
            {
                return (place.Number, Failure: $"Acceptor {place.Number}: {e.Message}");
            }
        }));
        return results.Where(one => one.Failure is not null).ToDictionary(one => one.Number, one => one.Failure!);
    }

    private async Task PurgeAsync(AcceptorPlace place, CancellationToken cancellationToken)
    {
        if (_confirmed.ContainsKey(place.Number))
        {
            return;
        }

        if (store.Plan.Find(place.Number) is not null || store is not StoreAcceptors changeable)
        {
            await DestroyAsync(shard => Open(place, shard));
        }
        else
        {
            var (_, failure) = await changeable.TryReachAsync(place, votes => DestroyAsync(StoredAcceptor.Over(votes)!), cancellationToken);
            if (failure is not null)
            {
                throw new StoreException($"It is retired. {failure} {changeable.AdviceOn(place)}");
            }
        }

        _confirmed[place.Number] = true;

        async Task DestroyAsync(Func<ShardKey, IAcceptor> open)
        {
            await WriterOf(place).WriteAsync(open, cancellationToken);
            await open(Key).DestroyReplacedAsync(cancellationToken);
        }
    }

    private StubWriter WriterOf(AcceptorPlace place) => _writers.GetOrAdd(place.Number, _ => new StubWriter(deletion, timeout, time));

    private IAcceptor Open(AcceptorPlace place, ShardKey shard) =>
        store.Open(place.Number, shard) ?? throw new StoreException("It is lost. Replace it with 'synod acceptors replace'.");
}
