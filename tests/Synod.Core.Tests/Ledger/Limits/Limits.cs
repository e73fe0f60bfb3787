namespace Synod.Ledger.Tests;

/// <summary>Short forms for tests of debit limits. Their times are seconds from 1 January 1970, whose month has 31 days.</summary>
internal static class Limits
{
    public const long Day = 86_400;
    public const long February = 31 * Day;

    /// <summary>The first Monday. 1 January 1970 was a Thursday.</summary>
    public const long Monday = 4 * Day;

    /// <summary>The shard of <see cref="Wallets"/> in UTC, at second 3. Ada has 10,000, and may spend 100 a day and 250 a month.</summary>
    public static TestShard OpenLimited()
    {
        var shard = Wallets.Open();
        shard.Calendar = LedgerCalendar.OfUtc;
        return shard.Have(Wallets.TopUp("in", 10_000), Limit(100, 250)).Next(3);
    }

    public static ChangeAccount Limit(UInt128? day, UInt128? month = null, string account = "ada") =>
        Set([.. Of(LimitPeriod.Month, month), .. Of(LimitPeriod.Day, day)]) with { Id = Make.Account(account) };

    public static DebitLimit Per(LimitPeriod period, UInt128 amount, int? start = null, int? warn = null) =>
        new(period, new(amount)) { StartDay = start, WarnAtPercent = warn };

    /// <summary>Gives Ada these limits, and removes her others.</summary>
    public static ChangeAccount Set(params DebitLimit[] limits) => new(Make.Account("ada"), null)
    {
        DebitLimits = limits,
        RemoveLimits = [.. LimitPeriods.InOrder.Except(limits.Select(limit => limit.Per))],
    };

    /// <summary>Changes the present period of one of Ada's limits.</summary>
    public static ChangeAccount ThisPeriod(int revision, LimitPeriod period, long resetsAt, UInt128? extra = null, bool reset = false) =>
        new(Make.Account("ada"), revision)
        {
            ThisPeriod = new(period, Make.At(resetsAt)) { Extra = extra is { } more ? new Amount(more) : null, Reset = reset },
        };

    public static SubmitTransaction AsCorrection(this SubmitTransaction transaction) => transaction with { PastLimits = true };

    /// <summary>Executes a command that must succeed, and lists the kinds of the entries that it added.</summary>
    public static string KindsOf(this TestShard shard, Command command)
    {
        var before = shard.Draft.EntryCount;
        return string.Join(' ', shard.Have(command).Draft.Effects.Skip(before).Select(effect => EntryCodec.Encode(effect.Entry)[1]));
    }

    public static SubmitTransaction Instead(this SubmitTransaction successor, string replaced) =>
        successor with { Replaces = Make.Id(replaced) };

    /// <summary>Commits the block in hand, and lists what an account has used of each limit at that block's time.</summary>
    public static string Used(this TestShard shard, string account = "ada") =>
        string.Join(' ', shard.Usages(account).Select(usage => usage.Used));

    /// <summary>Commits the block in hand, and reads an account's limits at that block's time.</summary>
    public static IReadOnlyList<DebitLimitUsage> Usages(this TestShard shard, string account = "ada")
    {
        var time = shard.Draft.Timestamp;
        shard.Next(time.Microseconds / 1_000_000);
        return shard.State.LimitsOf(Make.Account(account))?.At(time, shard.Calendar) ?? [];
    }

    /// <summary>Executes a command that a limit must refuse.</summary>
    public static Refusal Exceeds(this TestShard shard, Command command)
    {
        var why = Assert.IsType<Outcome.Refused>(shard.Do(command)).Why;
        Assert.Equal(RefusalCode.DebitLimitExceeded, why.Code);
        return why;
    }

    private static DebitLimit[] Of(LimitPeriod period, UInt128? amount) => amount is { } most ? [new(period, new(most))] : [];
}
