namespace Synod.Ledger;

/// <summary>The effect of the staged entry on debit limits, and the entries that a leader must write with it.</summary>
internal sealed class StagedLimits
{
    /// <summary>The counters of each touched account after the entry. The place of an account that is only supposed is -1.</summary>
    public List<(int Place, LimitCounter[] Counters)> Accounts { get; } = [];

    /// <summary>The periods that its debits begin. They must come before it.</summary>
    public List<LimitPeriodSet> Periods { get; } = [];

    /// <summary>True if a debit passes limits, and would otherwise count. A <see cref="LimitsPassed"/> must precede it.</summary>
    public bool AvoidsCount { get; set; }

    /// <summary>True if it posts a part of a reservation or leg, and leaves a rest.</summary>
    public bool IsCapture { get; init; }

    /// <summary>The warnings that it causes. Before the <see cref="LimitWarned.RuleSetting"/>, it has those of both rules.</summary>
    public List<LimitWarned> Warnings { get; } = [];

    /// <summary>True if it needs any of these entries.</summary>
    public bool NeedsEntries => Periods.Count > 0 || AvoidsCount || Warnings.Count > 0;
}
