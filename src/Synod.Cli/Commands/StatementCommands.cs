using System.CommandLine;
using System.Globalization;
using System.Numerics;
using System.Text;
using Spectre.Console;
using Synod.Client;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary><c>synod statement</c>: get an account's balance with all postings that led to it, and verify it without any service.</summary>
internal static class StatementCommands
{
    public static Command Build(CommonOptions options) => new(
        "statement", "Show account statements, and get and verify balance proofs with history.")
    {
        BuildShow(options),
        BuildGet(options),
        BuildList(options),
        BuildVerify(options),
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

    private static Command BuildGet(CommonOptions options)
    {
        var id = Parsed.Argument("ACCOUNT", "The account id.", AccountId.Parse);
        var after = Parsed.Option(
            "--after", "FILE", "Start where this earlier balance proof ended. Default: the account's opening.", Parsed.FileName);
        var index = Parsed.Option("--from", "INDEX", "Start at the balance with this index in 'statement list'.", Parsed.Whole<ulong>);
        var isBalanceOnly = new Option<bool>("--balance-only") { Description = "Prove only the balance, without its history." };
        var output = ProofFiles.OutputOption();
        var witnessed = WitnessOptions.Witnessed();
        var command = new Command("get", "Get a proof of an account's current balance, with a history that provably omits nothing.")
        {
            id, options.Ledger, after, index, isBalanceOnly, output, witnessed,
        };
        return options.Online(command).Does(options, async session =>
        {
            var client = session.ClientForProofs(witnessed);
            var account = session.Get(id);
            var earlier = session.Get(after);
            if (new[] { earlier is not null, session.Has(index), session.Get(isBalanceOnly) }.Count(isNamed => isNamed) > 1)
            {
                throw CliException.Usage("Give only one of --after, --from and --balance-only.");
            }

            var from = earlier is null ? session.Get(index) : EndOf(earlier);
            var (file, statement) = await ProofFiles.SaveAsync(session, output, earlier is null ? [] : [earlier], async () =>
                session.Get(isBalanceOnly)
                    ? await client.ReadBalanceProofAsync(session.Ledger, account, session.Cancel)
                    : await client.ReadStatementProofAsync(session.Ledger, account, from, session.Cancel));
            session.Output.Result(new SavedStatement(account.Value, file, statement), CliJson.Default.SavedStatement, _ =>
                session.Host.Out.Write(file is null ? statement : $"The statement of {account} is in {file}.\n"));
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

    private static Command BuildVerify(CommonOptions options)
    {
        var path = Parsed.Argument("FILE", "The balance proof file, from 'statement get'.", Parsed.FileName);
        var keys = KeyOption.Create(true, "A trusted verifier key of the ledger, or a file of such keys.");
        var witnesses = WitnessOptions.Policy();
        return new Command("verify", "Verify a balance proof and its history offline.") { path, keys, witnesses }
            .Does(options, session =>
            {
                var policy = WitnessOptions.Read(session.Get(witnesses));
                var statement = ProofFiles.Verify(session, path, keys, (file, trusted) => LedgerStatement.Verify(file, trusted, policy));
                session.Output.Result(Describe(statement), CliJson.Default.StatementReport, console => Write(console, statement));
                return Task.FromResult(ExitCode.Ok);
            });
    }

    // The position of the entry with which an earlier statement ended.
    private static ulong EndOf(string path)
    {
        try
        {
            return ReceiptBundle.Parse(Encoding.UTF8.GetString(ProofFiles.Read(path))).Parts[^1].Index;
        }
        catch (FormatException exception)
        {
            throw CliException.Usage($"{path} is not a balance proof from 'synod statement get': {exception.Message}", exception);
        }
    }

    private static StatementReport Describe(LedgerStatement statement)
    {
        var (end, proof) = statement.End;
        var isNamed = ShardOrigin.TryParse(proof.Checkpoint.Origin, out var origin);
        return new StatementReport(
            true, isNamed ? origin.Shard.Ledger.Value : proof.Checkpoint.Origin, isNamed ? $"{origin.Shard.Number}" : "?", end.Id.Value,
            end.Asset.Value, statement.Begin is { } begin ? Describe(begin.Entry, begin.Proof) : null,
            [.. statement.Postings.Select(posting => new ProvenPosting(
                posting.Proven.Proof.Index, posting.Proven.Entry.Timestamp.ToString(), posting.Proven.Entry.EffectiveAt.ToString(),
                ReceiptText.TransactionOf(posting.Proven.Entry)!, posting.Debits.ToString(CultureInfo.InvariantCulture),
                posting.Credits.ToString(CultureInfo.InvariantCulture)))],
            Describe(end, proof), ReceiptText.SignersOf(proof), CosignatureReport.Of(proof));
    }

    private static StatedBalance Describe(Entry entry, VerifiedReceipt proof) =>
        new(proof.Index, entry.Timestamp.ToString(), BalanceOf(entry).ToString(CultureInfo.InvariantCulture));

    // An account begins with a balance of zero.
    private static BigInteger BalanceOf(Entry entry) =>
        entry is BalanceStated stated ? stated.Totals.Balance(stated.NormalSide) : BigInteger.Zero;

    private static void Write(IAnsiConsole console, LedgerStatement statement)
    {
        var report = Describe(statement);
        var asset = statement.End.Entry.Asset;
        console.WriteFields(
        [
            ("verified", "yes"),
            ("ledger", $"{report.Ledger}, shard {report.Shard}"),
            ("account", report.Account),
            ("begins", statement.Begin is { Entry: var begin }
                ? $"{begin.Timestamp} with {Texts.Money(BalanceOf(begin), asset)}"
                : null),
            ("ends", $"{report.End.Timestamp} with {Texts.Money(BalanceOf(statement.End.Entry), asset)}"),
            ("signed by", report.SignedBy),
            .. CosignatureReport.Fields(report.Witnesses),
        ]);
        if (statement.Postings.Count > 0)
        {
            console.WriteTable(
                ["counts from", "transaction", ">debit", ">credit"],
                statement.Postings.Zip(report.Postings, (posting, line) => new[]
                {
                    line.EffectiveAt, line.Transaction, Side(posting.Debits, asset), Side(posting.Credits, asset),
                }));
        }
    }

    private static string Side(BigInteger amount, Asset asset) => amount.IsZero ? "" : Texts.Money(amount, asset);
}
