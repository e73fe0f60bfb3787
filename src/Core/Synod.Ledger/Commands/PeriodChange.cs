using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>A change of the present period of one debit limit. It ends with that period.</summary>
/// <param name="Per">The limit's period.</param>
/// <param name="ResetsAt">The end of the present period, as the caller has read it. In another period the change is refused.</param>
public sealed record PeriodChange(LimitPeriod Per, Timestamp ResetsAt)
{
    /// <summary>The amount that adds to the limit until the period ends. It replaces an earlier one; null leaves that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Amount? Extra { get; init; }

    /// <summary>True to set the used amount to 0. Earlier reservations then give nothing back.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Reset { get; init; }

    /// <summary>An error message if it is malformed as a part of this command; otherwise null.</summary>
    internal string? ProblemIn(ChangeAccount change)
    {
        if (!LimitPeriods.IsKnown(Per))
        {
            return "The period of thisPeriod must be day, week or month.";
        }

        if (Extra is null && !Reset)
        {
            return "thisPeriod needs extra, or reset set to true.";
        }

        if (change.Revision is null)
        {
            return "thisPeriod needs the account's revision as you have read it, so that a retry is applied once.";
        }

        if (change.DebitLimits is { } limits && limits.All(limit => limit.Per != Per))
        {
            return $"thisPeriod names the limit per {LimitPeriods.NameOf(Per)}, which debitLimits removes.";
        }

        return null;
    }
}
