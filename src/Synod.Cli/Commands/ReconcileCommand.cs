using System.Collections.Concurrent;
using System.CommandLine;
using Synod.Client;
using Synod.Server.Previews;

namespace Synod.Cli;

/// <summary><c>synod reconcile</c>: a bank's file against the books (docs/guides/reconcile.md).</summary>
internal sealed class ReconcileCommand
{
    // Lines and postings are all in memory: a million of each take about 1.9 GiB.
    private const int MaxItems = 1_000_000;
    private const int MarksAtOnce = 128;
    private const string Interrupted = "Not everything was saved. Running the same command again is safe.";

    private readonly Argument<string> _file = Parsed.Argument("FILE", "The bank statement file.", Parsed.FileName);
    private readonly Option<string> _map =
        Parsed.Required("--map", "MAP.json", "The mapping file, as written by 'synod import --suggest'.", Parsed.FileName);

    private readonly Option<string> _encoding = ImportCommand.EncodingOption();
    private readonly Option<bool> _save = new("--save") { Description = "Save the certain matches and your choices to the ledger." };
    private readonly Option<bool> _yes = new("--yes") { Description = "Book by a new mapping, even if no balance proves it." };
    private readonly Option<bool> _allowSimilar = new("--allow-similar")
    {
        Description = "Book even if the file states another account number than the account's last import.",
    };

    private readonly Option<TypedDate?> _effective = ImportDates.EffectiveOption();
    private readonly Option<bool> _countLimits = StatementSender.CountLimitsOption();
    private readonly SharedOptions _choices = new(ReconcileOption.All, "");

    public static Command Build(CommonOptions options)
    {
        var reconcile = new ReconcileCommand();
        var command = new Command(
            "reconcile", "Match a bank statement against the ledger, and explain the difference between their balances.")
        {
            reconcile._file, reconcile._map, reconcile._encoding, options.Ledger, reconcile._save, reconcile._effective,
            reconcile._countLimits, reconcile._yes, reconcile._allowSimilar,
        };
        reconcile._choices.AddTo(command);
        return options.Online(command).Does(options, reconcile.RunAsync);
    }

    private async Task<ExitCode> RunAsync(CommandSession session)
    {
        var (map, mapText) = ImportCommand.ReadMap(session.Get(_map), session.Get(_file));
        using var input = await ImportFile.OpenAsync(session.Get(_file), session.Get(_encoding), session.Cancel);
        var details = await session.Client.ReadLedgerAsync(session.Ledger, session.Cancel);
        var ledger = await ImportDates.OfAsync(session, details, session.Get(_effective));
        var choices = new Choices(
        [
            .. _choices.GivenIn(session), (ReconcileOption.Yes, session.Get(_yes) ? "true" : "false"),
            (ReconcileOption.AllowSimilar, session.Get(_allowSimilar) ? "true" : "false"),
        ]);
        var reconciler = new Reconciler(new LedgerLines(session.Client, ledger.Name, session.Cancel), ledger, choices, MaxItems);
        var (result, writes) = await input.GuardAsync(() => reconciler.RunAsync(map, mapText, input.Content, input.Scratch));
        if (result.Statement is not { } statement)
        {
            throw CliException.Usage(result.Questions[0].Text);
        }

        ImportCommand.Warn(session, result.Warning);
        var saved = session.Get(_save) ? await SaveAsync(session, ledger, writes) : 0;
        await ReconcileOutput.WriteAsync(session, result, saved, input.Scratch);
        var isOpen = result.OpenLines.Any() || result.RefusedLines.Count > 0 || result.Matches.Any(ReconcileOutput.IsProposed);
        return isOpen || statement.Unexplained != "0" ? ExitCode.LinesRefused : ExitCode.Ok;
    }

    private static async Task BeginSaveAsync(CommandSession session, ChangeAccount guard)
    {
        try
        {
            await session.Client.ChangeAccountAsync(session.Ledger, guard, session.Cancel);
        }
        catch (SynodProblemException problem) when (problem.Problem.Code == ProblemCodes.AccountChanged)
        {
            throw new CliException(
                ExitCode.Refused,
                $"Nothing was saved, because someone has just reconciled or changed '{guard.Id}'. "
                + "Run the command without --save, and check your choices.");
        }
        catch (SynodProblemException problem) when (problem.Problem.Code is ProblemCodes.NotYours or ProblemCodes.Forbidden)
        {
            // A consortium's member may mark its own transactions on another's account, and a key for payments alone may book lines.
            // Neither may change the account.
        }
    }

    private static async Task BookAsync(CommandSession session, StatementSender sender, Ledger.Command write)
    {
        switch (write)
        {
            case OpenAccount open:
                await session.Client.OpenAccountAsync(session.Ledger, open, session.Cancel);
                break;
            case ReverseTransaction undo:
                var original = await session.Client.ReadTransactionAsync(session.Ledger, undo.Reverses, local: false, session.Cancel);
                await sender.ReverseAsync(undo, original);
                break;
            default:
                await sender.SubmitAsync((SubmitTransaction)write);
                break;
        }
    }

    // A refused mark does not stop the others: in a consortium, a member marks only its own transactions.
    private async Task<int> SaveAsync(CommandSession session, ImportLedger books, IEnumerable<Ledger.Command> writes)
    {
        var client = session.Client;
        var ledger = session.Ledger;
        var count = 0;
        var refused = new ConcurrentQueue<string>();
        var sender = new StatementSender(client, books, session.Get(_countLimits), session.Cancel);
        if (writes.FirstOrDefault() is ChangeAccount guard)
        {
            await BeginSaveAsync(session, guard);
        }

        try
        {
            foreach (var write in writes.Skip(1).TakeWhile(write => write is not ChangeMetadata))
            {
                await BookAsync(session, sender, write);
                count++;
            }

            var parallel = new ParallelOptions { MaxDegreeOfParallelism = MarksAtOnce, CancellationToken = session.Cancel };
            await Parallel.ForEachAsync(writes.OfType<ChangeMetadata>(), parallel, MarkAsync);
        }
        catch (Exception exception) when (exception is SynodException or CliException or OperationCanceledException)
        {
            session.Output.Note(Interrupted);
            throw;
        }
        finally
        {
            ImportCommand.Warn(session, sender.Warning);
        }

        return refused.IsEmpty ? count : throw new CliException(
            ExitCode.Refused,
            $"{string.Join('\n', refused.Take(ImportTally.MaxShown))}\n{refused.Count:N0} of the metadata updates were refused. "
            + $"{Interrupted}");

        async ValueTask MarkAsync(ChangeMetadata mark, CancellationToken cancel)
        {
            try
            {
                await client.ChangeMetadataAsync(ledger, mark, cancel);
                Interlocked.Increment(ref count);
            }
            catch (SynodProblemException problem) when (problem.Status is 403 or 409 or 422)
            {
                refused.Enqueue($"{mark.Id}: {problem.Detail}");
            }
        }
    }
}
