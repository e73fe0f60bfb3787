using System.Diagnostics;
using Synod.Hosting;

namespace Synod.Cli;

/// <summary>Gives <c>synod serve</c> and <c>synod silo</c> the one setting of <c>Runtime.props</c> that short commands lack.</summary>
/// <remarks>
/// By default, .NET optimizes nothing until no new method has been called for 100 ms, or for a second on one CPU. A silo under load
/// seldom has such a pause. Only Linux gets the restart: Windows cannot replace a process's program, and macOS is not tested.
/// </remarks>
internal static class ServingRuntime
{
    private const string CallCountingDelay = "DOTNET_TC_CallCountingDelayMs";

    /// <summary>Call this first. It does not return if it restarts the program.</summary>
    public static void RestartIfNeeded(string[] args)
    {
        if (OperatingSystem.IsLinux() && Serves(args) && Environment.GetEnvironmentVariable(CallCountingDelay) is null && !IsObserved())
        {
            OwnProcess.TryRestartWith(CallCountingDelay, "0");
        }
    }

    private static bool Serves(string[] args) =>
        args is [ServeCommand.Name or ServeCommand.SiloName, ..] or ["--json", ServeCommand.Name or ServeCommand.SiloName, ..];

    // A debugger, or a tool that has started this process to trace it, would lose its connection.
    private static bool IsObserved() => Debugger.IsAttached || Environment.GetEnvironmentVariable("DOTNET_DiagnosticPorts") is not null;
}
