using System.Net;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;
using Synod.Server;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary>Debit limits at the terminal, and in the processes around a ledger.</summary>
public sealed class DebitLimitTests : IDisposable
{
    private const string Limit = "account change ada --debit-limit month=500.00 --debit-limit day=100.00";
    private const string Pay = "transfer --debit ada --credit shop";

    private static readonly string[] Opening =
        ["account open ada --asset EUR/2 --overdraft unlimited --metadata name=Ada", "account open shop --asset EUR/2"];

    private readonly Scratch _scratch = new();
    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2027, 3, 27, 12, 0, 0, TimeSpan.Zero));

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task The_advice_of_each_refusal_works()
    {
        await using var app = await StartAsync();
        await RunAsync(app.Url, $"{Pay} --id first --amount 80.00");

        Assert.Matches(
            "20.00 EUR left of its limit of 100.00 EUR a day, .* needs 30.00 EUR. Wait until it resets at 2027-03-28T00:00:00.000000.01:00",
            await RefusalAsync(app.Url, $"{Pay} --id second --amount 30.00"));
        _clock.SetUtcNow(new DateTimeOffset(2027, 3, 27, 23, 0, 0, TimeSpan.Zero));
        await RunAsync(app.Url, $"{Pay} --id second --amount 30.00");

        Assert.Matches("waiting does not help: raise the limit", await RefusalAsync(app.Url, $"{Pay} --id third --amount 120.00"));
        Assert.Matches("--set-limit month=none", await RefusalAsync(app.Url, "account change ada --debit-limit day=150.00"));
        await RunAsync(app.Url, "account change ada --set-limit day=150.00 --set-limit month=none");
        await RunAsync(app.Url, $"{Pay} --id third --amount 120.00");

        await RunAsync(app.Url, "transfer --debit shop --credit ada --id sale --amount 10.00");
        Assert.Matches("--past-limits", await RefusalAsync(app.Url, "transaction reverse sale --id chargeback"));
        await RunAsync(app.Url, "transaction reverse sale --id chargeback --past-limits");
        var shown = (await RunAsync(app.Url, "account show ada")).Out;
        Assert.Matches(@"day limit +150.00 EUR, 150.00 EUR used, resets 2027-03-29\D00:00", shown);
        Assert.DoesNotMatch("month limit", shown);
    }

    [Fact]
    public async Task An_account_is_opened_with_its_limits()
    {
        const string Open = "account open eve --asset EUR/2 --normal-side debit --debit-limit day=10.00";
        await using var app = await StartAsync();

        Assert.Matches("needs an amount", await RefusalAsync(app.Url, $"{Open} --debit-limit week=none", ExitCode.Usage));
        Assert.Matches("at most one", await RefusalAsync(app.Url, $"{Open} --debit-limit day=2.00", ExitCode.Usage));
        Assert.Matches("--caps-incoming", await RefusalAsync(app.Url, Open));
        var opened = await RunAsync(app.Url, $"{Open} --debit-limit week=20.00,start=7 --caps-incoming");

        Assert.Matches("(?s)day limit +10.00 EUR.*week limit +20.00 EUR.*starts on Sunday", opened.Out);
    }

    [Fact]
    public async Task Limits_are_removed_and_mistyped_ones_change_nothing()
    {
        await using var app = await StartAsync();
        foreach (var (options, says) in new[]
        {
            ("--debit-limit year=1.00", "day, week or month"), ("--debit-limit 1.00", "day=100.00"),
            ("--debit-limit day=1.001", "decimal places"), ("--debit-limit day=1.00 --debit-limit day=2.00", "at most one"),
            ("--debit-limit day=1.00 --no-debit-limits", "not both"),
        })
        {
            Assert.Matches(says, await RefusalAsync(app.Url, "account change ada " + options, ExitCode.Usage));
        }

        var removed = (await RunAsync(app.Url, "account change ada --no-debit-limits --revision 1 --json")).Json;
        Assert.False(removed.TryGetProperty("debitLimits", out _));
    }

    [Fact]
    public async Task The_ETag_of_a_limited_account_ends_with_its_day()
    {
        await using var app = await StartAsync();
        await RunAsync(app.Url, $"{Pay} --id first --amount 80.00");
        var path = new Uri("/v1/ledgers/bank/accounts/ada", UriKind.Relative);
        using var first = await app.Http.GetAsync(path);
        app.Http.DefaultRequestHeaders.IfNoneMatch.Add(first.Headers.ETag!);

        using var sameDay = await app.Http.GetAsync(path);
        _clock.Advance(TimeSpan.FromHours(11));
        using var nextDay = await app.Http.GetAsync(path);

        Assert.Equal((HttpStatusCode.NotModified, HttpStatusCode.OK), (sameDay.StatusCode, nextDay.StatusCode));
    }

    [Fact]
    public async Task Limits_and_their_use_outlive_an_erasure_a_backup_and_a_restore()
    {
        await using (var app = await StartAsync())
        {
            await RunAsync(app.Url, $"{Pay} --id order --amount 80.00 --pending 2h");
            await RunAsync(app.Url, "account change ada --metadata name=Lovelace");
            Assert.Equal(2, (await app.Client.EraseMetadataAsync(Bank.Name, new(AccountId.Parse("ada")))).Entries);
        }

        await RunAsync("", $"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
        await RunAsync("", $"restore {_scratch["backup"]} --data {_scratch["copy"]}");

        await using var copy = await ClockedApplication.StartAsync(_scratch["copy"], _clock, Bank);
        await RefusalAsync(copy.Url, $"{Pay} --id more --amount 20.01");
        await RunAsync(copy.Url, "transaction void order");
        await RunAsync(copy.Url, $"{Pay} --id more --amount 100.00");
    }

    [Fact]
    public async Task A_counted_import_counts_on_the_day_of_its_run_and_a_later_run_books_only_the_refused_lines()
    {
        await using var app = await StartAsync();
        await File.WriteAllTextAsync(_scratch["lines.csv"], "Date,Amount\n2027-01-05,-60.00\n2027-02-05,-70.00\n");
        await File.WriteAllTextAsync(_scratch["map.json"], """
            { "version": 2, "assets": ["EUR/2"], "dates": { "Date": { "format": "yyyy-MM-dd" } },
              "transaction": { "id": "{Date}", "account": "card", "amount": { "column": "Amount" }, "effectiveAt": "Date" },
              "accounts": [{ "match": "*", "overdraft": "unlimited" }], "rules": [{ "from": "income", "to": "expenses" }] }
            """);
        await RunAsync(app.Url, "account open card --asset EUR/2 --overdraft unlimited");
        await RunAsync(app.Url, "account change card --debit-limit day=100.00");
        var import = $"import {_scratch["lines.csv"]} --map {_scratch["map.json"]} --count-limits";

        await RefusalAsync(app.Url, import, ExitCode.LinesRefused);
        _clock.SetUtcNow(new DateTimeOffset(2027, 3, 27, 23, 0, 0, TimeSpan.Zero));
        await RunAsync(app.Url, import);

        var card = (await RunAsync(app.Url, "account show card --json")).Json;
        Assert.Equal("-13000 7000", $"{card.GetProperty("balance")} {card.GetProperty("debitLimits")[0].GetProperty("used")}");
    }

    [Fact]
    public async Task A_read_replica_has_the_ledgers_time_zone_before_its_first_day()
    {
        await using var source = await RunningServer.StartAsync(_scratch.Data);
        foreach (var line in (string[])["ledger create bank --time-zone Asia/Kathmandu", .. Opening, Limit])
        {
            await RunAsync(source.Url, line);
        }

        await RunAsync(source.Url, "signing-key history --ledger synod -o " + _scratch["trust"]);
        await using var replica =
            await RunningServer.StartFollowerAsync(_scratch["copy"], _scratch["trust"], new FollowedService(new(source.Url)));
        await CaughtUpAsync(replica.Url, source.Url);

        var limits = (await RunAsync(replica.Url, "account show ada --json")).Json.GetProperty("debitLimits");
        Assert.EndsWith("T18:15:00.000000Z", limits[0].GetProperty("resetsAt").GetString(), StringComparison.Ordinal);
    }

    private static LedgerDeclaration Bank => new(LedgerName.Parse("bank")) { TimeZone = "Europe/Prague" };

    private static async Task<string> RefusalAsync(string url, string line, ExitCode code = ExitCode.Refused)
    {
        var run = await TryAsync(url, line);
        Assert.True(run.Code == code, $"{line}\n{run}");
        return string.Join(' ', run.Error.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
    }

    private async Task<ClockedApplication> StartAsync()
    {
        var app = await ClockedApplication.StartAsync(_scratch.Data, _clock, Bank);
        foreach (var line in Opening.Append(Limit))
        {
            await RunAsync(app.Url, line);
        }

        return app;
    }
}
