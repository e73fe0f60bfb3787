using System.CommandLine;
using System.Text;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary><c>synod statement get</c>: fetches the files of a provable statement one by one, and writes them as one.</summary>
internal sealed class StatementGetCommand
{
    private readonly Argument<AccountId> _account = Parsed.Argument("ACCOUNT", "The account id.", AccountId.Parse);
    private readonly PeriodOptions _dates = new();

    private readonly Option<string> _after = Parsed.Option(
        "--after", "FILE", "Start where this earlier balance proof ended. Default: the account's opening.", Parsed.FileName);

    private readonly Option<ulong> _from = Parsed.Option(
        "--from", "INDEX", "Start at the balance with this index in 'statement list'.", Parsed.Whole<ulong>);

    private readonly Option<ulong?> _to = Parsed.Option<ulong?>(
        "--to", "INDEX", "End at the balance with this index. Default: the current balance.", text => Parsed.Whole<ulong>(text));

    private readonly Option<bool> _isBalanceOnly = new("--balance-only") { Description = "Prove only the balance, without its history." };
    private readonly Option<string> _output = ProofFiles.OutputOption();
    private readonly Option<bool> _witnessed = WitnessOptions.Witnessed();

    public Command Build(CommonOptions options)
    {
        _dates.Period.Aliases.Add("--month");
        var command = new Command("get", "Get a proof of an account's postings, in a closed period or as recorded, that omits nothing.")
        {
            _account, options.Ledger, _dates.Period, _dates.From, _dates.Before, _after, _from, _to, _isBalanceOnly, _output, _witnessed,
        };
        return options.Online(command).Does(options, RunAsync);
    }

    private async Task RunAsync(CommandSession session)
    {
        var earlier = session.Get(_after);
        var files = await ChooseAsync(session, earlier);
        var path = session.Get(_output);
        using var opened = path is null ? null : OutputFile.Create(path, earlier is null ? [] : [earlier]);
        var saved = opened is { IsStandardOutput: false } ? opened : null;

        // The result in JSON has the statement's text, unless that is too long to hold.
        var text = session.Output.IsJson ? new StringBuilder() : null;
        await foreach (var file in files)
        {
            if (saved is not null)
            {
                saved.Stream.Write(file);
            }
            else if (!session.Output.IsJson)
            {
                session.Host.Out.Write(Encoding.UTF8.GetString(file));
            }

            if (text?.Append(Encoding.UTF8.GetString(file)).Length > ReceiptBundle.MaxLength)
            {
                text = saved is null ? throw CliException.Usage("The statement is too long for JSON. Give --output FILE.") : null;
            }
        }

        saved?.Complete();
        var result = new SavedStatement(session.Get(_account).Value, saved is null ? null : path, text?.ToString());
        session.Output.Result(result, CliJson.Default.SavedStatement, _ =>
            session.Host.Out.Write(saved is null ? "" : $"The statement of {result.Account} is in {path}.\n"));
    }

    private async Task<IAsyncEnumerable<byte[]>> ChooseAsync(CommandSession session, string? earlier)
    {
        var client = session.ClientForProofs(_witnessed);
        var account = session.Get(_account);
        var hasDates = session.Has(_dates.Period) || session.Has(_dates.From) || session.Has(_dates.Before);
        var isBalanceOnly = session.Get(_isBalanceOnly);
        if (new[] { hasDates, earlier is not null, session.Has(_from), isBalanceOnly }.Count(isGiven => isGiven) > 1)
        {
            throw CliException.Usage("Give only one of a period, --after, --from and --balance-only.");
        }

        if (session.Has(_to) && (hasDates || isBalanceOnly))
        {
            throw CliException.Usage("--to cannot be combined with a period or --balance-only.");
        }

        if (hasDates)
        {
            return client.ReadStatementFilesAsync(session.Ledger, account, await _dates.ReadAsync(session), session.Cancel);
        }

        var from = earlier is null ? session.Get(_from) : EndOf(earlier);
        return isBalanceOnly
            ? BalanceAsync()
            : client.ReadRecordedStatementFilesAsync(session.Ledger, account, from, session.Get(_to), session.Cancel);

        async IAsyncEnumerable<byte[]> BalanceAsync()
        {
            yield return await client.ReadBalanceProofAsync(session.Ledger, account, session.Cancel);
        }
    }

    // The position of the entry with which an earlier statement ended.
    private static ulong EndOf(string path)
    {
        try
        {
            return Receipt.Parse(ProofFiles.ReadLastPart(path)).Index;
        }
        catch (FormatException exception)
        {
            throw CliException.Usage($"{path} is not a balance proof from 'synod statement get': {exception.Message}", exception);
        }
    }
}
