using Synod.Storage.Contract;
using static Synod.Scenarios.Bank;

namespace Synod.Scenarios;

// docs/reference/api/batches.md.
public partial class Scenario
{
    // All accounts of a scenario are then on one of the shards.
    private string Together => setting.Shards > 1 ? "\"together\": 1" : "";

    [ContractFact]
    public Task The_items_of_a_batch_are_independent_and_take_the_fields_of_their_routes() => RunAsync(Feature.None, Together, async bank =>
    {
        const string Terms = """ "metadata": {"a": "b"}, "reference": "r", "pastOverdraft": true """;
        const string ForAnHour = """ "pending": {"timeout": 3600} """;
        var share = Transfer("my:ada", "my:bob", """{"share": "1/2", "of": "my:ada", "atMost": "7"}""");

        await BatchAsync(
            bank, "",
            """{"open": {"id": "my:till", "asset": "USD/2", "normalSide": "debit", "overdraft": "5", "metadata": {"a": "b"}}}""",
            Submit(Payment("my:1", 50, $"{Terms}, {Dated("2026-01-01")}")), Submit(Payment("my:2", 51, "", "my:ada", "my:bob")),
            Submit(Transaction("my:3", "", share)), Submit(Payment("my:4", 9, ForAnHour)),
            Item("post", "my:4", $""", "id": "my:5", "amounts": ["4"], {Dated("2026-01-02")}"""), Item("void", "my:4"),
            Item("reverse", "my:5", $""", "id": "my:6", "amounts": ["1"], {Terms}, {Dated("2026-01-03")}"""),
            Item("reverse", "my:3", $""", "id": "my:7", {ForAnHour}""")).Is(
                200, "failed=1", "results.*.status=201 201 422 201 201 201 201 201 201",
                "results.*.id=my:till my:1 my:2 my:3 my:4 my:5 my:4 my:6 my:7");
        await bank.GetAsync(Ada).Is(200, "balance=46");
        await BatchAsync(bank, "", Submit(Payment("my:8", 1)), Submit(Payment("my:8", 1))).Is(200, "results.*.status=201 200");
    });

    [ContractFact]
    public Task A_malformed_item_stops_its_whole_batch() => RunAsync(async bank =>
    {
        await BatchAsync(bank, "", Submit(Payment("my:1", 1)), "{}", """{"post": {}}""", Submit(Payment("my:2", 0)))
            .IsMalformed("$.items[1] $.items[2].post.transaction $.items[3].submit.transfers[0].amount");
        await BatchAsync(bank, "").IsMalformed("$");
        await BatchAsync(bank, "atomic", [.. Enumerable.Repeat(Item("void", "my:1"), 1_001)]).Refuses("413 too-large");
        await bank.GetAsync("transactions/my:1").Refuses("404 transaction-not-found");
    });

    [ContractFact]
    public Task A_correction_and_its_replacement_happen_together_or_not_at_all() => RunAsync(Feature.Rules, Together, async bank =>
    {
        var undo = Item("reverse", "my:1", """, "id": "my:1-undone" """);
        await bank.PayAsync("my:1", 50).Is(201);

        await BatchAsync(bank, "atomic", undo, Submit(Payment("my:2", 1, "", "my:ada", "my:bob")))
            .Refuses("422 insufficient-funds").Is(422, "item=1");
        await BatchAsync(bank, "atomic", undo, Item("void", "my:none")).Refuses("404 transaction-not-found").Is(404, "item=1");
        await bank.GetAsync(Ada).Is(200, "balance=50");

        var done = await BatchAsync(bank, "atomic", undo, Submit(Payment("my:2", 40))).Is(200, "failed=0", "results.*.status=201 201");
        Assert.Single(done.At("results.*.height").Distinct());
        await BatchAsync(bank, "atomic", undo, Submit(Payment("my:2", 40))).Is(200, "results.*.status=200 200");
        await BatchAsync(bank, "atomic", undo, Submit(Payment("my:3", 1))).Refuses("409 transaction-conflict");
        await bank.GetAsync(Ada).Is(200, "balance=40");
    });

    [ContractFact]
    public Task A_preview_tells_amounts_and_balances_and_changes_nothing() => RunAsync(Feature.Rules, Together, async bank =>
    {
        var job = Submit(Job("my:job", 30, """
            , "pending": {"postAt": "2099-01-01"}, "bounds": [{"account": "my:ada", "atLeast": "0", "atMost": "20"}]
            """));
        await bank.PayAsync("my:1", 20).Is(201);
        var before = (await bank.GetAsync(""))["heads.*.entries"];

        await BatchAsync(
            bank, "preview", Submit(Payment("my:1", 20)), job, Submit(Payment("my:2", 10, credit: "my:bob")), job,
            Item("post", "my:job", """, "total": "25" """)).Is(
                200, "failed=1", "results.*.status=200 422 201 201 201", "results.3.transfers.*.amount=20 10",
                "results.4.transfers.*.amount=20 5", "results.4.balances.*.balance=0 5 5");
        await bank.GetAsync("").Is(200, "heads.*.entries=" + before);
    });

    [ContractFact]
    public Task Only_the_preview_of_one_item_crosses_shards() => RunAsync(Feature.Shards, "\"shards\": 4", async bank =>
    {
        const string Bounds = """ "bounds": [{"account": "my:cash", "atLeast": "0"}, {"account": "my:ada", "atLeast": "0"}] """;
        var payment = Submit(Payment("my:1", 5));

        await BatchAsync(bank, "preview", payment).Is(200, "results.0.status=201", "results.0.balances.*.balance=5");
        await BatchAsync(bank, "preview", payment, payment).Refuses("422 batch-apart");
        await BatchAsync(bank, "atomic", payment).Refuses("422 batch-apart").Is(422, "item=0");
        await bank.PayAsync("my:1", 5, Bounds).Refuses("422 formulas-apart");
        await bank.PayAsync("my:1", 6).Is(201);
    });

    private static Task<Answer> BatchAsync(Bank bank, string mode, params string[] items) =>
        bank.PostAsync("batches", $$"""{"items": [{{string.Join(',', items)}}]{{(mode == "" ? "" : $", \"{mode}\": true")}}}""");

    private static string Submit(string transaction) => $$"""{"submit": {{transaction}}}""";

    private static string Item(string kind, string id, string more = "") => $$"""{"{{kind}}": {"transaction": "{{id}}"{{more}} } }""";
}
