using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>The most that may be debited from an account in each day, week or month.</summary>
/// <param name="Per">The period, in the ledger's time zone.</param>
/// <param name="Amount">The limit in minor units. 0 refuses every debit.</param>
public readonly record struct DebitLimit(LimitPeriod Per, Amount Amount)
{
    /// <summary>The message for a list that has an unknown period, two daily limits, or two monthly ones.</summary>
    public const string Rule = "Give at most one debit limit per day, and one per month.";

    /// <summary>The most shares at which one limit warns.</summary>
    public const int MaxThresholds = 10;

    /// <summary>
    /// The first day of each period: 1 (Monday) to 7 for a week, and 1 to 31 for a month; null for 1. A shorter month uses its last day.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? StartDay { get; init; }

    /// <summary>The posted share, 1 to 100, at which the ledger warns; null for none, or for several.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? WarnAtPercent { get; init; }

    /// <summary>Up to 10 such shares, in place of one. Responses have them in rising order, and only if there are several.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<int>? WarnAtPercents { get; init => field = value is null ? null : new ValueList<int>([.. value]); }

    /// <summary>
    /// Confirms a new limit of an account with the normal side debit, where it caps what comes in. It is not stored, so it is omitted in
    /// responses.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool CapsIncoming { get; init; }

    /// <summary>True for a week or an anniversary month. Other limits have the periods of their shard.</summary>
    internal bool HasOwnPeriods => Per == LimitPeriod.Week || StartDay > 1;

    /// <summary>True if it has a term that version 1.9 does not know.</summary>
    internal bool IsExtended => HasOwnPeriods || WarnAtPercent is not null || HasSeveralThresholds;

    /// <summary>True if it has a term that version 2.0 does not know.</summary>
    internal bool HasSeveralThresholds => WarnAtPercents?.Count > 1;

    /// <summary>The shares at which it warns, from whichever of the two properties has them.</summary>
    public IReadOnlyList<int> Thresholds() => WarnAtPercent is { } percent ? [percent] : WarnAtPercents ?? [];

    /// <summary>The same limit with these shares to warn at, as responses have them; empty for no warning.</summary>
    public DebitLimit WithThresholds(IEnumerable<int> percents)
    {
        int[] rising = [.. percents.Order()];
        return this with { WarnAtPercent = rising is [var only] ? only : null, WarnAtPercents = rising.Length > 1 ? rising : null };
    }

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

    /// <summary>Refuses a new limit of a debit-normal account that lacks <see cref="CapsIncoming"/>; otherwise null.</summary>
    /// <param name="accounts">The account's id, or a pattern of ids.</param>
    /// <param name="side">The normal side.</param>
    /// <param name="given">The limits of a request.</param>
    /// <param name="present">The limits before it.</param>
    internal static Refusal? RefusalOfSide(
        string accounts, NormalSide? side, IEnumerable<DebitLimit> given, IEnumerable<DebitLimit> present)
    {
        if (side != NormalSide.Debit || given.All(limit => limit.CapsIncoming || present.Any(old => old.Per == limit.Per)))
        {
            return null;
        }

        return new(
            RefusalCode.AmbiguousRequest,
            $"'{accounts}' has the normal side debit, so a debit limit caps what comes into it, and not what leaves it. If you mean that, "
            + "as for an expense account, give the limit \"capsIncoming\": true (--caps-incoming in the CLI's account commands).");
    }

    /// <summary>
    /// Valid limits as an entry has them: the shortest period first, without a start day of 1 or <see cref="CapsIncoming"/>, and null for
    /// none.
    /// </summary>
    internal static ValueList<DebitLimit>? InOrder(IEnumerable<DebitLimit> limits)
    {
        var sorted = limits
            .OrderBy(limit => Array.IndexOf(LimitPeriods.InOrder, limit.Per))
            .Select(limit => limit.WithThresholds(limit.Thresholds()))
            .Select(limit => limit with { StartDay = limit.StartDay == 1 ? null : limit.StartDay, CapsIncoming = false })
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
        _ => ProblemOfThresholds(),
    };

    private string? ProblemOfThresholds()
    {
        if (WarnAtPercents is not { } percents)
        {
            return null;
        }

        if (WarnAtPercent is not null)
        {
            return "Give warnAtPercent or warnAtPercents, not both.";
        }

        var areValid = percents.Count <= MaxThresholds
            && percents.Where(one => one is >= 1 and <= 100).Distinct().Count() == percents.Count;
        return areValid ? null : $"warnAtPercents must have at most {MaxThresholds} different numbers from 1 to 100.";
    }
}
