using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary><c>account change-limits</c>. 70 agents may spend 20.00 a day and 300.00 a month, and agents:00 has spent 15.00.</summary>
public sealed class ChangeLimitsTests : IAsyncLifetime, IDisposable
{
    private const string Raise = "account change-limits agents: --set-limit day=50.00";
    private const StringComparison Ordinal = StringComparison.Ordinal;

    private static readonly LedgerName Bank = LedgerName.Parse("bank");
    private static readonly Asset Euro = Asset.Parse("EUR/2");

    private readonly Scratch _scratch = new();
    private ClockedApplication _app = null!;

    public async Task InitializeAsync()
    {
        DebitLimit[] limits =
            [new(LimitPeriod.Day, new(2000)) { WarnAtPercent = 80 }, new(LimitPeriod.Month, new(30000)) { StartDay = 15 }];
        var ledger = new LedgerDeclaration(Bank)
        {
            Shards = 2,
            Chart = [new("agents:usd"), new("agents:*") { Asset = Euro, DebitLimits = limits }, new("*") { Asset = Euro }],
        };
        var clock = new FakeTimeProvider(new DateTimeOffset(2027, 3, 3, 12, 0, 0, TimeSpan.Zero));
        _app = await ClockedApplication.StartAsync(_scratch.Data, clock, ledger);
        await _app.Client.OpenAccountsAsync(Bank, [.. Enumerable.Range(0, 70).Select(Open)]);
        await RunAsync("transfer --id spent --debit agents:00 --credit sales --amount 15.00");

        static OpenAccount Open(int number) => new(AccountId.Parse($"agents:{number:00}"), Euro) { Overdraft = Overdraft.Unlimited };
    }

    public async Task DisposeAsync() => await _app.DisposeAsync();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_change_keeps_the_use_and_all_that_it_does_not_name_and_a_dry_run_changes_nothing()
    {
        var dry = await RunAsync($"{Raise} --dry-run");
        Assert.Matches(@"would change +70\b", dry.Out);
        Assert.Contains("day=50.00,warn=80", dry.Out, Ordinal);
        Assert.Equal("day 15 of 20 warn 80; month 15 of 300 from 15", await LimitsAsync("agents:00"));

        Assert.Matches(@"changed +70\b", (await RunAsync(Raise)).Out);
        Assert.Equal("day 15 of 50 warn 80; month 15 of 300 from 15", await LimitsAsync("agents:00"));
        Assert.Equal("day 0 of 50 warn 80; month 0 of 300 from 15", await LimitsAsync("agents:69"));
        Assert.Equal("", await LimitsAsync("sales"));

        await RunAsync("account change-limits agents:0 --set-limit month=none --set-limit week=90.00,start=1 --set-limit day,warn=none");
        Assert.Equal("day 15 of 50; week 0 of 90", await LimitsAsync("agents:00"));
        Assert.Matches(@"changed +0\b", (await RunAsync("account change-limits agents:0 --set-limit week=90.00,start=1")).Out);
    }

    [Fact]
    public async Task A_repeat_after_an_interruption_changes_only_the_rest()
    {
        using var stop = new CancellationTokenSource();
        var plan = new LimitPlan("agents:", Euro, [new(LimitPeriod.Day, new Amount(5000))]);
        var progress = new Interrupter(stop);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _app.Client.ChangeLimitsAsync(Bank, plan, progress, stop.Token));

        Assert.InRange(progress.Reports, 1, 69);
        Assert.Equal(new LimitPlanResult(70, 70 - progress.Reports), await _app.Client.ChangeLimitsAsync(Bank, plan));
        Assert.Equal(new LimitPlanResult(70, 0), await _app.Client.ChangeLimitsAsync(Bank, plan));
    }

    [Fact]
    public async Task A_limit_that_staff_change_meanwhile_is_not_set_back()
    {
        await CliRun.Of(
            CliRun.Split($"{Raise} --ledger bank --server {_app.Url}"),
            () => new BeforeRequest("07", () => RunAsync("account change agents:07 --set-limit month=1.00")) { Method = HttpMethod.Patch });

        Assert.Equal("day 0 of 50 warn 80; month 0 of 1 from 15", await LimitsAsync("agents:07"));
    }

    [Fact]
    public async Task Accounts_of_several_assets_need_one_to_be_named()
    {
        await RunAsync("account open agents:usd --asset USD/2");

        Assert.Contains("Name one with --asset", (await Following.TryAsync(_app.Url, Raise)).Error, Ordinal);
        Assert.Contains("\"changed\":70", (await RunAsync($"{Raise} --asset EUR/2 --json")).Out, Ordinal);
        Assert.Equal("", await LimitsAsync("agents:usd"));
    }

    [Theory]
    [InlineData("agents:", "at least one --set-limit")]
    [InlineData("agnets: --set-limit day=1.00", "No account begins with 'agnets:'")]
    [InlineData("agents: --set-limit day=1.00 --set-limit day=2.00", "at most one debit limit per day")]
    public async Task A_mistake_is_refused_in_words(string arguments, string words) =>
        Assert.Contains(words, (await Following.TryAsync(_app.Url, $"account change-limits {arguments}")).Error, Ordinal);

    [Fact]
    public async Task A_declared_chart_takes_its_own_edited_output_only_after_its_release()
    {
        var shown = await RunAsync("chart show --json");
        var file = _scratch["chart.json"];
        await File.WriteAllTextAsync(file, shown.Out.Replace("agents:usd", "agents:gbp", Ordinal).Replace("\"revision\":1,", "", Ordinal));

        Assert.Contains("synod chart release", (await Following.TryAsync(_app.Url, $"chart set {file}")).Error, Ordinal);
        await RunAsync("chart release");
        Assert.Contains("agents:gbp", (await RunAsync($"chart set {file}")).Out, Ordinal);
    }

    private Task<CliRun> RunAsync(string line) => Following.RunAsync(_app.Url, line);

    // In whole euros.
    private async Task<string> LimitsAsync(string id) => string.Join(
        "; ",
        ((await _app.Client.ReadAccountAsync(Bank, AccountId.Parse(id))).DebitLimits ?? []).Select(limit =>
            $"{LimitPeriods.NameOf(limit.Per)} {limit.Used.Value / 100} of {limit.Amount.Value / 100}"
            + (limit.StartDay is { } day ? $" from {day}" : "")
            + (limit.WarnAtPercent is { } percent ? $" warn {percent}" : "")));

    private sealed class Interrupter(CancellationTokenSource stop) : IProgress<LimitOutcome>
    {
        public int Reports { get; private set; }

        public void Report(LimitOutcome value)
        {
            Reports++;
            stop.Cancel();
        }
    }
}
