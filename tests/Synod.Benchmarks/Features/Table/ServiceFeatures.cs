using Synod.Client;
using static Synod.Benchmarks.Features.Turn;

namespace Synod.Benchmarks.Features;

/// <summary>The rows that concern no single ledger: lists of ledgers, health and API keys.</summary>
internal static class ServiceFeatures
{
    public static Feature[] Reads { get; } =
    [
        Get("service: list ledgers", "ListLedgers", "/v1/ledgers") with
        {
            Grows = true,
            Client = t => ReadAsync(t.Client.FindLedgersAsync()),
            Cli = _ => "ledger list",
        },
        Get("service: heads", "ListHeads", "/v1/heads") with
        {
            Grows = true,
            Client = t => t.Client.ReadHeadsAsync(),
            Cli = _ => "ledger heads",
        },
        Get("service: status", "GetStatus", "/v1/status") with
        {
            Grows = true,
            Client = t => t.Client.ReadStatusAsync(),
            Cli = _ => "status",
        },
        Get("service: subscriptions", "ListSubscriptions", "/v1/subscriptions") with { Cli = _ => "subscription list" },
        Get("health: live", "GetLive", "/health/live"),
        Get("health: ready", "GetReady", "/health/ready") with { Cli = _ => "health" },
        Get("health: voting", "GetVoting", "/health/voting"),
        Get("health: whole", "GetWhole", "/health/whole"),
        Get("health: key changes", "GetServiceKeyChanges", "/health/key-changes"),
        Get("health: timeline", "GetTimeline", "/health/timeline"),
        Get("access: caller", "GetCaller", "/v1/caller") with { Client = t => t.Client.ReadCallerAsync(), Cli = _ => "whoami" },
        Get("access: token issuer, refused without one", "GetProtectedResource", "/.well-known/oauth-protected-resource") with
        {
            IsRefused = true,
        },
        Get("access: list keys", "ListKeys", "/v1/keys") with
        {
            Grows = true,
            Client = t => ReadAsync(t.Client.FindKeysAsync(), int.MaxValue),
            Cli = _ => "key list",
        },
        Get("access: key log", "GetKeyLog", "/v1/key-log") with
        {
            Grows = true,
            Client = t => ReadAsync(t.Client.ReadKeyLogAsync(), int.MaxValue),
            Cli = _ => "key history",
        },
    ];

    public static Feature[] Writes { get; } =
    [
        Row("access: create a key", "CreateKey") with
        {
            Http = t => t.Put($"/v1/keys/{t.New}", new { may = (string[])["read"] }),
            Client = t => t.Client.CreateKeyAsync(new NewKey(t.New, ["read"])),
            Cli = t => $"key create {t.New} --may read",
        },
        Row("access: revoke a key, and list the others", "RevokeKey") with
        {
            Grows = true,
            Before = CreateKeyAsync,
            Http = t => t.Delete($"/v1/keys/{t.New}"),
            Client = t => t.Client.RevokeKeyAsync(t.New),
            Cli = t => $"key revoke {t.New}",
        },
        Row("access: erase an author", "EraseAuthor") with
        {
            Before = async t =>
            {
                await CreateKeyAsync(t);
                await t.Setup.RevokeKeyAsync(t.New);
            },
            Http = t => t.Delete($"/v1/authors/{t.New}"),
            Client = t => t.Client.EraseAuthorNameAsync(t.New),
            Cli = t => $"erase author {t.New}",
        },
        Row("access: upgrade the keys again, and list them", "UpgradeKeys") with
        {
            Grows = true,
            Http = t => t.Put("/v1/key-log"),
            Client = t => t.Client.UpgradeKeysAsync(),
            Cli = _ => "key upgrade",
        },
        Row("access: import no keys", "ImportKeys") with
        {
            Http = t => t.Post("/v1/key-log", new { changes = Array.Empty<object>() }),
            Client = t => t.Client.ImportKeysAsync([]),
        },
        Row("service: resume subscriptions", "ResumeSubscriptions") with
        {
            Http = t => t.Post($"/v1/subscriptions/resume?ledger={t.Ledger}"),
            Cli = _ => "subscription resume --all",
        },
        Row("service: accept the clock", "AcceptClock") with
        {
            Grows = true,
            Http = t => t.Post("/v1/clock/accept"),
            Client = t => t.Client.AcceptClockAsync(),
            Cli = _ => "clock accept",
        },
        Row("service: raise the format again", "RaiseFormat") with
        {
            Http = t => t.Post("/v1/format/raise"),
            Client = t => t.Client.RaiseFormatAsync(),
            Cli = _ => "store raise-format",
        },
    ];

    private static Feature Row(string name, string operation) => new(name, operation) { HasLedger = false };

    private static Feature Get(string name, string operation, string path) => Row(name, operation) with { Http = t => t.Get(path) };

    private static Task<KeyDetails> CreateKeyAsync(Turn t) => t.Setup.CreateKeyAsync(new NewKey(t.New, ["read"]));
}
