using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Scenarios;

/// <summary>Passes all calls on to another service.</summary>
internal class ForwardedLedgers(ILedgerService next) : ILedgerService
{
    public UnavailableException? Unavailable => next.Unavailable;

    public virtual Webhooks? Webhooks => next.Webhooks;

    public LedgerDeletions Deletions => next.Deletions;

    public ValueTask<ServiceStatus> StatusAsync(CancellationToken cancellationToken) => next.StatusAsync(cancellationToken);

    public ValueTask<BlockVotes?> ReadVotesAsync(ShardKey shard, ulong height, CancellationToken cancellationToken) =>
        next.ReadVotesAsync(shard, height, cancellationToken);

    public virtual ValueTask<LedgerCreation> CreateLedgerAsync(CreateLedger ledger, CancellationToken cancellationToken) =>
        next.CreateLedgerAsync(ledger, cancellationToken);

    public ValueTask<IReadOnlyList<LedgerInfo>> ListLedgersAsync(CancellationToken cancellationToken) =>
        next.ListLedgersAsync(cancellationToken);

    public ValueTask<IReadOnlyList<LedgerInfo>> FindLedgersAsync(ListLedgers query, CancellationToken cancellationToken) =>
        next.FindLedgersAsync(query, cancellationToken);

    public virtual ValueTask<LedgerView?> FindLedgerAsync(LedgerName name, CancellationToken cancellationToken) =>
        next.FindLedgerAsync(name, cancellationToken);

    public ValueTask<ShardHeads> ReadHeadsAsync(CancellationToken cancellationToken) => next.ReadHeadsAsync(cancellationToken);

    public ValueTask<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken) => next.AcceptClockAsync(cancellationToken);

    public virtual ValueTask<CommandResult> CloseBooksAsync(LedgerName ledger, Timestamp before, CancellationToken cancellationToken) =>
        next.CloseBooksAsync(ledger, before, cancellationToken);

    public virtual ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, CancellationToken cancellationToken) =>
        next.SubmitAsync(ledger, commands, cancellationToken);

    public virtual ValueTask<IReadOnlyList<CommandResult>> SubmitBatchAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken) =>
        next.SubmitBatchAsync(ledger, commands, atomic, preview, cancellationToken);

    public ValueTask<MetadataErasure?> EraseMetadataAsync(LedgerName ledger, MetadataOwner owner, CancellationToken cancellationToken) =>
        next.EraseMetadataAsync(ledger, owner, cancellationToken);

    public virtual ValueTask<T> AskAsync<T>(LedgerName ledger, ILedgerQuestion<T> question, CancellationToken cancellationToken) =>
        next.AskAsync(ledger, question, cancellationToken);

    public ValueTask<LedgerStamp> ReadStampAsync(LedgerName name, CancellationToken cancellationToken) =>
        next.ReadStampAsync(name, cancellationToken);
}
