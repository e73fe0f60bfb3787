namespace Synod.Cli.Tests;

/// <summary>A result that shows only a part says so.</summary>
public sealed class PartialResultTests(Bookkeeper books) : IClassFixture<Bookkeeper>
{
    [Theory]
    [InlineData("transaction list")]
    [InlineData("account list")]
    [InlineData("account entries bank")]
    [InlineData("account history bank")]
    [InlineData("statement show bank --period 2025-03")]
    public async Task A_list_says_on_standard_error_whether_it_has_more(string list)
    {
        await books.BeginAsync();
        await books.PayAsync("a", 1, "2025-03-01");
        await books.PayAsync("b", 2, "2025-03-02");

        foreach (var format in (string[])["", " --json", " --csv"])
        {
            Assert.Contains("more rows than the 1 shown", (await books.RunAsync($"{list}{format} --limit 1")).Error);
            Assert.Empty((await books.RunAsync($"{list}{format} --limit 2")).Error);
        }
    }

    [Fact]
    public async Task A_report_shows_no_result_that_it_does_not_know()
    {
        await books.BeginAsync();
        await books.PayAsync("a", 1, "2025-03-01");

        Assert.DoesNotContain("result", (await books.RunAsync("report", 0, "--income PREFIX", "total assets 1.00")).Out);
        await books.RunAsync("report --income shop", 0, "result of the named accounts 1.00");
        Assert.Empty((await books.RunAsync("report --income shop --assets bank", 0, "result 1.00")).Error);
    }

    [Fact]
    public async Task An_order_and_its_refused_refund_name_the_captures()
    {
        await books.BeginAsync();
        await books.RunAsync("transfer --debit bank --credit shop --amount 9.00 --pending never --id order");
        await books.RunAsync("transaction post order --id first --amount 5.00");
        await books.RunAsync("transaction show order", 0, "captured by first");
        await books.RunAsync("transaction post order --id second --amount 4.00");

        await books.RunAsync("transaction show order", 0, "captured by second, first");
        await books.RunAsync("refund order --id back --amount 1.00", 1, "Refund one of them instead: second, first.");
    }
}
