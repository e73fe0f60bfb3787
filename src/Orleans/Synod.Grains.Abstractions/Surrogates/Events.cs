using System.Net.Mime;
using System.Numerics;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.EventFilter")]
internal record struct EventFilterSurrogate(string Prefix, EventKinds Kinds, bool HasBalances, byte[]? Crosses);

[GenerateSerializer, Immutable, Alias("synod.BalanceChange")]
internal record struct BalanceChangeSurrogate(AccountId Account, Asset Asset, byte[] Before, byte[] Balance, byte[] Available);

[GenerateSerializer, Immutable, Alias("synod.LedgerEvent")]
internal record struct LedgerEventSurrogate(
    EntryPlace Place, Entry Entry, TransactionEntry? Creation, Metadata? Metadata, Reference? OriginalReference, Asset[]? Assets,
    BalanceChange[]? Balances, uint Timeline, Transfer[]? Rest, AccountId[]? DroppedAccounts);

[GenerateSerializer, Immutable, Alias("synod.EventPage")]
internal record struct EventPageSurrogate(ulong[] From, LedgerEvent[] Events, ulong[] Next);

[GenerateSerializer, Immutable, Alias("synod.ShardEvents")]
internal record struct ShardEventsSurrogate(LedgerEvent[] Events, ulong Next, ChainPlace? Last, uint Timeline, bool IsLost);

[GenerateSerializer, Immutable, Alias("synod.Setting")]
internal record struct SettingSurrogate(string Name, string Value, ulong Position);

[GenerateSerializer, Immutable, Alias("synod.ChangeSetting")]
internal record struct ChangeSettingSurrogate(string Name, string Value, ulong? After);

[GenerateSerializer, Immutable, Alias("synod.Webhook")]
internal record struct WebhookSurrogate(string Name, string Url, EventFilter Filter, bool HasReceipts);

[GenerateSerializer, Immutable, Alias("synod.WebhookState")]
internal record struct WebhookStateSurrogate(
    Webhook Webhook, ulong Created, ulong? Noted, ulong[] Next, Timestamp? FailingSince, string? Problem, bool IsDead, string? MediaType,
    FailedEvent[]? Failed, int Moves, Timestamp[]? SecretTimes);

[GenerateSerializer, Immutable, Alias("synod.FailedEvent")]
internal record struct FailedEventSurrogate(
    int Shard, ulong Index, EventKinds Kind, string Subject, ulong[] Next, Timestamp Since, string Problem, bool IsGivenUp, ulong Noted,
    string? IdMark);

[GenerateSerializer, Immutable, Alias("synod.WebhookCreation")]
internal record struct WebhookCreationSurrogate(WebhookState? State, string? Secret, string? Refusal);

[RegisterConverter]
internal sealed class EventConverters :
    IConverter<EventFilter, EventFilterSurrogate>,
    IConverter<BalanceChange, BalanceChangeSurrogate>,
    IConverter<LedgerEvent, LedgerEventSurrogate>,
    IConverter<EventPage, EventPageSurrogate>,
    IConverter<ShardEvents, ShardEventsSurrogate>,
    IConverter<Setting, SettingSurrogate>,
    IConverter<ChangeSetting, ChangeSettingSurrogate>,
    IConverter<Webhook, WebhookSurrogate>,
    IConverter<WebhookState, WebhookStateSurrogate>,
    IConverter<FailedEvent, FailedEventSurrogate>,
    IConverter<WebhookCreation, WebhookCreationSurrogate>
{
    public EventFilter ConvertFromSurrogate(in EventFilterSurrogate surrogate) => new EventFilter(surrogate.Prefix, surrogate.Kinds)
        .WithBalances(surrogate.HasBalances, surrogate.Crosses is { } limit ? new BigInteger(limit) : null);

    public EventFilterSurrogate ConvertToSurrogate(in EventFilter value) =>
        new(value.Prefix, value.Kinds, value.HasBalances, value.Crosses?.ToByteArray());

    public BalanceChange ConvertFromSurrogate(in BalanceChangeSurrogate surrogate) =>
        new(surrogate.Account, surrogate.Asset, new(surrogate.Before), new(surrogate.Balance), new(surrogate.Available));

    public BalanceChangeSurrogate ConvertToSurrogate(in BalanceChange value) =>
        new(value.Account, value.Asset, value.Before.ToByteArray(), value.Balance.ToByteArray(), value.Available.ToByteArray());

    public LedgerEvent ConvertFromSurrogate(in LedgerEventSurrogate surrogate) =>
        new(surrogate.Place, surrogate.Entry, surrogate.Creation, surrogate.Metadata)
        {
            Timeline = new(surrogate.Timeline),
            OriginalReference = surrogate.OriginalReference,
            Assets = surrogate.Assets is { } assets ? new ValueList<Asset>(assets) : null,
            Balances = surrogate.Balances is { } balances ? new ValueList<BalanceChange>(balances) : null,
            Rest = surrogate.Rest is { } rest ? new TransferList(rest) : null,
            DroppedAccounts = surrogate.DroppedAccounts is { } dropped ? new ValueList<AccountId>(dropped) : null,
        };

    public LedgerEventSurrogate ConvertToSurrogate(in LedgerEvent value) => new(
        value.Place, value.Entry, value.Creation, value.Metadata, value.OriginalReference, value.Assets?.ToArray(),
        value.Balances?.ToArray(), value.Timeline.Value, value.Rest?.ToArray(), value.DroppedAccounts?.ToArray());

    public EventPage ConvertFromSurrogate(in EventPageSurrogate surrogate) => new(surrogate.From, surrogate.Events, surrogate.Next);

    public EventPageSurrogate ConvertToSurrogate(in EventPage value) => new([.. value.From], [.. value.Events], [.. value.Next]);

    public ShardEvents ConvertFromSurrogate(in ShardEventsSurrogate surrogate) =>
        new(surrogate.Events, surrogate.Next, surrogate.Last) { Timeline = new(surrogate.Timeline), IsLost = surrogate.IsLost };

    public ShardEventsSurrogate ConvertToSurrogate(in ShardEvents value) =>
        new([.. value.Events], value.Next, value.Last, value.Timeline.Value, value.IsLost);

    public Setting ConvertFromSurrogate(in SettingSurrogate surrogate) => new(surrogate.Name, surrogate.Value, surrogate.Position);

    public SettingSurrogate ConvertToSurrogate(in Setting value) => new(value.Name, value.Value, value.Position);

    public ChangeSetting ConvertFromSurrogate(in ChangeSettingSurrogate surrogate) =>
        new(surrogate.Name, surrogate.Value, surrogate.After);

    public ChangeSettingSurrogate ConvertToSurrogate(in ChangeSetting value) => new(value.Name, value.Value, value.After);

    public Webhook ConvertFromSurrogate(in WebhookSurrogate surrogate) =>
        new(surrogate.Name, surrogate.Url, surrogate.Filter, surrogate.HasReceipts);

    public WebhookSurrogate ConvertToSurrogate(in Webhook value) => new(value.Name, value.Url, value.Filter, value.HasReceipts);

    public WebhookState ConvertFromSurrogate(in WebhookStateSurrogate surrogate) => new(
        surrogate.Webhook, surrogate.Created, surrogate.Noted,
        new WebhookProgress(new(surrogate.Next), surrogate.FailingSince, surrogate.Problem, surrogate.IsDead))
    {
        // A value that an earlier version stored has none of these.
        MediaType = surrogate.MediaType ?? MediaTypeNames.Application.Json,
        Failed = new(surrogate.Failed ?? []),
        Moves = surrogate.Moves,
        SecretTimes = new(surrogate.SecretTimes ?? [default]),
    };

    public WebhookStateSurrogate ConvertToSurrogate(in WebhookState value) => new(
        value.Webhook, value.Created, value.Noted, [.. value.Progress.Next], value.Progress.FailingSince, value.Progress.Problem,
        value.Progress.IsDead, value.MediaType, [.. value.Failed], value.Moves, [.. value.SecretTimes]);

    public FailedEvent ConvertFromSurrogate(in FailedEventSurrogate surrogate) => new(
        surrogate.Shard, surrogate.Index, surrogate.Kind, surrogate.Subject, new(surrogate.Next), surrogate.Since, surrogate.Problem,
        surrogate.IsGivenUp)
    {
        Noted = surrogate.Noted,
        IdMark = surrogate.IdMark,
    };

    public FailedEventSurrogate ConvertToSurrogate(in FailedEvent value) => new(
        value.Shard, value.Index, value.Kind, value.Subject, [.. value.Next], value.Since, value.Problem, value.IsGivenUp, value.Noted,
        value.IdMark);

    public WebhookCreation ConvertFromSurrogate(in WebhookCreationSurrogate surrogate) =>
        new(surrogate.State, surrogate.Secret, surrogate.Refusal);

    public WebhookCreationSurrogate ConvertToSurrogate(in WebhookCreation value) => new(value.State, value.Secret, value.Refusal);
}
