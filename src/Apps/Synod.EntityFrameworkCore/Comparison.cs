namespace Synod.EntityFrameworkCore;

/// <summary>Compares the table with one ledger, in both directions.</summary>
internal sealed class Comparison(PaymentRuntime runtime, PaymentSession session, LedgerName ledger, CancellationToken stop)
{
    // So many ids fit into the URL of one request, even if all their characters are escaped.
    private const int IdsPerRequest = 20;

    private readonly List<PaymentDifference> _differences = [];

    // The reservation and the entry of each capture that was read. A capture is newer than its reservation, so it is read first.
    private readonly HashSet<(TransactionId? Reservation, ulong Index)> _captures = [];

    public async Task<List<PaymentDifference>> ListAsync(DateTimeOffset since)
    {
        var refused = await session.Table.ListRefusedAsync();
        _differences.AddRange(refused.Where(row => row.LedgerName == ledger).Select(row => row.ToDifference()));

        // A restore may have lost the whole ledger.
        var exists = await session.Client.FindLedgerAsync(ledger, stop) is not null;
        await foreach (var rows in session.Table.ReadDone(ledger).Chunk(IdsPerRequest).WithCancellation(stop))
        {
            await AddMissingInLedgerAsync(rows, exists);
        }

        if (exists)
        {
            await AddMissingInDatabaseAsync(Timestamp.From(since));
        }

        return [.. _differences.OrderBy(difference => difference.At)];
    }

    private async Task AddMissingInLedgerAsync(PaymentRow[] rows, bool ledgerExists)
    {
        var found = new List<TransactionDetails>();
        if (ledgerExists)
        {
            var query = new TransactionQuery { Ids = [.. rows.Select(row => row.Effect.Id).Distinct()] };
            found = await session.Client.ListTransactionsAsync(ledger, query, cancellationToken: stop).ToListAsync(stop);
        }

        foreach (var row in rows)
        {
            var effect = row.Effect;
            if (!effect.IsIn(found.Find(transaction => transaction.Id == effect.Id)))
            {
                _differences.Add(row.ToDifference());
            }
        }
    }

    // It reads beyond "since", because an older pending transaction may have been posted or voided later.
    private async Task AddMissingInDatabaseAsync(Timestamp since)
    {
        var retained = runtime.Ago(runtime.Options.Retention);
        var transactions = session.Client.ListTransactionsAsync(ledger, cancellationToken: stop)
            .TakeWhile(transaction => transaction.Timestamp.Microseconds >= retained);
        await foreach (var page in transactions.Chunk(PaymentTable.BatchSize).WithCancellation(stop))
        {
            _captures.UnionWith(page.Where(one => one.PartOf is not null && one.Timestamp >= since).Select(one => (one.PartOf, one.Index)));
            var changes = page.SelectMany(one => LedgerChange.AllOf(one, IsEndedByCapture(one))).Where(one => one.At >= since).ToList();
            var known = await FindKnownAsync(changes.ConvertAll(change => change.Effect));
            _differences.AddRange(changes.Where(change => !known.Contains(change.Effect))
                .DistinctBy(change => change.Effect.Id)
                .Select(change => change.ToDifference(ledger)));
            await AddOrphansAsync(page);
        }
    }

    // The sweeper releases only its own, and a database that is restored to another address has another mark.
    private async Task AddOrphansAsync(TransactionDetails[] page)
    {
        var before = runtime.Ago(Timing.Grace);
        foreach (var attempt in page.Where(one => one.Status == TransactionStatus.Pending && PaymentIds.IsAttempt(one.Id.Value)))
        {
            if (attempt.Timestamp.Microseconds <= before && await session.Table.FindStateAsync(attempt.Id) is null)
            {
                _differences.Add(new LedgerChange(EffectKind.Created, attempt, attempt.Timestamp).ToDifference(ledger));
            }
        }
    }

    private async Task<HashSet<Effect>> FindKnownAsync(List<Effect> effects)
    {
        var created = effects.Where(effect => effect.Kind == EffectKind.Created).Select(effect => PaymentIds.OfRow(ledger, effect.Id));
        var ended = effects.Where(effect => effect.Kind != EffectKind.Created).Select(effect => effect.Id.Value);
        var rows = await session.Table.FindAsync(created);
        rows.AddRange(await session.Table.FindAboutAsync(ledger, ended));
        return [.. rows.Select(row => row.Effect)];
    }

    private bool IsEndedByCapture(TransactionDetails transaction) =>
        transaction.Resolution is { } end && _captures.Contains((transaction.Id, end.Index));
}
