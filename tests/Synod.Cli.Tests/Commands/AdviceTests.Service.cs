using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <content>Commands that ask a service, and so do not depend on its store.</content>
public sealed partial class AdviceTests
{
    private const StringComparison Ordinal = StringComparison.Ordinal;

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Advice_of_the_CLI_names_the_service_and_the_ledger_that_were_given()
    {
        await StartAsync(options => options with { DeletionGrace = TimeSpan.Zero });
        await ImportAsync();
        await ListCapturesAsync();
        await VoidScheduledAsync();
        await GetKeysAsync();

        await FollowAsync(AboutServer((await GivenAsync("ledger", "delete", "bank")).Error), "ledger purge", "--yes", "--force");
        await Eventually.TrueAsync(async () =>
            (await _server.RunAsync("ledger show bank --json")).Json.GetProperty("state").GetString() == "purged");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Advice_on_a_failing_webhook_resumes_it_and_shows_the_cause_and_the_events()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        receiver.Statuses.Enqueue(410);
        receiver.RefusedSubject = "bad";
        await StartAsync(options => options with { AllowsPrivateWebhooks = true });
        await _server.OpenBankAsync();
        await DoAsync($"webhook create shop --url {receiver.Url}", "account open first --asset USD/2");
        var dead = await WarningAsync("is dead");
        var refused = await receiver.NextAsync();

        await FollowAsync(dead, "webhook replay");
        Assert.Equal(refused.Body, (await receiver.NextAsync()).Body);

        await DoAsync("account open bad --asset USD/2");
        var list = await FollowAsync(await WarningAsync("has been failing"), "webhook list");
        Assert.Contains("500", list.Out, Ordinal);

        await DoAsync("account open good --asset USD/2");
        var failed = await FollowAsync(await WarningAsync("that its receiver refuses"), "webhook failed", "--json");
        Assert.Equal("bad", Assert.Single(failed.Json.EnumerateArray()).GetProperty("subject").GetString());
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Advice_on_a_witness_that_does_not_know_the_log_prints_its_lines()
    {
        await StartAsync();
        await _server.OpenBankAsync();
        var (lines, policy) = (Ok(await _server.RunAsync("witness logs")).Out, _scratch["policy"]);
        await StopAsync();
        await using var witness = await TestWitness.StartAsync();
        witness.WritePolicy(policy, lines);

        // The witness answers 404 under another path.
        File.WriteAllText(policy, File.ReadAllText(policy).Replace("\nquorum", "/other\nquorum", Ordinal));
        await StartAsync(options => options with { Witnesses = policy });

        Assert.Equal(lines, (await FollowAsync(await WarningAsync("does not know the log"), "witness logs")).Out);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Advice_on_a_store_that_was_idle_for_years_lets_it_take_writes()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<TimeProvider>(new YearsAgo()).AddSynodLedger(Data);
        using (var past = builder.Build())
        {
            await past.StartAsync();
            await past.Services.GetRequiredService<ISynodClient>().CreateLedgerAsync(LedgerName.Parse("bank"));
            await past.StopAsync();
        }

        await StartAsync();
        using var refusal = await _http.PutAsync(_server.Url + "/v1/ledgers/other", null);

        await FollowAsync(await refusal.Content.ReadAsStringAsync(), "clock accept");

        await DoAsync("ledger create other", "account open ada --asset USD/2");
    }

    private async Task ImportAsync()
    {
        var file = _scratch.Write("April (1).csv", "Date,Text,Money in,Money out,Currency\n2025-04-13,Salary,24.00,,EUR\n");
        var suggested = Ok(await GivenAsync("import", file, "--suggest", _scratch["my map.json"], "--yes", "--ledger", "bank"));
        var refusal = await GivenAsync("import", file, "--map", _scratch["my map.json"], "--ledger", "bank");

        await FollowAsync(AboutServer(refusal.Error), "ledger create");
        await FollowAsync(AboutServer(suggested.Out), "import");

        Assert.Contains("24.00 EUR", Ok(await _server.RunAsync("transaction list")).Out, Ordinal);
    }

    private async Task ListCapturesAsync()
    {
        const int Captures = 21;
        await DoAsync(
            "account open ada --asset USD/2 --overdraft unlimited", "account open shop --asset USD/2",
            "transfer --id order --debit ada --credit shop --amount 99 --minor-units --pending never");
        await DoAsync([.. Enumerable.Range(0, Captures).Select(number => $"transaction post order --id part-{number} --amount 0.01")]);
        var shown = Ok(await GivenAsync("transaction", "show", "order", "--ledger", "bank"));

        Assert.Equal(Captures, (await FollowAsync(AboutServer(shown.Out), "transaction list", "--json")).Json.GetArrayLength());
    }

    private async Task VoidScheduledAsync()
    {
        const int More = 100;
        var transactions = _server.Url + "/v1/ledgers/bank/transactions";
        await Following.SendAsync(HttpMethod.Post, transactions, Enumerable.Range(0, More + 1).Select(i => new
        {
            id = i == 0 ? "payout" : $"payout-{i}",
            pending = new { postAt = "2099-01-01" },
            transfers = new[] { new { debit = "ada", credit = "shop", amount = "1" } },
        }));
        var warning = AboutServer(Ok(await GivenAsync("account", "change", "ada", "--status", "frozen", "--ledger", "bank")).Error);

        await FollowAsync(warning, "transaction void");

        var open = (await FollowAsync(warning, "transaction list", "--json")).Json.EnumerateArray();
        Assert.Equal(More, open.Count(one => one.TryGetProperty("postAt", out _)));
    }

    private async Task GetKeysAsync()
    {
        var (receipt, keys) = (_scratch["receipt"], _scratch["file"]);
        Ok(await _server.RunAsync("receipt", "get", "order", "-o", receipt));
        var refusal = await CliRun.Of(["receipt", "verify", receipt, "--key", keys], CliRun.NoNetwork);

        await FollowAsync(refusal.Error, "signing-key history");

        Ok(await CliRun.Of(["receipt", "verify", receipt, "--key", keys], CliRun.NoNetwork));

        var start = await CliRun.Of(["serve", "--data", _scratch["replica"], "--urls", "http://127.0.0.1:0", "--follow", _server.Url]);
        File.Delete(keys);
        await FollowAsync(start.Error, "signing-key history");
        await using var replica = await RunningServer.StartFollowerAsync(
            _scratch["replica"], keys, new Server.FollowedService(new Uri(_server.Url)));
        await Following.CaughtUpAsync(replica.Url, _server.Url);
    }

    /// <summary>Runs a command that names the service itself, without an environment.</summary>
    private Task<CliRun> GivenAsync(params string[] words) => CliRun.Of([.. words, "--server", _server.Url]);

    private string AboutServer(string message)
    {
        Assert.All(Advised().Matches(message), match => Assert.EndsWith($" --server {_server.Url}", match.Groups["line"].Value, Ordinal));
        return message;
    }

    private async Task DoAsync(params string[] lines)
    {
        foreach (var line in lines)
        {
            Ok(await _server.RunAsync(line));
        }
    }

    /// <summary>Waits for the warning of the status that has these words.</summary>
    private async Task<string> WarningAsync(string words) => (await Eventually.ReadAsync(
        async () => (await _server.RunAsync("status --json")).Json.GetProperty("warnings").EnumerateArray()
            .Select(warning => warning.GetString()!).FirstOrDefault(warning => warning.Contains(words, Ordinal)),
        warning => warning is not null, words))!;

    private sealed class YearsAgo : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddYears(-2);
    }
}
