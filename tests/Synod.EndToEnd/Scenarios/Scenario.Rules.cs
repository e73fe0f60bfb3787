using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Contract;
using static Synod.Scenarios.Bank;

namespace Synod.Scenarios;

// docs/reference/api/: "Totals", "Bounds", "Posted at a date", "Chart of accounts" and "The balance at a closed month's end".
public partial class Scenario
{
    private const string ChartRules = """
        "rules": [{"accounts": "bank:*", "asset": "USD/2", "normalSide": "debit", "overdraft": "unlimited"},
                  {"accounts": "customers:*:promo", "asset": "USD/2", "with": ["bank:*"]}, {"accounts": "my:*"}]
        """;

    [ContractFact]
    public Task Twenty_holds_at_once_all_succeed_and_take_promotional_credit_first() => RunAsync(Feature.Rules, async bank =>
    {
        await bank.PayAsync("my:promo", 100).Is(201);
        await bank.PayAsync("my:paid", 10_000, credit: "my:bob").Is(201);

        var holds = await Task.WhenAll(Enumerable.Range(0, 20).Select(i => bank.SubmitAsync(Job($"my:{i}", 60, "," + Pending)).Is(201)));

        Assert.Equal(
            ["60 0", "40 20", .. Enumerable.Repeat("0 60", 18)],
            holds.OrderBy(hold => int.Parse(hold["index"], null)).Select(hold => hold["transfers.*.amount"]));
    });

    [ContractFact]
    public Task A_total_is_posted_from_its_transfers_in_order() => RunAsync(Feature.Rules, async bank =>
    {
        const string Post = "transactions/my:job/post";
        var job = Job("my:job", 30, """, "pending": {"timeout": 600}""");
        await bank.PayAsync("my:promo", 5).Is(201);
        await bank.SubmitAsync(job).Refuses("422 insufficient-funds");
        await bank.PayAsync("my:paid", 100, credit: "my:bob").Is(201);

        var held = await bank.SubmitAsync(job).Is(201, "total=30", "transfers.*.amount=5 25");
        Assert.Contains("\"total\":\"30\"", (await BlockOfAsync(bank, held)).Text, StringComparison.Ordinal);
        await bank.SubmitAsync(job).Is(200, "transfers.*.amount=5 25");
        await bank.SubmitAsync(job.Replace("30", "31", StringComparison.Ordinal)).Refuses("409 transaction-conflict");
        await bank.PostAsync(Post, """{"id": "my:part", "total": "3"}""").Is(201, "transfers.*.amount=3 0");
        await bank.PostAsync(Post, """{"id": "my:part", "total": "3"}""").Is(200);
        await bank.PostAsync(Post, """{"total": "28"}""").Refuses("422 amount-exceeds-pending");
        await bank.PostAsync(Post, """{"total": "10"}""").Is(201, "resolution.transfers.*.amount=2 8");
        Assert.IsType<PendingPosted>(await ProvenAsync(bank, "transactions/my:job/receipt"));
        await bank.SubmitAsync(Job("my:rest", 92)).Is(201, "status=posted", "transfers.*.amount=0 92");

        await bank.PayAsync("my:plain", 5, Pending).Is(201);
        await bank.PostAsync("transactions/my:plain/post", """{"total": "1"}""").Refuses("422 amount-exceeds-pending");
        await bank.PostAsync("accounts", """[{"id": "my:y", "asset": "JPY/0", "overdraft": "9"}, {"id": "my:z", "asset": "JPY/0"}]""");
        await bank.SubmitAsync(
            Transaction("my:mixed", "\"total\": \"1\"", Transfer("my:ada", "my:cash", "null"), Transfer("my:y", "my:z", "null")))
            .Refuses("422 asset-mismatch");
    });

    [ContractFact]
    public Task A_bound_counts_what_is_reserved() => RunAsync(Feature.Rules, async bank =>
    {
        const string Cap = """ "bounds": [{"account": "my:ada", "atMost": "150"}] """;
        const string Floor = """ "bounds": [{"account": "my:ada", "atLeast": "10"}] """;
        await bank.PayAsync("my:coming", 100, Pending).Is(201);

        await bank.PayAsync("my:1", 51, Cap).Refuses("422 out-of-bounds");
        await bank.PayAsync("my:1", 50, Cap).Is(201, """bounds=[{"account":"my:ada","atMost":"150"}]""");
        await bank.PayAsync("my:1", 50, Cap).Is(200);
        await bank.PayAsync("my:1", 50).Refuses("409 transaction-conflict");
        await bank.PayAsync("my:2", 41, $"{Floor}, {Pending}", "my:ada", "my:bob").Refuses("422 out-of-bounds");
        await bank.PayAsync("my:2", 40, $"{Floor}, {Pending}", "my:ada", "my:bob").Is(201);
        Assert.Single((await ProvenAsync(bank, "transactions/my:1/receipt")).Additions!.Bounds!);
    });

    [ContractFact]
    public Task A_reservation_is_posted_at_its_date() => RunAsync(Feature.Rules, async bank =>
    {
        await bank.PayAsync("my:late", 1, PostAt("2099-01-01")).Is(201, "status=pending", "postAt=2099-01-01T00:00:00.000000Z");
        await bank.PostAsync("transactions/my:late/void").Is(201);

        var past = await bank.PayAsync("my:past", 2, PostAt("2026-01-01")).Is(201, "effectiveAt=2026-01-01T00:00:00.000000Z");
        await bank.PayAsync("my:past", 2, PostAt("2026-01-01")).Is(200);
        await bank.PayAsync("my:past", 2, PostAt("2026-01-02")).Refuses("409 transaction-conflict");
        await bank.PostAsync("transactions/my:past/post").Refuses("422 already-posted");
        await bank.PostAsync("transactions/my:past/void").Refuses("422 already-posted");

        var soon = Timestamp.From(DateTimeOffset.Parse(past["timestamp"], null).AddSeconds(1)).ToString();
        await bank.PayAsync("my:soon", 4, PostAt(soon)).Is(201);
        await bank.UntilAsync("transactions/my:soon", answer => answer["status"] == "posted").Is(200, "effectiveAt=" + soon);
        await bank.PutAsync("closed", """{"before": "2026-02"}""").Is(200);
        await bank.GetAsync(Ada).Is(200, "balance=6");
        await bank.PayAsync("my:closed", 1, PostAt("2026-01-31")).Refuses("422 period-closed");
    });

    [ContractFact]
    public Task A_chart_opens_accounts_and_keeps_them_apart() => RunAsync(Feature.Rules, async bank =>
    {
        const string Promo = "customers:1:promo";
        await bank.GetAsync("chart").Is(200, "revision=0", "complete=true", "rules=[]");
        await bank.PutAsync("chart", $$"""{"revision": 0, {{ChartRules}}}""").Is(200, "revision=1");
        var head = (await bank.GetAsync(""))["heads.0.height"];
        await bank.GetAsync("shards/0/blocks/" + head).Is(200, "entries.0.kind=chart-set", "entries.0.rules.2.accounts=my:*");
        await bank.PutAsync("chart", $$"""{"revision": 0, {{ChartRules}}}""").Is(200, "revision=1");
        await bank.PutAsync("chart", """{"revision": 0, "rules": []}""").Refuses("409 chart-changed");
        await bank.PutAsync("chart", $$"""{"rules": [{{string.Join(',', Enumerable.Repeat("""{"accounts": "a"}""", 700))}}]}""")
            .Refuses("422 limit-reached");
        await bank.GetAsync("chart").Is(200, "complete=true", "rules.1.overdraft=0", "rules.1.with.*=bank:*");

        await bank.PostAsync("accounts", """{"id": "other", "asset": "USD/2"}""").Refuses("422 against-chart");
        await bank.PostAsync("accounts", """{"id": "bank:2", "asset": "USD/2"}""").Refuses("422 against-chart");
        await bank.PayAsync("my:1", 5, "", Promo, "bank:1").Refuses("422 insufficient-funds");
        await bank.GetAsync("accounts/" + Promo).Refuses("404 account-not-found");
        await bank.PayAsync("my:1", 5, "", "bank:1", "my:eve").Refuses("422 account-not-found");
        await bank.PayAsync("my:1", 5, "", "bank:1", Promo).Is(201);
        await bank.GetAsync("accounts/bank:1").Is(200, "balance=5", "normalSide=debit", "overdraft=unlimited");
        await bank.PayAsync("my:2", 1, "", Promo, "my:ada").Refuses("422 against-chart");
        await bank.PayAsync("my:2", 1, "", "my:cash", Promo).Refuses("422 against-chart");
        await bank.SubmitAsync(Transaction(
            "my:2", "\"total\": \"3\"", Transfer("customers:2:promo", "bank:1", "null"), Transfer(Promo, "bank:1", "null")))
            .Is(201, "transfers.*.amount=0 3");
    });

    [ContractFact]
    public Task A_declared_chart_refuses_edits_until_it_is_released() => RunAsync(Feature.Rules, async bank =>
    {
        const string Rules = """ "rules": [{"accounts": "*"}]""";
        var own = new string('a', 32);
        var former = new string('b', 32);
        var declare = $$""" "declare": {"version": 2, "fingerprint": "{{own}}", "allowsEdits": false, "replaces": ["{{former}}"]}""";
        await bank.PutAsync("chart", $$"""{"revision": 0, {{Rules}}, {{declare}}}""").Is(200, "revision=1");
        await bank.PutAsync("chart", $$"""{"revision": 0, {{Rules}}, {{declare}}}""").Is(200, "revision=1");
        await bank.GetAsync("chart").Is(200, "declaration.version=2", "declaration.allowsEdits=false", "declaration.replaces.0=" + former);
        await bank.PutAsync("chart", """{"rules": []}""").Refuses("409 ledger-conflict");

        await bank.PutAsync("chart", $$"""{"revision": 1, {{Rules}}, "release": true}""").Is(200, "revision=2");
        await bank.PutAsync("chart", """{"rules": []}""").Is(200, "revision=3");
    });

    [ContractFact]
    public Task One_entry_proves_the_balance_at_a_closed_months_end() => RunAsync(Feature.Closing, async bank =>
    {
        const string January = Ada + "/proof/2026-01";
        await bank.PayAsync("my:1", 7, Dated("2026-01-31T23:59:59Z")).Is(201);
        await bank.PayAsync("my:2", 20, Dated("2026-02-01")).Is(201);
        await bank.PutAsync(January).Refuses("422 books-open");
        await bank.PutAsync("closed", """{"before": "2026-02-15"}""").Is(200);

        await bank.GetAsync(January).Refuses("404 not-found");
        var first = Receipt.Parse((await bank.PutAsync(January).Is(201)).Text);
        var again = Receipt.Parse((await bank.PutAsync(January).Is(200)).Text);
        var stated = Assert.IsType<ClosedBalanceStated>(await ProvenAsync(bank, January));

        // A block may be signed again, with another nonce. So the two signatures are verified, and all else is compared.
        var keys = await KeysAsync(bank);
        Assert.All([first, again], receipt => Assert.Equal(stated, LedgerReceipt.Verify(receipt.ToString(), keys).Subject.Entry));
        Assert.Equal(first, again with { Note = new SignedNote(again.Note.Text, first.Note.Signatures) });
        Assert.Equal("7 2026-02-01T00:00:00.000000Z", $"{stated.Balance} {stated.Before}");
        var seen = await bank.GetAsync(Ada);
        await bank.GetAsync($"shards/{seen["seen.shard"]}/blocks/{seen["seen.height"]}").Is(200, "entries.0.credits=7");
        await bank.PutAsync(Ada + "/proof/2026-02").Refuses("422 books-open");
        await bank.PutAsync("accounts/my:none/proof/2026-01").Refuses("404 account-not-found");
    });

    [ContractFact]
    public Task Malformed_rules_are_named_by_their_paths() => RunAsync(async bank =>
    {
        const string Valid = """{"account": "my:ada", "atMost": "1"}""";
        await bank.PayAsync("my:1", 1, "\"total\": \"1\"").IsMalformed("$.total");
        await bank.SubmitAsync(Job("my:1", 0)).IsMalformed("$.total");
        await bank.PostAsync("transactions/my:1/post", """{"total": "1", "amounts": ["1"]}""").IsMalformed("$.total");
        foreach (var bounds in new[] { "", $"{Valid}, {Valid}", """{"account": "my:ada"}""", """{"account": "my:bob", "atMost": "1"}""" })
        {
            await bank.PayAsync("my:1", 1, $"\"bounds\": [{bounds}]").IsMalformed("$.bounds");
        }

        await bank.PayAsync("my:1", 1, """ "pending": {"timeout": 5, "postAt": "2099-01-01"} """).IsMalformed("$.pending.postAt");
        await bank.PayAsync("my:1", 1, PostAt("1970-01-01T00:00:00Z")).IsMalformed("$.pending.postAt");
        await bank.PostAsync("transactions/my:1/reverse", $$"""{"id": "my:2", {{PostAt("2099-01-01")}}}""").IsMalformed("$.pending");
        await bank.PutAsync("chart", """{"rules": [{"accounts": "a*"}, {"accounts": "a", "overdraft": "0"}, {"with": [1]}]}""")
            .IsMalformed("$.rules[0] $.rules[1] $.rules[2].accounts $.rules[2].with[0]");
        await bank.PutAsync(Ada + "/proof/2026").IsMalformed("path.month");
        await bank.GetAsync(Ada + "/proof/9999-12").IsMalformed("path.month");
    });

    // Ada's account is the promotional credit, and Bob's the paid one.
    private static string Job(string id, int total, string more = "") => Transaction(
        id, $"\"total\": \"{total}\"{more}",
        """{"debit": "my:ada", "credit": "my:cash"}""", """{"debit": "my:bob", "credit": "my:cash"}""");

    private static string PostAt(string date) => $$""" "pending": {"postAt": "{{date}}"} """;

    private static Task<Answer> BlockOfAsync(Bank bank, Answer made) => bank.GetAsync($"shards/{made["shard"]}/blocks/{made["height"]}");

    private static async Task<Entry> ProvenAsync(Bank bank, string path) =>
        LedgerReceipt.Verify(await bank.TextAsync(path), await KeysAsync(bank)).Subject.Entry;
}
