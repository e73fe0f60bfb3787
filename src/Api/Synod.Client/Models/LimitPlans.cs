namespace Synod.Client;

/// <summary>Changes of the debit limits of all accounts with a prefix. Limits of other periods stay as they are.</summary>
/// <param name="Prefix">The exact beginning of the accounts' ids; empty for all accounts.</param>
/// <param name="Asset">The asset of the amounts. Accounts of other assets are left out.</param>
/// <param name="Changes">At most one change for each period.</param>
public sealed record LimitPlan(string Prefix, Asset Asset, IReadOnlyList<LimitChange> Changes)
{
    /// <summary>True to report the changes without making them.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Confirms new limits of accounts with the normal side debit: see <see cref="DebitLimit.CapsIncoming"/>.</summary>
    public bool CapsIncoming { get; init; }

    /// <summary>An error message if the plan is malformed; otherwise null.</summary>
    internal string? Problem()
    {
        if (Changes is not [_, ..])
        {
            return "Give at least one change of a limit.";
        }

        if (Changes.Any(change => change is { WarnAtPercent: not null, WarnAtPercents: not null }))
        {
            return "Give a change WarnAtPercent or WarnAtPercents, not both.";
        }

        return Changes.Any(change => change.IsRemoval && change != LimitChange.Remove(change.Per))
            ? "The removal of a limit cannot have an amount, a start day or a warning."
            : DebitLimit.ProblemOf([.. Changes.Select(change => change.ApplyTo(new DebitLimit(change.Per, default)))]);
    }

    /// <summary>An account's limits after the changes.</summary>
    internal DebitLimit[] ApplyTo(IReadOnlyList<DebitLimit> limits)
    {
        var added = Changes
            .Where(change => change.Amount is not null && limits.All(limit => limit.Per != change.Per))
            .Select(change => new DebitLimit(change.Per, default));
        return
        [
            .. from limit in limits.Concat(added)
               let change = Changes.FirstOrDefault(one => one.Per == limit.Per)
               where change is not { IsRemoval: true }
               select change?.ApplyTo(limit) ?? limit,
        ];
    }
}

/// <summary>A change of one debit limit. Each value that is null stays as the account has it.</summary>
/// <param name="Per">The limit's period.</param>
/// <param name="Amount">The limit in minor units. Without one, an account that lacks the limit does not get it.</param>
public sealed record LimitChange(LimitPeriod Per, Amount? Amount)
{
    /// <summary>The first day of each period: 1 (Monday) to 7 for a week, and 1 to 31 for a month.</summary>
    public int? StartDay { get; init; }

    /// <summary>The only posted share, 1 to 100, at which the ledger warns; 0 to remove all warnings.</summary>
    public int? WarnAtPercent { get; init; }

    /// <summary>All posted shares at which the ledger warns, in place of <see cref="WarnAtPercent"/>; empty for none.</summary>
    public IReadOnlyList<int>? WarnAtPercents { get; init; }

    /// <summary>True to remove the limit, and its use with it.</summary>
    public bool IsRemoval { get; init; }

    /// <summary>The removal of a limit.</summary>
    public static LimitChange Remove(LimitPeriod per) => new(per, null) { IsRemoval = true };

    internal DebitLimit ApplyTo(DebitLimit limit)
    {
        var thresholds = WarnAtPercent switch
        {
            null => WarnAtPercents ?? limit.Thresholds(),
            0 => [],
            { } only => [only],
        };
        return limit.WithThresholds(thresholds) with
        {
            Amount = Amount ?? limit.Amount,
            StartDay = StartDay == 1 && Per != LimitPeriod.Day ? null : StartDay ?? limit.StartDay,
        };
    }
}

/// <summary>One account's debit limits before and after a <see cref="LimitPlan"/>.</summary>
/// <param name="Account">The account.</param>
/// <param name="Before">The limits that it had.</param>
/// <param name="After">The limits that it has now, or would have without the dry run.</param>
public sealed record LimitOutcome(AccountId Account, IReadOnlyList<DebitLimit> Before, IReadOnlyList<DebitLimit> After)
{
    /// <summary>False if the account had the planned limits already.</summary>
    public bool IsChanged => !Before.SequenceEqual(After);
}

/// <summary>The result of a <see cref="LimitPlan"/>.</summary>
/// <param name="Accounts">The number of accounts with its prefix and asset.</param>
/// <param name="Changed">How many of them were changed, or would be without the dry run.</param>
public sealed record LimitPlanResult(long Accounts, long Changed);
