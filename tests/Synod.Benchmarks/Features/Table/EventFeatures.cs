using Synod.Client;
using Synod.Runtime;
using static Synod.Benchmarks.Features.Turn;

namespace Synod.Benchmarks.Features;

/// <summary>The rows of events and webhooks.</summary>
internal static class EventFeatures
{
    private const int Deliveries = 20;

    // No account has this prefix, so these webhooks deliver nothing.
    private const string Silent = "silent:";

    public static Feature[] Reads { get; } =
    [
        Events("events: a page", balances: false) with { Cli = _ => "watch --after start --json", CliLines = Page },
        Events("events: a page with balances", balances: true),
    ];

    public static Feature[] Webhooks { get; } =
    [
        new("webhook: create", "CreateWebhook")
        {
            Http = t => t.Put($"webhooks/{t.New}", new { url = UrlOf(t), prefix = Silent }),
            Client = t => t.Client.CreateWebhookAsync(t.Ledger, new NewWebhook(t.New, UrlOf(t)) { Prefix = Silent }),
            Grain = t => t.Grain.CreateWebhookAsync(new Webhook(t.New, UrlOf(t), new EventFilter(Silent, EventKinds.All), false), default),
            Cli = t => $"webhook create {t.New} --url {UrlOf(t)} --prefix {Silent}",
            After = DeleteAsync,
        },
        OfWebhook("webhook: read", "GetWebhook") with { Http = t => t.Get($"webhooks/{t.New}") },
        OfWebhook("webhook: list", "ListWebhooks") with
        {
            Http = t => t.Get("webhooks"),
            Client = t => t.Client.ListWebhooksAsync(t.Ledger),
            Grain = t => t.Grain.ListWebhooksAsync(default),
            Cli = _ => "webhook list",
        },
        OfWebhook("webhook: change the URL", "ChangeWebhook") with
        {
            Http = t => t.Patch($"webhooks/{t.New}", new { url = $"{UrlOf(t)}/moved" }),
            Client = t => t.Client.ChangeWebhookUrlAsync(t.Ledger, t.New, $"{UrlOf(t)}/moved"),
            Grain = t => t.Grain.ChangeWebhookUrlAsync(t.New, $"{UrlOf(t)}/moved", default),
            Cli = t => $"webhook change {t.New} --url {UrlOf(t)}/moved",
        },
        OfWebhook("webhook: change the secret", "ChangeWebhookSecret") with
        {
            Http = t => t.Post($"webhooks/{t.New}/secret"),
            Client = t => t.Client.ChangeWebhookSecretAsync(t.Ledger, t.New),
            Grain = t => t.Grain.ChangeWebhookSecretAsync(t.New, default),
            Cli = t => $"webhook change {t.New} --new-secret",
        },
        OfWebhook("webhook: resume", "ReplayWebhook") with
        {
            Http = t => t.Post($"webhooks/{t.New}/replay", new { }),
            Client = t => t.Client.ReplayWebhookAsync(t.Ledger, t.New),
            Grain = t => t.Grain.ReplayWebhookAsync(t.New, null, default),
            Cli = t => $"webhook replay {t.New}",
        },
        OfWebhook("webhook: list failed events, of which there are none", "ListFailedEvents") with
        {
            Http = t => t.Get($"webhooks/{t.New}/failed"),
            Client = t => t.Client.ListFailedEventsAsync(t.Ledger, t.New),
            Cli = t => $"webhook failed {t.New}",
        },
        OfWebhook("webhook: retry failed events, of which there are none", "RetryFailedEvents") with
        {
            Http = t => t.Post($"webhooks/{t.New}/failed/retry"),
            Client = t => t.Client.RetryFailedEventsAsync(t.Ledger, t.New),
            Grain = t => t.Grain.RetryFailedEventsAsync(t.New, null, default),
            Cli = t => $"webhook retry {t.New}",
        },
        OfWebhook("webhook: retry an event, refused as unknown", "RetryFailedEvent") with
        {
            IsRefused = true,
            Http = t => t.Post($"webhooks/{t.New}/failed/unknown/retry"),
        },
        OfWebhook("webhook: forget an event, refused as unknown", "ForgetFailedEvent") with
        {
            IsRefused = true,
            Http = t => t.Delete($"webhooks/{t.New}/failed/unknown"),
        },
        OfWebhook("webhook: delete", "DeleteWebhook") with
        {
            Http = t => t.Delete($"webhooks/{t.New}"),
            Client = t => t.Client.DeleteWebhookAsync(t.Ledger, t.New),
            Grain = t => t.Grain.DeleteWebhookAsync(t.New, default),
            Cli = t => $"webhook delete {t.New}",
            After = null,
        },
        OfWebhook("webhook: deliver payments", "SubmitTransactions") with
        {
            Grows = true,
            Before = t => t.Setup.CreateWebhookAsync(t.Ledger, new NewWebhook(t.New, UrlOf(t)) { Types = [EventType.Posted] }),
            Http = t => t.Post("transactions", t.Books.Many(Deliveries, n => CommandJson.Of(t.Books.Pay($"{t.New}-{n}")))),
            Until = t => t.Service.Receiver.ReceiveAsync(Deliveries * t.Books.Size),
        },
    ];

    private static Feature Events(string name, bool balances) => new(name, "GetEvents")
    {
        Http = t => t.Get($"events?limit={Page}&balances={(balances ? "true" : "false")}"),
        Client = t => ReadAsync(t.Client.WatchAsync(t.Ledger, "start", new EventQuery { Balances = balances })),
        Grain = t => t.Grain.ReadEventsAsync(
            new EventFilter("", EventKinds.All).WithBalances(balances, null), new ulong[t.Books.Shards], Page, TimeSpan.Zero, default),
    };

    private static Feature OfWebhook(string name, string operation) => new(name, operation)
    {
        Before = t => t.Setup.CreateWebhookAsync(t.Ledger, new NewWebhook(t.New, UrlOf(t)) { Prefix = Silent }),
        After = DeleteAsync,
    };

    private static Task<WebhookDetails> DeleteAsync(Turn t) => t.Setup.DeleteWebhookAsync(t.Ledger, t.New);

    private static string UrlOf(Turn t) => $"{t.ReceiverUrl}/{t.New}";
}
