using Npgsql;
using static Npgsql.PostgresErrorCodes;

namespace Synod.Storage.Postgres;

/// <summary>What a failed request means for its caller.</summary>
internal enum FailureKind
{
    /// <summary>An operator must act.</summary>
    Lasting,

    /// <summary>The server is down or busy, so a start waits.</summary>
    Outage,

    /// <summary>A promotion waits for other processes or for a confirmation, so a start waits without a limit.</summary>
    Unproven,

    /// <summary>The schema does not exist.</summary>
    NoSchema,

    /// <summary>The guard has refused a statement, which did not run.</summary>
    Refused,
}

/// <summary>A failed request. It has no inner exception, since Npgsql's may quote rows and settings.</summary>
internal sealed class RequestException(FailureKind kind, string message) : Exception(message)
{
    public FailureKind Kind => kind;

    /// <summary>True if the request got no connection. That says nothing of the open ones, which Synod might not get back.</summary>
    public bool LacksConnections { get; init; }

    /// <summary>The hosts that have lacked connections in a failed search for the primary.</summary>
    public IReadOnlyList<Connections> UnreachedHosts { get; init; } = [];

    public RequestException WithoutConnection() => new(Kind, Message) { LacksConnections = true };
}

/// <summary>Puts Npgsql's errors into words, with their remedies.</summary>
internal static class PostgresErrors
{
    private const string Password = "Check the user and its password, which comes from the URL, PGPASSWORD or a passfile that exists.";
    private const string Script = "Have the database's owner run the output of 'synod store schema --schema SCHEMA --role ROLE'";
    private const string NoGuard = "Synod cannot notice lost commits on this server. Use PostgreSQL itself.";
    private const string NewSchema = "Never recreate single tables: replace this acceptor, or restore a backup, in a new schema.";

    public static RequestException Explain(Exception error) => error switch
    {
        RequestException known => known,
        PostgresException refusal => ExplainAnswer(refusal),
        TimeoutException => new(FailureKind.Outage, "it does not answer in time. Check the server, and any synchronous replica."),
        FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException =>
            new(FailureKind.Lasting, $"{Sentence(error.Message)} Check sslrootcert, sslcert and sslkey."),
        _ when PostgresTls.DescribeFailure(error) is { } failure => new(FailureKind.Lasting, failure),
        NpgsqlException when Says(error, "pool has been exhausted") => NoConnection(),
        InvalidCastException => new(FailureKind.Lasting,
            $"the data source cannot convert a value: {Sentence(error.Message)} Call EnableArrays on a slim one, or pass a URL instead."),
        { InnerException: { } inner } => Explain(inner),
        NpgsqlException when Says(error, "password") => new(FailureKind.Lasting, $"it asks for a password. {Password}"),
        NpgsqlException when Says(error, "SSL") => new(FailureKind.Lasting, $"{Sentence(error.Message)} Check sslmode."),
        _ => new(FailureKind.Outage, $"it cannot be reached: {Sentence(error.Message)}"),
    };

    /// <summary>True if a server, or any in a list of hosts, has answered that a password is missing or wrong.</summary>
    public static bool IsOfPassword(RequestException error) => Says(error, Password);

    public static RequestException NoConnection() =>
        new(FailureKind.Outage, "its connection pool gave no connection in time. Check the server, and the pool's Maximum Pool Size.");

    private static RequestException ExplainAnswer(PostgresException error)
    {
        var (kind, remedy) = error.SqlState switch
        {
            "SY001" => (FailureKind.Refused, ""),
            InvalidSchemaName or UndefinedTable or UndefinedFunction when error.Where is null => (FailureKind.NoSchema, NewSchema),
            InvalidSchemaName or UndefinedTable => (FailureKind.Lasting, NewSchema),
            DuplicateTable or DuplicateFunction =>
                (FailureKind.Lasting, $"The schema has other tables, or only a part of Synod's. {NewSchema}"),
            UndefinedFunction or FeatureNotSupported => (FailureKind.Lasting, NoGuard),
            InsufficientPrivilege => (FailureKind.Lasting, $"{Script}, or only its grants if the tables exist."),
            DataCorrupted or IndexCorrupted => (FailureKind.Lasting, $"Its files are damaged. Do not zero their pages. {NewSchema}"),
            InvalidColumnReference => (FailureKind.Lasting, $"A table has lost its primary key. {NewSchema}"),
            InvalidCatalogName => (FailureKind.Lasting, "Create the database, or correct its name."),
            InvalidPassword => (FailureKind.Lasting, Password),
            InvalidAuthorizationSpecification => (FailureKind.Lasting, "Check the user, sslmode and pg_hba.conf."),

            // Aurora refuses the functions that read the timeline.
            ObjectNotInPrerequisiteState when Says(error, "wal_level") => (FailureKind.Lasting, NoGuard),

            // PgBouncer has one code for all its errors.
            ProtocolViolation when Says(error, "authentication") => (FailureKind.Lasting, Password),
            ReadOnlySqlTransaction => (FailureKind.Outage, "Let the database take writes."),
            DiskFull => (FailureKind.Outage, "Give the server more disk space."),
            TooManyConnections => (FailureKind.Outage, "Allow eight connections for each process, or use PgBouncer."),
            LockNotAvailable => (FailureKind.Outage, "Check for VACUUM FULL, and for a synchronous replica that is away."),
            _ => (FailureKind.Outage, ""),
        };
        return new RequestException(kind, $"{Sentence(error.MessageText)} {remedy}".TrimEnd());
    }

    private static bool Says(Exception error, string word) => error.Message.Contains(word, StringComparison.Ordinal);

    private static string Sentence(string text) => text.TrimEnd('.') + ".";
}
