using Synod.Ledger;
using Synod.Storage.Contract;
using static Synod.Scenarios.Bank;

namespace Synod.Scenarios;

// docs/reference/api/grants.md.
public partial class Scenario
{
    private const string Ended = """{"expiresAt": "now"}""";

    [ContractFact]
    public Task Payments_draw_from_the_grant_that_expires_first() => RunAsync(Feature.Rules, Together, async bank =>
    {
        await bank.SubmitAsync(Give("my:late", 50, "2099-03")).Is(201);
        var given = await bank.SubmitAsync(Give("my:early", 30, "2099-02-01")).Is(201, """
            grantChanges=[{"transfer":0,"kind":"given","transaction":"my:early","expiresAt":"2099-02-01T00:00:00.000000Z","amount":"30"}]
            """);
        await bank.SubmitAsync(Give("my:early", 30, "2099-02-01T00:00:00Z")).Is(200);
        await bank.SubmitAsync(Give("my:early", 30, "2099-02-02")).Refuses("409 transaction-conflict");
        await bank.PayAsync("my:early", 30).Refuses("409 transaction-conflict");
        await bank.PayAsync("my:top-up", 100).Is(201);

        var reserved = await bank.PayAsync("my:order", 60, Pending, "my:ada", "my:bob").Is(201);
        Assert.DoesNotContain("grantChanges", reserved.Text, StringComparison.Ordinal);
        await bank.GetAsync(Ada).Is(200, "grants.*.transaction=my:early my:late", "grants.*.left=0 20", "grants.*.reserved=30 30");
        await bank.PostAsync(Order + "/post", """{"amounts": ["20"]}""").Is(201, "resolution.grantChanges.*.amount=20");
        await bank.PostAsync(Order + "/reverse", """{"id": "my:back", "amounts": ["5"]}""").Is(201, "grantChanges.*.kind=returned");
        await bank.GetAsync("accounts?id=my:ada").Is(200, "accounts.0.balance=165", "accounts.0.grants.*.left=15 50");

        await bank.GetAsync("events?prefix=my:bob&kind=pending-posted&kind=posted")
            .Is(200, "events.*.data.transaction.grantChanges.*.amount=20 5");
        await bank.GetAsync($"shards/{given["shard"]}/blocks/{given["height"]}").Is(200, "entries.0.grantChanges.0.giver=my:cash");
        Assert.Single((await ProvenAsync(bank, "transactions/my:back/receipt")).Additions!.GrantChanges!);
        foreach (var path in new[] { "accounts?prefix=", $"{Ada}?at={given["height"]}", "accounts/my:bob", "transactions/my:top-up" })
        {
            Assert.DoesNotContain("\"grant", (await bank.GetAsync(path).Is(200)).Text, StringComparison.Ordinal);
        }
    });

    [ContractFact]
    public Task A_scheduled_payment_gives_its_grant_when_it_is_posted() => RunAsync(Feature.Rules, Together, async bank =>
    {
        await ScheduleAsync("my:never", "2099-02").Refuses("422 against-grant");
        await ScheduleAsync("my:next", "2099-01").Is(201, "status=pending", "grantChanges.*.kind=given", "grantChanges.*.pending=true");
        await bank.PayAsync("my:early", 1, "", "my:ada", "my:bob").Refuses("422 insufficient-funds");
        await bank.PostAsync("transactions/my:next/settle", """{"price": "40"}""").Refuses("422 against-grant");
        await bank.PostAsync("transactions/my:next/void").Is(201);

        await ScheduleAsync("my:due", "2020-01").Is(201);

        await bank.GetAsync("transactions/my:due").Is(200, "status=posted", "resolution.grantChanges.*.kind=given");
        await bank.GetAsync(Ada).Is(200, "balance=30", "grants.*.transaction=my:due");

        Task<Answer> ScheduleAsync(string id, string start) =>
            bank.SubmitAsync(Transaction(id, PostAt(start), Expiring("my:cash", "my:ada", "\"30\"", "2099-02")));
    });

    [ContractFact]
    public Task An_estimate_never_makes_the_pack_pay_while_the_allowance_lapses() => RunAsync(Feature.Rules, Together, async bank =>
    {
        await bank.PayAsync("my:pack", 5000).Is(201);
        await bank.SubmitAsync(Give("my:plan", 1000, "2099")).Is(201);
        foreach (var chat in (string[])["my:a", "my:b", "my:c"])
        {
            await bank.PayAsync(chat, 1000, Pending, "my:ada", "my:bob").Is(201);
        }

        await PostAsync("my:b");
        await PostAsync("my:a");

        // The third chat outlasts the allowance, which keeps its rest for it.
        var ended = await bank.PatchAsync("grants/my:plan", Ended).Is(200);
        Assert.Contains("grant-kept", (await bank.GetAsync($"shards/{ended["shard"]}/blocks/{ended["height"]}").Is(200)).Text);
        await bank.GetAsync(Ada).Is(200, "grants.*.left=0", "grants.*.reserved=400");
        await PostAsync("my:c");
        await bank.GetAsync(Ada).Is(200, "balance=5000");

        async Task PostAsync(string chat) => await bank.PostAsync($"transactions/{chat}/post", """{"amounts": ["300"]}""")
            .Is(201, "resolution.grantChanges.*.transaction=my:plan", "resolution.grantChanges.*.amount=300");
    });

    [ContractFact]
    public Task The_rest_of_a_grant_lapses_without_an_author() => RunAsync(Feature.Rules, Together, async bank =>
    {
        // The grant and the payment share a block. If the machine is too slow for the expiry, both are refused and get a later one.
        var now = DateTimeOffset.Parse((await bank.PayAsync("my:top-up", 100).Is(201))["timestamp"], null);
        var (lead, expiry, answer) = (TimeSpan.FromMilliseconds(100), "", default(Answer));
        for (; answer is null or { Problem: "422 against-grant" } && lead < TimeSpan.FromHours(1); lead *= 2)
        {
            expiry = Timestamp.From(now + lead).ToString();
            answer = await BatchAsync(
                bank, "atomic", Submit(Give("my:gift", 30, expiry)), Submit(Payment("my:job", 10, "", "my:ada", "my:bob")));
        }

        var found = await bank.UntilAsync("transactions?reference=lapse%20of%20my:gift", list => list["transactions"] != "[]").Is(
            200, "transactions.*.transfers.*.credit=my:cash", "transactions.*.grantChanges.*.kind=lapsed",
            "transactions.*.grantChanges.*.amount=20", "transactions.*.effectiveAt=" + expiry);
        var lapse = found["transactions.0.id"];

        await bank.GetAsync(Ada + "/entries?limit=1").Is(200, "entries.0.reference=lapse of my:gift", "entries.0.balance=100");
        await bank.GetAsync($"transactions/{lapse}/author").Is(200, "author=null");
        await bank.GetAsync("events?prefix=my:cash&kind=posted").Is(200, "events.*.subject=my:top-up my:gift " + lapse);
        await bank.PostAsync($"transactions/{lapse}/reverse", """{"id": "my:undo"}""").Refuses("422 against-grant");
        await bank.SubmitAsync(Give("my:gift", 30, expiry)).Is(200);
        var statement = LedgerStatement.Verify(await bank.TextAsync(Ada + "/statement"), await KeysAsync(bank));
        Assert.Equal(["100", "30", "-10", "-20"], statement.Postings.Select(posting => $"{posting.Credits - posting.Debits}"));
    });

    [ContractFact]
    public Task Grants_are_previewed_and_given_among_other_items() => RunAsync(Feature.Rules, Together, async bank =>
    {
        await BatchAsync(bank, "preview", Submit(Give("my:1", 5, "2099")))
            .Is(200, "results.*.status=201", "results.0.grantChanges.*.kind=given");
        await bank.SubmitAsync($"[{Give("my:1", 6, "2099")}, {Give("my:2", 1, "2020")}, {Payment("my:3", 7)}]")
            .Is(207, "results.*.status=201 422 201", "results.1.problem.type=urn:synod:problem:against-grant");
        await bank.GetAsync(Ada).Is(200, "balance=13", "grants.*.left=6");
    });

    [ContractFact]
    public Task A_preview_names_the_amounts_that_lapse_at_once() => RunAsync(Feature.Rules, Together, async bank =>
    {
        var refund = Item("reverse", "my:job", """, "id": "my:back" """);
        await bank.SubmitAsync(Give("my:plan", 50, "2099")).Is(201);
        await bank.PayAsync("my:job", 30, "", "my:ada", "my:bob").Is(201);
        await bank.PayAsync("my:order", 20, Pending, "my:ada", "my:bob").Is(201);
        Assert.DoesNotContain("lapses", (await BatchAsync(bank, "preview", refund).Is(200, "failed=0")).Text, StringComparison.Ordinal);
        await bank.PatchAsync("grants/my:plan", Ended).Is(200);

        await BatchAsync(bank, "preview", refund).Is(200, """
            results.0.lapses=[{"account":"my:ada","giver":"my:cash","asset":"USD/2","transaction":"my:plan","amount":"30"}]
            """);
        await BatchAsync(bank, "preview", Item("post", "my:order", """, "amounts": ["5"]""")).Is(200, "results.0.lapses.*.amount=15");
        await BatchAsync(bank, "preview", refund, Item("void", "my:order")).Is(200, "results.*.lapses.*.amount=30 20");
    });

    [ContractFact]
    public Task A_grant_across_shards_goes_through_an_account_of_the_customer() =>
        RunAsync(Feature.Shards, "\"shards\": 4, \"together\": 1", async bank =>
        {
            var opened = await bank.PostAsync(
                "accounts", """[{"id": "eve:grants", "asset": "USD/2"}, {"id": "eve:credits", "asset": "USD/2"}]""").Is(201);
            Assert.NotEqual(opened["results.0.shard"], (await bank.GetAsync(Ada))["seen.shard"]);
            var (grant, funds) = (Expiring("eve:grants", "eve:credits", "\"9\"", "2099"), Transfer("my:cash", "eve:grants", "\"9\""));

            await bank.SubmitAsync(Transaction("my:1", "", funds, grant)).Refuses("422 against-grant");
            await bank.SubmitAsync(Transaction("my:1", "", grant, funds)).Is(201, "grantChanges.*.kind=given");
            await bank.SubmitAsync(Transaction("my:1", "", grant, funds)).Is(200);
            await bank.PayAsync("my:2", 4, "", "eve:credits", "my:bob").Is(201, "grantChanges.*.amount=4");
            await bank.PostAsync("transactions/my:2/reverse", """{"id": "my:3", "amounts": ["1"]}""").Is(201, "grantChanges.*.amount=1");
            await bank.GetAsync("accounts?id=eve:credits&id=my:bob").Is(200, "accounts.*.balance=6 3", "accounts.0.grants.*.left=6");

            // The reversal leaves out the grant, which has ended, and takes back its funds from the other shard.
            await bank.PatchAsync("grants/my:1", Ended).Is(200, "shard=" + opened["results.0.shard"]);
            await bank.PostAsync("transactions/my:1/reverse", """{"id": "my:4", "pastOverdraft": true}""")
                .Is(201, "transfers.*.credit=my:cash");
            await bank.PostAsync("transactions/my:1/reverse", """{"id": "my:4", "pastOverdraft": true}""").Is(200);
        });

    [ContractFact]
    public Task A_grant_is_extended_listed_and_ended() => RunAsync(Feature.Rules, Together, async bank =>
    {
        const string Extended = """{"expiresAt": "2099-06", "account": "my:ada"}""";
        await bank.PatchAsync("grants/my:pack", Ended).Refuses("404 transaction-not-found");
        await bank.SubmitAsync($"[{Give("my:pack", 200, "2099-01")}, {Give("my:plan", 100, "2099-03")}]").Is(201);
        await bank.PayAsync("my:top-up", 7).Is(201);

        var changed = await bank.PatchAsync("grants/my:pack", Extended).Is(200);
        await bank.PatchAsync("grants/my:pack", Extended).Is(200, "shard=null", "height=null", "index=null", "timestamp=null");
        await bank.GetAsync($"shards/{changed["shard"]}/blocks/{changed["height"]}")
            .Is(200, "entries.0.kind=grant-expiry-changed", "entries.0.id=my:pack", "entries.0.grants.*.account=my:ada");
        await bank.GetAsync(Ada).Is(200, "permanent=7", "grants.1.originalExpiresAt=2099-01-01T00:00:00.000000Z");
        Assert.Equal("my:plan my:pack", await bank.ListAsync("grants?prefix=my:&asset=USD/2", "grants.*.transaction"));
        await bank.GetAsync("grants?expiresFrom=2099-04&expiresBefore=2100").Is(200, "grants.*.account=my:ada", "grants.*.left=200");
        Assert.Equal("my:ada,USD/2,my:plan,2099-03-01T00:00:00.000000Z,1.00,0.00,", (await bank.CsvAsync("grants"))[1]);

        await bank.PatchAsync("grants/my:plan", """{"expiresAt": "2020"}""").Refuses("422 against-grant");
        await bank.PatchAsync("grants/my:top-up", Ended).Refuses("422 against-grant");
        await bank.PatchAsync("grants/my:plan", Ended).Is(200);
        await bank.GetAsync(Ada).Is(200, "balance=207", "grants.*.transaction=my:pack");
        await bank.PatchAsync("grants/my:plan", Ended).Is(200, "index=null");
        await bank.PatchAsync("grants/my:plan", Extended).Refuses("422 against-grant");
    });

    [ContractFact]
    public Task A_used_pack_is_charged_back_and_restored() => RunAsync(Feature.Rules, Together, async bank =>
    {
        await bank.SubmitAsync(Give("my:pack", 200, "2099")).Is(201);
        await bank.PayAsync("my:order", 50, "", "my:ada", "my:bob").Is(201);

        await bank.PostAsync("transactions/my:pack/reverse", """{"id": "my:dispute"}""").Refuses("422 against-grant");
        await bank.PostAsync("transactions/my:pack/reverse", """{"id": "my:dispute", "pastOverdraft": true}""").Is(201);
        await bank.SubmitAsync(Give("my:plan", 20, "2099")).Is(201);
        await bank.PayAsync("my:use", 15, "", "my:ada", "my:bob").Is(201);
        await bank.GetAsync(Ada).Is(200, "permanent=-50", "available=-45");

        await bank.PostAsync("transactions/my:dispute/reverse", """{"id": "my:won"}""").Is(201, "grantChanges.*.kind=returned");
        await bank.GetAsync(Ada).Is(200, "permanent=0", "grants.*.left=150 5");
    });

    [ContractFact]
    public Task A_malformed_change_or_list_of_grants_is_named_by_its_path() => RunAsync(async bank =>
    {
        string[] bodies = ["{}", """{"expiresAt": "soon"}""", """{"expiresAt": 7}""", """{"expiresAt": null}"""];
        foreach (var body in bodies)
        {
            await bank.PatchAsync("grants/my:1", body).IsMalformed("$.expiresAt");
        }

        await bank.PatchAsync("grants/my:1", """{"expiresAt": "now", "account": "a b"}""").IsMalformed("$.account");
        await bank.GetAsync("grants?expiresFrom=2099&expiresBefore=2099").IsMalformed("query.expiresFrom");
        await bank.GetAsync("grants?cursor=AAAA").IsMalformed("query.cursor");
        await bank.GetAsync("grants").Is(200, "grants=[]", "next=null");
    });

    [ContractFact]
    public Task A_pending_transaction_shows_its_rest_and_lists_its_captures() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:order", 100, Pending).Is(201, "remaining.*=100");
        await bank.PostAsync(Order + "/post", """{"id": "my:first", "amounts": ["30"]}""").Is(201);
        await bank.PayAsync("my:other", 1).Is(201);
        await bank.PostAsync(Order + "/post", """{"id": "my:second", "amounts": ["25"]}""").Is(201);

        await bank.GetAsync(Order).Is(200, "transfers.*.amount=100", "remaining.*=45");
        Assert.Equal(("my:second my:first", ""), (await bank.FindAsync("partOf=my:order"), await bank.FindAsync("partOf=my:other")));
        await bank.GetAsync("transactions?partOf=a%20b").IsMalformed("query.partOf");
        Assert.DoesNotContain("remaining", (await bank.PostAsync(Order + "/void").Is(201)).Text, StringComparison.Ordinal);
        Assert.Equal("my:second my:first", await bank.FindAsync("partOf=my:order&effectiveFrom=2020"));
    });

    [ContractFact]
    public Task A_malformed_expiry_is_named_by_its_path() => RunAsync(async bank =>
    {
        const string Path = "$.transfers[0].expiresAt";
        const string WithoutAmount = """{"debit": "my:ada", "credit": "my:bob", "expiresAt": "2099"}""";
        await bank.SubmitAsync(Give("my:1", 1, "soon")).IsMalformed(Path);
        await bank.SubmitAsync(Transaction("my:1", Pending, Expiring("my:cash", "my:ada", "\"1\"", "2099"))).IsMalformed(Path);
        await bank.SubmitAsync(Transaction("my:1", "", Expiring("my:cash", "my:ada", "{}", "2099"))).IsMalformed(Path);
        await bank.SubmitAsync(Transaction("my:1", "\"total\": \"1\"", WithoutAmount, WithoutAmount)).IsMalformed(Path);
    });

    private static string Give(string id, int amount, string expiry) =>
        Transaction(id, "", Expiring("my:cash", "my:ada", $"\"{amount}\"", expiry));

    private static string Expiring(string debit, string credit, string amount, string expiry) =>
        Transfer(debit, credit, $"{amount}, \"expiresAt\": \"{expiry}\"");
}
