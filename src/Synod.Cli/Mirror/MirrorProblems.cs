using System.Data;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using Synod.Client;

namespace Synod.Cli;

/// <summary>Why a ledger of a pattern cannot be copied.</summary>
/// <param name="Since">When the mirror noted this message.</param>
internal sealed record MirrorProblem(string Message, Timestamp Since);

/// <summary>The ledgers of a pattern that fail, and their report on standard error and in the tables. It is not thread-safe.</summary>
/// <param name="recorded">The ledgers for which an earlier run has recorded a problem.</param>
internal sealed class MirrorProblems(CommandSession session, MirrorDatabase database, IEnumerable<LedgerName> recorded)
{
    private readonly Dictionary<LedgerName, string> _messages = recorded.ToDictionary(ledger => ledger, _ => "");

    /// <summary>The ledgers with a problem, each with its message.</summary>
    public IReadOnlyDictionary<LedgerName, string> Messages => _messages;

    /// <summary>The message for a failure of one ledger; null if the failure concerns all ledgers, and so ends the mirror.</summary>
    public static string? MessageOf(LedgerName ledger, Exception failure) => failure switch
    {
        OperationCanceledException or OutOfMemoryException or SynodProblemException { Status: 401 } => null,
        CliException { InnerException: DBConcurrencyException } => null,
        CliException { InnerException: InvalidDataException } =>
            "The tables have another ledger of this name, or this ledger before a recovery with data loss. To replace its rows, run: "
            + $"delete from {MirrorSchema.Progress.Name} where {MirrorSchema.Ledger} = '{ledger}'",
        CliException or SynodException => failure.Message,
        DbException refusal => RefusesRows(refusal) ? refusal.Message : null,
        _ => "synod hit a bug. Please report it with this text.\n" + failure,
    };

    /// <summary>Reports the outcome of a ledger's turn, if it differs from the last one.</summary>
    /// <param name="message">Why the turn has failed; null if it has succeeded.</param>
    /// <returns>True if it differs.</returns>
    public async Task<bool> NoteAsync(LedgerName ledger, string? message)
    {
        if (_messages.GetValueOrDefault(ledger) == message)
        {
            return false;
        }

        if (message is null)
        {
            _messages.Remove(ledger);
            session.Output.Note($"{ledger} no longer fails.");
            await database.WriteProblemAsync(ledger, problem: null, session.Cancel);
            return true;
        }

        _messages[ledger] = message;
        session.Output.Note($"{ledger} cannot be mirrored: {message}");
        var now = Timestamp.From(session.Host.Clock.GetUtcNow());
        await database.WriteProblemAsync(ledger, new MirrorProblem(message, now), session.Cancel);
        return true;
    }

    // The classes of SQLSTATE: a value that the database cannot store, and a violated constraint.
    private static bool RefusesRows(DbException exception) =>
        exception is SqliteException { SqliteErrorCode: SQLitePCL.raw.SQLITE_CONSTRAINT } || exception.SqlState?[..2] is "22" or "23";
}
