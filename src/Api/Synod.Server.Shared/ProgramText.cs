using System.Globalization;
using System.Text;

namespace Synod.Server.Shared;

/// <summary>Makes a program's output the same on every system, whatever the user's culture and the console's code page.</summary>
internal static class ProgramText
{
    /// <summary>Call this before the first output.</summary>
    public static void Configure()
    {
        CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;
        if (OperatingSystem.IsWindows())
        {
            // .NET then writes to the console with its Unicode functions. The code page, which belongs to the shell, stays as it is.
            Console.OutputEncoding = Encoding.Unicode;
        }

        if (Console.IsOutputRedirected)
        {
            Console.SetOut(InUtf8(Console.OpenStandardOutput()));
        }

        if (Console.IsErrorRedirected)
        {
            Console.SetError(InUtf8(Console.OpenStandardError()));
        }
    }

    private static StreamWriter InUtf8(Stream stream) =>
        new(stream, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false)) { AutoFlush = true };
}
