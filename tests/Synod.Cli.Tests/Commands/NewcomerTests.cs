using Microsoft.Extensions.Time.Testing;

namespace Synod.Cli.Tests;

/// <summary>Commands as a new user types them, against a real service.</summary>
public sealed class NewcomerTests : IAsyncLifetime, IDisposable
{
    private const string Pay = "transfer --debit customers:42 --credit cash --id p";

    private readonly Scratch _directory = new();
    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2099, 1, 1, 12, 0, 0, TimeSpan.Zero));
    private RunningServer _server = null!;

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(_directory["data"]);
        await _server.OpenBankAsync();
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_payment_is_reserved_captured_and_refunded_in_the_words_of_the_trade()
    {
        var reserved = await _server.RunAsync(Pay + " --amount 8.00 --pending 10m");
        var pending = (await _server.RunAsync("transaction show p --json")).Json;
        var captured = await _server.RunAsync("capture p --amount 6.00");
        var refunded = await _server.RunAsync("refund p --id r --amount 1.00");

        Assert.Matches("balance +customers:42 25.00 USD\navailable +customers:42 17.00 USD\n", reserved.Out);
        Assert.Equal(
            TimeSpan.FromMinutes(10), pending.GetProperty("expiresAt").GetDateTime() - pending.GetProperty("timestamp").GetDateTime());
        Assert.Matches("\nposted .* 6.00 USD\ntransfer .* 8.00 USD reserved\n", captured.Out);
        Assert.Equal("", reserved.Error + captured.Error + refunded.Error);
        Assert.Matches("\nbalance +20.00 USD\n", (await _server.RunAsync("balance --ledger bank customers:42")).Out);
        Assert.Equal((await _server.RunAsync("balances")).Out, (await _server.RunAsync("balance --ledger bank")).Out);
    }

    [Fact]
    public async Task An_expiry_in_days_ends_with_a_day_so_that_a_retry_is_the_same_request()
    {
        const string Give = "transfer --debit cash --credit customers:42 --amount 5.00 --id gift --expires-at 30d";
        Assert.Equal((ExitCode.Ok, ""), await TypeAsync(Give));
        _clock.Advance(TimeSpan.FromHours(1));
        Assert.Equal((ExitCode.Ok, ""), await TypeAsync(Give));
        Assert.Contains("2099-02-01T00:00", (await _server.RunAsync("grant list")).Out, StringComparison.Ordinal);

        Assert.Equal((ExitCode.Ok, ""), await TypeAsync("grant extend gift --expires-at 40d"));
        Assert.Contains("2099-02-11T00:00", (await _server.RunAsync("grant list")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_or_wrong_API_key_names_its_variable()
    {
        await using var locked = await RunningServer.StartAsync(
            new Server.ServerOptions(_directory["locked"], "http://127.0.0.1:0") { FirstKey = new string('a', 64) });

        var without = await locked.RunAsync("ledger list --json");
        var wrong = await locked.RunAsync("ledger list --api-key ops");

        Assert.Equal((ExitCode.Refused, ExitCode.Refused), (without.Code, wrong.Code));
        Assert.StartsWith("This service requires an API key. Set SYNOD_API_KEY", without.Error, StringComparison.Ordinal);
        Assert.Equal(401, without.Json.GetProperty("error").GetProperty("problem").GetProperty("status").GetInt32());
        Assert.StartsWith("The service rejected the API key. Set SYNOD_API_KEY", wrong.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_service_that_cannot_be_reached_is_reported_once_but_not_if_another_address_answers()
    {
        using var closed = new ClosedPort();
        var retry = new Client.RetryPolicy { MaxAttempts = 3, FirstDelay = TimeSpan.Zero };

        var alone = await CliRun.Of(["ledger", "list", "--server", closed.Url], retry: retry);
        var failedOver = await CliRun.Of(["ledger", "list", "--server", $"{closed.Url},{_server.Url}"]);

        Assert.Equal(ExitCode.Unavailable, alone.Code);
        Assert.StartsWith("Cannot connect to " + closed.Url, alone.Error, StringComparison.Ordinal);
        Assert.Equal(1, alone.Error.AsSpan().Count("'synod serve'"));
        Assert.Equal((ExitCode.Ok, ""), (failedOver.Code, failedOver.Error));
    }

    private async Task<(ExitCode Code, string Error)> TypeAsync(string line)
    {
        using var error = new StringWriter { NewLine = "\n" };
        var code = await SynodCli.RunAsync(
            CliRun.Split($"{line} --ledger bank --server {_server.Url}"),
            new CliHost { Out = TextWriter.Null, Error = error, Clock = _clock, Environment = _ => null });
        return ((ExitCode)code, error.ToString());
    }
}
