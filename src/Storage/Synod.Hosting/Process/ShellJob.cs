namespace Synod.Hosting;

/// <summary>Tells a typed command from a line of a script, which inherits the same terminal.</summary>
public static class ShellJob
{
    /// <summary>An interactive shell starts a process group for each command, and a script does not. Always false on Windows.</summary>
    public static bool IsPartOfScript => !OperatingSystem.IsWindows() && Libc.ProcessGroup() != Environment.ProcessId;
}
