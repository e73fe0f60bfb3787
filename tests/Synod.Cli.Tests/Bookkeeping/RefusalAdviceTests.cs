namespace Synod.Cli.Tests;

/// <summary>Refusals in the life of an order, whose advice must not cost money. With four shards, the order crosses them.</summary>
public sealed class RefusalAdviceTests : IAsyncLifetime, IDisposable
{
    private const string Order = "transfer --debit ada --credit hotel --reference T1";
    private const StringComparison Ordinal = StringComparison.Ordinal;

    private readonly Scratch _scratch = new();
    private RunningServer _server = null!;

    public async Task InitializeAsync() => _server = await RunningServer.StartAsync(_scratch.Data);

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_retried_raise_that_looks_up_itself_or_a_later_step_is_not_advised_another_id(int shards)
    {
        const string Raise = $"{Order} --id raise --amount 24.00 --pending 2h --replaces";
        await ReserveAsync(shards);
        await DoAsync($"{Raise} order");
        var soon = await RefusalAsync($"{Raise} raise");
        await DoAsync($"{Order} --id later --amount 30.00 --pending 2h --replaces raise");
        var late = await RefusalAsync($"{Raise} later");

        Assert.All([soon, late], refusal => Assert.Matches("^(?!.*new id).*its first attempt has succeeded", refusal));
        Assert.Contains("was replaced by 'later'", await RefusalAsync($"{Raise} order"), Ordinal);
        Assert.Contains("Use a new id", await RefusalAsync($"{Order} --id raise --amount 31.00 --pending 2h --replaces later"), Ordinal);
        Assert.Contains("later", (await DoAsync("transaction list --reference T1 --status pending")).Out, Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task An_order_that_is_prolonged_during_a_capture_costs_its_amount_once(int shards)
    {
        const string Prolong = $"{Order} --id longer --pending 9d";
        await ReserveAsync(shards);
        await DoAsync("transaction post order --id parcel --amount 15.00");

        Assert.Contains("needs --replaces", await RefusalAsync($"{Prolong} --amount 20.00 --if-remaining 20.00"), Ordinal);
        Assert.Contains(
            "has 5.00 EUR remaining, and this request expects 20.00 EUR",
            await RefusalAsync($"{Prolong} --replaces order --amount 20.00 --if-remaining 20.00"), Ordinal);
        await DoAsync($"{Prolong} --replaces order --amount 5.00 --if-remaining 5.00", "transaction post longer");

        Assert.Equal("2000", (await DoAsync("account show hotel --json")).Json.GetProperty("balance").GetString());
    }

    [Fact]
    public async Task A_replacement_shows_the_accounts_that_it_drops()
    {
        await ReserveAsync(shards: 1);
        await DoAsync("account open inn --asset EUR/2", "transfer --id other --replaces order --debit ada --credit inn --amount 9.00");

        Assert.Contains("replaced by other without hotel", (await DoAsync("transaction show order")).Out, Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task The_refund_of_an_order_is_led_to_its_captures_and_its_bill(int shards)
    {
        const string Refund = "transaction reverse order --id refund";
        await ReserveAsync(shards);
        Assert.Contains("void it instead", await RefusalAsync(Refund), Ordinal);
        await DoAsync("transaction post order --id part --amount 5.00");
        Assert.Contains("is not posted itself. Its captures are posted", await RefusalAsync(Refund), Ordinal);
        Assert.Contains("--if-remaining", await RefusalAsync($"{Order} --id bill-7 --amount 23.00 --replaces order"), Ordinal);
        await DoAsync($"{Order} --id bill-7 --amount 23.00 --replaces order --if-remaining 15.00");

        Assert.Matches("^(?!.*void).*replaced by 'bill-7'.*Its captures", await RefusalAsync(Refund));

        await DoAsync("transaction reverse bill-7 --id refund-1", "transaction reverse part --id refund-2");
        Assert.Equal("0", (await DoAsync("account show ada --json")).Json.GetProperty("balance").GetString());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_chargeback_is_advised_to_pass_the_freeze_which_stays(int shards)
    {
        const string Chargeback = "transaction reverse order --id chargeback";
        await ReserveAsync(shards);
        await DoAsync("transaction post order", "account change hotel --status frozen");

        Assert.Contains("pastFreeze (--past-freeze in the CLI)", await RefusalAsync(Chargeback), Ordinal);

        var hotel = (await DoAsync($"{Chargeback} --past-freeze", "account show hotel --json")).Json;
        Assert.Equal(("0", "frozen"), (hotel.GetProperty("balance").GetString(), hotel.GetProperty("status").GetString()));
    }

    private async Task ReserveAsync(int shards) => await DoAsync(
        $"ledger create bank --shards {shards}", "account open ada --asset EUR/2 --overdraft 300.00", "account open hotel --asset EUR/2",
        $"{Order} --id order --amount 20.00 --pending 2h");

    private async Task<CliRun> DoAsync(params string[] lines)
    {
        foreach (var line in lines[..^1])
        {
            await Following.RunAsync(_server.Url, line);
        }

        return await Following.RunAsync(_server.Url, lines[^1]);
    }

    private async Task<string> RefusalAsync(string line)
    {
        var run = await _server.RunAsync(line);
        Assert.True(run.Code is ExitCode.Refused or ExitCode.Usage, $"{line}\n{run}");
        return run.Error.ReplaceLineEndings(" ").Trim();
    }
}
