using System.CommandLine;
using System.Data.Common;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod mirror</c>: keeps ledgers in the tables of a database (docs/guides/mirror.md).</summary>
internal static class MirrorCommand
{
    public static Command Build(CommonOptions options)
    {
        var ledgers = Parsed.Option(
            "--ledger", "NAME", $"The ledger name, or a pattern such as 'tenant-*'. Default: ${CommonOptions.LedgerVariable}.",
            MirrorScope.Parse, () => options.Host.Environment(CommonOptions.LedgerVariable));
        var to = Parsed.Required(
            "--to", "DATABASE", "A postgres:// URL, a PostgreSQL connection string (\"Host=...;Database=...\"), or a SQLite file.",
            text => text.Length > 0 ? text : throw new FormatException("Give a PostgreSQL connection string or a SQLite file."));
        var once = new Option<bool>("--once") { Description = "Exit when the mirror is up to date." };
        var metricsFile = Parsed.Option(
            "--metrics-file", "FILE",
            "Write the time when the mirror was last up to date to this Prometheus metrics file.", Parsed.FileName);
        var command = new Command("mirror", "Copy ledgers to a SQL database and keep it up to date, until Ctrl-C.")
        {
            ledgers, to, once, metricsFile,
        };
        return options.Online(command).Does(options, async session =>
        {
            var scope = session.Get(ledgers)
                ?? throw CliException.Usage($"Name a ledger or a pattern with --ledger or ${CommonOptions.LedgerVariable}.");
            var target = MirrorTarget.Parse(session.Get(to));
            var metrics = new MirrorMetrics(session.Get(metricsFile), scope, session.Host.Clock);
            metrics.Begin();
            try
            {
                await using var database = target.Connect(scope);
                return await new MirrorRun(session, scope, target.Name, database, follows: !session.Get(once)).RunAsync(metrics);
            }
            catch (DbException exception)
            {
                throw target.ExceptionFor(exception);
            }
            catch (SynodProblemException exception) when (exception.Problem.Code == ProblemCodes.LedgerDeleted)
            {
                session.Output.Note($"A purge does not reach mirrors of a single ledger. Delete the tables in {target.Name} yourself.");
                throw;
            }
        });
    }

    /// <param name="to">The database's name in messages.</param>
    /// <param name="follows">False to exit when the mirror is up to date.</param>
    private sealed class MirrorRun(CommandSession session, MirrorScope scope, string to, MirrorDatabase database, bool follows)
    {
        public async Task<ExitCode> RunAsync(MirrorMetrics metrics)
        {
            await OpenAsync();
            var progress = new MirrorProgress(await database.ReadProgressAsync(session.Cancel));
            ILedgerWatch watch = scope.Ledger is { } name ? new NamedWatch(name) : new PatternWatch(session.Client, scope, progress);
            var problems = scope.IsPattern
                ? new MirrorProblems(session, database, (await database.ReadFailingAsync(session.Cancel)).Where(scope.Covers))
                : null;

            // A named ledger is awaited through an outage. A ledger of a pattern gives up its turn, and gets another one later.
            var client = follows && !scope.IsPattern ? session.CreateEndlessClient() : session.Client;
            var copier = new LedgerCopier(client, database, progress);
            await using var loop = new MirrorLoop(session, watch, copier, database, problems);
            var (blocks, accounts, transactions) = await session.Output.WithProgressAsync($"mirror {scope}", 0, async bar =>
            {
                await loop.CatchUpAsync(follows, bar);
                return copier.Written;
            });
            await database.CreateIndexesAsync(session.Cancel);
            loop.Write(metrics);
            var failed = problems?.Messages.ToDictionary(problem => problem.Key.Value, problem => problem.Value);
            Print(new MirrorReport(scope.ToString(), to, blocks, accounts, transactions, failed));
            if (follows)
            {
                await loop.FollowAsync(metrics);
            }

            return failed is { Count: > 0 } ? ExitCode.LinesRefused : ExitCode.Ok;
        }

        // The service is asked first, so that a mistyped name or a missing permission creates no tables.
        private async Task OpenAsync()
        {
            if (scope.Ledger is { } name)
            {
                var ledger = await session.Client.ReadLedgerAsync(name, session.Cancel);
                await database.OpenAsync(session.Cancel);
                await OlderRows.UpgradeAsync(session, database, ledger);
                return;
            }

            await PatternWatch.CheckAsync(session.Client, scope, session.Host.Clock, session.Cancel);
            await database.OpenAsync(session.Cancel);
            await database.UpgradeAsync(session.Cancel);
        }

        private void Print(MirrorReport report)
        {
            var exception = report.Problems is { Count: > 0 and var count } ? $" except for {Texts.Number(count)} of its ledgers" : "";
            session.Output.Result(report, CliJson.Default.MirrorReport, _ => session.Host.Out.WriteLine(
                $"{report.Ledger}: {to} is up to date{exception}, with {Texts.Number(report.Transactions)} more transactions and "
                + $"{Texts.Number(report.Accounts)} more accounts"));
        }
    }
}
