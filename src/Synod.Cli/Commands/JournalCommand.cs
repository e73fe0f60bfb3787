using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod journal</c>: the postings of a period, for other accounting programs.</summary>
internal static class JournalCommand
{
    public static Command Build(CommonOptions options)
    {
        var dates = new PeriodOptions();
        var csv = new CsvOptions("Print CSV. This is the default.");
        var command = new Command("journal", "Print the postings of a period as CSV, oldest first, with two lines for each transfer.")
        {
            options.Ledger, dates.Period, dates.From, dates.Before, csv.Flag, csv.Output, csv.Bom,
        };
        return options.Online(command).Does(options, async session =>
        {
            var lines = session.Client.ReadJournalAsync(session.Ledger, await dates.ReadAsync(session), cancellationToken: session.Cancel);
            await (session.Output.IsJson && !csv.IsGiven(session) ? PrintJsonAsync(session, lines) : csv.PrintAsync(session, lines));
        });
    }

    // A journal may be larger than memory. Nothing is printed before the first answer, so that a refusal is one JSON document too.
    private static async Task PrintJsonAsync(CommandSession session, ApiList<JournalLine> lines)
    {
        var isFirst = true;
        await foreach (var line in lines)
        {
            session.Host.Out.Write((isFirst ? "[" : ",") + CommandOutput.ToJson(line, SynodJson.Default.JournalLine));
            isFirst = false;
        }

        session.Host.Out.WriteLine(isFirst ? "[]" : "]");
    }
}
