using Synod.Client;

namespace Synod.Cli;

/// <summary>
/// Sends the requests of <c>synod account change</c>. The API replaces an account's limits and its metadata as a whole, and changes one
/// period in each request. So such a change reads the account first, and is guarded by the revision that it read.
/// </summary>
internal sealed class AccountChanger(CommandSession session, DebitLimitOptions limits, AccountMetadataOptions metadata)
{
    // An attempt is lost only to a change that succeeded, so this many people can change one account at once.
    private const int MaxAttempts = 10;

    /// <summary>Adds the options for limits and metadata to a change, sends it, and returns the changed account.</summary>
    public async Task<AccountDetails> ChangeAsync(ChangeAccount change)
    {
        limits.Check(session);
        if (!limits.NeedAccount(session) && !metadata.KeepOtherPairs(session))
        {
            return await SendAsync(change with
            {
                DebitLimits = limits.RemoveAll(session) ? [] : null,
                Metadata = metadata.MetadataOf(session, account: null),
            });
        }

        for (var attempt = 1; ; attempt++)
        {
            var account = await session.Client.ReadAccountAsync(session.Ledger, change.Id, at: null, local: false, session.Cancel);
            var complete = change with
            {
                DebitLimits = limits.LimitsOf(session, account),
                RemoveLimits = limits.RemovalsOf(session),
                Metadata = metadata.MetadataOf(session, account),
            };
            var periods = limits.PeriodChangesOf(session, account);
            RequireKept(complete.DebitLimits, periods);

            // A change of a period is never tried again: if two people reset a limit at once, it is to be reset once.
            if (periods.Length > 0)
            {
                return await SendPeriodsAsync(complete, account, periods);
            }

            var sendsBack = limits.KeepOtherLimits(session) || metadata.KeepOtherPairs(session);
            if (change.Revision is not null || !sendsBack)
            {
                return await SendAsync(complete);
            }

            try
            {
                return await SendAsync(complete with { Revision = account.Revision });
            }
            catch (SynodProblemException refusal) when (refusal.IsOvertakenChange && attempt < MaxAttempts)
            {
                // The limits and pairs that were read may be stale, and sending them would undo the other change.
            }
        }
    }

    private static void RequireKept(IReadOnlyList<DebitLimit>? newLimits, PeriodChange[] periods)
    {
        if (newLimits is not null && Array.Find(periods, period => newLimits.All(limit => limit.Per != period.Per)) is { } removed)
        {
            throw CliException.Usage(
                $"This command removes the limit per {LimitPeriods.NameOf(removed.Per)}, so --extra and --reset-used cannot name it.");
        }
    }

    // The first request may have changed a limit's start day, and with it the end of the present period.
    private static PeriodChange FollowStartDay(PeriodChange period, AccountDetails read, AccountDetails changed)
    {
        var before = read.DebitLimits!.Single(limit => limit.Per == period.Per);
        var after = changed.DebitLimits?.SingleOrDefault(limit => limit.Per == period.Per);
        return after is null || after.StartDay == before.StartDay ? period : period with { ResetsAt = after.ResetsAt };
    }

    private async Task<AccountDetails> SendPeriodsAsync(ChangeAccount change, AccountDetails read, PeriodChange[] periods)
    {
        var revision = change.Revision ?? read.Revision;
        var account = await SendAsync(change with { Revision = revision, ThisPeriod = periods[0] });
        foreach (var period in periods.Skip(1))
        {
            // A repeated request returns the present revision, which may already include this period's change.
            revision = Math.Min(account.Revision, revision + 1);
            try
            {
                account = await SendAsync(new ChangeAccount(change.Id, revision) { ThisPeriod = FollowStartDay(period, read, account) });
            }
            catch (SynodException)
            {
                var done = periods.TakeWhile(earlier => earlier != period).Select(earlier => LimitPeriods.NameOf(earlier.Per));
                session.Output.Note(
                    $"The limit per {string.Join(" and per ", done)} was changed. "
                    + $"The request for the limit per {LimitPeriods.NameOf(period.Per)} failed:");
                throw;
            }
        }

        return account;
    }

    private Task<AccountDetails> SendAsync(ChangeAccount change) => CommandSyntax.Problem(change) is { } problem
        ? throw CliException.Usage(problem)
        : session.Client.ChangeAccountAsync(session.Ledger, change, session.Cancel);
}
