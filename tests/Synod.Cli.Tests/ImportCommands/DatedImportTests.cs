using System.Globalization;
using System.Numerics;
using System.Text;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>The bank's file counts by its own dates, in whatever order its lines come.</summary>
public sealed class DatedImportTests : IAsyncLifetime, IDisposable
{
    private readonly Scratch _directory = new();
    private RunningServer _server = null!;

    public async Task InitializeAsync() => _server = await RunningServer.StartAsync(_directory["data"]);

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Each_month_ends_with_the_balances_of_the_file_and_stays_so_once_it_is_closed(int shards)
    {
        var bank = BankFile.Excerpt();
        var lines = (await File.ReadAllTextAsync(bank.Path, Encoding.Latin1)).Split('\n');
        var (header, payments) = (lines[0], lines[1..^1]);
        new Random(shards).Shuffle(payments);
        await _server.RunAsync($"ledger create bank --shards {shards} --time-zone Europe/Prague");

        var import = await ImportAsync([header, .. payments]);
        Assert.StartsWith("2,000 new, 0 already there, 0 refused\n", import.Out, StringComparison.Ordinal);

        foreach (var month in (string[])["1993-01", "1993-02", "1993-03", "1993-04", "1993-05"])
        {
            Assert.Equal(SumsBefore(bank, month), await BalancesBeforeAsync(bank, month));
        }

        Assert.Equal(ExitCode.Ok, (await _server.RunAsync("ledger close bank --before 1993-02")).Code);
        var late = await ImportAsync(
        [
            header, "1;2378;930131;\"PRIJEM\";\"VKLAD\";5.00;5.00;\"\";;", "2;2378;930201;\"PRIJEM\";\"VKLAD\";5.00;5.00;\"\";;",
        ]);
        Assert.StartsWith(
            "1 new, 0 already there, 1 refused (line 2)\n  line 2: period-closed: It would take effect at 1993-01-31T00:00:00.000000+01:00",
            late.Out, StringComparison.Ordinal);
        Assert.Equal(SumsBefore(bank, "1993-02"), await BalancesBeforeAsync(bank, "1993-02"));
    }

    private async Task<CliRun> ImportAsync(string[] lines) => await _server.RunAsync(
        "import", _directory.Write("payments.asc", string.Join('\n', lines)), "--map", BankImport.Map);

    private static SortedDictionary<string, BigInteger> SumsBefore(BankFile bank, string month)
    {
        var sums = bank.BalancesBefore(DateOnly.ParseExact(month, "yyyy-MM", CultureInfo.InvariantCulture));
        return new SortedDictionary<string, BigInteger>(
            bank.Balances.Keys.ToDictionary(customer => customer, customer => (BigInteger)sums.GetValueOrDefault(customer)));
    }

    private async Task<SortedDictionary<string, BigInteger>> BalancesBeforeAsync(BankFile bank, string month)
    {
        Assert.True(LedgerCalendar.TryFind("Europe/Prague", out var calendar));
        Assert.True(calendar.TryParse(month, out var before));
        using var http = new HttpClient { BaseAddress = new Uri(_server.Url) };
        var client = Patient.Client(http);
        var balances = new SortedDictionary<string, BigInteger>();
        foreach (var ids in bank.Balances.Keys.Select(AccountId.Parse).Chunk(SynodClient.MaxAccounts))
        {
            foreach (var account in (await client.ReadAccountsBeforeAsync(LedgerName.Parse("bank"), ids, before)).Accounts)
            {
                balances.Add(account.Id.Value, account.Balance);
            }
        }

        return balances;
    }
}
