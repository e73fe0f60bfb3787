using System.CommandLine;

namespace Synod.Cli;

/// <summary>The options that set or remove an account's debit limits.</summary>
internal sealed class DebitLimitOptions
{
    public Option<(LimitPeriod Per, TypedAmount Amount)[]> Limits { get; } = Parsed.Options(
        "--debit-limit", "day|month=N",
        "The most that may be debited in a period, such as day=100.00. Repeatable. The given limits replace all earlier ones.", Parse);

    public Option<bool> None { get; } = new("--no-debit-limits") { Description = "Remove the account's debit limits." };

    /// <summary>The new limits; null if neither option is given.</summary>
    public async Task<DebitLimit[]?> ReadAsync(CommandSession session, AccountId account)
    {
        if (!session.Has(Limits))
        {
            return session.Get(None) ? [] : null;
        }

        if (session.Get(None))
        {
            throw CliException.Usage("Give --debit-limit or --no-debit-limits, but not both.");
        }

        var given = session.Get(Limits);
        var present = await session.Client.ReadAccountAsync(session.Ledger, account, at: null, local: false, session.Cancel);
        if (present.DebitLimits?.FirstOrDefault(limit => given.All(typed => typed.Per != limit.Per)) is { } omitted)
        {
            session.Output.Note(
                $"Warning: this removes the limit of {Texts.Money(omitted.Amount, present.Asset)} a {Texts.Period(omitted.Per)}, "
                + $"of which {Texts.Money(omitted.Used, present.Asset)} is used. To keep a limit, give it again in the same command.");
        }

        return [.. given.Select(typed => new DebitLimit(typed.Per, typed.Amount.Of(present.Asset, session.Output)))];
    }

    private static (LimitPeriod Per, TypedAmount Amount) Parse(string text) => text.Split('=') switch
    {
        ["day", var amount] => (LimitPeriod.Day, TypedAmount.Parse(amount)),
        ["month", var amount] => (LimitPeriod.Month, TypedAmount.Parse(amount)),
        _ => throw new FormatException("Write a limit as day=100.00 or month=500.00."),
    };
}
