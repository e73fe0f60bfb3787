using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>The subscriptions of an application's grains, in all silos of a cluster. Only a silo's gateway has this service.</summary>
internal interface IClusterSubscriptions
{
    /// <exception cref="UnavailableException">A silo with subscriptions does not respond.</exception>
    Task<IReadOnlyList<SubscriptionDetails>> ListAsync(CancellationToken cancellationToken);

    /// <summary>Takes each position that a ledger has lost back to the last common event, and returns the subscriptions' names.</summary>
    /// <exception cref="UnavailableException">The ledger, the grain storage or a silo with subscriptions does not respond.</exception>
    Task<IReadOnlyList<string>> ResumeAsync(LedgerName ledger, CancellationToken cancellationToken);
}

/// <summary>The operator's routes for subscriptions (docs/reference/api/status.md).</summary>
internal static class SubscriptionEndpoints
{
    private const string Tag = "Health";

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/subscriptions", ListAsync).Produces<SubscriptionList>().Document(new()
        {
            Id = "ListSubscriptions",
            Tag = Tag,
            Summary = "Lists the subscriptions of an application's grains, with their lags",
        });
        routes.MapPost("/v1/subscriptions/resume", ResumeAsync).Produces<ResumedSubscriptions>().Document(new()
        {
            Id = "ResumeSubscriptions",
            Tag = Tag,
            Summary = "Takes a ledger's subscriptions back to the last common event after a recovery with data loss",
            Description = "Needs the right to administer all ledgers. A position that is not lost stays, so a retry is harmless.",
            Query = [new("ledger", "The ledger. It is required.")],
        });
    }

    private static async Task<IResult> ListAsync(GatewayCall call)
    {
        call.Errors.ThrowIfAny();
        return Answers.Json(new SubscriptionList(Find(call) is { } all ? await all.ListAsync(call.Http.RequestAborted) : []));
    }

    private static async Task<IResult> ResumeAsync(GatewayCall call)
    {
        var named = call.Query.NameOfLedger("ledger");
        call.Errors.ThrowIfAny();
        if (named is not { } ledger)
        {
            return new ProblemAnswer(Problem.Malformed([new InputError("query.ledger", "Name the ledger, as in '?ledger=tenant-1'.")]));
        }

        if (call.Options.IsFollower)
        {
            throw Shard.OnlyFollows;
        }

        var resumed = Find(call) is { } all ? await all.ResumeAsync(ledger, call.Http.RequestAborted) : [];
        return Answers.Json(new ResumedSubscriptions(ledger, resumed));
    }

    private static IClusterSubscriptions? Find(GatewayCall call) => call.Http.RequestServices.GetService<IClusterSubscriptions>();
}
