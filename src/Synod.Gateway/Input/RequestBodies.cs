using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json;

namespace Synod.Gateway;

[Description("How to create a ledger.")]
internal sealed record LedgerRequestBody
{
    [Range(1, ShardKey.MaxShards), Description("How many shards it is split into, permanently; 1 if left out.")]
    public int? Shards { get; init; }

    [Range(1, 1), Description("1 to keep accounts whose ids are the same up to the first colon on one shard, permanently.")]
    public int? Together { get; init; }

    [Description("The time zone of its days and months, by its name in the IANA database; UTC if left out. It cannot change.")]
    public string? TimeZone { get; init; }

    [Description("To join a consortium: its member list, as text. It goes with 'as' and 'trust', and with no other field.")]
    public string? Members { get; init; }

    [Description("The member of that list whose key this server has.")]
    public string? As { get; init; }

    [Description("To join under a later list than the first: the ledger's key history, as GET …/key/history gives it.")]
    public string? Trust { get; init; }
}

[Description("The member list that a consortium is to change to.")]
internal sealed record NextMembersRequestBody
{
    [Description("The list, as text. It keeps the 'ledger' line of the present one.")]
    public required string Members { get; init; }

    [Description("True if the ledger cannot decide any more. All keys must then be new, and a block can be lost. False if left out.")]
    public bool? AfterStop { get; init; }
}

[Description("The date before which the books are to be closed.")]
internal sealed record ClosingRequestBody
{
    [DataType(Formats.LedgerTime)]
    [Description("RFC 3339, or a day or month of the ledger such as 2026-02, not in the future. No later posting may precede it.")]
    public required string Before { get; init; }
}

[Description("An account to open. Repeating the request is harmless.")]
internal sealed record AccountRequestBody
{
    [RegularExpression(Patterns.Id), Description("The account's id, unique in the ledger.")]
    public required string Id { get; init; }

    [RegularExpression(Patterns.Asset), Description("Its asset, CODE/scale: USD/2 counts cents.")]
    public required string Asset { get; init; }

    [AllowedValues("credit", "debit"), Description("The side on which its balance grows; credit if left out.")]
    public string? NormalSide { get; init; }

    [RegularExpression(Patterns.Overdraft)]
    [Description("How far its balance may go against the normal side, in minor units, or unlimited; 0 if left out.")]
    public string? Overdraft { get; init; }

    [Description("At most 64 pairs and 4,096 bytes. The chain holds only a salted hash of it.")]
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }
}

[Description("A change of an account. Each given field is replaced as a whole, and the others stay.")]
internal sealed record AccountChangeRequestBody
{
    [RegularExpression(Patterns.Overdraft)]
    [Description("How far its balance may go against the normal side. A limit below the account's debt applies to later transactions.")]
    public string? Overdraft { get; init; }

    [AllowedValues("open", "frozen", "closed")]
    [Description("frozen: nothing is taken from it any more. closed: nothing moves at all, and it has to be empty.")]
    public string? Status { get; init; }

    [Description("At most 64 pairs and 4,096 bytes; {} for none.")]
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }

    [Range(0, int.MaxValue), Description("The account's revision as the client read it. If it has another by now, nothing changes.")]
    public int? Revision { get; init; }
}

[Description("A transaction to submit: its transfers happen all or not at all. Repeating the request is harmless.")]
internal sealed record TransactionRequestBody
{
    [RegularExpression(Patterns.Id), Description("The transaction's id. Required unless the Idempotency-Key header has it.")]
    public string? Id { get; init; }

    [MinLength(1), MaxLength(Transfer.MaxPerTransaction), Description("The transfers, which all succeed or all fail.")]
    public required IReadOnlyList<TransferRequestBody> Transfers { get; init; }

    [Description("Reserves the amounts instead of posting them.")]
    public PendingRequestBody? Pending { get; init; }

    [Description("At most 64 pairs and 4,096 bytes. The chain holds only a salted hash of it.")]
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }

    [MaxLength(Ledger.Reference.MaxBytes), Description("The client's own reference. It is stored as plain text, and cannot be erased.")]
    public string? Reference { get; init; }

    [DataType(Formats.LedgerTime), Description(EffectiveDates.Request + " Not for a reservation.")]
    public string? EffectiveAt { get; init; }

    [Description(PastOverdraftDescription)]
    public bool? PastOverdraft { get; init; }

    [RegularExpression(Patterns.Amount)]
    [Description("For two or more transfers without amounts: each but the last takes its debited account's available amount, up to this.")]
    public string? Total { get; init; }

    [MinLength(1), MaxLength(Bound.MaxPerTransaction), Description("The ranges in which it has to leave some of its accounts.")]
    public IReadOnlyList<BoundRequestBody>? Bounds { get; init; }

    public const string PastOverdraftDescription =
        "True to post regardless of overdrafts. The account then owes, and pays nothing until it is back within its overdraft.";
}

[Description("An amount to move from one account to another of the same asset.")]
internal sealed record TransferRequestBody
{
    [RegularExpression(Patterns.Id), Description("The account that is debited.")]
    public required string Debit { get; init; }

    [RegularExpression(Patterns.Id), Description("The account that is credited; another one.")]
    public required string Credit { get; init; }

    [Description("Minor units, at least 1; or a formula: a share of an account's free balance. Left out only with a total.")]
    public JsonElement Amount { get; init; }
}

[Description("A range for an account of a transaction, with at least one end.")]
internal sealed record BoundRequestBody
{
    [RegularExpression(Patterns.Id), Description("An account of the transaction.")]
    public required string Account { get; init; }

    [RegularExpression(Patterns.Amount), Description("The least available amount.")]
    public string? AtLeast { get; init; }

    [RegularExpression(Patterns.Amount), Description("The highest balance, with all reserved and held amounts that would raise it.")]
    public string? AtMost { get; init; }
}

internal sealed record PendingRequestBody
{
    [Range(1, PendingTerms.MaxTimeoutSeconds), Description("Seconds of block time until it expires; without it, never.")]
    public long? Timeout { get; init; }

    [DataType(Formats.LedgerTime), Description("When it is posted by itself: RFC 3339, or a day of the ledger. Not with a timeout.")]
    public string? PostAt { get; init; }
}

[Description("How to post a pending transaction.")]
internal record PostRequestBody
{
    [RegularExpression(Patterns.Id)]
    [Description("Creates a separate transaction with this id, which can be refunded by itself. The rest stays reserved.")]
    public string? Id { get; init; }

    [MinLength(1), MaxLength(Transfer.MaxPerTransaction), Description("One amount for each transfer; by default, all that remains.")]
    public IReadOnlyList<Amount>? Amounts { get; init; }

    [RegularExpression(Patterns.Amount)]
    [Description("Instead of amounts, if it was reserved with a total: the sum to post, taken from its transfers in order.")]
    public string? Total { get; init; }

    [DataType(Formats.LedgerTime), Description(EffectiveDates.Request)]
    public string? EffectiveAt { get; init; }
}

[Description("The transaction that undoes another, or a part of it.")]
internal record ReverseRequestBody
{
    [RegularExpression(Patterns.Id), Description("The new transaction's id. Required unless the Idempotency-Key header has it.")]
    public string? Id { get; init; }

    [MaxLength(Ledger.Reference.MaxBytes), Description("The refund's own reference. It cannot be erased.")]
    public string? Reference { get; init; }

    [Description("The refund's own metadata: at most 64 pairs and 4,096 bytes.")]
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }

    [DataType(Formats.LedgerTime), Description(EffectiveDates.Request)]
    public string? EffectiveAt { get; init; }

    [MinLength(1), MaxLength(Transfer.MaxPerTransaction)]
    [Description("One amount for each transfer of the original, 0 allowed; without it, all that is left.")]
    public IReadOnlyList<Amount>? Amounts { get; init; }

    [Description(TransactionRequestBody.PastOverdraftDescription)]
    public bool? PastOverdraft { get; init; }

    [Description("Reserves the refund instead of posting it. The original counts as refunded, unless this is voided or expires.")]
    public PendingRefundRequestBody? Pending { get; init; }
}

internal sealed record PendingRefundRequestBody
{
    [Range(1, PendingTerms.MaxTimeoutSeconds), Description("Seconds of block time until it expires; without it, never.")]
    public long? Timeout { get; init; }
}

[Description("Several requests in one. By default they are independent.")]
internal sealed record BatchRequestBody
{
    [MinLength(1), MaxLength(Client.SynodClient.MaxBatch), Description("The writes; at most 1,000 with atomic or preview.")]
    public required IReadOnlyList<ItemRequestBody> Items { get; init; }

    [Description("True if all items take effect, in order, or none. They have to concern one shard.")]
    public bool? Atomic { get; init; }

    [Description("True to learn the outcome, and change nothing. Several items have to concern one shard.")]
    public bool? Preview { get; init; }
}

[Description("An item of a batch. It has exactly one of these fields.")]
internal sealed record ItemRequestBody
{
    public AccountRequestBody? Open { get; init; }

    public TransactionRequestBody? Submit { get; init; }

    public PostItemRequestBody? Post { get; init; }

    public VoidItemRequestBody? Void { get; init; }

    public ReverseItemRequestBody? Reverse { get; init; }
}

internal sealed record PostItemRequestBody([property: RegularExpression(Patterns.Id)] string Transaction) : PostRequestBody;

internal sealed record VoidItemRequestBody([property: RegularExpression(Patterns.Id)] string Transaction);

internal sealed record ReverseItemRequestBody([property: RegularExpression(Patterns.Id)] string Transaction) : ReverseRequestBody;

[Description("A chart of accounts.")]
internal sealed record ChartRequestBody
{
    [Description("The first rule that fits an account counts. Without rules, everything is allowed.")]
    public required IReadOnlyList<ChartRule> Rules { get; init; }

    [Range(0, int.MaxValue), Description("The revision that the client has read: if the chart was changed since, this is refused.")]
    public int? Revision { get; init; }
}

[Description("A change of a transaction's metadata.")]
internal sealed record MetadataChangeRequestBody
{
    [Description("The pairs to set, and null for each key to remove: 1 to 64 in all. Other pairs stay.")]
    public required IReadOnlyDictionary<string, string?> Metadata { get; init; }

    [Range(0, int.MaxValue), Description("The revision that the client has read: if the metadata was changed since, this is refused.")]
    public int? Revision { get; init; }
}

[Description("A webhook that is to be created.")]
internal sealed record WebhookRequestBody
{
    [Description("Where events are posted; https.")]
    public required string Url { get; init; }

    [RegularExpression(Patterns.Prefix), Description("Only events about an account whose id begins with this.")]
    public string Prefix { get; init; } = "";

    [Description("Only events of these kinds; all if there are none.")]
    public IReadOnlyList<string> Kinds { get; init; } = [];

    [Description("True if the events of transactions carry their receipts.")]
    public bool Receipts { get; init; }

    [Description("True if events have the balances of their shard's accounts. Other shards then report theirs as synod.committed.")]
    public bool Balances { get; init; }

    [RegularExpression(Patterns.Signed)]
    [Description("Only events that take the balance of an account with the prefix below this, in minor units, or back. Implies balances.")]
    public string? Crosses { get; init; }
}

[Description("A change of a webhook.")]
internal sealed record WebhookChangeBody
{
    [Description("Where events are posted from now on; https.")]
    public required string Url { get; init; }
}

[Description("The point from which a webhook resends its events.")]
internal sealed record ReplayRequestBody
{
    [Description("The cursor of an event, to continue after it, or start. Without it, where the webhook stopped.")]
    public string? After { get; init; }
}

internal sealed record KeyRequestBody(
    [property: Description("Its permissions: LEDGER/RIGHT:ACCOUNTS each, where LEDGER/ and :ACCOUNTS may be left out.")]
    IReadOnlyList<string> May)
{
    [Range(1, int.MaxValue), Description("The most transactions that it may submit to one process in a second. It needs the key log.")]
    public int? Rate { get; init; }
}

[Description("Keys of another store.")]
internal sealed record KeyImportRequestBody(
    [property: MaxLength(KeyInput.MaxChanges), Description("All changes of each key, in their order.")]
    IReadOnlyList<ImportedKeyChangeBody> Changes);

[Description("A change of a key, as a backup has it.")]
internal sealed record ImportedKeyChangeBody(
    [property: Description("created, revoked or forgotten.")] string Change,
    [property: Description("The key's author id: 32 hex digits.")] string Author)
{
    [Description("The key's name, unless it is erased.")]
    public string? Name { get; init; }

    [Description("The SHA-256 of its secret, in hex. Required for a creation.")]
    public string? Hash { get; init; }

    [Description("Its permissions. Required for a creation with a name.")]
    public IReadOnlyList<string>? May { get; init; }

    [Range(1, int.MaxValue), Description("Its rate, for a creation.")]
    public int? Rate { get; init; }

    [Description("When it happened, in RFC 3339. Required for a creation.")]
    public string? At { get; init; }

    [Description("Who did it: an author id, or machine.")]
    public string? By { get; init; }
}
