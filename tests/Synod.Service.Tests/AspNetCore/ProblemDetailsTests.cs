using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Synod.Client;
using Synod.Ledger;
using Synod.Testing;

namespace Synod.AspNetCore.Tests;

/// <summary>What the user of an application gets if its route does not catch an error of the ledger.</summary>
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

        var (status, body) = await RespondAsync(refusal, accept);

        Assert.Contains(Secret, refusal.Message, StringComparison.Ordinal);
        Assert.Equal((422, "urn:synod:problem:insufficient-funds"), (status, (string?)body["type"]));
        Assert.Equal("status title type", string.Join(' ', body.Select(field => field.Key).Where(key => key != "traceId").Order()));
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
        var refusal = new SynodProblemException(ofLedger, new Problem("urn:synod:problem:" + code, "Refused.", ofLedger, Secret));

        var (status, body) = await RespondAsync(refusal);

        Assert.Equal(ofApplication, status);
        Assert.Equal(status < 500, (string?)body["type"] == refusal.Type);
        Assert.DoesNotContain(Secret, body.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_outcome_differs_from_an_outage()
    {
        var (ofOutage, outage) = await RespondAsync(new SynodUnavailableException(Secret));
        var (ofUnknown, unknown) = await RespondAsync(new SynodOutcomeUnknownException(Secret));

        Assert.Equal((503, 504), (ofOutage, ofUnknown));
        Assert.Contains("may have taken effect", (string?)unknown["detail"], StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, outage.ToJsonString() + unknown.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_application_adds_to_the_response_from_the_exception()
    {
        var (_, body) = await RespondAsync(
            new SynodUnavailableException("For staff."), customize: context => context.ProblemDetails.Detail = context.Exception?.Message);

        Assert.Equal("For staff.", (string?)body["detail"]);
    }

    private static async Task<(int Status, JsonObject Body)> RespondAsync(
        Exception error, string accept = "application/json", Action<ProblemDetailsContext>? customize = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.Services.AddSynodProblemDetails().AddProblemDetails(options => options.CustomizeProblemDetails = customize);
        await using var app = builder.Build();
        app.UseExceptionHandler();
        app.MapGet("/", () => Task.FromException(error));
        await app.StartAsync();
        using var http = app.GetTestClient();
        http.DefaultRequestHeaders.Add("Accept", accept);

        using var response = await http.GetAsync("/");

        Assert.Equal("application/problem+json", response.Content.Headers.ContentType?.MediaType);
        return ((int)response.StatusCode, (await response.Content.ReadFromJsonAsync<JsonObject>())!);
    }
}
