using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>Webhooks: addresses to which events are posted (docs/api.md, "Webhooks").</summary>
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
            Description = "A repeat is answered with 200. Only the answer 201 has the secret.",
            Body = typeof(WebhookRequestBody),
            Problems = [ProblemType.LedgerNotFound, ProblemType.WebhookConflict, ProblemType.OutcomeUnknown],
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
            Body = typeof(ReplayRequestBody),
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
            Description = "Waiting events go to the new address, also those of a dead webhook. A repeat changes nothing.",
            Body = typeof(WebhookChangeBody),
            Problems = [ProblemType.LedgerNotFound, ProblemType.WebhookNotFound, ProblemType.OutcomeUnknown],
        });
        routes.MapPost(One + "/secret", ChangeSecretAsync).Produces<WebhookDetails>().Document(new()
        {
            Id = "ChangeWebhookSecret",
            Tag = Tag,
            Summary = "Gives a webhook a new secret",
            Description = "Only this answer has the secret. The one that it replaces signs too for a day.",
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
            Summary = "Takes an event off the list, and shows it as it was",
            Problems =
                [ProblemType.LedgerNotFound, ProblemType.WebhookNotFound, ProblemType.EventNotFound, ProblemType.OutcomeUnknown],
        });
    }

    private static async Task<IResult> ListAsync(string ledger, GatewayCall call)
    {
        var name = call.Path.Ledger(ledger);
        var all = await call.SendAsync(new ListWebhooks(name));
        return Answers.Json(new WebhookList([.. all.Select(state => Details.Of(state, name))]));
    }

    private static async Task<IResult> FindAsync(string ledger, string id, GatewayCall call)
    {
        var (name, webhook) = (call.Path.Ledger(ledger), call.Path.Webhook(id));
        return Answer(name, webhook, (await call.SendAsync(new ListWebhooks(name))).FirstOrDefault(known => known.Webhook.Name == webhook));
    }

    private static async Task<IResult> CreateAsync(string ledger, string id, GatewayCall call)
    {
        var (name, webhook) = (call.Path.Ledger(ledger), call.Path.Webhook(id));
        var creation = await call.SendAsync(new CreateWebhook(name, await call.ReadObjectAsync(
            (ref json, errors) => WebhookInput.Read(ref json, errors, webhook, call.Options.AllowsPrivateWebhooks))));
        if (creation.Refusal is { } refusal)
        {
            return new ProblemAnswer(new Problem(ProblemType.WebhookConflict, refusal));
        }

        var isNew = creation.Secret is not null;
        if (isNew)
        {
            call.Http.Response.Headers.Location = call.Http.Request.PathBase + $"/v1/ledgers/{name}/webhooks/{webhook}";
            call.Http.Response.Headers.CacheControl = "no-store";
        }

        return Answers.Json(Details.Of(creation.State!, name) with { Secret = creation.Secret }, isNew ? 201 : 200);
    }

    private static async Task<IResult> ChangeUrlAsync(string ledger, string id, GatewayCall call)
    {
        var (name, webhook) = (call.Path.Ledger(ledger), call.Path.Webhook(id));
        var url = await call.ReadObjectAsync(
            (ref json, errors) => WebhookInput.ReadChange(ref json, errors, call.Options.AllowsPrivateWebhooks));
        return Answer(name, webhook, await call.SendAsync(new ChangeWebhookUrl(name, webhook, url)));
    }

    private static async Task<IResult> ChangeSecretAsync(string ledger, string id, GatewayCall call)
    {
        var (name, webhook) = (call.Path.Ledger(ledger), call.Path.Webhook(id));
        if (await call.SendAsync(new ChangeWebhookSecret(name, webhook)) is not { } change)
        {
            return NotFound(name, webhook);
        }

        call.Http.Response.Headers.CacheControl = "no-store";
        return change.Refusal is { } refusal
            ? new ProblemAnswer(new Problem(ProblemType.WebhookConflict, refusal))
            : Answers.Json(Details.Of(change.State!, name) with { Secret = change.Secret });
    }

    private static async Task<IResult> DeleteAsync(string ledger, string id, GatewayCall call)
    {
        var (name, webhook) = (call.Path.Ledger(ledger), call.Path.Webhook(id));
        return Answer(name, webhook, await call.SendAsync(new DeleteWebhook(name, webhook)));
    }

    private static async Task<IResult> ReplayAsync(string ledger, string id, GatewayCall call)
    {
        var (name, webhook) = (call.Path.Ledger(ledger), call.Path.Webhook(id));
        var cursors = new ListCursor(name, "events");
        var from = await call.ReadObjectAsync((ref json, errors) => WebhookInput.ReadReplay(ref json, errors, cursors));
        return Answer(name, webhook, await cursors.NameLossAsync(call.SendAsync(new ReplayWebhook(name, webhook, from))));
    }

    private static async Task<IResult> ListFailedAsync(string ledger, string id, GatewayCall call)
    {
        var (name, webhook) = (call.Path.Ledger(ledger), call.Path.Webhook(id));
        var state = (await call.SendAsync(new ListWebhooks(name))).FirstOrDefault(known => known.Webhook.Name == webhook);
        return Answer(name, webhook, state?.Failed);
    }

    private static async Task<IResult> RetryAllAsync(string ledger, string id, GatewayCall call)
    {
        var (name, webhook) = (call.Path.Ledger(ledger), call.Path.Webhook(id));
        return Answer(name, webhook, await call.SendAsync(new RetryFailedEvents(name, webhook, null)));
    }

    private static async Task<IResult> RetryAsync(string ledger, string id, string @event, GatewayCall call)
    {
        var (name, webhook) = (call.Path.Ledger(ledger), call.Path.Webhook(id));
        return Answer(name, webhook, await call.SendAsync(new RetryFailedEvents(name, webhook, @event)), @event);
    }

    private static async Task<IResult> ForgetAsync(string ledger, string id, string @event, GatewayCall call)
    {
        var (name, webhook) = (call.Path.Ledger(ledger), call.Path.Webhook(id));
        return Answer(name, webhook, await call.SendAsync(new ForgetFailedEvent(name, webhook, @event)), @event);
    }

    private static IResult Answer(LedgerName ledger, string webhook, IReadOnlyList<Runtime.FailedEvent>? failed, string? wanted = null) =>
        failed is null ? NotFound(ledger, webhook)
        : failed.Count == 0 && wanted is not null
            ? new ProblemAnswer(Missing.Event(webhook, wanted))
            : Answers.Json(new FailedEventList([.. failed.Select(Details.Of)]));

    private static IResult Answer(LedgerName ledger, string webhook, WebhookState? state) =>
        state is null ? NotFound(ledger, webhook) : Answers.Json(Details.Of(state, ledger));

    private static ProblemAnswer NotFound(LedgerName ledger, string webhook) => new(Missing.Webhook(ledger, webhook));
}
