using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>Lists the ledgers that match a query, sorted by name. It reads only the list of ledgers, and none of their shards.</summary>
public sealed record SearchLedgers(ListLedgers Query) : Operation<IReadOnlyList<LedgerInfo>>("list-ledgers")
{
    internal override async ValueTask<IReadOnlyList<LedgerInfo>> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        await service.LedgerList.RunAsync(ConfirmLeadership.Instance, cancellationToken);
        var found = await service.LedgerList.RunAsync(Query, cancellationToken);
        if (Query.States is not null || service.Kept is not { Count: > 0 } kept)
        {
            return found;
        }

        var ofKept = Query with { States = ListLedgers.AllStates, Among = [.. kept.Intersect(Query.Among ?? kept)] };
        return found.UnionBy(await service.LedgerList.RunAsync(ofKept, cancellationToken), one => one.Name)
            .OrderBy(one => one.Name.Value, StringComparer.Ordinal).Take(Query.Limit).ToArray();
    }
}

/// <summary>Lists all ledgers, including deleted ones, sorted by name.</summary>
internal sealed record ListEveryLedger() : Operation<IReadOnlyList<LedgerInfo>>("list-ledgers")
{
    internal override async ValueTask<IReadOnlyList<LedgerInfo>> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        await service.LedgerList.RunAsync(ConfirmLeadership.Instance, cancellationToken);
        return await service.LedgerList.RunAsync(ListAllLedgers.Instance, cancellationToken);
    }
}

/// <summary>Reads a ledger with the newest block of each of its shards; null if no ledger has that name.</summary>
public sealed record DescribeLedger(LedgerName Ledger) : LedgerOperation<LedgerView?>("find-ledger", Ledger)
{
    internal override async ValueTask<LedgerView?> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        if (await service.TryFindAsync(Ledger, cancellationToken) is not { } ledger)
        {
            return null;
        }

        await ledger.ConfirmAsync(cancellationToken);
        return await ledger.ViewAsync(cancellationToken);
    }
}

/// <summary>Reads a ledger's calendar (see <see cref="LedgerCalendars.Of"/>), without calling any of its shards.</summary>
public sealed record ReadCalendar(LedgerName Ledger) : LedgerOperation<LedgerCalendar>("read-calendar", Ledger)
{
    internal override async ValueTask<LedgerCalendar> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        LedgerCalendars.Of(Ledger, await service.ListNamedAsync(Ledger, cancellationToken));
}

/// <summary>Reads a ledger's stamp, without calling any of its shards; the default value if no ledger has that name.</summary>
public sealed record ReadStamp(LedgerName Ledger) : LedgerOperation<LedgerStamp>("read-stamp", Ledger)
{
    internal override async ValueTask<LedgerStamp> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        await service.ListNamedAsync(Ledger, cancellationToken) is [var ledger] ? LedgerStamp.Of(ledger) : default;
}
