namespace Synod.Ledger;

/// <content>The entries that set debit limits and their periods, and those that must follow an opening, a change or a debit.</content>
internal sealed partial class AuditBooks
{
    // The limits whose running periods must now get the end of a new start day.
    private readonly List<(AccountId Id, AuditedLimit Limit)> _owedPeriods = [];

    // The account that was just opened, if its rule has limits.
    private (AccountId Id, IReadOnlyList<DebitLimit> Limits)? _owedDefaults;

    // The account of the newest change, while only its periods have followed.
    private AccountId? _justChanged;

    // The transaction that is announced to pass limits, until it is counted.
    private TransactionId? _passing;

    /// <summary>Books an entry about limits. Returns its fault, or that of an entry which should be in its place; null for none.</summary>
    private string? BookLimits(Entry entry)
    {
        switch (entry)
        {
            case LimitWarned { Limit.HasRefused: false } warned:
                return Warn(warned);
            case LimitPeriodSet set when set.Id == _justChanged:
                return SetPeriod(set, followsChange: true);
            case AccountChanged changed when _owedDefaults is { } owed && changed.Id == owed.Id
                && changed.DebitLimits?.SequenceEqual(owed.Limits) == true:
                _owedDefaults = null;
                break;
            case PendingVoided { ReplacedBy: { } successor } when successor == _passing:
                return null;
            case TransactionEntry made when made.Id == _passing:
                return null;
            case TransactionPrepared leg when leg.Id == _passing:
                return null;
        }

        _justChanged = null;
        _warningsInRow = 0;
        return OwedEntryProblem() ?? BeginLimitEntries(entry);
    }

    private string? BeginLimitEntries(Entry entry)
    {
        switch (entry)
        {
            case AccountOpened opened when _rules is not [] && RuleOf(opened.Id)?.DebitLimits is { } limits:
                _owedDefaults = (opened.Id, limits);
                return null;
            case AccountChanged changed:
                SetLimits(changed);
                return null;
            case LimitPeriodSet set:
                return SetPeriod(set, followsChange: false);
            case LimitWarned warned:
                return WarnOfRefusal(warned);
            case LimitsPassed passed:
                _passing = passed.Id;
                return null;
            case SettingChanged { Name: LimitWarned.RuleSetting } setting:
                _warnsOfPosted = setting.Value.Length > 0;
                return null;
            default:
                return null;
        }
    }

    /// <summary>The fault if an entry is still owed when another one comes, or the block ends; null for none.</summary>
    private string? OwedEntryProblem()
    {
        _dueWarnings.RemoveAll(due => due.IsOptional);
        if (_dueWarnings is [var warning, ..])
        {
            return $"The warning for a debit limit of the account '{warning.Id}' is missing.";
        }

        if (_owedPeriods is [var period, ..])
        {
            return $"The period for the new start day of the account '{period.Id}' is missing.";
        }

        if (_owedDefaults is { } defaults)
        {
            return $"The debit limits that the chart gives to the account '{defaults.Id}' are missing.";
        }

        return _passing is { } id ? $"No debit of '{id}' passes a limit, as was announced." : null;
    }

    private void SetLimits(AccountChanged changed)
    {
        var before = LimitsOf(changed.Id, changed.Timestamp);
        _limits.Remove(changed.Id);
        _justChanged = changed.Id;
        if (changed.DebitLimits is { } limits)
        {
            _limits.Add(changed.Id, [.. limits.Select(Carry)]);
        }

        AuditedLimit Carry(DebitLimit terms)
        {
            var limit = before.SingleOrDefault(earlier => earlier.Terms.Per == terms.Per) ?? new AuditedLimit();
            if (terms.Amount != limit.Terms.Amount || !terms.Thresholds().SequenceEqual(limit.Terms.Thresholds()))
            {
                limit.Arm();
            }

            if (limit.EndsAt != default && terms.StartDay != limit.Terms.StartDay)
            {
                _owedPeriods.Add((changed.Id, limit));
            }

            limit.Terms = terms;
            return limit;
        }
    }

    private string? SetPeriod(LimitPeriodSet set, bool followsChange)
    {
        if (LimitsOf(set.Id, set.Timestamp).SingleOrDefault(one => one.Terms.Per == set.Per) is not { } limit)
        {
            return $"The account '{set.Id}' has no debit limit of that period.";
        }

        if (!IsEndOfPeriod(set.Per, set.EndsAt, set.Timestamp))
        {
            return "No calendar has its period.";
        }

        var isRunning = limit.EndsAt != default;
        if (!followsChange && (isRunning || set.IsReset || !set.Extra.IsZero))
        {
            return $"It alters a period of the account '{set.Id}' without a change of that account.";
        }

        var hasNewStartDay = _owedPeriods.Remove((set.Id, limit));
        if (isRunning && !hasNewStartDay && set.EndsAt != limit.EndsAt)
        {
            return $"It moves the end of a running period of the account '{set.Id}'.";
        }

        if (set.IsReset)
        {
            limit.ClearUse();
        }

        if (set.Extra != limit.Extra)
        {
            limit.Arm();
        }

        limit.EndsAt = set.EndsAt;
        limit.Extra = set.Extra;
        return null;
    }

    private static bool IsEndOfPeriod(LimitPeriod period, Timestamp end, Timestamp now)
    {
        var length = end.ToDateTimeOffset() - now.ToDateTimeOffset();
        var longest = TimeSpan.FromDays(period switch { LimitPeriod.Day => 2, LimitPeriod.Week => 9, _ => 33 });
        return length > TimeSpan.Zero && length <= longest;
    }
}
