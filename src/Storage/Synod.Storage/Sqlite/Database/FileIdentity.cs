using System.Globalization;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The identity of a database file, stored in its table <c>meta</c>. It keeps a file of another store or acceptor from being opened by
/// mistake.
/// </summary>
/// <param name="StoreId">The store: 32 hex digits.</param>
/// <param name="Role">The purpose of the file.</param>
/// <param name="Number">Which acceptor's file it is, from 1; 0 for the index.</param>
/// <param name="Acceptors">How many acceptors the store began with; 0 in the index, which does not depend on it.</param>
internal sealed record FileIdentity(string StoreId, string Role, int Number, int Acceptors)
{
    public const string AcceptorRole = "acceptor";
    public const string IndexRole = "index";

    /// <summary>The version of an acceptor's tables. In version 1 every value stood in its row.</summary>
    public const int AcceptorFormat = 2;

    // An acceptor's file is the ledger, so every version stays readable. The index is derived, and only its newest version is read. Older
    // versions of the index: 1 had transactions and statement lines as rows; 2 had snapshots as rows, and other filters; 3 named accounts
    // by hashes of their ids in the files of lines and heads; 4 had smaller filters; 5 had tiles as rows.
    private const int OldestAcceptorFormat = 1;
    private const int IndexFormat = 6;

    // The same tables, once a manifest names split runs.
    private const int SplitIndexFormat = 7;

    private const string FormatName = "format";
    private const string CreationName = "created";
    private const string StampName = "stamp";
    private const string Select = "SELECT value FROM meta WHERE name = ?1";

    /// <summary>The identity of a store's index.</summary>
    public static FileIdentity Index(string storeId) => new(storeId, IndexRole, 0, 0);

    /// <summary>Makes the table in a new file.</summary>
    public void Write(SqliteSession session)
    {
        session.Execute("CREATE TABLE meta (name TEXT NOT NULL PRIMARY KEY, value TEXT NOT NULL) STRICT, WITHOUT ROWID;");
        foreach (var (name, value) in Rows())
        {
            session.Run("INSERT INTO meta (name, value) VALUES (?1, ?2)", name, value);
        }
    }

    /// <summary>Compares a file's identity with this one; null if they match.</summary>
    /// <exception cref="Microsoft.Data.Sqlite.SqliteException">The file is not a database.</exception>
    public FileMismatch? Check(SqliteSession session)
    {
        using (var table = session.Query("SELECT 1 FROM sqlite_schema WHERE type = 'table' AND name = 'meta'"))
        {
            if (!table.Read())
            {
                return new FileMismatch(FileMismatchKind.Empty, "it is not a file of a store, or was emptied");
            }
        }

        // The format is checked first: in an unknown format, the other rows may mean anything.
        var format = Value(session, FormatName);
        if (!Formats.Select(Text).Contains(format))
        {
            return Mismatch(FormatName, format ?? "nothing", string.Join(" and ", Formats));
        }

        foreach (var (name, expected) in Names())
        {
            var found = Value(session, name);
            if (found != expected)
            {
                return Mismatch(name, found ?? "nothing", expected) with { Owner = (Value(session, "store"), Value(session, "acceptors")) };
            }
        }

        return null;
    }

    /// <summary>The file's declared format.</summary>
    public static int FormatOf(SqliteSession session) => int.Parse(Value(session, FormatName)!, CultureInfo.InvariantCulture);

    /// <summary>Marks the file as having the newest acceptor format.</summary>
    public static void SetAcceptorFormat(SqliteSession session) =>
        session.Run("UPDATE meta SET value = ?2 WHERE name = ?1", FormatName, Text(AcceptorFormat));

    /// <summary>Marks an index as one that programs before store format 10 must not read.</summary>
    public static void SetSplitIndexFormat(SqliteSession session) =>
        session.Run("UPDATE meta SET value = ?2 WHERE name = ?1 AND value <> ?2", FormatName, Text(SplitIndexFormat));

    /// <summary>An acceptor's own line of <c>synod.files</c>; null if it has none.</summary>
    public static string? CreationOf(SqliteSession session) => Value(session, CreationName);

    /// <summary>Sets <see cref="CreationOf"/>, and returns the number of changed rows.</summary>
    public static int SetCreation(SqliteSession session, string line) =>
        session.Run("INSERT OR REPLACE INTO meta (name, value) VALUES (?1, ?2)", CreationName, line);

    /// <summary>An acceptor's number of the <see cref="VoteStamps"/>; 0 if it has none.</summary>
    public static long StampOf(SqliteSession session) =>
        long.TryParse(Value(session, StampName), CultureInfo.InvariantCulture, out var stamp) ? stamp : 0;

    /// <summary>Sets <see cref="StampOf"/>, and returns the number of changed rows.</summary>
    public static int SetStamp(SqliteSession session, long stamp) =>
        session.Run("INSERT OR REPLACE INTO meta (name, value) VALUES (?1, ?2)", StampName, stamp.ToString(CultureInfo.InvariantCulture));

    private static string? Value(SqliteSession session, string name)
    {
        using var row = session.Query(Select, name);
        return row.Read() ? row.Text(0) : null;
    }

    private static FileMismatch Mismatch(string name, string found, string expected) => name switch
    {
        FormatName => new(FileMismatchKind.Format, $"it has format version {found}; this program reads version {expected}"),
        "store" => new(FileMismatchKind.Foreign, $"it belongs to another store, {found}; this is store {expected}"),
        "role" => new(FileMismatchKind.Foreign, $"it is a store's {found}, not its {expected}"),
        "number" => new(FileMismatchKind.Foreign, $"it is the file of acceptor {found}, not of acceptor {expected}"),
        _ => new(FileMismatchKind.Foreign, $"it belongs to a set of {found} acceptors, not of {expected}"),
    };

    private int[] Formats => Role == IndexRole ? [IndexFormat, SplitIndexFormat] : [OldestAcceptorFormat, AcceptorFormat];

    private IEnumerable<(string Name, string Value)> Rows() =>
        [(FormatName, Text(Role == IndexRole ? IndexFormat : AcceptorFormat)), .. Names()];

    private IEnumerable<(string Name, string Value)> Names() =>
    [
        ("store", StoreId),
        ("role", Role),
        ("number", Text(Number)),
        ("acceptors", Text(Acceptors)),
    ];

    private static string Text(int value) => value.ToString(CultureInfo.InvariantCulture);
}

/// <summary>How a file differs from the expected one.</summary>
internal enum FileMismatchKind
{
    /// <summary>It has no identity.</summary>
    Empty,

    /// <summary>It was written by another version of the program.</summary>
    Format,

    /// <summary>It is intact, but belongs to another store or acceptor.</summary>
    Foreign,
}

/// <summary>Why a file is not the one that was expected.</summary>
/// <param name="Kind">The kind of difference.</param>
/// <param name="Description">The difference, as the end of a sentence about the file.</param>
internal sealed record FileMismatch(FileMismatchKind Kind, string Description)
{
    /// <summary>The store that a foreign file names, and the number of acceptors that it began with.</summary>
    public (string? StoreId, string? Acceptors) Owner { get; init; }
}

/// <summary>The store and acceptor that a file belongs to. It is written into the file and checked at every opening.</summary>
/// <param name="StoreId">The store: 32 hex digits.</param>
/// <param name="Number">The acceptor's number, from 1.</param>
/// <param name="Acceptors">How many acceptors the store began with.</param>
public sealed record AcceptorIdentity(string StoreId, int Number, int Acceptors)
{
    internal FileIdentity ToFileIdentity() => new(StoreId, FileIdentity.AcceptorRole, Number, Acceptors);
}
