using System.Numerics;

namespace Synod.Ledger;

/// <content>The warnings of debit limits. A refusal leaves no entry, so its warning is checked only for its values and its time.</content>
internal sealed partial class AuditBooks
{
    // The warnings that come next. A repeated one may be absent before format 13, since blocks below format 12 have none.
    private readonly List<(AccountId Id, AuditedLimit Limit, int Percent, bool IsOptional)> _dueWarnings = [];

    // False while the rule of format 12 holds, by which pending debits warn too.
    private bool _warnsOfPosted;

    // How many warnings have followed the newest entry that is none.
    private int _warningsInRow;

    /// <summary>Notes the warning that must or may follow an entry which has changed a limit's use.</summary>
    private void ExpectWarning(AccountId id, AuditedLimit limit, BigInteger usedBefore, BigInteger postedBefore)
    {
        var (before, now) = _warnsOfPosted ? (postedBefore, limit.Posted) : (usedBefore, limit.Used);
        if (now <= before || _stage?.State == LedgerState.Sealed || (!_warnsOfPosted && limit.Terms.WarnAtPercent is null))
        {
            return;
        }

        var allowed = (BigInteger)limit.Terms.Amount.Value + limit.Extra.Value;
        var percent = limit.Terms.Thresholds().Where(one => now * 100 >= allowed * one).DefaultIfEmpty().Max();
        if (percent > limit.WarnedPercent || before * 100 < allowed * percent)
        {
            _dueWarnings.Add((id, limit, percent, IsOptional: !_warnsOfPosted && limit.WarnedPercent > 0));
        }
    }

    private string? Warn(LimitWarned warned)
    {
        var stated = warned.Limit;
        var number = _dueWarnings.FindIndex(due => due.Id == stated.Account && due.Limit.Terms == stated.ToLimit()
            && stated.ReachedPercent == (_warnsOfPosted ? due.Percent : null));
        if (number < 0)
        {
            return $"No debit just before it causes this warning for the account '{stated.Account}'.";
        }

        var (_, limit, percent, _) = _dueWarnings[number];
        _dueWarnings.RemoveAt(number);
        _warningsInRow++;
        if (_warnsOfPosted && _warningsInRow == LimitWarned.MaxPerEntry)
        {
            _dueWarnings.Clear();
        }

        limit.WarnedPercent = percent;
        limit.RefusedAt = default;
        return UseProblem(stated, limit);
    }

    private string? WarnOfRefusal(LimitWarned warned)
    {
        var stated = warned.Limit;
        var limit = LimitsOf(stated.Account, warned.Timestamp).SingleOrDefault(one => one.Terms == stated.ToLimit());
        if (limit is null || !_warnsOfPosted)
        {
            return $"The account '{stated.Account}' has no such debit limit that warns of refusals.";
        }

        if (limit.RefusedAt != default && warned.Timestamp.ToDateTimeOffset() < limit.RefusedAt.ToDateTimeOffset().AddHours(1))
        {
            return $"The debit limit of '{stated.Account}' has warned of a refusal less than an hour before.";
        }

        if (limit.EndsAt == default)
        {
            if (!IsEndOfPeriod(stated.Per, stated.ResetsAt, warned.Timestamp))
            {
                return "No calendar has its period.";
            }

            limit.EndsAt = stated.ResetsAt;
        }

        limit.RefusedAt = warned.Timestamp;
        return UseProblem(stated, limit);
    }

    private string? UseProblem(AccountDebitLimit stated, AuditedLimit limit)
    {
        var isAsBooked = stated.Used.Value == limit.Used && stated.Extra == limit.Extra && stated.ResetsAt == limit.EndsAt
            && stated.Asset == _accounts[stated.Account].Asset;
        return isAsBooked ? null : $"It states another use of the limit of '{stated.Account}' than the entries before it add up to.";
    }
}
