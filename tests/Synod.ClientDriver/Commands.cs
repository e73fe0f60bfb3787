using System.Text.Json;
using System.Text.Json.Nodes;
using Synod.Ledger;

namespace Synod.ClientDriver;

/// <summary>Reads the arguments of scenarios, which are the API's JSON, as the client's commands.</summary>
internal static class Commands
{
    public static T As<T>(this JsonNode? node) => node is null ? default! : node.Deserialize<T>(JsonSerializerOptions.Web)!;

    public static T Get<T>(this JsonNode? node, string name) => As<T>(node?[name]);

    public static Metadata MetadataOf(JsonNode? json) => json.Get<Metadata?>("metadata") ?? Metadata.None;

    public static OpenAccount Open(JsonNode? json) => new(
        json.Get<AccountId>("id"), json.Get<Asset>("asset"), json.Get<NormalSide?>("normalSide") ?? NormalSide.Credit,
        json.Get<Overdraft?>("overdraft") ?? Overdraft.None, MetadataOf(json));

    public static ChangeAccount AccountChange(JsonNode? id, JsonNode? json) => new(id.As<AccountId>(), json.Get<int?>("revision"))
    {
        Metadata = json.Get<Metadata?>("metadata"),
        DebitLimits = json.Get<DebitLimit[]?>("debitLimits"),
        RemoveLimits = json.Get<LimitPeriod[]?>("removeLimits"),
        ThisPeriod = json.Get<PeriodChange?>("thisPeriod"),
    };

    public static SubmitTransaction Submit(JsonNode? json) => new(json.Get<TransactionId>("id"), json.Get<Transfer[]>("transfers"))
    {
        Metadata = MetadataOf(json),
        Reference = json.Get<Reference>("reference"),
        Pending = PendingOf(json),
        EffectiveAt = json.Get<DateTimeOffset?>("effectiveAt") is { } time ? Timestamp.From(time) : null,
        Expiries = ExpiriesOf(json!["transfers"]!.AsArray()),
        Replaces = json.Get<TransactionId?>("replaces"),
        IfRemaining = json.Get<Amount[]?>("ifRemaining"),
        PastFreeze = json.Get<bool>("pastFreeze"),
        PastLimits = json.Get<bool>("pastLimits"),
    };

    public static CapturePending Capture(JsonNode? reservation, JsonNode? json) =>
        new(json.Get<TransactionId>("id"), reservation.As<TransactionId>(), json.Get<Amount[]?>("amounts"));

    public static SettlePending Settle(JsonNode? reservation, JsonNode? json) =>
        new(reservation.As<TransactionId>(), json.Get<Amount?>("price"))
        {
            Reference = json.Get<Reference>("reference"),
            Metadata = MetadataOf(json),
        };

    public static ReverseTransaction Reverse(JsonNode? original, JsonNode? json) =>
        new(json.Get<TransactionId>("id"), original.As<TransactionId>())
        {
            Amounts = json.Get<Amount[]?>("amounts"),
            PastLimits = json.Get<bool>("pastLimits"),
        };

    public static ChangeGrant Change(JsonNode? transaction, JsonNode? json)
    {
        var id = transaction.As<TransactionId>();
        var change = json.Get<string>("expiresAt") == "now"
            ? ChangeGrant.End(id)
            : new ChangeGrant(id, Timestamp.From(json.Get<DateTimeOffset>("expiresAt")));
        return change with { Account = json.Get<AccountId?>("account") };
    }

    public static Command Item(JsonNode? item) => item!.AsObject().Single() switch
    {
        ("open", var json) => Open(json),
        ("submit", var json) => Submit(json),
        ("post", var json) => new PostPending(json.Get<TransactionId>("transaction"), json.Get<Amount[]?>("amounts")),
        ("void", var json) => new VoidPending(json.Get<TransactionId>("transaction")),
        var (_, json) => Reverse(json!["transaction"], json),
    };

    private static PendingTerms? PendingOf(JsonNode? json)
    {
        if (json.Get<DateTimeOffset?>("postAt") is { } time)
        {
            return new PendingTerms(null) { PostAt = Timestamp.From(time) };
        }

        return json?["timeout"] is null ? null : new PendingTerms(json.Get<long>("timeout"));
    }

    private static ValueList<TransferExpiry>? ExpiriesOf(JsonArray transfers)
    {
        var expiries = transfers.Index().Where(transfer => transfer.Item?["expiresAt"] is not null)
            .Select(transfer => new TransferExpiry(transfer.Index, Timestamp.From(transfer.Item.Get<DateTimeOffset>("expiresAt"))))
            .ToArray();
        return expiries.Length == 0 ? null : new ValueList<TransferExpiry>(expiries);
    }
}
