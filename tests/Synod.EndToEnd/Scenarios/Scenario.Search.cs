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
