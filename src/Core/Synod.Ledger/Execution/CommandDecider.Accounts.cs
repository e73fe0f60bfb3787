namespace Synod.Ledger;

/// <content>Openings and changes of accounts.</content>
internal readonly ref partial struct CommandDecider
{
    private Decision Decide(OpenAccount open)
    {
        RequireHere(open.Id);
        if (overlay.Accounts.TryGet(open.Id, out var account))
        {
            return DecideRepeat(open, account);
        }

        var limits = overlay.Chart.DebitLimitsOf(open.Id, open.DebitLimits);
        if ((overlay.ChartRules.RefusalOfEmptyPart(open.Id) ?? RefusalOfOpeningLimits(open, limits)) is { } refusal)
        {
            return Decision.Refused(refusal);
        }

        var entry = new AccountOpened(Time, open.Id, open.Asset, open.NormalSide, open.Overdraft, Commit(open.Metadata));
        return Decision.Try(entry, open.Metadata) with { Following = ChangesAfter(entry, limits) };
    }

    private Decision DecideRepeat(OpenAccount open, Account account)
    {
        var metadata = overlay.FindMetadata(open.Id) ?? history.FindMetadata(open.Id);
        if (SameContent.Difference(open, overlay.Accounts.OpeningOf(account), metadata) is { } difference)
        {
            return Decision.Refused(Refusals.AccountConflict(open.Id, difference));
        }

        var hasLimits = open.DebitLimits is not { } asked
            || SameContent.AreAmong(asked, overlay.LimitRules.LimitsOf(open.Id))
            || SameContent.AreAmong(asked, overlay.FindFirstLimits(account, history));
        return hasLimits ? Decision.Repeated(account.OpenedAt) : Decision.Refused(LimitRefusals.OpenedWithout(open.Id));
    }

    /// <summary>Checks an opening's own limits. Their entry follows the opening's, and can no longer be refused then.</summary>
    private Refusal? RefusalOfOpeningLimits(OpenAccount open, ValueList<DebitLimit>? limits)
    {
        if (open.DebitLimits is not { } own)
        {
            return null;
        }

        var ofRule = overlay.Chart.DebitLimitsOf(open.Id) ?? Enumerable.Empty<DebitLimit>();
        return DebitLimit.RefusalOfSide(open.Id.Value, open.NormalSide, own, ofRule) ?? overlay.LimitRules.RefusalOfTerms(limits!);
    }

    /// <summary>The changes that give a new account its limits; null for none. An audit requires that its rule's come first.</summary>
    private AccountChanged[]? ChangesAfter(AccountOpened opened, ValueList<DebitLimit>? limits)
    {
        var index = overlay.NextIndex;
        var ofRule = overlay.ChartRules.DefaultLimitsOf(opened, index);
        if (Equals(limits, ofRule?.DebitLimits))
        {
            return ofRule is null ? null : [ofRule];
        }

        if (ofRule is not null)
        {
            return [ofRule, ofRule with { Revision = 2, Before = index + 1, DebitLimits = limits }];
        }

        return [new(Time, opened.Id, Revision: 1, index, opened.Overdraft, AccountStatus.Open, Metadata: null) { DebitLimits = limits }];
    }

    private Decision Decide(ChangeAccount change)
    {
        RequireHere(change.Id);
        if (!overlay.Accounts.TryGet(change.Id, out var account))
        {
            return Decision.Refused(Refusals.AccountNotFound(change.Id));
        }

        var metadataInBlock = overlay.FindNewestMetadata(change.Id);
        if (overlay.Members is null && metadataInBlock is null && ErasedMetadata.RefusalOf(change, account, history) is { } erased)
        {
            return Decision.Refused(erased);
        }

        var metadata = metadataInBlock ?? history.NewestMetadata.GetValueOrDefault(change.Id);
        var before = account.Change?.Index ?? account.OpenedAt;
        var overdraft = change.Overdraft ?? account.Overdraft;
        var status = change.Status ?? account.Status;
        var presentLimits = overlay.LimitRules.LimitsOf(change.Id);
        var limits = LimitsAfter(change, presentLimits);
        var isSame = overdraft == account.Overdraft && status == account.Status && Equals(limits, presentLimits)
            && (change.Metadata is null || (change.Metadata.Seal is null && change.Metadata.Equals(metadata)));

        // A retry names the revision from before its own change, so it is one behind.
        var behind = account.Revision - (change.Revision ?? account.Revision);
        if (behind == 1 && isSame && IsInEffect(change))
        {
            return Decision.Repeated(before);
        }

        if (behind != 0)
        {
            return Decision.Refused(Refusals.AccountChanged(account));
        }

        if (RefusalOfLimits(change, account, presentLimits ?? Enumerable.Empty<DebitLimit>()) is { } unmeant)
        {
            return Decision.Refused(unmeant);
        }

        if (change.ThisPeriod is { } period && RefusalOfPeriod(change.Id, period) is { } stale)
        {
            return Decision.Refused(stale);
        }

        if (isSame && IsInEffect(change))
        {
            return Decision.Repeated(before);
        }

        NewMetadata? newMetadata = change.Metadata is null ? null : new NewMetadata(Commit(change.Metadata));
        var entry = new AccountChanged(Time, change.Id, account.Revision + 1, before, overdraft, status, newMetadata)
        {
            DebitLimits = limits,
        };
        return TryWithPeriods(change, entry);
    }

    private static ValueList<DebitLimit>? LimitsAfter(ChangeAccount change, ValueList<DebitLimit>? present) =>
        (change.DebitLimits ?? present) is { } limits
            ? DebitLimit.InOrder(limits.Where(limit => change.RemoveLimits?.Contains(limit.Per) != true))
            : null;

    /// <summary>Refuses a change that drops a limit without saying so, or whose new limit would cap income without saying so.</summary>
    private static Refusal? RefusalOfLimits(ChangeAccount change, Account account, IEnumerable<DebitLimit> present)
    {
        if (change.DebitLimits is not [_, ..] given)
        {
            return null;
        }

        var named = given.Select(limit => limit.Per).Concat(change.RemoveLimits ?? []);
        return present.Select(limit => limit.Per).Except(named).ToArray() is [var omitted, ..]
            ? LimitRefusals.Omitted(account.Id, omitted)
            : DebitLimit.RefusalOfSide(account.Id.Value, account.NormalSide, given, present);
    }

    /// <summary>True if a change's present period is as it asks. A reset is so only if the revision after the named one made it.</summary>
    private bool IsInEffect(ChangeAccount change)
    {
        if (change.ThisPeriod is not { } period)
        {
            return true;
        }

        return Time < period.ResetsAt
            && overlay.LimitRules.FindCounter(change.Id, period.Per) is { } counter
            && (period.Extra is null || period.Extra == counter.Extra)
            && (!period.Reset || counter.ResetRevision - 1 == change.Revision);
    }

    private Refusal? RefusalOfPeriod(AccountId id, PeriodChange period)
    {
        if (overlay.LimitRules.FindCounter(id, period.Per) is not { } counter)
        {
            return LimitRefusals.NoLimit(id, period.Per);
        }

        if (counter.EndAt(Time, overlay.Limits.Ends, calendar) is not { } end)
        {
            return LimitRefusals.DayNotBegun;
        }

        return end == period.ResetsAt ? null : LimitRefusals.OtherPeriod(id, period, end);
    }

    /// <summary>A change, followed by an entry for each period that it alters: by name, or by moving the start day while it runs.</summary>
    private Decision TryWithPeriods(ChangeAccount change, AccountChanged entry)
    {
        List<Entry>? periods = null;
        foreach (var limit in entry.DebitLimits ?? Enumerable.Empty<DebitLimit>())
        {
            if (overlay.LimitRules.FindCounter(entry.Id, limit.Per) is not { } counter)
            {
                continue;
            }

            var asked = change.ThisPeriod?.Per == limit.Per ? change.ThisPeriod : null;
            var isMoved = limit.StartDay != counter.Limit.StartDay;
            if (asked is null && !(isMoved && counter.IsRunning(Time)))
            {
                continue;
            }

            var end = isMoved ? overlay.Limits.Ends.EndOf(limit, Time, calendar) : asked!.ResetsAt;
            if (end is null || !LimitPeriods.MayEndAt(limit.Per, end.Value, Time))
            {
                return Decision.Refused(LimitRefusals.DayNotBegun);
            }

            periods ??= [];
            periods.Add(new LimitPeriodSet(Time, entry.Id, limit.Per, end.Value, asked?.Extra ?? counter.Extra, asked?.Reset ?? false));
        }

        return Decision.Try(entry, change.Metadata ?? Metadata.None) with { Following = periods };
    }
}
