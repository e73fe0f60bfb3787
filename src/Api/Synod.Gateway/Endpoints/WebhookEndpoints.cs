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

    private static async Task<IResult> ListAsync(string ledger, GatewayCall call) =>
        Answers.Json(new WebhookList(await call.ListWebhooksAsync(call.Path.Ledger(ledger))));

    private static async Task<IResult> FindAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var webhook = call.Path.Webhook(id);
        return Answers.Json(await call.ShowWebhookAsync(name, webhook));
    }

    private static async Task<IResult> CreateAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var webhook = call.Path.Webhook(id);
        var (isNew, created) = await call.CreateWebhookAsync(name, await call.ReadObjectAsync(
            (ref json, errors) => WebhookInput.Read(ref json, errors, webhook, call.Options.AllowsPrivateWebhooks)));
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
        return Answers.Json(await call.ChangeWebhookUrlAsync(name, webhook, url));
    }

    private static async Task<IResult> ChangeSecretAsync(string ledger, string id, GatewayCall call)
    {
        var changed = await call.ChangeWebhookSecretAsync(call.Path.Ledger(ledger), call.Path.Webhook(id));
        call.Http.Response.Headers.CacheControl = "no-store";
        return Answers.Json(changed);
    }

    private static async Task<IResult> DeleteAsync(string ledger, string id, GatewayCall call) =>
        Answers.Json(await call.DeleteWebhookAsync(call.Path.Ledger(ledger), call.Path.Webhook(id)));

    private static async Task<IResult> ReplayAsync(string ledger, string id, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var webhook = call.Path.Webhook(id);
        var cursors = new ListCursor(name, "events");
        var from = await call.ReadObjectAsync((ref json, errors) => WebhookInput.ReadReplay(ref json, errors, cursors));
        return Answers.Json(await call.ReplayWebhookAsync(name, webhook, cursors, from));
    }

    private static async Task<IResult> ListFailedAsync(string ledger, string id, GatewayCall call) =>
        Answers.Json(new FailedEventList(await call.ListFailedEventsAsync(call.Path.Ledger(ledger), call.Path.Webhook(id))));

    private static async Task<IResult> RetryAllAsync(string ledger, string id, GatewayCall call) =>
        Answers.Json(new FailedEventList(await call.RetryFailedEventsAsync(call.Path.Ledger(ledger), call.Path.Webhook(id), null)));

    private static async Task<IResult> RetryAsync(string ledger, string id, string @event, GatewayCall call) =>
        Answers.Json(new FailedEventList(await call.RetryFailedEventsAsync(call.Path.Ledger(ledger), call.Path.Webhook(id), @event)));

    private static async Task<IResult> ForgetAsync(string ledger, string id, string @event, GatewayCall call) =>
        Answers.Json(new FailedEventList(await call.ForgetFailedEventAsync(call.Path.Ledger(ledger), call.Path.Webhook(id), @event)));
}
