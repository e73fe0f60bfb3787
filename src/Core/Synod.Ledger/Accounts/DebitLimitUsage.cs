using System.Numerics;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>A debit limit of an account, and how much of it is used.</summary>
/// <param name="Per">The period, in the ledger's time zone.</param>
/// <param name="Amount">The limit in minor units.</param>
/// <param name="Used">The debits accepted in the present period, pending and held ones included. It may be above the limit.</param>
/// <param name="ResetsAt">The end of the present period.</param>
public sealed record DebitLimitUsage(LimitPeriod Per, Amount Amount, Amount Used, Timestamp ResetsAt)
{
    /// <summary>The first day of each period, as a day of the week or of the month; null for 1.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? StartDay { get; init; }

    /// <summary>The posted share at which the ledger warns; null for none, or for several.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? WarnAtPercent { get; init; }

    /// <summary>The posted shares at which the ledger warns, in rising order; null unless there are several.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<int>? WarnAtPercents { get; init => field = value is null ? null : new ValueList<int>([.. value]); }

    /// <summary>An amount that adds to the limit until the present period ends.</summary>
    public Amount Extra { get; init; }

    /// <summary>The most that may still be debited in the present period.</summary>
    public Amount Left => new(LimitMath.Left(Amount.Value, Extra.Value, Used.Value));

    /// <summary>The limit without its use, as a <see cref="ChangeAccount"/> takes it.</summary>
    public DebitLimit ToLimit() => new(Per, Amount) { StartDay = StartDay, WarnAtPercent = WarnAtPercent, WarnAtPercents = WarnAtPercents };

    /// <summary>True if at least this share of the amount and the extra is used.</summary>
    public bool HasUsed(int percent) => LimitMath.HasUsed(percent, Amount.Value, Extra.Value, Used.Value);
}

/// <summary>A debit limit with its use and its account, as a refusal or a warning reports it.</summary>
/// <param name="Account">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="Per">The period, in the ledger's time zone.</param>
/// <param name="Amount">The limit in minor units.</param>
/// <param name="Used">The debits accepted in the present period, pending and held ones included. It may be above the limit.</param>
/// <param name="ResetsAt">The end of the present period.</param>
public sealed record AccountDebitLimit(AccountId Account, Asset Asset, LimitPeriod Per, Amount Amount, Amount Used, Timestamp ResetsAt)
{
    /// <summary>The first day of each period, as a day of the week or of the month; null for 1.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? StartDay { get; init; }

    /// <summary>The posted share at which the ledger warns; null for none, or for several.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? WarnAtPercent { get; init; }

    /// <summary>The posted shares at which the ledger warns, in rising order; null unless there are several.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<int>? WarnAtPercents { get; init => field = value is null ? null : new ValueList<int>([.. value]); }

    /// <summary>An amount that adds to the limit until the present period ends.</summary>
    public Amount Extra { get; init; }

    /// <summary>The most that may still be debited in the present period.</summary>
    public Amount Left => new(LimitMath.Left(Amount.Value, Extra.Value, Used.Value));

    /// <summary>In a warning after a posting: the highest share to warn at that the posted debits have reached. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ReachedPercent { get; init; }

    /// <summary>True in a warning that the limit has refused a transaction. Otherwise omitted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasRefused { get; init; }

    internal DebitLimit ToLimit() =>
        new(Per, Amount) { StartDay = StartDay, WarnAtPercent = WarnAtPercent, WarnAtPercents = WarnAtPercents };

    internal static AccountDebitLimit Of(AccountId account, Asset asset, DebitLimit limit, Timestamp end, Amount extra, Amount used) =>
        new(account, asset, limit.Per, limit.Amount, used, end)
        {
            StartDay = limit.StartDay,
            WarnAtPercent = limit.WarnAtPercent,
            WarnAtPercents = limit.WarnAtPercents,
            Extra = extra,
        };
}

/// <summary>The arithmetic of a limit's use. An amount and its extra may add up to more than 2^128 - 1.</summary>
internal static class LimitMath
{
    public static UInt128 Left(UInt128 amount, UInt128 extra, UInt128 used)
    {
        if (used > amount)
        {
            return extra - UInt128.Min(extra, used - amount);
        }

        var rest = amount - used;
        return rest + UInt128.Min(extra, UInt128.MaxValue - rest);
    }

    public static bool HasUsed(int percent, BigInteger amount, BigInteger extra, BigInteger used) =>
        100 * used >= percent * (amount + extra);
}
