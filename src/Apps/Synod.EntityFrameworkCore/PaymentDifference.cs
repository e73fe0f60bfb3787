namespace Synod.EntityFrameworkCore;

/// <summary>A transaction on which the database and the ledger disagree.</summary>
/// <param name="Kind">How they disagree.</param>
/// <param name="Ledger">The ledger.</param>
/// <param name="Id">The transaction that is created, posted or voided.</param>
/// <param name="At">When the store that has the change got it.</param>
public sealed record PaymentDifference(PaymentDifferenceKind Kind, LedgerName Ledger, TransactionId Id, DateTimeOffset At)
{
    /// <summary>The command that the database has, without metadata if the ledger had accepted it; null if the database has none.</summary>
    public Command? Command { get; init; }

    /// <summary>Why the ledger has refused the command; null for the other kinds.</summary>
    public Problem? Refusal { get; init; }

    /// <summary>The transaction that the database lacks, or whose post or void it lacks; null for the other kinds.</summary>
    public TransactionDetails? Transaction { get; init; }

    /// <summary>The id of the command's row; null if the database has none.</summary>
    internal string? RowId { get; init; }
}

/// <summary>The ways in which the database and the ledger can disagree.</summary>
public enum PaymentDifferenceKind
{
    /// <summary>The database has committed a command, and the ledger has refused it.</summary>
    Refused,

    /// <summary>The ledger had accepted a command, and no longer has its effect, as after a restore of the ledger.</summary>
    MissingInLedger,

    /// <summary>
    /// The ledger has a transaction, post or void for which the database has no row. A restore of the database has lost the row, or the
    /// change came another way: from staff, another application or a direct call.
    /// </summary>
    MissingInDatabase,
}
