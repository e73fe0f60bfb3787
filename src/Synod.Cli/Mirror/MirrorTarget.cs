using System.Data.Common;
using Microsoft.Data.Sqlite;
using Npgsql;
using Synod.Storage.Postgres;

namespace Synod.Cli;

/// <summary>Where a mirror is.</summary>
/// <param name="Name">Its name in messages, without the password of a connection string.</param>
/// <param name="Connect">Makes the database, not yet connected.</param>
internal sealed record MirrorTarget(string Name, Func<MirrorScope, MirrorDatabase> Connect)
{
    /// <summary>Reads a URL or a connection string of PostgreSQL, or the name of a file.</summary>
    /// <exception cref="CliException">It is neither.</exception>
    public static MirrorTarget Parse(string text)
    {
        if (!text.Contains('=', StringComparison.Ordinal) && !PostgresUrl.IsOne(text))
        {
            return text.Contains("://", StringComparison.Ordinal)
                ? throw CliException.Usage(
                    "--to: for PostgreSQL, use a postgres:// URL, or --to \"Host=localhost;Database=books;Username=mirror\".")
                : new MirrorTarget(text, scope => new SqliteMirror(
                    new SqliteConnection(new SqliteConnectionStringBuilder { DataSource = text, Pooling = false }.ToString()), scope));
        }

        try
        {
            if (PostgresUrl.Parse(text) is not { Schema: null, Settings: var settings })
            {
                throw CliException.Usage("--to takes no schema: a mirror's schema has the name of its ledger or pattern.");
            }

            settings.Pooling = false;

            // Npgsql would open a file of this name. Without the variable, it asks the machine's authorities.
            if (Environment.GetEnvironmentVariable("PGSSLROOTCERT") == "system")
            {
                Environment.SetEnvironmentVariable("PGSSLROOTCERT", null);
            }

            // Settings can be valid one by one and invalid together. Only creating a connection checks that.
            using var trial = new NpgsqlConnection(settings.ConnectionString);
            return new MirrorTarget(
                $"{settings.Host}/{settings.Database}",
                scope => new PostgresMirror(new NpgsqlConnection(settings.ConnectionString), scope));
        }
        catch (Exception exception) when (exception is ArgumentException or FormatException)
        {
            throw CliException.Usage("--to is not a valid PostgreSQL connection string: " + exception.Message, exception);
        }
    }

    /// <summary>Says in words why the database cannot be used.</summary>
    public CliException ExceptionFor(DbException exception)
    {
        if (PostgresTls.DescribeFailure(exception) is { } failure)
        {
            return CliException.Usage($"{Name}: {failure}", exception);
        }

        var inner = exception.GetBaseException();
        var cause = inner == exception ? exception.Message : $"{exception.Message}: {inner.Message}";
        return new CliException(IsRefusal(exception) ? ExitCode.Usage : ExitCode.Unavailable, $"{Name}: {cause}", exception);
    }

    // The database answered, and a retry does not help: the user must name another database or change this one. The classes of SQLSTATE:
    // unknown user or database, missing privilege, conflicting tables.
    private static bool IsRefusal(DbException exception) => exception switch
    {
        SqliteException { SqliteErrorCode: var code } => code is SQLitePCL.raw.SQLITE_ERROR or SQLitePCL.raw.SQLITE_READONLY
            or SQLitePCL.raw.SQLITE_CANTOPEN or SQLitePCL.raw.SQLITE_NOTADB,
        _ => exception.SqlState?[..2] is "28" or "3D" or "42",
    };
}
