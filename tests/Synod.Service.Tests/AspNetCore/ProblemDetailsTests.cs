using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Gateway.Tests;
using Synod.Ledger;
using Synod.Testing;

namespace Synod.AspNetCore.Tests;

/// <summary>The response of an application whose route does not catch an error of the ledger.</summary>
public class ProblemDetailsTests
{
    private const string Secret = "wallets:bob";

    [Theory]
    [InlineData("application/json")]
    [InlineData("text/html")]
    public async Task A_refusal_has_its_code_and_no_account_or_balance(string accept)
    {
        await using var service = new SynodTestLedger();
        var books = service.Client.ForLedger(LedgerName.Parse("shop"));
        var euro = Asset.Parse("EUR/2");
        var transfer = new Transfer(AccountId.Parse(Secret), AccountId.Parse("sales"), euro.ToAmount(5));
        await service.Client.CreateLedgerAsync(books.Name);
        await service.Client.SetChartAsync(books.Name, [new ChartRule("*") { Asset = euro }]);
        var refusal = await Assert.ThrowsAsync<SynodProblemException>(() => books.SubmitAsync(new(TransactionId.Parse("t"), transfer)));

        var (status, body) = await new Application { Accept = accept }.RespondAsync(refusal);

        Assert.Contains(Secret, refusal.Message, StringComparison.Ordinal);
        Assert.Equal((422, "urn:synod:problem:insufficient-funds"), (status, (string?)body["type"]));
        Assert.Equal("status title type", string.Join(' ', body.Select(field => field.Key).Where(key => key != "traceId").Order()));
        Assert.DoesNotContain(Secret, body.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_refusal_of_a_debit_limit_says_when_it_resets_and_names_no_account()
    {
        await using var service = new SynodTestLedger(new FakeTimeProvider(new DateTimeOffset(2026, 1, 28, 12, 0, 0, TimeSpan.Zero)));
        var books = service.Client.ForLedger(LedgerName.Parse("shop"));
        var euro = Asset.Parse("EUR/2");
        var transfer = new Transfer(AccountId.Parse(Secret), AccountId.Parse("sales"), euro.ToAmount(5));
        await service.Client.CreateLedgerAsync(books.Name);
        var limit = new DebitLimit(LimitPeriod.Day, euro.ToAmount(1));
        var capped = new ChartRule("*") { Asset = euro, Overdraft = Overdraft.Unlimited, DebitLimits = [limit] };
        await service.Client.SetChartAsync(books.Name, [capped]);
        var refusal = await Assert.ThrowsAsync<SynodProblemException>(() => books.SubmitAsync(new(TransactionId.Parse("t"), transfer)));

        var (_, body) = await new Application().RespondAsync(refusal);

        Assert.Equal(new DateTimeOffset(2026, 1, 29, 0, 0, 0, TimeSpan.Zero), (DateTimeOffset?)body["resetsAt"]);
        Assert.DoesNotContain(Secret, body.ToJsonString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(404, ProblemCodes.AccountNotFound, 404)]
    [InlineData(409, ProblemCodes.TransactionConflict, 409)]
    [InlineData(422, ProblemCodes.DebitLimitExceeded, 422)]
    [InlineData(429, ProblemCodes.Overloaded, 503)]
    [InlineData(503, ProblemCodes.NoQuorum, 503)]
    [InlineData(400, ProblemCodes.MalformedRequest, 500)]
    [InlineData(401, ProblemCodes.Unauthorized, 500)]
    [InlineData(403, ProblemCodes.Forbidden, 500)]
    [InlineData(404, ProblemCodes.LedgerNotFound, 500)]
    [InlineData(422, ProblemCodes.ShardFull, 500)]
    [InlineData(422, "of-a-later-version", 500)]
    public async Task Only_the_refusals_that_a_user_can_cause_keep_their_status_and_code(int ofLedger, string code, int ofApplication)
    {
        var refusal = RefusalOf(ofLedger, code);

        var (status, body) = await new Application { UsesExceptionHandler = true }.RespondAsync(refusal);

        Assert.Equal(ofApplication, status);
        Assert.Equal(status < 500, (string?)body["type"] == refusal.Type);
        Assert.DoesNotContain(Secret, body.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_outcome_differs_from_an_outage()
    {
        var (ofOutage, outage) = await new Application().RespondAsync(new SynodUnavailableException(Secret));
        var (ofUnknown, unknown) = await new Application().RespondAsync(new SynodOutcomeUnknownException(Secret));

        Assert.Equal((503, 504), (ofOutage, ofUnknown));
        Assert.Contains("may have taken effect", (string?)unknown["detail"], StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, outage.ToJsonString() + unknown.ToJsonString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Production", false, "/minimal")]
    [InlineData("Production", false, "/mvc")]
    [InlineData("Production", true, "/mvc")]
    [InlineData("Development", false, "/minimal")]
    [InlineData("Development", false, "/mvc")]
    [InlineData("Development", true, "/minimal")]
    public async Task One_line_is_enough_in_every_pipeline(string environment, bool usesExceptionHandler, string route)
    {
        var application = new Application { Environment = environment, UsesExceptionHandler = usesExceptionHandler, Route = route };
        var refusal = RefusalOf(404, ProblemCodes.AccountNotFound);

        var (status, body) = await application.RespondAsync(refusal);

        Assert.Equal(404, status);
        Assert.Equal(refusal.Type, (string?)body["type"]);
        Assert.DoesNotContain(Secret, body.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fault_of_the_application_reaches_the_server_or_the_developer_unchanged()
    {
        var fault = RefusalOf(401, ProblemCodes.Unauthorized);

        // The test server passes an unhandled exception to its client.
        var thrown = await Assert.ThrowsAsync<SynodProblemException>(() => new Application().RespondAsync(fault));
        var (status, page) = await new Application { Environment = "Development" }.RespondAsync(fault);

        Assert.Same(fault, thrown);
        Assert.Equal(500, status);
        Assert.Equal(fault.Message, (string?)page["detail"]);
    }

    [Theory]
    [InlineData(422, ProblemCodes.InsufficientFunds, LogLevel.Debug)]
    [InlineData(503, ProblemCodes.NoQuorum, LogLevel.Warning)]
    public async Task The_log_gets_the_detail_and_warns_only_of_an_outage(int status, string code, LogLevel level)
    {
        using var log = new LogSink();

        await new Application { Log = log }.RespondAsync(RefusalOf(status, code));

        var line = Assert.Single(log.Lines, one => one.Text.Contains(Secret, StringComparison.Ordinal));
        Assert.Equal(level, line.Level);
    }

    [Fact]
    public async Task An_application_adds_to_the_response_from_the_exception()
    {
        var application = new Application { Customize = context => context.ProblemDetails.Detail = context.Exception?.Message };

        var (_, body) = await application.RespondAsync(new SynodUnavailableException("For staff."));

        Assert.Equal("For staff.", (string?)body["detail"]);
    }

    private static SynodProblemException RefusalOf(int status, string code) =>
        new(status, new Problem("urn:synod:problem:" + code, "Refused.", status, Secret));

    /// <summary>An application whose routes throw, and the request that it gets.</summary>
    private sealed class Application
    {
        public string Environment { get; init; } = "Production";

        public bool UsesExceptionHandler { get; init; }

        public Action<ProblemDetailsContext>? Customize { get; init; }

        public string Route { get; init; } = "/minimal";

        public string Accept { get; init; } = "application/json";

        public ILoggerProvider Log { get; init; } = NullLoggerProvider.Instance;

        public async Task<(int Status, JsonObject Body)> RespondAsync(Exception error)
        {
            var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = Environment });
            builder.WebHost.UseTestServer();
            builder.Logging.ClearProviders().AddProvider(Log).AddFilter("Synod.AspNetCore", LogLevel.Debug);
            builder.Services.AddSingleton(error).AddControllers().AddApplicationPart(typeof(FailingController).Assembly);
            builder.Services.AddSynodProblemDetails().AddProblemDetails(options => options.CustomizeProblemDetails = Customize);
            await using var app = builder.Build();
            if (UsesExceptionHandler)
            {
                app.UseExceptionHandler();
            }

            app.MapGet("/minimal", () => Task.FromException(error));
            app.MapControllers();
            await app.StartAsync();
            using var http = app.GetTestClient();
            http.DefaultRequestHeaders.Add("Accept", Accept);

            using var response = await http.GetAsync(Route);

            Assert.Equal("application/problem+json", response.Content.Headers.ContentType?.MediaType);
            return ((int)response.StatusCode, (await response.Content.ReadFromJsonAsync<JsonObject>())!);
        }
    }
}

/// <summary>A controller without [ApiController], for which MVC writes no problem details.</summary>
public sealed class FailingController(Exception error) : ControllerBase
{
    [HttpGet("/mvc")]
    public Task Fail() => Task.FromException(error);
}
