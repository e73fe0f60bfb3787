using System.Globalization;
using Synod.Storage.Contract;

namespace Synod.Scenarios;

// docs/reference/api/accounts.md, from "Corrections" on. The limits reset in about two weeks, so no period ends during a scenario.
public partial class Scenario
{
    private const string PastLimits = "\"pastLimits\": true";

    private static readonly string StartDay =
        Math.Max(2, TimeProvider.System.GetUtcNow().AddDays(14).Day).ToString(CultureInfo.InvariantCulture);

    private static readonly string Budget = $$"""[{"per": "month", "amount": "100", "startDay": {{StartDay}}, "warnAtPercent": 80}]""";

    [ContractFact]
    public Task A_correction_passes_a_limit_and_leaves_it_unused() => RunAsync(Feature.Rules, async bank =>
    {
        await GiveBudgetAsync(bank);
        await bank.PayAsync("my:mistake", 5000).Is(201);
        var refused = await bank.PostAsync("transactions/my:mistake/reverse", """{"id": "my:undo"}""").Refuses("422 debit-limit-exceeded");
        Assert.Contains("send pastLimits", refused["detail"], StringComparison.Ordinal);
        Assert.False(refused.Headers.ContainsKey("Retry-After"));

        await bank.PostAsync("transactions/my:mistake/reverse", $$"""{"id": "my:undo", {{PastLimits}}}""").Is(201);
        await bank.PostAsync("transactions/my:mistake/reverse", """{"id": "my:undo"}""").Is(200);
        await bank.PayAsync("my:1", 1001, PastLimits, "my:ada", "my:bob").Refuses("422 insufficient-funds");
        await bank.PayAsync("my:1", 500, PastLimits, "my:ada", "my:bob").Is(201);
        await bank.PostAsync("batches", $$"""
            {"items": [{"submit": {{Bank.Payment("my:2", 200, PastLimits, "my:ada", "my:bob")}}},
                       {"reverse": {"id": "my:3", "transaction": "my:in", "amounts": ["150"], {{PastLimits}}} },
                       {"submit": {{Bank.Payment("my:4", 101, "", "my:ada", "my:bob")}}}]}
            """).Is(200, "results.*.status=201 201 422", "results.2.problem.debitLimit.left=100");

        await bank.PayAsync("my:coffee", 3, "", "my:ada", "my:bob").Is(201);
        await bank.GetAsync(Ada).Is(200, "balance=147", "debitLimits.0.used=3");
    });

    [ContractFact]
    public Task A_refusal_has_its_limit_and_staff_can_add_an_extra_or_reset_it() => RunAsync(Feature.Rules, async bank =>
    {
        var end = await GiveBudgetAsync(bank);
        await bank.PayAsync("my:1", 60, "", "my:ada", "my:bob").Is(201);
        await bank.PayAsync("my:2", 50, "", "my:ada", "my:bob").Is(
            422, "debitLimit.account=my:ada", "debitLimit.asset=USD/2", "debitLimit.per=month", "debitLimit.amount=100",
            "debitLimit.used=60", "debitLimit.left=40", "debitLimit.resetsAt=" + end, "debitLimit.startDay=" + StartDay);

        await bank.PatchAsync(Ada, ThisMonth("1", end, """ "extra": "10" """)).Is(200, "revision=2", "debitLimits.0.left=50");
        await bank.PayAsync("my:2", 50, "", "my:ada", "my:bob").Is(201);
        var reset = ThisMonth("2", end, """ "reset": true """);
        await bank.PatchAsync(Ada, reset).Is(200, "revision=3", "debitLimits.0.used=0", "debitLimits.0.extra=10");
        await bank.PayAsync("my:3", 7, "", "my:ada", "my:bob").Is(201);
        await bank.PatchAsync(Ada, reset).Is(200, "revision=3", "debitLimits.0.used=7");
        await bank.PatchAsync(Ada, ThisMonth("1", end, """ "reset": true """)).Refuses("409 account-changed");
        await bank.PatchAsync(Ada, ThisMonth("3", "2020-01-01T00:00:00Z", """ "reset": true """)).Refuses("409 account-changed");
    });

    [ContractFact]
    public Task A_warning_is_an_event_for_those_who_ask_and_lists_find_the_account() => RunAsync(Feature.Rules, async bank =>
    {
        await GiveBudgetAsync(bank);
        await bank.PatchAsync("accounts/my:bob", """{"debitLimits": [{"per": "week", "amount": "9"}]}""").Is(200);
        var paid = await bank.PayAsync("my:1", 85, "", "my:ada", "my:bob").Is(201);
        await bank.PayAsync("my:2", 5, "", "my:ada", "my:bob").Is(201);

        await bank.GetAsync("events?kind=limit-warning&prefix=my:a").Is(
            200, "events.*.type=synod.limit-warning", "events.0.subject=my:ada", "events.0.data.debitLimit.account=my:ada",
            "events.0.data.debitLimit.used=85", "events.0.data.debitLimit.left=15", "events.0.data.debitLimit.warnAtPercent=80");
        await bank.GetAsync("events?kind=limit-warning&prefix=my:b&wait=0").Is(200, "events=[]");
        Assert.DoesNotMatch("limit-warning|debitLimit", (await bank.GetAsync("events?balances=true").Is(200)).Text);
        var block = await bank.GetAsync($"shards/{paid["shard"]}/blocks/{paid["height"]}").Is(200);
        Assert.Contains("limit-period-set transaction-posted limit-warned", block["entries.*.kind"], StringComparison.Ordinal);

        await bank.GetAsync("accounts?limitUsedPercent=90").Is(200, "accounts.*.id=my:ada", "accounts.0.debitLimits.0.used=90");
        await bank.GetAsync("accounts?limitUsedPercent=91").Is(200, "accounts=[]");
        await bank.GetAsync("accounts?limitUsedPercent=0&text=my:").Is(200, "accounts.*.debitLimits.*.per=month week");
        Assert.Equal("my:ada my:bob", await bank.ListAsync("accounts?limitUsedPercent=0", "accounts.*.id"));
    });

    [ContractFact]
    public Task Thresholds_count_posted_amounts_and_a_refusal_warns() => RunAsync(Feature.Rules, async bank =>
    {
        await GiveBudgetAsync(bank);
        await ThresholdsAsync("[50, 50]").IsMalformed("$.debitLimits[0].warnAtPercents");
        await ThresholdsAsync("[0]").IsMalformed("$.debitLimits[0].warnAtPercents[0]");
        await ThresholdsAsync("[100, 50]").Is(200, "debitLimits.0.warnAtPercents.*=50 100");

        await bank.PayAsync("my:1", 100, Pending, "my:ada", "my:bob").Is(201);
        await bank.PostAsync("transactions/my:1/post", """{"amounts": ["60"]}""").Is(201);
        await bank.PayAsync("my:2", 50, Pending, "my:ada", "my:bob").Refuses("422 debit-limit-exceeded");

        await bank.GetAsync("events?kind=limit-warning&prefix=my:a").Is(
            200, "events.*.data.debitLimit.used=60 60", "events.0.data.debitLimit.reachedPercent=50",
            "events.1.data.debitLimit.hasRefused=true");

        Task<Answer> ThresholdsAsync(string percents) =>
            bank.PatchAsync(Ada, $$"""{"debitLimits": [{"per": "month", "amount": "100", "warnAtPercents": {{percents}}}]}""");
    });

    [ContractFact]
    public Task A_webhook_sends_warnings() => RunAsync(Feature.Webhooks, async bank =>
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        await bank.PutAsync(Hook, $$"""{"url": "{{receiver.Url}}", "kinds": ["limit-warning"], "receipts": true}""")
            .Is(201, "kinds.*=limit-warning");
        await GiveBudgetAsync(bank);
        await bank.PayAsync("my:1", 80, "", "my:ada", "my:bob").Is(201);

        var warning = (await receiver.NextAsync()).Json;

        Assert.Equal("synod.limit-warning", warning.GetProperty("type").GetString());
        Assert.Equal("20", warning.GetProperty("data").GetProperty("debitLimit").GetProperty("left").GetString());
        await bank.DeleteAsync(Hook).Is(200);
    });

    [ContractFact]
    public Task A_chart_gives_its_limits_to_new_accounts() => RunAsync(Feature.Rules, async bank =>
    {
        await bank.PutAsync("chart", $$"""
            {"rules": [{"accounts": "agents:*", "asset": "USD/2", "overdraft": "unlimited", "debitLimits": {{Budget}}}, {"accounts": "*"}]}
            """).Is(200, "rules.0.debitLimits.0.warnAtPercent=80");

        await bank.PostAsync("accounts", """{"id": "agents:1", "asset": "USD/2"}""").Is(201, "revision=1", "debitLimits.0.left=100");
        await bank.PayAsync("my:1", 101, "", "agents:2", "my:bob").Refuses("422 debit-limit-exceeded");
        await bank.PayAsync("my:1", 60, "", "agents:2", "my:bob").Is(201);
        await bank.GetAsync("accounts/agents:2").Is(200, "revision=1", "debitLimits.0.used=60");
        await bank.GetAsync("accounts/agents:2/entries").Is(200, "entries.*.transaction=my:1");
    });

    [ContractFact]
    public Task A_chart_gives_its_thresholds_to_new_accounts() => RunAsync(Feature.Rules, async bank =>
    {
        const string Limits = """[{"per": "month", "amount": "100", "warnAtPercents": [80, 50]}]""";
        await bank.PutAsync("chart", $$"""
            {"rules": [{"accounts": "agents:*", "asset": "USD/2", "debitLimits": {{Limits}}}, {"accounts": "*"}]}
            """).Is(200, "rules.0.debitLimits.0.warnAtPercents.*=50 80");

        await bank.PostAsync("accounts", """{"id": "agents:1", "asset": "USD/2"}""").Is(201, "debitLimits.0.warnAtPercents.*=50 80");
    });

    private static string ThisMonth(string revision, string resetsAt, string change) =>
        $$"""{"revision": {{revision}}, "thisPeriod": {"per": "month", "resetsAt": "{{resetsAt}}", {{change}} } }""";

    /// <summary>Gives Ada 1,000, and a limit of 100 with a warning at 80. Returns the end of its period.</summary>
    private static async Task<string> GiveBudgetAsync(Bank bank)
    {
        await bank.PayAsync("my:in", 1000).Is(201);
        var set = await bank.PatchAsync(Ada, $$"""{"debitLimits": {{Budget}}}""").Is(200, "revision=1");
        return set["debitLimits.0.resetsAt"];
    }
}
