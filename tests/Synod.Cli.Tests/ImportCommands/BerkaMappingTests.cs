namespace Synod.Cli.Tests;

/// <summary>The mapping of docs/examples on the bank's file.</summary>
public class BerkaMappingTests
{
    [Fact]
    public async Task Every_whole_row_is_mapped_and_every_account_comes_to_the_sum_of_its_rows()
    {
        var rows = await MapAllAsync();

        Assert.Equal(2_001, rows.Count);
        Assert.Equal(2_000, rows.Count(r => r.Transaction is not null));
        Assert.Equal(BankFile.Excerpt().Balances.OrderBy(b => b.Key), SumsOfCustomers(rows).OrderBy(b => b.Key));
    }

    [Fact]
    public async Task The_line_that_is_cut_off_is_refused_by_its_number()
    {
        var refused = Assert.Single(await MapAllAsync(), r => r.Transaction is null);

        Assert.Equal(2_002, refused.Line.Number);
        Assert.Equal("3526882;11021;940331;\"PRIJE", refused.Line.Text);
        Assert.Contains("cut off", refused.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_row_says_who_when_and_what_for()
    {
        var first = (await MapAllAsync())[0].Transaction!;

        Assert.Equal("berka:695247", first.Id.Value);
        Assert.Equal(("cash", "customers:2378", "70000"),
            (first.Transfers[0].Debit.Value, first.Transfers[0].Credit.Value, first.Transfers[0].Amount.ToString()));
        Assert.Equal("1993-01-01T00:00:00.000000Z", first.EffectiveAt.ToString());
        Assert.Equal(
            [new("operation", "VKLAD"), new("type", "PRIJEM")],
            first.Metadata.With(ImportedLine.FileKey, null).Pairs);
    }

    private static async Task<IReadOnlyList<MappedRow>> MapAllAsync() => await Maps.ReadAsync(
        ImportMap.Parse(await File.ReadAllTextAsync(BankImport.Map)), await File.ReadAllBytesAsync(BankFile.ExcerptPath));

    private static Dictionary<string, long> SumsOfCustomers(IEnumerable<MappedRow> rows)
    {
        var sums = new Dictionary<string, long>();
        foreach (var transfer in rows.Where(r => r.Transaction is not null).SelectMany(r => r.Transaction!.Transfers))
        {
            var amount = (long)transfer.Amount.Value;
            sums[transfer.Credit.Value] = sums.GetValueOrDefault(transfer.Credit.Value) + amount;
            sums[transfer.Debit.Value] = sums.GetValueOrDefault(transfer.Debit.Value) - amount;
        }

        return sums.Where(sum => sum.Key.StartsWith("customers:", StringComparison.Ordinal)).ToDictionary();
    }
}
