using System.Collections.Concurrent;
using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <content>The service's part in the deletion of ledgers (docs/internals/deletion.md).</content>
public abstract partial class LedgerService
{
    // The ledgers that this process knows to be deleted. Their shards may still be open here for a moment.
    private readonly ConcurrentDictionary<LedgerName, bool> _deleted = new();
    private volatile DeletionLoop? _keeper;

    /// <summary>The steps of deleting a ledger.</summary>
    public LedgerDeletions Deletions => field ??= new LedgerDeletions(this, LedgerList, DeletionPorts);

    /// <summary>The health warnings about deletions that this process is failing to complete.</summary>
    public IReadOnlyList<Trouble> DeletionTroubles => ProcessTroubles.Of(null, null, _keeper?.Troubles ?? []);

    /// <summary>The dependencies that deleting a ledger needs; null for a read replica.</summary>
    protected virtual DeletionPorts? DeletionPorts => null;

    /// <summary>The deleted ledgers that this process still serves reads for, as a read replica can be told to do.</summary>
    internal virtual IReadOnlyList<LedgerName> Kept => [];

    /// <summary>
    /// Runs the <see cref="DeletionLoop"/>, which drops this process's data of deleted ledgers. While this process leads the ledger list,
    /// the keeper also completes interrupted deletions.
    /// </summary>
    /// <param name="read">
    /// Returns the deletion steps after a position in the ledger list's log; null while this process has not loaded the ledger list.
    /// </param>
    /// <param name="stop">Ends it, without an exception.</param>
    public Task KeepDeletionsAsync(Func<ulong, DeletionSteps?> read, CancellationToken stop)
    {
        var ports = DeletionPorts ?? throw new InvalidOperationException("This service does not support deleting ledgers.");
        _keeper = new DeletionLoop(Deletions, ports, read, () => Leads(ShardKey.Directory), ForgetAsync);
        return _keeper.RunAsync(stop);

        Task ForgetAsync(LedgerName ledger)
        {
            NoteTombstone(ledger);
            return CloseAsync(ledger);
        }
    }

    /// <summary>Remembers that a ledger is deleted, so that this process refuses further requests for it.</summary>
    internal void NoteTombstone(LedgerName ledger) => _deleted[ledger] = true;

    /// <summary>
    /// Makes the <see cref="DeletionLoop"/> run a round now. It is called after a request that may have left a deletion unfinished.
    /// </summary>
    internal virtual void WakeDeletions() => _keeper?.Wake();

    /// <summary>Ends this process's shards of a deleted ledger permanently, and waits until they stop writing. Idempotent.</summary>
    protected virtual Task CloseAsync(LedgerName ledger) => Task.CompletedTask;

    internal void ThrowIfDeleted(LedgerName ledger)
    {
        if (_deleted.ContainsKey(ledger))
        {
            throw new LedgerNotFoundException(ledger.Value, isDeleted: true);
        }
    }
}
