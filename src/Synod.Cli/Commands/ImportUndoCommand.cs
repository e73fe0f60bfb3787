using System.CommandLine;

namespace Synod.Cli;

/// <summary><c>synod import undo</c>: reverse what a file brought.</summary>
internal sealed class ImportUndoCommand
{
    private readonly Argument<string> _file = Parsed.Argument("FILE", "The file that was imported.", Parsed.FileName);
    private readonly Option<string> _map = Parsed.Option("--map", "MAP.json", "The mapping file that the import used.", Parsed.FileName);
    private readonly Option<string> _encoding = ImportCommand.EncodingOption();
    private readonly Option<TypedDate?> _effective = ImportDates.EffectiveOption();
    private readonly Option<bool> _countLimits = StatementSender.CountLimitsOption();
    private readonly Option<bool> _yes = new("--yes") { Description = "Undo it even if a later import may share lines with it." };

    public static Command Build(CommonOptions options)
    {
        var undo = new ImportUndoCommand();
        var command = new Command("undo", "Reverse an import, so that the file can be imported again with another mapping.")
        {
            undo._file, undo._map, undo._yes, undo._encoding, undo._effective, undo._countLimits, options.Ledger,
        };
        return options.Online(command).Does(options, undo.RunAsync);
    }

    private async Task<ExitCode> RunAsync(CommandSession session)
    {
        var path = session.Get(_file);
        var map = session.Get(_map) is { } mapPath ? ImportCommand.ReadMap(mapPath, path).Map : null;
        using var input = await ImportFile.OpenAsync(path, session.Get(_encoding), session.Cancel);
        var details = await session.Client.ReadLedgerAsync(session.Ledger, session.Cancel);
        var ledger = await ImportDates.OfAsync(session, details, session.Get(_effective));
        var sender = new StatementSender(session.Client, ledger, session.Get(_countLimits), session.Cancel);
        var undo = new ImportUndo(session.Client, ledger, input, sender, session.Cancel);
        await undo.RunAsync(map, session.Get(_yes));
        var report = undo.ReportOf(path);
        session.Output.Result(report, CliJson.Default.UndoReport, _ =>
        {
            session.Host.Out.WriteLine(
                $"{report.Undone:N0} undone, {report.AlreadyUndone:N0} undone before, {report.NotThere:N0} never imported, "
                + $"{report.Refused:N0} refused"
                + (report.OfOtherFiles > 0 ? $", {report.OfOtherFiles:N0} kept because other files imported them" : ""));
            session.Host.Out.WriteRefused(report.RefusedLines, report.Refused);
        });
        return report.Refused > 0 ? ExitCode.LinesRefused : ExitCode.Ok;
    }
}
