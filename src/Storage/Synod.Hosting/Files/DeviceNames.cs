namespace Synod.Hosting;

/// <summary>
/// Paths for the names of ledgers and members. Windows takes <c>nul</c> for a device in any folder, and some versions <c>con.key</c> too.
/// </summary>
public static class DeviceNames
{
    /// <summary>Follows a name that Windows takes for a device. No ledger or member has it in its name.</summary>
    public const char Suffix = '_';

    /// <summary>The path for a name. One that was created with <see cref="Suffix"/> is found on every system.</summary>
    public static string PathIn(string folder, string name, string extension = "")
    {
        var plain = Path.Combine(folder, name + extension);
        var suffixed = Path.Combine(folder, name + Suffix + extension);
        return IsDevice(plain) || Path.Exists(suffixed) ? suffixed : plain;
    }

    private static bool IsDevice(string path) => Path.GetFullPath(path).StartsWith(@"\\.\", StringComparison.Ordinal);
}
