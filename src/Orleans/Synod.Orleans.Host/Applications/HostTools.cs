using System.Diagnostics;

namespace Synod.Silo;

/// <summary>Recognizes the tools that call an application's <c>Main</c> to get its host, such as <c>dotnet ef</c> and tests.</summary>
/// <remarks>
/// All of them use .NET's <c>HostFactoryResolver</c>. It listens to the diagnostic events of hosts that are built in the execution context
/// of that call, and takes the first one. A monitoring agent may listen to those events too, so a listener alone proves nothing.
/// </remarks>
internal static class HostTools
{
    private const string HostEvents = "Microsoft.Extensions.Hosting";
    private const string TestLibrary = "Microsoft.AspNetCore.Mvc.Testing";
    private const string MigrationsLibrary = "Microsoft.EntityFrameworkCore.Design";

    /// <summary>True if the process has loaded <c>WebApplicationFactory</c>.</summary>
    public static bool IsTest => IsLoaded(TestLibrary);

    /// <summary>True if a tool waits for the next host that the caller builds.</summary>
    /// <param name="arguments">Every tool names the application in them, but <c>Main</c> may have dropped them.</param>
    public static bool AwaitsHost(IEnumerable<string> arguments)
    {
        using var events = new DiagnosticListener(HostEvents);
        return events.IsEnabled() && (arguments.Any(NamesApplication) || IsTest || IsLoaded(MigrationsLibrary));
    }

    private static bool NamesApplication(string argument) =>
        argument.Split('=')[0].Equals("--" + HostDefaults.ApplicationKey, StringComparison.OrdinalIgnoreCase);

    private static bool IsLoaded(string library) =>
        AppDomain.CurrentDomain.GetAssemblies().Any(assembly => assembly.GetName().Name == library);
}
