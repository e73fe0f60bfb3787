using System.Net.Mime;
using System.Numerics;
using Riok.Mapperly.Abstractions;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.EventFilter")]
internal record struct EventFilterSurrogate(string Prefix, EventKinds Kinds, bool HasBalances, byte[]? Crosses);

[GenerateSerializer, Immutable, Alias("synod.BalanceChange")]
internal record struct BalanceChangeSurrogate(AccountId Account, Asset Asset, byte[] Before, byte[] Balance, byte[] Available);

[GenerateSerializer, Immutable, Alias("synod.LedgerEvent")]
internal record struct LedgerEventSurrogate(
    EntryPlace Place, Entry Entry, TransactionEntry? Creation, Metadata? Metadata, Reference? OriginalReference, Asset[]? Assets,
    BalanceChange[]? Balances, uint Timeline, Transfer[]? Rest, AccountId[]? DroppedAccounts, string? TraceParent);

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

[RegisterConverter, Mapper, UseStaticMapper(typeof(FieldConversions))]
internal sealed partial class EventConverters :
    IGeneratedConverter<EventFilter, EventFilterSurrogate>,
    IGeneratedConverter<BalanceChange, BalanceChangeSurrogate>,
    IGeneratedConverter<LedgerEvent, LedgerEventSurrogate>,
    IGeneratedConverter<EventPage, EventPageSurrogate>,
    IGeneratedConverter<ShardEvents, ShardEventsSurrogate>,
    IGeneratedConverter<Setting, SettingSurrogate>,
    IGeneratedConverter<ChangeSetting, ChangeSettingSurrogate>,
    IGeneratedConverter<Webhook, WebhookSurrogate>,
    IGeneratedConverter<WebhookState, WebhookStateSurrogate>,
    IGeneratedConverter<FailedEvent, FailedEventSurrogate>,
    IGeneratedConverter<WebhookCreation, WebhookCreationSurrogate>
{
    public EventFilter FromSurrogate(EventFilterSurrogate surrogate) => new EventFilter(surrogate.Prefix, surrogate.Kinds)
        .WithBalances(surrogate.HasBalances, surrogate.Crosses is { } limit ? new BigInteger(limit) : null);

    public partial EventFilterSurrogate ToSurrogate(EventFilter value);

    public partial BalanceChange FromSurrogate(BalanceChangeSurrogate surrogate);
    public partial BalanceChangeSurrogate ToSurrogate(BalanceChange value);

    public partial LedgerEvent FromSurrogate(LedgerEventSurrogate surrogate);

    [MapperIgnoreSource(nameof(LedgerEvent.Kind))]
    [MapperIgnoreSource(nameof(LedgerEvent.Transfers))]
    public partial LedgerEventSurrogate ToSurrogate(LedgerEvent value);

    public partial EventPage FromSurrogate(EventPageSurrogate surrogate);
    public partial EventPageSurrogate ToSurrogate(EventPage value);

    public partial ShardEvents FromSurrogate(ShardEventsSurrogate surrogate);
    public partial ShardEventsSurrogate ToSurrogate(ShardEvents value);

    public partial Setting FromSurrogate(SettingSurrogate surrogate);
    public partial SettingSurrogate ToSurrogate(Setting value);

    public partial ChangeSetting FromSurrogate(ChangeSettingSurrogate surrogate);
    public partial ChangeSettingSurrogate ToSurrogate(ChangeSetting value);

    public partial Webhook FromSurrogate(WebhookSurrogate surrogate);
    public partial WebhookSurrogate ToSurrogate(Webhook value);

    [MapPropertyFromSource(nameof(WebhookState.Progress), Use = nameof(ProgressOf))]
    [MapProperty(nameof(WebhookStateSurrogate.MediaType), nameof(WebhookState.MediaType), Use = nameof(OrJson))]
    public partial WebhookState FromSurrogate(WebhookStateSurrogate surrogate);

    [MapNestedProperties(nameof(WebhookState.Progress))]
    public partial WebhookStateSurrogate ToSurrogate(WebhookState value);

    public partial FailedEvent FromSurrogate(FailedEventSurrogate surrogate);

    [MapperIgnoreSource(nameof(FailedEvent.Id))]
    public partial FailedEventSurrogate ToSurrogate(FailedEvent value);

    public partial WebhookCreation FromSurrogate(WebhookCreationSurrogate surrogate);
    public partial WebhookCreationSurrogate ToSurrogate(WebhookCreation value);

    [MapperRequiredMapping(RequiredMappingStrategy.Target)]
    private partial WebhookProgress ProgressOf(WebhookStateSurrogate surrogate);

    // A webhook's state that an earlier version stored has none of these three.
    [UserMapping(Default = false)]
    private static string OrJson(string? mediaType) => mediaType ?? MediaTypeNames.Application.Json;
    private static ValueList<FailedEvent> OrEmpty(FailedEvent[]? failed) => new(failed ?? []);
    private static ValueList<Timestamp> OrFirstSecret(Timestamp[]? secretTimes) => new(secretTimes ?? [default]);
}
