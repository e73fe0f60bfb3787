using System.Globalization;
using System.Numerics;

namespace Synod.Server.Shared;

/// <summary>Parts of what a server or a silo prints when it starts.</summary>
internal static class StartReport
{
    /// <summary>A number with its noun.</summary>
    public static string Count<T>(T count, string singular, string? plural = null)
        where T : IBinaryInteger<T> =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {(count == T.One ? singular : plural ?? singular + "s")}");

    /// <summary>Prints the addresses. Scripts wait for these lines, and read the address from them.</summary>
    /// <param name="consolePath">The path of the console; null for the root.</param>
    public static async Task ListeningAsync(
        TextWriter output, IEnumerable<string> addresses, ServiceOptions options, string? consolePath = null)
    {
        foreach (var address in addresses)
        {
            await output.WriteLineAsync($"Listening on {address}");
        }

        if (options.HasConsole)
        {
            var path = consolePath is null ? "" : consolePath + " at ";
            await output.WriteLineAsync($"For the web console, open {path}{options.PublicUrl ?? "this address"} in a browser");
        }
    }
}
