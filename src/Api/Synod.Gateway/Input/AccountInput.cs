using System.Text.Json;

namespace Synod.Gateway;

/// <summary>The JSON bodies of requests about accounts (docs/reference/api/accounts.md).</summary>
internal static class AccountInput
{
    private static readonly FieldType<AccountId> Id = FieldTypes.Parsed<AccountId>(AccountId.TryParse, FieldRules.AccountId, Patterns.Id);
    private static readonly FieldType<AccountStatus> Status =
        FieldTypes.Parsed<AccountStatus>(FieldRules.TryParseStatus, FieldRules.Status) with { Words = ["open", "frozen", "closed"] };

    public static readonly FieldTable<OpenAccount> Opening =
        new FieldTable<OpenAccount>("An account to open. Repeating the request is harmless.")
            .Required("id", Id, (account, id) => account with { Id = id }, "The account's id, unique in the ledger.")
            .Required("asset", FieldTypes.Asset, (account, asset) => account with { Asset = asset },
                "Its asset, CODE/scale: USD/2 counts cents.")
            .Optional("normalSide", FieldTypes.Side, (account, side) => account with { NormalSide = side },
                "The side on which its balance grows. Default: credit.")
            .Optional("overdraft", FieldTypes.Overdraft, (account, limit) => account with { Overdraft = limit },
                "How far its balance may go below zero, in minor units, or unlimited. Default: 0.")
            .Optional("metadata", FieldTypes.Metadata, (account, pairs) => account with { Metadata = pairs },
                "At most 64 pairs and 4,096 bytes. The chain holds only a salted hash of it.")
            .Optional("debitLimits", LimitInput.Limits, (account, limits) => account with { DebitLimits = limits },
                "The most that may be debited per day, week and month. For other periods, it gets those of its rule in the chart.");

    public static readonly FieldTable<ChangeAccount> Change =
        new FieldTable<ChangeAccount>("A change of an account. Each given field is replaced as a whole, and the others stay.")
            .Optional("overdraft", FieldTypes.Overdraft, (change, limit) => change with { Overdraft = limit },
                "How far its balance may go below zero. A limit below the account's debt applies to later transactions.")
            .Optional("status", Status, (change, status) => change with { Status = status },
                "frozen: its balance cannot fall. closed: no transfers at all; it must be empty.")
            .Optional("metadata", FieldTypes.Metadata, (change, pairs) => change with { Metadata = pairs },
                "At most 64 pairs and 4,096 bytes; {} for none.")
            .Optional("revision", FieldTypes.Revision, (change, revision) => change with { Revision = revision },
                "The revision that the client has read. If it has changed since, the request is refused.")
            .Optional("debitLimits", LimitInput.Limits, (change, limits) => change with { DebitLimits = limits },
                "The most that may be debited per day, week and month; [] for no limits. A changed limit keeps what is used. "
                + "The fields used, extra, left and resetsAt are ignored, so that limits can be sent back as read.")
            .Optional("removeLimits", LimitInput.Periods, (change, periods) => change with { RemoveLimits = periods },
                "The periods whose limits to remove. It must name each present limit that a non-empty debitLimits omits.")
            .Add(
                new("thisPeriod", LimitInput.ThisPeriod, "An extra amount or a reset for one limit's present period. It needs revision."),
                (change, ref json, ref fields, at, _) => change with { ThisPeriod = LimitInput.ReadThisPeriod(ref json, ref fields, at) });

    public static OpenAccount ReadOpening(ref Utf8JsonReader json, InputErrors errors)
    {
        var account = new OpenAccount(default, default, NormalSide.Credit, Overdraft.None, Metadata.None);
        if (Opening.TryRead(ref json, errors, ref account, out var fields))
        {
            CheckLimits(account.DebitLimits, ref fields);
        }

        return account;
    }

    public static ChangeAccount ReadChange(ref Utf8JsonReader json, InputErrors errors, AccountId account)
    {
        var change = new ChangeAccount(account, null);
        if (!Change.TryRead(ref json, errors, ref change, out var fields))
        {
            return change;
        }

        if (!fields.Has("overdraft") && !fields.Has("status") && !fields.Has("metadata") && !fields.Has("debitLimits")
            && !fields.Has("removeLimits") && !fields.Has("thisPeriod"))
        {
            errors.Add(CommandSyntax.NothingToChange);
        }

        CheckLimits(change.DebitLimits, ref fields);
        if (errors.Count == 0 && CommandSyntax.Problem(change) is { } problem)
        {
            fields.Refuse(change.ThisPeriod is null ? "removeLimits" : "thisPeriod", problem);
        }

        return change;
    }

    private static void CheckLimits(IReadOnlyList<DebitLimit>? limits, ref JsonFields fields)
    {
        // A limit with an error has no meaningful period.
        if (!fields.Errors.Any && limits is not null && DebitLimit.ProblemOf(limits) is { } problem)
        {
            fields.Refuse("debitLimits", problem);
        }
    }
}
