namespace Synod.Cli.Tests;

/// <summary>Dates, amounts, metadata and keys mean one thing as they are typed, or the command changes nothing.</summary>
public sealed class TypedInputTests : IAsyncLifetime, IDisposable
{
    private const string Pay = "transfer --debit cash --credit customers:42 --id new";
    private const string Change = "account change customers:42";

    private readonly Scratch _directory = new();
    private RunningServer _server = null!;

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(_directory.Data);
        await _server.OpenBankAsync();
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Digits_alone_are_no_amount_of_an_asset_with_decimals()
    {
        await OkAsync("transfer --debit cash --credit customers:42 --id order --amount 60.00 --pending 1h");
        await OkAsync($"{Change} --set-limit week=90.00");
        var heads = (await OkAsync("ledger heads")).Out;
        string[] lines =
        [
            $"{Pay}-1 --amount 25", $"{Pay}-2 --at-most 25 --of cash", $"{Pay}-3 --amount 25 --preview",
            "capture order --id part --amounts 25", "refund t-1 --id back --amounts 25",
            "account open dollars --asset USD/2 --overdraft 25", $"{Change} --overdraft 25",
            $"{Change} --set-limit day=25", $"{Change} --debit-limit day=25 --debit-limit week=25", $"{Change} --extra week=25",
            "account change-limits customers: --set-limit month=25", "transaction list --asset USD/2 --sum 25",
            "webhook create low --url https://shop.example/hook --crosses 25",
        ];
        string[] withDecimalsToo =
        [
            $"{Pay} --amount 1.00 --bound customers:42=25..", $"{Pay} --amount 1.00 --replaces order --if-remaining 25",
            "capture order --total 25", "watch --crosses 25",
        ];

        foreach (var line in lines.Concat(withDecimalsToo))
        {
            await RefusedAsync(line, "Write 25.00 or 0.25.");
        }

        Assert.Equal(heads, (await OkAsync("ledger heads")).Out);
        foreach (var line in lines)
        {
            await OkAsync(line + " --minor-units");
        }

        Assert.Contains(" 0.25 USD\n", (await OkAsync("transaction show part")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Zero_and_an_asset_without_decimals_need_no_decimal_point()
    {
        await OkAsync($"{Change} --overdraft 0");
        await OkAsync("account open yen:a --asset JPY/0 --overdraft 25");
        await OkAsync("account open yen:b --asset JPY/0");

        var paid = await OkAsync("transfer --debit yen:a --credit yen:b --id y --amount 25");

        Assert.Contains("credit yen:b, 25 JPY\n", paid.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_amount_is_refused_if_its_unit_is_unknown_or_contradicted()
    {
        const string Hook = "webhook create low --url https://shop.example/hook --crosses 2USD";
        await OkAsync("account open precise --asset USD/4");

        await RefusedAsync($"{Pay} --amount 2500.0 --minor-units", "Leave out --minor-units");
        await RefusedAsync("transaction list --min-amount 25", "needs --asset");
        await RefusedAsync(Hook, "differ in their decimals");
        await RefusedAsync(Hook + " --prefix later:", "No account begins with 'later:'");
    }

    [Fact]
    public async Task Books_are_not_closed_by_a_date_with_the_day_first()
    {
        await RefusedAsync("ledger close bank --before 10.01.2025", "the year comes first");

        Assert.Null((await OkAsync("ledger show --json")).Json.GetProperty("closedBefore").GetString());
    }

    [Fact]
    public async Task A_time_needs_an_offset_unless_the_ledger_is_in_UTC()
    {
        await OkAsync("ledger create berlin --time-zone Europe/Berlin");

        await RefusedAsync(
            "ledger close berlin --before 2025-01-31T23:30",
            "Write 2025-01-31T23:30:00+01:00 for the ledger's zone, Europe/Berlin, or 2025-01-31T23:30:00Z for UTC.");
        await RefusedAsync("ledger heads --since 2025-01-31T23:30:00", "with Z or an offset");
        await OkAsync("ledger close berlin --before 2025-01-31T23:30:00+01:00");
        await OkAsync("ledger close bank --before 2025-01-31T23:30");
    }

    [Fact]
    public async Task A_change_of_metadata_keeps_the_other_pairs()
    {
        Assert.Equal("email=a iban=DE02 name=Ada", await MetadataAfterAsync("--metadata iban=DE02 email=a"));
        Assert.Equal("email=b name=Ada", await MetadataAfterAsync("--metadata email=b --remove-metadata iban"));
        Assert.Equal("email=b name=Ada", await MetadataAfterAsync("--set-limit day=1.00"));
        Assert.Equal("tier=gold", await MetadataAfterAsync("--metadata tier=gold --no-metadata"));
        await RefusedAsync($"{Change} --metadata tier=none --remove-metadata tier", "but not both");
    }

    [Fact]
    public async Task A_change_of_metadata_does_not_undo_one_that_overtakes_it()
    {
        var run = await CliRun.Of(
            CliRun.Split($"{Change} --metadata email=a --ledger bank --server {_server.Url} --json"),
            () => new BeforeRequest("/accounts/", () => OkAsync($"{Change} --metadata iban=DE02")) { Method = HttpMethod.Patch });

        Assert.Equal("email=a iban=DE02 name=Ada", PairsOf(run));
    }

    [Fact]
    public async Task A_key_may_end_in_a_line_break_and_a_broken_one_is_not_printed()
    {
        const string Secret = "synod_first";
        await using var locked = await RunningServer.StartAsync(
            new Server.ServerOptions(_directory["locked"], "http://127.0.0.1:0") { FirstKey = Engine.Access.AccessKey.HashOf(Secret) });

        var ended = await locked.RunAsync("ledger", "list", "--api-key", Secret + "\r\n");
        locked.Key = $"{Secret}\n{Secret}";
        var broken = await locked.RunAsync("ledger list");

        Assert.Equal((ExitCode.Ok, ExitCode.Usage), (ended.Code, broken.Code));
        Assert.DoesNotContain(Secret, broken.Error, StringComparison.Ordinal);
    }

    private static string PairsOf(CliRun run) => string.Join(
        ' ', run.Json.GetProperty("metadata").EnumerateObject().Select(pair => $"{pair.Name}={pair.Value}").Order(StringComparer.Ordinal));

    private async Task<string> MetadataAfterAsync(string options) => PairsOf(await OkAsync($"{Change} {options} --json"));

    private async Task<CliRun> OkAsync(string line)
    {
        var run = await _server.RunAsync(line);
        Assert.True(run.Code == ExitCode.Ok, $"{line}: {run}");
        return run;
    }

    private async Task RefusedAsync(string line, string says)
    {
        var run = await _server.RunAsync(line);
        Assert.True(run.Code == ExitCode.Usage && run.Error.Contains(says, StringComparison.Ordinal), $"{line}: {run}");
    }
}
