using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>A page of an account's statement, newest first by default; null if the account does not exist.</summary>
/// <param name="Id">The account.</param>
/// <param name="Place">The <see cref="StatementPage.Next"/> of the page before; null for the first page.</param>
/// <param name="Limit">At most this many lines, 1 to <see cref="MaxLimit"/>.</param>
/// <param name="IsOldestFirst">True to list the oldest entry first. It cannot be combined with <paramref name="Dates"/>.</param>
/// <param name="Dates">
/// Only postings effective in this range, the newest date first. A line's totals then include all postings with earlier dates, and
/// pending transactions have no line. Null for all entries, in the order of recording.
/// </param>
/// <param name="Consistency">How current the answer must be.</param>
/// <param name="Height">
/// The height of <see cref="StatementPage.Seen"/> on the page before, so that all pages are of one moment; null for now.
/// </param>
[WireName("read-statement")]
public sealed record ReadStatement(
    [Field(1)] AccountId Id, [Field(2)] ulong? Place, [Field(3)] int Limit, [Field(4)] bool IsOldestFirst = false,
    [Field(5)] DateRange? Dates = null, [Field(6)] ReadConsistency Consistency = ReadConsistency.Strong, [Field(7)] ulong? Height = null)
    : ShardOperation<StatementPage?>, ILedgerQuery<StatementPage?>
{
    /// <summary>The maximum number of lines in a page.</summary>
    public const int MaxLimit = 1_000;

    /// <inheritdoc/>
    public string Kind => Dates is null ? "read-statement" : "read-dated-statement";

    /// <inheritdoc/>
    public override bool ReadsHistory => true;

    async ValueTask<StatementPage?> ILedgerQuery<StatementPage?>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        var shard = ledger.ShardOf(Id);
        var page = Consistency == ReadConsistency.Local
            ? await shard.RunAsync(this, cancellationToken)
            : await ledger.Across.ReadAsync(
                () => shard.RunAsync(this, cancellationToken),
                page => page is null ? [] : [SeenLegs.Of(shard.Key.Number, page.Account, page.Holds, page.Legs)], cancellationToken);
        return page is null || page.Lines.All(line => line.Home is null)
            ? page
            : page with { Lines = await WithReferencesAsync(page.Lines, ledger, cancellationToken) };
    }

    internal override async ValueTask<StatementPage?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(Consistency, cancellationToken);
        return await shard.Reads.FindStatementAsync(Id, Height, cancellationToken) is not { } head ? null
            : Dates is { } dates ? await shard.Reads.ReadDatedStatementAsync(head, dates, Place, Limit, cancellationToken)
            : IsOldestFirst ? await shard.Reads.ReadStatementFromAsync(head, Place ?? 0, Limit, cancellationToken)
            : await shard.Reads.ReadStatementBeforeAsync(head, Place ?? head.Size, Limit, cancellationToken);
    }

    /// <summary>
    /// Fills in the client's reference on each statement line of a cross-shard transaction. The reference must be fetched, since only the
    /// shard that decided the transaction stores it.
    /// </summary>
    private static async ValueTask<IReadOnlyList<StatementEntry>> WithReferencesAsync(
        IReadOnlyList<StatementEntry> lines, LedgerShards ledger, CancellationToken cancellationToken)
    {
        var described = lines.ToArray();
        await Task.WhenAll(Enumerable.Range(0, lines.Count).Where(i => lines[i].Home is not null).GroupBy(i => lines[i].Home!.Value)
            .Select(async home =>
            {
                var ids = home.Select(i => ((HoldCommitted)lines[i].Entry).Id).ToArray();
                var references = await ledger.Shards[home.Key].RunAsync(new FindReferences(ids), cancellationToken);
                foreach (var (i, reference) in home.Zip(references))
                {
                    described[i] = lines[i] with { Reference = reference };
                }
            }));
        return described;
    }
}

/// <summary>
/// Reads the references of transactions that a shard has decided, from its local state. A transaction that the shard does not know gets an
/// empty reference.
/// </summary>
/// <param name="Ids">The transactions.</param>
[WireName("find-references")]
internal sealed record FindReferences([Field(1)] IReadOnlyList<TransactionId> Ids) : ShardOperation<IReadOnlyList<Reference>>
{
    public override bool ReadsHistory => true;

    internal override async ValueTask<IReadOnlyList<Reference>> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var references = new List<Reference>(Ids.Count);
        foreach (var some in Ids.Chunk(ChosenBlocks.ReadAhead))
        {
            var creations = await shard.Reads.CreationsOfAsync(some, cancellationToken);
            var found = await new OriginalReferences(shard.Reads).ForLinesAsync(creations.Values, cancellationToken);
            references.AddRange(some.Select(id => found.GetValueOrDefault(id)));
        }

        return references.ToArray();
    }
}
