using System.Globalization;
using System.Numerics;
using System.Text.Json.Serialization.Metadata;
using Spectre.Console;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod balances</c>: sums over accounts, now, at a date or of a period.</summary>
internal static class BalancesCommand
{
    public static Command Build(CommonOptions options)
    {
        var prefix = PrefixArgument.Create();
        var match = ListOptions.CreateMatch();
        var group = Parsed.Option(
            "--group", "N|account",
            "Group by this many leading segments of the account id: with 2, sellers:eu:17 counts in sellers:eu. "
            + "Pass 'account' for a trial balance.",
            ParseGroup);
        var at = TypedDate.AtOption();
        var dates = new PeriodOptions();
        var csv = new CsvOptions("Print CSV for a spreadsheet.");
        var command = new Command("balances", "Sum account balances by asset, across all shards at one point in time.")
        {
            prefix, options.Ledger, match, group, at, dates.Period, dates.From, dates.Before, csv.Flag, csv.Output, csv.Bom,
        };
        return options.Online(command).Does(options, async session =>
        {
            var time = await TypedDate.InAsync(session, session.Get(at));
            var (from, before) = await dates.EndsAsync(session);
            if (time is not null && (from ?? before) is not null)
            {
                throw CliException.Usage("--at cannot be combined with --period, --effective-from or --effective-before.");
            }

            var query = new BalanceQuery { Prefix = session.Get(prefix), Match = session.Get(match), Group = session.Get(group) };
            var isTrial = query.Group == SynodClient.EachAccount;
            await (from is { } begin
                ? PrintAsync(
                    session, csv,
                    session.Client.SumPeriodBalancesAsync(session.Ledger, new LedgerPeriod(begin, before), query, session.Cancel),
                    SynodJson.Default.IReadOnlyListPeriodBalance, isTrial ? WriteTrialBalance : Write)
                : PrintAsync(
                    session, csv,
                    session.Client.SumBalancesAsync(session.Ledger, query, time, before, session.Cancel),
                    SynodJson.Default.IReadOnlyListGroupBalance, isTrial ? WriteTrialBalance : Write));
        });
    }

    private static async Task PrintAsync<T>(
        CommandSession session, CsvOptions csv, ApiList<T> list, JsonTypeInfo<IReadOnlyList<T>> type, Action<IAnsiConsole, T[]> write)
    {
        if (csv.IsGiven(session))
        {
            await csv.PrintAsync(session, list);
            return;
        }

        var balances = await list.ToArrayAsync(session.Cancel);
        session.Output.Result(balances, type, console => write(console, balances));
    }

    private static void Write(IAnsiConsole console, GroupBalance[] balances) => console.WriteTable(
        ["group", "asset", ">accounts", ">debits", ">credits", ">credits - debits"],
        balances.Select(b => Row([b.Group, b.Asset.Value, Texts.Number(b.Accounts)], b.Asset, b.Debits, b.Credits, b.Balance)));

    private static void Write(IAnsiConsole console, PeriodBalance[] balances) => console.WriteTable(
        ["group", "asset", ">accounts", ">opening", ">debits", ">credits", ">credits - debits", ">closing"],
        balances.Select(b => Row(
            [b.Group, b.Asset.Value, Texts.Number(b.Accounts)], b.Asset, b.Opening, b.Debits, b.Credits, b.Balance, b.Closing)));

    private static void WriteTrialBalance(IAnsiConsole console, GroupBalance[] balances) => WriteTrialBalance(
        console, [.. balances.Select(b => new PeriodBalance(b.Group, b.Asset, b.Accounts, 0, b.Debits, b.Credits, b.Balance, b.Balance))]);

    // Each balance is in the debit or the credit column. A row of totals ends each asset.
    private static void WriteTrialBalance(IAnsiConsole console, PeriodBalance[] balances)
    {
        var rows = new List<string[]>();
        foreach (var accounts in balances.GroupBy(b => b.Asset).OrderBy(same => same.Key.Value, StringComparer.Ordinal))
        {
            var asset = accounts.Key;
            var totals = new BigInteger[6];
            foreach (var b in accounts)
            {
                BigInteger[] amounts = [Side(-b.Opening), Side(b.Opening), b.Debits, b.Credits, Side(-b.Closing), Side(b.Closing)];
                rows.Add(Row([b.Group, asset.Value], asset, amounts));
                totals = [.. totals.Zip(amounts, BigInteger.Add)];
            }

            rows.Add(Row(["(total)", asset.Value], asset, totals));
        }

        console.WriteTable(
            ["account", "asset", ">opening debit", ">opening credit", ">debits", ">credits", ">closing debit", ">closing credit"], rows);

        static BigInteger Side(BigInteger balance) => BigInteger.Max(balance, 0);
    }

    private static string[] Row(string[] texts, Asset asset, params BigInteger[] amounts) => [.. texts, .. amounts.Select(asset.ToMajor)];

    private static int ParseGroup(string text) =>
        text == "account" ? SynodClient.EachAccount
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var parts) && parts is >= 1 and <= AccountId.MaxLength
            ? parts
            : throw new FormatException($"Use 'account', or a number of id segments from 1 to {AccountId.MaxLength}.");
}
