using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>The options that change, pass and show debit limits. Ada may spend 100.00 a day and 500.00 a month, and has 200.00.</summary>
public sealed class LimitCommandTests : IAsyncLifetime, IDisposable
{
    private const string Change = "account change ada";
    private const string Pay = "transfer --debit ada --credit shop";
    private const StringComparison Ordinal = StringComparison.Ordinal;

    private static readonly LedgerName Bank = LedgerName.Parse("bank");

    private readonly Scratch _scratch = new();

    // A Wednesday.
    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2027, 3, 3, 12, 0, 0, TimeSpan.Zero));
    private ClockedApplication _app = null!;

    public async Task InitializeAsync()
    {
        _app = await ClockedApplication.StartAsync(_scratch.Data, _clock, new LedgerDeclaration(Bank));
        await RunAsync("account open cash --asset EUR/2 --normal-side debit --overdraft unlimited");
        await RunAsync("account open ada --asset EUR/2");
        await RunAsync("account open shop --asset EUR/2");
        await RunAsync("transfer --id top-up --debit cash --credit ada --amount 200.00");
        await RunAsync($"{Change} --set-limit day=100.00 --set-limit month=500.00");
    }

    public async Task DisposeAsync() => await _app.DisposeAsync();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Setting_a_limit_keeps_all_that_it_does_not_name()
    {
        await RunAsync($"{Pay} --id rent --amount 80.00");

        var raised = await RunAsync($"{Change} --set-limit day=900.00 --set-limit week=300EUR,start=7,warn=80%");
        Assert.Equal("", raised.Error);
        Assert.Equal("day 80 of 900; week 0 of 300 from 7 warn 80; month 80 of 500", await LimitsAsync());

        await RunAsync($"{Change} --set-limit week=350.00 --set-limit month,warn=90 --set-limit day=none");
        Assert.Equal("week 0 of 350 from 7 warn 80; month 80 of 500 warn 90", await LimitsAsync());

        await RunAsync($"{Change} --set-limit week,warn=none,start=1 --set-limit day=none");
        Assert.Equal("week 0 of 350; month 80 of 500 warn 90", await LimitsAsync());
    }

    [Theory]
    [InlineData("--set-limit day=1,000.00", "no thousands separators")]
    [InlineData("--set-limit day=100,50", "Use a decimal point")]
    [InlineData("--set-limit daily=1.00", "day, week or month")]
    [InlineData("--set-limit day", "Write a limit as day=100.00")]
    [InlineData("--set-limit day=", "Write 25.00")]
    [InlineData("--set-limit day=-1.00", "cannot have a sign")]
    [InlineData("--set-limit day=1USD", "another currency")]
    [InlineData("--set-limit day=none,warn=80", "Write a limit as")]
    [InlineData("--set-limit day=1.00,start=2", "starts at midnight")]
    [InlineData("--set-limit week=1.00,start=sunday", "1 (Monday) to 7 (Sunday)")]
    [InlineData("--set-limit month=1.00,start=32", "1 to 31")]
    [InlineData("--set-limit day=1.00,warn=0.8", "whole percentage from 1 to 100")]
    [InlineData("--set-limit day=1.00,warn=80,warn=90", "at most once")]
    [InlineData("--set-limit week,warn=80", "has no limit per week")]
    [InlineData("--set-limit day=1.00 --set-limit day=2.00", "at most one --set-limit per day")]
    [InlineData("--set-limit day=1.00 --debit-limit month=2.00", "not both")]
    [InlineData("--debit-limit day=none", "use --set-limit")]
    [InlineData("--extra 50.00", "as in week=50.00")]
    [InlineData("--extra day=1.00 --extra day=2.00", "at most one --extra per day")]
    [InlineData("--extra day=1.00 --reset-used week", "has no limit per week")]
    [InlineData("--reset-used day --set-limit day=none", "removes the limit per day")]
    [InlineData("--reset-used day --no-debit-limits", "removes the limit per day")]
    public async Task A_mistyped_change_is_explained_and_changes_nothing(string options, string message)
    {
        var run = await Following.TryAsync(_app.Url, $"{Change} {options}");

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains(message, run.Error, Ordinal);
        Assert.Equal(1, (await ReadAdaAsync()).Revision);
    }

    [Fact]
    public async Task Two_people_who_set_different_limits_at_once_both_succeed()
    {
        var run = await RaceAsync($"{Change} --set-limit day=150.00", $"{Change} --set-limit month=900.00");

        Assert.Equal(ExitCode.Ok, run.Code);
        Assert.Equal("day 0 of 150; month 0 of 900", await LimitsAsync());
    }

    [Fact]
    public async Task A_revision_that_was_typed_is_not_replaced_by_a_newer_one()
    {
        var run = await RaceAsync($"{Change} --set-limit day=150.00 --revision 1", $"{Change} --set-limit month=900.00");

        Assert.Contains("account-changed", run.Error, Ordinal);
        Assert.Equal("day 0 of 100; month 0 of 900", await LimitsAsync());
    }

    [Theory]
    [InlineData("--reset-used day", "day 30 of 100; month 110 of 500")]
    [InlineData("--reset-used day --reset-used month", "day 30 of 100; month 30 of 500")]
    public async Task Two_people_who_reset_a_limit_at_once_reset_it_once(string options, string limits)
    {
        await RunAsync($"{Pay} --id before --amount 80.00");

        await RaceAsync($"{Change} {options}", $"{Change} {options}", $"{Pay} --id between --amount 30.00");

        Assert.Equal(limits, await LimitsAsync());
    }

    [Fact]
    public async Task An_extra_and_a_reset_last_for_the_present_period()
    {
        await RunAsync($"{Pay} --id rent --amount 80.00");

        var changed = await RunAsync($"{Change} --extra month=50.00 --reset-used day --set-limit month,start=15,warn=80");

        Assert.Matches(@"day limit +100.00 EUR, 0.00 EUR used, resets 2027-03-04\S+, 100.00 EUR left\n", changed.Out);
        Assert.Matches(
            @"500.00 EUR, 80.00 EUR used, resets 2027-03-15\S+, 470.00 EUR left with 50.00 EUR extra, starts on day 15, warns at 80%\n",
            changed.Out);
        _clock.Advance(TimeSpan.FromDays(12));
        Assert.Matches("month limit .* 500.00 EUR left, starts", (await RunAsync("account show ada")).Out);
    }

    [Fact]
    public async Task A_limit_gets_another_start_day_and_is_reset_in_one_command()
    {
        await RunAsync($"{Pay} --id rent --amount 80.00");

        await RunAsync($"{Change} --set-limit month,start=15 --reset-used month");

        Assert.Equal("day 80 of 100; month 0 of 500 from 15", await LimitsAsync());
    }

    [Fact]
    public async Task Replacing_all_limits_must_name_a_start_day_and_a_warning_to_remove_them()
    {
        const string Replace = $"{Change} --debit-limit day=150.00 --debit-limit month=600.00";
        await RunAsync($"{Change} --set-limit month,start=15,warn=80");
        var before = await LimitsAsync();

        var refused = await Following.TryAsync(_app.Url, Replace);

        Assert.Equal(ExitCode.Usage, refused.Code);
        Assert.Contains("has start=15 and warn=80", refused.Error, Ordinal);
        Assert.Equal(before, await LimitsAsync());
        await RunAsync($"{Replace},start=1,warn=none");
        await RunAsync(Replace);
        Assert.Equal("day 0 of 150; month 0 of 600", await LimitsAsync());
    }

    [Fact]
    public async Task A_new_limit_on_a_debit_normal_account_must_be_meant_to_cap_what_comes_in()
    {
        const string Limit = "account change cash --set-limit day=100.00";
        using var error = new StringWriter();
        var host = new CliHost { Out = TextWriter.Null, Error = error, Environment = _ => null };

        var code = await SynodCli.RunAsync(CliRun.Split($"{Limit} --ledger bank --server {_app.Url}"), host);

        Assert.Equal((int)ExitCode.Refused, (int)code);
        Assert.Matches("caps what comes into it.*--caps-incoming", error.ToString());
        await RunAsync($"{Limit} --caps-incoming");
        await RunAsync("account change cash --debit-limit day=200.00");
        Assert.Equal("", (await RunAsync("account change cash --set-limit day=none")).Error);
    }

    [Fact]
    public async Task Corrections_pass_limits_without_using_them_but_not_a_lack_of_funds()
    {
        await RunAsync($"{Pay} --id order --amount 80.00");
        await RunAsync("transfer --id mistake --debit cash --credit ada --amount 5000.00");
        await File.WriteAllTextAsync(_scratch["correct.json"], """
            {"items": [{"reverse": {"transaction": "order", "id": "order-undone"}},
                       {"submit": {"id": "order-b", "transfers": [{"debit": "ada", "credit": "shop", "amount": "7000"}]}}]}
            """);

        Assert.Contains("--past-limits", await RefusalAsync("transaction reverse mistake --id undone"), Ordinal);
        await RunAsync("transaction reverse mistake --id undone --past-limits");
        await RunAsync($"batch {_scratch["correct.json"]} --atomic --past-limits");
        await RunAsync($"{Pay} --id fee --amount 30.00 --past-limits");

        Assert.Equal("day 80 of 100; month 80 of 500", await LimitsAsync());
        Assert.Contains("insufficient-funds", await RefusalAsync($"{Pay} --id more --amount 100.01 --past-limits"), Ordinal);
    }

    [Theory]
    [InlineData("--extra", "20.00")]
    [InlineData("--set-limit", "120.00")]
    public async Task A_refusal_advises_a_command_that_lets_the_payment_pass(string option, string amount)
    {
        var refusal = await RefusalAsync($"{Pay} --id big --amount 120.00 --ledger bank --server {_app.Url}");
        var advised = refusal.Split('\n').Single(line => line.Contains(option, Ordinal)).Split(": synod ")[1];

        var run = await CliRun.Of(advised.Replace("AMOUNT", amount, Ordinal));

        Assert.Equal(ExitCode.Ok, run.Code);
        await RunAsync($"{Pay} --id big --amount 120.00");
    }

    [Fact]
    public async Task A_list_and_the_events_show_who_is_near_a_limit()
    {
        await RunAsync($"{Change} --set-limit day,warn=80");
        await RunAsync("account change shop --set-limit week=10.00");
        await RunAsync($"{Pay} --id rent --amount 85.00");

        var near = await RunAsync("account list --limit-used-percent 80");
        var all = await RunAsync("account list --limit-used-percent 0 --json");
        var watched = await CliRun.Of(
            CliRun.Split($"watch --after start --kind limit-warning --ledger bank --server {_app.Url}"), until: "limit-warning");

        Assert.Matches("ada .* day 85.00 of 100.00, month 85.00 of 500.00", near.Out);
        Assert.DoesNotContain("shop", near.Out, Ordinal);
        Assert.Equal(["ada", "shop"], all.Json.EnumerateArray().Select(account => account.GetProperty("id").GetString()));
        Assert.Matches("limit-warning +ada +day limit: 85.00 EUR used, 15.00 EUR left, resets 2027-03-04", watched.Out);
    }

    [Fact]
    public async Task A_chart_shows_its_limits_and_keeps_them_when_it_is_set_again()
    {
        await File.WriteAllTextAsync(_scratch["chart.json"], """
            {"rules": [
              {"accounts": "agents:*", "asset": "EUR/2", "debitLimits": [{"per": "week", "amount": "2000", "startDay": 7}]},
              {"accounts": "costs:*", "asset": "EUR/2", "normalSide": "debit",
               "debitLimits": [{"per": "day", "amount": "100", "capsIncoming": true}]},
              {"accounts": "*"}]}
            """);

        var set = await RunAsync($"chart set {_scratch["chart.json"]}");
        await File.WriteAllTextAsync(_scratch["chart.json"], (await RunAsync("chart show --json")).Out);
        await RunAsync($"chart set {_scratch["chart.json"]}");

        Assert.Contains("week=20.00,start=7", set.Out, Ordinal);
        Assert.Matches("week limit +20.00 EUR.*starts on Sunday", (await RunAsync("account open agents:7 --asset EUR/2")).Out);
    }

    [Theory]
    [InlineData("""{"per": "day"}""", "debitLimits[0].amount")]
    [InlineData("""{"amount": "100"}""", "debitLimits[0].per")]
    [InlineData("""{"per": "weekly", "amount": "100"}""", "debitLimits[0].per")]
    public async Task A_chart_with_an_incomplete_limit_is_refused(string limit, string path)
    {
        await File.WriteAllTextAsync(
            _scratch["chart.json"], $$"""{"rules": [{"accounts": "a", "asset": "EUR/2", "debitLimits": [{{limit}}]}]}""");

        var run = await Following.TryAsync(_app.Url, $"chart set {_scratch["chart.json"]}");

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains(path, run.Error, Ordinal);
    }

    private Task<CliRun> RunAsync(string line) => Following.RunAsync(_app.Url, line);

    private async Task<string> RefusalAsync(string line)
    {
        var run = await Following.TryAsync(_app.Url, line);
        Assert.True(run.Code == ExitCode.Refused, $"{line}\n{run}");
        return run.Error;
    }

    // Runs other commands after a command has read the account, and before it changes it.
    private Task<CliRun> RaceAsync(string line, params string[] others) => CliRun.Of(
        CliRun.Split($"{line} --ledger bank --server {_app.Url}"),
        () => new BeforeRequest("/accounts/ada", async () =>
        {
            foreach (var other in others)
            {
                await RunAsync(other);
            }
        })
        {
            Method = HttpMethod.Patch,
        });

    private Task<AccountDetails> ReadAdaAsync() => _app.Client.ReadAccountAsync(Bank, AccountId.Parse("ada"));

    // In whole euros.
    private async Task<string> LimitsAsync() => string.Join("; ", (await ReadAdaAsync()).DebitLimits!.Select(limit =>
        $"{LimitPeriods.NameOf(limit.Per)} {limit.Used.Value / 100} of {limit.Amount.Value / 100}"
        + (limit.StartDay is { } day ? $" from {day}" : "")
        + (limit.WarnAtPercent is { } percent ? $" warn {percent}" : "")));
}
