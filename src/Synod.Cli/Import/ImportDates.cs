using System.CommandLine;
using Synod.Client;

namespace Synod.Cli;

/// <summary>Reads the dates of an <see cref="ImportLedger"/> from the command line and the service.</summary>
internal static class ImportDates
{
    /// <summary><c>--effective DATE</c></summary>
    public static Option<TypedDate?> EffectiveOption()
    {
        var option = TypedDate.EffectiveOption();
        option.Description = "The effective date for lines that fall into a closed period. Default: they are refused.";
        return option;
    }

    /// <summary>An existing ledger.</summary>
    /// <exception cref="CliException">The date is in the closed period itself.</exception>
    public static async Task<ImportLedger> OfAsync(CommandSession session, LedgerDetails details, TypedDate? effective)
    {
        Timestamp? date = effective is null ? null : await effective.InAsync(session, details.Name);
        var calendar = TypedDate.CalendarOf(details);
        return date < details.ClosedBefore
            ? throw CliException.Usage(
                $"--effective: {effective!.Text} is in the closed period, which ends at {calendar.Show(details.ClosedBefore)}.")
            : new ImportLedger(details.Name, calendar, details.ClosedBefore, date) { Layout = new(details.Shards, details.Together) };
    }
}
