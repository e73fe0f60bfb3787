using Synod.Ledger;

namespace Synod.EndToEnd;

/// <summary>The bank's transactions in a ledger of eight shards: most have accounts on two of them.</summary>
[Trait("Tier", "Thorough")]
public class ShardedImportTests
{
    private const int Shards = 8;
    private static readonly LedgerName Bank = LedgerName.Parse("bank");
    private static readonly TimeSpan NoProgress = TimeSpan.FromMinutes(10);

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_excerpt_adds_up_on_eight_shards() => await ImportAsync(BankFile.Excerpt());

    [FactIf(Has.WholeBankFile)]
    [Trait("Tier", "Long")]
    [Trait("Soak", "Only")]
    public async Task The_whole_file_adds_up_on_eight_shards_where_it_is_at_hand() => await ImportAsync(BankFile.Whole());

    private static async Task ImportAsync(BankFile file)
    {
        using var scratch = new Scratch();
        await using var server = await ServerProcess.StartAsync(scratch.Data);
        using var http = new HttpClient { BaseAddress = new Uri(server.Url) };
        await BankImport.CreateLedgerAsync(server.Url, Shards);
        Assert.Equal((file.Transactions, 0), await BankImport.RunAsync(server.Url, file));

        // A participant posts its leg after the client has its answer.
        var watch = new LedgerWatch(Patient.Client(http), Bank, Shards);
        using var limit = new CancellationTokenSource(NoProgress);
        var report = await watch.NothingIsHeldAsync(limit.Token);

        await BankImport.AssertBalancesAsync(server.Url, file);
        Assert.NotEqual(0UL, report.Transactions);
        Assert.Equal((ulong)watch.Entries.OfType<TransactionPosted>().Count(IsAcross), report.Transactions);
        await CliRun.AssertAuditAsync(scratch.Data);
    }

    private static bool IsAcross(TransactionPosted posted) =>
        Legs.ParticipantsOf(posted.Transfers, Shards, Placement.ShardOf(posted.Transfers[0].Debit, Shards)).Count > 0;
}
