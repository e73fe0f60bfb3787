using Synod.Storage.Contract;

namespace Synod.Scenarios;

// docs/reference/api/accounts.md, "List and search accounts".
public partial class Scenario
{
    [ContractFact]
    public Task Accounts_are_found_by_a_text_or_by_pairs() => RunAsync(async bank =>
    {
        await bank.PostAsync("accounts", """
            [{"id": "my:c3", "asset": "USD/2", "metadata": {"name": "Ada Lovelace", "email": "ada@example.com"}},
             {"id": "my:c2", "asset": "EUR/2", "metadata": {"name": "Žofie LOVELACEOVÁ", "contact": "ada@example.com"}},
             {"id": "my:c1", "asset": "USD/2", "metadata": {"lovelace": "lovel velace"}}, {"id": "my:Lovelace", "asset": "USD/2"}]
            """).Is(201);

        await bank.GetAsync("accounts?text=lovelace")
            .Is(200, "accounts.*.id=my:Lovelace my:c2 my:c3", "accounts.0.metadata={}", "accounts.2.metadata.name=Ada Lovelace");
        await bank.GetAsync("accounts?metadata.email=ada@example.com").Is(200, "accounts.*.metadata.name=Ada Lovelace");
        (string Query, string Found)[] searches =
        [
            ("text=lovelace", "my:Lovelace my:c2 my:c3"), ("text=žofie lovelaceová", "my:c2"), ("text=@", "my:c2 my:c3"),
            ("text=lovelace&asset=EUR/2", "my:c2"), ("text=lovelace&prefix=my:c", "my:c2 my:c3"), ("text=lovelace&search=C3", "my:c3"),
            ("text=my:c&metadata.email=ada@example.com", "my:c3"), ("metadata.name=Ada", "my:ada"), ("metadata.name=ada", ""),
            ("metadata.name=Ada&metadata.email=ada@example.com", ""),
        ];
        foreach (var (query, found) in searches)
        {
            Assert.Equal((query, found), (query, await bank.ListAsync("accounts?" + query, "accounts.*.id")));
        }

        Assert.DoesNotContain("metadata", (await bank.GetAsync("accounts?search=ada").Is(200)).Text, StringComparison.Ordinal);
        await bank.GetAsync("accounts?text=" + new string('a', 257)).IsMalformed("query.text");
        await bank.GetAsync($"accounts?metadata.{new string('a', 65)}=1").IsMalformed("query.metadata");
        await bank.GetAsync("accounts?id=my:ada&text=ada").IsMalformed("query.id");
        await bank.GetAsync("accounts?id=my:ada&metadata.name=Ada").IsMalformed("query.id");
    });

    [ContractFact]
    public Task Accounts_are_listed_and_summed_by_a_pattern() => RunAsync(async bank =>
    {
        string[] ids = ["my:a:promo", "my:a:paid", "my:b:promo", "my:b:old:promo", "my:b:promo:old", "my:promo"];
        Answer? last = null;
        foreach (var (i, id) in ids.Index())
        {
            await bank.PostAsync("accounts", $$$"""{"id": "{{{id}}}", "asset": "USD/2", "metadata": {"kind": "credit"}}""").Is(201);
            last = await bank.PayAsync($"my:{i}", 1 << i, Bank.Dated(i == 0 ? "2026-01-15" : "2026-02-15"), credit: id).Is(201);
        }

        (string Query, string Found, int Sum)[] cases =
        [
            ("match=*:*:promo", "my:a:promo my:b:promo", 5), ("match=*:promo", "my:promo", 32), ("match=my:a:paid", "my:a:paid", 2),
            ("match=my:b:*", "my:b:old:promo my:b:promo my:b:promo:old", 28), ("match=my:*:promo&prefix=my:b", "my:b:promo", 4),
        ];
        foreach (var (query, found, sum) in cases)
        {
            Assert.Equal((query, found), (query, await bank.ListAsync("accounts?" + query, "accounts.*.id")));
            Assert.Equal((query, found), (query, await bank.ListAsync("accounts?text=credit&" + query, "accounts.*.id")));
            await bank.GetAsync("balances?" + query).Is(200, $"balances.*.balance={sum}");
        }

        // Sums of the past are cached, each under its own pattern.
        await bank.GetAsync("balances?match=*:*:promo&period=2026-02").Is(200, "balances.*.opening=1", "balances.*.closing=5");
        await bank.GetAsync("balances?match=*:*:paid&period=2026-02").Is(200, "balances.*.opening=0", "balances.*.closing=2");
        await bank.GetAsync("balances?match=*:*:promo&group=2&at=" + last!["timestamp"]).Is(200, "balances.*.group=my:a my:b");
        await bank.GetAsync("balances?match=my:a:*&prefix=my:b").Is(200, "balances=[]");
        await bank.GetAsync("balances?match=my:a*").IsMalformed("query.match");
        await bank.GetAsync("accounts?match=**").IsMalformed("query.match");
        await bank.GetAsync("accounts?id=my:ada&match=*").IsMalformed("query.id");
    });

    [ContractFact]
    public Task A_search_finds_only_the_newest_metadata_until_it_is_erased() => RunAsync(async bank =>
    {
        await bank.PatchAsync(Ada, """{"metadata": {"name": "Byron"}}""").Is(200);
        await bank.GetAsync("accounts?text=byron").Is(200, "accounts.*.id=my:ada");

        await bank.PatchAsync(Ada, """{"metadata": {"name": "Lovelace"}}""").Is(200);
        await bank.PatchAsync(Ada, """{"status": "frozen"}""").Is(200);
        await bank.GetAsync("accounts?text=lovelace").Is(200, "accounts.*.id=my:ada");
        await bank.GetAsync("accounts?text=byron").Is(200, "accounts=[]");

        // A follower erases its copy a moment later.
        await bank.DeleteAsync(Ada + "/metadata").Is(200);
        await bank.UntilAsync(Ada, account => account["metadata"] == "null");
        await bank.GetAsync("accounts?text=lovelace").Is(200, "accounts=[]");
        await bank.GetAsync("accounts?text=ada").Is(200, "accounts.*.id=my:ada");
    });
}
