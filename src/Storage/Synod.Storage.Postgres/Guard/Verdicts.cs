namespace Synod.Storage.Postgres;

/// <summary>The results of the guard's functions in <c>schema.sql</c>, in words.</summary>
internal static class Verdicts
{
    public const string Open = "open";
    public const string Paused = "paused";
    public const string Promoted = "promoted";

    /// <summary>Of a first group: the database lacks a commit that this process remembers.</summary>
    public const string Forgot = "forgot";

    /// <summary>Of a first group: the database has one of the <see cref="LossNotes"/>.</summary>
    public const string Noted = "noted";

    private const string Confirm = "If the former server is stopped and all its commits are here, run "
        + "'synod store confirm --nothing-lost --store URL'. Otherwise treat it as lost.";

    private const string Recover = "While other databases have a majority, run 'synod acceptors replace' with a new schema as --at. "
        + "If one of them is only down, start it or wait for it: then nothing is lost. Only if no majority can return, "
        + "stop the service, run 'synod backup', and then 'synod restore --replace --after-loss' into a new schema. "
        + "For an index, name a new schema in --index-blobs (IndexBlobs in .NET).";

    /// <summary>True if the operator's word opens the database.</summary>
    public static bool NeedsConfirmation(string verdict) => verdict is "copied" or Promoted;

    /// <summary>Why the database may lack commits; null if the verdict does not say so.</summary>
    public static string? LossIn(string verdict) => verdict switch
    {
        "copied" => "it was copied, loaded from a dump or upgraded, and may have lost commits.",
        Promoted => "it was promoted or restored to a point in time, and may have lost commits.",
        "marked" => "it was set back, and has lost commits.",
        Noted => "it was set back: another process has noted that it lacks a commit.",
        "incomplete" => "its table 'guard' is empty, so it may have lost commits.",
        "standby" => "it is a standby, and may lack commits.",
        _ => null,
    };

    /// <summary>The refusal of a database that lacks a commit which another has noted.</summary>
    public static RequestException ExplainNoteIn(string keeper) => new(
        FailureKind.Lasting,
        $"it was set back, and lacks a commit that is noted in '{keeper}'. If it has voted since, a ledger may have a second history: run "
        + $"'synod audit' while all databases answer. If another server has all commits, restart with that one. {Recover} If you are sure "
        + $"that no vote was lost, delete the rows of the kind '{CrossCheck.Kind}' from each database's table 'item', and restart.");

    /// <summary>The refusal of a promotion under <c>lossless</c> that no running process has seen.</summary>
    /// <param name="missing">The names of the last writers that have not found their last commits; empty if none is on record.</param>
    public static RequestException ExplainWaitFor(string missing) => new(
        FailureKind.Unproven,
        LossIn(Promoted) + (missing.Length == 0
            ? " No process is on record that could check it."
            : $" It opens when its last writers have started again, and found their last commits. Missing: {missing}. "
                + "A process that was killed, has lost its --data or was older than 1.9 cannot do that.")
        + $" {Confirm} {Recover}");

    public static RequestException Explain(string verdict) => verdict switch
    {
        "copied" or Promoted or Noted => new(FailureKind.Lasting, $"{LossIn(verdict)} {Confirm} {Recover}"),
        "marked" or "incomplete" => new(FailureKind.Lasting, $"{LossIn(verdict)} {Recover}"),
        Forgot => new(
            FailureKind.Lasting,
            $"it was set back, and lacks a commit that {CommitMemory.FileName} in --data remembers. Without --data, that file is in the "
            + $"folder beside the signing key. If another server has all commits, use that one. {Recover} "
            + $"If you are sure that no vote was lost, stop this process, delete {CommitMemory.FileName}, "
            + "and run 'synod store confirm --nothing-lost --store URL'."),
        "standby" => new(FailureKind.Outage, "it is a read-only standby. Name the primary, or all hosts."),
        "version" => new(FailureKind.Lasting, "its schema has another version than 1. Use the version of Synod that wrote it."),
        "fsync" => new(FailureKind.Lasting, "it runs with fsync=off, so a crash can lose votes. Set fsync=on."),
        "isolation" => new(FailureKind.Lasting, "set default_transaction_isolation to 'read committed' for Synod's role."),
        _ => new(FailureKind.Outage, "it has just restarted, and pauses so that every process can check its commits."),
    };
}
