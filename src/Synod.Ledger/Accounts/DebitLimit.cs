using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>The most that may be debited from an account in each day, week or month.</summary>
/// <param name="Per">The period, in the ledger's time zone.</param>
/// <param name="Amount">The limit in minor units. 0 refuses every debit.</param>
public readonly record struct DebitLimit(LimitPeriod Per, Amount Amount)
{
    /// <summary>The message for a list that has an unknown period, two daily limits, or two monthly ones.</summary>
    public const string Rule = "Give at most one debit limit per day, and one per month.";

    /// <summary>
    /// The first day of each period: 1 (Monday) to 7 for a week, and 1 to 31 for a month; null for 1. A shorter month uses its last day.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? StartDay { get; init; }

    /// <summary>The used share, 1 to 100, at which the ledger warns; null for no warning.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? WarnAtPercent { get; init; }

    /// <summary>True for a week or an anniversary month. Other limits have the periods of their shard.</summary>
    internal bool HasOwnPeriods => Per == LimitPeriod.Week || StartDay > 1;

    /// <summary>True if it has a term that version 1.9 does not know.</summary>
    internal bool IsExtended => HasOwnPeriods || WarnAtPercent is not null;

    /// <summary>True if the limits have no <see cref="ProblemOf"/>.</summary>
    public static bool AreValid(IReadOnlyList<DebitLimit> limits) => ProblemOf(limits) is null;

    /// <summary>An error message if one of an account's limits is malformed, or two have the same period; otherwise null.</summary>
    public static string? ProblemOf(IReadOnlyList<DebitLimit> limits)
    {
        if (limits.Count(limit => limit.Per == LimitPeriod.Week) > 1)
        {
            return "Give at most one debit limit per week.";
        }

        if (limits.DistinctBy(limit => limit.Per).Count() != limits.Count)
        {
            return Rule;
        }

        return limits.Select(limit => limit.Problem()).FirstOrDefault(problem => problem is not null);
    }

    /// <summary>Valid limits as an entry has them: the shortest period first, without a start day of 1, and null for none.</summary>
    internal static ValueList<DebitLimit>? InOrder(IEnumerable<DebitLimit> limits)
    {
        var sorted = limits
            .OrderBy(limit => Array.IndexOf(LimitPeriods.InOrder, limit.Per))
            .Select(limit => limit.StartDay == 1 ? limit with { StartDay = null } : limit)
            .ToArray();
        return sorted is [] ? null : new(sorted);
    }

    internal string? Problem() => this switch
    {
        _ when !LimitPeriods.IsKnown(Per) => Rule,
        { Per: LimitPeriod.Day, StartDay: not null } => "A limit per day has no startDay.",
        { Per: LimitPeriod.Week, StartDay: < 1 or > 7 } => "The startDay of a week must be from 1 (Monday) to 7 (Sunday).",
        { StartDay: < 1 or > 31 } => "The startDay of a month must be from 1 to 31.",
        { WarnAtPercent: < 1 or > 100 } => "warnAtPercent must be from 1 to 100.",
        _ => null,
    };
}
