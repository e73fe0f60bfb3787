namespace Synod.TestKit;

/// <summary>Reads and copies the files of a store with the same result on every system.</summary>
internal static class LiveFile
{
    /// <summary>Reads a file that a server has open. On Windows, <see cref="File.ReadAllBytes"/> fails beside a writer.</summary>
    public static byte[] Read(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var bytes = new MemoryStream();
        file.CopyTo(bytes);
        return bytes.ToArray();
    }

    /// <summary>Copies into a new file. On macOS, <see cref="File.Copy(string, string)"/> makes a clone, with the source's times.</summary>
    public static void Copy(string from, string to)
    {
        File.WriteAllBytes(to, Read(from));
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(to, File.GetUnixFileMode(from));
        }
    }
}
