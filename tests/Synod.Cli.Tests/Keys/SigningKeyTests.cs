using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Cli.Tests;

/// <summary>The key that signs receipts is changed while people pay, and lost.</summary>
public sealed class SigningKeyTests : IDisposable
{
    private static readonly LedgerName Bank = LedgerName.Parse("bank");
    private readonly Scratch _directory = new();

    private string Data => _directory["data"];

    private string KeyFile => Path.Combine(Data, "signing.key");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Under_load_nothing_is_refused_and_all_receipts_verify_offline()
    {
        var keys = _directory["bank.keys"];
        await using var server = await RunningServer.StartAsync(Data);
        await server.OpenBankAsync();
        using var http = new HttpClient { BaseAddress = new Uri(server.Url) };
        await File.WriteAllTextAsync(keys, await http.GetStringAsync("/v1/ledgers/bank/key"));
        var client = Patient.Client(http);
        var before = await RunAsync("receipt", "get", "t-1", "-o", _directory["before"], "--key", keys);

        using var isChanged = new CancellationTokenSource();
        var payers = Enumerable.Range(0, 4).Select(payer => PayAsync(client, payer, isChanged.Token)).ToArray();
        var listed = await CliRun.Of(["signing-key", "change", "--data", Data, "--json"]);
        Assert.True(listed.Code == ExitCode.Ok, listed.Error);
        while (await client.ReadKeyChangesAsync(Bank) == "")
        {
            // Each poll takes long enough for a few payments.
        }

        await isChanged.CancelAsync();
        var paid = await Task.WhenAll(payers);
        Assert.All(paid, count => Assert.True(count > 1));

        // With only the first key, "receipt get" fetches the key changes itself. Offline verification needs them in the key file.
        await RunAsync("receipt", "get", $"p-0-{paid[0] - 1}", "-o", _directory["after"], "--key", keys);
        Assert.Equal(ExitCode.VerificationFailed, (await VerifyAsync("after", keys)).Code);
        var changes = await RunAsync("signing-key", "changes");
        await File.AppendAllTextAsync(keys, changes.Out);

        // A new user has no older key, and downloads the history.
        var history = _directory["history.keys"];
        await RunAsync("signing-key", "history", "-o", history);
        Assert.Equal(await File.ReadAllTextAsync(keys), await File.ReadAllTextAsync(history));
        Assert.All(
            await Task.WhenAll(VerifyAsync("before", history), VerifyAsync("after", history)), run => Assert.Equal(ExitCode.Ok, run.Code));
        foreach (var place in (string[])[server.Url, Data])
        {
            var audit = await CliRun.Of(["audit", place, "--key", history]);
            Assert.True(audit.Code == ExitCode.Ok, audit.Out + audit.Error);
        }

        var old = listed.Json[1].GetProperty("id").GetString()!;
        await RunAsync("signing-key", "forget", old, "--data", Data);
        Assert.Equal(1, (await File.ReadAllTextAsync(KeyFile)).Split("BEGIN PRIVATE KEY").Length - 1);

        async Task<CliRun> RunAsync(params string[] args)
        {
            var run = await server.RunAsync(args);
            Assert.True(run.Code == ExitCode.Ok, run.Error);
            return run;
        }
    }

    [Fact]
    public async Task The_client_verifies_a_statement_with_the_key_from_before_a_change()
    {
        await using var server = await RunningServer.StartAsync(Data);
        await server.OpenBankAsync();
        using var http = new HttpClient { BaseAddress = new Uri(server.Url) };
        var books = Patient.Client(http).ForLedger(Bank);
        var deposit = new Transfer(AccountId.Parse("cash"), AccountId.Parse("customers:42"), new Amount(7));
        var january = new DateOnly(2026, 1, 1);
        var first = await books.Client.ReadKeysAsync(Bank);
        await books.SubmitAsync(new(TransactionId.Parse("t-2"), deposit) { EffectiveAt = (await books.ReadMonthAsync(january)).From });
        Assert.Equal(ExitCode.Ok, (await CliRun.Of(["signing-key", "change", "--data", Data])).Code);
        await Eventually.ReadAsync(PayAndReadChangesAsync, changes => changes != "");
        await books.CloseMonthAsync(january);
        using var saved = new MemoryStream();

        var statement = await books.ReadVerifiedStatementAsync(deposit.Credit, january, saved, first);

        Assert.Equal((1, 7), ((int)statement.Postings, (int)statement.Closing));
        Assert.Equal(ProofFault.UnknownSigner, Assert.Throws<ProofException>(VerifyWithoutChange).Fault);

        // An idle ledger would take up to a minute to switch. These payments are not in January.
        async Task<string> PayAndReadChangesAsync()
        {
            await books.SubmitAsync(new(TransactionId.Parse($"later-{Guid.NewGuid()}"), deposit));
            return await books.Client.ReadKeyChangesAsync(Bank);
        }

        void VerifyWithoutChange()
        {
            var verifier = new StatementVerifier(null, first);
            verifier.Add(saved.ToArray());
            verifier.Finish();
        }
    }

    [Fact]
    public async Task A_lost_key_is_replaced_and_named_by_whoever_audits()
    {
        var keys = _directory["bank.keys"];
        using var http = new HttpClient();
        await using (var server = await RunningServer.StartAsync(Data))
        {
            await server.OpenBankAsync();
            await File.WriteAllTextAsync(keys, await http.GetStringAsync(server.Url + "/v1/ledgers/bank/key"));
            await server.StopAsync();
        }

        var refused = await CliRun.Of(["signing-key", "change", "--lost", "--data", Data]);
        Assert.Equal(ExitCode.Usage, refused.Code);
        File.Delete(KeyFile);
        Assert.Equal(ExitCode.Ok, (await CliRun.Of(["signing-key", "change", "--lost", "--data", Data])).Code);
        await using (var server = await RunningServer.StartAsync(Data))
        {
            Assert.Equal("", (await server.RunAsync("signing-key changes")).Out);
            await File.WriteAllTextAsync(_directory["history.keys"], (await server.RunAsync("signing-key history")).Out);
            Assert.Equal(ExitCode.Ok, (await server.RunAsync("transfer --debit cash --credit customers:42 --amount 0.01 --id t-2")).Code);
            await server.StopAsync();
        }

        var audit = await CliRun.Of(["audit", Data]);
        Assert.True(audit.Code == ExitCode.Ok, audit.Error);
        Assert.Contains("the one before has not signed for it", audit.Out, StringComparison.Ordinal);
        audit = await CliRun.Of(["audit", Data, "--key", keys]);
        Assert.Equal(ExitCode.VerificationFailed, audit.Code);
        Assert.Contains("trust it: synod/test/bank/0+", audit.Out, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Ok, (await CliRun.Of(["audit", Data, "--key", _directory["history.keys"]])).Code);
    }

    [Theory]
    [InlineData("Give either --data", "change")]
    [InlineData("Give either --data", "list", "--data", "a", "--key", "b")]
    [InlineData("cannot be read", "list", "--key", "nowhere")]
    [InlineData("--store is used only with --lost", "change", "--key", "nowhere", "--store", "UseDevelopmentStorage=true")]
    [InlineData("no synod.json", "change", "--lost", "--data", "nowhere")]
    [InlineData("--vault works only for servers", "add", "--data", "nowhere", "--vault", "https://vault.example/keys/a")]
    [InlineData("not the address of a Key Vault key", "add", "--key", "nowhere", "--vault", "https://vault.example/")]
    [InlineData("--lost needs either", "change", "--lost", "--key", "nowhere")]
    public async Task Bad_arguments_are_usage_errors_with_a_reason(string words, params string[] args)
    {
        var run = await CliRun.Of(["signing-key", .. args]);
        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains(words, run.Error, StringComparison.Ordinal);
    }

    private Task<CliRun> VerifyAsync(string receipt, string keys) =>
        CliRun.Of(["receipt", "verify", _directory[receipt], "--key", keys]);

    private static async Task<int> PayAsync(SynodClient client, int payer, CancellationToken end)
    {
        var count = 0;
        for (var isLast = false; !isLast;)
        {
            // The last payment begins after the change, however late the one before was answered.
            isLast = end.IsCancellationRequested;
            var payment = new SubmitTransaction(
                TransactionId.Parse($"p-{payer}-{count++}"),
                [new Transfer(AccountId.Parse("cash"), AccountId.Parse("customers:42"), new Amount(1))], null, Metadata.None, default);

            // Not cancellable: every payment that was begun must succeed.
            await client.SubmitAsync(Bank, payment, CancellationToken.None);
        }

        return count;
    }
}
