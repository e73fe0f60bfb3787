using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod account history</c>: an account's balance over time.</summary>
internal static class HistoryCommand
{
    public static Command Build(CommonOptions options)
    {
        var id = Parsed.Argument("ID", "The account id.", AccountId.Parse);
        var by = Parsed.OneOf(
            "--by",
            "The interval between balances. Default: day.", [("day", HistoryStep.Day), ("month", HistoryStep.Month)], "day");
        var dates = new PeriodOptions();
        var lines = new ListOptions("days or months");
        var command = new Command("history", "Show an account's balance after each day or month with postings, newest first.")
        {
            id, options.Ledger, by, dates.Period, dates.From, dates.Before, lines.Limit, lines.Csv.Flag, lines.Csv.Output, lines.Csv.Bom,
        };
        return options.Online(command).Does(options, async session =>
        {
            var account = session.Get(id);
            var period = await dates.ReadAsync(session);
            await lines.PrintAsync(
                session,
                size => session.Client.ReadBalanceHistoryAsync(session.Ledger, account, session.Get(by), period, size, session.Cancel),
                async (count, list) => await ShowAsync(session, account, await ListOptions.TakeAsync(session, list, count)));
        });
    }

    private static async Task ShowAsync(CommandSession session, AccountId account, HistoryBalance[] steps)
    {
        var asset = await new AccountAssets(session).OfAsync(account, session.Cancel);
        session.Output.Result(steps, SynodJson.Default.IReadOnlyListHistoryBalance, console => console.WriteTable(
            ["period", ">debits", ">credits", ">balance"],
            steps.Select(step => new[]
            {
                step.Period, Texts.Money(step.Debits, asset), Texts.Money(step.Credits, asset), Texts.Money(step.Balance, asset),
            })));
    }
}
