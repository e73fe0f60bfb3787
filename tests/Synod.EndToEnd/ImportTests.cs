namespace Synod.EndToEnd;

/// <summary>The bank's transactions go through the terminal and HTTP into a real server, and come out as the file has them.</summary>
[Trait("Tier", "Long")]
public class ImportTests
{
    [Fact]
    public async Task The_excerpt_goes_in_once_and_adds_up() => await ImportTwiceAsync(BankFile.Excerpt(), acceptors: "3");

    [FactIf(Has.WholeBankFile)]
    [Trait("Soak", "Only")]
    public async Task The_whole_file_goes_in_once_and_adds_up_where_it_is_at_hand()
    {
        var file = BankFile.Whole();
        Assert.Equal((49_102, 1_229), (file.Transactions, file.Balances.Count));
        await ImportTwiceAsync(file, acceptors: "1");
    }

    [Fact]
    public async Task A_server_killed_three_times_during_an_import_loses_nothing_and_posts_nothing_twice()
    {
        const int Kills = 3;
        var file = BankFile.Excerpt();
        using var scratch = new Scratch();
        for (var kill = 1; kill <= Kills; kill++)
        {
            // Not a port that the system hands out: another test's server could get it next, and with it this import's retries.
            await using var server = await ServerProcess.StartAsync(scratch.Data, "--urls", "http://127.0.0.1:" + Ports.Free());
            await BankImport.CreateLedgerAsync(server.Url);

            // Its retries end later: the test does not wait for them.
            _ = BankImport.StartAsync(server.Url, file, batch: 100);
            await BankImport.EntriesAsync(server.Url, atLeast: kill * file.Transactions / (Kills + 2));
            await server.KillAsync();
        }

        await using var restarted = await ServerProcess.StartAsync(scratch.Data);
        Assert.NotEqual(0, (await BankImport.RunAsync(restarted.Url, file)).AlreadyThere);
        await BankImport.AssertBalancesAsync(restarted.Url, file);
        await CliRun.AssertAuditAsync(scratch.Data);
    }

    private static async Task ImportTwiceAsync(BankFile file, string acceptors)
    {
        using var scratch = new Scratch();
        await using var server = await ServerProcess.StartAsync(scratch.Data, "--acceptors", acceptors);
        await BankImport.CreateLedgerAsync(server.Url);

        Assert.Equal((file.Transactions, 0), await BankImport.RunAsync(server.Url, file));
        await BankImport.AssertBalancesAsync(server.Url, file);
        await BankImport.AssertMonthEndsAsync(server.Url, file);
        var digest = await BankImport.DigestAsync(server.Url);

        Assert.Equal((0, file.Transactions), await BankImport.RunAsync(server.Url, file));
        Assert.Equal(digest, await BankImport.DigestAsync(server.Url));
        await CliRun.AssertAuditAsync(scratch.Data);
        await CliRun.AssertAuditAsync(server.Url);
    }
}
