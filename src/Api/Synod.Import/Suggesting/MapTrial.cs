using System.Numerics;
using System.Text.Json;

namespace Synod.Import;

/// <summary>Tries a mapping on the first rows of its table.</summary>
/// <param name="netChange">The sum of the lines in an asset, as a person gave it; null for none.</param>
internal sealed class MapTrial(StatementColumns columns, Func<Asset, BigInteger>? netChange, CancellationToken cancellationToken)
{
    /// <summary>The result of <see cref="EvidenceAsync"/> if most balances do not fit.</summary>
    public const int Refuted = -1;

    private const int Patience = 20;

    /// <summary>True if the file has balances that are known as such.</summary>
    public bool HasBalances => columns.Balance is not null || Table.HasSum;

    private StudiedTable Table => columns.Table;

    /// <summary>Maps the rows.</summary>
    public IAsyncEnumerable<MappedRow> ReadAsync(MapDocument2 document) => ReadAsync(document, Table.Sample);

    /// <summary>The doubts about lines that may state a balance. Lines of camt and MT940 never do.</summary>
    public async Task<IEnumerable<Doubt>> BalanceRowsAsync(MapDocument2 document)
    {
        if (document.File!.Format is "camt.053" or "mt940")
        {
            return [];
        }

        TableRow[] rows = [.. Table.Sample.Append(Table.Last).OfType<TableRow>().Distinct()];
        var summaries = BalanceRows.Among(
            await ReadAsync(document, rows).ToArrayAsync(cancellationToken),
            [.. Table.Columns.Where(column => document.Transaction.Texts!.Contains(column.Name))]);
        return document.Transaction.Balance is null ? summaries : summaries.Concat(await FirstRowsAsync(document, rows));
    }

    /// <summary>
    /// How well the file's balances and the net change bear out a mapping: 0 if there are none, or <see cref="Refuted"/>. A few gaps
    /// only lower it, since the file may lack lines.
    /// </summary>
    public async Task<int> EvidenceAsync(MapDocument2 document)
    {
        var (fits, misfits, _) = await CheckAsync(document, withTitles: Table.IsSampleAll);
        return misfits > fits ? Refuted : (int)((3 * fits) - (2 * misfits)) + (await FitsNetChangeAsync(document) ? 1 : 0);
    }

    /// <summary>The first places where a balance among the rows does not follow from the amounts.</summary>
    public async Task<string[]> GapsAsync(MapDocument2 document) => (await CheckAsync(document, withTitles: false)).Gaps;

    /// <summary>True if more rows bring money in than take it out.</summary>
    public async Task<bool> IsMostlyIncomingAsync(MapDocument2 document) =>
        await ReadAsync(document).Select(row => row.Change.Sign).SumAsync(cancellationToken) > 0;

    /// <summary>True if the mapping refuses more rows than it books.</summary>
    public async ValueTask<bool> IsMostlyRefusedAsync(MapDocument2 document) => await ReadAsync(document)
        .Where(row => !row.IsIgnored).Select(row => row.Transaction is null ? 1 : -1).SumAsync(cancellationToken) > 0;

    // The answer to this doubt also becomes a condition of 'ignore', which would hide the row. So the rows are read without conditions.
    private async Task<IEnumerable<Doubt>> FirstRowsAsync(MapDocument2 document, TableRow[] rows)
    {
        document = document with { Ignore = [.. document.Ignore!.Where(item => item.ValueKind == JsonValueKind.String)] };
        await using var file = Open(document, rows);
        var check = await file.CheckAsync(Table.Titles, Patience);
        return new CarriedBalance(columns, document, await ReadAsync(document, rows).ToArrayAsync(cancellationToken)).Find(check.Coverage);
    }

    // People give a card's debt with either sign, so the figure does not say what a positive amount means.
    private async Task<bool> FitsNetChangeAsync(MapDocument2 document)
    {
        if (netChange is null || !Table.IsSampleAll || document.Assets is not [not MapVersion2.Open and var asset])
        {
            return false;
        }

        var figure = netChange(Asset.Parse(asset));
        var sum = await ReadAsync(document).AggregateAsync(BigInteger.Zero, (total, row) => total + row.Change, cancellationToken);
        return !figure.IsZero && (sum == figure || (sum == -figure && document.Transaction.Amount is { Direction: null, In: null }));
    }

    private async Task<(long Fits, long Misfits, string[] Gaps)> CheckAsync(MapDocument2 document, bool withTitles)
    {
        if (document.Transaction.Balance is null && !Table.HasSum)
        {
            return (0, 0, []);
        }

        await using var file = Open(document, Table.Sample);
        var check = await file.CheckAsync(withTitles ? Table.Titles : [], Patience);
        return (check.Fits, check.Misfits, [.. check.Warnings]);
    }

    private async IAsyncEnumerable<MappedRow> ReadAsync(MapDocument2 document, IReadOnlyList<TableRow> rows)
    {
        await using var file = Open(document, rows);
        while (await file.ReadAsync() is { } row)
        {
            yield return row;
        }
    }

    // A currency or an order of dates that is still open is assumed.
    private MappedFile Open(MapDocument2 document, IReadOnlyList<TableRow> rows)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (document.Assets[0] == MapVersion2.Open)
        {
            var single = MapChanges.Amount(amount => amount with { Currencies = null });
            document = single(document) with { Assets = [StandIn()], Currency = null };
        }

        var known = document with
        {
            Dates = document.Dates!.ToDictionary(d => d.Key, d => d.Value.Format == MapVersion2.Open ? FormatOf(d.Key) : d.Value),
        };
        return MappedFile.Of(MapVersion2.Read(known), Table.Header, rows);
    }

    // The stand-in currency must match a symbol such as $ beside the numbers, or they could not be parsed.
    private string StandIn() => Table.Columns.SelectMany(c => c.Currencies).Select(Currencies.AnyOf).FirstOrDefault()?.Value
        ?? $"XXX/{(Table.Columns.Any(c => c.HasThreeDecimals) ? 3 : 2)}";

    private DateDocument FormatOf(string column) => new(Table.Columns.Single(c => c.Name == column).Dates.Readings[0].Format);
}
