using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;

namespace Synod.Hosting;

/// <summary>Gives this process a setting of .NET, which the runtime reads only before the program begins.</summary>
[SupportedOSPlatform("linux")]
public static class OwnProcess
{
    /// <summary>
    /// Starts this program again in place, with one more environment variable. The process keeps its id, its arguments and its standard
    /// streams, so its supervisor notices nothing. Call this before any other work. It returns only if the system does not allow it.
    /// </summary>
    public static void TryRestartWith(string variable, string value)
    {
        if (Environment.ProcessPath is not { } program)
        {
            return;
        }

        try
        {
            var arguments = ReadOwn("cmdline");
            byte[] environment = [.. Encoding.UTF8.GetBytes($"{variable}={value}\0"), .. ReadOwn("environ")];
            DeleteDiagnosticSocket();
            Execute(program, arguments, environment);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The program runs without the setting.
        }
    }

    // These files have no length. Each string in them ends with a zero byte.
    private static byte[] ReadOwn(string name)
    {
        using var file = SharedFile.OpenRead($"/proc/self/{name}");
        using var bytes = new MemoryStream();
        file.CopyTo(bytes);
        return bytes.ToArray();
    }

    // Its name has the process's id and start time, which both stay. The new runtime could not listen there, and tools such as
    // dotnet-trace would not reach it.
    private static void DeleteDiagnosticSocket()
    {
        var socket = Path.Combine(Path.GetTempPath(), $"dotnet-diagnostic-{Environment.ProcessId}-{StartTicks()}-socket");
        if (File.Exists(socket))
        {
            File.Delete(socket);
        }
    }

    // Field 22 of proc_pid_stat(5). The second field, the name in parentheses, may have spaces.
    private static string StartTicks() => SharedFile.ReadAllText("/proc/self/stat").Split(") ")[^1].Split(' ')[22 - 3];

    private static void Execute(string program, byte[] arguments, byte[] environment)
    {
        var pinnedArguments = GCHandle.Alloc(arguments, GCHandleType.Pinned);
        var pinnedEnvironment = GCHandle.Alloc(environment, GCHandleType.Pinned);
        _ = Libc.Execute(program, PointersInto(arguments), PointersInto(environment));

        // The call returns only if it has failed.
        pinnedArguments.Free();
        pinnedEnvironment.Free();
    }

    // The addresses of the strings in a pinned array, and a null pointer after them.
    private static nint[] PointersInto(byte[] strings)
    {
        var starts = Enumerable.Range(0, strings.Length).Where(i => i == 0 || strings[i - 1] == 0);
        return [.. starts.Select(i => Marshal.UnsafeAddrOfPinnedArrayElement(strings, i)), 0];
    }
}
