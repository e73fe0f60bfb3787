using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>Orders whose payer has changed. Ada and Bob are on different shards.</summary>
public sealed class ChangedPayerTests : IDisposable
{
    private readonly Scratch _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_mirror_counts_the_order_as_used_once()
    {
        const string Credit = "select account, sum(given), sum(used) from credit_changes group by account order by account";
        var file = _directory["bank.db"];
        await using var server = await StartAsync();
        await server.MirrorAsync("bank", file);
        await MirroredTables.ReadAsync(file, """
            drop view credit_accounts;
            create view credit_accounts as select ledger, id as account from accounts where id like '%:credits'
            """);

        await PayAndMoveToBobAsync(server);
        await server.MirrorAsync("bank", file);
        Assert.Equal(["ada:credits|500|0", "bob:credits|500|100"], await MirroredTables.ReadAsync(file, Credit));

        await server.MustRunAsync("transaction reverse synod:correction:1:job --id back --amounts 0.30");
        await server.MirrorAsync("bank", file);
        Assert.Equal(["ada:credits|500|30", "bob:credits|500|70"], await MirroredTables.ReadAsync(file, Credit));
    }

    [Fact]
    public async Task New_amounts_do_not_move_a_corrected_order_back_to_its_former_payer()
    {
        await using var server = await StartAsync();
        await PayAndMoveToBobAsync(server);

        var run = await server.RunAsync("transaction correct job --amounts 0.90");

        Assert.Equal(ExitCode.Refused, run.Code);
        Assert.Contains("'bob:credits'", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_replaced_order_is_corrected_by_the_step_that_has_its_present_payer()
    {
        await using var server = await StartAsync();
        await server.MustRunAsync(
            "account open cora:credits --asset EUR/2 --overdraft unlimited",
            "transfer --id stay --debit cora:credits --credit bank --amount 1.00 --pending never",
            "transfer --id bill --debit bob:credits --credit bank --amount 1.00 --replaces stay");

        var run = await server.RunAsync("transaction correct stay --amounts 0.90");

        Assert.Equal(ExitCode.Refused, run.Code);
        Assert.Contains("'bill'", run.Error, StringComparison.Ordinal);
        await server.MustRunAsync("transaction correct bill --amounts 0.90");
    }

    private static async Task PayAndMoveToBobAsync(RunningServer server)
    {
        await server.MustRunAsync("transfer --id job --debit ada:credits --credit sales --amount 1.00");
        using var http = new HttpClient { BaseAddress = new Uri(server.Url) };
        Transfer[] correct = [new(AccountId.Parse("bob:credits"), AccountId.Parse("sales"), Amount.Parse("100"))];

        var results = await Patient.Client(http)
            .CorrectAsync(LedgerName.Parse("bank"), new CorrectTransaction(TransactionId.Parse("job"), correct));

        // Across shards, Bob repays Ada in one transaction.
        Assert.True(Assert.Single(results).IsDone);
    }

    private async Task<RunningServer> StartAsync()
    {
        var server = await RunningServer.StartAsync(_directory.Data);
        await server.MustRunAsync(
            "ledger create bank --shards 4", "account open bank --asset EUR/2 --overdraft unlimited", "account open sales --asset EUR/2",
            "account open ada:credits --asset EUR/2", "account open bob:credits --asset EUR/2",
            "transfer --id ada --debit bank --credit ada:credits --amount 5.00",
            "transfer --id bob --debit bank --credit bob:credits --amount 5.00");
        return server;
    }
}
