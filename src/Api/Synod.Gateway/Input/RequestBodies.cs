using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json;

namespace Synod.Gateway;

// These records only describe, for OpenAPI, the objects that are read without a field table.
[Description("A transaction to submit: all of its transfers happen, or none. Repeating the request is harmless.")]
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

    [DataType(Formats.LedgerTime), Description(EffectiveDates.Request + " Not for a pending transaction.")]
    public string? EffectiveAt { get; init; }

    [Description(ObjectInput.PastOverdraftDescription)]
    public bool? PastOverdraft { get; init; }

    [RegularExpression(Patterns.Amount)]
    [Description(
        "For two or more transfers without amounts: they take their debited accounts' available amounts in order, and the last takes the "
        + "rest.")]
    public string? Total { get; init; }

    [MinLength(1), MaxLength(Bound.MaxPerTransaction), Description("Ranges that some of its accounts must be in afterwards.")]
    public IReadOnlyList<BoundRequestBody>? Bounds { get; init; }

    [RegularExpression(Patterns.Id)]
    [Description("An open pending transaction to replace. The ledger releases it and accepts this one, or does neither.")]
    public string? Replaces { get; init; }

    [Description(ObjectInput.PastFreezeDescription)]
    public bool? PastFreeze { get; init; }

    [MinLength(1), MaxLength(Transfer.MaxPerTransaction)]
    [Description("With replaces: that transaction's remaining, as you have read it. Default: its first amounts, so a capture refuses.")]
    public IReadOnlyList<Amount>? IfRemaining { get; init; }

    [Description(ObjectInput.PastLimitsDescription)]
    public bool? PastLimits { get; init; }

    [Description("True if each grant first settles its holder's debt. That part becomes a transfer of permanent money. It needs write.")]
    public bool? SettlesDebt { get; init; }
}

[Description("An amount to move from one account to another of the same asset.")]
internal sealed record TransferRequestBody
{
    [RegularExpression(Patterns.Id), Description("The account to debit.")]
    public required string Debit { get; init; }

    [RegularExpression(Patterns.Id), Description("The account to credit. It must differ from the debited account.")]
    public required string Credit { get; init; }

    [Description("Minor units, at least 1; or a formula: a share of an account's free balance. Left out only with a total.")]
    public JsonElement Amount { get; init; }

    [DataType(Formats.LedgerTime)]
    [Description("Makes the amount a grant, whose unspent part returns to the debited account at this time. A day means its start.")]
    public string? ExpiresAt { get; init; }
}

[Description("A range for an account of a transaction, with at least one end.")]
internal sealed record BoundRequestBody
{
    [RegularExpression(Patterns.Id), Description("An account of the transaction.")]
    public required string Account { get; init; }

    [RegularExpression(Patterns.Amount), Description("The least available amount.")]
    public string? AtLeast { get; init; }

    [RegularExpression(Patterns.Amount), Description("The highest balance, including pending amounts that would raise it.")]
    public string? AtMost { get; init; }
}

internal sealed record PendingRequestBody
{
    [Range(1, PendingTerms.MaxTimeoutSeconds), Description("Seconds until it expires. Default: never.")]
    public long? Timeout { get; init; }

    [DataType(Formats.LedgerTime), Description("When it is posted automatically: RFC 3339, or a day of the ledger. Not with a timeout.")]
    public string? PostAt { get; init; }
}

internal sealed record PendingRefundRequestBody
{
    [Range(1, PendingTerms.MaxTimeoutSeconds), Description("Seconds until it expires. Default: never.")]
    public long? Timeout { get; init; }
}
