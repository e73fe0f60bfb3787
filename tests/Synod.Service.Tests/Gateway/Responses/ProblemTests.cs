using System.Net;
using Microsoft.Extensions.Logging;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Gateway.Tests;

/// <summary>docs/reference/api/errors.md: every outcome of the ledger, and what the client sees of it.</summary>
public class ProblemTests(QuietHost quiet, SharedBank refusing) : IClassFixture<QuietHost>, IClassFixture<SharedBank>
{
    private const string Transactions = "/v1/ledgers/bank/transactions";
    private const string Transaction = """{"id":"t-1","transfers":[{"debit":"cash","credit":"customers:42","amount":"1"}]}""";

    [Theory]
    [InlineData(RefusalCode.AccountNotFound, 422, "account-not-found", "Check the id, or open the account first.")]
    [InlineData(RefusalCode.AccountConflict, 409, "account-conflict")]
    [InlineData(RefusalCode.AssetMismatch, 422, "asset-mismatch", "To exchange assets, use separate transfers for each asset.")]
    [InlineData(RefusalCode.InsufficientFunds, 422, "insufficient-funds")]
    [InlineData(RefusalCode.DebitLimitExceeded, 422, "debit-limit-exceeded")]
    [InlineData(RefusalCode.Overflow, 422, "overflow")]
    [InlineData(RefusalCode.TransactionNotFound, 404, "transaction-not-found")]
    [InlineData(RefusalCode.TransactionConflict, 409, "transaction-conflict", "Use a new id, or retry the first request unchanged.")]
    [InlineData(RefusalCode.NotPending, 422, "not-pending", "To undo a posted transaction, reverse it.")]
    [InlineData(RefusalCode.AlreadyPosted, 422, "already-posted", "To give the money back, reverse it.")]
    [InlineData(
        RefusalCode.AlreadyReplaced, 422, "already-replaced", "Read that transaction, and use its id if your request still applies.")]
    [InlineData(RefusalCode.NotReplaceable, 422, "not-replaceable")]
    [InlineData(RefusalCode.RemainingChanged, 422, "remaining-changed")]
    [InlineData(RefusalCode.AlreadyVoided, 422, "already-voided", "Its amounts were released. To pay, submit a new transaction.")]
    [InlineData(RefusalCode.AlreadyExpired, 422, "already-expired", "Its amounts were released. To pay, submit a new transaction.")]
    [InlineData(RefusalCode.AmountExceedsPending, 422, "amount-exceeds-pending")]
    [InlineData(RefusalCode.NotPosted, 422, "not-posted", "If it is still pending, void it instead.")]
    [InlineData(RefusalCode.AlreadyReversed, 422, "already-reversed")]
    [InlineData(RefusalCode.AmountExceedsOriginal, 422, "amount-exceeds-original")]
    [InlineData(RefusalCode.EffectiveInFuture, 422, "effective-in-future")]
    [InlineData(RefusalCode.EffectiveBeforeOriginal, 422, "effective-before-original")]
    [InlineData(RefusalCode.PeriodClosed, 422, "period-closed")]
    [InlineData(RefusalCode.AccountChanged, 409, "account-changed", "Read it again, and repeat your change.")]
    [InlineData(RefusalCode.MetadataChanged, 409, "metadata-changed", "Read it again, and repeat your change.")]
    [InlineData(RefusalCode.LimitReached, 422, "limit-reached")]
    [InlineData(RefusalCode.NotYours, 403, "not-yours")]
    [InlineData(
        RefusalCode.AccountFrozen, 422, "account-frozen",
        "To book only this, as for a chargeback, send pastFreeze (--past-freeze in the CLI). Unfreezing lets all payments through.")]
    [InlineData(RefusalCode.AccountClosed, 422, "account-closed", "Set its status to open first.")]
    [InlineData(RefusalCode.AccountNotEmpty, 422, "account-not-empty")]
    [InlineData(RefusalCode.NothingToMove, 422, "nothing-to-move")]
    [InlineData(RefusalCode.FormulasApart, 422, "formulas-apart")]
    [InlineData(RefusalCode.ShardFull, 422, "shard-full")]
    [InlineData(RefusalCode.OutOfBounds, 422, "out-of-bounds")]
    [InlineData(RefusalCode.AgainstChart, 422, "against-chart")]
    [InlineData(RefusalCode.AgainstGrant, 422, "against-grant")]
    [InlineData(RefusalCode.AmbiguousRequest, 422, "ambiguous-request")]
    [InlineData(RefusalCode.ChartChanged, 409, "chart-changed", "Read it again, and repeat your change.")]
    [InlineData(RefusalCode.LedgerSealed, 409, "ledger-sealed")]
    [InlineData(RefusalCode.GracePeriod, 409, "grace-period")]
    [InlineData(RefusalCode.BatchApart, 422, "batch-apart")]
    [InlineData(RefusalCode.TooLarge, 413, "too-large")]
    [InlineData(RefusalCode.BooksOpen, 422, "books-open")]
    [InlineData(RefusalCode.LedgerConflict, 409, "ledger-conflict")]
    [InlineData(RefusalCode.Undecided, 503, "transaction-undecided")]
    public async Task Refusals_have_a_type_each(RefusalCode code, int status, string type, string advice = "")
    {
        var host = refusing.Host;
        host.Ledgers.Answer = new CommandResult.Refused(new Refusal(code, "Because."));
        var response = await host.PostAsync(Transactions, Transaction);
        var problem = await response.ProblemAsync(status, type);
        Assert.Equal(status == 503 ? "1" : null, response.Headers.RetryAfter?.ToString());
        Assert.Equal($"Because. {advice}".TrimEnd(), problem.GetProperty("detail").GetString());

        var batch = await host.PostAsync(Transactions, "[" + Transaction + "]");
        Assert.Equal(HttpStatusCode.MultiStatus, batch.StatusCode);
        var result = (await batch.JsonAsync()).GetProperty("results")[0];
        Assert.Equal(status, result.GetProperty("status").GetInt32());
        Assert.Equal("urn:synod:problem:" + type, result.GetProperty("problem").GetProperty("type").GetString());
    }

    [Fact]
    public void Every_refusal_is_in_the_test_above()
    {
        var tested = typeof(ProblemTests).GetMethod(nameof(Refusals_have_a_type_each))!
            .GetCustomAttributesData().Count(data => data.AttributeType == typeof(InlineDataAttribute));
        // These refusals are internal: a shard returns them to its ledger, and no client sees them.
        RefusalCode[] inner = [RefusalCode.CrossShard, RefusalCode.Unsettled, RefusalCode.EstimateTooLow, RefusalCode.DayNotBegun];
        Assert.Equal(Enum.GetValues<RefusalCode>().Except(inner).Count(), tested);
    }

    [Fact]
    public async Task A_standby_tells_callers_that_it_is_fenced_and_operators_that_it_stands_by()
    {
        await using var host = await GatewayHost.StartAsync();
        host.Ledgers.Fault = host.Ledgers.Unavailable = new UnavailableException(UnavailableReason.Standby, "The reason.");

        var refused = await host.PostAsync(Transactions, Transaction);

        await refused.ProblemAsync(503, "fenced");
        Assert.Null(refused.Headers.RetryAfter);
        await (await host.Client.GetAsync("/health/ready")).ProblemAsync(503, "standby");
    }

    [Theory]
    [InlineData(UnavailableReason.NoQuorum, 503, "no-quorum", true)]
    [InlineData(UnavailableReason.Fenced, 503, "fenced", false)]
    [InlineData(UnavailableReason.Starting, 503, "starting", true)]
    [InlineData(UnavailableReason.Draining, 503, "draining", true)]
    [InlineData(UnavailableReason.Overloaded, 429, "overloaded", true)]
    [InlineData(UnavailableReason.Stopped, 503, "stopped", false)]
    [InlineData(UnavailableReason.Clock, 503, "clock", false)]
    public async Task A_service_that_does_not_answer_says_why(UnavailableReason reason, int status, string type, bool wait)
    {
        await using var host = await GatewayHost.StartAsync();
        var fault = new UnavailableException(reason, "The reason.");
        foreach (var inside in new[] { false, true })
        {
            host.Ledgers.Fault = inside ? null : fault;
            host.Ledgers.Answer = inside ? new CommandResult.Failed(fault) : null;
            if (inside)
            {
                await host.PutAsync("/v1/ledgers/bank");
            }

            var response = await host.PostAsync(Transactions, Transaction);
            await response.ProblemAsync(status, type);
            Assert.Equal(wait ? "1" : null, response.Headers.RetryAfter?.ToString());
        }

        host.Ledgers.Fault = fault;
        await (await host.Client.GetAsync("/v1/ledgers")).ProblemAsync(status, type);

        // Readiness is 503 whatever the reason.
        host.Ledgers.Unavailable = fault;
        await (await host.Client.GetAsync("/health/ready")).ProblemAsync(503, type);
        Assert.Equal(HttpStatusCode.OK, (await host.Client.GetAsync("/health/live")).StatusCode);
    }

    [Fact]
    public async Task An_unknown_outcome_is_504()
    {
        await using var host = await GatewayHost.StartAsync();
        host.Ledgers.Fault = new OutcomeUnknownException("The leader did not answer in time.");
        var response = await host.PutAsync("/v1/ledgers/bank");
        await response.ProblemAsync(504, "outcome-unknown");
        Assert.Null(response.Headers.RetryAfter);
        Assert.Contains(
            host.Logs.Lines, line => line.Level == LogLevel.Warning && line.Text.Contains("outcome-unknown", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_fault_is_logged_and_not_told()
    {
        await using var host = await GatewayHost.StartAsync();
        host.Ledgers.Fault = new InvalidOperationException("secret of the house");
        foreach (var path in new[] { "/v1/ledgers/bank/accounts/customers:42", "/v1/ledgers" })
        {
            var response = await host.Client.GetAsync(path);
            var problem = await response.ProblemAsync(500, "internal-error");
            Assert.DoesNotContain("secret", await response.TextAsync(), StringComparison.Ordinal);
            var trace = problem.GetProperty("traceId").GetString()!;
            var line = Assert.Single(
                host.Logs.Lines, line => line.Level == LogLevel.Error && line.Text.Contains(trace, StringComparison.Ordinal));
            Assert.Contains("secret of the house", line.Text, StringComparison.Ordinal);
            Assert.DoesNotContain("customers:42", line.Text, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("/v1/ledgers", 405, "method-not-allowed", "use PUT /v1/ledgers/NAME.")]
    [InlineData("/v1/ledgers/bank/transactions/t-1/refund", 404, "not-found", "/transactions/ID/reverse.")]
    [InlineData("/v1/ledgers/bank/transactions/t-1/capture", 404, "not-found", "/transactions/ID/post.")]
    [InlineData("/v1/ledgers/bank/transfers", 404, "not-found", "/v1/ledgers/NAME/transactions.")]
    [InlineData("/ledgers/bank/transactions", 405, "method-not-allowed", "begin with /v1.")]
    [InlineData("/v1/nothing", 404, "not-found", "listed in /openapi/v1.json.")]
    public async Task A_guessed_route_is_answered_with_the_right_one(string path, int status, string type, string advice)
    {
        var problem = await (await quiet.Host.PostAsync(path, "{}")).ProblemAsync(status, type);
        Assert.EndsWith(advice, problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("DELETE", "/v1/ledgers/bank", "GET, HEAD, PUT")]
    [InlineData("POST", "/v1/ledgers", "GET, HEAD")]
    [InlineData("PUT", "/v1/ledgers/bank/accounts", "GET, HEAD, POST")]
    [InlineData("PUT", "/v1/ledgers/bank/accounts/cash", "GET, HEAD, PATCH")]
    [InlineData("PUT", "/v1/ledgers/bank/transactions", "GET, HEAD, POST")]
    [InlineData("GET", "/v1/ledgers/bank/transactions/t-1/void", "POST")]
    [InlineData("OPTIONS", "/v1/ledgers/bank/shards/0/checkpoint", "GET, HEAD")]
    [InlineData("POST", "/health/live", "GET, HEAD")]
    [InlineData("BREW", "/", "GET, HEAD")]
    public async Task Other_methods_are_405(string method, string path, string allow)
    {
        var host = quiet.Host;
        var response = await host.Client.SendAsync(new HttpRequestMessage(new HttpMethod(method), path));
        await response.ProblemAsync(405, "method-not-allowed");
        Assert.Equal(allow, string.Join(", ", response.Content.Headers.Allow.Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData("/v1")]
    [InlineData("/v2/ledgers")]
    [InlineData("/v1/ledgers/bank/accounts/a/b")]
    [InlineData("/v1/ledgers/bank/shards/0")]
    [InlineData("/openapi/v2.json")]
    [InlineData("/favicon.ico")]
    public async Task Other_paths_are_404(string path)
    {
        var host = quiet.Host;
        await (await host.Client.GetAsync(path)).ProblemAsync(404, "not-found");
    }

    [Fact]
    public async Task Health_is_json()
    {
        await using var host = await GatewayHost.StartAsync();
        Assert.Equal("""{"status":"live"}""", await (await host.Client.GetAsync("/health/live")).TextAsync());
        Assert.Equal("""{"status":"ready"}""", await (await host.Client.GetAsync("/health/ready")).TextAsync());
        host.Ledgers.AheadOfClock = TimeSpan.FromHours(-1);
        Assert.Equal(
            """{"status":"ready","secondsAhead":-3600}""", await (await host.Client.GetAsync("/health/ready")).TextAsync());
        (host.Ledgers.AheadOfClock, host.Ledgers.Warnings) = (TimeSpan.Zero, ["It is a copy."]);
        Assert.Equal(
            """{"status":"ready","warnings":["It is a copy."]}""", await (await host.Client.GetAsync("/health/ready")).TextAsync());
        Assert.Equal(0, host.Ledgers.Calls);
    }

    [Fact]
    public async Task The_landing_page_points_to_the_rest()
    {
        await using var host = await GatewayHost.StartAsync(new GatewayOptions { HasConsole = false });
        var response = await host.Client.GetAsync("/");
        Assert.Equal("text/html; charset=utf-8", response.Content.Headers.ContentType?.ToString());
        Assert.Contains("openapi/v1.json", await response.TextAsync(), StringComparison.Ordinal);
    }
}
