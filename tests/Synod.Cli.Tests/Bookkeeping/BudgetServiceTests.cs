using System.Net;
using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>Weeks, warnings, corrections and changes of a period in the processes around a ledger.</summary>
public sealed class BudgetServiceTests : IDisposable
{
    private static readonly LedgerDeclaration Bank = new(LedgerName.Parse("bank"));
    private static readonly AccountId Ada = AccountId.Parse("ada");
    private static readonly AccountId Shop = AccountId.Parse("shop");
    private static readonly Asset Euro = Asset.Parse("EUR/2");
    private static readonly DebitLimit Weekly = new(LimitPeriod.Week, new(100));

    private readonly Scratch _scratch = new();

    // A Tuesday.
    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2027, 3, 30, 23, 0, 0, TimeSpan.Zero));

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task The_ETag_ends_with_the_period_that_resets_first()
    {
        await using var app = await ClockedApplication.StartAsync(_scratch.Data, _clock, Bank);
        await OpenAsync(app.Client, Weekly, new(LimitPeriod.Month, new(100)) { StartDay = 31 });
        var path = new Uri("/v1/ledgers/bank/accounts/ada", UriKind.Relative);
        using var first = await app.Http.GetAsync(path);
        app.Http.DefaultRequestHeaders.IfNoneMatch.Add(first.Headers.ETag!);

        using var sameMonth = await app.Http.GetAsync(path);
        _clock.Advance(TimeSpan.FromHours(1));
        using var nextMonth = await app.Http.GetAsync(path);

        Assert.Equal((HttpStatusCode.NotModified, HttpStatusCode.OK), (sameMonth.StatusCode, nextMonth.StatusCode));
    }

    [Fact]
    public async Task Limits_that_are_sent_back_as_they_were_read_change_nothing()
    {
        await using var app = await ClockedApplication.StartAsync(_scratch.Data, _clock, Bank);
        var end = (await OpenAsync(app.Client, Weekly with { WarnAtPercent = 50 })).DebitLimits![0].ResetsAt;
        await app.Client.ChangeAccountAsync(Bank.Name, new(Ada, 1) { ThisPeriod = new(LimitPeriod.Week, end) { Extra = new(20) } });
        var path = new Uri("/v1/ledgers/bank/accounts/ada", UriKind.Relative);
        var before = await app.Http.GetStringAsync(path);
        using var read = JsonDocument.Parse(before);
        var limits = read.RootElement.GetProperty("debitLimits").GetRawText();
        using var body = new StringContent($$"""{"debitLimits": {{limits}}}""", null, "application/json");

        using var answer = await app.Http.PatchAsync(path, body);

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal(before, await app.Http.GetStringAsync(path));
    }

    [Fact]
    public async Task A_limit_outlives_an_erasure_and_its_extra_reset_and_warning_a_backup_and_a_restore()
    {
        ChangeAccount reset;
        await using (var app = await ClockedApplication.StartAsync(_scratch.Data, _clock, Bank))
        {
            var end = (await OpenAsync(app.Client, Weekly with { WarnAtPercent = 50 })).DebitLimits![0].ResetsAt;
            Assert.True(Metadata.TryCreate([new("name", "Ada")], out var name, out _));
            await app.Client.ChangeAccountAsync(Bank.Name, new(Ada, 1) { Metadata = name });
            Assert.Equal(1, (await app.Client.EraseMetadataAsync(Bank.Name, new(Ada))).Entries);
            reset = new(Ada, 3) { ThisPeriod = new(LimitPeriod.Week, end) { Extra = new(20), Reset = true } };
            await app.Client.ChangeAccountAsync(Bank.Name, reset);
            await app.Client.SubmitAsync(Bank.Name, Pay("first", 60));
        }

        await Following.RunAsync("", $"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
        await Following.RunAsync("", $"restore {_scratch["backup"]} --data {_scratch["copy"]}");

        await using var copy = await ClockedApplication.StartAsync(_scratch["copy"], _clock, Bank);
        await copy.Client.SubmitAsync(Bank.Name, Pay("second", 1));
        Assert.Equal(new Amount(59), (await copy.Client.ChangeAccountAsync(Bank.Name, reset)).DebitLimits![0].Left);
        using var events = JsonDocument.Parse(
            await copy.Http.GetStringAsync(new Uri("/v1/ledgers/bank/events?kind=limit-warning", UriKind.Relative)));
        Assert.Equal(1, events.RootElement.GetProperty("events").GetArrayLength());
    }

    [Fact]
    public void The_client_reads_a_limit_of_1_9_and_a_period_of_a_later_version()
    {
        const string Json = """{"per": "year", "amount": "9", "used": "2", "resetsAt": "2027-01-01T00:00:00.000000Z"}""";

        var usage = JsonSerializer.Deserialize(Json, SynodJson.Default.DebitLimitUsage)!;

        Assert.Equal((LimitPeriod.Unknown, new Amount(7)), (usage.Per, usage.Left));
        Assert.Equal(DebitLimit.Rule, DebitLimit.ProblemOf([usage.ToLimit()]));
    }

    private static SubmitTransaction Pay(string id, uint amount) => new(TransactionId.Parse(id), new Transfer(Ada, Shop, new(amount)));

    private static Task<AccountDetails> SetAsync(SynodClient client, params DebitLimit[] limits) =>
        client.ChangeAccountAsync(Bank.Name, new(Ada, null) { DebitLimits = limits });

    private static async Task<AccountDetails> OpenAsync(SynodClient client, params DebitLimit[] limits)
    {
        await client.OpenAccountAsync(Bank.Name, new OpenAccount(Ada, Euro) { Overdraft = Overdraft.Unlimited });
        await client.OpenAccountAsync(Bank.Name, new OpenAccount(Shop, Euro) { Overdraft = Overdraft.Unlimited });
        return await SetAsync(client, limits);
    }
}
