using System.CommandLine;
using Synod.Storage.Postgres;

namespace Synod.Cli;

/// <summary>The subcommands of <c>synod store</c> that only PostgreSQL has.</summary>
internal static class PostgresCommands
{
    public static Command Confirm(CommonOptions options)
    {
        var store = Parsed.Required("--store", "URL", "The one database to confirm.", text => text);
        var nothingLost = new Option<bool>("--nothing-lost")
        {
            Description = "Declare that the former server is stopped, and that this one has all its commits. "
                + "If that is false, a ledger can get two histories.",
        };
        var command = new Command("confirm", "Use a PostgreSQL database again after a promotion, upgrade or move.") { store, nothingLost };
        return command.Does(options, async session =>
        {
            if (!session.Get(nothingLost))
            {
                throw CliException.Usage(
                    "Add --nothing-lost if the former server is stopped, and this one has all its commits. "
                    + "If you cannot be sure, replace its acceptor, or back it up and restore with --replace --after-loss.");
            }

            await using var backend = new PostgresBackend();
            var state = await backend.ConfirmAsync(session.Get(store), session.Cancel) ? "confirmed" : "already-open";
            var report = new ConfirmationReport(backend.Connect(session.Get(store)).Address, state);
            session.Output.Result(
                report, CliJson.Default.ConfirmationReport,
                console => console.WriteFields(("database", report.Database), ("state", state)));
        });
    }

    public static Command Schema(CommonOptions options)
    {
        var schema = Parsed.Option("--schema", "NAME", "The schema that the store's URL names. Default: synod.", PostgresUrl.ParseSchema);
        var role = Parsed.Option(
            "--role", "NAME", "The role that gets the grants. Default: synod.",
            text => text.Length > 0 ? text : throw new FormatException("Give the name of a role."));
        var command = new Command("schema", "Print the SQL that prepares a PostgreSQL database for a role without DDL.") { schema, role };
        return command.Does(options, session =>
        {
            var sql = PostgresSchema.Script(session.Get(schema) ?? PostgresUrl.DefaultSchema, session.Get(role) ?? "synod");
            session.Output.Result(new SchemaReport(sql), CliJson.Default.SchemaReport, _ => session.Host.Out.WriteLine(sql));
            return Task.CompletedTask;
        });
    }
}

/// <summary>The result of <c>synod store confirm</c>: <c>confirmed</c> or <c>already-open</c>.</summary>
internal sealed record ConfirmationReport(string Database, string State);

/// <summary>The result of <c>synod store schema</c>.</summary>
internal sealed record SchemaReport(string Sql);
