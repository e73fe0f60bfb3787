using System.Text.RegularExpressions;

namespace Synod.Cli.Tests;

/// <summary>
/// The pages of recipes, line by line, and the mistakes that their commands can be typed with. If the line after a block says "prints" or
/// "is refused with" before a text in backticks, that is the outcome of the block's last command.
/// </summary>
public sealed partial class RecipeTests : IAsyncLifetime, IDisposable
{
    private const string Transfer = "transfer --id t --debit a --credit b ";

    private static readonly string[] Pages = ["docs/guides/recipes.md", "docs/guides/more-recipes.md"];

    private static readonly Dictionary<string, string> Recipes = Pages
        .SelectMany(page => File.ReadAllText(Checkout.PathOf(page)).ReplaceLineEndings("\n").Split("\n## "))
        .Where(section => Block().IsMatch(section)).ToDictionary(section => section.Split('\n')[0]);

    private readonly Scratch _directory = new();
    private RunningServer _server = null!;

    public static TheoryData<string> Titles => [.. Recipes.Keys];

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(_directory.Data);
        await TypeAsync($"ledger create bank --time-zone {Daytime.Zone}", ExitCode.Ok, "");
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [MemberData(nameof(Titles))]
    public async Task A_recipe_works_as_it_is_written(string title)
    {
        await FollowAsync(title);
        await CliRun.AssertAuditAsync(_server.Url);
    }

    [Fact]
    public async Task The_rolling_limit_holds_against_concurrent_payments_and_their_retries()
    {
        await FollowAsync("A limit for any 24 hours");
        var batch = await File.ReadAllTextAsync(_directory["pay.json"]);
        var files = Enumerable.Range(1, 8).ToDictionary(i => $"pay-{i}", i => _directory[$"pay-{i}.json"]);
        await Task.WhenAll(files.Select(f => File.WriteAllTextAsync(f.Value, batch.Replace("pay-1", f.Key, StringComparison.Ordinal))));

        var runs = await Task.WhenAll(files.Values.Concat(files.Values).Select(file => _server.RunAsync("batch", file, "--atomic")));

        var refused = runs.Where(run => run.Code != ExitCode.Ok).ToArray();
        Assert.Equal(2 * (8 - 3), refused.Length);
        Assert.All(refused, run => Assert.Contains("insufficient-funds", run.Error, StringComparison.Ordinal));
        await TypeAsync("account show sales", ExitCode.Ok, "90.00 EUR");
        await TypeAsync("transaction void pay-1-limit", ExitCode.Ok, "");
        await TypeAsync("account show ada:limit --json", ExitCode.Ok, "\"available\":\"-6000\"");
    }

    [Theory]
    [InlineData("A daily spending limit")]
    [InlineData("A limit for any 24 hours")]
    [InlineData("A recurring fee")]
    [InlineData("Moving in from another ledger")]
    public async Task A_job_that_starts_again_moves_no_money_twice(string title)
    {
        await FollowAsync(title);
        var journal = await _server.RunAsync("journal --json");
        await FollowAsync(title);

        Assert.Equal(ExitCode.Ok, journal.Code);
        Assert.Equal(journal, await _server.RunAsync("journal --json"));
    }

    [Fact]
    public async Task Sold_credits_lapse_into_breakage_and_leave_the_bank_alone()
    {
        await FollowAsync("Selling credits that expire");

        await TypeAsync("account show bank --json", ExitCode.Ok, "\"balance\":\"10000\"");
        await TypeAsync("account show breakage --json", ExitCode.Ok, "\"balance\":\"7000\"");
    }

    [Fact]
    public async Task A_grant_that_moved_in_lapses_without_a_debt()
    {
        await FollowAsync("Moving in from another ledger");

        await TypeAsync("grant change old-3-rest --expires-at now", ExitCode.Ok, "");
        await TypeAsync("account show bob --json", ExitCode.Ok, "\"balance\":\"0\"");
    }

    [Fact]
    public async Task A_chart_that_was_shown_can_be_set_again()
    {
        await File.WriteAllTextAsync(_directory["a.json"], """{"rules": [{"accounts": "a", "asset": "EUR/2"}, {"accounts": "a"}]}""");
        await TypeAsync("chart set a.json", ExitCode.Ok, "EUR/2");
        await TypeAsync("chart show", ExitCode.Ok, "Warning: rules[1] 'a' never applies");
        await File.WriteAllTextAsync(_directory["a.json"], (await _server.RunAsync("chart show --json")).Out);
        await TypeAsync("chart set a.json --json", ExitCode.Ok, "\"revision\":1");
    }

    [Theory]
    [InlineData(Transfer + "--amount 1 --minor-units --bound a=5", "", ExitCode.Usage, "Use a bound such as")]
    [InlineData(Transfer + "--amount 1 --minor-units --bound c=1..", "", ExitCode.Usage, "an account of the transaction")]
    [InlineData(Transfer + "--share 1 --debit-first c", "", ExitCode.Usage, "needs --amount")]
    [InlineData(Transfer + "--amount 1 --minor-units --pending 5 --post-at 2099", "", ExitCode.Usage, "not both")]
    [InlineData(Transfer + "--amount 1 --minor-units --preview", "", ExitCode.Refused, "account-not-found")]
    [InlineData("transaction post t --total 1 --amounts 1 --minor-units", "", ExitCode.Usage, "not both")]
    [InlineData("receipt balance a --month 2026", "", ExitCode.Usage, "Use a month such as")]
    [InlineData("chart set a.json", """{"rules": [{"accounts": "a", "width": ["b"]}]}""", ExitCode.Usage, "width")]
    [InlineData("chart set a.json", """{"rules": [null]}""", ExitCode.Refused, "$.rules[0]")]
    [InlineData("chart set a.json", """{"complete": true, "rules": [{"asset": "EUR"}]}""", ExitCode.Usage, "accounts:\n  $.rules[0]")]
    [InlineData("chart set a.json", """{"rules": [{"accounts": "a", "asset": "EUR"}]}""", ExitCode.Usage, "/2")]
    [InlineData("chart set a.json", """{"rules": [], "complete": 1}""", ExitCode.Usage, "$.complete: Leave this field out.")]
    [InlineData("chart set a.json", "{", ExitCode.Usage, "Invalid JSON at line 1")]
    [InlineData("batch a.json", "[]", ExitCode.Usage, "not a valid batch")]
    [InlineData("batch a.json", """{"items": "\ud800"}""", ExitCode.Usage, "not a valid batch")]
    [InlineData("batch a.json --atomic", """{"items": [{"void": {"transaction": "t"}}]}""", ExitCode.Refused, "Item 0: ")]
    public async Task A_mistake_is_named(string line, string file, ExitCode code, string message)
    {
        await File.WriteAllTextAsync(_directory["a.json"], file);
        await TypeAsync(line, code, message);
    }

    private async Task FollowAsync(string title)
    {
        foreach (var block in Block().Matches(Recipes[title]).Select(match => match.Groups))
        {
            Assert.Empty(Step().Replace(block["script"].Value, ""));
            var steps = Step().Matches(block["script"].Value).Select(match => match.Groups).ToArray();
            foreach (var step in steps[..^1])
            {
                await (step["file"].Success
                    ? File.WriteAllTextAsync(_directory[step["file"].Value], step["text"].Value)
                    : TypeAsync(step["line"].Value, ExitCode.Ok, ""));
            }

            await TypeAsync(steps[^1]["line"].Value, block["refused"].Success ? ExitCode.Refused : ExitCode.Ok, block["prints"].Value);
        }
    }

    private async Task TypeAsync(string line, ExitCode code, string prints)
    {
        var run = await _server.RunAsync(FileName().Replace(line, name => _directory[name.Value]));
        Assert.True(run.Code == code && (run.Out + run.Error).Contains(prints, StringComparison.Ordinal), $"{line}\n{run}");
    }

    [GeneratedRegex(@"```sh\n(?<script>[^`]*)```\n(\n[^`\n]*(prints|(?<refused>is refused with)) `(?<prints>[^`]*)`)?")]
    private static partial Regex Block();

    [GeneratedRegex(@"cat > (?<file>\S+) <<'END'\n(?<text>(.*\n)*?)END\n|synod (?<line>.*)\n")]
    private static partial Regex Step();

    [GeneratedRegex(@"\S+\.(json|receipt|keys)")]
    private static partial Regex FileName();
}
