using Synod.Ledger;
using Synod.Storage.Contract;
using static Synod.Scenarios.Bank;

namespace Synod.Scenarios;

// docs/reference/api/pending.md. With several shards, Ada's payee Bob is on another one, unless the ledger keeps them together.
public partial class Scenario
{
    private const string PastFreeze = "\"pastFreeze\": true";

    [ContractFact]
    public Task Of_two_raises_one_wins_and_the_first_id_leads_to_it() => RunAsync(Feature.Rules, async bank =>
    {
        await AuthorizeAsync(bank);

        var both = await Task.WhenAll(bank.SubmitAsync(Raise("my:300", 300)), bank.SubmitAsync(Raise("my:350", 350)));

        var won = Assert.Single(both, answer => answer.Status == 201)["id"];
        Assert.Equal(won, Assert.Single(both, answer => answer.Problem == "422 already-replaced")["replacedBy"]);
        var accounts = await bank.GetAsync("accounts?id=my:ada&id=my:bob")
            .Is(200, "accounts.0.debitsPending=" + won[3..], "accounts.1.creditsPending=" + won[3..]);
        Assert.True(bank.Shards < 4 || accounts["accounts.0.seen.shard"] != accounts["accounts.1.seen.shard"]);
        await bank.GetAsync(Order).Is(200, "status=voided", "resolution.replacedBy=" + won, "resolution.droppedAccounts=[]");
        await bank.PostAsync(Order + "/void").Refuses("422 already-replaced").Is(422, "replacedBy=" + won);
        await bank.PostAsync(Order + "/post").Refuses("422 already-replaced");
        await bank.PostAsync(Order + "/post", """{"id": "my:part"}""").Refuses("422 already-replaced");
        await bank.PostAsync(Reverse, """{"id": "my:back"}""").Refuses("422 not-posted");

        await bank.PostAsync($"transactions/{won}/void").Is(201);
        await bank.SubmitAsync(Raise("my:late", 9_000, won)).Refuses("422 already-voided");
        await bank.SubmitAsync(Bill("my:bill", 100, won)).Refuses("422 already-voided");
        await bank.GetAsync(Ada).Is(200, "available=1000");
    });

    [ContractFact]
    public Task A_refused_replacement_keeps_the_reservation_and_a_retry_is_harmless() => RunAsync(Feature.Rules, async bank =>
    {
        await AuthorizeAsync(bank);
        await bank.SubmitAsync(Raise("my:order", 1)).IsMalformed("$.replaces");
        await bank.SubmitAsync(Raise("my:1", 1001)).Refuses("422 insufficient-funds");
        await bank.SubmitAsync(Raise("my:2", 1, "my:none")).Refuses("404 transaction-not-found");
        await bank.SubmitAsync(Bill("my:3", 1, null)).Is(201);
        await bank.SubmitAsync(Bill("my:3", 1)).Refuses("409 transaction-conflict");
        await bank.SubmitAsync(Raise("my:4", 1, "my:3")).Refuses("422 not-pending");
        await bank.PostAsync("transactions/my:3/reverse", """{"id": "my:back", "pending": {}}""").Is(201);
        await bank.SubmitAsync(Raise("my:5", 1, "my:back")).Refuses("422 not-replaceable");
        await bank.GetAsync(Ada).Is(200, "debitsPending=200");

        await bank.SubmitAsync($"[{Raise("my:b", 999)}, {Raise("my:c", 5, "my:b")}]").Is(201);
        await bank.SubmitAsync(Raise("my:b", 999)).Refuses("422 already-replaced").Is(422, "replacedBy=my:c");
        await bank.SubmitAsync($"[{Raise("my:d", 7)}]").Is(207, "results.0.problem.replacedBy=my:b");
        await bank.GetAsync("accounts/my:bob?consistency=strong").Is(200, "creditsPending=5");
    });

    [ContractFact]
    public Task A_replacement_is_refused_if_a_capture_came_after_its_read() => RunAsync(Feature.Rules, async bank =>
    {
        await AuthorizeAsync(bank);
        await bank.SubmitAsync(Bill("my:b", 1, null, """ "ifRemaining": ["200"]""")).IsMalformed("$.ifRemaining");
        await bank.SubmitAsync(RaiseIf(1, "[]")).IsMalformed("$.ifRemaining");
        await bank.SubmitAsync(RaiseIf(1, "\"200\"")).IsMalformed("$.ifRemaining");
        await bank.SubmitAsync(RaiseIf(1, "[200]")).IsMalformed("$.ifRemaining[0]");
        await bank.SubmitAsync(RaiseIf(1, """["200", "0"]""")).Refuses("422 remaining-changed");
        await bank.PostAsync(Order + "/post", """{"id": "my:part", "amounts": ["150"]}""").Is(201);

        var stale = RaiseIf(200, """["200"]""");
        await bank.SubmitAsync(stale).Refuses("422 remaining-changed").Is(422, "remaining.*=50");
        await bank.SubmitAsync($"[{stale}]").Is(207, "results.0.problem.remaining.*=50");
        await BatchAsync(bank, "", Submit(stale)).Is(200, "results.0.problem.remaining.*=50");
        await bank.GetAsync(Order).Is(200, "status=pending", "remaining.*=50");

        await bank.SubmitAsync(RaiseIf(50, """["50"]""")).Is(201);
        await bank.SubmitAsync(RaiseIf(50, """["200"]""")).Is(200);
        await bank.GetAsync("accounts/my:bob?consistency=strong").Is(200, "creditsPosted=150", "creditsPending=50");
    });

    [ContractFact]
    public Task A_condition_sees_the_captures_of_its_own_batch() => RunAsync(Feature.Rules, Together, async bank =>
    {
        await AuthorizeAsync(bank);
        var capture = Item("post", "my:order", """, "id": "my:part", "amounts": ["150"]""");

        await BatchAsync(bank, "preview", capture, Submit(RaiseIf(200, """["200"]"""))).Is(200, "results.1.problem.remaining.*=50");
        await BatchAsync(bank, "atomic", capture, Submit(RaiseIf(200, """["200"]"""))).Is(422, "item=1", "remaining.*=50");
        await bank.GetAsync(Order).Is(200, "remaining.*=200");
        await BatchAsync(bank, "atomic", capture, Submit(RaiseIf(50, """["50"]"""))).Is(200, "failed=0");
    });

    [ContractFact]
    public Task A_void_names_the_seller_that_its_successor_drops() => RunAsync(Feature.Rules, async bank =>
    {
        await DropBobAsync(bank);

        await bank.GetAsync(Order).Is(200, "resolution.droppedAccounts.*=my:bob");
        await bank.GetAsync("transactions?status=voided").Is(200, "transactions.*.resolution.droppedAccounts.*=my:bob");
        await bank.GetAsync(Ada + "/entries?limit=2").Is(200, "entries.1.droppedAccounts.*=my:bob");
        string[] sellers = ["my:bob", "my:cash"];
        foreach (var seller in sellers)
        {
            await bank.UntilAsync($"events?prefix={seller}&kind=pending-voided", page => page.At("events.*").Any())
                .Is(200, "events.*.data.transaction.replacedBy=my:less", "events.*.data.transaction.droppedAccounts.*=my:bob");
        }
    });

    [ContractFact]
    public Task The_webhook_of_a_dropped_seller_names_its_account() => RunAsync(Feature.Webhooks, async bank =>
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        await bank.PutAsync(Hook, $$"""{"url": "{{receiver.Url}}", "prefix": "my:bob", "kinds": ["pending-voided"]}""").Is(201);
        await DropBobAsync(bank);

        var voided = (await receiver.NextAsync()).Json.GetProperty("data").GetProperty("transaction");

        Assert.Equal("""["my:bob"]""", voided.GetProperty("droppedAccounts").GetRawText());
        await bank.DeleteAsync(Hook).Is(200);
    });

    [ContractFact]
    public Task Events_statements_and_receipts_show_a_void_and_its_successor() => RunAsync(Feature.Rules, async bank =>
    {
        await AuthorizeAsync(bank);
        await bank.PostAsync(Order + "/post", """{"id": "my:part", "amounts": ["50"]}""").Is(201);
        await bank.SubmitAsync(Bill("my:bill", 170)).Refuses("422 remaining-changed");
        var bill = await bank.SubmitAsync(Bill("my:bill", 170, more: """ "ifRemaining": ["150"], "metadata": {"tip": "20"}"""))
            .Is(201, "metadata.tip=20");

        await bank.GetAsync("events?prefix=my:ada&kind=pending-voided")
            .Is(200, "events.*.data.transaction.replacedBy=my:bill", "events.*.data.transaction.transfers.*.amount=150");
        var withBalances = await bank.GetAsync("events?prefix=my:ada&kind=pending-voided&balances=true").Is(200);
        var release = withBalances.At("events.*.type").ToList().IndexOf("synod.pending-voided");
        Assert.Equal("950", withBalances[$"events.{release}.data.balances.0.available"]);
        await bank.GetAsync(Ada + "/entries?limit=2").Is(200, "entries.*.kind=posted pending-voided", "entries.1.replacedBy=my:bill");
        await bank.GetAsync($"shards/{bill["shard"]}/blocks/{bill["height"]}").Is(200, "entries.0.replacedBy=my:bill");
        Assert.Equal("my:bill", Assert.IsType<PendingVoided>(await ProvenAsync(bank, Order + "/receipt")).ReplacedBy?.Value);
        Assert.Null((await ProvenAsync(bank, "transactions/my:bill/receipt")).Additions);
        Assert.Equal(3, LedgerStatement.Verify(await bank.TextAsync(Ada + "/statement"), await KeysAsync(bank)).Postings.Count);

        await bank.PostAsync("transactions/my:bill/reverse", """{"id": "my:back"}""").Is(201);
        await bank.PostAsync("transactions/my:part/reverse", """{"id": "my:part-back"}""").Is(201);
        await bank.GetAsync(Ada).Is(200, "available=1000");
    });

    [ContractFact]
    public Task A_frozen_account_in_debt_lowers_tips_and_is_charged_back() => RunAsync(Feature.Rules, async bank =>
    {
        await AuthorizeAsync(bank);
        await bank.PatchAsync(Ada, """{"status": "frozen"}""").Is(200);

        await bank.PostAsync("transactions/my:in/reverse", $$"""{"id": "my:a", {{PastFreeze}}}""").Refuses("422 insufficient-funds");
        await BatchAsync(bank, "", Item("reverse", "my:in", $", \"id\": \"my:back\", {PastFreeze}, {PastOverdraft}")).Is(200, "failed=0");
        await bank.SubmitAsync(Raise("my:less", 150)).Is(201);
        await bank.SubmitAsync(Bill("my:tip", 160, "my:less", PastOverdraft)).Refuses("422 account-frozen");
        await bank.SubmitAsync(Bill("my:bill", 160, "my:less", $"{PastOverdraft}, {PastFreeze}")).Is(201);
        await BatchAsync(bank, "", Submit(Bill("my:fee", 1, null, $"{PastOverdraft}, {PastFreeze}"))).Is(200, "failed=0");

        await bank.GetAsync(Ada).Is(200, "status=frozen", "revision=7", "available=-161", "metadata.name=Ada");
    });

    [ContractFact]
    public Task A_prolonged_reservation_keeps_a_grant_that_has_ended() => RunAsync(Feature.Rules, Together, async bank =>
    {
        await bank.SubmitAsync(Give("my:plan", 200, "2099")).Is(201);
        await AuthorizeAsync(bank);
        await bank.PatchAsync("grants/my:plan", Ended).Is(200);

        await BatchAsync(bank, "preview", Submit(Payment("my:other", 5, "\"replaces\": \"my:order\"", "my:cash", "my:bob")))
            .Is(200, "results.0.balances.*.account=my:cash my:bob my:ada", "results.0.lapses.*.amount=200");
        await BatchAsync(bank, "atomic", Submit(Raise("my:b", 1)), Item("void", "my:order")).Refuses("422 already-replaced");
        await bank.SubmitAsync(Raise("my:b", 200)).Is(201);
        await bank.GetAsync(Ada).Is(200, "grants.*.transaction=my:plan", "grants.*.reserved=200");
        await bank.PostAsync("transactions/my:b/post").Is(201, "resolution.grantChanges.*.amount=200");
        await bank.GetAsync(Ada).Is(200, "balance=1000");
    });

    [ContractFact]
    public Task A_shortened_timeout_ends_the_successor() => RunAsync(Feature.Rules, async bank =>
    {
        await AuthorizeAsync(bank);
        await bank.SubmitAsync(Bill("my:b", 200, more: """ "pending": {"timeout": 1}""")).Is(201);

        await bank.UntilAsync("transactions/my:b", read => read["status"] == "expired");
        await bank.SubmitAsync(Bill("my:bill", 200, "my:b")).Refuses("422 already-expired");
        await bank.SubmitAsync(Bill("my:bill", 200, null)).Is(201);
    });

    private static async Task AuthorizeAsync(Bank bank)
    {
        await bank.PayAsync("my:in", 1000).Is(201);
        await bank.PayAsync("my:order", 200, Pending, "my:ada", "my:bob").Is(201);
    }

    private static async Task DropBobAsync(Bank bank)
    {
        var (kept, dropped) = (Transfer("my:ada", "my:cash", "\"70\""), Transfer("my:ada", "my:bob", "\"10\""));
        await bank.PayAsync("my:in", 1000).Is(201);
        await bank.SubmitAsync(Transaction("my:order", Pending, kept, dropped)).Is(201);
        await bank.SubmitAsync(Transaction("my:less", $"{Pending}, \"replaces\": \"my:order\"", kept)).Is(201);
    }

    private static string RaiseIf(int amount, string remaining) => Bill("my:b", amount, more: $"{Pending}, \"ifRemaining\": {remaining}");

    private static string Raise(string id, int amount, string replaces = "my:order") => Bill(id, amount, replaces, Pending);

    private static string Bill(string id, int amount, string? replaces = "my:order", string more = "") =>
        Payment(id, amount, replaces is null ? more : $"\"replaces\": \"{replaces}\",{more}".TrimEnd(','), "my:ada", "my:bob");
}
