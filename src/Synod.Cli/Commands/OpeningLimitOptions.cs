using System.CommandLine;

namespace Synod.Cli;

/// <summary>The options that give a new account its debit limits.</summary>
internal sealed class OpeningLimitOptions
{
    public Option<TypedLimit[]> Limits { get; } = Parsed.Options(
        "--debit-limit", "LIMIT", "A debit limit, such as day=100.00 or week=100.00,start=7,warn=80. Repeatable.", ParseLimit);

    public Option<bool> CapsIncoming { get; } = DebitLimitOptions.CapsIncomingOption();

    /// <exception cref="CliException">Two limits have the same period.</exception>
    public DebitLimit[] LimitsOf(CommandSession session, Asset asset)
    {
        var given = session.Get(Limits) ?? [];
        DebitLimitOptions.RequireDistinct(Limits, given.Select(typed => typed.Per));
        var blank = new DebitLimit { CapsIncoming = session.Get(CapsIncoming) };
        return Array.ConvertAll(given, typed => typed.ApplyTo(blank with { Per = typed.Per }, asset, session.InMinorUnits));
    }

    private static TypedLimit ParseLimit(string text) => TypedLimit.Parse(text) is { Amount: not null } limit
        ? limit
        : throw new FormatException("--debit-limit needs an amount, as in day=100.00.");
}
