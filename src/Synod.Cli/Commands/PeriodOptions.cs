using System.CommandLine;
using Synod.Client;

namespace Synod.Cli;

/// <summary>The effective dates that a command is about: <c>--period</c>, or its two ends.</summary>
internal sealed class PeriodOptions
{
    public Option<string?> Period { get; } = Parsed.Option<string?>(
        "--period", "PERIOD", "A day, month, quarter or year in the ledger's time zone: 2026-11-30, 2026-11, 2026-Q4, 2026.",
        text => LedgerCalendar.OfUtc.TryParsePeriod(text, out _, out _)
            ? text
            : throw new FormatException("Use a period such as 2026-11-30, 2026-11, 2026-Q4 or 2026, from 1970 on."));

    public Option<TypedDate?> From { get; } = TypedDate.EffectiveFromOption();

    public Option<TypedDate?> Before { get; } = TypedDate.EffectiveBeforeOption();

    /// <summary><c>--time-zone NAME</c>, which is UTC by default.</summary>
    public static Option<string> TimeZoneOption(string description) => Parsed.Option(
        "--time-zone", "NAME", description,
        text => LedgerCalendar.TryFindName(text, out var exact)
            ? exact
            : throw new FormatException("Unknown time zone. Use an IANA name such as Europe/Prague or America/New_York."),
        () => LedgerCalendar.Utc);

    /// <summary>The two ends; null for one that was not given.</summary>
    public async Task<(Timestamp? From, Timestamp? Before)> EndsAsync(CommandSession session)
    {
        if (session.Get(Period) is not { } text)
        {
            return (await TypedDate.InAsync(session, session.Get(From)), await TypedDate.InAsync(session, session.Get(Before)));
        }

        if (session.Has(From) || session.Has(Before))
        {
            throw CliException.Usage("--period cannot be combined with --effective-from or --effective-before.");
        }

        try
        {
            var (from, before) = await session.Client.ReadPeriodAsync(session.Ledger, text, session.Cancel);
            return (from, before);
        }
        catch (Exception exception) when (exception is FormatException or TimeZoneNotFoundException)
        {
            throw CliException.Usage(exception.Message, exception);
        }
    }

    /// <summary>The period; all dates if none was given.</summary>
    public async Task<LedgerPeriod> ReadAsync(CommandSession session)
    {
        var (from, before) = await EndsAsync(session);
        return new LedgerPeriod(from ?? default, before);
    }
}
