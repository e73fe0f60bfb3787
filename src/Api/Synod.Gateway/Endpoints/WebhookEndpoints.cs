using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>Webhooks: addresses to which events are posted (docs/guides/webhooks.md).</summary>
internal static class WebhookEndpoints
{
    public const string Tag = OperationDoc.Webhooks;
    private const string All = "/v1/ledgers/{ledger}/webhooks";
    private const string One = All + "/{id}";
    private const string Failed = One + "/failed";

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet(All, ListAsync).Produces<WebhookList>().Document(new()
        {
            Id = "ListWebhooks",
            Right = Right.Administer,
            Tag = Tag,
            Summary = "Lists the webhooks by name",
            Problems = [ProblemType.LedgerNotFound],
        });
        routes.MapGet(One, FindAsync).Produces<WebhookDetails>().Document(new()
        {
            Id = "GetWebhook",
            Right = Right.Administer,
            Tag = Tag,
            Summary = "Shows a webhook",
            Problems = [ProblemType.LedgerNotFound, ProblemType.WebhookNotFound],
        });
        routes.MapPut(One, CreateAsync).Produces<WebhookDetails>(201).Produces<WebhookDetails>().Document(new()
        {
            Id = "CreateWebhook",
            Tag = Tag,
            Summary = "Creates a webhook for future events",
            Description = "A retry returns 200. Only the response 201 has the secret.",
            Body = ("WebhookRequest", () => WebhookInput.Creation),
            Problems = [ProblemType.LedgerNotFound, ProblemType.WebhookConflict, ProblemType.UpgradeIncomplete, ProblemType.OutcomeUnknown],
        });
        routes.MapDelete(One, DeleteAsync).Produces<WebhookDetails>().Document(new()
        {
            Id = "DeleteWebhook",
            Tag = Tag,
            Summary = "Deletes a webhook, and shows it as it was",
            Problems = [ProblemType.LedgerNotFound, ProblemType.WebhookNotFound, ProblemType.OutcomeUnknown],
        });
        routes.MapPost(One + "/replay", ReplayAsync).Produces<WebhookDetails>().Document(new()
        {
            Id = "ReplayWebhook",
            Tag = Tag,
            Summary = "Resumes a webhook, where it stopped or earlier",
            Body = ("ReplayRequest", () => WebhookInput.Replay),
            IsBodyOptional = true,
            Problems = [ProblemType.LedgerNotFound, ProblemType.WebhookNotFound, ProblemType.HistoryLost, ProblemType.OutcomeUnknown],
        });
        MapChanges(routes);
        MapFailed(routes);
    }

    private static void MapChanges(IEndpointRouteBuilder routes)
    {
        routes.MapPatch(One, ChangeUrlAsync).Produces<WebhookDetails>().Document(new()
        {
            Id = "ChangeWebhook",
            Tag = Tag,
            Summary = "Changes the address of a webhook",
            Description = "Waiting events go to the new address, even those of a dead webhook. A retry changes nothing.",
            Body = ("WebhookChange", () => WebhookInput.Change),
            Problems = [ProblemType.LedgerNotFound, ProblemType.WebhookNotFound, ProblemType.UpgradeIncomplete, ProblemType.OutcomeUnknown],
        });
        routes.MapPost(One + "/secret", ChangeSecretAsync).Produces<WebhookDetails>().Document(new()
        {
            Id = "ChangeWebhookSecret",
            Tag = Tag,
            Summary = "Gives a webhook a new secret",
            Description = "Only this response has the secret. Deliveries are also signed with the previous secret for a day.",
            Problems = [ProblemType.LedgerNotFound, ProblemType.WebhookNotFound, ProblemType.WebhookConflict, ProblemType.OutcomeUnknown],
        });
    }

    private static void MapFailed(IEndpointRouteBuilder routes)
    {
        routes.MapGet(Failed, ListFailedAsync).Produces<FailedEventList>().Document(new()
        {
            Id = "ListFailedEvents",
            Right = Right.Administer,
            Tag = Tag,
            Summary = "Lists the events that a webhook has refused while accepting others",
            Problems = [ProblemType.LedgerNotFound, ProblemType.WebhookNotFound],
        });
        routes.MapPost(Failed + "/retry", RetryAllAsync).Produces<FailedEventList>().Document(new()
        {
            Id = "RetryFailedEvents",
            Tag = Tag,
            Summary = "Resends all failed events, and shows their previous state",
            Problems = [ProblemType.LedgerNotFound, ProblemType.WebhookNotFound, ProblemType.OutcomeUnknown],
        });
        routes.MapPost(Failed + "/{event}/retry", RetryAsync).Produces<FailedEventList>().Document(new()
        {
            Id = "RetryFailedEvent",
            Tag = Tag,
            Summary = "Resends a failed event, and shows its previous state",
            Problems =
                [ProblemType.LedgerNotFound, ProblemType.WebhookNotFound, ProblemType.EventNotFound, ProblemType.OutcomeUnknown],
        });
        routes.MapDelete(Failed + "/{event}", ForgetAsync).Produces<FailedEventList>().Document(new()
        {
            Id = "ForgetFailedEvent",
            Tag = Tag,
            Summary = "Removes an event from the list, and shows its previous state",
            Problems =
                [ProblemType.LedgerNotFound, ProblemType.WebhookNotFound, ProblemType.EventNotFound, ProblemType.OutcomeUnknown],
        });
    }

    private static async Task<IResult> ListAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var stamp = await call.ReadStampAsync(name);
        var states = await call.RunAsync(new ListWebhooks(name));
        return Answers.Json(new WebhookList([.. states.Select(state => ResponseMapper.Of(state, name, stamp))]));
    }

    private static async Task<IResult> FindAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var webhook = call.Path.Webhook(id);
        var stamp = await call.ReadStampAsync(name);
        return Answers.Json(ResponseMapper.Of(await ReadStateAsync(call, name, webhook), name, stamp));
    }

    private static async Task<IResult> CreateAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var webhook = call.Path.Webhook(id);
        var definition = await call.ReadObjectAsync(
            (ref json, errors) => WebhookInput.Read(ref json, errors, webhook, call.Options.AllowsPrivateWebhooks));
        var stamp = await call.ReadStampAsync(name);
        var created = WithSecret(await call.RunAsync(new CreateWebhook(name, definition)), name, stamp);
        var isNew = created.Secret is not null;
        if (isNew)
        {
            call.Http.Response.Headers.Location = call.Http.Request.PathBase + $"/v1/ledgers/{name}/webhooks/{webhook}";
            call.Http.Response.Headers.CacheControl = "no-store";
        }

        return Answers.Json(created, isNew ? 201 : 200);
    }

    private static async Task<IResult> ChangeUrlAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var webhook = call.Path.Webhook(id);
        var url = await call.ReadObjectAsync(
            (ref json, errors) => WebhookInput.ReadChange(ref json, errors, call.Options.AllowsPrivateWebhooks));
        return await ChangeAsync(call, webhook, new ChangeWebhookUrl(name, webhook, url));
    }

    private static async Task<IResult> ChangeSecretAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var webhook = call.Path.Webhook(id);
        var stamp = await call.ReadStampAsync(name);
        var changed = WithSecret(await call.RunAsync(new ChangeWebhookSecret(name, webhook)) ?? throw NotFound(name, webhook), name, stamp);
        call.Http.Response.Headers.CacheControl = "no-store";
        return Answers.Json(changed);
    }

    private static Task<IResult> DeleteAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var webhook = call.Path.Webhook(id);
        return ChangeAsync(call, webhook, new DeleteWebhook(name, webhook));
    }

    private static async Task<IResult> ReplayAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var webhook = call.Path.Webhook(id);
        var cursors = new ListCursor(name, "events");
        var from = await call.ReadObjectAsync((ref json, errors) => WebhookInput.ReadReplay(ref json, errors, cursors));
        return await cursors.NameLossAsync(ChangeAsync(call, webhook, new ReplayWebhook(name, webhook, from)));
    }

    private static async Task<IResult> ListFailedAsync(string ledger, string id, GatewayCall call) =>
        ShowFailed((await ReadStateAsync(call, call.Path.Ledger(ledger), call.Path.Webhook(id))).Failed);

    private static async Task<IResult> RetryAllAsync(string ledger, string id, GatewayCall call)
    {
        var retry = new RetryFailedEvents(call.Path.Ledger(ledger), call.Path.Webhook(id), Event: null);
        return ShowFailed(await call.RunAsync(retry) ?? throw NotFound(retry.Ledger, retry.Name));
    }

    private static async Task<IResult> RetryAsync(string ledger, string id, string @event, GatewayCall call)
    {
        var retry = new RetryFailedEvents(call.Path.Ledger(ledger), call.Path.Webhook(id), @event);
        return ShowOneFailed(await call.RunAsync(retry) ?? throw NotFound(retry.Ledger, retry.Name), retry.Name, @event);
    }

    private static async Task<IResult> ForgetAsync(string ledger, string id, string @event, GatewayCall call)
    {
        var forget = new ForgetFailedEvent(call.Path.Ledger(ledger), call.Path.Webhook(id), @event);
        return ShowOneFailed(await call.RunAsync(forget) ?? throw NotFound(forget.Ledger, forget.Name), forget.Name, @event);
    }

    private static async Task<WebhookState> ReadStateAsync(GatewayCall call, LedgerName ledger, string webhook) =>
        (await call.RunAsync(new ListWebhooks(ledger))).FirstOrDefault(known => known.Webhook.Name == webhook)
        ?? throw NotFound(ledger, webhook);

    // Reads the stamp first, so that nothing can fail after the change is made.
    private static async Task<IResult> ChangeAsync(GatewayCall call, string webhook, LedgerWrite<WebhookState?> change)
    {
        var stamp = await call.ReadStampAsync(change.Ledger);
        var state = await call.RunAsync(change) ?? throw NotFound(change.Ledger, webhook);
        return Answers.Json(ResponseMapper.Of(state, change.Ledger, stamp));
    }

    private static WebhookDetails WithSecret(WebhookCreation made, LedgerName ledger, LedgerStamp stamp) => made.Refusal is { } refusal
        ? throw new ProblemException(new(ProblemType.WebhookConflict, refusal))
        : ResponseMapper.Of(made.State!, ledger, stamp) with { Secret = made.Secret };

    private static IResult ShowOneFailed(IReadOnlyList<Runtime.FailedEvent> found, string webhook, string id) =>
        found.Count == 0 ? throw new ProblemException(NotFoundProblems.Event(webhook, id)) : ShowFailed(found);

    private static IResult ShowFailed(IReadOnlyList<Runtime.FailedEvent> failed) =>
        Answers.Json(new FailedEventList([.. failed.Select(ResponseMapper.Of)]));

    private static ProblemException NotFound(LedgerName ledger, string webhook) => new(NotFoundProblems.Webhook(ledger, webhook));
}
