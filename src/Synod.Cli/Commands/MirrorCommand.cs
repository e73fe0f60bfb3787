using System.CommandLine;
using System.Data.Common;

namespace Synod.Cli;

/// <summary><c>synod mirror</c>: keeps the ledger in the tables of a database (docs/guides/mirror.md).</summary>
internal static class MirrorCommand
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public static Command Build(CommonOptions options)
    {
        var to = Parsed.Required(
            "--to", "DATABASE", "A postgres:// URL, a PostgreSQL connection string (\"Host=...;Database=...\"), or a SQLite file.",
            text => text.Length > 0 ? text : throw new FormatException("Give a PostgreSQL connection string or a SQLite file."));
        var once = new Option<bool>("--once") { Description = "Exit when the mirror is up to date." };
        var metricsFile = Parsed.Option(
            "--metrics-file", "FILE",
            "Write the time when the mirror was last up to date to this Prometheus metrics file.", Parsed.FileName);
        var command = new Command("mirror", "Copy a ledger to a SQL database and keep it up to date, until Ctrl-C.")
        {
            options.Ledger, to, once, metricsFile,
        };
        return options.Online(command).Does(options, async session =>
        {
            var target = MirrorTarget.Parse(session.Get(to));
            var metrics = new MirrorMetrics(session.Get(metricsFile), session.Ledger, session.Host.Clock);
            metrics.Begin();
            try
            {
                await using var database = target.Connect(session.Ledger);
                await MirrorAsync(session, target.Name, database, metrics, session.Get(once));
            }
            catch (DbException exception)
            {
                throw target.ExceptionFor(exception);
            }
            catch (Client.SynodProblemException exception) when (exception.Problem.Code == Client.ProblemCodes.LedgerDeleted)
            {
                session.Output.Note($"A purge does not reach mirrors. Delete the ledger's tables in {target.Name} yourself.");
                throw;
            }
        });
    }

    private static async Task MirrorAsync(CommandSession session, string name, MirrorDatabase database, MirrorMetrics metrics, bool once)
    {
        var ledger = await session.Client.ReadLedgerAsync(session.Ledger, session.Cancel);
        var mirrored = await database.OpenAsync(ledger.Shards, TypedDate.CalendarOf(ledger), session.Cancel);
        var feed = new LedgerFeed(once ? session.Client : session.CreateEndlessClient(), ledger, mirrored, session.Cancel);
        if (OlderRows.BlocksIn(mirrored) is > 0 and var older)
        {
            await session.Output.WithProgressAsync(
                "older rows", older, progress => OlderRows.CompleteAsync(session, database, mirrored, progress));
        }

        var missing = ledger.Heads.Sum(head => (double)head.Height) - mirrored.Sum(shard => (double)shard.Height);
        var report = new MirrorReport(session.Ledger.Value, name, 0, 0, 0);
        report = await session.Output.WithProgressAsync(
            $"mirror {session.Ledger}", missing, progress => CopyAsync(feed, database, report, progress, session.Cancel));
        await database.CreateIndexesAsync(session.Cancel);
        metrics.NoteUpToDate();
        session.Output.Result(report, CliJson.Default.MirrorReport, _ => session.Host.Out.WriteLine(
            $"{report.Ledger}: {name} is up to date, with {Texts.Number(report.Transactions)} more transactions and "
            + $"{Texts.Number(report.Accounts)} more accounts"));
        while (!once)
        {
            await Task.Delay(Pause, session.Host.Clock, session.Cancel);
            await feed.ExtendAsync();
            report = await CopyAsync(feed, database, report, new Progress<double>(), session.Cancel);
            metrics.NoteUpToDate();
        }
    }

    private static async Task<MirrorReport> CopyAsync(
        LedgerFeed feed, MirrorDatabase database, MirrorReport report, IProgress<double> progress, CancellationToken cancellationToken)
    {
        // The next blocks are read while the database writes.
        var next = Task.Run(feed.ReadAsync, cancellationToken);
        while (await next is { Blocks: > 0 } batch)
        {
            next = Task.Run(feed.ReadAsync, cancellationToken);
            await database.WriteAsync(batch, cancellationToken);
            report = report with
            {
                Blocks = report.Blocks + batch.Blocks,
                Accounts = report.Accounts + batch.Accounts.Count,
                Transactions = report.Transactions + batch.Transactions.Count,
            };
            progress.Report(report.Blocks);
        }

        await database.ScrubAsync(cancellationToken);
        return report;
    }
}
