using System.Runtime.InteropServices;

namespace Synod.Ledger;

/// <summary>IANA's names on Windows, from the ICU library that is part of it since Windows 10 1903 and Server 2022.</summary>
/// <remarks>
/// Windows has the rules of the zones under names of its own. .NET translates by the same library, but not in a process with
/// <c>InvariantGlobalization</c>: an application may have that, and the packed tool has one configuration for all systems.
/// </remarks>
internal static class WindowsZones
{
    private const string Icu = "icu.dll";

    // ICU also has Java's abbreviations, such as PST and IST. These are all of IANA's names with three letters.
    private static readonly string[] ShortNames =
        ["CET", "EET", "EST", "GMT", "HST", "MET", "MST", "PRC", "ROC", "ROK", "UCT", "UTC", "WET"];

    /// <summary>The names that Windows has rules for; none if it lacks the library.</summary>
    public static List<string> Names()
    {
        var names = new List<string>();
        var status = 0;
        if (!NativeLibrary.TryLoad(Icu, typeof(WindowsZones).Assembly, DllImportSearchPath.System32, out _))
        {
            return names;
        }

        // After a failure, ICU's functions do nothing and return null.
        var zones = OpenZones(ref status);
        while (Marshal.PtrToStringUTF8(Next(zones, out _, ref status)) is { } name)
        {
            if ((name.Length > 3 || ShortNames.Contains(name)) && IdOf(name).Length > 0)
            {
                names.Add(name);
            }
        }

        Close(zones);
        return names;
    }

    /// <summary>The id that Windows has for an exact name; empty for none.</summary>
    public static string IdOf(string name)
    {
        var id = new char[128];
        var status = 0;
        var length = GetWindowsId(name, name.Length, id, id.Length, ref status);
        return status > 0 ? "" : new string(id, 0, length);
    }

    [DllImport(Icu, EntryPoint = "ucal_openTimeZones", CallingConvention = CallingConvention.Cdecl)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern nint OpenZones(ref int status);

    [DllImport(Icu, EntryPoint = "uenum_next", CallingConvention = CallingConvention.Cdecl)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern nint Next(nint zones, out int length, ref int status);

    [DllImport(Icu, EntryPoint = "uenum_close", CallingConvention = CallingConvention.Cdecl)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern void Close(nint zones);

    [DllImport(Icu, EntryPoint = "ucal_getWindowsTimeZoneID", CallingConvention = CallingConvention.Cdecl, CharSet = CharSet.Unicode)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int GetWindowsId(string name, int length, [Out] char[] id, int capacity, ref int status);
}
