using System.Globalization;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary><c>synod mirror</c> beside a server.</summary>
public sealed class MirrorTests : IDisposable
{
    private const string Balances =
        "select account, asset, debits_posted, credits_posted, debits_pending, credits_pending from balances order by account";

    private readonly Scratch _directory = new();

    private string File => _directory["bank.db"];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_metrics_file_says_when_the_mirror_was_last_up_to_date()
    {
        const string Gauge = "synod_mirror_up_to_date_timestamp_seconds{ledger=\"bank\"}";
        await using var server = await RunningServer.StartAsync(_directory.Data);
        string[] mirror = ["mirror", "--once", "--to", File, "--metrics-file", _directory["bank.prom"]];

        Assert.NotEqual(ExitCode.Ok, (await server.RunAsync(mirror)).Code);
        Assert.Equal($"{Gauge} 0", System.IO.File.ReadLines(mirror[^1]).Last());
        await server.OpenBankAsync();
        Assert.Equal(ExitCode.Ok, (await server.RunAsync(mirror)).Code);
        Assert.Matches(@"^\S+ [1-9]\d{9}$", System.IO.File.ReadLines(mirror[^1]).Last());
        Assert.Equal(ExitCode.Usage, (await server.RunAsync([.. mirror[..^1], _directory["none/bank.prom"]])).Code);
    }

    [Fact]
    public async Task Sums_are_those_of_a_ledger_of_four_shards()
    {
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await RunAsync(
            server, "ledger create bank --shards 4", "account open cash --asset EUR/2 --normal-side debit --overdraft unlimited");
        foreach (var customer in Enumerable.Range(1, 9))
        {
            await RunAsync(
                server, $"account open c:{customer} --asset EUR/2",
                $"transfer --debit cash --credit c:{customer} --amount 100 --minor-units --id t-{customer}",
                $"transfer --debit c:{customer} --credit cash --amount 50 --minor-units --id p-{customer} --pending never");
        }

        var first = await server.RunAsync("mirror", "--once", "--json", "--to", File);
        await RunAsync(
            server, "transaction post p-1", "transaction post p-2 --amounts 20 --minor-units", "transaction void p-3",
            "transaction reverse t-3 --id undo");
        var second = await server.RunAsync("mirror", "--once", "--json", "--to", File);
        var third = await server.RunAsync("mirror", "--once", "--json", "--to", File);

        Assert.Equal([18, 1, 0], new[] { first, second, third }.Select(run => run.Json.GetProperty("transactions").GetInt32()));
        Assert.Equal(await LedgerAsync(server.Url), await MirroredTables.ReadAsync(File, Balances));
        Assert.Equal(["EUR/2|0"], await MirroredTables.ReadAsync(File, "select asset, sum(balance) from balances group by asset"));
        Assert.Equal(
            ["c:1|50|50", "cash|-730|730"],
            await MirroredTables.ReadAsync(
                File, "select account, balance, normal_balance from balances where account in ('c:1', 'cash') order by account"));
        Assert.Equal(
            ["pending|6", "posted|12", "voided|1"],
            await MirroredTables.ReadAsync(File, "select status, count(*) from transactions group by status order by status"));
    }

    [Fact]
    public async Task Ctrl_C_ends_it_and_the_file_is_whole()
    {
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await server.OpenBankAsync();

        var run = await server.RunUntilAsync("up to date", $"mirror --to {File}");

        Assert.Equal(ExitCode.Interrupted, run.Code);
        Assert.Equal(await LedgerAsync(server.Url), await MirroredTables.ReadAsync(File, Balances));
    }

    [Fact]
    public async Task A_mirror_of_another_ledger_is_left_alone()
    {
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await server.OpenBankAsync();
        await RunAsync(server, $"mirror --once --to {File}", "ledger create shop", "account open a --asset EUR/2 --ledger shop");

        var run = await server.RunAsync($"mirror --once --to {File} --ledger shop");

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("another ledger", run.Error, StringComparison.Ordinal);
        Assert.Equal(["cash", "customers:42"], await MirroredTables.ReadAsync(File, "select id from accounts order by id"));
    }

    [Theory]
    [InlineData("mysql://localhost/books", ExitCode.Usage, "Host=localhost")]
    [InlineData("postgres://me:secret@%2Fno%2Fsuch%2Ffolder/books", ExitCode.Unavailable, "/no/such/folder")]
    [InlineData("postgres://me:secret@%2Fno%2Fsuch%2Ffolder/books?schema=a", ExitCode.Usage, "takes no schema")]
    [InlineData("Hots=localhost", ExitCode.Usage, "not a valid PostgreSQL connection string")]
    [InlineData("Database=books", ExitCode.Usage, "not a valid PostgreSQL connection string")]
    [InlineData("no/such/folder/bank.db", ExitCode.Usage, "no/such/folder/bank.db: ")]
    [InlineData("Host=/no/such/folder;Username=me;Password=secret", ExitCode.Unavailable, "/no/such/folder")]
    public async Task A_database_that_cannot_be_used_is_named(string to, ExitCode code, string words)
    {
        await using var server = await RunningServer.StartAsync(_directory.Data);
        await server.OpenBankAsync();

        var run = await server.RunAsync("mirror", "--to", to);

        Assert.Equal(code, run.Code);
        Assert.Contains(words, run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", run.Error, StringComparison.Ordinal);
    }

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    public async Task Sums_in_PostgreSQL_are_the_ledgers_after_kills_of_all_sides()
    {
        await using var postgres = await PostgresServer.CreateAsync();
        var address = "http://127.0.0.1:" + Ports.Free();
        string[] mirror = ["mirror", "--server", address, "--ledger", "bank", "--to", postgres.Connection];
        await using (await ServerProcess.StartAsync(_directory.Data, "--urls", address))
        {
            await LoadAsync(address, 1_000);

            // The mirror is killed while it writes.
            for (var kill = 0; kill < 2; kill++)
            {
                var load = LoadAsync(address, 10_000);
                await using var killed = await StartAsync(mirror);
                await killed.KillAsync();
                await load;
            }

            // Its database crashes.
            await using var cut = await StartAsync(mirror);
            await postgres.CrashAsync();
            await LoadAsync(address, 1_000);
            Assert.Equal((int)ExitCode.Unavailable, await cut.EndAsync());
            await postgres.StartAsync();
        }

        // The ledger was killed too: it answers again after a while, and the mirror waits for it.
        var waiting = CliRun.Of([.. mirror, "--once"], retry: Patient.Retry with { MaxAttempts = int.MaxValue });
        await using var server = await ServerProcess.StartAsync(_directory.Data, "--urls", address);
        var last = await waiting;
        Assert.True(last.Code == ExitCode.Ok, last.Error);
        Assert.Equal(await LedgerAsync(address), await postgres.ReadAsync(
            Balances.Replace("balances", "bank.balances", StringComparison.Ordinal)));
        Assert.Equal(["22000|22000"], await postgres.ReadAsync("select count(*), count(distinct id) from bank.transactions"));
        Assert.Equal(["Its id."], await postgres.ReadAsync("select col_description('bank.accounts'::regclass, 1)"));
    }

    private static async Task LoadAsync(string address, int transactions)
    {
        var run = await CliRun.Of($"bench --server {address} --ledger bank --accounts 50 --transactions {transactions} --batch 50");
        Assert.True(run.Code == ExitCode.Ok, run.Error);
    }

    // Returns when it is up to date for the first time.
    private static Task<ServerProcess> StartAsync(string[] mirror) => ServerProcess.StartProgramAsync("synod.dll", "bank: ", mirror);

    private static async Task RunAsync(RunningServer server, params string[] lines)
    {
        foreach (var line in lines)
        {
            var run = await server.RunAsync(line);
            Assert.True(run.Code == ExitCode.Ok, line + "\n" + run.Error);
        }
    }

    // The accounts of the ledger as the query above has them.
    private static async Task<IReadOnlyList<string>> LedgerAsync(string url)
    {
        using var http = new HttpClient { BaseAddress = new Uri(url) };
        var accounts = new List<string>();
        await foreach (var account in Patient.Client(http).FindAccountsAsync(LedgerName.Parse("bank"), new()))
        {
            accounts.Add(string.Join('|', new object[]
            {
                account.Id, account.Asset, account.DebitsPosted, account.CreditsPosted, account.DebitsPending, account.CreditsPending,
            }.Select(value => Convert.ToString(value, CultureInfo.InvariantCulture))));
        }

        return accounts;
    }
}
