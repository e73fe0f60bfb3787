using System.Runtime.CompilerServices;
using Npgsql;

namespace Synod.Storage.Postgres;

/// <summary>Finds out on which connections statements may be prepared: those that have a server process of their own.</summary>
/// <remarks>
/// <para>
/// A pooler in transaction mode sends each request to any server process. PgBouncer takes prepared statements along only from version 1.21,
/// and only if it is configured to. Trying it out is unsafe: Npgsql gives the statements of all connections the same names, so a request
/// could run a statement that another client has prepared.
/// </para>
/// <para>
/// A server sends its process id at the login. A pooler makes that id up, since it must route cancel requests itself. So the connection is
/// direct if the server reports the same id.
/// </para>
/// </remarks>
internal sealed class PreparedStatements
{
    private readonly ConditionalWeakTable<NpgsqlConnection, StrongBox<bool>> _isDirect = [];

    /// <summary>The query whose only row <see cref="NoteProcess"/> takes.</summary>
    public static Statement ReadProcess { get; } = new("select pg_catalog.pg_backend_pid()");

    /// <summary>True if statements may be prepared on this connection; null until <see cref="NoteProcess"/>.</summary>
    public bool? AreSafeOn(NpgsqlConnection connection) => _isDirect.TryGetValue(connection, out var isDirect) ? isDirect.Value : null;

    public void NoteProcess(NpgsqlConnection connection, object[] row) =>
        _isDirect.AddOrUpdate(connection, new StrongBox<bool>(row is [int process] && process == connection.ProcessID));
}
