using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod statement</c>: get an account's balance with all postings that led to it, and verify it without any service.</summary>
internal static class StatementCommands
{
    public static Command Build(CommonOptions options) => new(
        "statement", "Show account statements, and get and verify balance proofs with history.")
    {
        BuildShow(options),
        new StatementGetCommand().Build(options),
        BuildList(options),
        new StatementVerifyCommand().Build(options),
    };

    private static Command BuildShow(CommonOptions options)
    {
        var id = Parsed.Argument("ID", "The account id.", AccountId.Parse);
        var dates = new PeriodOptions();
        var lines = new ListOptions("lines");
        dates.Period.Aliases.Add("--month");
        var command = new Command(
            "show", "Show an account statement: a period's opening and closing balances, and its postings, newest first.")
        {
            id, options.Ledger, dates.Period, dates.From, dates.Before, lines.Limit, lines.Csv.Flag, lines.Csv.Output, lines.Csv.Bom,
        };
        return options.Online(command).Does(options, async session =>
        {
            if (!session.Has(dates.Period) && !session.Has(dates.From) && !session.Has(dates.Before))
            {
                throw CliException.Usage("A statement needs a period, such as --period 2026-11.");
            }

            var client = session.Client;
            var account = session.Get(id);
            var period = await dates.ReadAsync(session);
            await lines.PrintAsync(
                session,
                size => client.ReadStatementAsync(session.Ledger, account, period.From, period.Before, size, session.Cancel),
                async (most, _) => AccountCommands.Show(
                    session,
                    await AccountCommands.ReadAsync(
                        session, most,
                        (size, cursor) => client.ReadPeriodStatementAsync(session.Ledger, account, period, size, cursor, session.Cancel)),
                    StatementOrder.NewestDateFirst, await session.ShownCalendarAsync()));
        });
    }

    private static Command BuildList(CommonOptions options)
    {
        var id = Parsed.Argument("ACCOUNT", "The account id.", AccountId.Parse);
        var limit = new ListOptions("balances").Limit;
        var command = new Command("list", "List the balances at which earlier balance proofs ended, newest first.")
        {
            id, options.Ledger, limit,
        };
        return options.Online(command).Does(options, async session =>
        {
            var client = session.Client;
            var most = session.Get(limit);
            var account = await client.ReadAccountAsync(session.Ledger, session.Get(id), cancellationToken: session.Cancel);
            var calendar = await session.ShownCalendarAsync();
            var balances = await ListOptions.TakeAsync(
                session, client.ListStatedBalancesAsync(session.Ledger, account.Id, ListOptions.PageFor(most)), most);
            session.Output.Result(balances, SynodJson.Default.IReadOnlyListStatedBalanceDetails, console => console.WriteTable(
                [">index", "stated", ">balance"],
                balances.Select(stated => new[]
                {
                    $"{stated.Index}", calendar.Show(stated.Timestamp), Texts.Money(stated.Balance, account.Asset),
                })));
        });
    }
}
