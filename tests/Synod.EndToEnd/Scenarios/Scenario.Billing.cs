using Synod.Storage.Contract;
using static Synod.Scenarios.Bank;

namespace Synod.Scenarios;

// docs/reference/api/billing.md. Ada has 1,000, and has reserved 200 for Bob, who may be on another shard.
public partial class Scenario
{
    private const string Settle = Order + "/settle";
    private const string Correct = Order + "/correct";
    private const string PastOverdraft = "\"pastOverdraft\": true";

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
    public Task A_settlement_with_a_reference_is_a_transaction_of_its_own() => RunAsync(Feature.Rules, async bank =>
    {
        const string Request = """{"price": "80", "reference": "INV-7", "metadata": {"pages": "8"}}""";
        await AuthorizeAsync(bank);
        await bank.PostAsync(Settle, """{"price": "80", "reference": "two\nlines"}""").IsMalformed("$.reference");

        await bank.PostAsync(Settle, Request).Is(201, "id=synod:settlement:my:order", "reference=INV-7", "metadata.pages=8");
        await bank.PostAsync(Settle, Request).Is(200, "id=synod:settlement:my:order");
        await bank.PostAsync(Settle, """{"price": "80"}""").Is(200, "reference=INV-7");
        await bank.PostAsync(Settle, """{"price": "80", "reference": "INV-8"}""").Refuses("409 transaction-conflict");
        await bank.GetAsync(Ada).Is(200, "balance=920", "available=920");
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
    public Task A_correction_passes_only_the_rules_that_it_names() => RunAsync(Feature.Rules, async bank =>
    {
        const string Memo = """ "metadata": {"why": "tip"} """;
        await AuthorizeAsync(bank);
        await bank.PostAsync(Settle, $$"""{"price": "200", {{Dated(NewYearsEve)}}}""").Is(201, "effectiveAt=" + NewYearsEve);
        await bank.PatchAsync(Ada, """{"status": "frozen", "debitLimits": [{"per": "month", "amount": "10"}]}""").Is(200);

        await RaiseAsync(1200, PastOverdraft, PastLimits).Refuses("422 account-frozen");
        await RaiseAsync(1200, PastFreeze, PastLimits).Refuses("422 insufficient-funds");
        await RaiseAsync(300, PastFreeze).Refuses("422 debit-limit-exceeded");
        await RaiseAsync(1200, PastFreeze, PastOverdraft, PastLimits, Memo, Dated(NewYearsEve)).Is(200, "results.0.status=201");

        await bank.GetAsync("transactions/synod:correction:1:my:order").Is(200, "metadata.why=tip", "effectiveAt=" + NewYearsEve);
        await bank.GetAsync(Ada).Is(200, "balance=-200");

        Task<Answer> RaiseAsync(int price, params string[] terms) => bank.PostAsync(
            Correct, $$"""{"transfers": [{{Transfer("my:ada", "my:bob", $"\"{price}\"")}}], {{string.Join(',', terms)}}}""");
    });

    [ContractFact]
    public Task A_grant_first_settles_its_holders_debt_if_it_says_so() => RunAsync(Feature.Rules, Together, async bank =>
    {
        await bank.PayAsync("my:debt", 70, PastOverdraft, "my:ada", "my:bob").Is(201);

        await bank.SubmitAsync(Plan("my:first")).Is(201, "transfers.*.amount=50");
        await bank.PostAsync("batches", $$"""{"items": [{"submit": {{Plan("my:second")}}}]}""").Is(200, "results.0.status=201");

        await bank.SubmitAsync(Plan("my:second")).Is(200, "transfers.*.amount=20 30");
        await bank.GetAsync(Ada).Is(200, "balance=30", "grants.*.transaction=my:second", "grants.*.left=30");

        static string Plan(string id) => Transaction(id, "\"settlesDebt\": true", Expiring("my:cash", "my:ada", "\"50\"", "2099"));
    });

    [ContractFact]
    public Task A_client_cannot_take_the_id_of_a_settlement_or_a_correction() => RunAsync(async bank =>
    {
        await AuthorizeAsync(bank);

        await bank.PayAsync("synod:settlement:my:order", 1).Refuses("422 ambiguous-request");
        await bank.PostAsync("transactions/my:in/reverse", """{"id": "synod:correction:1:my:in"}""").Refuses("422 ambiguous-request");
    });
}
