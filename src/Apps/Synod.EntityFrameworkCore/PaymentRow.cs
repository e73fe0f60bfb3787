namespace Synod.EntityFrameworkCore;

/// <summary>A row of the table <c>SynodPayments</c>. You may read these rows, but only the package may change them.</summary>
/// <remarks>It is public and not sealed, because EF Core's compiled models and lazy-loading proxies need that.</remarks>
public partial class PaymentRow
{
    /// <summary>The primary key. For a command that creates a transaction, it is a hash of the ledger and the transaction's id.</summary>
    public string Id { get; set; } = "";

    /// <summary>The reservation that this row decides, or else <see cref="Id"/>. Null only until a payment is reserved.</summary>
    public string? Attempt { get; set; }

    /// <summary>The ledger's name.</summary>
    public string Ledger { get; set; } = "";

    /// <summary>
    /// The transaction that the command refers to, or else the one that it creates. A watch has the mark of the database here.
    /// </summary>
    public string Subject { get; set; } = "";

    /// <summary>The kind of the row, and the progress of its command.</summary>
    public PaymentState State { get; set; }

    /// <summary>When the row was made, in microseconds since 1970. Commands are sent in this order.</summary>
    public long CreatedAt { get; set; }

    /// <summary>The command as JSON, without its metadata; null if the row is no command.</summary>
    public string? Command { get; set; }

    /// <summary>The command's metadata as JSON, until the command is done or dismissed.</summary>
    public string? Metadata { get; set; }

    /// <summary>The ledger's problem details as JSON, while the command is refused.</summary>
    public string? Refusal { get; set; }
}

/// <summary>The states of a <see cref="PaymentRow"/>. The table has their names.</summary>
public enum PaymentState
{
    /// <summary>The command is committed, and the ledger is not known to have it.</summary>
    Due,

    /// <summary>The ledger has accepted the command.</summary>
    Done,

    /// <summary>The ledger has refused the command, and the application's callback has yet to learn of it.</summary>
    Refused,

    /// <summary>The ledger has refused the command, which now waits to be repeated or dismissed.</summary>
    Reported,

    /// <summary>The application has given up the command.</summary>
    Dismissed,

    /// <summary>No command: the row's attempt can never commit, so its reservation may be voided.</summary>
    Abandoned,

    /// <summary>No command: the row's ledger was in use, so the sweeper searches it for reservations that no save has committed.</summary>
    Watch,
}
