using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <content>Reading the acceptors' votes, and carrying out a change of the set of acceptors (docs/internals/acceptors.md).</content>
public abstract partial class LedgerService
{
    internal VoteInspector Inspector => field ??= DeletionPorts is { } ports
        ? new VoteInspector(ports.Acceptors, ports.Time)
        : throw new UnavailableException(
            UnavailableReason.Follower, "A read replica copies blocks without their votes. Ask the service that it follows.");

    /// <summary>
    /// Runs the loop that keeps this process's view of the store's <see cref="AcceptorPlan"/> (the record of which acceptors it has) up to
    /// date. While this process leads the ledger list, the loop also carries out any change of the acceptors.
    /// </summary>
    /// <param name="store">The acceptors. If the store does not support changing them, the loop does not run.</param>
    /// <param name="notes">Saves the progress of a change across restarts; null if progress is not saved.</param>
    /// <param name="copiesKeyLog">True if the store can have a key log, as each store with a format can.</param>
    /// <param name="options">Provides the timeout for a request to one acceptor.</param>
    /// <param name="entropy">Randomness.</param>
    /// <param name="time">The clock for timeouts and pauses.</param>
    /// <param name="log">Gets a warning when a change of the acceptors stalls, and when an acceptor becomes unreachable or returns.</param>
    /// <param name="stop">Ends it, without an exception.</param>
    public Task KeepAcceptorsAsync(
        IStoreAcceptors store, ICopyNotes? notes, bool copiesKeyLog, ShardOptions options, IEntropy entropy, TimeProvider time,
        ILogger log, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(options);
        store.Presence?.LogTo(log, time);
        if (store is not StoreAcceptors { CommandArguments: not null } changeable)
        {
            return Task.CompletedTask;
        }

        var purges = new Dictionary<LedgerName, LedgerPurge>();
        var change = new AcceptorChange(changeable, List, options.AcceptorTimeout, entropy, time)
        {
            Notes = notes,
            CopiesKeyLog = copiesKeyLog,
            KeptNotes = [SweepNote.Name, Fencing.SettingName],
        };
        return change.RunAsync(IsInCharge, log, stop);

        IAsyncEnumerable<IMovingChain> List(CancellationToken token) => ListShardsAsync(
            store.Plan, one => purges.GetValueOrDefault(one.Name) ?? (purges[one.Name] = new(one, store, options.AcceptorTimeout, time)),
            token);

        bool IsInCharge() =>
            Unavailable?.Reason is not (UnavailableReason.Starting or UnavailableReason.Draining) && Leads(ShardKey.Directory);
    }

    // Lists every chain that a change of the acceptors must move, without waking any ledger. The ledgers are paged in name order, so every
    // ledger that existed before the first page was read is included.
    private async IAsyncEnumerable<IMovingChain> ListShardsAsync(
        AcceptorPlan plan, Func<LedgerDeletion, LedgerPurge> purgeOf, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        yield return new MovingShard(ShardKey.Directory, FindAsync);
        var rows = plan.Stage == ChangeStage.Copying ? Alarms?.Rows : null;
        var awake = rows is null ? [] : (await ListAwakeAsync(cancellationToken)).Select(ledger => ledger.Name).ToHashSet();
        var query = new ListLedgers(StoreAlarms.HeadsPerPage, States: ListLedgers.AllStates);
        while (await RunAsync(new SearchLedgers(query), cancellationToken) is [.., var last] page)
        {
            var heads = rows is null ? [] : await rows.ReadHeadsAsync(query.After, cancellationToken);
            var asleep = heads.Where(head => !awake.Contains(head.Ledger)).ToDictionary(head => head.Ledger);
            foreach (var ledger in page)
            {
                if (ledger.IsDeleted)
                {
                    yield return purgeOf(ledger.Deletion!);
                    continue;
                }

                for (var number = 0; number < ledger.Shards; number++)
                {
                    yield return new MovingShard(new ShardKey(ledger.Name, number), FindAsync)
                    {
                        StoredHeight = asleep.GetValueOrDefault(ledger.Name)?.Height,
                    };
                }
            }

            if (page.Count < query.Limit)
            {
                yield break;
            }

            query = query with { After = last.Name };
        }
    }
}
