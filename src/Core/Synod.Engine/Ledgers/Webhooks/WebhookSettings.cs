using System.Globalization;
using System.Numerics;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Encodes webhooks as configuration entries (<see cref="Setting"/>s) on a ledger's chain, and decodes them (docs/reference/formats.md,
/// "Webhooks"). A webhook has several entries: one for its definition, which never changes; one for later changes of its URL and secret;
/// one for its delivery progress, which changes often; and one for each event that its receiver refuses.
/// </summary>
internal static class WebhookSettings
{
    private const string Folder = "webhooks/";
    private const string Changes = "/changes";
    private const string Progress = "/progress";
    private const string Failed = "/failed/";
    private const string CloudEvents = "application/cloudevents+json";

    // The default encoder would escape each & in a URL as \u0026, which wastes the limited size of a setting.
    private static readonly JsonSerializerOptions Json =
        new(JsonSerializerDefaults.Web) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Returns the name of the setting that defines a webhook.</summary>
    public static string NameOf(string webhook) => Folder + webhook;

    /// <summary>Returns the name of the setting that records changes of a webhook's URL and secret.</summary>
    public static string ChangesOf(string webhook) => Folder + webhook + Changes;

    /// <summary>The name of the setting with a webhook's progress.</summary>
    public static string ProgressOf(string webhook) => Folder + webhook + Progress;

    /// <summary>The name of the setting for an event that a webhook's receiver refuses.</summary>
    public static string FailedOf(string webhook, string id) => Folder + webhook + Failed + id;

    /// <summary>True for the setting that defines a webhook.</summary>
    public static bool IsDefinition(string name) =>
        name.StartsWith(Folder, StringComparison.Ordinal) && Webhook.IsName(name[Folder.Length..]);

    /// <summary>Returns true if the setting <paramref name="name"/> belongs to the given webhook, and is not its definition.</summary>
    public static bool IsPartOf(string webhook, string name) => name.StartsWith(Folder + webhook + "/", StringComparison.Ordinal);

    /// <summary>
    /// Returns the JSON for the setting that defines a webhook. Delivery begins at the shard positions <paramref name="from"/>. The event
    /// kinds are omitted if the webhook subscribes to all of them.
    /// </summary>
    public static string Write(Webhook webhook, string encryptedUrl, IEnumerable<ulong> from)
    {
        var (prefix, kinds) = webhook.Filter;
        return JsonSerializer.Serialize(
            new Wanted(prefix, kinds == EventKinds.All ? null : kinds, webhook.HasReceipts, [.. from], CloudEvents)
            {
                EncryptedUrl = encryptedUrl,
                Balances = webhook.Filter.HasBalances,
                Crosses = webhook.Filter.Crosses?.ToString(CultureInfo.InvariantCulture),
            },
            Json);
    }

    /// <summary>Returns the JSON for the setting with a webhook's current URL and the creation times of its secrets.</summary>
    public static string WriteChanges(WebhookState state, string encryptedUrl) => JsonSerializer.Serialize(
        new Changed(state.Created, state.Moves, [.. state.SecretTimes.Select(time => time.Microseconds)]) { EncryptedUrl = encryptedUrl },
        Json);

    /// <summary>Returns the JSON for the setting with a webhook's delivery progress.</summary>
    public static string Write(WebhookState state, WebhookProgress progress) => JsonSerializer.Serialize(
        new Noted(state.Created, [.. progress.Next], progress.FailingSince?.ToString(), progress.Problem, progress.IsDead, state.Moves),
        Json);

    /// <summary>Returns the JSON for the setting that records an event that a webhook's receiver refuses.</summary>
    public static string Write(ulong created, FailedEvent failed) => JsonSerializer.Serialize(
        new Refused(
            created, failed.Shard, failed.Index, failed.Kind, failed.Subject, [.. failed.Next], failed.Since.ToString(), failed.Problem,
            failed.IsGivenUp),
        Json);

    /// <summary>Decodes all webhooks from a ledger's settings.</summary>
    public static IReadOnlyList<WebhookState> Read(IReadOnlyList<Setting> settings, WebhookUrls urls) =>
    [
        .. from setting in settings
           where IsDefinition(setting.Name)
           select Read(setting, PartsOf(setting, settings), urls),
    ];

    /// <summary>Decodes the webhook with the given name from a ledger's settings; returns null if there is none.</summary>
    public static WebhookState? Find(IReadOnlyList<Setting> settings, string webhook, WebhookUrls urls) =>
        NameOf(webhook) is var name && settings.FirstOrDefault(setting => setting.Name == name) is { } found
            ? Read(found, PartsOf(found, settings), urls)
            : null;

    /// <summary>Returns the stored form of the current URL of a webhook that the settings define.</summary>
    public static StoredUrl UrlOf(IReadOnlyList<Setting> settings, string webhook, WebhookUrls urls)
    {
        var definition = settings.First(setting => setting.Name == NameOf(webhook));
        var changes = settings.FirstOrDefault(setting => setting.Name == ChangesOf(webhook));
        return ReadChanges(definition, changes) is { } changed
            ? urls.WithoutInherited(changed.Stored, changes!.Position)
            : urls.WithoutInherited(JsonSerializer.Deserialize<Wanted>(definition.Value, Json)!.Stored, definition.Position);
    }

    /// <summary>True if a webhook was created before store format 12, and so may have a URL that is not encrypted.</summary>
    public static bool MayHavePlainUrl(IReadOnlyList<Setting> settings) => settings.Any(setting =>
        IsDefinition(setting.Name) && JsonSerializer.Deserialize<Wanted>(setting.Value, Json)!.Url is not null);

    // Returns the settings whose names start with the name of a webhook's defining setting. It makes one pass and allocates no strings,
    // since a ledger may have ten thousand settings.
    private static Setting[] PartsOf(Setting definition, IReadOnlyList<Setting> settings) =>
        [.. settings.Where(other => other.Name.StartsWith(definition.Name, StringComparison.Ordinal))];

    private static WebhookState Read(Setting setting, IReadOnlyList<Setting> all, WebhookUrls urls)
    {
        var name = setting.Name[Folder.Length..];
        var wanted = JsonSerializer.Deserialize<Wanted>(setting.Value, Json)!;
        var filter = new EventFilter(wanted.Prefix, wanted.Kinds ?? EventKinds.All)
            .WithBalances(wanted.Balances, wanted.Crosses is null ? null : BigInteger.Parse(wanted.Crosses, CultureInfo.InvariantCulture));
        var noted = all.FirstOrDefault(other => other.Name == ProgressOf(name));
        var changed = ReadChanges(setting, all.FirstOrDefault(other => other.Name == ChangesOf(name)));
        var url = urls.Read(name, UrlOf(all, name, urls));
        var moves = changed?.Moves ?? 0;
        return new WebhookState(
            new Webhook(name, url, filter, wanted.Receipts), setting.Position, noted?.Position,
            ReadProgress(setting, noted, moves) ?? new WebhookProgress(new(wanted.From)))
        {
            Moves = moves,
            SecretTimes = new([.. (changed?.Secrets ?? [0]).Select(time => new Timestamp(time))]),
            MediaType = wanted.MediaType ?? WebhookState.PlainJson,
            Failed = ReadFailed(setting, all.Where(other => other.Name.StartsWith(FailedOf(name, ""), StringComparison.Ordinal))),
        };
    }

    // Decodes the changed URL and secrets. Returns null if they were never changed, or if the setting is left over from a deleted webhook
    // with the same name.
    private static Changed? ReadChanges(Setting setting, Setting? changes) =>
        changes is not null && JsonSerializer.Deserialize<Changed>(changes.Value, Json) is { } text && text.Created == setting.Position
            ? text
            : null;

    // Decodes the delivery progress. Returns null if none was saved, or if the setting is left over from a deleted webhook with the same
    // name.
    private static WebhookProgress? ReadProgress(Setting setting, Setting? noted, int moves)
    {
        if (noted is null || JsonSerializer.Deserialize<Noted>(noted.Value, Json) is not { } text || text.Created != setting.Position)
        {
            return null;
        }

        // If the progress was saved for an earlier URL, keep its position but drop its failure. A delivery to the old URL may have saved
        // that failure even after the URL was changed.
        return text.Moves != moves
            ? new WebhookProgress(new(text.Next))
            : new WebhookProgress(
                new(text.Next), Timestamp.TryParse(text.FailingSince, out var since) ? since : null, text.Problem, text.IsDead);
    }

    // Failed events of an earlier webhook with this name are ignored.
    private static ValueList<FailedEvent> ReadFailed(Setting setting, IEnumerable<Setting> failed) => new(
    [
        .. from noted in failed
           let text = JsonSerializer.Deserialize<Refused>(noted.Value, Json)!
           where text.Created == setting.Position
           orderby text.Shard, text.Index
           select new FailedEvent(
               text.Shard, text.Index, text.Kind, text.Subject, new(text.Next),
               Timestamp.TryParse(text.Since, out var since) ? since : default, text.Problem, text.IsGivenUp)
           {
               Noted = noted.Position,
           },
    ]);

    private abstract record WithUrl
    {
        // It comes first, because a read replica of version 2.0 recognizes a setting of format 12 by its beginning.
        [JsonPropertyOrder(-2), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? EncryptedUrl { get; init; }

        // Only read: settings from before format 12 have it.
        [JsonPropertyOrder(-1), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Url { get; init; }

        [JsonIgnore]
        public StoredUrl Stored => new(EncryptedUrl, Url);
    }

    private sealed record Wanted(string Prefix, EventKinds? Kinds, bool Receipts, ulong[] From, string? MediaType = null) : WithUrl
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool Balances { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public string? Crosses { get; init; }
    }

    private sealed record Changed(ulong Created, int Moves, long[] Secrets) : WithUrl;

    private sealed record Noted(ulong Created, ulong[] Next, string? FailingSince, string? Problem, bool IsDead, int Moves = 0);

    private sealed record Refused(
        ulong Created, int Shard, ulong Index, EventKinds Kind, string Subject, ulong[] Next, string Since, string Problem, bool IsGivenUp);
}
