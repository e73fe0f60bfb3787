using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Embedded.Tests;

/// <summary>A program cannot tell by the answers whether its ledger is in the process or behind HTTP.</summary>
public sealed class SameCallsTests : IAsyncLifetime
{
    private static readonly LedgerName Shop = LedgerName.Parse("shop");
    private static readonly Asset Euro = Asset.Parse("EUR/2");
    private static readonly AccountId Bank = AccountId.Parse("bank");
    private static readonly AccountId Ada = AccountId.Parse("wallets:ada");

    private readonly string _data = Directory.CreateTempSubdirectory("synod-").FullName;
    private TestApplication _app = null!;

    public async Task InitializeAsync()
    {
        _app = await TestApplication.StartAsync(
            services => services.AddSynodLedger(new SynodLedgerOptions { Data = _data, Gateway = new() { MapsDeletion = true } }));
        Assert.True((await _app.Ledger.CreateLedgerAsync(new CreateLedger(Shop, 2) { TimeZone = "Pacific/Kiritimati" })).IsNew);
        Assert.True((await _app.Ledger.OpenAccountAsync(
            Shop, new OpenAccount(Bank, Euro, NormalSide.Debit, Overdraft.Unlimited, Metadata.None))).IsNew);
        Assert.True((await _app.Ledger.OpenAccountAsync(Shop, Wallet(Ada))).IsNew);
    }

    public async Task DisposeAsync()
    {
        await _app.DisposeAsync();
        Directory.Delete(_data, recursive: true);
    }

    [Fact]
    public async Task A_ledger_that_keeps_accounts_together_is_the_same_for_both()
    {
        var wide = new CreateLedger(LedgerName.Parse("wide"), 4) { Together = 1 };

        var (created, again) = (await _app.OverHttp.CreateLedgerAsync(wide), await _app.Ledger.CreateLedgerAsync(wide));

        Assert.Equal((true, false, 1, 1), (created.IsNew, again.IsNew, created.Value.Together, again.Value.Together));
        await AssertSameAsync(client => client.ReadLedgerAsync(wide.Name));
        await AssertFailsSameAsync(409, "ledger-conflict", client => client.CreateLedgerAsync(wide with { Together = null }));
        await AssertFailsSameAsync(400, "malformed-request", client => client.CreateLedgerAsync(wide with { Together = 2 }));
    }

    [Fact]
    public async Task A_write_that_can_never_succeed_is_malformed_over_http_and_refused_by_the_ledger_in_process()
    {
        var ofItself = new ReverseTransaction(TransactionId.Parse("t-1"), TransactionId.Parse("t-1"));

        await AssertCodesAsync("transaction-not-found", client => client.ReverseAsync(Shop, ofItself));
        await AssertCodesAsync("ledger-not-found", client => client.SubmitAsync(LedgerName.Directory, Pay("t-1", 5)));
        await AssertCodesAsync("ledger-not-found", client => client.SetChartAsync(LedgerName.Directory, []));

        Command[] batch = [ofItself, Pay("t-2", 5)];
        var whole = await Assert.ThrowsAsync<SynodProblemException>(() => _app.OverHttp.SubmitBatchAsync(Shop, batch));
        Assert.Equal("$.items[0]", Assert.Single(whole.Errors).Path);
        Assert.Equal([404, 201], (await _app.Ledger.SubmitBatchAsync(Shop, batch).IncludingFailures()).Select(item => item.Status));

        async Task AssertCodesAsync(string inProcess, Func<ISynodClient, Task> write)
        {
            Assert.Equal("malformed-request", (await Assert.ThrowsAsync<SynodProblemException>(() => write(_app.OverHttp))).Problem.Code);
            Assert.Equal(inProcess, (await Assert.ThrowsAsync<SynodProblemException>(() => write(_app.Ledger))).Problem.Code);
        }
    }

    [Fact]
    public async Task A_deletion_is_the_same_for_both()
    {
        await AssertSameAsync(client => client.DeleteLedgerAsync(Shop));
        var deletion = await _app.Ledger.ReadDeletionAsync(Shop);
        Assert.Equal(TimeSpan.FromDays(30), deletion.PurgeAfter!.Value.ToDateTimeOffset() - deletion.At!.Value.ToDateTimeOffset());
        await AssertSameListAsync(client => client.FindLedgersAsync(new() { IncludesDeleted = true }));
        await AssertFailsSameAsync(409, "ledger-sealed", client => client.SubmitAsync(Shop, Pay("t-1", 5)));
        await AssertFailsSameAsync(409, "grace-period", client => client.PurgeLedgerAsync(Shop));
        await AssertSameAsync(client => client.UndeleteLedgerAsync(Shop));
        await AssertFailsSameAsync(404, "ledger-not-found", client => client.ReadDeletionAsync(LedgerName.Parse("none")));
    }

    [Fact]
    public async Task An_application_maps_no_route_that_deletes_unless_it_asks()
    {
        await using var plain = await TestApplication.StartAsync(Path.Combine(_data, "plain"));
        await plain.Ledger.CreateLedgerAsync(Shop);

        var refused = await Assert.ThrowsAsync<SynodProblemException>(() => plain.OverHttp.DeleteLedgerAsync(Shop));

        Assert.Equal("not-found", refused.Problem.Code);
        Assert.Equal(LedgerState.Sealed, (await plain.Ledger.DeleteLedgerAsync(Shop)).State);
    }

    [Fact]
    public async Task Batches_charts_and_closed_balances_are_the_same_for_both()
    {
        var capped = Pay("t-1", 5) with { Bounds = [new(Ada, AtMost: new Amount(5))], Pending = new() { PostAt = new Timestamp(1) } };
        var (other, month) = (Wallet(Ada) with { Overdraft = Overdraft.Unlimited }, new DateOnly(2020, 1, 15));

        await AssertSameAsync(client => client.SubmitBatchAsync(Shop, [capped], preview: true));
        Assert.Equal(capped.Bounds, (await _app.Ledger.SubmitAsync(Shop, capped)).Value.Bounds);
        await AssertSameAsync(client => client.ReadTransactionAsync(Shop, capped.Id));
        await AssertSameAsync(client => client.SubmitBatchAsync(Shop, [capped, other]).IncludingFailures());
        await AssertSameAsync(async client => (await Assert.ThrowsAsync<SynodProblemException>(
            () => client.SubmitBatchAsync(Shop, [Wallet(Ada), other], atomic: true))).Problem.Item!.Value);
        await AssertFailsSameAsync(400, "malformed-request", client => client.SubmitBatchAsync(Shop, [new StateBalance(Ada)]));
        await AssertFailsSameAsync(413, "too-large", client => client.SubmitBatchAsync(Shop, [.. Enumerable.Repeat(other, 1_001)], true));

        await AssertSameAsync(client => client.SetChartAsync(Shop, [new("wallets:*") { Asset = Euro, With = ["bank"] }, new("*")], 0));
        await AssertSameAsync(client => client.ReadChartAsync(Shop));
        await AssertFailsSameAsync(409, "chart-changed", client => client.SetChartAsync(Shop, [], revision: 0));
        await AssertFailsSameAsync(400, "malformed-request", client => client.SetChartAsync(Shop, [new("a*")]));
        await AssertFailsSameAsync(409, "chart-changed", client => client.DeclareChartAsync(Shop, [], revision: 0, declaration: null));
        await AssertFailsSameAsync(400, "malformed-request", client => client.DeclareChartAsync(Shop, [], revision: 1, new(0, "short")));

        // January ends 14 hours earlier in this ledger than in UTC.
        await AssertFailsSameAsync(422, "books-open", client => client.ProveClosedBalanceAsync(Shop, Ada, month));
        await _app.Ledger.CloseBooksAsync(Shop, Timestamp.From(new DateTimeOffset(2020, 1, 31, 10, 0, 0, TimeSpan.Zero)));
        await AssertSameAsync(client => client.ProveClosedBalanceAsync(Shop, Ada, month));
        await AssertSameAsync(async client =>
            await client.ReadStatementFilesAsync(Shop, Ada, await client.ReadPeriodAsync(Shop, "2020-01")).SingleAsync());
        await AssertFailsSameAsync(404, "account-not-found", client => client.ProveClosedBalanceAsync(Shop, AccountId.Parse("x"), month));
    }

    [Fact]
    public async Task Grants_are_the_same_for_both()
    {
        var ledger = (await _app.Ledger.CreateLedgerAsync(LedgerName.Parse("one-shard"))).Value.Name;
        await _app.Ledger.OpenAccountsAsync(ledger, [new(Bank, Euro) { Overdraft = Overdraft.Unlimited }, Wallet(Ada)]);
        var expiry = Timestamp.From(new DateTimeOffset(2099, 1, 1, 0, 0, 0, TimeSpan.Zero));
        var grant = Give("t-1", new(0, expiry));

        Assert.Equal(GrantChangeKind.Given, Assert.Single((await _app.Ledger.SubmitAsync(ledger, grant)).Value.GrantChanges!).Kind);
        Assert.Equal([new(grant.Id, expiry, new Amount(5), Amount.Zero)], (await _app.OverHttp.ReadAccountAsync(ledger, Ada)).Grants!);
        await AssertSameAsync(client => client.SubmitAsync(ledger, grant));
        await AssertSameAsync(client => client.ReadAccountAsync(ledger, Ada));
        await AssertFailsSameAsync(422, "against-grant", client => client.SubmitAsync(ledger, Give("t-2", new(0, new Timestamp(1)))));
        foreach (var client in new ISynodClient[] { _app.Ledger, _app.OverHttp })
        {
            var refused = await Assert.ThrowsAsync<SynodProblemException>(() => client.SubmitAsync(ledger, Give("t-2", new(1, expiry))));
            Assert.Equal((400, "malformed-request"), (refused.Status, refused.Problem.Code));
        }

        var later = new ChangeGrant(grant.Id, new Timestamp(expiry.Microseconds + 1));
        Assert.NotNull((await _app.Ledger.ChangeGrantAsync(ledger, later)).Index);
        Assert.Equal(expiry, (await _app.OverHttp.ListGrantsAsync(ledger).SingleAsync()).OriginalExpiresAt);
        await AssertSameAsync(client => client.ChangeGrantAsync(ledger, later));
        await AssertSameListAsync(client => client.ListGrantsAsync(ledger, new() { Prefix = "wallets:", ExpiresFrom = expiry }));
        await AssertSameAsync(client => client.SubmitBatchAsync(ledger, [Give("t-3", new(0, expiry))], preview: true));
        await AssertFailsSameAsync(422, "against-grant", client => client.ChangeGrantAsync(ledger, later with { Account = Bank }));
        await AssertFailsSameAsync(400, "malformed-request", client => client.ChangeGrantAsync(ledger, later with { EndsNow = true }));
        await AssertFailsSameAsync(
            400, "malformed-request", async client => await client.ListGrantsAsync(ledger, new() { Prefix = "a b" }).ToListAsync());

        static SubmitTransaction Give(string id, TransferExpiry expiry) => Pay(id, 5) with { Expiries = [expiry] };
    }

    [Fact]
    public async Task Events_after_start_begin_with_the_first_for_both()
    {
        var first = await _app.Ledger.WatchAsync(Shop).FirstAsync();

        Assert.Equal(first.Id, (await _app.Ledger.WatchAsync(Shop, SynodClient.Start).FirstAsync()).Id);
        Assert.Equal(first.Id, (await _app.OverHttp.WatchAsync(Shop, SynodClient.Start).FirstAsync()).Id);
    }

    [Fact]
    public async Task Accounts_are_found_alike_by_both()
    {
        Assert.True(Metadata.TryCreate([new("full name", "Ada & Lovelace")], out var named, out _));
        await _app.Ledger.ChangeAccountAsync(Shop, new ChangeAccount(Ada, null) { Metadata = named });

        foreach (var query in new AccountQuery[] { new() { Text = "a & love" }, new() { Metadata = named } })
        {
            Assert.Equal(named, (await _app.OverHttp.FindAccountsAsync(Shop, query).SingleAsync()).Metadata);
            await AssertSameListAsync(client => client.FindAccountsAsync(Shop, query, pageSize: 1));
        }

        await AssertFailsSameAsync(
            400, "malformed-request", async client => await client.FindAccountsAsync(Shop, new() { Text = new('a', 257) }).ToListAsync());
    }

    [Fact]
    public async Task Patterns_select_the_same_accounts_for_both()
    {
        await _app.Ledger.SubmitAsync(Shop, Pay("t-1", 5));
        var (fitting, malformed) = (new BalanceQuery { Match = "*:ada" }, new BalanceQuery { Match = "*ada" });

        Assert.Equal(5, (await _app.Ledger.SumBalancesAsync(Shop, fitting).SingleAsync()).Balance);
        Assert.Equal(Ada, (await _app.Ledger.FindAccountsAsync(Shop, new() { Match = fitting.Match }).SingleAsync()).Id);
        await AssertSameListAsync(client => client.SumBalancesAsync(Shop, fitting));
        await AssertSameListAsync(client => client.SumPeriodBalancesAsync(Shop, default, fitting));
        await AssertSameListAsync(client => client.FindAccountsAsync(Shop, new() { Match = fitting.Match }));
        await AssertFailsSameAsync(400, "malformed-request", async client => await client.SumBalancesAsync(Shop, malformed).ToListAsync());
    }

    [Fact]
    public async Task Alerts_are_the_same_for_both()
    {
        await _app.Ledger.SubmitAsync(Shop, Pay("t-1", 150));
        await _app.Ledger.ReadAccountAsync(Shop, Ada);
        await _app.Ledger.SubmitAsync(Shop, Pay("t-2", 100));
        var low = new EventQuery { Prefix = "wallets:", Crosses = 200 };

        Assert.Contains(new EventBalance(Ada, Euro, 150, 250, 250), (await FirstAsync(_app.OverHttp, low)).Data.Balances!);
        await AssertSameAsync(async client => (await FirstAsync(client, low)).Data);
        await AssertSameAsync(client => FirstAsync(client, new() { Balances = true }));
        await AssertFailsSameAsync(400, "malformed-request", client => FirstAsync(client, new() { Types = [EventType.Committed] }));
        await AssertFailsSameAsync(400, "malformed-request", client => FirstAsync(client, new() { Crosses = new(1e50) }));

        // Nothing happens after this, and so nothing is sent.
        var webhook = new NewWebhook("low", "https://shop.example/hook") { Crosses = -200 };
        await _app.Ledger.CreateWebhookAsync(Shop, webhook);
        Assert.Equal(-200, (await _app.OverHttp.CreateWebhookAsync(Shop, webhook)).Value.Crosses);

        static async Task<LedgerEvent> FirstAsync(ISynodClient client, EventQuery query) =>
            await client.WatchAsync(Shop, SynodClient.Start, query).FirstAsync();
    }

    [Fact]
    public async Task Reversed_refunds_are_the_same_for_both()
    {
        await _app.Ledger.SubmitAsync(Shop, Pay("t-1", 150));
        await _app.Ledger.ReverseAsync(Shop, Reversal("r-1", "t-1"));
        await _app.Ledger.ReverseAsync(Shop, Reversal("r-1-back", "r-1"));

        foreach (var client in new[] { _app.Ledger, _app.OverHttp })
        {
            var refusal = await Assert.ThrowsAsync<SynodProblemException>(() => client.ReverseAsync(Shop, Reversal("r-2", "t-1")));
            Assert.EndsWith("Reverse 'r-1-back' to refund again.", refusal.Detail, StringComparison.Ordinal);
            Assert.Equal("r-1-back", (await client.ListTransactionsAsync(Shop, new() { Reversed = false }).SingleAsync()).Id.Value);
        }

        static ReverseTransaction Reversal(string id, string of) => new(TransactionId.Parse(id), TransactionId.Parse(of));
    }

    // Nothing happens in the ledger after it is created, and so nothing is sent.
    [Fact]
    public async Task A_webhook_is_the_same_for_both()
    {
        var webhook = new NewWebhook("orders", "https://shop.example/hook") { Prefix = "wallets:", Types = [EventType.Posted] };

        var created = await _app.Ledger.CreateWebhookAsync(Shop, webhook);
        var again = await _app.OverHttp.CreateWebhookAsync(Shop, webhook);
        await AssertSameAsync(client => client.ListWebhooksAsync(Shop));
        await AssertSameAsync(client => client.ChangeWebhookUrlAsync(Shop, "orders", "https://new.example"));
        await AssertFailsSameAsync(400, "malformed-request", client => client.ChangeWebhookUrlAsync(Shop, "orders", "http://new.example"));
        await AssertFailsSameAsync(404, "webhook-not-found", client => client.ChangeWebhookUrlAsync(Shop, "others", webhook.Url));
        await AssertFailsSameAsync(404, "webhook-not-found", client => client.ChangeWebhookSecretAsync(Shop, "others"));
        Assert.Distinct([
            null, created.Value.Secret, (await _app.Ledger.ChangeWebhookSecretAsync(Shop, "orders")).Secret,
            (await _app.OverHttp.ChangeWebhookSecretAsync(Shop, "orders")).Secret]);
        await AssertSameAsync(client => client.ReplayWebhookAsync(Shop, "orders", SynodClient.Start));
        await AssertSameAsync(client => client.ListFailedEventsAsync(Shop, "orders"));
        await AssertSameAsync(client => client.RetryFailedEventsAsync(Shop, "orders"));
        await AssertFailsSameAsync(404, "event-not-found", client => client.RetryFailedEventsAsync(Shop, "orders", "0.1"));
        await AssertFailsSameAsync(404, "event-not-found", client => client.ForgetFailedEventAsync(Shop, "orders", "0.1"));
        await AssertFailsSameAsync(404, "webhook-not-found", client => client.ListFailedEventsAsync(Shop, "others"));
        var deleted = await _app.Ledger.DeleteWebhookAsync(Shop, "orders");

        Assert.Equal((true, false), (created.IsNew, again.IsNew));
        Assert.StartsWith("whsec_", created.Value.Secret, StringComparison.Ordinal);
        Assert.Equal((null, "orders"), (again.Value.Secret, deleted.Id));
        await AssertFailsSameAsync(404, "webhook-not-found", client => client.DeleteWebhookAsync(Shop, "orders"));
        await AssertFailsSameAsync(
            400, "malformed-request", client => client.CreateWebhookAsync(Shop, new NewWebhook("orders", "http://shop.example")));

        // The ledger that lists the others has no events, and no webhook that would wait for them.
        await Assert.ThrowsAsync<SynodProblemException>(() => _app.Ledger.CreateWebhookAsync(LedgerName.Directory, webhook));
    }

    [Fact]
    public async Task Both_clients_read_each_other_s_writes_alike()
    {
        var posted = await _app.Ledger.SubmitAsync(Shop, Pay("t-1", 2_500, "invoice 1"));
        var held = await _app.OverHttp.SubmitAsync(Shop, Pay("t-2", 500) with { Pending = new PendingTerms(3_600) });
        var half = await _app.Ledger.PostAsync(Shop, held.Value.Id, [new Amount(200)]);
        await _app.Ledger.SubmitAsync(Shop, Pay("t-3", 100) with { Pending = new PendingTerms(null) });
        var gone = await _app.Ledger.VoidAsync(Shop, TransactionId.Parse("t-3"));
        var back = await _app.OverHttp.ReverseAsync(
            Shop, new ReverseTransaction(TransactionId.Parse("r-1"), posted.Value.Id, Metadata.None, Reference.Parse("returned")));

        Assert.True(posted.IsNew);
        Assert.Equal(TransactionStatus.Pending, held.Value.Status);
        Assert.Equal(new Amount(200), half.Value.Resolution!.Transfers![0].Amount);
        Assert.Equal(TransactionStatus.Voided, gone.Value.Status);
        Assert.Equal(posted.Value.Id, back.Value.Reverses);
        Assert.False((await _app.Ledger.SubmitAsync(Shop, Pay("t-1", 2_500, "invoice 1"))).IsNew);
        foreach (var id in new[] { "t-1", "t-2", "t-3", "r-1" })
        {
            await AssertSameAsync(client => client.ReadTransactionAsync(Shop, TransactionId.Parse(id)));
        }

        await AssertSameAsync(client => client.ReadAccountAsync(Shop, Ada));
        await AssertSameAsync(client => client.ReadAccountAsync(Shop, Bank, ReadPoint.AtTime(back.Value.Timestamp), local: true));
        await AssertSameAsync(client => client.ReadAccountsAsync(Shop, [Bank, Ada]));
        await AssertSameAsync(client => client.ReadStatementPageAsync(Shop, Ada, 2));
        await AssertSameAsync(async client => await client.ReadStatementAsync(Shop, Bank, 2).ToListAsync());
        await AssertSameAsync(client => client.ReadStatementPageAsync(Shop, Ada, StatementOrder.OldestFirst, 2));
        await AssertSameListAsync(client => client.ReadStatementAsync(Shop, Ada, StatementOrder.OldestFirst, 2));
        await AssertSameListAsync(client => client.ReadStatementAsync(Shop, Ada, posted.Value.Timestamp, back.Value.Timestamp, 1));
        await AssertSameListAsync(client => client.FindAccountsAsync(Shop, new() { Prefix = "wallets:", Asset = Euro }, 1));
        await AssertSameListAsync(client => client.FindAccountsAsync(Shop, new() { Search = "ADA" }));
        await AssertSameListAsync(client => client.ListTransactionsAsync(Shop, new TransactionQuery { Author = "Ann <ann@shop.example>" }));
        await AssertSameListAsync(client => client.ListTransactionsAsync(Shop, new TransactionQuery { Ids = [held.Value.Id] }));
        await AssertSameListAsync(client => client.ListTransactionsAsync(Shop, new TransactionQuery { Search = "VOICE" }));
        await AssertSameListAsync(client => client.ReadBalanceHistoryAsync(Shop, Ada, HistoryStep.Month));
        await AssertSameListAsync(client => client.SumBalancesAsync(Shop, new() { Group = 1 }));
        await AssertSameListAsync(client => client.ListTransactionsAsync(Shop, new TransactionQuery { Account = Ada }, 2));
        await AssertSameListAsync(client => client.ListTransactionsAsync(Shop, new TransactionQuery { Status = TransactionStatus.Voided }));
        await AssertSameListAsync(client => client.ListTransactionsAsync(Shop, new TransactionQuery { IsByDate = true }, 2));
        await AssertSameListAsync(client => client.ListTransactionsAsync(
            Shop, new TransactionQuery { EffectiveFrom = posted.Value.Timestamp, EffectiveBefore = back.Value.Timestamp }));
        await AssertSameAsync(async client => await client.WatchAsync(Shop, prefix: "wallets:").Take(3).ToListAsync());
        await AssertSameListAsync(client => client.FindLedgersAsync());
        await AssertSameAsync(client => client.ReadLedgerAsync(Shop));
        await AssertSameAsync(client => client.ReadBlockAsync(Shop, 1, 1));
        await AssertSameAsync(client => client.WhyNotReadyAsync());
    }

    [Fact]
    public async Task A_period_is_the_same_for_both()
    {
        var (quiet, period) = (await _app.Ledger.ReadPeriodAsync(Shop, "2025-Q3"), await _app.OverHttp.ReadPeriodAsync(Shop, "2025-Q4"));
        await _app.Ledger.SubmitAsync(Shop, Pay("t-1", 100) with { EffectiveAt = new Timestamp(5) });
        await _app.Ledger.SubmitAsync(Shop, Pay("t-2", 20, "invoice 2") with { EffectiveAt = period.From });
        await _app.Ledger.SubmitAsync(Shop, Pay("t-3", 3) with { EffectiveAt = period.From });
        var chart = new ChartOfAccounts { Income = ["wallets:"] };

        foreach (var dates in new[] { quiet, period, default })
        {
            await AssertSameListAsync(client => client.SumPeriodBalancesAsync(Shop, dates, new() { Group = SynodClient.EachAccount }));
            await AssertSameListAsync(client => client.ReadJournalAsync(Shop, dates, pageSize: 1));
            await AssertSameListAsync(client => client.ReadStatementAsync(Shop, Ada, dates.From, dates.Before, 1));
            await AssertSameAsync(client => client.ReadPeriodStatementAsync(Shop, Ada, dates, limit: 1));
            await AssertSameAsync(client => client.ReadReportAsync(Shop, dates, chart));
        }

        var report = Assert.Single(await _app.Ledger.ReadReportAsync(Shop, period, chart));
        Assert.Equal((23, 100, 123, 123), (report.Result, report.EarlierResults, report.DebitSide, report.CreditSide));
        Assert.Equal(new DateOnly(2025, 10, 1), (await _app.Ledger.ReadJournalAsync(Shop, period).FirstAsync()).Date);
        await AssertFailsSameAsync(
            400, "malformed-request", async client => await client.ReadJournalAsync(Shop, new(period.From, period.From)).ToListAsync());
        await AssertFailsSameAsync(
            400, "malformed-request",
            async client => await client.SumPeriodBalancesAsync(Shop, period, new() { Under = [""] }).ToListAsync());
        await AssertFailsSameAsync(404, "ledger-not-found", client => client.ReadPeriodAsync(LedgerName.Parse("other"), "2025"));
        await Assert.ThrowsAsync<FormatException>(() => _app.Ledger.ReadPeriodAsync(Shop, "last year"));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_report_shows_more_unnamed_accounts_than_an_answer_has_as_one_line()
    {
        var wallets = Enumerable.Range(0, 10_001).Select(n => Wallet(AccountId.Parse($"w{n}"))).ToArray();
        foreach (var some in wallets.Chunk(5_001))
        {
            await _app.Ledger.OpenAccountsAsync(Shop, some);
        }

        await _app.Ledger.SubmitAsync(
            Shop, Pay("t-1", 1) with { Transfers = [.. wallets[..101].Select(wallet => new Transfer(Bank, wallet.Id, new Amount(2)))] });

        foreach (var client in new[] { _app.OverHttp, _app.Ledger })
        {
            var report = Assert.Single(await client.ReadReportAsync(Shop, default, new ChartOfAccounts { Assets = ["bank"] }));
            Assert.Equal(("", 202, 202), (Assert.Single(report.UnnamedCredits.Lines).Group, report.CreditSide, report.DebitSide));
        }
    }

    [Fact]
    public async Task Marks_and_reserved_refunds_are_the_same_for_both()
    {
        var (sale, refund) = (TransactionId.Parse("t-1"), TransactionId.Parse("r-1"));
        var seen = Metadata.TryCreate([new("seen", "yes"), new("by", "me")], out var pairs, out _) ? pairs : Metadata.None;
        await _app.Ledger.SubmitAsync(Shop, Pay("t-1", 2_500));
        var reserved = await _app.OverHttp.ReverseAsync(Shop, new ReverseTransaction(refund, sale) { Pending = new PendingTerms(3_600) });
        await _app.Ledger.ChangeMetadataAsync(Shop, new ChangeMetadata(sale, seen));
        var marked = await _app.OverHttp.ChangeMetadataAsync(Shop, new(sale, Metadata.None) { Remove = new(["by"]), Revision = 1 });

        Assert.Equal((TransactionStatus.Pending, sale, refund), (reserved.Value.Status, reserved.Value.Reverses, marked.ReversedBy));
        Assert.Equal((2, "seen"), (marked.Revision, Assert.Single(marked.Metadata!.Pairs).Key));
        await AssertSameAsync(client => client.ReadTransactionAsync(Shop, refund));
        await AssertSameAsync(client => client.ReadMetadataHistoryAsync(Shop, sale));
        await AssertSameAsync(client => client.ReadReceiptAsync(Shop, sale, ReceiptSubject.Metadata));
        await AssertSameListAsync(client => client.ListTransactionsAsync(Shop, new TransactionQuery { Without = ["seen"] }));
        await AssertSameAsync(async client => await client.WatchAsync(Shop, types: [EventType.MetadataChanged]).Take(2).ToListAsync());
        await AssertFailsSameAsync(409, "metadata-changed", client => client.ChangeMetadataAsync(Shop, new(sale, seen) { Revision = 0 }));
        await AssertFailsSameAsync(
            404, "transaction-not-found", client => client.ChangeMetadataAsync(Shop, new(TransactionId.Parse("x"), seen)));
        await AssertFailsSameAsync(404, "transaction-not-found", client => client.ReadMetadataHistoryAsync(Shop, TransactionId.Parse("x")));

        var receipt = await _app.OverHttp.VerifiedReceiptAsync(Shop, sale, ReceiptSubject.Metadata, await _app.Ledger.ReadKeysAsync(Shop));
        var versions = (await _app.Ledger.ReadMetadataHistoryAsync(Shop, sale)).Versions;
        Assert.Equal([true, true, true], versions.Select(version => version.IsProvenBy(receipt.Proven)));
        Assert.False((versions[2] with { Timestamp = versions[1].Timestamp }).IsProvenBy(receipt.Proven));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_list_leaves_out_items_added_while_it_is_read()
    {
        // Backdated before all other transactions, so it would fall into the part of the list that is not read yet.
        var late = 0;
        SubmitTransaction Late() => Pay($"late-{late++}", 1) with { EffectiveAt = new Timestamp(late) };
        foreach (var client in new[] { _app.OverHttp, _app.Ledger })
        {
            await client.SubmitManyAsync(Shop, [Late(), Late(), Late()]);
            await AssertUnchangedAsync(
                client.ListTransactionsAsync(Shop, new TransactionQuery { IsByDate = true }, 1), transaction => transaction.Id);
            await AssertUnchangedAsync(
                client.ReadStatementAsync(Shop, Ada, StatementOrder.NewestDateFirst, 1), line => (line.Transaction, line.Balance));
            await AssertUnchangedAsync(
                client.ReadStatementAsync(Shop, Ada, null, Timestamp.Max, 1), line => (line.Transaction, line.Balance));
            await AssertUnchangedAsync(client.FindAccountsAsync(Shop, new(), 1), account => account.Id);

            async Task AssertUnchangedAsync<T, TShown>(ApiList<T> list, Func<T, TShown> show)
            {
                var (expected, read) = (await list.Select(show).ToArrayAsync(), new List<TShown>());
                await foreach (var item in list.Take(2 * expected.Length))
                {
                    read.Add(show(item));
                    await client.SubmitAsync(Shop, Late());
                    await client.OpenAccountAsync(Shop, Wallet(AccountId.Parse($"z-{late}")));
                }

                Assert.Equal(expected, read);
            }
        }
    }

    [Fact]
    public async Task A_receipt_from_the_process_verifies_with_the_keys_that_others_are_shown()
    {
        await _app.Ledger.SubmitAsync(Shop, Pay("t-1", 2_500));

        var keys = await _app.OverHttp.ReadKeysAsync(Shop);
        var receipt = await _app.Ledger.VerifiedReceiptAsync(Shop, TransactionId.Parse("t-1"), trusted: keys);

        Assert.Equal("t-1", Assert.IsType<TransactionPosted>(receipt.Entry).Id.Value);
        var balance = LedgerStatement.Verify(await _app.Ledger.ReadBalanceProofAsync(Shop, Ada), keys).End;
        await _app.Ledger.SubmitAsync(Shop, Pay("t-2", 1));
        foreach (var client in new[] { _app.Ledger, _app.OverHttp })
        {
            var statement = LedgerStatement.Verify(await client.ReadStatementProofAsync(Shop, Ada, balance.Proof.Index), keys);
            Assert.Equal((balance.Entry, 1), (statement.Begin!.Entry, (int)Assert.Single(statement.Postings).Credits));
        }

        var stated = await _app.Ledger.ListStatedBalancesAsync(Shop, Ada, pageSize: 1).ToListAsync();
        Assert.Equal((2, balance.Proof.Index), (stated.Count, stated[1].Index));
        Assert.Equal(stated, await _app.OverHttp.ListStatedBalancesAsync(Shop, Ada, pageSize: 1).ToListAsync());
        Assert.Equal(keys, await _app.Ledger.ReadKeysAsync(Shop));
        Assert.Equal(keys, TrustedKeys.Parse(await _app.Ledger.ReadKeyHistoryAsync(Shop)));
        await AssertSameAsync(client => client.ReadKeyHistoryAsync(Shop));
        Assert.Equal(await _app.OverHttp.ReadCheckpointProofAsync(Shop, 1, 1), await _app.Ledger.ReadCheckpointProofAsync(Shop, 1, 1));
        Assert.Contains("/shop/1", await _app.Ledger.ReadCheckpointAsync(Shop, 1), StringComparison.Ordinal);
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => _app.Ledger.VerifiedReceiptAsync(Shop, TransactionId.Parse("t-1")));
    }

    [Fact]
    public async Task Items_of_a_batch_have_the_same_results()
    {
        await _app.Ledger.SubmitAsync(Shop, Pay("b-0", 5));
        SubmitTransaction[] batch =
            [Pay("b-1", 1), Pay("b-2", 0), Pay("b-0", 5), Pay("b-3", 9) with { Transfers = [new(Ada, Bank, new(9_999))] }];

        var inProcess = (await Assert.ThrowsAsync<SynodItemsFailedException>(() => _app.Ledger.SubmitManyAsync(Shop, batch))).Results;
        var again = (await Assert.ThrowsAsync<SynodItemsFailedException>(() => _app.OverHttp.SubmitManyAsync(Shop, batch))).Results;

        Assert.Equal([201, 400, 200, 422], inProcess.Select(item => item.Status));
        Assert.Equal([200, 400, 200, 422], again.Select(item => item.Status));
        Assert.Equal(again.Select(item => item.Problem?.Code), inProcess.Select(item => item.Problem?.Code));
        Assert.Equal(again.Select(item => (item.Id, item.Shard, item.Index)), inProcess.Select(item => (item.Id, item.Shard, item.Index)));
        Assert.Empty(await _app.Ledger.SubmitManyAsync(Shop, []));
        Assert.Equal([200, 201], (await _app.Ledger.OpenAccountsAsync(Shop, [Wallet(Ada), Wallet(AccountId.Parse("wallets:bob"))]))
            .Select(item => item.Status));
    }

    [Fact]
    public async Task Reserved_money_is_in_the_balance_and_not_available()
    {
        await _app.Ledger.SubmitAsync(Shop, Pay("t-1", 2_500));
        await _app.Ledger.SubmitAsync(
            Shop, new SubmitTransaction(TransactionId.Parse("p-1"), new Transfer(Ada, Bank, new Amount(500))) { Pending = new(null) });

        var (wallet, bank) = (await _app.OverHttp.ReadAccountAsync(Shop, Ada), await _app.OverHttp.ReadAccountAsync(Shop, Bank));

        Assert.Equal("2500 2000", $"{wallet.Balance} {wallet.Available}");
        Assert.Equal("2500 2000", $"{bank.Balance} {bank.Available}");
    }

    [Fact]
    public async Task Failures_are_the_same()
    {
        await AssertFailsSameAsync(404, "account-not-found", client => client.ReadAccountAsync(Shop, AccountId.Parse("nobody")));
        await AssertFailsSameAsync(404, "account-not-found", client => client.ReadAccountsAsync(Shop, [Ada, AccountId.Parse("nobody")]));
        await AssertFailsSameAsync(404, "account-not-found", client => client.ReadBalanceProofAsync(Shop, AccountId.Parse("nobody")));
        await AssertFailsSameAsync(400, "malformed-request", client => client.ReadStatementProofAsync(Shop, Ada, 999));
        await AssertFailsSameAsync(400, "malformed-request", client => client.ReadAccountAsync(Shop, Ada, ReadPoint.AtHeight(999)));
        await AssertFailsSameAsync(404, "transaction-not-found", client => client.ReadTransactionAsync(Shop, TransactionId.Parse("no")));
        await AssertFailsSameAsync(404, "transaction-not-found", client => client.ReadReceiptAsync(Shop, TransactionId.Parse("no")));
        await AssertFailsSameAsync(404, "transaction-not-found", client => client.PostAsync(Shop, TransactionId.Parse("no")));
        await AssertFailsSameAsync(404, "ledger-not-found", client => client.ReadLedgerAsync(LedgerName.Parse("other")));
        await AssertFailsSameAsync(404, "ledger-not-found", client => client.SubmitAsync(LedgerName.Parse("other"), Pay("t", 1)));
        await AssertFailsSameAsync(404, "shard-not-found", client => client.ReadCheckpointAsync(Shop, 2));
        await AssertFailsSameAsync(404, "shard-not-found", client => client.ReadCheckpointProofAsync(Shop, 2, 0));
        await AssertFailsSameAsync(400, "malformed-request", client => client.ReadCheckpointProofAsync(Shop, 0, 999));
        await AssertFailsSameAsync(404, "block-not-found", client => client.ReadBlockAsync(Shop, 0, 99));
        await AssertFailsSameAsync(409, "ledger-conflict", client => client.CreateLedgerAsync(Shop, 3));
        await AssertFailsSameAsync(409, "account-conflict", client => client.OpenAccountAsync(Shop, Wallet(Bank)));
        await AssertFailsSameAsync(422, "insufficient-funds", client => client.SubmitAsync(
            Shop, Pay("t", 1) with { Transfers = [new Transfer(Ada, Bank, new Amount(1))] }));
        await AssertFailsSameAsync(400, "malformed-request", client => client.CreateLedgerAsync(LedgerName.Parse("x"), 0));
        await AssertFailsSameAsync(400, "malformed-request", client => client.SubmitAsync(Shop, Pay("t", 0)));
        await AssertFailsSameAsync(
            400, "malformed-request", async client => await client.FindAccountsAsync(Shop, new() { Search = "a b" }).ToListAsync());
        await AssertFailsSameAsync(
            400, "malformed-request", async client => await client.ListTransactionsAsync(Shop, new() { Author = " " }).ToListAsync());
        await AssertFailsSameAsync(400, "malformed-request", client => client.ReadStatementPageAsync(Shop, Ada, 0));
        await AssertFailsSameAsync(400, "malformed-request", client => client.ReadStatementPageAsync(Shop, Ada, 1, "page 2"));
    }

    [Fact]
    public async Task A_caller_who_cancels_is_told_that_he_did()
    {
        using var source = new CancellationTokenSource();
        await source.CancelAsync();

        var e = await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => _app.Ledger.SubmitAsync(Shop, Pay("t", 1), source.Token));

        Assert.Equal(source.Token, e.CancellationToken);
    }

    private static OpenAccount Wallet(AccountId id) => new(id, Euro, NormalSide.Credit, Overdraft.None, Metadata.None);

    private static SubmitTransaction Pay(string id, uint amount, string reference = "") => new(
        TransactionId.Parse(id), [new Transfer(Bank, Ada, new Amount(amount))], null, Metadata.None, Reference.Parse(reference));

    private async Task AssertSameAsync<T>(Func<ISynodClient, Task<T>> ask) => Assert.Equal(
        JsonSerializer.Serialize(await ask(_app.OverHttp)), JsonSerializer.Serialize(await ask(_app.Ledger)));

    private async Task AssertSameListAsync<T>(Func<ISynodClient, ApiList<T>> list)
    {
        await AssertSameAsync(async client => await list(client).ToListAsync());
        await AssertSameAsync(async client => await list(client).ReadCsvAsync().ToListAsync());
    }

    private async Task AssertFailsSameAsync<T>(int status, string code, Func<ISynodClient, Task<T>> ask)
    {
        var overHttp = await Assert.ThrowsAsync<SynodProblemException>(() => ask(_app.OverHttp));
        var inProcess = await Assert.ThrowsAsync<SynodProblemException>(() => ask(_app.Ledger));

        Assert.Equal((status, code), (overHttp.Status, overHttp.Problem.Code));
        Assert.Equal((status, code, overHttp.Title), (inProcess.Status, inProcess.Problem.Code, inProcess.Title));
        Assert.NotEqual("", inProcess.Detail);
    }
}
