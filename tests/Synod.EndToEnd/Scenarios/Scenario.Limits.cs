using Synod.Storage.Contract;

namespace Synod.Scenarios;

// docs/reference/api/accounts.md, "Debit limits". A scenario runs on the real clock, so each fact also holds if midnight passes.
public partial class Scenario
{
    private const string BothLimits = """{"debitLimits": [{"per": "month", "amount": "500"}, {"per": "day", "amount": "100"}]}""";

    [ContractFact]
    public Task A_debit_limit_counts_refuses_and_can_be_removed() => RunAsync(Feature.Rules, async bank =>
    {
        await bank.PayAsync("my:in", 1000).Is(201);
        var set = await bank.PatchAsync(Ada, BothLimits)
            .Is(200, "revision=1", "debitLimits.*.per=day month", "debitLimits.*.amount=100 500", "debitLimits.*.used=0 0");
        await bank.PatchAsync(Ada, BothLimits).Is(200, "revision=1");

        await bank.PayAsync("my:1", 60, debit: "my:ada", credit: "my:bob").Is(201);
        await bank.PayAsync("my:2", 101, debit: "my:ada", credit: "my:bob").Refuses("422 debit-limit-exceeded");
        await bank.PayAsync("my:2", 941, debit: "my:ada", credit: "my:bob").Refuses("422 insufficient-funds");
        await bank.PostAsync("transactions/my:in/reverse", """{"id": "my:3", "amounts": ["101"]}""").Refuses("422 debit-limit-exceeded");

        var read = await bank.GetAsync("accounts?id=my:ada").Is(200);
        var isSameDay = read["accounts.0.debitLimits.0.resetsAt"] == set["debitLimits.0.resetsAt"];
        Assert.True(!isSameDay || read["accounts.0.debitLimits.*.used"] == "60 60", read.ToString());
        foreach (var without in new[] { $"{Ada}?at={set["seen.height"]}", "accounts?prefix=my:" })
        {
            Assert.DoesNotContain("debitLimits", (await bank.GetAsync(without).Is(200)).Text, StringComparison.Ordinal);
        }

        var removed = await bank.PatchAsync(Ada, """{"debitLimits": [], "revision": 1}""").Is(200, "revision=2");
        Assert.DoesNotContain("debitLimits", removed.Text, StringComparison.Ordinal);
        await bank.PayAsync("my:2", 101, debit: "my:ada", credit: "my:bob").Is(201);
    });

    [ContractFact]
    public Task An_account_is_opened_with_its_limits_and_a_repeat_keeps_later_ones() => RunAsync(Feature.Rules, async bank =>
    {
        const string Terms = """
            "asset": "USD/2", "overdraft": "unlimited", "debitLimits": [
              {"per": "month", "amount": "500", "startDay": 15, "warnAtPercents": [50, 80]},
              {"per": "day", "amount": "100", "warnAtPercent": 80, "capsIncoming": true}]
            """;
        const string Eve = $$"""{"id": "my:eve", {{Terms}} }""";
        await bank.PostAsync("accounts", Eve).Is(201, "revision=1", "debitLimits.*.amount=100 500");
        await bank.PayAsync("my:1", 101, debit: "my:eve", credit: "my:bob").Refuses("422 debit-limit-exceeded");

        await bank.PatchAsync("accounts/my:eve", """{"removeLimits": ["day"]}""").Is(200);
        await bank.PostAsync("accounts", Eve).Is(200, "revision=2", "debitLimits.*.per=month");
        await bank.PostAsync("accounts", Eve.Replace("500", "501", StringComparison.Ordinal)).Refuses("409 account-conflict");

        await BatchAsync(bank, "", $$"""{"open": {"id": "my:fay", {{Terms}} } }""").Is(200, "results.0.status=201");
        await bank.GetAsync("accounts/my:fay").Is(200, "debitLimits.*.amount=100 500");
        await bank.PostAsync("accounts", Eve.Replace("month", "week", StringComparison.Ordinal)).IsMalformed("$.debitLimits[0].startDay");
        await bank.PostAsync("accounts", Eve.Replace("\"day\"", "\"month\"", StringComparison.Ordinal)).IsMalformed("$.debitLimits");
    });

    [ContractFact]
    public Task A_limit_goes_only_by_name_and_caps_income_only_if_it_says_so() => RunAsync(Feature.Rules, async bank =>
    {
        const string Daily = """{"debitLimits": [{"per": "day", "amount": "9"}]}""";
        await bank.PatchAsync(Ada, BothLimits).Is(200);
        await bank.PatchAsync(Ada, Daily).Refuses("422 ambiguous-request");
        await bank.PatchAsync(Ada, """{"removeLimits": ["year"]}""").Is(400);
        await bank.PatchAsync(Ada, """{"removeLimits": []}""").Is(400);
        await bank.PatchAsync(Ada, """{"removeLimits": ["month"]}""").Is(200, "debitLimits.*.per=day");

        await bank.PostAsync("accounts", """{"id": "my:food", "asset": "USD/2", "normalSide": "debit"}""").Is(201);
        await bank.PatchAsync("accounts/my:food", Daily).Refuses("422 ambiguous-request");
        const string Confirmed = """ "debitLimits": [{"per": "day", "amount": "9", "capsIncoming": true}] """;
        await bank.PatchAsync("accounts/my:food", $"{{{Confirmed}}}").Is(200, "debitLimits.0.amount=9");

        const string Rule = """ "accounts": "costs:*", "asset": "USD/2", "normalSide": "debit" """;
        await bank.PutAsync("chart", $$"""{"rules": [{ {{Rule}}, {{Daily[1..]}}]}""").Refuses("422 ambiguous-request");
        await bank.PutAsync("chart", $$"""{"rules": [{ {{Rule}}, {{Confirmed}} }]}""").Is(200, "rules.0.debitLimits.0.amount=9");
    });

    [ContractFact]
    public Task Blocks_show_debit_limits_and_the_day_before_its_first_debit() => RunAsync(Feature.Rules, async bank =>
    {
        await bank.PayAsync("my:in", 1000).Is(201);
        var set = await bank.PatchAsync(Ada, BothLimits).Is(200);
        var paid = await bank.PayAsync("my:1", 60, debit: "my:ada", credit: "my:bob").Is(201);

        var blocks = new List<Answer>();
        for (var height = int.Parse(paid["height"], null); height > 0; height--)
        {
            blocks.Add(await bank.GetAsync($"shards/{set["seen.shard"]}/blocks/{height}").Is(200));
        }

        Assert.Contains("day-begun transaction-posted", blocks[0]["entries.*.kind"], StringComparison.Ordinal);
        var entries = blocks.SelectMany(block => block.At("entries.*"));
        var change = Assert.Single(entries, entry => entry.Contains("debitLimits", StringComparison.Ordinal));
        Assert.Contains("""[{"per":"day","amount":"100"},{"per":"month","amount":"500"}]""", change, StringComparison.Ordinal);
    });

    [ContractFact]
    public Task A_debit_limit_is_taken_or_refused_by_name() => RunAsync(async bank =>
    {
        var answer = await bank.PatchAsync(Ada, BothLimits);

        Assert.Matches(answer.Status == 200 ? "resetsAt" : "ledger-conflict.*does not support debitLimits", answer.Text);

        var opened = await bank.PostAsync("accounts", """{"id": "my:eve", "asset": "USD/2", """ + BothLimits[1..]);
        Assert.Matches(answer.Status == 200 ? "resetsAt" : "ledger-conflict.*does not support debitLimits", opened.Text);

        var correction = await bank.PayAsync("my:1", 5, PastLimits);
        Assert.Matches(correction.Status == 201 ? "posted" : "ledger-conflict.*does not support pastLimits", correction.Text);

        var reset = await bank.PatchAsync(Ada, ThisMonth("0", "2027-01-01T00:00:00Z", """ "reset": true """));
        Assert.Matches(answer.Status == 200 ? "account-changed" : "ledger-conflict.*does not support thisPeriod", reset.Text);
    });

    [ContractFact]
    public Task Malformed_debit_limits_are_refused_with_their_paths() => RunAsync(async bank =>
    {
        await LimitAsync("""[{"per": "day", "amount": "1"}, {"per": "day", "amount": "2"}]""").IsMalformed("$.debitLimits");
        await LimitAsync("""[{"per": "year", "amount": "1"}]""").IsMalformed("$.debitLimits[0].per");
        await LimitAsync("""[{"per": "day", "amount": "1", "startDay": 1}, {"per": "week", "amount": "1", "startDay": 8}]""")
            .IsMalformed("$.debitLimits[0].startDay $.debitLimits[1].startDay");
        await LimitAsync("""[{"per": "month", "amount": "1", "startDay": 32, "warnAtPercent": 0}]""")
            .IsMalformed("$.debitLimits[0].startDay $.debitLimits[0].warnAtPercent");
        await LimitAsync("""[{"per": "day", "amount": "1.00"}, {"amount": "1"}]""")
            .IsMalformed("$.debitLimits[0].amount $.debitLimits[1].per");
        await LimitAsync("""[{"per": "day"}]""").IsMalformed("$.debitLimits[0].amount");
        await LimitAsync("""{"per": "day", "amount": "1"}""").IsMalformed("$.debitLimits");
        await LimitAsync("null").IsMalformed("$");
        await bank.GetAsync("accounts?limitUsedPercent=101").IsMalformed("query.limitUsedPercent");
        await bank.PutAsync("chart", """{"rules": [{"accounts": "a", "debitLimits": [{"per": "day", "amount": "1"}]}]}""")
            .IsMalformed("$.rules[0]");

        const string Today = """ "per": "day", "resetsAt": "2027-01-01T00:00:00Z" """;
        await bank.PatchAsync(Ada, """{"revision": 0, "thisPeriod": {"extra": "-1"}}""")
            .IsMalformed("$.thisPeriod.per $.thisPeriod.resetsAt $.thisPeriod.extra");
        await bank.PatchAsync(Ada, $$"""{"thisPeriod": { {{Today}}, "reset": true } }""").IsMalformed("$.thisPeriod");
        await bank.PatchAsync(Ada, $$"""{"revision": 0, "thisPeriod": { {{Today}}, "reset": false } }""").IsMalformed("$.thisPeriod");
        await bank.PatchAsync(Ada, $$"""{"revision": 0, "debitLimits": [], "thisPeriod": { {{Today}}, "reset": true } }""")
            .IsMalformed("$.thisPeriod");

        Task<Answer> LimitAsync(string limits) => bank.PatchAsync(Ada, $$"""{"debitLimits": {{limits}}}""");
    });
}
