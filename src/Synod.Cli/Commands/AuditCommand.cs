using System.CommandLine;
using Spectre.Console;
using Synod.Hosting;
using Synod.Storage.Postgres;

namespace Synod.Cli;

/// <summary><c>synod audit</c>: check whole chains, wherever they are kept.</summary>
internal static class AuditCommand
{
    public const string RoomNeeded = "An audit needs about as much temporary space as the ledger's blocks.";

    public static Command Build(CommonOptions options)
    {
        var target = new Argument<string?>("TARGET")
        {
            Description = "A data directory, an export file, or a service's URL.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var tables = new TablesOption();
        var keys = KeyOption.Create(false, "Require signatures by these verifier keys, or by the keys in a file.");
        var command = new Command("audit", "Check every block, entry, sum and signature of the ledgers.")
        {
            target, tables.Stores, tables.ServiceId, options.NamedLedger, keys, options.Timeout,
        };
        return command.Does(options, async session =>
        {
            using var scratch = new ScratchFiles(Path.GetTempPath(), RoomNeeded, session.Cancel);
            var audit = await session.Output.WithProgressAsync("audit", 0, async progress =>
            {
                var running = new AuditSession(KeyOption.Read(session.Get(keys)), scratch) { Progress = progress };
                await RunAsync(session, session.Get(target), tables.Find(session), running);
                return running;
            });
            var unused = audit.UnusedKeys.Select(k => k.Name).ToArray();
            if (unused.Length > 0)
            {
                throw CliException.Usage(
                    $"The key {string.Join(", ", unused)} in --key belongs to no audited shard. Pass only keys of the audited ledgers.");
            }

            Write(session, audit);
            return audit.IsSound ? ExitCode.Ok : ExitCode.VerificationFailed;
        });
    }

    private static async Task RunAsync(CommandSession session, string? target, StoreLocation? tables, AuditSession audit)
    {
        var only = session.NamedLedger;
        if (tables is null == target is null)
        {
            throw CliException.Usage("Give either a TARGET (a data directory, an export file or a URL) or --store.");
        }

        if (tables is not null)
        {
            await AuditStoreAsync(session, tables, audit);
        }
        else if (Uri.TryCreate(target, UriKind.Absolute, out var server) && server.Scheme is "http" or "https")
        {
            await new ServiceAudit(session.ClientOf([server]), audit, session.Cancel).RunAsync(only);
        }
        else if (Directory.Exists(target))
        {
            await AuditStoreAsync(session, StoreLocation.OfDirectory(target), audit);
        }
        else if (File.Exists(target))
        {
            await using var file = SharedFile.OpenRead(target);
            FileAudit.Run(file, audit, only, session.Cancel);
            if (only is { } ledger && audit is { Verdicts: [], Findings: [] })
            {
                throw CliException.Usage($"'{target}' has no ledger '{ledger}'.");
            }
        }
        else if (PostgresUrl.IsOne(target!))
        {
            throw CliException.Usage("Give a PostgreSQL database as --store.");
        }
        else
        {
            throw CliException.Usage($"Cannot find '{target}'. Give a data directory, an export file, or a service's URL.");
        }
    }

    private static async Task AuditStoreAsync(CommandSession session, StoreLocation location, AuditSession audit)
    {
        await using var reader = await location.ReadAsync(session.Cancel);
        await new StoreAudit(reader.Store, audit, session.Cancel).RunAsync(session.NamedLedger);
        if (session.NamedLedger is null)
        {
            await KeyAudit.RunAsync(reader.Store, reader.Keys, audit, session.Host.Clock, session.Cancel);
        }

        foreach (var loss in reader.Losses)
        {
            audit.Find(loss);
        }
    }

    private static void Write(CommandSession session, AuditSession audit)
    {
        var report = new AuditSummary(
            audit.IsSound,
            [.. audit.Verdicts.Select(ShardReport.From)],
            [.. audit.Ledgers.Select(LedgerReport.From)],
            [.. audit.Findings, .. audit.Damage],
            audit.Notes);
        session.Output.Result(report, CliJson.Default.AuditSummary, console =>
        {
            console.WriteTable(
                ["shard", ">blocks", ">entries", ">transactions", ">accounts", ">checkpoints", "signer", "result"],
                audit.Verdicts.Select(Row));
            WriteLedgers(console, audit.Ledgers);
            WriteSums(console, audit);
            WriteFaults(session.Host.Out, audit);
        });
    }

    private static string[] Row(AuditVerdict verdict)
    {
        var signer = verdict.IsPinned ? "trusted key" : "unverified";
        return verdict.Report is { } report
            ?
            [
                verdict.Shard.ToString(), Texts.Number(report.Blocks), Texts.Number(report.Entries),
                Texts.Number(report.Transactions), Texts.Number(report.Accounts), Texts.Number(report.CheckpointsVerified), signer,
                Describe(report),
            ]
            : [verdict.Shard.ToString(), "", "", "", "", "", signer, "FAULT"];
    }

    // Describes the signatures that the audit saw; there may be others. Short, for a terminal.
    private static string Describe(AuditReport report) => report switch
    {
        { SignedHeight: 0 } => "sound; no signature seen",
        _ when report.SignedHeight < report.Blocks => $"sound; signatures seen to {Texts.Number(report.SignedHeight)}",
        _ => "sound",
    };

    private static void WriteLedgers(IAnsiConsole console, IReadOnlyList<LedgerVerdict> ledgers)
    {
        if (ledgers.Count > 0)
        {
            console.WriteTable(
                ["ledger", ">across shards", ">undecided", ">reserved", ">to be written down", "all shards together"],
                ledgers.Select(verdict => verdict.Report is { } report
                    ? new[]
                    {
                        verdict.Ledger.Value, Texts.Number(report.Transactions), Texts.Number(report.UndecidedHolds),
                        Texts.Number(report.ReservedHolds), Texts.Number(report.UnsettledHolds),
                        verdict.Damage.Count > 0 ? "FAULT" : report.IsComplete ? "sound" : "not read at one moment",
                    }
                    : [verdict.Ledger.Value, "", "", "", "", "FAULT"]));
        }
    }

    private static void WriteSums(IAnsiConsole console, AuditSession audit)
    {
        var shards = audit.Verdicts
            .SelectMany(v => (v.Report?.Assets ?? []).Select(a => Row(v.Shard.ToString(), a)));
        var ledgers = audit.Ledgers
            .SelectMany(v => (v.Report?.Assets ?? []).Select(a => Row($"{v.Ledger} (all)", a)));
        var sums = shards.Concat(ledgers).ToArray();
        if (sums.Length > 0)
        {
            console.WriteTable(["shard", "asset", ">accounts", ">debits", ">pending"], sums);
        }
    }

    private static string[] Row(string shard, AssetTotals totals) =>
    [
        shard, totals.Asset.Value, Texts.Number(totals.Accounts), Texts.Money(totals.Posted, totals.Asset),
        Texts.Money(totals.Pending, totals.Asset),
    ];

    private static void WriteFaults(TextWriter output, AuditSession audit)
    {
        var faults = audit.Verdicts.Select(v => (Shard: (ShardKey?)v.Shard, v.Fault)).Concat(audit.Ledgers.Select(v => (v.Shard, v.Fault)));
        foreach (var (shard, found) in faults.Where(f => f.Fault is not null))
        {
            var fault = found!;
            var block = fault.Height is { } height ? $", block {height}" : "";
            var entry = fault.Entry is { } position ? $", entry {position}" : "";
            output.WriteLine($"FAULT  shard {shard}{block}{entry}: {fault.Reason}");
        }

        foreach (var finding in audit.Findings.Concat(audit.Damage))
        {
            output.WriteLine($"FAULT  {finding}");
        }

        foreach (var note in audit.Notes)
        {
            output.WriteLine($"note   {note}");
        }

        if (audit.Verdicts.Any(v => !v.IsPinned))
        {
            output.WriteLine(
                "note   An unverified signer is the key that the chain itself names. Pass --key to check it against a key that you trust.");
        }

        output.WriteLine(audit.IsSound ? "No fault was found." : "There are faults.");
    }
}
