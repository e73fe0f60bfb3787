namespace Synod.Ledger.Tests;

/// <summary>Short forms for tests of debit limits. Their times are seconds from 1 January 1970, whose month has 31 days.</summary>
internal static class Limits
{
    public const long Day = 86_400;
    public const long February = 31 * Day;

    /// <summary>The shard of <see cref="Wallets"/> in UTC, at second 3. Ada has 10,000, and may spend 100 a day and 250 a month.</summary>
    public static TestShard OpenLimited()
    {
        var shard = Wallets.Open();
        shard.Calendar = LedgerCalendar.OfUtc;
        return shard.Have(Wallets.TopUp("in", 10_000), Limit(100, 250)).Next(3);
    }

    public static ChangeAccount Limit(UInt128? day, UInt128? month = null, string account = "ada") => new(Make.Account(account), null)
    {
        DebitLimits = [.. Of(LimitPeriod.Month, month), .. Of(LimitPeriod.Day, day)],
    };

    public static SubmitTransaction Instead(this SubmitTransaction successor, string replaced) =>
        successor with { Replaces = Make.Id(replaced) };

    /// <summary>Commits the block in hand, and lists what an account has used of each limit at that block's time.</summary>
    public static string Used(this TestShard shard, string account = "ada")
    {
        var time = shard.Draft.Timestamp;
        shard.Next(time.Microseconds / 1_000_000);
        var usages = shard.State.LimitsOf(Make.Account(account))?.At(time, shard.Calendar) ?? [];
        return string.Join(' ', usages.Select(usage => usage.Used));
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
