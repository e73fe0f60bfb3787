using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

// Every test's namespace is inside this one, so no test needs an import.
namespace Synod;

/// <summary>The calls of a ledger service that many tests make. They go straight to the service, and not through the runner.</summary>
public static class ServiceShortcuts
{
    public static ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        this ILedgerService service, LedgerName ledger, IReadOnlyList<Command> commands, CancellationToken token) =>
        service.SubmitAsync(ledger, commands, batch: null, token);

    public static ValueTask<IReadOnlyList<CommandResult>> SubmitBatchAsync(
        this ILedgerService service, LedgerName ledger, IReadOnlyList<Command> commands, bool atomic, bool preview,
        CancellationToken token) => service.SubmitAsync(ledger, commands, new BatchOptions(atomic, preview), token);

    public static ValueTask<LedgerCreation> CreateLedgerAsync(this ILedgerService service, CreateLedger ledger, CancellationToken token) =>
        service.RunAsync(new CreateAndOpenLedger(ledger), token);

    public static ValueTask<LedgerCreation> CreateLedgerAsync(
        this ILedgerService service, LedgerName name, int shards, CancellationToken token) =>
        service.CreateLedgerAsync(new CreateLedger(name, shards), token);

    // The service takes the ledger's name from the member list, which may be malformed here.
    public static ValueTask<LedgerCreation> JoinAsync(this ILedgerService service, Membership membership, CancellationToken token) =>
        service.RunAsync(new JoinConsortium(default, membership), token);

    public static ValueTask<LedgerView?> FindLedgerAsync(this ILedgerService service, LedgerName name, CancellationToken token) =>
        service.RunAsync(new DescribeLedger(name), token);

    public static ValueTask<IReadOnlyList<LedgerInfo>> ListLedgersAsync(this ILedgerService service, CancellationToken token) =>
        service.RunAsync(new SearchLedgers(new ListLedgers(int.MaxValue)), token);

    public static ValueTask<ShardHeads> ReadHeadsAsync(this ILedgerService service, CancellationToken token) =>
        service.RunAsync(new ReadAllHeads(), token);

    public static ValueTask<TimeSpan> AcceptClockAsync(this ILedgerService service, CancellationToken token) =>
        service.RunAsync(new AcceptClockJump(), token);

    public static ValueTask<CommandResult> CloseBooksAsync(
        this ILedgerService service, LedgerName ledger, Timestamp before, CancellationToken token) =>
        service.RunAsync(new CloseLedgerBooks(ledger, before), token);

    public static ValueTask<MetadataErasure?> EraseMetadataAsync(
        this ILedgerService service, LedgerName ledger, MetadataOwner owner, CancellationToken token) =>
        service.RunAsync(new EraseLedgerMetadata(ledger, owner), token);

    public static ValueTask<int> RequireFormatAsync(this ILedgerService service, int format, string cause, CancellationToken token) =>
        service.RunAsync(new RaiseFormat(new StoreFeature(format, cause)), token);
}
