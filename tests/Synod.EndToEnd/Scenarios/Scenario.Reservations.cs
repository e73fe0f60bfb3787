using Synod.Storage.Contract;
using static Synod.Scenarios.Bank;

namespace Synod.Scenarios;

// docs/reference/api/transactions.md: reservations and refunds.
public partial class Scenario
{
    private const string Order = "transactions/my:order";
    private const string Reverse = Order + "/reverse";

    [ContractFact]
    public Task A_reservation_ends_once() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:order", 25, Pending).Is(201, "status=pending", "expiresAt=null");
        await bank.PostAsync(Reverse, """{"id": "my:back"}""").Refuses("422 not-posted");
        await bank.PostAsync(Order + "/post", """{"amounts": ["26"]}""").Refuses("422 amount-exceeds-pending");
        await bank.PostAsync(Order + "/post", """{"amounts": ["1", "1"]}""").Refuses("422 amount-exceeds-pending");
        await bank.PostAsync(Order + "/post", """{"amounts": ["10"]}""").Is(201, "status=posted", "resolution.transfers.0.amount=10");
        await bank.PostAsync(Order + "/post", """{"amounts": ["10"]}""").Is(200);
        await bank.PostAsync(Order + "/void").Refuses("422 already-posted");

        Assert.NotEqual("null", (await bank.PayAsync("my:2", 5, """ "pending": {"timeout": 3600}""").Is(201))["expiresAt"]);
        await bank.PostAsync("transactions/my:2/void").Is(201, "status=voided", "resolution.transfers=[]");
        await bank.PostAsync("transactions/my:2/void").Is(200);
        await bank.PostAsync("transactions/my:2/post").Refuses("422 already-voided");
        await bank.GetAsync(Ada).Is(200, "creditsPosted=10", "creditsPending=0");

        await bank.PostAsync("transactions/my:2/reverse", """{"id": "my:back"}""").Refuses("422 not-posted");
        await bank.PostAsync(Reverse, """{"id": "my:back"}""").Is(201, "transfers.*.amount=10");
    });

    [ContractFact]
    public Task A_payment_is_not_pending_and_is_reversed_once() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:order", 25).Is(201);
        await bank.PostAsync(Order + "/post").Refuses("422 not-pending");
        await bank.PostAsync(Order + "/void").Refuses("422 not-pending");

        var back = await bank.PostAsync(Reverse, """{"id": "my:a/2"}""")
            .Is(201, "id=my:a/2", "reverses=my:order", """transfers=[{"debit":"my:ada","credit":"my:cash","amount":"25"}]""");

        Assert.EndsWith("a%2F2", back.Headers["Location"], StringComparison.Ordinal);
        await bank.PostAsync(Reverse, """{"id": "my:a/2", "reference": "other"}""").Refuses("409 transaction-conflict");
        foreach (var (verb, body) in new[] { ("post", null), ("void", null), ("reverse", """{"id": "my:9"}""") })
        {
            await bank.PostAsync("transactions/my:none/" + verb, body).Refuses("404 transaction-not-found");
            await bank.PostAsync("/v1/ledgers/nobody/transactions/my:order/" + verb, body).Refuses("404 ledger-not-found");
        }
    });

    [ContractFact]
    public Task Each_part_of_a_reservation_is_a_transaction_of_its_own() => RunAsync(async bank =>
    {
        await OrderAsync(bank, Pending + """, "reference": "ORD-7" """);

        var part = await bank.PostAsync(Order + "/post", """{"id": "my:ship-1", "amounts": ["40", "0"]}""")
            .Is(201, "status=posted", "partOf=my:order", "originalReference=ORD-7");
        Assert.Equal(bank.Path + "/transactions/my:ship-1", Uri.UnescapeDataString(part.Headers["Location"]));
        await bank.GetAsync(Ada).Is(200, "creditsPosted=40", "creditsPending=60");
        await bank.GetAsync(Order).Is(200, "status=pending");
        await bank.PostAsync(Order + "/post", """{"id": "my:ship-2", "amounts": ["61", "0"]}""").Refuses("422 amount-exceeds-pending");

        await bank.PostAsync(Order + "/post", $$"""{"id": "my:ship-2", "amounts": ["20", "30"], {{Dated("2026-01-31")}}}""")
            .Is(201, "effectiveAt=2026-01-31T00:00:00.000000Z");
        await bank.PostAsync(Order + "/post").Is(201);
        await bank.PostAsync(Order + "/post").Is(200);
        await bank.GetAsync("accounts?id=my:ada&id=my:bob").Is(200, "accounts.*.creditsPosted=100 30", "accounts.*.creditsPending=0 0");

        await bank.PostAsync("transactions/my:ship-1/reverse", """{"id": "my:back-1"}""").Is(201);
        await bank.PostAsync(Reverse, """{"id": "my:back-2"}""").Is(201);
        await bank.GetAsync(Ada).Is(200, "balance=20");
        await bank.TextAsync("transactions/my:ship-1/receipt");
        Assert.Equal("my:back-1 my:back-2 my:ship-1 my:ship-2", Sorted(await bank.FindAsync("originalReference=ORD-7")));
        Assert.All(
            await bank.CsvAsync("transactions"),
            row => Assert.Equal(row.Split(',')[1] == "my:order", row.Contains(",ORD-7,", StringComparison.Ordinal)));
        foreach (var list in new[] { "journal", Ada + "/entries", "accounts/my:bob/entries?order=effective" })
        {
            var rows = await bank.CsvAsync(list);
            Assert.Contains(rows, row => row.Contains("my:ship-2", StringComparison.Ordinal));
            Assert.All(rows[1..], row => Assert.NotEqual(
                row.Contains("my:back-", StringComparison.Ordinal), row.Contains(",ORD-7,", StringComparison.Ordinal)));
        }
    });

    [ContractFact]
    public Task A_reservation_is_listed_and_found_with_the_amount_that_it_posted() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:order", 6000, Pending).Is(201);
        Assert.Equal("my:order", await bank.FindAsync("minAmount=6000"));
        await bank.PostAsync(Order + "/post", """{"amounts": ["3725"]}""").Is(201);

        Assert.Contains("my:order,posted,my:cash,my:ada,USD/2,37.25,", (await bank.CsvAsync("transactions"))[1], StringComparison.Ordinal);
        string[] filters = ["maxAmount=3725", "asset=USD/2&sum=3725", "account=my:ada&maxAmount=3725&order=effective"];
        foreach (var filter in filters)
        {
            Assert.Equal(("my:order", ""), (await bank.FindAsync(filter), await bank.FindAsync(filter + "&postedAmounts=false")));
        }

        Assert.Equal("", await bank.FindAsync("minAmount=6000"));
        Assert.Equal("my:order", await bank.FindAsync("minAmount=6000&postedAmounts=false"));
        await bank.GetAsync("transactions?postedAmounts=yes").IsMalformed("query.postedAmounts");
    });

    [ContractFact]
    public Task Parts_at_once_take_no_more_than_was_reserved() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:order", 25, Pending).Is(201);

        var answers = await Task.WhenAll(Enumerable.Range(0, 8).Select(
            client => bank.PostAsync(Order + "/post", $$"""{"id": "my:ship-{{client}}", "amounts": ["5"]}""")));

        Assert.Equal([201, 201, 201, 201, 201, 422, 422, 422], answers.Select(answer => answer.Status).Order());
        await bank.GetAsync(Ada).Is(200, "creditsPosted=25", "creditsPending=0");
        await bank.GetAsync(Order).Is(200, "status=posted");
        await bank.PostAsync(Order + "/void").Refuses("422 already-posted");
    });

    [ContractFact]
    public Task Parts_are_refunded_until_nothing_is_left() => RunAsync(async bank =>
    {
        const string First = """{"id": "my:r-1", "amounts": ["40", "0"], "reference": "broken", "metadata": {"by": "Eve"}}""";
        await OrderAsync(bank);

        await bank.PostAsync(Reverse, First).Is(201, "transfers.*.amount=40", "reference=broken", "metadata.by=Eve");
        await bank.PostAsync(Reverse, First).Is(200);
        await bank.GetAsync(Order).Is(200, "reversedBy=null", "reversals.*=my:r-1");
        await bank.PostAsync(Reverse, """{"id": "my:r-2", "amounts": ["61", "0"]}""").Refuses("422 amount-exceeds-original");
        await bank.PostAsync(Reverse, """{"id": "my:r-2", "amounts": ["1"]}""").Refuses("422 amount-exceeds-original");
        await bank.PostAsync(Reverse, """{"id": "my:r-2"}""").Is(201);

        await bank.GetAsync(Order).Is(200, "reversedBy=my:r-2", "reversals.*=my:r-1 my:r-2");
        await bank.PostAsync(Reverse, """{"id": "my:r-3"}""").Refuses("422 already-reversed");
        await bank.PostAsync(Reverse, """{"id": "my:r-2"}""").Is(200);
        await bank.GetAsync("accounts/my:cash").Is(200, "balance=0");
    });

    [ContractFact]
    public Task An_account_that_has_spent_the_money_owes_its_refund() => RunAsync(async bank =>
    {
        await OrderAsync(bank);
        await bank.PayAsync("my:spent", 100, "", "my:ada", "my:bob").Is(201);

        await bank.PostAsync(Reverse, """{"id": "my:r-1", "amounts": ["60", "0"]}""").Refuses("422 insufficient-funds");
        await bank.PostAsync(Reverse, """{"id": "my:r-1", "amounts": ["60", "0"], "pastOverdraft": true}""").Is(201, "pastOverdraft=true");

        await bank.GetAsync(Ada).Is(200, "balance=-60");
        await bank.PostAsync(Reverse, """{"id": "my:r-2", "amounts": ["41", "0"], "pastOverdraft": true}""")
            .Refuses("422 amount-exceeds-original");
        await bank.PostAsync(Reverse, """{"id": "my:r-2", "pending": {}, "pastOverdraft": true}""").Is(201, "status=pending");
    });

    [ContractFact]
    public Task Eight_clients_at_once_refund_no_more_than_there_was() => RunAsync(async bank =>
    {
        await OrderAsync(bank);

        var refunds = await Task.WhenAll(Enumerable.Range(0, 8).Select(async client =>
        {
            var statuses = new List<int>();
            for (var i = 0; i < 4; i++)
            {
                statuses.Add((await bank.PostAsync(Reverse, $$"""{"id": "my:r-{{client}}-{{i}}", "amounts": ["7", "0"]}""")).Status);
            }

            return statuses;
        }));

        Assert.Equal([.. Enumerable.Repeat(201, 14), .. Enumerable.Repeat(422, 18)], refunds.SelectMany(statuses => statuses).Order());
        await bank.GetAsync(Ada).Is(200, "balance=2");
    });

    [ContractFact]
    public Task A_reserved_refund_counts_until_it_is_voided_or_posted_in_part() => RunAsync(async bank =>
    {
        const string Rest = """{"id": "my:r-2", "pending": {"timeout": 86400}}""";
        await OrderAsync(bank);

        await bank.PostAsync(Reverse, """{"id": "my:r-1", "amounts": ["40", "0"], "pending": {}}""").Is(201);
        await bank.PostAsync(Reverse, Rest).Is(201, "status=pending", "reverses=my:order");
        await ExpectAsync("my:r-2", "my:r-1 my:r-2", balance: 100);
        await bank.PostAsync(Reverse, """{"id": "my:r-3"}""").Refuses("422 already-reversed");
        await bank.PostAsync("transactions/my:r-2/post", """{"id": "my:part"}""").Refuses("422 amount-exceeds-pending");

        // More is left now than the repeated request took.
        await bank.PostAsync("transactions/my:r-1/void").Is(201);
        await ExpectAsync("null", "my:r-2", balance: 100);
        await bank.PostAsync(Reverse, Rest).Is(200);

        await bank.PostAsync("transactions/my:r-2/post", """{"amounts": ["50", "30"]}""").Is(201);
        await ExpectAsync("null", "my:r-2", balance: 50);
        await bank.PostAsync(Reverse, """{"id": "my:r-3", "amounts": ["51", "0"]}""").Refuses("422 amount-exceeds-original");
        await bank.PostAsync(Reverse, """{"id": "my:r-3"}""").Is(201);
        await ExpectAsync("my:r-3", "my:r-2 my:r-3", balance: 0);

        async Task ExpectAsync(string reversedBy, string reversals, int balance)
        {
            await bank.GetAsync(Order).Is(200, "reversedBy=" + reversedBy, "reversals.*=" + reversals);
            await bank.GetAsync(Ada).Is(200, $"balance={balance}");
        }
    });

    private static string Sorted(string words) => string.Join(' ', words.Split(' ').Order(StringComparer.Ordinal));

    /// <summary>Submits <c>my:order</c>, which gives 100 to Ada and 30 to Bob.</summary>
    private static Task<Answer> OrderAsync(Bank bank, string more = "") => bank.SubmitAsync(
        Transaction("my:order", more, Transfer("my:cash", "my:ada", "\"100\""), Transfer("my:cash", "my:bob", "\"30\""))).Is(201);
}
