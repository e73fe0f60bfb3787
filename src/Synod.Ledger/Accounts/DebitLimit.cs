using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>The period of a debit limit, by the calendar of the ledger's time zone.</summary>
[JsonConverter(typeof(WordConverter<LimitPeriod>))]
public enum LimitPeriod
{
    /// <summary>From midnight to midnight.</summary>
    [JsonStringEnumMemberName("day")]
    Day = 0,

    /// <summary>A calendar month.</summary>
    [JsonStringEnumMemberName("month")]
    Month = 1,
}

/// <summary>The most that may be debited from an account in each day or month.</summary>
/// <param name="Per">The period, in the ledger's time zone.</param>
/// <param name="Amount">The limit in minor units. 0 refuses every debit.</param>
public readonly record struct DebitLimit(LimitPeriod Per, Amount Amount)
{
    /// <summary>The message for a list of limits that is not <see cref="AreValid">valid</see>.</summary>
    public const string Rule = "Give at most one debit limit per day, and one per month.";

    /// <summary>True if each limit has a known period, and no other has the same.</summary>
    public static bool AreValid(IReadOnlyList<DebitLimit> limits) =>
        limits.All(limit => Enum.IsDefined(limit.Per)) && limits.DistinctBy(limit => limit.Per).Count() == limits.Count;

    /// <summary>Valid limits as an entry has them: the day before the month, and null for none.</summary>
    internal static ValueList<DebitLimit>? InOrder(IEnumerable<DebitLimit> limits) =>
        limits.OrderBy(limit => limit.Per).ToArray() is [_, ..] sorted ? new(sorted) : null;
}

/// <summary>A debit limit of an account, and how much of it is used.</summary>
/// <param name="Per">The period, in the ledger's time zone.</param>
/// <param name="Amount">The limit in minor units.</param>
/// <param name="Used">The debits accepted in the present period, pending and held ones included. It may be above the limit.</param>
/// <param name="ResetsAt">The end of the present period.</param>
public sealed record DebitLimitUsage(LimitPeriod Per, Amount Amount, Amount Used, Timestamp ResetsAt);
