using System.CommandLine;
using System.Globalization;
using System.Numerics;
using Spectre.Console;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary><c>synod statement verify</c>: verifies a statement of any size in fixed memory, without any service.</summary>
internal sealed class StatementVerifyCommand
{
    private readonly Argument<string[]> _paths = Parsed.Arguments(
        "FILE", "The file from 'statement get', or the statement's files in their order.", ArgumentArity.OneOrMore.MaximumNumberOfValues,
        Parsed.FileName);

    private readonly Option<string[]> _keys = KeyOption.Create(true, "A trusted verifier key of the ledger, or a file of such keys.");
    private readonly Option<string> _witnesses = WitnessOptions.Policy();

    private readonly Option<AccountId> _account = Parsed.Option(
        "--account", "ID", "Refuse a statement that is not of this account, of --ledger and of the given period.", AccountId.Parse);

    private readonly Option<string?> _period = new PeriodOptions().Period;
    private readonly Option<string> _timeZone = PeriodOptions.TimeZoneOption("The ledger's time zone, for --period. Default: UTC.");

    private readonly Option<ulong> _from = Parsed.Option(
        "--from", "INDEX", "Without --period: the index of the first balance. Default: the account's opening.", Parsed.Whole<ulong>);

    private readonly Option<ulong?> _to = Parsed.Option<ulong?>(
        "--to", "INDEX", "Without --period: the index of the last balance. Default: any.", text => Parsed.Whole<ulong>(text));

    private readonly Option<string> _postings = Parsed.Option(
        "--postings", "FILE", "Write the postings to this CSV file, if the statement verifies.", Parsed.FileName);

    public Command Build(CommonOptions options)
    {
        _period.Aliases.Add("--month");
        var command = new Command("verify", "Verify offline that a statement is genuine and omits no posting.")
        {
            _paths, _keys, _witnesses, options.OptionalLedger, _account, _period, _timeZone, _from, _to, _postings,
        };
        return command.Does(options, session =>
        {
            Run(session, ReadExpected(session, options));
            return Task.FromResult(ExitCode.Ok);
        });
    }

    private ExpectedStatement? ReadExpected(CommandSession session, CommonOptions options)
    {
        var hasIndex = session.Has(_from) || session.Has(_to);
        if (!session.Has(_account))
        {
            return hasIndex || session.Has(_period) || session.Has(_timeZone) || session.Has(options.OptionalLedger)
                ? throw CliException.Usage("Give --account too, since the ledger, the account and the period are checked together.")
                : null;
        }

        var ledger = session.OptionalLedger ?? throw CliException.Usage("--account needs --ledger.");
        if (session.Get(_period) is not { } period)
        {
            return ExpectedStatement.OfRecorded(ledger, session.Get(_account), session.Get(_from), session.Get(_to));
        }

        if (hasIndex)
        {
            throw CliException.Usage("--period cannot be combined with --from or --to.");
        }

        try
        {
            return ExpectedStatement.OfPeriod(ledger, session.Get(_account), period, session.Get(_timeZone));
        }
        catch (ArgumentException exception)
        {
            throw CliException.Usage($"In this time zone, {period} begins before 1970.", exception);
        }
    }

    private void Run(CommandSession session, ExpectedStatement? expected)
    {
        var paths = session.Get(_paths);
        var verifier = new StatementVerifier(expected, KeyOption.Read(session.Get(_keys)), WitnessOptions.Read(session.Get(_witnesses)));
        using var postings = new StatementPostings(session.Get(_postings), [.. paths, .. session.Get(_keys)]);
        var statement = Verify(verifier, paths, postings);
        postings.Complete();
        if (postings.Listed is null && !session.Has(_postings))
        {
            session.Output.NoteAfterResult("The statement has too many postings to show. To get them, give --postings FILE.");
        }

        var report = Describe(statement, postings.Listed);
        session.Output.Result(report, CliJson.Default.StatementReport, console => Write(console, statement, report));
    }

    private static VerifiedStatement Verify(StatementVerifier verifier, string[] paths, StatementPostings postings)
    {
        try
        {
            foreach (var piece in paths.SelectMany(ProofFiles.ReadInPieces))
            {
                postings.Add(verifier.Add(piece));
            }

            return verifier.Finish();
        }
        catch (ProofException exception)
        {
            var name = paths is [var only] ? only : $"The series of {paths.Length} files";
            throw new CliException(ExitCode.VerificationFailed, $"{name} failed verification. {exception.Message}", exception);
        }
    }

    private static StatementReport Describe(VerifiedStatement statement, IReadOnlyList<ProvenPosting>? postings)
    {
        var proof = statement.End.Proof;
        var isNamed = ShardOrigin.TryParse(proof.Checkpoint.Origin, out var origin);
        var isBalanceAlone = statement.Begin.Proof.Index == proof.Index;
        return new StatementReport(
            true, isNamed ? origin.Shard.Ledger.Value : proof.Checkpoint.Origin, isNamed ? $"{origin.Shard.Number}" : "?",
            statement.Account.Value, statement.Asset.Value, isBalanceAlone ? null : Describe(statement.Begin, statement.Opening), postings,
            statement.Postings, Describe(statement.End, statement.Closing), ReceiptText.SignersOf(proof), CosignatureReport.Of(proof));
    }

    private static StatedBalance Describe(ProvenEntry<Entry> bound, BigInteger balance) => new(
        bound.Proof.Index, bound.Entry.Timestamp.ToString(), (bound.Entry as ClosedBalanceStated)?.Before.ToString(),
        balance.ToString(CultureInfo.InvariantCulture));

    private static void Write(IAnsiConsole console, VerifiedStatement statement, StatementReport report)
    {
        var asset = statement.Asset;
        console.WriteFields(
        [
            ("verified", "yes"),
            ("ledger", $"{report.Ledger}, shard {report.Shard}"),
            ("account", report.Account),
            ("begins", report.Begin is { } begin ? Bound(begin, statement.Opening) : null),
            ("ends", Bound(report.End, statement.Closing)),
            ("postings", report.Begin is null ? null : report.PostingCount.ToString(CultureInfo.InvariantCulture)),
            ("signed by", report.SignedBy),
            .. CosignatureReport.Fields(report.Witnesses),
        ]);
        if (report.Postings is [_, ..] postings)
        {
            console.WriteTable(
                ["counts from", "transaction", ">debit", ">credit"],
                postings.Select(line => new[] { line.EffectiveAt, line.Transaction, Side(line.Debits), Side(line.Credits) }));
        }

        string Bound(StatedBalance bound, BigInteger balance) =>
            $"{bound.EffectiveBefore ?? bound.Timestamp} with {Texts.Money(balance, asset)}";

        string Side(string amount) => amount == "0" ? "" : Texts.Money(BigInteger.Parse(amount, CultureInfo.InvariantCulture), asset);
    }
}
