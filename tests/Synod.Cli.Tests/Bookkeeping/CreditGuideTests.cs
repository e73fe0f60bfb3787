using System.Text.RegularExpressions;
using Synod.Engine.Access;
using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>docs/guides/credits.md: its commands and queries as they are written, and what it says of later days.</summary>
public sealed partial class CreditGuideTests : IAsyncLifetime
{
    private static readonly string Page =
        File.ReadAllText(Checkout.PathOf("docs/guides/credits.md")).ReplaceLineEndings("\n");

    private ClockedBank _bank = null!;

    public async Task InitializeAsync() => _bank = await ClockedBank.StartAsync();

    public async Task DisposeAsync() => await _bank.DisposeAsync();

    [Fact]
    public async Task The_credit_guide_works_as_it_is_written()
    {
        await FollowAsync([.. BlocksOf("sh").Where(block => !NeedsKeys(block))]);

        Assert.Equal("ada 40, bob 40, cora 100, eve 92, kim 100, lee 70, max 47, sam 0", await CreditsAsync());
        var queries = Assert.Single(BlocksOf("sql")).Split(";\n", StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(2, queries.Length);
        Assert.Equal(["EUR/2|breakage|7000", "EUR/2|plans|29900"], await _bank.QueryAsync(queries[0]));
        Assert.Equal(
            [
                "breakage|drawn|13000", "breakage|given|10000", "breakage|returned|10000",
                "plans|drawn|10800", "plans|given|45200", "plans|lapsed|5500", "plans|returned|1000",
            ],
            (await _bank.QueryAsync(queries[1])).Select(row => row.Split("2099-01|")[1]));

        await _bank.PassToAsync("2099-02-01");
        Assert.Equal("ada 20, bob 20, cora 100, eve 92, kim 100, lee 70, max 0, sam 0", await CreditsAsync());
        await _bank.PassToAsync("2099-02-15");
        Assert.Equal("ada 20, bob 20, cora 100, eve 50, kim 0, lee 70, max 0, sam 0", await CreditsAsync());
    }

    [Fact]
    public async Task The_surprises_that_the_credit_guide_names_happen()
    {
        await FollowAsync(BlocksOf("sh")[..1]);
        foreach (var name in new[] { "corrected", "late", "paid" })
        {
            await _bank.RunAsync(
                $"transfer --id top-up-{name} --debit bank --credit {name}:credits --amount 100.00",
                $"transfer --id plan-{name} --debit plans --credit {name}:credits --amount 50.00 --expires-at 2099-02-01");
        }

        await _bank.RunAsync(
            "transfer --id job --debit corrected:credits --credit sales --amount 40.00",
            "transfer --id payout --debit paid:credits --credit bank --amount 30.00");
        await _bank.PassToAsync("2099-02-01");
        await _bank.RunAsync(
            "transaction reverse job --id undone",
            "transfer --id replaced --debit corrected:credits --credit sales --amount 40.00",
            "transfer --id usage --debit late:credits --credit sales --amount 10.00 --effective 2099-01-31");

        Assert.Equal("corrected 60, late 90, paid 100", await CreditsAsync());
    }

    [Fact]
    public async Task An_extension_of_the_allowance_leaves_the_rollover_as_it_is()
    {
        await FollowAsync(BlocksOf("sh")[..3]);

        await _bank.RunAsync("grant change plan-bob-01 --expires-at 2099-02-08");

        await _bank.PassToAsync("2099-02-07");
        Assert.Equal("ada 20, bob 40", await CreditsAsync());
        await _bank.PassToAsync("2099-02-28");
        Assert.Equal("ada 20, bob 20", await CreditsAsync());
    }

    [Fact]
    public async Task An_agent_spends_its_budget_and_no_more()
    {
        const string Owner = "synod_first";
        const string Call = "transfer --id call --debit agents:7 --credit sales --amount ";
        await using var server = await RunningServer.StartAsync(
            new ServerOptions(_bank.PathOf("data"), "http://127.0.0.1:0") { FirstKey = AccessKey.HashOf(Owner) });
        server.Key = Owner;
        var secret = "";
        await RunAsync($"ledger create bank --time-zone {Daytime.Zone}", ExitCode.Ok);
        await RunAsync("account open sales --asset EUR/2", ExitCode.Ok);
        foreach (var step in Step().Matches(BlocksOf("sh").Single(NeedsKeys)).Select(match => match.Groups["line"].Value))
        {
            var run = await RunAsync(step.Replace("$AGENT_KEY", secret, StringComparison.Ordinal) + " --json", ExitCode.Ok);
            secret = run.Json.TryGetProperty("secret", out var made) ? made.GetString()! : secret;
        }

        server.Key = secret;
        await RunAsync(Call + "6.01", ExitCode.Refused, "debit-limit-exceeded");
        await RunAsync(Call + "6.01 --past-overdraft", ExitCode.Refused, "forbidden");
        await RunAsync(Call + "6.01 --past-limits", ExitCode.Refused, "forbidden");
        await RunAsync("account change agents:7 --no-debit-limits", ExitCode.Refused, "forbidden");
        await RunAsync("account change agents:7 --reset-used day", ExitCode.Refused, "forbidden");
        await RunAsync(Call + "6.00 --pending 600", ExitCode.Ok);
        await RunAsync("transaction void call", ExitCode.Refused, "forbidden");
        await RunAsync("account show agents:7 --json", ExitCode.Ok, "\"used\":\"1000\"");

        async Task<CliRun> RunAsync(string line, ExitCode code, string prints = "")
        {
            var run = await server.RunAsync(line);
            Assert.True(run.Code == code && (run.Out + run.Error).Contains(prints, StringComparison.Ordinal), $"{line}\n{run}");
            return run;
        }
    }

    private static bool NeedsKeys(string block) => block.Contains("synod key ", StringComparison.Ordinal);

    private static string[] BlocksOf(string language) =>
        [.. Block().Matches(Page).Where(block => block.Groups[1].Value == language).Select(block => block.Groups[2].Value)];

    private async Task FollowAsync(string[] blocks)
    {
        var script = string.Concat(blocks);
        Assert.Empty(Step().Replace(script, ""));
        foreach (var step in Step().Matches(script).Select(match => match.Groups))
        {
            await (step["file"].Success
                ? File.WriteAllTextAsync(_bank.PathOf(step["file"].Value), step["text"].Value)
                : _bank.RunAsync(FileName().Replace(step["line"].Value, name => _bank.PathOf(name.Value))));
        }
    }

    // Each customer's balance in euros.
    private async Task<string> CreditsAsync() => string.Join(", ", await _bank.QueryAsync("""
        select printf('%s %g', replace(account, ':credits', ''), balance / 100.0) from balances
        where account like '%:credits' order by account
        """));

    [GeneratedRegex("```(\\w+)\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex(@"cat > (?<file>\S+) <<'END'\n(?<text>(.*\n)*?)END\n|synod (?<line>.*)\n")]
    private static partial Regex Step();

    [GeneratedRegex(@"\S+\.(json|db)")]
    private static partial Regex FileName();
}
