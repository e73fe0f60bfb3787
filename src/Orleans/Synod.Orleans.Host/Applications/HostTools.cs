using System.Diagnostics;

namespace Synod.Silo;

/// <summary>Recognizes the tools that call an application's <c>Main</c> to get its host, such as <c>dotnet ef</c> and tests.</summary>
/// <remarks>
/// All of them use .NET's <c>HostFactoryResolver</c>. It listens to the diagnostic events of hosts that are built in the execution context
/// of that call, and takes the first one. So a tool leaves three signs: that listener, <c>--applicationName</c>, and its library.
/// A deployment may show one of them, such as a monitoring agent's listener. A tool may lack one: <c>Main</c> can drop its arguments, or
/// use up the listener with an earlier host.
/// </remarks>
internal static class HostTools
{
    private const string HostEvents = "Microsoft.Extensions.Hosting";
    private const string TestLibrary = "Microsoft.AspNetCore.Mvc.Testing";
    private const string MigrationsLibrary = "Microsoft.EntityFrameworkCore.Design";

    /// <summary>True if the process has loaded <c>WebApplicationFactory</c>.</summary>
    public static bool IsTest => IsLoaded(TestLibrary);

    /// <summary>True if the caller shows at least two of a tool's signs.</summary>
    public static bool RunsCaller(IEnumerable<string> arguments)
    {
        using var events = new DiagnosticListener(HostEvents);
        bool[] signs = [events.IsEnabled(), arguments.Any(NamesApplication), IsTest || IsLoaded(MigrationsLibrary)];
        return signs.Count(isShown => isShown) >= 2;
    }

    private static bool NamesApplication(string argument) =>
        argument.Split('=')[0].Equals("--" + HostDefaults.ApplicationKey, StringComparison.OrdinalIgnoreCase);

    private static bool IsLoaded(string library) =>
        AppDomain.CurrentDomain.GetAssemblies().Any(assembly => assembly.GetName().Name == library);
}
