using System.Net;
using Synod.Ledger;
using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary><c>synod mirror --ledger 'tenant-*'</c> beside a server whose ledgers sleep.</summary>
public sealed class TenantMirrorTests : IAsyncLifetime, IDisposable
{
    private const string Pattern = "tenant-*";
    private const string Balances = "select ledger, balance from balances where account = 'ada' order by ledger";
    private const string Problems = "select ledger from mirror_problems";

    private readonly Scratch _directory = new();
    private RunningServer _server = null!;

    private string File => _directory["tenants.db"];

    public async Task InitializeAsync()
    {
        var options = new ServerOptions(_directory.Data, "http://127.0.0.1:0")
        {
            SleepAfter = TimeSpan.FromMilliseconds(200),
            DeletionGrace = TimeSpan.Zero,
        };
        _server = await RunningServer.StartAsync(options);

        // The oldest ledger never sleeps. It and the next one are outside the pattern.
        await _server.OpenBankAsync();
        await _server.MustRunAsync("ledger create tenants");
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public Task In_SQLite_tenants_with_the_same_ids_stay_apart() => AssertApartAsync(File, ReadAsync);

    [FactIf(Has.Postgres)]
    [Trait("Tier", "Thorough")]
    public async Task In_PostgreSQL_they_share_a_schema_with_the_name_of_the_pattern()
    {
        var postgres = await SharedPostgresServer.NewDatabaseAsync();

        // The months of the views must not depend on how the reader writes dates.
        const string Settings = $"set search_path to \"{Pattern}\"; set datestyle to german; ";
        await AssertApartAsync(postgres.Connection, sql => postgres.ReadAsync(Settings + sql));
    }

    [Fact]
    public Task Requests_follow_the_active_tenants() => AssertRequestsAsync(tenants: 8, active: 2);

    [Fact]
    [Trait("Tier", "Long")]
    public Task Requests_follow_10_active_tenants_of_1000() => AssertRequestsAsync(tenants: 1_000, active: 10);

    [Fact]
    public async Task A_running_mirror_takes_new_tenants_and_removes_purged_ones()
    {
        await SignUpAsync(1);
        await _server.MustRunAsync("account change ada --metadata name=Lovelace --ledger tenant-1");
        await using var mirror = new RunningMirror(_server, ["--to", File]);
        await mirror.UntilPrintedAsync("is up to date");

        await SignUpAsync(2);
        await UntilAsync(mirror, Balances, "tenant-1|100", "tenant-2|100");
        await _server.MustRunAsync("ledger delete tenant-1", "ledger purge tenant-1 --yes");
        await mirror.UntilPrintedAsync("tenant-1 was purged");

        Assert.Equal(["tenant-2|100"], await ReadAsync(Balances));
        await mirror.UntilAsync(() => Task.FromResult(!Holds(File) && !Holds(File + "-wal")));

        static bool Holds(string file) => System.IO.File.Exists(file) && LiveFile.Read(file).AsSpan().IndexOf("Lovelace"u8) >= 0;
    }

    [Fact]
    public async Task A_tenant_that_hangs_and_one_that_fails_do_not_stop_a_third()
    {
        await SignUpAsync(1, 2, 3);
        var released = new TaskCompletionSource<HttpResponseMessage?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var mended = new TaskCompletionSource();
        var metrics = _directory["tenants.prom"];
        await using var mirror = new RunningMirror(_server, ["--to", File, "--metrics-file", metrics], path => path switch
        {
            "/v1/ledgers/tenant-1" => released.Task,
            "/v1/ledgers/tenant-2" when !mended.Task.IsCompleted =>
                Task.FromResult<HttpResponseMessage?>(new HttpResponseMessage(HttpStatusCode.Forbidden)),
            _ => Task.FromResult<HttpResponseMessage?>(null),
        });

        await mirror.UntilPrintedAsync("tenant-2 cannot be mirrored");
        await PayAsync(3, "second");
        await UntilAsync(mirror, Balances, "tenant-3|200");
        await UntilAsync(mirror, Problems, "tenant-2");

        released.SetResult(null);
        await mirror.UntilPrintedAsync("is up to date except for 1 of its ledgers");
        Assert.Matches("{ledger=\"tenant-\\*\"} [1-9]\\d{9}\n.*{ledger=\"tenant-2\"} 0\n$", await System.IO.File.ReadAllTextAsync(metrics));

        mended.SetResult();
        await mirror.UntilPrintedAsync("tenant-2 no longer fails");
        await UntilAsync(mirror, Problems);
        await Eventually.TrueAsync(() => LiveFile.Read(metrics).AsSpan().IndexOf("tenant-2"u8) < 0);
        Assert.Equal(["tenant-1|100", "tenant-2|100", "tenant-3|200"], await ReadAsync(Balances));
        Assert.Single(mirror.Output.Split('\n'), line => line.Contains("cannot be mirrored", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_running_mirror_outlasts_a_failure_of_the_heads()
    {
        await SignUpAsync(1);
        using var broken = new ManualResetEventSlim();
        await using var mirror = new RunningMirror(_server, ["--to", File], path => Task.FromResult(
            broken.IsSet && path.StartsWith("/v1/heads", StringComparison.Ordinal)
                ? new HttpResponseMessage(HttpStatusCode.NotFound)
                : null));
        await mirror.UntilPrintedAsync("is up to date");

        broken.Set();
        await mirror.UntilPrintedAsync("The heads of the ledgers cannot be read");
        await PayAsync(1, "meanwhile");
        broken.Reset();

        await UntilAsync(mirror, Balances, "tenant-1|200");
    }

    // The first case leaves only the list of changes. The second empties that too, and lets an hour pass, so that all heads are read.
    [Theory]
    [InlineData("?since=", 0)]
    [InlineData("since=", 2)]
    public async Task A_block_that_the_polls_miss_is_found_later(string emptied, int hours)
    {
        await SignUpAsync(1);
        await using var mirror = new RunningMirror(_server, ["--to", File], path => Task.FromResult(
            path.Contains(emptied, StringComparison.OrdinalIgnoreCase) ? NoHeads() : null));
        await mirror.UntilPrintedAsync("is up to date");

        await PayAsync(1, "delayed");

        await UntilAsync(mirror, Balances, "tenant-1|200");

        HttpResponseMessage NoHeads()
        {
            var now = Timestamp.From(TimeProvider.System.GetUtcNow().AddHours(hours));
            var body = new StringContent($$"""{"now": "{{now}}", "heads": []}""", null, "application/json");
            return new HttpResponseMessage(HttpStatusCode.OK) { Content = body };
        }
    }

    [Fact]
    public async Task Rows_that_the_database_refuses_stop_only_their_tenant()
    {
        await _server.MirrorAsync(Pattern, File);
        await ReadAsync("""
            create trigger refuse before insert on transfers when new.ledger = 'tenant-1' begin select raise(abort, 'Not this one.'); end
            """);
        await SignUpAsync(1, 2);

        var run = await _server.RunAsync("mirror", "--once", "--ledger", Pattern, "--to", File);

        Assert.Equal(ExitCode.LinesRefused, run.Code);
        Assert.Equal(["tenant-2|100"], await ReadAsync(Balances));
        Assert.Equal(["tenant-1"], await ReadAsync(Problems + " where problem like '%Not this one.%'"));
    }

    [Fact]
    public async Task A_tenant_of_another_chain_keeps_its_rows_until_the_advised_statement_is_run()
    {
        await SignUpAsync(1, 2);
        await _server.MirrorAsync(Pattern, File);
        await ReadAsync($"update mirror set block = '{new string('1', 64)}' where ledger = 'tenant-1'");
        await PayAsync(1, "second");
        await PayAsync(2, "second");

        var run = await _server.RunAsync("mirror", "--once", "--json", "--ledger", Pattern, "--to", File);

        Assert.Equal(ExitCode.LinesRefused, run.Code);
        Assert.Equal(["tenant-1|100", "tenant-2|200"], await ReadAsync(Balances));
        Assert.Equal(["tenant-1"], await ReadAsync(Problems));

        await ReadAsync(run.Json.GetProperty("problems").GetProperty("tenant-1").GetString()!.Split("run: ")[1]);
        await _server.MirrorAsync(Pattern, File);
        Assert.Equal(["tenant-1|200", "tenant-2|200"], await ReadAsync(Balances));
        Assert.Empty(await ReadAsync(Problems));
    }

    [Fact]
    public async Task A_ledger_that_the_service_does_not_know_is_reported_and_keeps_its_rows()
    {
        await SignUpAsync(1);
        await _server.MirrorAsync(Pattern, File);
        await ReadAsync("insert into mirror select shard, height, entries, block, authors_height, grants_height, 'tenant-9' from mirror");

        var run = await _server.RunAsync("mirror", "--once", "--ledger", Pattern, "--to", File);

        Assert.Equal(ExitCode.LinesRefused, run.Code);
        Assert.Matches("tenant-9 cannot be mirrored.*ledger-not-found", run.Error);
        Assert.Equal(["tenant-1", "tenant-9"], await ReadAsync("select ledger from mirror order by ledger"));
    }

    [Theory]
    [InlineData("bank", Pattern, "a single ledger")]
    [InlineData(Pattern, "bank", "several ledgers")]
    public async Task Tables_are_for_one_ledger_or_for_a_pattern(string first, string second, string words)
    {
        await _server.MirrorAsync(first, File);

        var run = await _server.RunAsync("mirror", "--once", "--ledger", second, "--to", File);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains(words, run.Error, StringComparison.Ordinal);
    }

    private async Task AssertApartAsync(string to, Func<string, Task<IReadOnlyList<string>>> read)
    {
        await _server.MustRunAsync("ledger create tenant-1", "ledger create tenant-2 --time-zone Asia/Tokyo");
        await RunInAsync(
            [1, 2], "account open plans --asset EUR/2 --overdraft unlimited", "account open sales --asset EUR/2",
            "account open ada --asset EUR/2 --metadata name=Ada",
            "transfer --id plan --debit plans --credit ada --amount 1.00 --expires-at 2099-01-01 --effective 2026-01-10T12:00:00Z",
            "transfer --id pack --debit plans --credit ada --amount 5.00 --effective 2026-01-10T12:00:00Z --metadata note=pack",
            "transfer --id job --debit ada --credit sales --amount 3.00 --pending never");
        await _server.MustRunAsync("ledger create tenant-3 --shards 4");
        await SignUpAsync(3);
        await _server.MirrorAsync(Pattern, to);

        // The job ends in January in UTC, and in February in Tokyo.
        await RunInAsync([1], "transaction post job --amounts 0.40 --effective 2026-01-31T20:00:00Z", "erase account ada");
        await RunInAsync(
            [2], "transaction post job --amounts 1.50 --effective 2026-01-31T20:00:00Z", "erase transaction pack",
            "account change sales --status frozen");
        await _server.MirrorAsync(Pattern, to);

        Assert.Equal(["tenant-1|560", "tenant-2|450", "tenant-3|100"], await read(Balances));
        Assert.Equal(["tenant-2|sales"], await read("select ledger, id from accounts where status = 'frozen'"));
        Assert.Equal(["tenant-2|ada"], await read("select ledger, id from accounts where metadata is not null"));
        Assert.Equal(["tenant-1|pack"], await read("select ledger, id from transactions where metadata is not null"));
        Assert.Equal(["tenant-1|60", "tenant-2|0"], await read("select ledger, remaining from grants order by ledger"));
        Assert.Equal(
            [
                "tenant-1|2026-01||500|0|500", "tenant-1|2026-01|plans|100|40|60",
                "tenant-1|2026-02||0|0|500", "tenant-1|2026-02|plans|0|0|60",
                "tenant-2|2026-01||500|0|500", "tenant-2|2026-01|plans|100|0|100",
                "tenant-2|2026-02||0|50|450", "tenant-2|2026-02|plans|0|100|0",
            ],
            await read("select ledger, month, giver, given, used, outstanding from credit_months order by 1, 2, giver nulls first"));

        await _server.MustRunAsync("ledger delete tenant-2", "ledger purge tenant-2 --yes");
        await _server.MirrorAsync(Pattern, to);

        Assert.Equal(["tenant-1|560", "tenant-3|100"], await read(Balances));
        foreach (var table in "mirror accounts transactions transfers grant_changes".Split(' '))
        {
            Assert.Empty(await read($"select * from {table} where ledger = 'tenant-2'"));
        }
    }

    private async Task AssertRequestsAsync(int tenants, int active)
    {
        await SignUpAsync([.. Enumerable.Range(1, tenants)]);
        await _server.MirrorAsync(Pattern, File);
        await WaitForSleepAsync();
        var busy = Enumerable.Range(1, active).Select(number => number * (tenants / active)).ToArray();

        // A start finds the tenants that have grown meanwhile, in a few lists.
        await Task.WhenAll(busy.Select(tenant => PayAsync(tenant, "second")));
        await WaitForSleepAsync();
        await using var mirror = new RunningMirror(_server, ["--to", File]);
        await mirror.UntilPrintedAsync($"is up to date, with {active} more transactions");
        await Task.WhenAll(busy.Select(tenant => PayAsync(tenant, "third")));
        await UntilAsync(mirror, "select count(*) from transactions", $"{tenants + (2 * active)}");
        await mirror.UntilAMinuteOfPollsAsync();

        // Beside its polls, each of which is one request, it has asked only the active tenants.
        var requests = mirror.Requests.Where(request => !request.Contains("since=", StringComparison.OrdinalIgnoreCase))
            .ToLookup(request => request.Split('/').ElementAtOrDefault(3) is { } ledger && ledger != "synod" ? ledger : "lists");
        Assert.Equal(busy.Select(tenant => $"tenant-{tenant}").Append("lists").Order(), requests.Select(ledger => ledger.Key).Order());
        Assert.InRange(requests["lists"].Count(), 3, 5);

        // Each of the two payments costs a read of the ledger and one of its block. Polls that overlap it, or lag, may cause a few more.
        Assert.All(busy, tenant => Assert.InRange(requests[$"tenant-{tenant}"].Count(), 4, 12));
        await WaitForSleepAsync();
    }

    private async Task SignUpAsync(params int[] tenants)
    {
        using var http = new HttpClient { BaseAddress = new Uri(_server.Url) };
        var client = Patient.Client(http);
        var (euro, cash, ada) = (Asset.Parse("EUR/2"), AccountId.Parse("cash"), AccountId.Parse("ada"));
        var existing = await client.FindLedgersAsync().Select(ledger => ledger.Name).ToHashSetAsync();
        await Parallel.ForEachAsync(tenants, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (tenant, stop) =>
        {
            var ledger = LedgerName.Parse($"tenant-{tenant}");
            if (!existing.Contains(ledger))
            {
                await client.CreateLedgerAsync(ledger, cancellationToken: stop);
            }

            await client.OpenAccountAsync(ledger, new OpenAccount(cash, euro) { Overdraft = Overdraft.Unlimited }, stop);
            await client.OpenAccountAsync(ledger, new OpenAccount(ada, euro), stop);
            var payment = new SubmitTransaction(TransactionId.Parse("first"), new Transfer(cash, ada, new Amount(100)));
            await client.SubmitAsync(ledger, payment, stop);
        });
    }

    private Task PayAsync(int tenant, string id) => RunInAsync([tenant], $"transfer --id {id} --debit cash --credit ada --amount 1.00");

    private Task RunInAsync(int[] tenants, params string[] lines) =>
        _server.MustRunAsync([.. tenants.SelectMany(tenant => lines.Select(line => $"{line} --ledger tenant-{tenant}"))]);

    // Only the oldest ledger stays awake, once the first sweep has ended.
    private Task WaitForSleepAsync() => Eventually.TrueAsync(async () =>
        (await _server.RunAsync("status --json")).Json.TryGetProperty("sleep", out var sleep)
        && sleep.GetProperty("awake").GetInt32() == 1
        && sleep.TryGetProperty("sweptKey", out var key) && key.GetString() is not null);

    private Task UntilAsync(RunningMirror mirror, string query, params string[] rows) =>
        mirror.UntilAsync(async () => (await ReadAsync(query)).SequenceEqual(rows));

    private Task<IReadOnlyList<string>> ReadAsync(string sql) => MirroredTables.ReadAsync(File, sql);
}
