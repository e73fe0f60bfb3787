using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Synod.Engine.Access;
using Synod.Hosting;
using Synod.Runtime;
using Synod.Storage.Sqlite;

namespace Synod.Gateway.Tests;

/// <summary>A gateway with the fast path answers as one without it does.</summary>
public sealed partial class FastPathTests : IDisposable
{
    private const string Transactions = "/v1/ledgers/bank/transactions";

    private readonly DirectoryInfo _keys = Directory.CreateTempSubdirectory("synod-keys-");

    public void Dispose() => _keys.Delete(recursive: true);

    [Fact]
    [Trait("Tier", "Long")]
    public Task A_thousand_random_requests_get_the_same_bytes_on_both_paths() => CompareRandomRequestsAsync(seed: 1, hasKeys: false);

    [Fact]
    [Trait("Tier", "Long")]
    public Task A_thousand_random_requests_with_keys_get_the_same_bytes_on_both_paths() =>
        CompareRandomRequestsAsync(seed: 2, hasKeys: true);

    private async Task CompareRandomRequestsAsync(int seed, bool hasKeys)
    {
        var options = new GatewayOptions { MaxBodyBytes = RandomSubmissions.MaxBodyBytes };
        await using var general = await TwoPathHost.StartAsync(hasFastPath: false, options);
        await using var other = await TwoPathHost.StartAsync(hasFastPath: true, options);
        string[] permissions = ["administer", "write", "bank/write", "other/write", "read", "debit:cash credit:customers:*"];
        var requests = new RandomSubmissions(seed, hasKeys ? await CreateKeysAsync(permissions, general, other) : []);
        var (random, answers) = (new Random(seed), new StringBuilder());

        for (var sent = 0; sent < 1_000;)
        {
            // Several requests on a connection are pipelined.
            var count = random.Next(1, 6);
            byte[] bytes = [.. Enumerable.Range(1, count).SelectMany(number => requests.Next(isLast: number == count))];
            var expected = Comparable(await general.SendAsync(bytes));

            Assert.Equal(expected, Comparable(await other.SendAsync(bytes)));
            answers.Append(expected);
            sent += count;
        }

        Assert.Equal(0, general.FastRequests);
        Assert.InRange(other.FastRequests, 200, 700);
        Assert.Superset(
            new HashSet<string> { "200", "201", "207", "400", "403", "404", "405", "409", "413", "415", "422" },
            Status().Matches(answers.ToString()).Select(match => match.Groups[1].Value).ToHashSet());
    }

    [Fact]
    public async Task A_request_in_two_pieces_is_answered_as_a_whole_one_wherever_its_body_is_cut()
    {
        await using var general = await TwoPathHost.StartAsync(hasFastPath: false);
        await using var other = await TwoPathHost.StartAsync(hasFastPath: true);

        for (var missing = 1; missing <= Payment("t-000").Length; missing++)
        {
            var request = Request(Payment($"t-{missing:000}"));
            var answer = await other.SendAsync(request[..^missing], rest: request[^missing..]);

            Assert.StartsWith("HTTP/1.1 201", answer, StringComparison.Ordinal);
            Assert.Equal(Comparable(await general.SendAsync(request)), Comparable(answer));
        }
    }

    [Fact]
    public async Task A_transaction_has_the_author_of_its_key_until_the_key_is_revoked()
    {
        await using var host = await TwoPathHost.StartAsync(hasFastPath: true);
        var secret = (await CreateKeysAsync(["write"], host))[0];
        var key = $"Authorization: Bearer {secret}\r\n";

        await host.SendAsync(Request(Payment("t-1"), key));
        var author = await host.SendAsync(
            Encoding.ASCII.GetBytes($"GET {Transactions}/t-1/author HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n{key}\r\n"));
        await host.Access.RevokeAsync("key-0", default);

        Assert.Equal(1, host.FastRequests);
        Assert.Contains("\"name\":\"key-0\"", author, StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 401", await host.SendAsync(Request(Payment("t-2"), key)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_that_is_refused_is_not_asked_for_its_body()
    {
        await using var host = await TwoPathHost.StartAsync(hasFastPath: true);
        var head = Request(Payment("t-1"), "Expect: 100-continue\r\nIdempotency-Key: no id\r\n")[..^Payment("t-1").Length];

        Assert.StartsWith("HTTP/1.1 400", await host.ReadFirstLineAsync(head), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Its_requests_count_for_the_limit_of_concurrent_ones()
    {
        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var ledgers = new WatchedLedgers { Gate = gate.Task };
        var options = new GatewayOptions { MaxConcurrentRequests = 1, MaxQueuedRequests = 0 };
        await using var host = await TwoPathHost.StartAsync(ledgers, options);

        var first = host.SendAsync(Request(Payment("t-1")));
        await ledgers.Arrived;
        var second = await host.SendAsync(Request(Payment("t-2")));
        gate.SetResult();

        Assert.StartsWith("HTTP/1.1 429", second, StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 404", await first, StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 404", await host.SendAsync(Request(Payment("t-3"))), StringComparison.Ordinal);
        Assert.Equal(2, host.FastRequests);
    }

    [Fact]
    public async Task Its_transactions_count_for_the_rate_of_their_caller()
    {
        var access = new AccessControl(entropy: null, TimeProvider.System) { Rates = new TransactionRates(new FakeTimeProvider(), 1) };
        access.Rates.Charge("127.0.0.1", null, TransactionRates.Burst - 1);
        await using var ledgers = new WatchedLedgers();
        await using var host = await TwoPathHost.StartAsync(ledgers, access: access);

        Assert.StartsWith("HTTP/1.1 404", await host.SendAsync(Request(Payment("t-1"))), StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 429", await host.SendAsync(Request(Payment("t-2"))), StringComparison.Ordinal);
        Assert.Equal((2, 1), (host.FastRequests, ledgers.Calls));
    }

    [Fact]
    public async Task Its_requests_count_for_the_rate_limit_and_get_the_refusal_of_the_general_path()
    {
        await using var ledgers = new WatchedLedgers();
        await using var host = await TwoPathHost.StartAsync(ledgers, new GatewayOptions { RequestsPerSecond = 1 });

        var (admitted, refusal) = await SendUntilLimitedAsync(host, Request(Payment("t-1")));

        Assert.InRange(admitted, 1, int.MaxValue);
        Assert.Equal((admitted, admitted), (host.FastRequests, ledgers.Calls));
        Assert.Contains("limit of 1 requests per second (--rate-limit,", refusal, StringComparison.Ordinal);
        var general = await SendUntilLimitedAsync(host, Request(Payment("t-1"), path: Transactions + "?unknown=1"));
        Assert.Equal(Comparable(general.Refusal), Comparable(refusal));
    }

    [Fact]
    public async Task A_request_that_it_passes_on_counts_once_for_the_rate_limit()
    {
        await using var ledgers = new WatchedLedgers();
        await using var host = await TwoPathHost.StartAsync(ledgers, new GatewayOptions { RequestsPerSecond = 1 });
        var malformed = Request("""{"id":"t-1"}""");

        Assert.StartsWith("HTTP/1.1 400", await host.SendAsync(malformed), StringComparison.Ordinal);
        Assert.Contains("--rate-limit", (await SendUntilLimitedAsync(host, malformed)).Refusal, StringComparison.Ordinal);
        Assert.Equal(0, host.FastRequests);
    }

    [Theory]
    [InlineData("2026-01-31T10:00:00Z", 1)]
    [InlineData("2026-01-31", 0)]
    public async Task A_day_takes_the_general_path_which_knows_the_calendar_of_the_ledger(string date, int fastRequests)
    {
        await using var host = await TwoPathHost.StartAsync(hasFastPath: true, shards: 4);

        var answer = await host.SendAsync(Request(Payment("t-1")[..^1] + $",\"effectiveAt\":\"{date}\"}}"));

        Assert.StartsWith("HTTP/1.1 201", answer, StringComparison.Ordinal);
        Assert.Equal(fastRequests, host.FastRequests);
    }

    [Fact]
    public async Task A_failure_is_answered_traced_and_logged_and_not_submitted_again()
    {
        var spans = new List<string>();
        using var tracer = new ActivityListener
        {
            ShouldListenTo = source => source.Name == GatewayTelemetry.Name,
            Sample = static (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = span => (span.GetTagItem("synod.ledger") is "failing" ? spans : []).Add(
                $"{span.OperationName} {span.GetTagItem("synod.outcome")} {span.Status}"),
        };
        ActivitySource.AddActivityListener(tracer);
        var fault = new UnavailableException(UnavailableReason.NoQuorum, "No majority answers.");
        await using var ledgers = new WatchedLedgers { Fault = fault };
        await using var host = await TwoPathHost.StartAsync(ledgers);

        var answer = await host.SendAsync(Request(Payment("t-1"), path: "/v1/ledgers/failing/transactions"));

        Assert.StartsWith("HTTP/1.1 503", answer, StringComparison.Ordinal);
        Assert.Equal((1, 1), (host.FastRequests, ledgers.Calls));
        Assert.Equal(["submit-transactions no-quorum Error"], spans);
        Assert.Contains(host.Logs.Lines, line => line.Level == LogLevel.Warning
            && line.Text.StartsWith("submit-transactions on failing: no-quorum", StringComparison.Ordinal));
    }

    private static string Payment(string id) => $$"""{"id":"{{id}}","transfers":[{"debit":"cash","credit":"customers:42","amount":"5"}]}""";

    private static byte[] Request(string body, string headers = "", string path = Transactions) => Encoding.ASCII.GetBytes(
        $"POST {path} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nConnection: close\r\n{headers}"
        + $"Content-Length: {body.Length}\r\n\r\n{body}");

    // The limit runs on the real clock, so a slow machine may get several requests through.
    private static async Task<(int Admitted, string Refusal)> SendUntilLimitedAsync(TwoPathHost host, byte[] request)
    {
        for (var admitted = 0; admitted < 1_000; admitted++)
        {
            var answer = await host.SendAsync(request);
            if (answer.StartsWith("HTTP/1.1 429", StringComparison.Ordinal))
            {
                return (admitted, answer);
            }
        }

        throw new InvalidOperationException("No request was refused.");
    }

    private static string Comparable(string answers) => TimesHashesAndSalts().Replace(answers, "*");

    // Effective dates that a request gave are in January 2026, and are compared.
    [GeneratedRegex("""Date: .*|(?!2026-01-)\d{4}-\d\d-\d\dT[\d:.]{15}Z|"hash":"\w{64}"|"metadataSalt":"[^"]+""")]
    private static partial Regex TimesHashesAndSalts();

    [GeneratedRegex(@"HTTP/1\.1 (\d{3})")]
    private static partial Regex Status();

    private async Task<IReadOnlyList<string>> CreateKeysAsync(string[] permissions, params TwoPathHost[] hosts)
    {
        var (file, secrets) = (new AccessFile(_keys.FullName), new List<string>());
        var access = new AccessControl(new CryptographicEntropy(), TimeProvider.System);
        await access.OpenAsync(file, default);
        foreach (var texts in permissions)
        {
            var may = texts.Split(' ').Select(
                text => Permission.TryParse(text, out var one, out var why) ? one : throw new FormatException(why));
            secrets.Add((await access.CreateAsync($"key-{secrets.Count}", [.. may], default))!.Value.Secret);
        }

        await Task.WhenAll(hosts.Select(host => host.Access.OpenAsync(file, default)));
        return secrets;
    }
}
