using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads the JSON body of a change of grants (docs/reference/api/grants.md).</summary>
internal static class GrantInput
{
    private const string ExpiryRule = "An expiry must be \"now\", or a string like \"2026-01-31T12:00:00Z\" (RFC 3339) or \"2026-01-31\"";

    // Null stands for "now".
    private static readonly FieldType<Timestamp?> Expiry =
        new(JsonKind.String, ExpiryRule, ReadExpiry) { Format = Formats.LedgerTime };

    public static readonly FieldTable<ChangeGrant> Change =
        new FieldTable<ChangeGrant>("A new expiry for the grants of a transaction.") { NeverNull = ["account"] }
            .Required("expiresAt", Expiry, (change, expiry) => change with { ExpiresAt = expiry ?? default, EndsNow = expiry is null },
                "The new expiry, not in the past. A day means its start. The word now ends the grants permanently.")
            .Optional("account", FieldTypes.Parsed<AccountId>(AccountId.TryParse, FieldRules.AccountId, Patterns.Id),
                (change, account) => change with { Account = account }, "Only the grants to this account. Default: all.");

    public static ChangeGrant Read(ref Utf8JsonReader json, InputErrors errors, LedgerDates dates, TransactionId transaction)
    {
        var change = new ChangeGrant(transaction, default);
        if (Change.TryRead(ref json, errors, ref change, out var fields, new(dates)))
        {
            fields.RefuseNull("account", "change the grants of all accounts");
        }

        return change;
    }

    private static Timestamp? ReadExpiry(ref Utf8JsonReader json, ref JsonFields fields, int field, BodyContext body)
    {
        if (StrictJson.TextOrNull(ref json) == "now")
        {
            return null;
        }

        return fields.Read<Timestamp>(ref json, field, body.Dates!.TryParse, ExpiryRule);
    }
}
