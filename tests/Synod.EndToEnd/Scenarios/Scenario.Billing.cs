using Synod.Storage.Contract;

namespace Synod.Scenarios;

// docs/reference/api/billing.md. Ada has 1,000, and has reserved 200 for Bob, who may be on another shard.
public partial class Scenario
{
    private const string Settle = Order + "/settle";
    private const string Correct = Order + "/correct";

    [ContractFact]
    public Task A_price_below_the_estimate_is_posted_once() => RunAsync(Feature.Rules, async bank =>
    {
        await AuthorizeAsync(bank);
        await bank.PostAsync(Settle, "{}").IsMalformed("$.price");
        await bank.PostAsync(Settle, """{"price": "1", "amounts": ["1"]}""").IsMalformed("$.amounts");
        await bank.PostAsync(Order + "/post", """{"id": "my:part", "amounts": ["50"]}""").Is(201);

        await bank.PostAsync(Settle, """{"price": "80"}""").Is(201, "id=my:order", "resolution.transfers.0.amount=30");
        await bank.PostAsync(Settle, """{"amounts": ["80"]}""").Is(200, "id=my:order");
        await bank.PostAsync(Settle, """{"price": "81"}""").Refuses("409 transaction-conflict");
        await bank.GetAsync(Ada).Is(200, "balance=920", "available=920");
    });

    [ContractFact]
    public Task A_price_beyond_the_funds_is_charged_only_for_work_that_is_done() => RunAsync(Feature.Rules, async bank =>
    {
        await AuthorizeAsync(bank);
        await bank.PostAsync(Settle, """{"price": "1200"}""").Refuses("422 insufficient-funds");
        await bank.GetAsync(Order).Is(200, "status=pending");

        await bank.PostAsync(Settle, """{"price": "1200", "workIsDone": true}""").Is(201, "id=synod:settlement:my:order");
        await bank.PostAsync(Settle, """{"price": "1200"}""").Is(200, "id=synod:settlement:my:order");
        await bank.GetAsync(Order).Is(200, "resolution.replacedBy=synod:settlement:my:order");
        await bank.GetAsync(Ada).Is(200, "balance=-200");
    });

    [ContractFact]
    public Task A_correction_moves_only_the_difference() => RunAsync(Feature.Rules, async bank =>
    {
        await AuthorizeAsync(bank);
        await bank.PostAsync(Correct, To(150)).Refuses("422 not-posted");
        await bank.PostAsync(Order + "/post").Is(201);
        await bank.PostAsync(Correct, To(0)).IsMalformed("$.transfers");
        await bank.PostAsync(Correct, To(150, """, "preview": true""")).Is(200, "results.0.transfers.0.amount=50");

        await bank.PostAsync(Correct, To(150)).Is(200, "results.0.id=synod:correction:1:my:order", "results.0.status=201");
        await bank.PostAsync(Correct, To(150)).Is(200, "results=[]");
        await bank.PostAsync(Correct, To(260, """, "revision": 0""")).Refuses("409 transaction-conflict");
        await bank.PostAsync(Correct, To(260, """, "revision": 1""")).Is(200, "results.0.id=synod:correction:2:my:order");
        await bank.GetAsync(Ada).Is(200, "balance=740", "debitsPosted=310");

        static string To(int amount, string more = "") =>
            $$"""{"transfers": [{"debit": "my:ada", "credit": "my:bob", "amount": "{{amount}}"}]{{more}}}""";
    });

    [ContractFact]
    public Task A_client_cannot_take_the_id_of_a_settlement_or_a_correction() => RunAsync(Feature.Rules, async bank =>
    {
        await AuthorizeAsync(bank);

        await bank.PayAsync("synod:settlement:my:order", 1).Refuses("422 ambiguous-request");
        await bank.PostAsync("transactions/my:in/reverse", """{"id": "synod:correction:1:my:in"}""").Refuses("422 ambiguous-request");
    });
}
