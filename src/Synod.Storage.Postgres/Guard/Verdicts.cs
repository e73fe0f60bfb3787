namespace Synod.Storage.Postgres;

/// <summary>The results of the guard's functions in <c>schema.sql</c>, in words.</summary>
internal static class Verdicts
{
    public const string Open = "open";
    public const string Paused = "paused";

    private const string Confirm = "If the former server is stopped and all its commits are here, run "
        + "'synod store confirm --nothing-lost --store URL'. Otherwise treat it as lost.";

    private const string Recover = "While other databases have a majority, run 'synod acceptors replace' with a new schema as --at. "
        + "If one of them is only down, start it or wait for it: then nothing is lost. Only if no majority can return, "
        + "stop the service, run 'synod backup', and then 'synod restore --replace --after-loss' into a new schema. "
        + "For an index, name a new schema in --index-blobs.";

    /// <summary>True if the operator's word opens the database.</summary>
    public static bool NeedsConfirmation(string verdict) => verdict is "copied" or "promoted";

    /// <summary>Why the database may lack commits; null if the verdict does not say so.</summary>
    public static string? LossIn(string verdict) => verdict switch
    {
        "copied" => "it was copied, loaded from a dump or upgraded, and may have lost commits.",
        "promoted" => "it was promoted or restored to a point in time, and may have lost commits.",
        "marked" => "it was set back, and has lost commits.",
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

    public static RequestException Explain(string verdict) => verdict switch
    {
        "copied" or "promoted" => new(FailureKind.Lasting, $"{LossIn(verdict)} {Confirm} {Recover}"),
        "marked" or "incomplete" => new(FailureKind.Lasting, $"{LossIn(verdict)} {Recover}"),
        "forgot" => new(
            FailureKind.Lasting,
            $"it was set back, and lacks a commit that {CommitMemory.FileName} in --data remembers. If another server has all commits, "
            + $"use that one. {Recover} If you are sure that no vote was lost, stop this process and delete that file."),
        "standby" => new(FailureKind.Outage, "it is a read-only standby. Name the primary, or all hosts."),
        "version" => new(FailureKind.Lasting, "its schema has another version than 1. Use the version of Synod that wrote it."),
        "fsync" => new(FailureKind.Lasting, "it runs with fsync=off, so a crash can lose votes. Set fsync=on."),
        "isolation" => new(FailureKind.Lasting, "set default_transaction_isolation to 'read committed' for Synod's role."),
        _ => new(FailureKind.Outage, "it has just restarted, and pauses so that every process can check its commits."),
    };
}
