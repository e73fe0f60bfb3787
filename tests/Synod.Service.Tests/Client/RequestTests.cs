using Synod.Ledger;

namespace Synod.Client.Tests;

/// <summary>Requests match docs/reference/api/README.md exactly.</summary>
public class RequestTests
{
    private static readonly AccountId Customer = AccountId.Parse("customers:42");

    [Fact]
    public async Task A_ledger_is_created_with_its_shards()
    {
        using var service = new ScriptedService()
            .Answers(201, """{"name":"bank","shards":4,"createdAt":"2026-01-31T12:00:00.000000Z"}""");

        var written = await service.RunAsync(service.Client().CreateLedgerAsync(Samples.Bank, 4));

        Assert.Equal(new SentRequest("PUT", "/v1/ledgers/bank", """{"shards":4}""", "application/json"), service.Requests[0]);
        Assert.True(written.IsNew);
        Assert.Equal(new LedgerSummary(Samples.Bank, 4, new Timestamp(1_769_860_800_000_000)), written.Value);
    }

    [Fact]
    public async Task An_account_is_opened_with_everything_that_was_said_and_nothing_else()
    {
        using var service = new ScriptedService().Answers(201, AccountJson()).Answers(200, AccountJson());
        Assert.True(Metadata.TryCreate([new("name", "Ada")], out var metadata, out _));

        await service.RunAsync(service.Client().OpenAccountAsync(
            Samples.Bank, new OpenAccount(Customer, Asset.Parse("USD/2"), NormalSide.Debit, Overdraft.Unlimited, metadata)));
        await service.RunAsync(service.Client().OpenAccountAsync(
            Samples.Bank, new OpenAccount(Customer, Asset.Parse("USD/2"), NormalSide.Credit, Overdraft.None, Metadata.None)));

        Assert.Equal("/v1/ledgers/bank/accounts", service.Requests[0].Target);
        Assert.Equal(
            """{"id":"customers:42","asset":"USD/2","normalSide":"debit","overdraft":"unlimited","metadata":{"name":"Ada"}}""",
            service.Requests[0].Body);
        Assert.Equal(
            """{"id":"customers:42","asset":"USD/2","normalSide":"credit","overdraft":"0"}""", service.Requests[1].Body);
    }

    [Fact]
    public async Task Amounts_of_128_bits_survive_the_way_there_and_back()
    {
        const string most = "340282366920938463463374607431768211455";
        using var service = new ScriptedService().Answers(200, AccountJson(credits: most, balance: "-" + most));

        var account = await service.RunAsync(service.Client().ReadAccountAsync(Samples.Bank, Customer));

        Assert.Equal(UInt128.MaxValue, account.CreditsPosted.Value);
        Assert.Equal(-(System.Numerics.BigInteger)UInt128.MaxValue, account.Balance);
        Assert.Equal(17UL, account.Seen.Height);
    }

    [Fact]
    public async Task A_read_says_as_of_when_and_how_sure()
    {
        using var service = new ScriptedService()
            .Answers(200, AccountJson()).Answers(200, AccountJson()).Answers(200, AccountJson());
        var client = service.Client(address: "http://ledger.test/behind/a/proxy");

        await service.RunAsync(client.ReadAccountAsync(Samples.Bank, AccountId.Parse("a/b"), ReadPoint.AtHeight(17)));
        await service.RunAsync(client.ReadAccountAsync(
            Samples.Bank, Customer, ReadPoint.AtTime(Timestamp.From(new(2026, 1, 31, 12, 0, 0, TimeSpan.Zero))), local: true));
        await service.RunAsync(client.ReadAccountAsync(Samples.Bank, Customer));

        Assert.Equal("/behind/a/proxy/v1/ledgers/bank/accounts/a%2Fb?at=17", service.Requests[0].Target);
        Assert.Equal(
            "/behind/a/proxy/v1/ledgers/bank/accounts/customers%3A42?at=2026-01-31T12%3A00%3A00.000000Z&consistency=local",
            service.Requests[1].Target);
        Assert.Equal("/behind/a/proxy/v1/ledgers/bank/accounts/customers%3A42", service.Requests[2].Target);
    }

    [Fact]
    public async Task A_change_says_what_changes_and_nothing_else()
    {
        using var service = new ScriptedService().Answers(200, AccountJson()).Answers(200, AccountJson()).Answers(200, AccountJson());
        await service.RunAsync(service.Client().ChangeAccountAsync(Samples.Bank, new ChangeAccount(Customer, 3)
        {
            Overdraft = Overdraft.Unlimited,
            Status = AccountStatus.Frozen,
            Metadata = Metadata.None,
        }));
        await service.RunAsync(service.Client().ChangeAccountAsync(
            Samples.Bank, new ChangeAccount(Customer, null) { Status = AccountStatus.Open }));

        Assert.Equal(
            new SentRequest(
                "PATCH", "/v1/ledgers/bank/accounts/customers%3A42",
                """{"overdraft":"unlimited","status":"frozen","metadata":{},"revision":3}""", "application/json"),
            service.Requests[0]);
        Assert.Equal(("GET", """{"status":"open","revision":0}"""), (service.Requests[1].Method, service.Requests[2].Body));
    }

    [Fact]
    public async Task An_amount_is_sent_as_digits_or_as_a_formula()
    {
        using var service = new ScriptedService().Refuses(400, "malformed-request");
        Transfer[] transfers = [new(Customer, AccountId.Parse("b"), new Amount(5)), new(Customer, AccountId.Parse("c"), Amount.Zero)];
        var transaction = new SubmitTransaction(TransactionId.Parse("t"), transfers, null, Metadata.None, default)
        {
            Formulas = new ValueList<Formula>([new Formula(1, 1, 3, Customer, new Amount(7))]),
        };

        await Assert.ThrowsAnyAsync<SynodException>(() => service.RunAsync(service.Client().SubmitAsync(Samples.Bank, transaction)));

        Assert.Equal(
            """{"id":"t","transfers":[{"debit":"customers:42","credit":"b","amount":"5"},"""
            + """{"debit":"customers:42","credit":"c","amount":{"share":"1/3","of":"customers:42","atMost":"7"}}]}""",
            service.Requests[0].Body);
    }

    [Fact]
    public async Task An_amount_beside_a_formula_is_not_lost_without_a_word()
    {
        using var service = new ScriptedService();
        var transaction = new SubmitTransaction(TransactionId.Parse("t"), new Transfer(Customer, AccountId.Parse("b"), new Amount(5)))
        {
            Formulas = new ValueList<Formula>([new Formula(0, 1, 3, Customer, null)]),
        };

        var refused = await Assert.ThrowsAsync<SynodProblemException>(() => service.Client().SubmitAsync(Samples.Bank, transaction));

        Assert.Equal("malformed-request", refused.Problem.Code);
    }

    [Fact]
    public async Task A_person_accepts_the_clock()
    {
        using var service = new ScriptedService().Answers(200, """{"seconds":3600}""");

        Assert.Equal(TimeSpan.FromHours(1), await service.RunAsync(service.Client().AcceptClockAsync()));

        Assert.Equal(new SentRequest("POST", "/v1/clock/accept", "", "application/json"), service.Requests[0]);
    }

    [Fact]
    public async Task Books_are_closed_before_a_date()
    {
        using var service = new ScriptedService().Answers(
            200,
            """
            {"name":"bank","shards":1,"createdAt":"2026-01-31T12:00:00.000000Z","closedBefore":"2026-02-01T00:00:00.000000Z","heads":[]}
            """);

        var ledger = await service.RunAsync(service.Client().CloseBooksAsync(Samples.Bank, new Timestamp(1_769_904_000_000_000)));

        Assert.Equal(
            new SentRequest("PUT", "/v1/ledgers/bank/closed", """{"before":"2026-02-01T00:00:00.000000Z"}""", "application/json"),
            service.Requests[0]);
        Assert.Equal(new Timestamp(1_769_904_000_000_000), ledger.ClosedBefore);
    }

    [Fact]
    public async Task Several_accounts_are_read_at_once()
    {
        using var service = new ScriptedService().Answers(200, $$"""{"accounts":[{{AccountJson()}},{{AccountJson(credits: "1")}}]}""");

        var accounts = await service.RunAsync(service.Client().ReadAccountsAsync(Samples.Bank, [AccountId.Parse("a/b"), Customer]));

        Assert.Equal("/v1/ledgers/bank/accounts?id=a%2Fb&id=customers%3A42", service.Requests[0].Target);
        Assert.Equal(["2500", "1"], accounts.Select(a => a.CreditsPosted.ToString()));
        Assert.Equal(new HeldAmounts(Amount.Zero, new Amount(7)), accounts[0].Held);
    }

    [Fact]
    public async Task The_past_is_asked_for_with_its_date_and_with_what_was_known()
    {
        using var service = new ScriptedService().Answers(200, $$"""
            {"accounts":[{{AccountJson()}}],"effectiveBefore":"2026-01-01T00:00:00.000000Z","known":"0.17,1.23"}
            """);

        var before = new Timestamp(1_767_225_600_000_000);
        var past = await service.RunAsync(service.Client().ReadAccountsBeforeAsync(Samples.Bank, [Customer], before, "0.17,1.23"));

        Assert.Equal(
            "/v1/ledgers/bank/accounts?id=customers%3A42&effectiveBefore=2026-01-01T00%3A00%3A00.000000Z&known=0.17%2C1.23",
            service.Requests[0].Target);
        Assert.Equal((before, "0.17,1.23", 1), (past.EffectiveBefore, past.Known, past.Accounts.Count));
    }

    [Fact]
    public async Task A_list_of_accounts_is_followed_from_page_to_page()
    {
        const string ada = """
            {"id":"sellers:ada","asset":"EUR/2","normalSide":"credit","overdraft":"0","debitsPosted":"1","creditsPosted":"3",
             "debitsPending":"0","creditsPending":"0","balance":"2","held":{"debits":"0","credits":"7"}}
            """;
        using var service = new ScriptedService()
            .Answers(200, $$"""{"accounts":[{{ada}}],"next":"-_8"}""").Answers(200, """{"accounts":[],"next":null}""");

        var accounts = await service.RunAsync(
            service.Client().FindAccountsAsync(Samples.Bank, new() { Prefix = "sellers:", Asset = Asset.Parse("EUR/2") }, pageSize: 1)
                .ToArrayAsync().AsTask());

        const string first = "/v1/ledgers/bank/accounts?prefix=sellers%3A&asset=EUR%2F2&limit=1";
        Assert.Equal([first, first + "&cursor=-_8"], service.Requests.Select(request => request.Target));
        Assert.Equal(
            new AccountSummary(
                AccountId.Parse("sellers:ada"), Asset.Parse("EUR/2"), NormalSide.Credit, Overdraft.None, new Amount(1), new Amount(3),
                Amount.Zero, Amount.Zero, 2, new HeldAmounts(Amount.Zero, new Amount(7))),
            Assert.Single(accounts));
    }

    [Fact]
    public async Task Transactions_are_found_by_all_that_is_said()
    {
        using var service = new ScriptedService()
            .Answers(200, """{"transactions":[],"next":"7w"}""")
            .Answers(200, $$"""{"transactions":[{{Samples.TransactionJson()}}],"next":null}""");
        Assert.True(Metadata.TryCreate([new("order/1", "a&b")], out var metadata, out _));
        var query = new TransactionQuery
        {
            Reference = Reference.Parse("ORD 1"),
            Metadata = metadata,
            Account = AccountId.Parse("cash"),
            Status = TransactionStatus.Pending,
            Asset = Asset.Parse("EUR/2"),
            MinAmount = new Amount(5),
            MaxAmount = new Amount(7),
            EffectiveFrom = Timestamp.From(new DateTimeOffset(2026, 1, 31, 12, 0, 0, TimeSpan.Zero)),
        };

        var transactions = await service.RunAsync(
            service.Client().ListTransactionsAsync(Samples.Bank, query, pageSize: 9).ToArrayAsync().AsTask());

        const string first = "/v1/ledgers/bank/transactions?reference=ORD%201&metadata.order%2F1=a%26b&account=cash&status=pending"
            + "&asset=EUR%2F2&minAmount=5&maxAmount=7&effectiveFrom=2026-01-31T12%3A00%3A00.000000Z&limit=9";
        Assert.Equal([first, first + "&cursor=7w"], service.Requests.Select(request => request.Target));
        Assert.Single(transactions);
    }

    [Fact]
    public async Task A_list_is_read_as_CSV_with_the_names_of_its_columns_once()
    {
        using var service = new ScriptedService()
            .Answers(200, "id,reference\r\nt-2,\"a\nb\"\r\n", type: "text/csv", link: "<?limit=1&cursor=7w>; rel=\"next\"")
            .Answers(200, "id,reference\r\nt-1,\r\n", type: "text/csv");

        var list = service.Client().ListTransactionsAsync(Samples.Bank, pageSize: 1);
        var records = await service.RunAsync(list.ReadCsvAsync().ToArrayAsync().AsTask());

        Assert.Equal(["id,reference\r\n", "t-2,\"a\nb\"\r\n", "t-1,\r\n"], records);
        Assert.Equal(
            [("/v1/ledgers/bank/transactions?limit=1", "text/csv"), ("/v1/ledgers/bank/transactions?limit=1&cursor=7w", "text/csv")],
            service.Requests.Select(request => (request.Target, request.Accept)));
    }

    [Fact]
    public async Task A_service_that_has_no_CSV_is_not_taken_for_an_empty_list()
    {
        using var service = new ScriptedService().Answers(200, """{"balances":[]}""");
        await Assert.ThrowsAsync<SynodProtocolException>(
            () => service.RunAsync(service.Client().SumBalancesAsync(Samples.Bank, new()).ReadCsvAsync().ToArrayAsync().AsTask()));
    }

    [Fact]
    public async Task Events_go_on_where_the_page_before_ended()
    {
        static string Happened(int index) => $$$"""
            {"specversion":"1.0","id":"0.{{{index}}}","source":"/v1/ledgers/bank","type":"synod.posted","subject":"t-{{{index}}}",
             "time":"2026-01-31T12:00:00Z","datacontenttype":"application/json","cursor":"c{{{index}}}",
             "data":{"transaction":{"id":"t-{{{index}}}","transfers":[],"reference":"","metadata":{},"reverses":null} } }
            """;
        using var service = new ScriptedService()
            .Answers(200, $$"""{"events":[{{Happened(1)}},{{Happened(2)}}],"next":"n2"}""")
            .Answers(200, """{"events":[],"next":"n3"}""")
            .Answers(200, $$"""{"events":[{{Happened(4)}}],"next":"n4"}""");

        var events = service.Client().WatchAsync(Samples.Bank, SynodClient.Now, "sellers:", [EventType.PendingPosted, EventType.Posted]);
        var seen = await service.RunAsync(events.Take(3).ToArrayAsync().AsTask());

        Assert.Equal(["c1", "c2", "c4"], seen.Select(happened => happened.Cursor));
        Assert.Equal(TransactionId.Parse("t-4"), seen[2].Data.Transaction!.Id);
        const string path = "/v1/ledgers/bank/events?prefix=sellers%3A&kind=pending-posted&kind=posted&limit=1000&wait=";
        Assert.Equal(
            [path + "0&after=now", path + "8&after=n2", path + "8&after=n3"], service.Requests.Select(request => request.Target));
    }

    [Fact]
    public async Task Events_outlast_an_outage_and_end_at_a_refusal()
    {
        using var service = new ScriptedService { Policy = new() { MaxAttempts = 1 } }
            .Answers(200, """{"events":[],"next":"n1"}""")
            .Breaks(HttpRequestError.ConnectionError)
            .Refuses(503, ProblemCodes.Stopped)
            .Answers(500, "<h1>A proxy</h1>")
            .Answers(200, """{"events":[],"next":"n2"}""")
            .Refuses(410, ProblemCodes.HistoryLost);

        var events = service.Client().WatchAsync(Samples.Bank, SynodClient.Now);
        var refusal = await Assert.ThrowsAsync<SynodProblemException>(() => service.RunAsync(events.FirstAsync().AsTask()));

        Assert.Equal(410, refusal.Status);
        Assert.Equal(["now", "n1", "n1", "n1", "n1", "n2"], service.Requests.Select(request => request.Target.Split("after=")[1]));
    }

    [Fact]
    public async Task Events_of_an_address_that_never_responded_end_with_the_retries()
    {
        using var service = new ScriptedService { Policy = new() { MaxAttempts = 1 } }.Breaks(HttpRequestError.ConnectionError);

        var events = service.Client().WatchAsync(Samples.Bank);

        await Assert.ThrowsAsync<SynodUnavailableException>(() => service.RunAsync(events.FirstAsync().AsTask()));
    }

    [Fact]
    public void An_API_key_loses_its_line_end_and_is_refused_with_one_inside()
    {
        Assert.Equal("synod_secret", new SynodClientOptions { ApiKey = "synod_secret\r\n" }.ApiKey);
        Assert.Throws<ArgumentException>(() => new SynodClientOptions { ApiKey = "synod_\nsecret" });
    }

    [Fact]
    public async Task Balances_are_asked_for_by_group_and_time()
    {
        const string body = """
            {"balances":[{"group":"sellers:eu","asset":"EUR/2","accounts":3,"debits":"500","credits":"2500","balance":"2000"}]}
            """;
        using var service = new ScriptedService().Answers(200, body).Answers(200, body);

        var balances = await service.RunAsync(service.Client().SumBalancesAsync(Samples.Bank, new()).ToArrayAsync().AsTask());
        var then = new Timestamp(1_769_860_800_000_000);
        var sellers = new BalanceQuery { Prefix = "sellers:", Group = 2 };
        await service.RunAsync(service.Client().SumBalancesAsync(Samples.Bank, sellers, then).ToArrayAsync().AsTask());

        Assert.Equal([new GroupBalance("sellers:eu", Asset.Parse("EUR/2"), 3, 500, 2500, 2000)], balances);
        Assert.Equal(
            ["/v1/ledgers/bank/balances", "/v1/ledgers/bank/balances?prefix=sellers%3A&group=2&at=2026-01-31T12%3A00%3A00.000000Z"],
            service.Requests.Select(request => request.Target));
    }

    [Theory]
    [InlineData(".")]
    [InlineData("..")]
    public async Task An_id_that_no_path_can_carry_is_refused(string id)
    {
        using var service = new ScriptedService();

        await Assert.ThrowsAsync<ArgumentException>(() => service.Client().ReadAccountAsync(Samples.Bank, AccountId.Parse(id)));
    }

    [Fact]
    public async Task A_transaction_says_all_of_itself()
    {
        using var service = new ScriptedService().Answers(201, Samples.TransactionJson()).Answers(201, Samples.TransactionJson());
        Assert.True(Metadata.TryCreate([new("memo", "opening")], out var metadata, out _));

        var written = await service.RunAsync(service.Client().SubmitAsync(Samples.Bank, Samples.Payment with
        {
            Pending = new PendingTerms(3_600),
            Metadata = metadata,
            Reference = Reference.Parse("2026/0001"),
        }));
        await service.RunAsync(service.Client().SubmitAsync(Samples.Bank, Samples.Payment with { Pending = new PendingTerms(null) }));

        Assert.Equal(
            """{"id":"t-1","transfers":[{"debit":"cash","credit":"customers:42","amount":"2500"}],"pending":"""
            + """{"timeout":3600},"metadata":{"memo":"opening"},"reference":"2026/0001"}""",
            service.Requests[0].Body);
        Assert.Equal(
            """{"id":"t-1","transfers":[{"debit":"cash","credit":"customers:42","amount":"2500"}],"pending":{}}""",
            service.Requests[1].Body);
        Assert.Equal(TransactionStatus.Posted, written.Value.Status);
        Assert.Equal(1, written.Value.Timestamp.Microseconds % 1_000_000);
    }

    [Fact]
    public async Task Reservations_are_posted_voided_and_reversed_at_their_paths()
    {
        using var service = new ScriptedService();
        for (var i = 0; i < 4; i++)
        {
            service.Answers(201, Samples.TransactionJson());
        }

        var (client, id) = (service.Client(), TransactionId.Parse("t-1"));
        await service.RunAsync(client.PostAsync(Samples.Bank, id));
        await service.RunAsync(client.PostAsync(Samples.Bank, id, [Amount.Parse("1000")]));
        await service.RunAsync(client.VoidAsync(Samples.Bank, id));
        await service.RunAsync(client.ReverseAsync(
            Samples.Bank, new ReverseTransaction(TransactionId.Parse("t-2"), id, Metadata.None, default)));

        Assert.Equal(
            [
                ("/v1/ledgers/bank/transactions/t-1/post", ""),
                ("/v1/ledgers/bank/transactions/t-1/post", """{"amounts":["1000"]}"""),
                ("/v1/ledgers/bank/transactions/t-1/void", ""),
                ("/v1/ledgers/bank/transactions/t-1/reverse", """{"id":"t-2"}"""),
            ],
            service.Requests.Select(r => (r.Target, r.Body)));
    }

    [Fact]
    public async Task Dates_are_said_where_they_are_given()
    {
        using var service = new ScriptedService()
            .Answers(201, Samples.TransactionJson()).Answers(201, Samples.TransactionJson()).Answers(201, Samples.TransactionJson());
        var (client, date) = (service.Client(), new Timestamp(1_000_000));
        await service.RunAsync(client.SubmitAsync(Samples.Bank, Samples.Payment with { EffectiveAt = date }));
        await service.RunAsync(client.PostAsync(Samples.Bank, new PostPending(TransactionId.Parse("t-1"), null) { EffectiveAt = date }));
        await service.RunAsync(client.ReverseAsync(
            Samples.Bank,
            new ReverseTransaction(TransactionId.Parse("t-2"), TransactionId.Parse("t-1"), Metadata.None, default) { EffectiveAt = date }));

        Assert.Equal(
            [
                """{"id":"t-1","transfers":[{"debit":"cash","credit":"customers:42","amount":"2500"}],"""
                + "\"effectiveAt\":\"1970-01-01T00:00:01.000000Z\"}",
                """{"effectiveAt":"1970-01-01T00:00:01.000000Z"}""",
                """{"id":"t-2","effectiveAt":"1970-01-01T00:00:01.000000Z"}""",
            ],
            service.Requests.Select(r => r.Body));
    }

    [Fact]
    public async Task A_statement_is_read_page_by_page()
    {
        using var service = new ScriptedService()
            .Answers(200, StatementJson("\"9\"", 11, 10)).Answers(200, StatementJson("null", 8));

        var indexes = new List<ulong>();
        await foreach (var item in service.Client().ReadStatementAsync(Samples.Bank, Customer, pageSize: 2))
        {
            indexes.Add(item.Index);
            Assert.Equal(StatementKind.PendingPosted, item.Kind);
            Assert.Equal(-2_500, item.CreditPending);
        }

        Assert.Equal([11UL, 10UL, 8UL], indexes);
        Assert.EndsWith("/accounts/customers%3A42/entries?limit=2", service.Requests[0].Target, StringComparison.Ordinal);
        Assert.EndsWith("/entries?limit=2&cursor=9", service.Requests[1].Target, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_block_is_asked_for_as_bytes()
    {
        using var service = new ScriptedService().Answers(200, "block", type: "application/octet-stream");

        var block = await service.RunAsync(service.Client().ReadBlockAsync(Samples.Bank, 3, 17));

        Assert.Equal("block"u8, block);
        Assert.Equal(
            new SentRequest("GET", "/v1/ledgers/bank/shards/3/blocks/17", "", "application/octet-stream"), service.Requests[0]);
    }

    private static string AccountJson(string credits = "2500", string balance = "2500") =>
        $$"""
        {"id":"customers:42","asset":"USD/2","normalSide":"credit","overdraft":"0","metadata":{"name":"Ada"},
         "metadataSalt":null,"openedAt":"2026-01-31T12:00:00.000000Z","debitsPosted":"0","creditsPosted":"{{credits}}",
         "debitsPending":"0","creditsPending":"0","balance":"{{balance}}",
         "held":{"debits":"0","credits":"7"},"seen":{{Samples.Seen}}}
        """;

    private static string StatementJson(string next, params int[] indexes)
    {
        var entries = string.Join(',', indexes.Select(i =>
            $$"""
            {"index":{{i}},"height":4,"timestamp":"2026-01-31T12:00:00.000000Z","kind":"pending-posted","transaction":"t-1",
             "reference":"","debitPosted":"0","creditPosted":"2500","debitPending":"0","creditPending":"-2500","balance":"2500"}
            """));
        return $$"""{"account":"customers:42","asset":"USD/2","entries":[{{entries}}],"next":{{next}},"seen":{{Samples.Seen}}}""";
    }
}
