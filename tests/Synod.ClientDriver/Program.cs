// The .NET client's driver for the conformance suite (clients/README.md): a call on each line of input, its outcome on a line of output.

using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.ClientDriver;
using Synod.Ledger;
using Synod.Proofs;

await using var services = new ServiceCollection().AddSynodClient().Services.BuildServiceProvider();
using var http = services.GetRequiredService<IHttpClientFactory>().CreateClient(nameof(SynodClient));
Calls? calls = null;
while (await Console.In.ReadLineAsync() is { } line)
{
    var request = JsonNode.Parse(line)!;
    var outcome = await RunAsync(request.Get<string>("call"), request["args"]!.AsArray());
    await Console.Out.WriteLineAsync(JsonSerializer.Serialize(outcome, JsonSerializerOptions.Web));
}

async Task<object> RunAsync(string call, JsonArray arguments)
{
    try
    {
        var result = call == "connect" ? Connect(arguments[0]!) : await calls!.RunAsync(call, arguments);
        return result switch
        {
            WebhookVerification { IsValid: false } => new { error = "invalid-webhook" },
            WebhookVerification valid => new { result = valid.Event },
            _ => new { result },
        };
    }
    catch (SynodItemsFailedException e)
    {
        return new { error = "items-failed", e.Results };
    }
    catch (SynodProblemException e)
    {
        return new { error = e.Status is 408 or 429 or >= 500 ? "unavailable" : "refused", e.Problem.Code, e.Problem, e.Message };
    }
    catch (Exception e) when (NameOf(e) is { } error)
    {
        return new { error, (e as ProofException)?.Part, e.Message };
    }
}

object? Connect(JsonNode settings)
{
    var retry = new RetryPolicy
    {
        MaxAttempts = settings.Get<int>("attempts"),
        FirstDelay = TimeSpan.FromMilliseconds(settings.Get<int>("firstDelayMs")),
        AttemptTime = TimeSpan.FromMilliseconds(settings.Get<int>("attemptMs")),
    };
    var options = new SynodClientOptions
    {
        Addresses = settings.Get<Uri[]>("servers"),
        ApiKey = settings.Get<string>("apiKey"),
        Retry = retry,
    };
    calls = new Calls(new SynodClient(http, options), settings.Get<LedgerName>("ledger"));
    return null;
}

static string? NameOf(Exception exception) => exception switch
{
    SynodUnavailableException => "unavailable",
    SynodOutcomeUnknownException => "outcome-unknown",
    SynodProtocolException => "protocol",
    ProofException or WrongReceiptException or FormatException => "proof",
    ArgumentException => "argument",
    _ => null,
};
