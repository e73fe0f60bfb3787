using System.CommandLine;
using Synod.Client;

namespace Synod.Cli;

/// <summary>The options that change an account's debit limits, and the changes that they mean for an account as it was read.</summary>
internal sealed class DebitLimitOptions
{
    private readonly Option<TypedLimit[]> _set = Parsed.Options(
        "--set-limit", "LIMIT",
        "Set or change one debit limit, and keep the rest: day=100.00, week=100.00,start=7,warn=80, or month=none. Repeatable.",
        TypedLimit.Parse);

    private readonly Option<TypedExtra[]> _extra = Parsed.Options(
        "--extra", "PERIOD=N",
        "Allow this much beyond a limit until it resets, such as week=50.00. It replaces an earlier extra. Repeatable.", ParseExtra);

    private readonly Option<LimitPeriod[]> _reset = Parsed.Options(
        "--reset-used", "day|week|month", "Set the used amount of this limit to 0. Repeatable.", TypedLimit.ParsePeriod);

    private readonly Option<TypedLimit[]> _replace = Parsed.Options(
        "--debit-limit", "LIMIT", "Give all debit limits anew, such as day=100.00. It must name each present one. Repeatable.",
        ParseWholeLimit);

    private readonly Option<bool> _none = new("--no-debit-limits") { Description = "Remove the account's debit limits." };

    private readonly Option<bool> _capsIncoming = CapsIncomingOption();

    public IEnumerable<Option> Options => [_set, _extra, _reset, _replace, _none, _capsIncoming];

    public static Option<bool> CapsIncomingOption() => new("--caps-incoming")
    {
        Description = "Confirm a new limit of an account with the normal side debit, where it caps what comes in.",
    };

    /// <summary>True if the change depends on the account's present limits or its asset.</summary>
    public bool NeedAccount(CommandSession session) => session.Has(_replace) || KeepOtherLimits(session) || ChangePeriods(session);

    /// <summary>True with <c>--set-limit</c>, which sends back the limits that it does not name.</summary>
    public bool KeepOtherLimits(CommandSession session) => session.Has(_set);

    public bool RemoveAll(CommandSession session) => session.Get(_none);

    /// <summary>The periods of the limits that <c>--set-limit</c> removes; null for none.</summary>
    public LimitPeriod[]? RemovalsOf(CommandSession session) =>
        Given(session, _set).Where(typed => typed.IsRemoval).Select(typed => typed.Per).ToArray() is [_, ..] periods ? periods : null;

    /// <exception cref="CliException">The options contradict each other.</exception>
    public void Check(CommandSession session)
    {
        string?[] ways =
        [
            session.Has(_set) ? _set.Name : null,
            session.Has(_replace) ? _replace.Name : null,
            session.Get(_none) ? _none.Name : null,
        ];
        if (ways.OfType<string>().ToArray() is [var first, var second, ..])
        {
            throw CliException.Usage($"Give {first} or {second}, but not both.");
        }

        RequireDistinct(_set, Given(session, _set).Select(typed => typed.Per));
        RequireDistinct(_replace, Given(session, _replace).Select(typed => typed.Per));
        RequireDistinct(_extra, Given(session, _extra).Select(typed => typed.Per));
    }

    /// <summary>All limits that the account is to have; null to leave them as they are.</summary>
    public DebitLimit[]? LimitsOf(CommandSession session, AccountDetails account)
    {
        if (session.Get(_none))
        {
            return [];
        }

        if (session.Has(_replace))
        {
            RequireSettings(session.Get(_replace), account);
            return Array.ConvertAll(
                session.Get(_replace), typed => typed.ApplyTo(NewLimit(session, typed.Per), account.Asset, session.InMinorUnits));
        }

        if (!session.Has(_set))
        {
            return null;
        }

        var limits = (account.DebitLimits ?? []).ToDictionary(limit => limit.Per, limit => limit.ToLimit());
        foreach (var typed in session.Get(_set))
        {
            if (typed.IsRemoval)
            {
                limits.Remove(typed.Per);
                continue;
            }

            var present = typed.Amount is null
                ? RequireLimit(account, typed.Per).ToLimit()
                : limits.GetValueOrDefault(typed.Per, NewLimit(session, typed.Per));
            limits[typed.Per] = typed.ApplyTo(present, account.Asset, session.InMinorUnits);
        }

        return [.. limits.Values];
    }

    /// <summary>One change for each limit whose present period is changed.</summary>
    public PeriodChange[] PeriodChangesOf(CommandSession session, AccountDetails account)
    {
        var extras = Given(session, _extra).ToDictionary(typed => typed.Per, typed => typed.Amount);
        var resets = Given(session, _reset);
        return
        [
            .. extras.Keys.Union(resets).Order().Select(period => new PeriodChange(period, RequireLimit(account, period).ResetsAt)
            {
                Extra = extras.GetValueOrDefault(period)?.Of(account.Asset, session.InMinorUnits),
                Reset = resets.Contains(period),
            }),
        ];
    }

    private bool ChangePeriods(CommandSession session) => session.Has(_extra) || session.Has(_reset);

    private static T[] Given<T>(CommandSession session, Option<T[]> option) => session.Get(option) ?? [];

    private DebitLimit NewLimit(CommandSession session, LimitPeriod period) =>
        new(period, Amount.Zero) { CapsIncoming = session.Get(_capsIncoming) };

    private static DebitLimitUsage RequireLimit(AccountDetails account, LimitPeriod period)
    {
        var name = LimitPeriods.NameOf(period);
        return account.DebitLimits?.FirstOrDefault(limit => limit.Per == period)
            ?? throw CliException.Usage($"Account '{account.Id}' has no limit per {name}. Set one first, with --set-limit {name}=AMOUNT.");
    }

    private static void RequireSettings(TypedLimit[] given, AccountDetails account)
    {
        foreach (var limit in account.DebitLimits ?? [])
        {
            if (Array.Find(given, typed => typed.Per == limit.Per)?.OmittedSettingsOf(limit).ToArray() is [_, ..] settings)
            {
                throw CliException.Usage(
                    $"The limit per {LimitPeriods.NameOf(limit.Per)} has {string.Join(" and ", settings)}, which --debit-limit omits. "
                    + "Use --set-limit to keep such settings, or remove them with start=1 and warn=none.");
            }
        }
    }

    public static void RequireDistinct(Option option, IEnumerable<LimitPeriod> periods)
    {
        if (periods.GroupBy(period => period).FirstOrDefault(same => same.Count() > 1) is { } repeated)
        {
            throw CliException.Usage($"Give at most one {option.Name} per {LimitPeriods.NameOf(repeated.Key)}.");
        }
    }

    private static TypedLimit ParseWholeLimit(string text) => TypedLimit.Parse(text) is { Amount: not null } limit
        ? limit
        : throw new FormatException("--debit-limit needs an amount, as in day=100.00. To change or remove one limit, use --set-limit.");

    private static TypedExtra ParseExtra(string text) => text.Split('=') switch
    {
        [var period, "none"] => new(TypedLimit.ParsePeriod(period), TypedAmount.Parse("0")),
        [var period, var amount] => new(TypedLimit.ParsePeriod(period), TypedAmount.Parse(amount)),
        _ => throw new FormatException("Write the limit's period and the extra amount, as in week=50.00."),
    };

    private sealed record TypedExtra(LimitPeriod Per, TypedAmount Amount);
}
