using System.CommandLine;
using System.Text;
using Synod.Client;
using Synod.Hosting;
using Synod.Server.Previews;

namespace Synod.Cli;

/// <summary><c>synod import</c>: a bank's file into a ledger, by a mapping (docs/guides/import.md).</summary>
internal sealed class ImportCommand
{
    private const int DefaultBatch = 1_000;

    private readonly Argument<string> _file = Parsed.Argument("FILE", "The bank statement file.", Parsed.FileName);
    private readonly Option<string> _map = Parsed.Option(
        "--map", "MAP.json", "The mapping file, as written by --suggest.", Parsed.FileName);
    private readonly Option<string> _suggest = Parsed.Option(
        "--suggest", "MAP.json", "Infer a mapping, write it to this file, and preview the import.", Parsed.FileName);

    private readonly SharedOptions _answers = new([.. AnswerOption.All.Except([AnswerOption.Encoding])], "With --suggest: ");
    private readonly Option<string> _encoding = EncodingOption();
    private readonly SharedOptions _figures = new(ControlTotals.Options, "");
    private readonly Option<bool> _yes = new("--yes") { Description = "Confirm what a new mapping books, if no figure proves it." };
    private readonly Option<TypedDate?> _effective = ImportDates.EffectiveOption();
    private readonly Option<bool> _allowSimilar = new("--allow-similar")
    {
        Description = "Import lines even if the ledger has other transactions with the same account, date and amount.",
    };

    private readonly Option<bool> _countLimits = StatementSender.CountLimitsOption();
    private readonly Option<int> _batch =
        Parsed.Count("--batch", "The number of transactions per request.", DefaultBatch, SynodClient.MaxBatch);
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Preview the import without submitting anything." };
    private readonly Option<bool> _createLedger = new("--create-ledger")
    {
        Description = "Create the ledger, with one shard, if it does not exist.",
    };

    private readonly Option<string> _report = Parsed.Option(
        "--report", "FILE", "Write each refused line, with its text, to this file as JSON Lines.", Parsed.FileName);

    public static Command Build(CommonOptions options)
    {
        var import = new ImportCommand();
        var command = new Command("import", "Import a bank statement into a ledger. Safe to retry.")
        {
            import._file,
            import._map,
            import._suggest,
            import._yes,
            import._encoding,
            options.OptionalLedger,
            import._batch,
            import._dryRun,
            import._createLedger,
            import._report,
            import._effective,
            import._allowSimilar,
            import._countLimits,
            ImportUndoCommand.Build(options),
        };
        import._figures.AddTo(command);
        import._answers.AddTo(command);
        return options.Online(command).Does(options, import.RunAsync);
    }

    /// <summary>The option <c>--encoding</c>, which overrides a mapping's.</summary>
    public static Option<string> EncodingOption() =>
        Parsed.Option("--encoding", AnswerOption.Encoding.Value, AnswerOption.Encoding.Description + ".", AnswerOption.Encoding.Check);

    /// <summary>Reads a mapping.</summary>
    /// <exception cref="CliException">It makes no sense, or it comes from the pipe that the file comes from.</exception>
    public static (ImportMap Map, string Text) ReadMap(string mapPath, string path)
    {
        if (FileStatus.Of(path) is { IsPlain: false } pipe && pipe.Id == FileStatus.Of(mapPath)?.Id)
        {
            throw CliException.Usage($"'{path}' is a pipe, so it cannot be both the statement and the mapping.");
        }

        try
        {
            var text = InputFile.ReadAllText(mapPath);
            return (ImportMap.Parse(text), text);
        }
        catch (FormatException exception)
        {
            throw CliException.Usage($"{mapPath}: {exception.Message}", exception);
        }
    }

    /// <summary>Prints a file's warnings, of which each is a line.</summary>
    public static void Warn(CommandSession session, string? warnings)
    {
        foreach (var warning in warnings?.Split('\n') ?? [])
        {
            session.Output.Note($"Warning: {warning}.");
        }
    }

    private Task<ExitCode> RunAsync(CommandSession session) => (session.Get(_map), session.Get(_suggest)) switch
    {
        (null, { } suggest) => SuggestAsync(session, suggest),
        ({ } map, null) => ImportAsync(session, map),
        _ => throw CliException.Usage("Give either --map MAP.json to import with a mapping, or --suggest MAP.json to create one."),
    };

    private async Task<ExitCode> SuggestAsync(CommandSession session, string mapPath)
    {
        var path = session.Get(_file);
        using var input = await ImportFile.OpenAsync(path, session.Get(_encoding), session.Cancel);
        using var output = OutputFile.Create(mapPath, path);
        var answers = _answers.GivenIn(session);
        if (session.Get(_encoding) is { } encoding)
        {
            answers = [.. answers, (AnswerOption.Encoding, encoding)];
        }

        var (suggestion, run) = await input.SuggestAsync(new(answers), session.Host.Clock.GetUtcNow(), new(_figures.GivenIn(session)));
        var control = run is null
            ? null
            : await CheckFiguresAsync(session, input, MapVersion2.Read(suggestion.Document), needsProof: false);
        suggestion = suggestion.ConfirmedBy(control ?? run, session.Get(_yes));
        var report = run is null ? null : ReportOf(session, run.Tally, run.Warning, (control ?? run).Checks, run.Target, TimeSpan.Zero);
        var result = new SuggestReport(path, mapPath, [.. suggestion.Questions.Select(q => q.Text)], suggestion.Questions, report);
        output.Stream.Write(Encoding.UTF8.GetBytes(MapText.Write(suggestion)));
        output.Complete();
        session.Output.Result(result, CliJson.Default.SuggestReport, console =>
        {
            if (report is not null)
            {
                console.WriteImport(session.Host.Out, report, run!.Tally.Describe());
            }

            foreach (var remark in suggestion.Remarks)
            {
                session.Host.Out.WriteLine($"{remark.Key}: {remark.Value}");
            }

            foreach (var question in suggestion.Questions)
            {
                session.Host.Out.WriteLine($"open: {Describe(question)}");
            }

            session.Host.Out.WriteLine(suggestion.Questions.Count == 0
                ? $"The mapping is in {mapPath}. Import with: synod import {Texts.ShellWord(path)} --map {Texts.ShellWord(mapPath)}"
                    + (session.OptionalLedger is null ? " --ledger LEDGER" : session.LedgerArgument) + session.ServerArgument
                : $"The mapping is in {mapPath}, but cannot be used yet. "
                    + "Run --suggest again with the options that answer the open questions.");
        });
        Warn(session, run?.Warning);
        return ExitCode.Ok;
    }

    private async Task<ExitCode> ImportAsync(CommandSession session, string mapPath)
    {
        var path = session.Get(_file);
        var map = ReadMap(mapPath, path).Map;
        using var input = await ImportFile.OpenAsync(path, session.Get(_encoding), session.Cancel);
        using var report = session.Get(_report) is { } name ? new RefusalReport(OutputFile.Create(name, path, mapPath)) : null;
        await using var file = await input.ReadWholeAsync(map);
        Warn(session, file.Warning);
        var tally = new ImportTally(report is null ? null : report.Write);
        var dryRun = session.Get(_dryRun) ? new DryRun() : null;
        var target = dryRun ?? await TargetAsync(session, map, file, input.Scratch);
        var control = await CheckFiguresAsync(session, input, map, needsProof: dryRun is null && !session.Get(_yes));
        var ends = dryRun is null ? EndBalances.Of(map, file) : null;
        var importer = new Importer(map, target, tally, new LineIds(input.Scratch), session.Get(_batch)) { Read = row => ends?.Take(row) };
        var started = session.Host.Clock.GetTimestamp();
        IReadOnlyList<AccountCheck> checks;
        try
        {
            var totals = await session.Output.WithProgressAsync(
                Path.GetFileName(path), input.Length, progress => importer.RunAsync(file, () => progress.Report(input.Position)));
            checks = await ChecksAsync(totals, control, target, ends);
            report?.Complete();
        }
        catch (FormatException exception)
        {
            return Stopped(session, tally, CliException.Usage($"{path}: {exception.Message}.", exception));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return Stopped(session, tally, CliException.Usage(exception.Message, exception));
        }
        catch (Exception exception) when (exception is SynodException or CliException or ScratchException or OperationCanceledException)
        {
            return Stopped(session, tally, exception);
        }

        var doubt = (target as LedgerTarget)?.Warning;
        Warn(session, doubt);
        var elapsed = session.Host.Clock.GetElapsedTime(started);
        var result = ReportOf(session, tally, Warnings.Join(file.Warning, doubt), checks, dryRun, elapsed);
        session.Output.Result(
            result, CliJson.Default.ImportReport, console => console.WriteImport(session.Host.Out, result, tally.Describe()));
        return tally.Refused > 0 ? ExitCode.LinesRefused : ExitCode.Ok;
    }

    private static async Task<IReadOnlyList<AccountCheck>> ChecksAsync(
        FileTotals imported, Rehearsal? control, IImportTarget target, EndBalances? ends)
    {
        // The control totals were checked before the ledger could refuse a line.
        var totals = control?.Totals is { } rehearsed && imported.RefusedByLedger <= rehearsed.RefusedByLedger ? rehearsed : imported;
        if (target is LedgerTarget ledger && ends is not null)
        {
            await ledger.CompareBalancesAsync(totals, ends);
        }

        return totals.Checks;
    }

    private static string Describe(OpenQuestion question) => string.Join("\n  ", [question.Text, .. question.Summary ?? []]);

    // Checks the control totals in a dry run, and whether it proves a new mapping; null if neither is needed.
    private async Task<Rehearsal?> CheckFiguresAsync(CommandSession session, ImportFile input, ImportMap map, bool needsProof)
    {
        var given = _figures.GivenIn(session);
        if (given.Length == 0 && !(needsProof && map.IsConfirmed == false))
        {
            return null;
        }

        var run = await RehearseAsync(session, input, map, new Choices(given));
        return needsProof && run.Confirmation is { } question
            ? throw CliException.Usage(
                $"{Describe(question)}\nNothing was sent. With --suggest, the mapping keeps your answer for later files.")
            : run;
    }

    // Only a closing balance needs the ledger.
    private async Task<Rehearsal> RehearseAsync(CommandSession session, ImportFile input, ImportMap map, Choices figures)
    {
        var run = new DryRun();
        var found = figures.Of(ControlTotals.ClosingBalance) is not null && session.OptionalLedger is { } name
            ? await session.Client.FindLedgerAsync(name, session.Cancel)
            : null;
        var books = found is null
            ? new ImportLedger(default, LedgerCalendar.OfUtc)
            : await ImportDates.OfAsync(session, found, session.Get(_effective));
        var source = found is null ? null : new LedgerLines(session.Client, books.Name, session.Cancel);
        return await input.GuardAsync(() => Rehearsal.RunAsync(
            map, input.Content, input.Scratch, books.Calendar, new ImportTally(), run, Compare, new ControlTotals(figures, books, source)));

        ComparedRun? Compare(MappedFile lines) => source is null
            ? null
            : new(run, new ImportGuard(map, lines, source, books, input.Scratch, session.Get(_allowSimilar)), source, books);
    }

    // A missing ledger is created later, with the first good line.
    private async Task<IImportTarget> TargetAsync(CommandSession session, ImportMap map, MappedFile file, ScratchFiles scratch)
    {
        var ledger = session.OptionalLedger
            ?? throw CliException.Usage($"Name the ledger with --ledger or ${CommonOptions.LedgerVariable}.");
        var found = await session.Client.FindLedgerAsync(ledger, session.Cancel);
        if (found is null && !session.Get(_createLedger))
        {
            throw new CliException(
                ExitCode.Refused,
                $"There is no ledger '{ledger}'. Create it with `synod ledger create {ledger}{session.ServerArgument}`, "
                + "or add --create-ledger.");
        }

        var books = found is null
            ? new ImportLedger(ledger, file.Calendar)
            : await ImportDates.OfAsync(session, found, session.Get(_effective));
        file.Calendar = books.Calendar;
        var source = new LedgerLines(session.Client, ledger, session.Cancel);
        var guard = new ImportGuard(map, file, source, books, scratch, session.Get(_allowSimilar));
        var sender = new StatementSender(session.Client, books, session.Get(_countLimits), session.Cancel);
        return new LedgerTarget(session.Client, books, isMissing: found is null, map, guard, sender, session.Cancel);
    }

    private static ExitCode Stopped(CommandSession session, ImportTally tally, Exception exception)
    {
        var code = exception switch
        {
            CliException known => known.Code,
            SynodProblemException { Status: >= 400 and < 500 and not 429 } => ExitCode.Refused,
            OperationCanceledException => ExitCode.Interrupted,
            _ => ExitCode.Unavailable,
        };
        var why = exception is OperationCanceledException ? "Interrupted." : exception.Message;
        var far = tally.LastLine == 0
            ? "before the first batch was confirmed"
            : $"after line {tally.LastLine:N0}: {tally.Describe()}";
        return session.Output.Fail(
            code,
            $"{why}\nThe import stopped {far}. Running the same command again is safe: no line is imported twice.");
    }

    private ImportReport ReportOf(
        CommandSession session, ImportTally tally, string? warning, IReadOnlyList<AccountCheck> checks, DryRun? dryRun, TimeSpan elapsed) =>
        new(session.Get(_file), dryRun is null ? session.OptionalLedger?.Value : null, dryRun is not null, tally.New, tally.AlreadyThere,
            tally.Refused, tally.Ignored, tally.AccountsOpened, tally.Shown, tally.IgnoredByReason, warning, dryRun?.Transactions,
            dryRun?.Balances, checks, Math.Round(elapsed.TotalSeconds, 3));
}
