using Synod.Storage.Contract;

namespace Synod.Scenarios;

// docs/reference/api/ledgers.md and "Accounts".
public partial class Scenario
{
    private const string Ada = "accounts/my:ada";

    [ContractFact]
    public Task A_ledger_is_created_once_and_listed() => RunAsync(async bank =>
    {
        await bank.CreateAgainAsync("").Is(200, $"shards={bank.Shards}", "timeZone=UTC");
        await bank.PutAsync(bank.Path, """{"shards": 7}""").Refuses("409 ledger-conflict");
        await bank.GetAsync(bank.Path).Is(200, "closedBefore=null", "heads.*.shard=" + string.Join(' ', Enumerable.Range(0, bank.Shards)));
        Assert.Contains(bank.Name, (await bank.GetAsync("/v1/ledgers").Is(200)).At("ledgers.*.name"));
        Assert.Single(await bank.CsvAsync("/v1/ledgers"), line => line.StartsWith(bank.Name + ",", StringComparison.Ordinal));
        await bank.GetAsync($"/v1/ledgers?prefix={bank.Name}&limit=1").Is(200, "ledgers.*.name=" + bank.Name);
        await bank.GetAsync($"/v1/ledgers?prefix={bank.Name}&search={bank.Name.ToUpperInvariant()}&state=open&limit=1")
            .Is(200, "ledgers.*.name=" + bank.Name);
        Assert.DoesNotContain(bank.Name, (await bank.GetAsync("/v1/ledgers?state=sealed").Is(200)).At("ledgers.*.name"));
        Assert.DoesNotContain(bank.Name, (await bank.GetAsync($"/v1/ledgers?cursor={bank.Name}").Is(200)).At("ledgers.*.name"));
        await bank.GetAsync("/v1/ledgers/nobody").Refuses("404 ledger-not-found");

        // The other scenarios cross shards only if this holds.
        var accounts = await bank.GetAsync("accounts?id=my:cash&id=my:ada&id=my:bob").Is(200);
        Assert.Equal(Math.Min(bank.Shards, 3), accounts.At("accounts.*.seen.shard").Distinct().Count());
    });

    [ContractFact]
    public Task Accounts_with_one_first_part_stay_together() => RunAsync(Feature.Shards, """ "shards": 4, "together": 1""", async bank =>
    {
        await bank.GetAsync(bank.Path).Is(200, "together=1");
        Assert.Single((await bank.GetAsync("accounts?id=my:cash&id=my:ada&id=my:bob")).At("accounts.*.seen.shard").Distinct());
    });

    [ContractFact]
    public Task An_account_is_opened_once_and_read() => RunAsync(async bank =>
    {
        const string Yen = """{"id": "my:yen/1", "asset": "JPY/0", "overdraft": "5", "metadata": {"name": "Žofie"}}""";
        var opened = await bank.PostAsync("accounts", Yen).Is(201, "normalSide=credit", "overdraft=5", "balance=0", "metadata.name=Žofie");
        await bank.PostAsync("accounts", Yen).Is(200);
        await bank.PostAsync("accounts", """{"id": "my:yen/1", "asset": "USD/2"}""").Refuses("409 account-conflict");

        var read = await bank.GetAsync(opened.Headers["Location"] + "?consistency=strong").Is(200, "asset=JPY/0");
        await bank.GetAsync("accounts/my:yen%2F1?consistency=local", ("If-None-Match", read.Headers["ETag"])).Is(304);
        await bank.GetAsync("accounts?id=my%3Aada&id=my:cash&id=my:ada").Is(200, "accounts.*.id=my:ada my:cash my:ada");
        await bank.GetAsync("accounts/my:nobody").Refuses("404 account-not-found");
        await bank.GetAsync("accounts?id=my:cash&id=nobody&id=none")
            .Is(404, $"detail=There is no account 'nobody' in the ledger '{bank.Name}'.");
        await bank.GetAsync("/v1/ledgers/nobody/accounts?id=my:cash").Refuses("404 ledger-not-found");
    });

    [ContractFact]
    public Task Accounts_are_listed_and_added_up() => RunAsync(async bank =>
    {
        await bank.SendAsync(new("POST", "accounts", """{"id": "my:adams", "asset": "JPY/0"}""") { MediaType = Lines }).Is(201);
        var paid = await bank.PayAsync("my:1", 25).Is(201);

        Assert.Equal("my:ada my:adams my:bob my:cash", await bank.ListAsync("accounts?prefix=my:", "accounts.*.id"));
        Assert.Equal("my:ada", await bank.ListAsync("accounts?search=ADA&asset=USD/2", "accounts.*.id"));
        Assert.Equal("my:ada my:bob my:cash", await bank.ListAsync("accounts?prefix=my%3A&asset=USD/2", "accounts.*.id"));
        Assert.Equal(1 + 2, (await bank.CsvAsync("accounts?prefix=my:a")).Length);
        await bank.GetAsync("balances").Is(200, "balances.*.asset=JPY/0 USD/2", "balances.1.debits=25", "balances.*.balance=0 0");
        await bank.GetAsync("balances?prefix=my:c&group=2").Is(200, "balances.*.group=my:cash", "balances.*.balance=-25");
        await bank.GetAsync($"balances?prefix=my:c&at={paid["timestamp"]}").Is(200, "balances.*.accounts=1");
    });

    [ContractFact]
    public Task A_change_replaces_the_terms_that_it_names() => RunAsync(async bank =>
    {
        const string Change = """{"overdraft": "5000", "status": "frozen", "revision": 0}""";
        var opened = await bank.GetAsync(Ada).Is(200, "status=open", "revision=0");

        var frozen = await bank.PatchAsync(Ada, Change).Is(200, "status=frozen", "revision=1", "overdraft=5000", "metadata.name=Ada");
        await bank.PatchAsync(Ada, Change).Is(200, "revision=1");
        await bank.PatchAsync(Ada, """{"overdraft": "11", "revision": 0}""").Refuses("409 account-changed");
        await bank.PatchAsync(Ada, """{"metadata": {"city": "Brno"}}""").Is(200, """metadata={"city":"Brno"}""");

        await bank.GetAsync($"{Ada}?at={frozen["seen.height"]}").Is(200, "metadata.name=Ada");
        await bank.GetAsync($"{Ada}?at={opened["seen.height"]}").Is(200, "status=open", "revision=0", "overdraft=0");
        await bank.PatchAsync("accounts/my:nobody", """{"status": "frozen"}""").Refuses("404 account-not-found");
    });

    [ContractFact]
    public Task A_frozen_account_pays_nothing_and_a_closed_one_does_not_move() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:in", 10).Is(201);
        await bank.PayAsync("my:r", 4, Pending, "my:ada", "my:cash").Is(201);
        await bank.PatchAsync(Ada, """{"status": "frozen"}""").Is(200);
        await bank.PayAsync("my:out", 1, "", "my:ada", "my:cash").Refuses("422 account-frozen");
        await bank.PostAsync("transactions/my:r/post").Is(201);
        await bank.PayAsync("my:more", 1).Is(201);
        await bank.PatchAsync(Ada, """{"status": "closed"}""").Refuses("422 account-not-empty");

        await bank.PatchAsync(Ada, """{"status": "open"}""").Is(200);
        await bank.PayAsync("my:out", 7, "", "my:ada", "my:cash").Is(201);
        await bank.PatchAsync(Ada, """{"status": "closed"}""").Is(200);

        await bank.PayAsync("my:late", 1).Refuses("422 account-closed");
        await bank.PostAsync("transactions/my:out/reverse", """{"id": "my:back"}""").Refuses("422 account-closed");
    });

    [ContractFact]
    public Task Erased_metadata_is_in_no_answer_and_in_no_block() => RunAsync(async bank =>
    {
        var opened = await bank.PostAsync("accounts", """{"id": "my:l", "asset": "USD/2", "metadata": {"name": "Lovelace"}}""").Is(201);
        var blocks = $"shards/{opened["seen.shard"]}/blocks";
        Assert.Contains("Lovelace", (await bank.GetAsync(blocks).Is(200)).Text, StringComparison.Ordinal);

        await bank.DeleteAsync("accounts/my:l/metadata").Is(200, "entries=1", "missingAcceptors=[]");

        await bank.GetAsync("accounts/my:l").Is(200, "metadata=null");
        Assert.DoesNotContain("Lovelace", (await bank.GetAsync(blocks).Is(200)).Text, StringComparison.Ordinal);
        await bank.DeleteAsync("accounts/my:nobody/metadata").Refuses("404 account-not-found");
    });

    [ContractFact]
    public Task A_statement_has_a_line_for_each_entry() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:1", 2500, """ "reference": "first" """).Is(201);
        await bank.PayAsync("my:2", 500, "", "my:ada", "my:bob").Is(201);

        await bank.GetAsync(Ada + "/entries?consistency=strong&order=effective").Is(
            200, "entries.*.transaction=my:2 my:1", "entries.*.balance=2000 2500", "entries.*.otherSide.0=my:bob my:cash");
        Assert.Contains(",first,", (await bank.CsvAsync(Ada + "/entries?order=effective"))[^1], StringComparison.Ordinal);
        await bank.GetAsync("accounts/my:cash/entries").Is(200, "entries.0.debitPosted=2500", "entries.0.balance=2500");
        Assert.EndsWith("2500 2000", await bank.ListAsync(Ada + "/entries?order=asc", "entries.*.balance"), StringComparison.Ordinal);
        Assert.StartsWith("2000 2500", await bank.ListAsync(Ada + "/entries?order=desc", "entries.*.balance"), StringComparison.Ordinal);
    });
}
