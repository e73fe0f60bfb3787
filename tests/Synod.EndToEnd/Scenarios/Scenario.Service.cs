using System.Security.Cryptography;
using System.Text.Json;
using System.Text.RegularExpressions;
using Synod.Storage.Contract;

namespace Synod.Scenarios;

// docs/reference/api/: "Keys", "Imports" and "Status".
public partial class Scenario
{
    [ContractFact]
    public Task The_service_is_ready_and_its_clock_needs_no_accepting() => RunAsync(async bank =>
    {
        await bank.GetAsync("/health/live").Is(200);
        await bank.GetAsync("/health/ready").Is(200);
        await bank.GetAsync("/health/voting").Is(200);

        // The follower of a new ledger needs a moment.
        await Eventually.ReadAsync(() => bank.GetAsync("/health/whole"), answer => answer.Status == 200);
        await bank.PostAsync("/v1/clock/accept").Is(200, "seconds=0");
        await bank.PostAsync("/v1/clock/accept?now=1").IsMalformed("query");
    });

    [ContractFact]
    public Task A_service_without_grains_has_no_subscriptions() => RunAsync(Feature.Status, async bank =>
    {
        await bank.GetAsync("/v1/subscriptions").Is(200, "subscriptions=[]");
        await bank.PostAsync($"/v1/subscriptions/resume?ledger={bank.Name}").Is(200, "resumed=[]");
        await bank.PostAsync("/v1/subscriptions/resume").IsMalformed("query.ledger");
    });

    [ContractFact]
    public Task The_format_is_raised_on_request() => RunAsync(Feature.Status, async bank =>
    {
        await bank.PostAsync("/v1/format/raise?to=11").IsMalformed("query");
        await bank.PostAsync("/v1/format/raise").Is(200, "format=13");
        await bank.PostAsync("/v1/format/raise").Is(200, "format=13");
    });

    [ContractFact]
    public Task Heads_list_the_shards_that_have_grown_since_a_time() => RunAsync(Feature.Status, async bank =>
    {
        await Eventually.ReadAsync(
            () => bank.GetAsync("/v1/heads?since=2000-01-01T00:00:00Z").Is(200),
            heads => heads.At("heads.*.ledger").Count(name => name == bank.Name) == bank.Shards);
        Assert.Empty((await bank.GetAsync("/v1/heads?since=2200-01-01T00:00:00Z").Is(200)).At("heads.*.ledger"));
        var first = await bank.GetAsync("/v1/heads?limit=1").Is(200);
        var name = Assert.Single(first.At("next"));
        Assert.Equal(name, Assert.Single(first.At("heads.*.ledger").Distinct()));
        Assert.DoesNotContain(name, (await bank.GetAsync("/v1/heads?cursor=" + name).Is(200)).At("heads.*.ledger"));
        var own = await bank.GetAsync("/v1/heads?ledger=" + bank.Name).Is(200);
        Assert.Equal(Enumerable.Repeat(bank.Name, bank.Shards), own.At("heads.*.ledger"));
        Assert.All(own.At("heads.*.hash"), hash => Assert.Equal(64, hash.Length));
        Assert.Contains("synod", (await bank.GetAsync("/v1/heads?changedSince=2200-01-01T00:00:00Z").Is(200)).At("heads.*.ledger"));
        await bank.GetAsync("/v1/heads?ledger=synod&since=2000-01-01T00:00:00Z").IsMalformed("query");
        await bank.GetAsync("/v1/heads?since=yesterday").IsMalformed("query.since");
    });

    [ContractFact]
    public Task The_service_reports_on_itself() => RunAsync(Feature.Status, async bank =>
    {
        // A silo that has just joined reads the list of ledgers in the background, as its standby.
        await Eventually.ReadAsync(() => bank.GetAsync("/health/timeline"), answer => answer.Status != 503);
        var origin = (await bank.GetAsync("/health/timeline").Is(200))["origin"];
        Assert.Equal(origin.Contains("/timeline-", StringComparison.Ordinal), (await bank.TextAsync("/health/key-changes")).Length > 0);
        var listed = (await bank.GetAsync("/v1/status").Is(200)).At("shards.*.ledger").Count(name => name == bank.Name);
        Assert.InRange(listed, setting.LedgersSleep ? 0 : bank.Shards, bank.Shards);
        Assert.Matches("^(key|anyone)$", (await bank.GetAsync("/v1/caller").Is(200))["kind"]);
        await bank.GetAsync("/.well-known/oauth-protected-resource").Refuses("404 not-found");
    });

    [ContractFact]
    public Task A_silo_names_itself_and_the_leader_to_callers_with_access() => RunAsync(async bank =>
    {
        Answer[] answers = [await bank.PayAsync("my:1", 1).Is(201), await bank.GetAsync("accounts/my:ada").Is(200)];
        if (setting is OrleansClient || setting is not Silos { LedgersSleep: false } silos)
        {
            Assert.True(setting is Silos || answers.All(answer => AliasesIn(answer) == default));
            return;
        }

        var (aliases, status) = (await silos.ReadAliasesAsync(), await bank.GetAsync("/v1/status").Is(200));
        var leader = status.At("shards.*.ledger").Zip(status.At("shards.*.leader")).First(shard => shard.First == bank.Name).Second;
        var here = AliasesIn(answers[0]).Silo;
        Assert.Distinct(aliases.Values);
        Assert.Contains(here, aliases.Values);
        Assert.All(answers, answer => Assert.Equal((here, aliases[leader]), AliasesIn(answer)));
        Assert.Equal(here, AliasesIn(await bank.GetAsync("accounts?limit=none").Is(400)).Silo);

        var other = await bank.PutAsync("/v1/keys/" + bank.Name, """{"may": ["other/read"]}""").Is(201);
        var refused = await Eventually.ReadAsync(() => ReadAsync(other["secret"]), answer => answer.Status == 403);
        Assert.Equal((here, null), AliasesIn(refused));
        Assert.Equal(default, AliasesIn(await ReadAsync("none")));

        Task<Answer> ReadAsync(string key) => bank.GetAsync("accounts/my:ada", ("Authorization", "Bearer " + key));

        static (string? Silo, string? Leader) AliasesIn(Answer answer) =>
            (answer.Headers.GetValueOrDefault("Synod-Silo"), answer.Headers.GetValueOrDefault("Synod-Leader"));
    });

    [ContractFact]
    public Task A_key_is_the_author_of_its_transactions_until_its_name_is_erased() => RunAsync(Feature.Keys, async bank =>
    {
        var key = await bank.PutAsync("/v1/keys/" + bank.Name, $$"""{"may": ["{{bank.Name}}/write"]}""").Is(201);
        Assert.Contains(bank.Name, (await bank.GetAsync("/v1/keys").Is(200)).At("keys.*.name"));
        await bank.PayAsync("my:1", 1).Is(201);

        await bank.GetAsync("transactions/my:1/author").Is(200, "name=first");
        Assert.Equal(("my:1", ""), (await bank.FindAsync("author=first"), await bank.FindAsync("author=" + key["author"])));
        Assert.Equal("my:1", await bank.FindAsync("author=" + (await bank.GetAsync("/v1/caller").Is(200))["author"]));

        await bank.DeleteAsync("/v1/authors/" + bank.Name).Refuses("409 key-conflict");
        await bank.DeleteAsync("/v1/keys/" + bank.Name).Is(200);
        var stranger = await bank.GetAsync("/v1/keys", ("Authorization", "Bearer none")).Refuses("401 unauthorized");
        Assert.Equal("Bearer", stranger.Headers["WWW-Authenticate"]);
        await bank.DeleteAsync("/v1/authors/" + bank.Name).Is(200);
    });

    [ContractFact]
    public Task The_key_log_has_rates_makers_and_imported_keys() => RunAsync(Feature.Keys, async bank =>
    {
        var (name, author) = (bank.Name, Guid.NewGuid().ToString("N"));
        var created = $$"""
            {"change": "created", "author": "{{author}}", "name": "{{name}}-old", "hash": "{{author}}{{author}}", "may": ["{{name}}/read"],
             "rate": 7, "at": "2026-01-31T12:00:00Z", "by": "machine"}
            """;
        await bank.PutAsync("/v1/key-log").Is(200);
        var key = await bank.PutAsync("/v1/keys/" + name, $$"""{"may": ["{{name}}/write"], "rate": 5}""")
            .Is(201, "rate=5", "createdByName=first");
        await ImportAsync(created).Is(200, "imported=1");
        await ImportAsync(created).Is(200, "imported=0", "known=1");

        await bank.GetAsync($"/v1/keys?ledger={name}&limit=1").Is(200, "keys.*.rate=5", "next=" + name);
        await bank.GetAsync($"/v1/keys?ledger={name}&search=OLD&after={name}").Is(200, "keys.*.rate=7", "keys.*.createdByName=first");
        await bank.GetAsync($"/v1/key-log?name={name}-old").Is(200, "changes.*.by=machine", "changes.*.importedBy=" + key["createdBy"]);
        await bank.DeleteAsync("/v1/keys/" + name).Is(200);
        var first = await bank.GetAsync($"/v1/key-log?name={name}&limit=1").Is(200, "changes.*.change=created");
        await bank.GetAsync($"/v1/key-log?name={name}&after={first["next"]}").Is(200, "changes.*.change=revoked", "changes.*.byName=first");

        await bank.PutAsync("/v1/keys/" + name, """{"may": ["read"], "expiresAt": "2020-01-01T00:00:00Z"}""").IsMalformed("$.expiresAt");
        await bank.PutAsync("/v1/keys/" + name, """{"may": ["read"], "expiresAt": "soon"}""").Refuses("400 malformed-request");
        await bank.PutAsync($"/v1/keys/{name}-guest", """{"may": ["read"], "expiresAt": "2200-01-01T01:00:00+01:00"}""")
            .Is(201, "expiresAt=2200-01-01T00:00:00.000000Z");
        var expiring = created.Replace(author, Guid.NewGuid().ToString("N"), StringComparison.Ordinal)
            .Replace("-old", "-visitor", StringComparison.Ordinal)
            .Replace("\"rate\": 7", "\"expiresAt\": \"2201-01-01T00:00:00Z\"", StringComparison.Ordinal);
        await ImportAsync(expiring).Is(200, "imported=1");
        await bank.GetAsync($"/v1/keys?ledger={name}&search=visitor").Is(200, "keys.*.expiresAt=2201-01-01T00:00:00.000000Z");
        await bank.PutAsync("/v1/keys/" + name, """{"may": ["read"], "rate": 0}""").Refuses("400 malformed-request");
        await bank.GetAsync("/v1/keys?ledger=A").IsMalformed("query.ledger");
        await bank.GetAsync("/v1/key-log?after=x").IsMalformed("query.after");
        foreach (var wrong in new[] { $"{created}, {created}", "7", "{}", $$"""{"change": "created", "author": "{{author}}"}""" })
        {
            await ImportAsync(wrong).Refuses("400 malformed-request");
        }

        Task<Answer> ImportAsync(string changes) => bank.PostAsync("/v1/key-log", $$"""{"changes": [{{changes}}]}""");
    });

    [ContractFact]
    public Task A_list_of_strangers_makes_no_consortium() => RunAsync(async bank =>
    {
        var members = Enumerable.Range(1, 4).Select(number =>
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            return $"member m{number} 127.0.0.1:{number} {Convert.ToBase64String(key.ExportSubjectPublicKeyInfo())}\n";
        });
        var list = $"synod members 1\nledger a.example/strangers/0 2020-01-01T00:00:00Z\n{string.Concat(members)}";
        var trust = Proofs.VerifierKey.For("a.example/strangers/0", Proofs.MemberList.Parse(list).Key).ToString();
        var next = list.Replace("/strangers/", $"/{bank.Name}/", StringComparison.Ordinal);

        await bank.PutAsync("/v1/ledgers/strangers", JsonSerializer.Serialize(new { members = list, @as = "m1", trust }))
            .Refuses("409 ledger-conflict");
        await bank.PutAsync("members/next", JsonSerializer.Serialize(new { members = next, afterStop = false }))
            .Refuses("409 ledger-conflict");
        await bank.PutAsync("members/next", JsonSerializer.Serialize(new { members = list })).Refuses("400 malformed-request");
        var cancelled = bank.DeleteAsync("members/next");
        await (setting is Consortium ? cancelled.Is(200, "as=my") : cancelled.Refuses("409 ledger-conflict"));

        var own = bank.GetAsync("members");
        await (setting is Consortium ? own.Is(200, "as=my", "members.*.name=my bolt cargo delta") : own.Refuses("409 ledger-conflict"));
    });

    [ContractFact]
    public Task The_preview_of_a_file_follows_its_options_and_writes_nothing() => RunAsync(Feature.Imports, async bank =>
    {
        const string File = "file=Date,Text,Amount,Fee,Way,State,Tip,Rebate,Discount\n01/02/2026,Rent,70.00,1.00,Up,Fine,2.00,3.00,4.00\n"
            + "01/03/2026,Tea,3.00,0.00,Down,Fine,,,\n01/04/2026,Cake,4.00,0.00,Down,Nope,,,\n";
        var suggested = await PreviewAsync(
            File, "account=my:bank", "accounts=none", "asset=USD", "dates=dmy", "encoding=utf-8", "amount=Amount", "positive=in", "in=Up",
            "out=Down", "fee=extra", "booked=Fine", "not-booked=Nope", "deduct=Tip", "add=Rebate", "unrelated=Discount",
            "units=major", "category=rent=rents", "outgoing=gross", "skip=Notes", "gaps=refuse", "zone=IST=+05:30", "balances=funds",
            "date-column=Date")
            .Is(200, "questions=[]", "transactions.0.transfers.*.credit=rents my:bank my:bank income");

        await PreviewAsync(File, "mapping=" + suggested["mapping"]).Is(200, "transactions=" + suggested["transactions"]);
        Assert.StartsWith("2026-02-01", suggested["transactions.0.effectiveAt"], StringComparison.Ordinal);
        Assert.Empty(await bank.FindAsync("status=posted"));

        async Task<Answer> PreviewAsync(params string[] fields)
        {
            await bank.SendAsync(new("POST", "accounts", """{"id": "my:bank", "asset": "USD/2", "normalSide": "debit"}"""));
            var import = await bank.SendAsync(Form("imports/preview", [.. fields, "yes=true"]));
            var reconciled = await bank.SendAsync(Form("reconciliations/preview", fields)).Is(200);
            Assert.Equal(import.At("transactions.*.id"), reconciled.At("openLines.*.id"));
            return import;
        }
    });

    [ContractFact]
    public Task A_preview_is_refused_unless_its_control_total_fits() => RunAsync(Feature.Imports, async bank =>
    {
        const string File = "file=Date,Text,Amount\n2026-02-01,Pay,70.00\n2026-02-02,Tea,-3.00\n";

        await PreviewAsync("net-change=67.00").Is(200, "checks.*.checkedBy=net-change");
        await PreviewAsync("closing-balance=67.00").Is(200, "checks.*.checkedBy=closing-balance");
        await PreviewAsync("money-in=70.00", "money-out=3.00").Is(200, "checks.*.checkedBy=money-in-and-out");
        await PreviewAsync("money-in=3.00", "money-out=70.00").Refuses("400 malformed-request");
        await PreviewAsync("net-change=70.00").Refuses("400 malformed-request");
        await PreviewAsync("closing-balance=70.00").Refuses("400 malformed-request");

        Task<Answer> PreviewAsync(params string[] figures) =>
            bank.SendAsync(Form("imports/preview", [File, "account=my:till", "asset=USD", "positive=in", "compare=true", .. figures]));
    });

    [ContractFact]
    public Task The_writes_of_a_reconciliation_save_it_and_an_import_sees_that() => RunAsync(Feature.Imports, async bank =>
    {
        string[] file =
        [
            "file=Date,Text,Amount\n2025-03-03,Order ORD-1,0.70\n2025-03-04,Order ORD-2,0.48\n2025-03-05,Cash,0.09\n2025-03-06,Tip,0.03\n",
            """
            mapping={"version": 2, "assets": ["USD/2"], "dates": {"Date": {"format": "yyyy-MM-dd"}},
              "transaction": {"id": "my:{#}", "texts": ["Text"], "account": "my:ada", "amount": {"column": "Amount"},
                "effectiveAt": "Date"},
              "accounts": [{"match": "*", "overdraft": "unlimited"}], "rules": [{"from": "my:tips"}]}
            """,
            "effective=2025-04-01",
        ];
        await bank.PayAsync("my:opening", 100, Bank.Dated("2025-03-01")).Is(201);
        await bank.PayAsync("my:a/1", 70, """ "reference": "ORD-1", """ + Bank.Dated("2025-03-02")).Is(201);
        await bank.PayAsync("my:b", 50, """ "reference": "ORD-2", """ + Bank.Dated("2025-03-02")).Is(201);
        await bank.PayAsync("my:c", 9, Bank.Dated("2025-03-20")).Is(201);
        string[] choices =
        [
            "account=my:ada", "accept=fee", "fee-account=my:fees", "match=4=my:c", "book=5", "clear=my:opening", "days=3",
            "since=2025-03-01", "yes=true", "allow-similar=true",
        ];

        await ImportAsync().Is(200, "new=2", "refusedLines.*.problem=similar-transaction similar-transaction");
        await ImportAsync("allow-similar=true").Is(200, "new=4");
        await SaveAsync(await ReconcileAsync(choices).Is(200, "matches.*.rule=cleared reference fee hand booked"));
        await ReconcileAsync(choices).Is(200, "writes=[]", "statement.books=230", "openPostings=[]");
        await ImportAsync().Is(200, "alreadyThere=4", "transactions=[]");
        await SaveAsync(await ReconcileAsync("unmatch=2"));
        await ReconcileAsync().Is(200, "matches.*.state=saved new saved saved saved");

        Task<Answer> ImportAsync(params string[] more) => bank.SendAsync(Form("imports/preview", [.. file, "compare=true", .. more]));

        Task<Answer> ReconcileAsync(params string[] more) => bank.SendAsync(
            Form("reconciliations/preview", [.. file, "closing-balance=2.30", "closing-date=2025-03-31", .. more]));

        async Task SaveAsync(Answer plan)
        {
            foreach (var write in plan.Json.GetProperty("writes").EnumerateArray())
            {
                var method = $"{write.GetProperty("method")}";
                await bank.SendAsync(new(method, $"{write.GetProperty("path")}".Split('/', 5)[4], write.GetProperty("body").GetRawText()))
                    .Is(method == "POST" ? 201 : 200);
            }
        }
    });

    private static Request Form(string path, string[] fields)
    {
        var parts = fields.Select(field => field.Split('=', 2)).Select(field =>
            $"--part\r\nContent-Disposition: form-data; name=\"{field[0]}\"{(field[0] == "file" ? "; filename=\"a.csv\"" : "")}\r\n\r\n"
            + field[1] + "\r\n");
        return new("POST", path, string.Concat(parts) + "--part--\r\n") { MediaType = "multipart/form-data; boundary=part" };
    }

    /// <summary>Also asks the routes that a scenario never reaches, since its setting has refused an earlier request.</summary>
    [ContractFact]
    public Task No_route_fails_whatever_it_is_sent() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:ada", 1).Is(201);
        await AskEveryRouteAsync(bank);
    });

    private async Task AskEveryRouteAsync(Bank bank)
    {
        var names = new Dictionary<string, string> { ["ledger"] = bank.Name, ["id"] = "my:ada", ["event"] = "0.1", ["tile"] = "0/000.p/1" };
        var routes = ApiDocument.Root.Fields("paths")
            .Where(route => setting is not Application || route.Name.StartsWith("/v1/ledgers", StringComparison.Ordinal));
        foreach (var route in routes)
        {
            var path = Regex.Replace(
                route.Name.Replace("webhooks/{id}", "webhooks/none", StringComparison.Ordinal), @"\{(\w+)\}",
                name => names.GetValueOrDefault(name.Groups[1].Value, "0"));
            foreach (var operation in route.Value.Fields())
            {
                var body = operation.Value.Find("requestBody") is null ? null : "{}";
                var answer = await bank.SendAsync(new(operation.Name.ToUpperInvariant(), path, body) { IsProbe = true });
                Assert.True(answer.Status < 300 || (answer.Status < 500 && answer.Problem is not null), $"{answer}");
            }
        }
    }
}
