namespace Synod.Runtime;

/// <summary>Why a service does not answer.</summary>
public enum UnavailableReason
{
    /// <summary>No majority of acceptors answers, or a store is full or unreachable. The service resumes by itself.</summary>
    NoQuorum,

    /// <summary>Another process leads now, and this one has stopped permanently.</summary>
    Fenced,

    /// <summary>The service is starting.</summary>
    Starting,

    /// <summary>The service is shutting down.</summary>
    Draining,

    /// <summary>Too many requests are queued. The caller should slow down.</summary>
    Overloaded,

    /// <summary>A store is corrupt, or replicas differ; it needs an operator.</summary>
    Stopped,

    /// <summary>The machine's clock may be wrong, which could expire pending transactions too early. So nothing is written.</summary>
    Clock,

    /// <summary>A process that started later has taken over. This process serves requests again once the other one has ended.</summary>
    Standby,

    /// <summary>
    /// The reservation (claim) of the command's transaction id is no longer valid. The register that keeps ids unique across shards has
    /// begun a new term, which voids all earlier claims. The ledger claims the id again and retries, and reports this reason only after
    /// many attempts.
    /// </summary>
    TermOver,

    /// <summary>
    /// The command's deadline (<c>SubmitOptions.NotAfter</c>) passed before the shard could execute it. The sender retries, unless a part
    /// of the batch was executed.
    /// </summary>
    TooLate,

    /// <summary>This process is a read replica: it accepts no writes, and cannot confirm that its data is current.</summary>
    Follower,

    /// <summary>Too few witnesses have cosigned an entry in time.</summary>
    NotWitnessed,

    /// <summary>The shard has ended permanently, since its ledger is deleted. A retry is pointless.</summary>
    Deleted,
}

/// <summary>The service cannot answer, and the request had no effect.</summary>
public sealed class UnavailableException(UnavailableReason reason, string message, Exception? inner = null)
    : Exception(message, inner)
{
    /// <summary>Why the service cannot answer.</summary>
    public UnavailableReason Reason { get; } = reason;

    /// <summary>Creates the error with which the shards of a deleted ledger refuse requests.</summary>
    public static UnavailableException Deleted(LedgerName ledger) => new(UnavailableReason.Deleted, $"The ledger '{ledger}' was deleted.");
}

/// <summary>
/// The request may have taken effect, may take effect later, or never. A timeout is such a case, not a failure. Repeat the request with
/// the same id to learn the outcome.
/// </summary>
public sealed class OutcomeUnknownException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>A rule of the ledger refused a request whose return type cannot express a refusal. The request had no effect.</summary>
public sealed class RefusedException(Refusal why) : Exception(why.Detail)
{
    /// <summary>The rule.</summary>
    public Refusal Why { get; } = why;
}

/// <summary>Some processes may be too old for a feature, or do not allow its store format. The feature was not used.</summary>
public sealed class UpgradeIncompleteException(int format, IReadOnlyList<string> processes, int? maxFormat)
    : Exception(Describe(format, string.Join(", ", processes), maxFormat))
{
    /// <summary>Creates the error for processes whose version may be too old for the store format.</summary>
    public UpgradeIncompleteException(int format, IReadOnlyList<string> processes)
        : this(format, processes, maxFormat: null)
    {
    }

    /// <summary>The store format that is needed.</summary>
    public int Format { get; } = format;

    /// <summary>The names of the processes that prevent the feature's use.</summary>
    public IReadOnlyList<string> Processes { get; } = processes;

    /// <summary>The lowest <c>EngineOptions.MaxFormat</c> of the processes; null if their versions are the cause.</summary>
    public int? MaxFormat { get; } = maxFormat;

    /// <inheritdoc/>
    public override string Message => Feature is null ? base.Message : $"{base.Message} The refused feature is {Feature}.";

    /// <summary>The name of the feature that needs the format; null if it is not known.</summary>
    public string? Feature { get; init; }

    private static string Describe(int format, string processes, int? maxFormat) => maxFormat switch
    {
        null => $"This needs store format {format}, and these processes may be too old to read it: {processes}. "
            + "In a cluster, upgrade and start every node. Without one, stop the other servers of this store. Then try again.",
        _ => $"This needs store format {format}, and --max-format {maxFormat} (MaxFormat in .NET) forbids that on {processes}. "
            + "Once you no longer need to roll back, raise or remove the option there.",
    };
}

/// <summary>There is no ledger of that name.</summary>
public sealed class LedgerNotFoundException(string name, bool isDeleted) : Exception(isDeleted
    ? $"The ledger '{name}' was deleted."
    : $"There is no ledger '{name}'." + (LedgerName.TryParse(name, out _) ? "" : " " + LedgerName.Rule))
{
    /// <summary>Creates the error for a ledger that never existed.</summary>
    public LedgerNotFoundException(string name)
        : this(name, isDeleted: false)
    {
    }

    /// <summary>True if the ledger existed and was deleted.</summary>
    public bool IsDeleted { get; } = isDeleted;

    /// <summary>The name of the requested ledger.</summary>
    public string Name { get; } = name;
}

/// <summary>
/// A read asked for a block, a tree size or a time that the ledger has not reached yet. The message says how far the ledger is.
/// </summary>
public sealed class NotYetException(string message) : Exception(message)
{
    /// <summary>True if the read asked for an effective date, rather than for a block, a tree size or a time of recording.</summary>
    public bool IsDate { get; init; }
}
