using System.Globalization;
using Microsoft.Data.Sqlite;

namespace Synod.Storage.Sqlite;

/// <summary>SQLite's result codes in an operator's words (sqlite.org/rescode.html).</summary>
internal static class SqliteErrors
{
    private const int Generic = 1;
    private const int Permission = 3;
    private const int Busy = 5;
    private const int Locked = 6;
    private const int ReadOnly = 8;
    private const int InputOutput = 10;
    private const int Corrupt = 11;
    private const int Full = 13;
    private const int CannotOpen = 14;
    private const int NotADatabase = 26;

    /// <summary>Converts an error on the file at <paramref name="path"/> to the exception that the storage ports declare.</summary>
    public static StoreException Describe(string path, SqliteException error, string adviceOnDamage)
    {
        var message = string.Create(
            CultureInfo.InvariantCulture,
            $"The store file '{path}': {MessageOf(error.SqliteErrorCode)} (SQLite result {error.SqliteExtendedErrorCode}).");
        return IsDamage(error)
            ? new CorruptRecordException($"{message} {adviceOnDamage}", error)
            : new StoreException(message, error);
    }

    /// <summary>True if the operating system has failed a read, a write or a lock.</summary>
    public static bool IsOfDisk(SqliteException error) => error.SqliteErrorCode == InputOutput;

    /// <summary>True if SQLite refuses a statement, as it does for a table that is gone.</summary>
    public static bool IsOfStatement(SqliteException error) => error.SqliteErrorCode == Generic;

    /// <summary>True if the file's structure is damaged.</summary>
    public static bool IsDamage(SqliteException error) => error.SqliteErrorCode is Corrupt or NotADatabase;

    private static string MessageOf(int code) => code switch
    {
        Full => "the disk is full",
        ReadOnly or Permission => "it cannot be written: the file, its directory or the mount is read-only",
        Corrupt or NotADatabase => "it is damaged",
        Busy or Locked => "another process holds it",
        InputOutput => "the disk reported an error, as a failing one does, or a full one",
        CannotOpen => "it cannot be opened: it is gone, or this user may not",
        _ => "SQLite failed",
    };
}
