namespace Synod.Cli;

/// <summary>The exit codes of <c>synod</c> (docs/reference/cli.md, "Exit codes").</summary>
public enum ExitCode
{
    /// <summary>It was done.</summary>
    Ok = 0,

    /// <summary>The ledger refused it (a 4xx problem), or the program refused a backup, restore, promotion or start.</summary>
    Refused = 1,

    /// <summary>The command line, or a file that it names, is not usable; nothing was tried.</summary>
    Usage = 2,

    /// <summary>A receipt, an export, a data directory or a store on tables does not verify.</summary>
    VerificationFailed = 3,

    /// <summary>The service cannot be reached or cannot answer; nothing happened, or an import got part of the way.</summary>
    Unavailable = 4,

    /// <summary>Partly done: an import refused some lines, a reconciliation left items open, or a mirror lacks some ledgers.</summary>
    LinesRefused = 5,

    /// <summary>A write may or may not have happened: repeat it with the same id.</summary>
    OutcomeUnknown = 6,

    /// <summary>A defect of this program.</summary>
    Defect = 70,

    /// <summary>Interrupted by the user (Ctrl-C), as shells count it.</summary>
    Interrupted = 130,
}

/// <summary>The command cannot continue. Carries a message for the user and an exit code.</summary>
internal sealed class CliException(ExitCode code, string message, Exception? inner = null) : Exception(message, inner)
{
    public ExitCode Code { get; } = code;

    public static CliException Usage(string message, Exception? inner = null) => new(ExitCode.Usage, message, inner);
}
